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
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// trialPages print examples/trial/main.tf.
var trialPages = []string{"README.md", "docs/resources/wire_authority.md"}

func TestReadme_TrialIsSameInExamplesAndOnResourcePage(t *testing.T) {
	t.Parallel()
	example := acctest.ExampleText(t, "trial/main.tf")
	for _, page := range trialPages {
		if got := manual.Read(t, page).CodeWith(`"trial"`, "terraform"); got != example {
			t.Errorf("%s differs from examples/trial:\n%s", page, got)
		}
	}
}

func TestAccReadme_TrialAppliesAloneAsPrinted(t *testing.T) {
	t.Parallel()
	for _, path := range trialPages {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			page, s := manual.Read(t, path), harness.NewSession(t, "", harness.StartedByTerraform)
			// Session.Configure would add a missing required_providers, and so hide its absence.
			s.Write("printed.txt", page.CodeWith(`"trial"`, "terraform"))
			output := runInSession(s, harness.Empty, page.Find("`(mkdir.*?)`")+` alone && cp printed.txt alone/main.tf &&
				cd alone && terraform init && terraform apply && terraform plan -detailed-exitcode`,
				wirecert.HostRootVariable+"="+t.TempDir())
			harness.Wants(t, output, "1 added, 0 changed, 0 destroyed", "No changes")
		})
	}
}

func TestAccReadme_TrialRepairsTheQuotedRefusalAndLeavesNoKey(t *testing.T) {
	t.Parallel()
	page := manual.Read(t, "README.md").Section("Try it")
	checkout := harness.NewSession(t, "", harness.StartedByTerraform)
	// The provider's socket goes into TMPDIR, and the path of t.TempDir can be too long for a socket.
	temporary, err := os.MkdirTemp("", "my files")
	failOn(t, err)
	t.Cleanup(func() { failOn(t, os.RemoveAll(temporary)) })
	failOn(t, os.CopyFS(checkout.Path("examples/trial"), os.DirFS(filepath.Join(acctest.Root(), "examples", "trial"))))
	failOn(t, os.Chmod(checkout.Path("examples/trial"), 0o775)) // as in a clone under umask 002
	defer harness.Untouched(t, checkout.Path("examples"))()
	trial := ""
	run := func(status int, script string) string {
		t.Helper()
		return runInSession(checkout, status, "unset TF_CLI_ARGS_apply\n"+script,
			"TMPDIR="+temporary, "trial="+trial, wirecert.HostRootVariable+"="+t.TempDir())
	}

	_, trial, _ = strings.Cut(run(0, page.CodeWith("mktemp")+`printf 'trial=%s' "$trial"`), "trial=")
	fingerprintOf := func(name string) string {
		return run(0, `terraform -chdir="$trial/`+name+`" output -raw fingerprint`)
	}
	ours, steps := fingerprintOf("ours"), page.Code("shell")
	quoted := strings.NewReplacer("SHA256:OURS", ours, "SHA256:OTHER", fingerprintOf("other")).
		Replace(manual.Read(t, "README.md").CodeWith("SHA256:OURS"))
	for range 2 { // a reader may paste the step again
		harness.Wants(t, run(harness.Refused, steps[1]), strings.Split(quoted, "...")...)
	}

	harness.Wants(t, run(0, steps[2]), page.Code("text")[0])
	if got := fingerprintOf("ours"); got != ours {
		t.Errorf("the repair ended with %s, want %s", got, ours)
	}

	run(0, steps[3])
	if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
		t.Errorf("the clean-up left %v: %v", left, err)
	}
}

func TestAccFileStore_WorksInDirectoryThatIsCreatedAsTheManualSays(t *testing.T) {
	t.Parallel()
	s := harness.NewSession(t, acctest.ExampleText(t, "trial/main.tf"), harness.StartedByTerraform)
	for i, page := range []string{"docs/guides/stores.md", "docs/guides/backup.md"} {
		create := manual.Read(t, page).Find("`(mkdir.*?)`")
		runInSession(s, 0, create+` $dir && cp main.tf $dir && cd $dir && terraform init && terraform apply`,
			fmt.Sprintf("dir=%d", i), wirecert.HostRootVariable+"="+t.TempDir())
	}
}

func TestAccReadme_OnlyStatusChecksControllerWithoutStateDir(t *testing.T) {
	t.Parallel()
	f, host := harness.NewFleet(t), filepath.Join(t.TempDir(), "server")
	_, published := f.Publisher()
	own := f.Mint(host, wirecerttest.Options{})
	s := harness.NewSession(t, fmt.Sprintf("resource \"billet_wire_authority\" \"this\" {\ndeployment = %q\nstore = %s\n}",
		wirecerttest.Deployment, f.Object()))
	s.Apply(0)
	harness.Wants(t, s.Plan(harness.Empty), manual.Read(t, "README.md").Find(`The plan says "(.*?)"`))
	harness.Wants(t, onController(t, host, 2, fmt.Sprintf(
		"terraform-provider-billet status --deployment ID --state-dir /var/lib/billet/server --store file=%q", f.Store)), own, published)
}

// If this test fails, Terraform has started to report such keys, and the README's limit is out of date.
func TestAccReadme_TerraformDropsMisspeltKeys(t *testing.T) {
	t.Parallel()
	s := harness.NewSession(t, fmt.Sprintf(`
provider "billet" {
  kubernetes = { config_path = "kubeconfig", context = "prod" }
  aws        = { region = "eu-west-1", allowed_accounts = ["123456789012"] }
}
resource "billet_wire_authority" "this" {
  deployment = %q
  store      = { secrets_manager = { secret_id = "billet", kms_key = "alias/own" } }
}`, wirecerttest.Deployment))
	harness.WantsNot(t, s.Run(0, "validate"), "Warning")
}
