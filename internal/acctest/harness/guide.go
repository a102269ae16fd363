package harness

import (
	"regexp"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// GuideCheck returns the named check block of the example that the CI guide gives for refresh-only
// plans.
func GuideCheck(t *testing.T, name string) string {
	t.Helper()
	return manual.Read(t, "examples/ci/refresh-only/main.tf").
		Find(`(?s)\ncheck "` + regexp.QuoteMeta(name) + `" \{\n.*?\n\}\n`)
}
