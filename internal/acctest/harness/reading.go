package harness

import (
	"encoding/json"
	"os"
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
	plan := struct {
		ResourceChanges []struct {
			Address string
			Change  struct{ Actions []string }
		} `json:"resource_changes"`
	}{}
	if err := json.Unmarshal([]byte(s.Shown()), &plan); err != nil {
		s.T.Fatal(err)
	}
	actions := map[string]string{}
	for _, one := range plan.ResourceChanges {
		actions[one.Address] = strings.Join(one.Change.Actions, ",")
	}
	return actions
}

// diagnostic is one of those that Terraform prints with -json, unwrapped.
type diagnostic struct {
	Severity, Summary, Detail string
	Snippet                   struct{ Context, Code string }
}

// Errors runs with -json what has to fail and returns the errors.
func (s *Session) Errors(arguments ...string) []diagnostic {
	s.T.Helper()
	var found []diagnostic
	for line := range strings.Lines(s.Run(Refused, append(arguments, "-json")...)) {
		event := struct{ Diagnostic diagnostic }{}
		if json.Unmarshal([]byte(line), &event) == nil && event.Diagnostic.Severity == "error" {
			found = append(found, event.Diagnostic)
		}
	}
	return found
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
	state := struct {
		Values struct {
			RootModule struct {
				Resources []struct {
					Address string
					Values  map[string]any
				}
			} `json:"root_module"`
		}
	}{}
	if err := json.Unmarshal([]byte(s.Run(0, "show", "-json")), &state); err != nil {
		s.T.Fatal(err)
	}
	for _, one := range state.Values.RootModule.Resources {
		if one.Address == address {
			return one.Values
		}
	}
	return nil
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
