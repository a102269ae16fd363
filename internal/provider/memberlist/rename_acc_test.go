package memberlist_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The resource is renamed without a moved block, and the Secret is deleted between plan and apply.
// Terraform may drop the old address before the create fails. The accepted key must stay in state,
// so that later runs ask for consent.
func TestAccMemberlistSecret_RenameKeepsLostKeyInState(t *testing.T) {
	t.Parallel()
	for name, unknown := range map[string]bool{"known": false, "not known in the plan": true} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			s := harness.NewSession(t, w.Config(""))
			s.Apply(0)
			config := strings.Replace(w.Config(""), `" "test"`, `" "renamed"`, 1)
			if unknown {
				config = strings.Replace(config, `"`+w.Namespace+`"`, "terraform_data.namespace.output", 1) +
					"\nresource \"terraform_data\" \"namespace\" {\n  input = \"" + w.Namespace + "\"\n}\n"
			}
			s.Configure(config)
			s.Plan(harness.Changes)
			before := w.Secret()
			w.Remove()
			// The error depends on whether Terraform runs the create or the delete first.
			refusals := []string{"Memberlist Secret is missing", "Key in state would be regenerated"}
			harness.WantsOneOf(t, s.ApplySaved(harness.Refused), refusals...)
			for range 2 {
				harness.WantsOneOf(t, s.Apply(harness.Refused), refusals...)
			}
			const renamed = harness.SecretResource + ".renamed"
			left := s.Attributes(renamed)
			if left == nil {
				left = s.Attributes(harness.SecretAddress)
			}
			if left["id"] != w.Namespace+"/antrea-memberlist-keys" {
				t.Fatal("the state has forgotten the key")
			}
			if s.Attributes(renamed) != nil {
				s.Run(0, "untaint", renamed)
				harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret is missing", "allow_replacing_key")
			}
			if w.Secrets() != "" {
				t.Errorf("a key was made in the place of that of %s", before.UID)
			}
		})
	}
}

// The renamed resource reaches the same cluster through a different kubeconfig.
func TestAccMemberlistSecret_RenameIsDetectedAcrossConnections(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	text, err := os.ReadFile(w.Kubeconfig)
	if err != nil {
		t.Fatal(err)
	}
	s := harness.NewSession(t, w.Config(`deletion_policy = "delete"`))
	s.Write("copy", string(text))
	s.Write("localhost", strings.ReplaceAll(string(text), "127.0.0.1", "localhost"))
	renamed := func(way, policy string) string {
		return withProvider(w, fmt.Sprintf(`
resource "billet_memberlist_secret" "renamed" {
  namespace       = "%%ns"
  deletion_policy = %q
  kubernetes      = { config_path = %q }
}`, policy, s.Path(way)))
	}
	s.Apply(0)
	before := w.Secret()
	for _, way := range []string{"copy", "localhost"} {
		s.Configure(renamed(way, "delete"))
		harness.Wants(t, s.Apply(harness.Refused), deleting, "moved block")
		w.Unchanged(before)
	}
	s.Configure(w.Config(`deletion_policy = "retain"`))
	s.Apply(0)
	w.Remove()
	for _, way := range []string{"copy", "localhost"} {
		s.Configure(renamed(way, "retain"))
		harness.Wants(t, s.Apply(harness.Refused), "Key in state", "be regenerated")
		if left := w.Secrets(); left != "" {
			t.Errorf("by %s a new key was made: %s", way, left)
		}
	}
}
