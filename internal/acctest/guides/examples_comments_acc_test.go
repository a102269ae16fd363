package guides_test

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// commentCommands returns the indented commands of an example's opening comment as a script.
func commentCommands(t *testing.T, example string) string {
	t.Helper()
	comment, _, _ := strings.Cut(acctest.ExampleText(t, example+"/main.tf"), "\nterraform {")
	var script string
	for line := range strings.Lines(comment) {
		if command, found := strings.CutPrefix(line, "#   "); found {
			script += command
		}
	}
	if script == "" {
		t.Fatalf("the header comment of examples/%s/main.tf has no commands", example)
	}
	return "set -e\n" + script
}

// terraformOnPath returns the variables with which "terraform" in a script is the CLI under test,
// and applies without a prompt.
func terraformOnPath(t *testing.T) []string {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	terraform, err := exec.LookPath(cmp.Or(os.Getenv("TF_ACC_TERRAFORM_PATH"), "terraform"))
	if err != nil {
		t.Fatal(err)
	}
	programs := t.TempDir()
	if err := os.Symlink(terraform, filepath.Join(programs, "terraform")); err != nil {
		t.Fatal(err)
	}
	return []string{
		"PATH=" + programs + ":" + os.Getenv("PATH"), "CHECKPOINT_DISABLE=1",
		"TF_CLI_ARGS=-no-color", "TF_CLI_ARGS_apply=-auto-approve",
	}
}

// runInSession runs a script in the session's directory, with the session's provider mirror.
func runInSession(s *harness.Session, status int, script string, variables ...string) string {
	s.T.Helper()
	return runBash(s.T, s.Path(""), status, script, slices.Concat(terraformOnPath(s.T), variables,
		[]string{"TF_CLI_CONFIG_FILE=" + s.Path(".terraform-cli/terraformrc")})...)
}

// The comments quote "~", so both providers must expand it themselves.
func TestAccExampleComments_ReachKubeconfigInHomeDirectory(t *testing.T) {
	t.Parallel()
	for name, example := range map[string]struct {
		open func(*testing.T) *harness.Session
		want string
	}{
		"adopt":         {func(t *testing.T) *harness.Session { return asPrinted(t, "adopt") }, "1 imported"},
		"pre-provision": {func(t *testing.T) *harness.Session { return preProvision(t) }, "2 added"},
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			w.Put(harness.KeyLine("a"))
			script := `mkdir ~/.kube && cp "$SOURCE" ~/.kube/config` + "\n" +
				strings.ReplaceAll(commentCommands(t, name), "SHA256:...", harness.Fingerprint("a"))
			output := runInSession(example.open(t), 0, script, "SOURCE="+w.Kubeconfig, "TF_VAR_namespace="+w.Namespace)
			harness.Wants(t, output, example.want)
		})
	}
}
