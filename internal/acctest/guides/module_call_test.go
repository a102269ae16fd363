package guides_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const modulePinRefusal = "Resource postcondition failed"

// fillIn returns a page's configuration for this checkout and the deployment.
func fillIn(configuration, id string) string {
	return acctest.WithLocalModules(regexp.MustCompile(`\bID\b`).ReplaceAllLiteralString(configuration, id))
}

// controllersExample returns examples/controllers without access.tf, which needs hashicorp/aws.
func controllersExample(t *testing.T, id string, variables ...string) *harness.Session {
	t.Helper()
	s := harness.Example(t, "controllers", "", variables, "../..", acctest.Root(), `"ID"`, `"`+id+`"`)
	failOn(t, os.Remove(s.Path("access.tf")))
	s.Run(0, "init")
	return s
}

func pinTo(fingerprint string) string { return `fingerprint = "` + fingerprint + `"` }

// setInput adds or replaces a one-line input of the file's call of the authority module. It also
// removes the inputs that the line supersedes.
func setInput(s *harness.Session, file, line string, supersedes ...string) {
	s.T.Helper()
	text, err := os.ReadFile(s.Path(file))
	failOn(s.T, err)
	const source = "/modules/authority\"\n"
	before, inputs, found := strings.Cut(string(text), source)
	if !found {
		s.T.Fatalf("%s does not call the authority module", file)
	}
	names := strings.Join(append(supersedes, strings.Fields(line)[0]), "|")
	inputs = regexp.MustCompile(`(?m)^  (`+names+`) += .*\n`).ReplaceAllString(inputs, "")
	s.Write(file, before+source+"  "+strings.TrimSpace(line)+"\n"+inputs)
}

// setExampleStore gives the module call in main.tf a store in place of its region.
func setExampleStore(s *harness.Session, argument string) {
	s.T.Helper()
	setInput(s, "main.tf", argument, "region")
}

func acceptedFingerprint(s *harness.Session) string {
	s.T.Helper()
	return regexp.MustCompile(`SHA256:[^"]+`).FindString(terraformOutput(s.T, s, "-json", "ansible_vars"))
}
