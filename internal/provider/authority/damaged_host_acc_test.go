package authority_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccWireAuthority_DamagedHostAdoptsFromAWholeStore(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "publish_rotations = true")
	_, current := f.Rotate(dir)
	s.Apply(0)
	defer harness.Untouched(t, f.Store)()
	ca, marker := filepath.Join(dir, "ca"), wirecert.Path(dir, wirecert.MarkerName)

	prepare(t, os.Truncate(wirecert.Path(dir, wirecert.CertificateName), 0))
	harness.Wants(t, s.Plan(harness.Refused), "it is empty", "The store holds a whole copy", current)
	prepare(t, os.Rename(ca, ca+".empty"))
	s.Apply(0)

	// An interrupted adoption by later billet leaves only the current pair.
	f.Retire(dir)
	prepare(t, os.Remove(marker))
	harness.Wants(t, s.Plan(harness.Refused), "This host lacks the store's previous authority", "has not leaked",
		"into authority-created")
	prepare(t, os.Rename(ca, ca+".partial"), os.WriteFile(marker, []byte(wirecerttest.Deployment+"\n"), 0o600))
	s.Apply(0)
	s.Plan(0)
}

func TestAccWireAuthority_UnpublishedRetirementOffersOnlyThePublication(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "publish_rotations = true")
	_, current := f.Rotate(dir)
	f.Retire(dir)
	message := s.Plan(harness.Refused)
	harness.Wants(t, message, "Refusing to replace the published authority")
	harness.WantsNot(t, message, "allow_replacing_local")
	s.Configure(f.Config(dir, harness.Pasted(t, message, "allow_replacing_published")))
	s.Apply(0)
	if got := s.Attributes(harness.Authority)["published_fingerprint"]; got != current {
		t.Errorf("the store holds %s, want %s", got, current)
	}
}
