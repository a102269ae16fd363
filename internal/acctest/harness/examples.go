package harness

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// Example is a session in a copy of the directory below examples/. The replacements, in pairs, put the
// test's own places where the example has those of a user.
func Example(t *testing.T, name, more string, variables []string, replacements ...string) *Session {
	t.Helper()
	s := Traced(t, more, variables...)
	entries, err := os.ReadDir(filepath.Join(acctest.Root(), "examples", filepath.FromSlash(name)))
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range entries {
		text := acctest.ExampleText(t, name+"/"+entry.Name())
		s.Write(entry.Name(), strings.NewReplacer(replacements...).Replace(text))
	}
	return s
}

// Here says in the variables of an example where the cluster is.
func (e *Endpoint) Here() []string {
	e.t.Helper()
	return []string{
		"TF_VAR_kubeconfig=" + e.Context("here"), "TF_VAR_context=here", "TF_VAR_namespace=" + e.Namespace,
	}
}

// Began makes the state one that was written when the year began, and puts the end of the year into it.
func (s *Session) Began(ends string) {
	s.T.Helper()
	text := s.State()
	began := regexp.MustCompile(`"rfc3339": ("[^"]+")`).FindStringSubmatch(text)
	end := regexp.MustCompile(`"rotation_rfc3339": ("[^"]+")`).FindStringSubmatch(text)
	// The beginning is the id, too, and what the Secret's resource remembers; the end is an output.
	if began == nil || end == nil || strings.Count(text, began[1]) != 3 || strings.Count(text, end[1]) != 2 {
		s.T.Fatalf("the state is\n%s", text)
	}
	text = strings.NewReplacer(began[1], `"2001-01-01T00:00:00Z"`, end[1], `"`+ends+`"`).Replace(text)
	s.Write("terraform.tfstate", text)
}
