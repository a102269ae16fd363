package authority_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccTrustBundle_ChangesOnlyWithThePlanThatAcceptsAnAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	s := harness.NewSession(t, f.Config(dir, "")+"\noutput \"bundle\" { value = "+harness.Authority+".trust_bundle_pem }")
	s.Apply(0)
	ours := s.Run(0, "output")

	prepare(t, os.RemoveAll(dir))
	other, err := wirecerttest.Mint(dir, wirecerttest.Options{})
	prepare(t, err)
	f.Publish(dir)
	s.Apply(0, "-refresh-only")
	if s.Run(0, "output") != ours {
		t.Error("a refresh has changed the trust bundle")
	}
	s.Apply(0)
	harness.Wants(t, s.Run(0, "output"), string(other.CertificatePEM))
	s.Plan(harness.Empty)
}
