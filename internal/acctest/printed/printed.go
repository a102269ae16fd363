// Package printed reads advice as a user sees it, so that tests can follow the advice without
// repeating its prose.
package printed

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Advice is a parsed message.
type Advice struct {
	Facts []advice.Fact
	// Options holds each block to paste, without its indentation, and the paragraph before that block.
	Options []advice.Option
	// Lines holds the Line of each option.
	Lines []string
	// Link is the last link to a guide, or "".
	Link advice.Section
	// Words counts the words outside the facts and the lines to paste.
	Words int

	text string
}

var (
	// A row has padding or a capital letter, unlike a line of YAML.
	factRow = regexp.MustCompile(`^ +(?:([A-Za-z-][^:="\n]*): |([A-Z][a-z ]+):) +(.*)`)
	link    = regexp.MustCompile(regexp.QuoteMeta(advice.Guides) + `(\S+)`)
)

// Parse reads a diagnostic's detail, a host command's output, or Terraform's output with -no-color.
func Parse(output string) Advice {
	parsed := Advice{text: output}
	var prose []string
	for paragraph := range strings.SplitSeq(output, "\n\n") {
		switch paragraph = strings.Trim(paragraph, "\n"); {
		case !strings.HasPrefix(paragraph, paste.Indent):
			prose = strings.Fields(paragraph)
			parsed.Words += len(prose)
		case factRow.MatchString(paragraph):
			for row := range strings.Lines(paragraph) {
				if match := factRow.FindStringSubmatch(row); match != nil {
					parsed.Facts = append(parsed.Facts, advice.Fact{Label: match[1] + match[2], Value: match[3]})
				}
			}
		default:
			line := strings.ReplaceAll(strings.TrimPrefix(paragraph, paste.Indent), "\n"+paste.Indent, "\n")
			parsed.Options = append(parsed.Options, advice.Option{Text: strings.Join(prose, " "), Line: line})
			parsed.Lines = append(parsed.Lines, line)
		}
	}
	for _, match := range link.FindAllStringSubmatch(output, -1) {
		parsed.Link = advice.Section(match[1])
	}
	return parsed
}

// Find returns the first line to paste that contains the marker, or "".
func (a Advice) Find(marker string) string {
	for _, line := range a.Lines {
		if strings.Contains(line, marker) {
			return line
		}
	}
	return ""
}

// Line is Find, and fails the test if no line contains the marker.
func (a Advice) Line(t testing.TB, marker string) string {
	t.Helper()
	line := a.Find(marker)
	if line == "" {
		t.Fatalf("no line to paste contains %q:\n%s", marker, a.text)
	}
	return line
}

// Fact returns the value of the first row with the label, and fails the test if there is no such row.
func (a Advice) Fact(t testing.TB, label string) string {
	t.Helper()
	for _, fact := range a.Facts {
		if fact.Label == label {
			return fact.Value
		}
	}
	t.Fatalf("no fact has the label %q:\n%s", label, a.text)
	return ""
}

// Section returns the linked section of the manual, with its subsections.
func (a Advice) Section(t testing.TB) manual.Page {
	t.Helper()
	guide, anchor, found := strings.Cut(string(a.Link), ".md#")
	if !found {
		t.Fatalf("the message links to no section:\n%s", a.text)
	}
	return manual.Guide(t, guide).At(anchor)
}
