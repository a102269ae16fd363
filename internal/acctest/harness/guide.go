package harness

import (
	"regexp"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// GuideCheck returns the named check block of the CI guide, so that tests run the printed text.
func GuideCheck(t *testing.T, name string) string {
	t.Helper()
	return manual.Guide(t, "ci").Find(`(?s)\ncheck "` + regexp.QuoteMeta(name) + `" \{\n.*?\n\}\n`)
}
