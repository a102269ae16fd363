package acctest

import (
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

func TestGuides_ShowTheirExamplesAsTheFilesAre(t *testing.T) {
	// An example takes a module from its own checkout, and a reader takes the module from the repository.
	localSource := regexp.MustCompile(`"(?:\.\./)+(modules/[\w-]+)"`)
	const remoteSource = `"git::https://github.com/billetdev/terraform-provider-billet.git//${1}?ref=COMMIT"`
	languages := map[string]string{".tf": "terraform", ".yaml": "yaml"}
	for _, shown := range []struct{ guide, heading, example string }{
		{"antrea", "Create the Secret", "antrea/main.tf"},
		{"ca-rotation", "Prepare", "controllers/inventory.yaml"},
		{"controllers", "1. Create the authority", "controllers/main.tf"},
		{"controllers", "1. Create the authority", "controllers/access.tf"},
		{"controllers", "2. Install billet without starting it", "billet-hosts/inventory.yaml"},
		{"controllers", "5. Enroll nodes", "billet-hosts/node.yaml"},
		{"key-rotation", "Prepare once", "rotate/main.tf"},
		{"key-rotation", "Grant access to the heartbeats", "rotate/agents.yaml"},
		{"take-over", "Antrea", "take-over/antrea/main.tf"},
		{"take-over", "billet", "take-over/billet/main.tf"},
		{"take-over", "billet", "controllers/access.tf"},
	} {
		want := manual.Block{Heading: shown.heading, Language: languages[path.Ext(shown.example)],
			Code: localSource.ReplaceAllString(manual.Read(t, "examples/"+shown.example).Text, remoteSource)}
		if !slices.Contains(manual.Guide(t, shown.guide).Blocks(), want) {
			t.Errorf("docs/guides/%s.md differs from examples/%s. Paste the printed block under %q, or correct the example.",
				shown.guide, shown.example, shown.heading)
			// The test's own log would indent the block.
			fmt.Fprintf(os.Stdout, "examples/%s:\n\n```%s\n%s```\n\n", shown.example, want.Language, want.Code)
		}
	}
}
