package harness

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// The helpers in this file read a Session's files and output.

// Shown returns the saved plan as JSON. The output is also appended to printed.log.
func (s *Session) Shown() string {
	s.T.Helper()
	return s.Run(0, "show", "-json", s.saved())
}

// Actions returns the saved plan's actions by resource address.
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

// Errors runs a command that must fail, with -json, and returns its error diagnostics.
func (s *Session) Errors(arguments ...string) []acctest.Diagnostic {
	s.T.Helper()
	all := acctest.Diagnostics(s.Run(Refused, append(arguments, "-json")...))
	return slices.DeleteFunc(all, func(d acctest.Diagnostic) bool { return d.Severity != "error" })
}

// State returns the state file, indented as Terraform writes it. OpenTofu writes a single line.
func (s *Session) State() string {
	s.T.Helper()
	text, err := os.ReadFile(s.Path("terraform.tfstate"))
	if err != nil {
		s.T.Fatal(err)
	}
	var indented bytes.Buffer
	if json.Indent(&indented, text, "", "  ") != nil { // a killed CLI can leave a partial file
		return string(text)
	}
	return indented.String()
}

// Attributes returns a resource's attributes in the state, or nil if the state lacks the resource.
func (s *Session) Attributes(address string) map[string]any {
	s.T.Helper()
	resources, err := acctest.StateAttributes(s.Run(0, "show", "-json"))
	if err != nil {
		s.T.Fatal(err)
	}
	return resources[address]
}

// LeaksNothing fails if a secret, or a piece of a key, appears in Terraform's files or output.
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

// WantsNot fails if the text contains the part.
func WantsNot(t *testing.T, text, part string) {
	t.Helper()
	if Says(part).MatchString(text) {
		t.Errorf("%q is in:\n%s", part, text)
	}
}
