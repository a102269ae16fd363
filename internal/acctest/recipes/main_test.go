// Package recipes_test runs the code blocks of the recipes guide with the real programs.
package recipes_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

func TestMain(m *testing.M) { os.Exit(harness.Main(m)) }

const requiredProviders = `
terraform {
  required_providers {
    billet = { source = "billetdev/billet" }
  }
}
`

// recipe returns the code blocks between a heading of the guide and the next heading.
func recipe(t *testing.T, heading string) []string {
	t.Helper()
	return manual.Guide(t, "recipes").Section(heading).Code()
}

// replace fails if old is absent, so that an edit of the guide cannot disable part of a test.
func replace(t *testing.T, text, old, replacement string) string {
	t.Helper()
	if !strings.Contains(text, old) {
		t.Fatalf("the recipe does not contain %q:\n%s", old, text)
	}
	return strings.ReplaceAll(text, old, replacement)
}

// requireProgram returns the path of a program that only make test-compat installs.
func requireProgram(t *testing.T, name string) string {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	if os.Getenv("BILLET_TEST_COMPAT") == "" {
		t.Skipf("needs %s: run make test-compat, or set BILLET_TEST_COMPAT=1", name)
	}
	path, err := programs.Provide(t.Context(), name, t.Output())
	if err != nil {
		t.Fatal(err)
	}
	return path
}

// workspace runs the CLI in TF_ACC_TERRAFORM_PATH. Unlike harness.Session, it does not share a
// provider build with other tests, so a test can choose a different CLI and registry host.
type workspace struct {
	t   *testing.T
	cli *acctest.Terraform
}

func newWorkspace(t *testing.T, variables ...string) workspace {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	mirror, err := acctest.BuildProvider(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	cli, err := acctest.NewTerraform(t.TempDir(), mirror, variables...)
	if err != nil {
		t.Fatal(err)
	}
	return workspace{t, cli}
}

func (w workspace) write(name, content string) {
	w.t.Helper()
	path := filepath.Join(w.cli.Directory, filepath.FromSlash(name))
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		w.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		w.t.Fatal(err)
	}
}

func (w workspace) run(exitCode int, arguments ...string) string {
	w.t.Helper()
	run, err := w.cli.Run(w.t.Context(), append(arguments, "-no-color")...)
	output := string(run.Stdout) + string(run.Stderr)
	if err != nil || run.ExitCode != exitCode {
		w.t.Fatalf("%v exited with status %d, want %d (%v):\n%s", arguments, run.ExitCode, exitCode, err, output)
	}
	return output
}
