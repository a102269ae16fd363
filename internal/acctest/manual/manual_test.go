package manual

import (
	"slices"
	"strings"
	"testing"
)

func TestPage_TellsHeadingsFromCommentsInBlocks(t *testing.T) {
	page := Page{t: t, Text: strings.ReplaceAll(`## One more
~shell
a
~
## One
~terraform
# Two
~
1. <a id="former"></a>A step
   ~shell
   b
   ~
### Inner
~shell
c
~
## Two
~shell
d
~
`, "~", "```")}
	for name, c := range map[string]struct{ got, want []string }{
		"section":      {page.Section("One").Code(), []string{"# Two\n", "   b\n"}},
		"chapter":      {page.Chapter("One").Code("shell"), []string{"   b\n", "c\n"}},
		"heading":      {page.At("inner").Code(), []string{"c\n"}},
		"tag":          {page.At("former").Code("shell"), []string{"   b\n", "c\n"}},
		"last section": {page.Section("Two").Code(), []string{"d\n"}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got %q, want %q", name, c.got, c.want)
		}
	}
}
