package authority_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccWireAuthority_DamagedHostPlansNothingAfterRestore(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "publish_rotations = true")
	old, current := f.Rotate(dir)
	s.Apply(0)
	prepare(t, os.Truncate(wirecert.Path(dir, wirecert.CertificateName), 0))
	harness.Wants(t, s.Plan(harness.Refused), "it is empty", current, old, "command restore", "#repair-the-authority")
	prepare(t, programs.Command(t, harness.Binary(t), "restore", "--deployment", wirecerttest.Deployment, "--state-dir", dir,
		"--store", "file="+f.Store, "--fingerprint", current, "--previous", old, "--allow-replacing-local", current).Run())
	s.Plan(harness.Empty)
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
