package guides_test

import (
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
)

func TestAccControllersExample_WrappersRunCollectionPlaybooks(t *testing.T) {
	t.Parallel()
	example := filepath.Join(acctest.Root(), "examples", "controllers")
	// Ansible starts slowly, so one command lists all playbooks, each under its own heading.
	result := ansible.New(t).Play("--list-tasks", "-i", filepath.Join(example, "inventory.yaml"),
		filepath.Join(example, "rotate.yaml"), filepath.Join(example, "retire.yaml"),
		"billetdev.authority.rotate", "billetdev.authority.retire")
	lists := regexp.MustCompile(`(?m)\s*^playbook: .*\n|\s+\z`).Split(result.Output, -1)
	if result.Status != 0 || len(lists) != 6 {
		t.Fatalf("exit status %d, want 0 and four task lists:\n%s", result.Status, result.Output)
	}
	if wrappers, originals := lists[1:3], lists[3:5]; !slices.Equal(wrappers, originals) {
		t.Errorf("a wrapper's tasks differ from those of the collection's playbook:\n%s", result.Output)
	}
}
