package printed

import (
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
)

func TestParse_ReadsBackWhatTheRendererPrints(t *testing.T) {
	message := advice.Message{
		Finding: "Two words.",
		Facts:   []advice.Fact{{Label: "This host", Value: "SHA256:a"}, {Label: "--store", Value: "file=/a b"}},
		First:   advice.Option{Text: "Repeat with:", Line: "--allow-replacing-local SHA256:a"},
		Second:  advice.Option{Text: "Or apply:", Line: "kind: Role\nrules:\n  - a"},
		Section: "safety.md#consent",
	}
	got := Parse(message.String() + "\n")
	if !slices.Equal(got.Facts, message.Facts) || !slices.Equal(got.Options, []advice.Option{message.First, message.Second}) ||
		got.Link != message.Section || got.Words != 8 {
		t.Errorf("got %+v", got)
	}
	if heading, _, _ := strings.Cut(got.Section(t).Text, "\n"); heading != "## Consent" {
		t.Errorf("the link leads to %q", heading)
	}
}
