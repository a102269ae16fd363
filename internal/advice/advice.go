// Package advice renders a refusal, for Terraform and for the host commands.
package advice

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// Message is the whole text of one situation. A message has room for two options, because readers
// paste the first line that looks like a fix. Rarer cases belong in the Section.
type Message struct {
	// Finding says what was found, and whether anything was written.
	Finding string
	Facts   []Fact
	// First is the likelier option.
	First, Second Option
	// More introduces the link, as in "If the cluster has moved". The default is "Steps".
	More    string
	Section Section
}

// Fact is a labelled row. A fact without a value is not printed.
type Fact struct{ Label, Value string }

// Option is a condition that the reader can check, with one action. An option without a text is not
// printed.
type Option struct {
	Text string
	// Line is the command, flag or argument to paste, or "".
	Line string
}

// String returns the message as paragraphs. Facts and lines to paste are indented, because Terraform
// wraps every other line.
func (m Message) String() string {
	var paragraphs []string
	add := func(paragraph string) {
		if strings.TrimSpace(paragraph) != "" {
			paragraphs = append(paragraphs, strings.Trim(paragraph, "\n"))
		}
	}
	add(m.Finding)
	add(table(m.Facts))
	for _, option := range []Option{m.First, m.Second} {
		if option.Text != "" {
			add(option.Text)
			add(paste.Block(option.Line))
		}
	}
	if m.Section != "" {
		add(cmp.Or(m.More, "Steps") + ": " + m.Section.String())
	}
	return strings.Join(paragraphs, "\n\n")
}

// lineBreaks keeps a value on its row. The rest of the value would otherwise look like a line to paste.
var lineBreaks = strings.NewReplacer("\n", `\n`, "\r", `\r`)

func table(facts []Fact) string {
	width := 0
	for _, fact := range facts {
		if fact.Value != "" {
			width = max(width, len(fact.Label+":"))
		}
	}
	var rows []string
	for _, fact := range facts {
		if fact.Value != "" {
			rows = append(rows, fmt.Sprintf("%-*s  %s", width, fact.Label+":", lineBreaks.Replace(fact.Value)))
		}
	}
	return paste.Block(rows...)
}

// Guides is the address of the guides in the repository. Put no punctuation after a link, because
// terminals and CI logs would take the punctuation for a part of the address.
const Guides = "https://github.com/billetdev/terraform-provider-billet/blob/main/docs/guides/"

// Section is a guide's file name with the anchor of a heading. Installed binaries keep linking to the
// main branch, so a renamed heading must keep its former anchor.
type Section string

// String returns the section's address.
func (s Section) String() string { return Guides + string(s) }
