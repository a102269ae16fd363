package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// pinnedModule is a call of the authority module with a file store, a pin, an output and a second
// resource. The call has a key, so that its address needs quotes in a shell.
type pinnedModule struct {
	*harness.Session

	fleet *harness.Fleet
}

func newPinnedModule(t *testing.T, inputs string) pinnedModule {
	m := pinnedModule{harness.NewSession(t, "", harness.StartedByTerraform), harness.NewFleet(t)}
	m.call(inputs)
	m.Run(0, "init")
	m.Apply(0)
	m.call(inputs, pinTo(acceptedFingerprint(m.Session)))
	m.Apply(0)
	return m
}

func (m pinnedModule) call(inputs ...string) {
	m.Configure(fmt.Sprintf(`
module "ca" {
  for_each   = toset(["production"])
  source     = %q
  deployment = %q
  store      = { file = { path = %q } }
  %s
}
resource "terraform_data" "controller" { input = module.ca["production"].fingerprint }
output "ansible_vars" { value = module.ca["production"].ansible_vars }`,
		filepath.Join(acctest.Root(), "modules", "authority"), wirecerttest.Deployment, m.fleet.Store, strings.Join(inputs, "\n")))
}

func wantNoDrift(s *harness.Session) {
	s.T.Helper()
	check := filepath.Join(acctest.Root(), "examples", "nightly-drift-check", "check.sh")
	harness.Wants(s.T, runInSession(s, 0, "sh "+paste.Quote(check)), "no drift")
}

func TestAccRepairGuide_UpdateOfTerraformEndsWithoutDrift(t *testing.T) {
	t.Parallel()
	m, page := newPinnedModule(t, ""), manual.Guide(t, "ca-repair").Section("Update Terraform")
	_, kept := m.fleet.Publisher()
	m.call(pinTo(kept))
	refusal := m.Plan(harness.Refused)
	harness.Wants(t, refusal, page.Find(`fails with "(.+?)"`))
	m.call(pinTo(kept), strings.Replace(page.CodeWith("ACCEPTED"), "ACCEPTED", printed.Parse(refusal).Fact(t, "Accepted"), 1))
	harness.Wants(t, runInSession(m.Session, 0, page.CodeWith(">authority.json")+"grep fingerprint authority.json"), kept)

	m.call(pinTo(kept))
	m.Plan(harness.Changes)
	harness.Wants(t, runInSession(m.Session, 0, page.CodeWith("-detailed-exitcode")), "No changes")
	wantNoDrift(m.Session)
}

// The copies that a consent leaves must not make later plans warn.
func TestAccRepairGuide_ConsentOnAControllerEndsWithoutDrift(t *testing.T) {
	t.Parallel()
	for _, consent := range []string{"allow_replacing_local", "allow_replacing_published"} {
		t.Run(consent, func(t *testing.T) {
			f := harness.NewFleet(t)
			dir := f.Host()
			s := harness.NewSession(t, f.Config(dir, ""), harness.StartedByTerraform)
			s.Apply(0)
			f.Publisher()
			s.Configure(f.Config(dir, printed.Parse(s.Plan(harness.Refused)).Line(t, consent)))
			s.Apply(0)
			s.Configure(f.Config(dir, ""))
			runInSession(s, 0, manual.Guide(t, "ca-repair").Section("Update Terraform").CodeWith("-detailed-exitcode"))
			wantNoDrift(s)
		})
	}
}

func TestAccRepairGuide_FinishesADestroyUnderAPin(t *testing.T) {
	t.Parallel()
	garble := func(m pinnedModule) { failOn(m.T, os.WriteFile(m.fleet.Store, []byte("{"), 0o600)) }
	overwrite := func(m pinnedModule) { m.fleet.Publisher() }
	for name, test := range map[string]struct {
		policy string
		damage func(pinnedModule)
	}{
		"retained, overwritten": {"retain", overwrite},
		"deleted, overwritten":  {"delete_published", overwrite},
		"deleted, garbled":      {"delete_published", garble},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newPinnedModule(t, fmt.Sprintf("deletion_policy = %q", test.policy))
			page := manual.Guide(t, "ca-repair").Chapter("If the run was a destroy")
			run := func(status int, script string) string {
				return strings.TrimSpace(runInSession(m.Session, status, script, "TF_CLI_ARGS_destroy=-auto-approve"))
			}
			test.damage(m)
			defer harness.Untouched(t, m.fleet.Store)()
			run(1, "terraform destroy")
			if test.policy == "delete_published" {
				run(1, page.CodeWith("destroy"))
				run(0, strings.Replace(page.CodeWith("state rm"), "ADDRESS", run(0, page.CodeWith("state list")), 1))
			}
			harness.Wants(t, run(0, page.CodeWith("destroy")), "Destroy complete")
			if left := run(0, "terraform state list && terraform output -json"); left != "{}" {
				t.Errorf("the state still has %s", left)
			}
		})
	}
}

func TestAccRepairGuide_RemovesOneDeploymentAndKeepsTheOther(t *testing.T) {
	t.Parallel()
	production, staging := harness.NewFleet(t), harness.NewFleet(t)
	config := func(more string) string {
		return fmt.Sprintf(`module "ca" {
  for_each        = { production = { id = %q, store = %s }, %s }
  source          = %q
  deployment      = each.value.id
  store           = each.value.store
  deletion_policy = "delete_published"
}`, harness.DeploymentFor("production"), production.Object(), more, filepath.Join(acctest.Root(), "modules", "authority"))
	}
	s := harness.NewSession(t, config(fmt.Sprintf("staging = { id = %q, store = %s }", wirecerttest.Deployment, staging.Object())),
		harness.StartedByTerraform)
	s.Apply(0)
	staging.Publisher()
	defer harness.Untouched(t, production.Store, staging.Store)()
	s.Configure(config(""))
	page := manual.Guide(t, "ca-repair").Section("If the run was a destroy")
	harness.Wants(t, s.Apply(harness.Refused), "remove only this instance", "#if-the-run-was-a-destroy")

	address := strings.TrimSpace(runInSession(s, 0, strings.TrimSpace(page.CodeWith("state list"))+" | grep staging"))
	runInSession(s, 0, "set -e\n"+strings.ReplaceAll(strings.Join(page.Code("shell"), ""), "ADDRESS", address),
		"TF_CLI_ARGS_destroy=-auto-approve")
	s.Plan(harness.Empty)
}
