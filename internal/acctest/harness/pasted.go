package harness

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Pasted returns the first indented paragraph of Terraform's output that contains the marker,
// exactly as printed.
func Pasted(t *testing.T, output, marker string) string {
	t.Helper()
	for paragraph := range strings.SplitSeq(output, "\n\n") {
		if strings.HasPrefix(paragraph, paste.Indent) && strings.Contains(paragraph, marker) {
			return paragraph + "\n"
		}
	}
	t.Fatalf("no indented paragraph contains %q:\n%s", marker, output)
	return ""
}
