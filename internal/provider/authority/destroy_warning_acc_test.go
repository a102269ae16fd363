package authority_test

import (
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// The host changes after the last apply, so only a read of the host shows what the destroy leaves.
func TestAccWireAuthority_DestroyPromisesOnlyKeysThatTheHostHolds(t *testing.T) {
	t.Parallel()
	const keysStay, onlyCopy = "The private keys stay in", "the only copy"
	for _, policy := range []string{"retain", "delete_published"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			s, f, dir := harness.Published(t, `deletion_policy = "`+policy+`"`)
			plan := func(want, unwanted string, flags ...string) {
				t.Helper()
				defer harness.Untouched(t, dir, f.Store)()
				printed := s.Plan(harness.Changes, flags...)
				harness.Wants(t, printed, want)
				harness.WantsNot(t, printed, unwanted)
			}
			remove := func(path string) {
				t.Helper()
				if err := os.RemoveAll(path); err != nil {
					t.Fatal(err)
				}
			}
			plan(keysStay, onlyCopy, "-destroy")
			f.Rotate(dir)
			plan(keysStay, onlyCopy, "-destroy", "-refresh=false")

			remove(dir + "/ca/ca-previous.key")
			plan(onlyCopy, keysStay, "-destroy", "-refresh=false")

			remove(dir)
			plan(onlyCopy, keysStay, "-destroy")

			f.Mint(dir, wirecerttest.Options{})
			plan(onlyCopy, keysStay, "-destroy", "-refresh=false")

			remove(wirecert.Path(dir, wirecert.CertificateName))
			s.Configure("")
			plan(onlyCopy, keysStay)
		})
	}
}
