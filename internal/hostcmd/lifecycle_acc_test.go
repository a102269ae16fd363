package hostcmd_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccCommands_RotateAuthorityProvisionedFromCI(t *testing.T) {
	t.Run("file", func(t *testing.T) {
		f := harness.NewFleet(t)
		config := storeOnly(fmt.Sprintf("{ file = { path = %q } }", f.Store))
		lifecycle(t, f, &hosts{t: t, store: "file=" + f.Store}, config, func(s *harness.Session) {
			defer harness.Untouched(t, filepath.Dir(f.Store))()
			s.Plan(harness.Empty)
		})
	})
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		config := c.Provider("skip_credentials_validation = true") + storeOnly(p.Object)
		lifecycle(t, c.Fleet, awsHosts(t, c, p.Kind), config, func(s *harness.Session) {
			c.Proxy.Forget()
			s.Plan(harness.Empty)
			c.Asked(p.Read)
		})
	})
}

func storeOnly(store string) string {
	return fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  store      = %s
}`, wirecerttest.Deployment, store)
}

func lifecycle(t *testing.T, f *harness.Fleet, h *hosts, config string, emptyPlan func(*harness.Session)) {
	// Each session has its own directory and HOME, like a fresh CI runner.
	first, runner := harness.Traced(t, config), harness.Traced(t, config)
	first.Apply(0)
	runner.Write("terraform.tfstate", first.State())
	emptyPlan(runner)
	minted := runner.Attributes(harness.Authority)["fingerprint"].(string)

	a, b := t.TempDir(), t.TempDir()
	for _, dir := range []string{a, b} {
		h.run(differs, "status", dir)
		harness.Wants(t, h.run(changed, "adopt", dir, "--fingerprint", minted), "Restart billet-server")
		untouched := harness.Untouched(t, dir)
		h.run(unchanged, "adopt", dir)
		h.run(unchanged, "publish", dir)
		h.run(unchanged, "status", dir, "--fingerprint", minted)
		untouched()
	}
	keys := harness.KeyOf(t, a)

	// propagate carries a change on host a to the store, the state and host b.
	propagate := func(planSays, commandsSay, stage string) {
		harness.Wants(t, h.run(failed, "adopt", a), commandsSay)
		h.run(changed, "publish", a, "--fingerprint", minted)
		harness.Wants(t, runner.Plan(harness.Changes), planSays)
		runner.ApplySaved(0)
		emptyPlan(runner)
		untouched := harness.Untouched(t, b)
		h.run(differs, "status", b)
		harness.Wants(t, h.run(failed, "publish", b), commandsSay)
		harness.Wants(t, h.run(failed, "adopt", b), "--allow-replacing-local "+minted)
		untouched()
		harness.Wants(t, h.run(changed, "adopt", b, "--allow-replacing-local", minted), "moved_aside")
		harness.Wants(t, h.run(unchanged, "status", b), stage, f.Local(a), "not_after")
	}
	_, rotated := f.Rotate(a)
	propagate("was rotated", "holds its predecessor", "rotating")
	f.Retire(a)
	propagate("was retired", "a previous authority", "steady")

	stranger := t.TempDir()
	foreign := f.Mint(stranger, wirecerttest.Options{})
	harness.Wants(t, h.run(failed, "publish", stranger), foreign, rotated, "#repair-the-authority")
	h.run(changed, "publish", stranger, "--allow-replacing-published", rotated)
	refusal := runner.Plan(harness.Refused)
	harness.Wants(t, refusal, rotated)
	harness.Wants(t, refusal, foreign)
	harness.Wants(t, h.run(failed, "adopt", a), rotated, foreign)
	harness.Wants(t, h.run(failed, "adopt", t.TempDir(), "--fingerprint", rotated), "expected fingerprint")
	h.run(differs, "status", stranger, "--fingerprint", rotated)

	keys = append(append(keys, harness.KeyOf(t, a)...), harness.KeyOf(t, stranger)...)
	runner.Write("commands.log", h.printed.String())
	first.LeaksNothing(keys...)
	runner.LeaksNothing(keys...)
}
