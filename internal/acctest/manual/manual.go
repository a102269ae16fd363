// Package manual reads the project's Markdown, so that tests run what the manual prints. Each lookup
// fails the test if it finds nothing.
package manual

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// Read returns the page at a slash-separated path from the project's root.
func Read(t testing.TB, path string) Page {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(programs.Root(), filepath.FromSlash(path)))
	if err != nil {
		t.Fatal(err)
	}
	return Page{Text: string(text), t: t, name: path}
}

// Guide returns a page of docs/guides.
func Guide(t testing.TB, name string) Page {
	t.Helper()
	return Read(t, "docs/guides/"+name+".md")
}

// Page is a Markdown page, or a part of a page.
type Page struct {
	Text string

	t    testing.TB
	name string
}

// Block is a fenced code block, with the nearest heading above it.
type Block struct{ Heading, Language, Code string }

// element matches a whole code block or a heading. Matching whole blocks keeps a # comment inside a
// block from being read as a heading.
var element = regexp.MustCompile("(?m)^ *```(\\w*)\n((?s:.*?))^ *```$|^(#+) +(.+)$")

// Section returns the heading and its text, without any subsections.
func (p Page) Section(heading string) Page {
	p.t.Helper()
	return p.cut(heading, func(_, _ int) bool { return true })
}

// Chapter returns the heading and its text, with its subsections.
func (p Page) Chapter(heading string) Page {
	p.t.Helper()
	return p.cut(heading, func(own, next int) bool { return next <= own })
}

// At returns the Chapter to which a link with the anchor leads. The anchor belongs to the chapter's
// heading, or to an <a id> tag below that heading.
func (p Page) At(anchor string) Page {
	p.t.Helper()
	tag, aboveTag := strings.Index(p.Text, `<a id="`+anchor+`">`), ""
	for _, at := range element.FindAllStringSubmatchIndex(p.Text, -1) {
		if at[8] < 0 { // a code block
			continue
		}
		heading := p.Text[at[8]:at[9]]
		if Anchor(heading) == anchor {
			return p.Chapter(heading)
		}
		if at[0] < tag {
			aboveTag = heading
		}
	}
	if aboveTag == "" {
		p.t.Fatalf("%s has no anchor %q", p.name, anchor)
	}
	return p.Chapter(aboveTag)
}

var notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)

// Anchor returns the anchor that GitHub and the registries generate for a heading.
func Anchor(heading string) string {
	return strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-")
}

// cut returns the text from the heading up to the first later heading for which ends is true. own is
// the level of the given heading, and next is the level of the later heading.
func (p Page) cut(heading string, ends func(own, next int) bool) Page {
	p.t.Helper()
	start, end, own := 0, len(p.Text), 0
	for _, at := range element.FindAllStringSubmatchIndex(p.Text, -1) {
		switch level := at[7] - at[6]; {
		case level == 0: // a code block
		case own == 0 && p.Text[at[8]:at[9]] == heading:
			start, own = at[0], level
		case own > 0 && ends(own, level):
			end = min(end, at[0])
		}
	}
	if own == 0 {
		p.t.Fatalf("%s has no heading %q", p.name, heading)
	}
	return Page{Text: p.Text[start:end], t: p.t, name: p.name + ", " + heading + ","}
}

// Blocks returns the blocks in the languages, or all blocks if no language is given. Unlike the other
// lookups, Blocks may find nothing.
func (p Page) Blocks(languages ...string) (blocks []Block) {
	heading := ""
	for _, match := range element.FindAllStringSubmatch(p.Text, -1) {
		if match[3] != "" {
			heading = match[4]
		} else if len(languages) == 0 || slices.Contains(languages, match[1]) {
			blocks = append(blocks, Block{heading, match[1], match[2]})
		}
	}
	return blocks
}

// Code returns the code of the blocks in the languages, or of all blocks if no language is given.
func (p Page) Code(languages ...string) (code []string) {
	p.t.Helper()
	for _, block := range p.Blocks(languages...) {
		code = append(code, block.Code)
	}
	if len(code) == 0 {
		p.t.Fatalf("%s has no code block %v", p.name, languages)
	}
	return code
}

// CodeWith returns the code of the block that contains text. Exactly one block must contain it.
func (p Page) CodeWith(text string, languages ...string) string {
	p.t.Helper()
	found := slices.DeleteFunc(p.Code(languages...), func(code string) bool { return !strings.Contains(code, text) })
	if len(found) != 1 {
		p.t.Fatalf("%s has %d code blocks with %q, want 1", p.name, len(found), text)
	}
	return found[0]
}

// Find returns the last group of the pattern's first match, or the match if there is no group.
func (p Page) Find(pattern string) string {
	p.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(p.Text)
	if match == nil {
		p.t.Fatalf("%s has no match for %s", p.name, pattern)
	}
	return match[len(match)-1]
}
