package authority_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The resource is renamed without a moved block, and both copies of the authority are lost between
// plan and apply. The accepted fingerprint must stay in state, so that no later run mints.
func TestAccWireAuthority_RenameKeepsFingerprintOfLostAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Apply(0)
	s.Configure(strings.Replace(f.Config(dir, ""), `"test"`, `"renamed"`, 1))
	s.Plan(harness.Changes)
	for _, gone := range []string{filepath.Join(dir, "ca"), filepath.Join(dir, "authority-created"), f.Store} {
		if err := os.RemoveAll(gone); err != nil {
			t.Fatal(err)
		}
	}
	harness.WantsOneOf(t, s.ApplySaved(harness.Refused), "Key in state would be regenerated", "the accepted authority is gone")
	// The address in state, and therefore the error, depends on whether Terraform ran the create or
	// the delete first.
	refusal := regexp.MustCompile(`Key in state would be regenerated|Refusing to mint: the accepted authority is gone`)
	for range 2 {
		said := s.Apply(harness.Refused)
		harness.Wants(t, said, "Nothing was written")
		if !refusal.MatchString(said) {
			t.Errorf("another refusal:\n%s", said)
		}
	}
	if _, err := os.Stat(f.Store); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("something is published: %v", err)
	}
	address := strings.TrimSpace(s.Run(0, "state", "list"))
	if address == "" || f.Local(dir) != "" {
		t.Errorf("the state has %q, and the host holds %q", address, f.Local(dir))
	}
}
