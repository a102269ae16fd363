package harness

import (
	"slices"
	"testing"
)

// WantsOneOf fails unless the text contains one of the alternatives. Use it for an error that
// depends on the order of Terraform's parallel calls.
func WantsOneOf(t *testing.T, text string, alternatives ...string) {
	t.Helper()
	if !slices.ContainsFunc(alternatives, func(part string) bool { return Says(part).MatchString(text) }) {
		t.Errorf("none of %q is in:\n%s", alternatives, text)
	}
}
