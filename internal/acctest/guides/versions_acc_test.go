package guides_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/hashicorp/go-version"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// feature is a Terraform or OpenTofu feature that a configuration may need.
type feature struct {
	name string
	// before is applied ahead of config, and works in every version.
	before, config string
	// lacking holds parts of the error from a version that lacks the feature.
	lacking []string
}

// features returns the features that the provider uses. Each feature has its own Secret.
func features(w *harness.Environment) []feature {
	for _, name := range []string{"moved", "ephemeral", "identity"} {
		w.PutNamed(name, harness.KeyLine("a"))
	}
	block := func(kind, name, more string) string {
		return fmt.Sprintf("%s %q %q {\n  namespace = %q\n  name = %[3]q\n  %[5]s\n}\n",
			kind, harness.SecretResource, name, w.Namespace, more)
	}
	return []feature{
		{name: "resources", config: block("resource", "made", "")},
		{name: "data sources", config: block("data", "made", "")},
		{name: "functions", config: fmt.Sprintf(`
output "same" { value = provider::billet::same_fingerprint(%q, %[1]q) }`, harness.Fingerprint("a"))},
		{name: "`moved` between types", lacking: []string{"Resource type mismatch"},
			before: fmt.Sprintf("resource \"terraform_data\" \"it\" { input = \"%s/moved\" }", w.Namespace),
			config: block("resource", "moved", "") + `
moved {
  from = terraform_data.it
  to   = billet_memberlist_secret.moved
}`},
		{name: "ephemeral resources", lacking: []string{"Unsupported block type", `"ephemeral"`},
			config: w.Object("ephemeral", "billet_memberlist_keys", `name = "ephemeral"`)},
		{name: "write-only arguments", lacking: []string{"WriteOnly Attribute Not Allowed", "1.11"},
			config: block("resource", "written",
				fmt.Sprintf("keys_wo = [%q]", strings.TrimSpace(harness.KeyLine("b"))))},
		{name: "import by identity", lacking: []string{"Unsupported argument", `"identity"`},
			config: block("resource", "identity", "") + fmt.Sprintf(`
import {
  to       = billet_memberlist_secret.identity
  identity = { namespace = %q, name = "identity" }
}`, w.Namespace)},
	}
}

func TestVersionTable_MatchesMakefileVersions(t *testing.T) {
	var listed []string
	sentence := regexp.MustCompile("(?m)^`make test-compat` checks .*").FindString(manual.Guide(t, "install").Text)
	for _, match := range regexp.MustCompile(`(Terraform|OpenTofu) (\d+\.\d+\.\d+)`).FindAllStringSubmatch(sentence, -1) {
		listed = append(listed, strings.ToLower(match[1])+"-"+match[2])
	}
	want := "\nVERSIONS := " + strings.Join(listed, " ") + "\n"
	if !strings.Contains(topLevelFile(t, "GNUmakefile"), want) {
		t.Errorf("VERSIONS in GNUmakefile differs from the install guide, which lists %v", listed)
	}
}

func topLevelFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(acctest.Root(), name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// make test-compat runs this test once for each version that the install guide lists.
func TestAccThisVersion_SupportsFeaturesListedInGuide(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	// Traced makes Terraform install and start the provider itself.
	s := harness.Traced(t, w.Kube())
	running := cliVersion(s)
	for _, one := range features(w) {
		want := running.GreaterThanOrEqual(documentedMinimum(t, one))
		if got := supports(s, w.Kube(), one); got != want {
			t.Errorf("%s in version %s: supported is %t, and the install guide says otherwise", one.name, running, got)
		}
	}
}

// documentedMinimum returns the install guide's oldest version with the feature, for the CLI under test.
func documentedMinimum(t *testing.T, one feature) *version.Version {
	t.Helper()
	row := regexp.MustCompile(`(?mi)^\| (?:[^|]*, )?` + regexp.QuoteMeta(one.name) + `[^|]*\| ([\d.]+) \| ([\d.]+)`).
		FindStringSubmatch(manual.Guide(t, "install").Text)
	if row == nil {
		t.Fatalf("the install guide has no row for %s", one.name)
	}
	if acctest.UnderOpenTofu() {
		return version.Must(version.NewVersion(row[2]))
	}
	return version.Must(version.NewVersion(row[1]))
}

// supports applies the feature. It returns true on success, and false after the expected error.
func supports(s *harness.Session, provider string, one feature) bool {
	s.T.Helper()
	if one.before != "" {
		s.Configure(provider + one.before)
		s.Apply(0)
	}
	s.Configure(provider + one.config)
	run, err := s.Terraform().Run(s.T.Context(), "apply", "-auto-approve", "-no-color")
	if err != nil {
		s.T.Fatal(err)
	}
	if run.ExitCode == 0 {
		s.Plan(harness.Empty)
		return true
	}
	if one.lacking == nil {
		s.T.Fatalf("%s: %s%s", one.name, run.Stdout, run.Stderr)
	}
	harness.Wants(s.T, string(run.Stderr), one.lacking...)
	return false
}

// cliVersion returns the version of the CLI under test.
func cliVersion(s *harness.Session) *version.Version {
	s.T.Helper()
	var cli struct {
		Version version.Version `json:"terraform_version"`
	}
	if err := json.Unmarshal([]byte(s.Run(0, "version", "-json")), &cli); err != nil {
		s.T.Fatal(err)
	}
	return cli.Version.Core()
}
