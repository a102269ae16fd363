package guides_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

const installStep = "Install the provider"

// workflowStep returns the script of a named step of an example's workflow. The script stops at the
// first error, as it does in GitHub Actions.
func workflowStep(t *testing.T, example, job, name string) string {
	t.Helper()
	var workflow struct {
		Jobs map[string]struct{ Steps []struct{ Name, Run string } }
	}
	if err := yaml.Unmarshal([]byte(acctest.ExampleText(t, example+"/workflow.yaml")), &workflow); err != nil {
		t.Fatal(err)
	}
	for _, step := range workflow.Jobs[job].Steps {
		if step.Name == name {
			return "set -e\n" + step.Run
		}
	}
	t.Fatalf("job %s of %s has no step %q", job, example, name)
	return ""
}

// serveRelease serves this build as a release's zip. It returns the variables that point a workflow
// at that release and at the Terraform under test.
func serveRelease(t *testing.T) []string {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	if acctest.UnderOpenTofu() || runtime.GOOS+"_"+runtime.GOARCH != "linux_amd64" {
		programs.Missing(t, "Terraform on linux_amd64, as in the workflows")
	}
	programs.Require(t, "curl", "sha256sum")
	program, err := os.ReadFile(harness.Binary(t))
	failOn(t, err)
	packed := packProvider(t, "0.1.0", program)

	assets := http.NewServeMux()
	assets.HandleFunc("/v0.1.0/terraform-provider-billet_0.1.0_linux_amd64.zip", func(w http.ResponseWriter, r *http.Request) {
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(packed))
	})
	server := httptest.NewServer(assets)
	t.Cleanup(server.Close)

	return append(terraformOnPath(t),
		"PROVIDER_RELEASES="+server.URL, "PROVIDER_VERSION=0.1.0",
		fmt.Sprintf("PROVIDER_SHA256=%x", sha256.Sum256(packed)),
	)
}

// releaseStep returns the CI guide's alternative to the workflows' install step.
func releaseStep(t *testing.T) string {
	t.Helper()
	return "set -e\n" + guideRecipe(t, "ci", "Download a release instead")
}

// TestAccCompatInstall_MachinesShareOneLockFile runs only the fleet's copy of the step.
func TestExampleWorkflows_ShareTheInstallStep(t *testing.T) {
	want := workflowStep(t, "fleet", "check", installStep)
	for _, job := range []string{"check", "record"} {
		if got := workflowStep(t, "ci/github-actions", job, installStep); got != want {
			t.Errorf("the %s job installs differently:\n%s", job, got)
		}
	}
}

func TestAccGitHubActionsExample_InstallsOnlyTheVerifiedRelease(t *testing.T) {
	t.Parallel()
	release := serveRelease(t)
	run := func(t *testing.T, status int, script string, variables ...string) string {
		t.Helper()
		dir := t.TempDir()
		connecttest.WriteFile(t, dir, "main.tf", acctest.ExampleText(t, "ci/github-actions/main.tf"))
		return runBash(t, dir, status, script, slices.Concat(release, variables)...)
	}
	for program, prelude := range map[string]string{"sha256sum": "", "busybox": `sha256sum() { busybox sha256sum "$@"; }; `} {
		t.Run(program, func(t *testing.T) {
			programs.Require(t, program)
			install := prelude + releaseStep(t)
			harness.Wants(t, run(t, 0, install+"terraform init"), "Installed billetdev/billet v0.1.0")
			harness.Wants(t, run(t, 1, install, "PROVIDER_SHA256="+strings.Repeat("0", 64)), "FAILED")
			run(t, 1, install, "PROVIDER_SHA256=REPLACE-WITH-THE-CHECKSUM")
			run(t, 1, install, "PROVIDER_SHA256=")
			harness.Wants(t, run(t, 22, install, "PROVIDER_VERSION=9.9.9"), "404")
		})
	}
}

// A laptop runs the commands in the example's comment, and a runner with a different home directory
// runs the workflow's steps. Their shared working directory stands in for the state backend.
func TestAccFleetExample_WorkflowAgreesWithApplyFromAnotherHome(t *testing.T) {
	t.Parallel()
	release := serveRelease(t)
	e := harness.NewEndpoint(t)
	kubeconfig, err := os.ReadFile(e.Context("north"))
	if err != nil {
		t.Fatal(err)
	}
	dir, laptop, runner := t.TempDir(), t.TempDir(), t.TempDir()
	run := func(home string, status int, script string) string {
		t.Helper()
		return runBash(t, dir, status, script, slices.Concat(release, []string{
			"HOME=" + home, "TF_DATA_DIR=" + filepath.Join(home, "data"),
			"FLEET_KUBECONFIG=" + string(kubeconfig),
		})...)
	}
	step := func(name string) string { return workflowStep(t, "fleet", "check", name) }
	for _, home := range []string{laptop, runner} {
		run(home, 0, releaseStep(t)+step("Write the kubeconfig"))
	}
	connecttest.WriteFile(t, dir, "main.tf", acctest.ExampleText(t, "fleet/main.tf"))
	connecttest.WriteFile(t, dir, "clusters.tfvars.example",
		fmt.Sprintf(`clusters = { north = { context = "north", namespace = %q } }`, e.Namespace))
	harness.Wants(t, run(laptop, 0, commentCommands(t, "fleet")), "1 added")

	// The runner cannot read the laptop's files.
	if err := os.RemoveAll(laptop); err != nil {
		t.Fatal(err)
	}
	nightly := step("Check for drift")
	harness.WantsNot(t, run(runner, 0, nightly), "Warning")
	e.Put(harness.KeyLine("b"))
	harness.Wants(t, run(runner, 2, nightly), `fleet["north"]`, harness.Fingerprint("b"))
	e.Remove()
	harness.Wants(t, run(runner, 1, nightly), `fleet["north"]`, "allow_replacing_key")
}
