package acctest

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

var (
	quoted  = regexp.MustCompile(`'[^']*'|"[^"]*"`)
	comment = regexp.MustCompile(`(?m)(?:^|[\s;&|(])#.*`)
)

// By default, an interactive zsh runs a pasted # as a command. After "step && # why", the && then
// guards only that command, and the next step runs even if the first step has failed.
func TestDocs_ShellBlocksHaveNoComments(t *testing.T) {
	blocks := 0
	for page := range pages(t) {
		for _, block := range manual.Read(t, page).Blocks("shell", "sh", "bash", "console") {
			blocks++
			if found := comment.FindString(quoted.ReplaceAllString(block.Code, "''")); found != "" {
				t.Errorf("%s: move the comment %q to the text around its block", page, strings.TrimSpace(found))
			}
		}
	}
	if blocks < 50 {
		t.Errorf("only %d shell blocks were found", blocks)
	}
}
