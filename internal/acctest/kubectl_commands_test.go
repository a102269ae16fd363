package acctest

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// kubectlCommand matches a call up to its end, but not a message that mentions kubectl.
var kubectlCommand = regexp.MustCompile(`(?m)(?:^|[({|]) *kubectl [^|&;()\n]*`)

// The shell's current context may be a different cluster than the reader's configuration manages.
func TestDocs_KubectlCommandsNameTheirContext(t *testing.T) {
	// These sections use the current context on purpose, and each checks which cluster it has reached.
	usesCurrentContext := map[string][]string{
		"docs/guides/antrea.md":    {"Add a second cluster"},   // selects the context
		"docs/guides/backup.md":    {"Back up the gossip key"}, // prints the context and the fingerprint
		"docs/guides/take-over.md": {"Antrea"},                 // the plan refuses a different cluster's fingerprint
		// restore-key.sh takes the current context, so the check before the script must read that context too.
		// The deletion without the script compares the Secret's UID.
		"docs/guides/key-repair.md": {
			"If someone overwrote the key", "If the cluster or the Secret has moved", "Restore with the script",
			"Correct an invalid value", "If no key can be recovered", "Recreate the Secret",
		},
	}
	commands := 0
	for page := range pages(t) {
		for _, block := range manual.Read(t, page).Blocks("shell") {
			if slices.Contains(usesCurrentContext[page], block.Heading) {
				continue
			}
			for _, command := range kubectlCommand.FindAllString(block.Code, -1) {
				commands++
				if !strings.Contains(command, "kubectl --context CONTEXT ") {
					t.Errorf("%s, %s: add --context CONTEXT to %s", page, block.Heading, command)
				}
			}
		}
	}
	if commands < 10 {
		t.Errorf("only %d commands were found", commands)
	}
}
