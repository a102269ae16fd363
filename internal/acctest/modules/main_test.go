// Package modules_test applies the Terraform modules in modules/. make test-compat also runs the
// authority module under every supported version of Terraform and OpenTofu.
package modules_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

const pinRefusal = "Resource postcondition failed"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func inCheckout(module string) string { return filepath.Join(acctest.Root(), "modules", module) }

func pin(fingerprint string) string { return fmt.Sprintf("fingerprint = %q", fingerprint) }

// motoEnvironment sends every AWS request to the test's proxy.
func motoEnvironment(c *harness.Cloud) []string {
	return []string{"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY=x"}
}

func output[T any](s *harness.Session, name string) (value T) {
	s.T.Helper()
	run, err := s.Terraform().Run(s.T.Context(), "output", "-json", name)
	must(s.T, err)
	must(s.T, json.Unmarshal(run.Stdout, &value))
	return value
}

// shell runs a script with the arguments as $1, $2 and so on.
func shell(t *testing.T, dir, script string, arguments ...string) {
	t.Helper()
	command := programs.Command(t, "bash", append([]string{"-eo", "pipefail", "-c", programs.UserUmask + script, "bash"}, arguments...)...)
	command.Dir = dir
	if printed, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", script, err, printed)
	}
}

// gitRepository commits the modules to a new repository, and returns the repository's URL.
func gitRepository(t *testing.T) string {
	t.Helper()
	programs.Require(t, "git")
	dir := t.TempDir()
	shell(t, dir, `unset "${!GIT_@}"; export GIT_CONFIG_GLOBAL=/dev/null
cp -R "$1" modules; git init -b main; git add .; git -c user.name=test -c user.email=test@example.com commit -m modules`,
		inCheckout(""))
	return "file://" + dir
}
