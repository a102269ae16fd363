package harness

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// What a Session left, and what it printed.

// Shown is the saved plan as JSON, which printed.log keeps, too.
func (s *Session) Shown() string {
	s.T.Helper()
	return s.Run(0, "show", "-json", s.saved())
}

// Actions are what the saved plan does to each resource.
func (s *Session) Actions() map[string]string {
	s.T.Helper()
	changes, err := acctest.PlannedChanges(s.Shown())
	if err != nil {
		s.T.Fatal(err)
	}
	actions := map[string]string{}
	for address, change := range changes {
		actions[address] = strings.Join(change.Actions, ",")
	}
	return actions
}

// Errors runs with -json what has to fail and returns the errors.
func (s *Session) Errors(arguments ...string) []acctest.Diagnostic {
	s.T.Helper()
	all := acctest.Diagnostics(s.Run(Refused, append(arguments, "-json")...))
	return slices.DeleteFunc(all, func(d acctest.Diagnostic) bool { return d.Severity != "error" })
}

// State is the state file as it is.
func (s *Session) State() string {
	s.T.Helper()
	text, err := os.ReadFile(s.Path("terraform.tfstate"))
	if err != nil {
		s.T.Fatal(err)
	}
	return string(text)
}

// Attributes are those of the resource in the state, nil if it is not there.
func (s *Session) Attributes(address string) map[string]any {
	s.T.Helper()
	resources, err := acctest.StateAttributes(s.Run(0, "show", "-json"))
	if err != nil {
		s.T.Fatal(err)
	}
	return resources[address]
}

// LeaksNothing searches all that Terraform wrote and printed for the secrets.
func (s *Session) LeaksNothing(secrets ...[]byte) {
	s.T.Helper()
	files, err := acctest.Leaks(s.terraform.Directory, secrets)
	if err != nil || files < 4 {
		s.T.Errorf("%d files: %v", files, err)
	}
}

// Wants fails unless the text has the parts in this order, however Terraform wraps its lines.
func Wants(t *testing.T, text string, parts ...string) {
	t.Helper()
	if !Says(parts...).MatchString(text) {
		t.Errorf("%q is not in:\n%s", parts, text)
	}
}

// WantsNot fails if the text holds the part.
func WantsNot(t *testing.T, text, part string) {
	t.Helper()
	if Says(part).MatchString(text) {
		t.Errorf("%q is in:\n%s", part, text)
	}
}
