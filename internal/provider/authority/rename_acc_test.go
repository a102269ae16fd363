package authority_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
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

func TestAccDeletionWarning_OffersAMovedBlock(t *testing.T) {
	t.Parallel()
	s, _, _ := harness.Published(t, `deletion_policy = "delete_published"`)
	harness.Wants(t, s.Plan(harness.Changes, "-destroy"), "will be deleted", "A rename needs a moved block")
}

// A rename across provider processes can delete the store at any moment of the new resource's apply.
func TestAccAdoption_ThatFindsNothingSaysToRestoreFirst(t *testing.T) {
	t.Parallel()
	for moment, readsBefore := range map[string]int64{"before the second plan": 0, "before the create": 1} {
		t.Run(moment, func(t *testing.T) {
			t.Parallel()
			c := harness.NewCloud(t)
			controller := c.Host()
			fingerprint := c.Mint(controller, wirecerttest.Options{})
			c.PublishTo(c.Secret(), controller)
			s := harness.NewSession(t, storeOnlyIn(c, c.Secret(), ""))
			harness.Wants(t, s.Plan(harness.Changes), "will be adopted")
			var reads atomic.Int64
			c.Proxy.Inject(moto.Fault{Operation: "GetSecretValue", Act: func(x *moto.Exchange) moto.Response {
				if reads.Add(1) == readsBefore+1 {
					deleteSecret(t, c, secretsmanager.DeleteSecretInput{ForceDeleteWithoutRecovery: new(true)})
				}
				return x.Forward()
			}})
			harness.Wants(t, s.ApplySaved(1), "#a-lost-store")

			c.PublishTo(c.Secret(), controller)
			s.Apply(0)
			s.Plan(harness.Empty)
			if got := s.Attributes(harness.Authority)["fingerprint"]; got != fingerprint {
				t.Errorf("accepted %v, want %s", got, fingerprint)
			}
		})
	}
}
