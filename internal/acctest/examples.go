package acctest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// ExampleText returns the content of a file, given its slash-separated path below examples/.
func ExampleText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(Root(), "examples", filepath.FromSlash(path)))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

var gitSource = regexp.MustCompile(`git::https://github\.com/billetdev/terraform-provider-billet\.git/(/modules/[a-z-]+)\?ref=COMMIT`)

// WithLocalModules points the module calls of a printed configuration at this checkout.
func WithLocalModules(configuration string) string {
	return strings.ReplaceAll(gitSource.ReplaceAllString(configuration, "CHECKOUT$1"), "CHECKOUT", Root())
}
