package guides_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// Antrea may run in any namespace, and a reader who arrives by a link sees no note at the page's top.
func TestKeyGuides_StepNamesTheNamespaceThatItsCommandAssumes(t *testing.T) {
	for _, guide := range []string{"backup", "key-repair", "key-rotation", "permissions", "teardown"} {
		pieces := strings.Split(manual.Guide(t, guide).Text, "\n\n```shell\n")
		checked := 0
		for i, piece := range pieces[1:] {
			if command, _, _ := strings.Cut(piece, "```"); !strings.Contains(command, "kube-system") {
				continue
			}
			checked++
			paragraphs := strings.Split(pieces[i], "\n\n")
			if step := paragraphs[len(paragraphs)-1]; !strings.Contains(step, "namespace") {
				t.Errorf("%s.md: this step does not say to give the namespace: %s", guide, step)
			}
		}
		if checked == 0 {
			t.Errorf("%s.md has no command that names kube-system", guide)
		}
	}
}
