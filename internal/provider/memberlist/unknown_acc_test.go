package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// The plan cannot evaluate an unknown consent, so only apply may refuse.
func TestAccMemberlistSecret_UnknownConsentIsCheckedAtApply(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		consent  string
		exitCode int
	}{
		"to the key that is gone": {fmt.Sprintf("%q", harness.Fingerprint("a")), 0},
		"to another key":          {fmt.Sprintf("%q", harness.Fingerprint("b")), harness.Refused},
		"that is null":            {"null", harness.Refused},
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			w.Put(harness.KeyLine("a"))
			s := harness.NewSession(t, w.Config(""))
			s.Apply(0)
			w.Remove()
			s.Configure(w.Config("allow_replacing_key = "+harness.Unknown) +
				harness.UnknownUntilApply(test.consent))
			harness.Wants(t, s.Plan(harness.Changes), "A new key may be written")
			output := s.ApplySaved(test.exitCode)
			if test.exitCode != 0 {
				harness.Wants(t, output, "Memberlist Secret is missing")
			}
			if created := w.Secrets() != ""; created != (test.exitCode == 0) {
				t.Errorf("a key was made: %t", created)
			}
		})
	}
}

// Agents use b, which only a saved refresh has seen. The connection is known only during apply.
func TestAccMemberlistSecret_RestoresForeignKeyUnderUnknownConnection(t *testing.T) {
	t.Parallel()
	lines := func(letters string) string {
		var text strings.Builder
		for _, letter := range letters {
			text.WriteString(harness.KeyLine(string(letter)))
		}
		return text.String()
	}
	const unknown, missing = `[file(terraform_data.late.output.backup)]`, "Memberlist Secret is missing"
	for name, test := range map[string]struct {
		argument, backup string
		// left is what the Secret holds before the apply, and want what the Secret holds afterwards.
		left, want, refusal string
	}{
		"unknown backup":                 {unknown, "b", "", "b", ""},
		"key in second place":            {`[file("keys.backup")]`, "ab", "", "ba", ""},
		"unknown backup, second place":   {unknown, "ab", "", "ba", ""},
		"unknown backup of the old key":  {unknown, "a", "", "", missing},
		"unknown backup, a third key":    {unknown, "b", "c", "c", "Secret changed since the plan"},
		"unknown old backup, b is there": {unknown, "a", "b", "b", "Secret changed since the plan"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := harness.NewEnvironment(t)
			w.Put(harness.KeyLine("a"))
			s := harness.NewSession(t, w.Config(""))
			s.Apply(0)
			w.Put(harness.KeyLine("b"))
			s.Apply(0, "-refresh-only")
			w.Remove()
			if test.left != "" {
				w.Put(lines(test.left))
			}
			s.Write("keys.backup", lines(test.backup))
			s.Configure(w.TestResource("keys_wo = "+test.argument) + fmt.Sprintf(`
resource "terraform_data" "late" {
  input = { kubeconfig = %q, backup = "keys.backup" }
}
provider "billet" {
  kubernetes = { config_path = terraform_data.late.output.kubeconfig }
}`, w.Kubeconfig))
			if test.refusal == "" {
				harness.Wants(t, s.Apply(0), "stop supplying the backup")
				s.Plan(harness.Empty)
			} else {
				harness.Wants(t, s.Apply(harness.Refused), test.refusal)
			}
			if stored(t, w) != lines(test.want) {
				t.Errorf("the Secret does not hold the keys %q", test.want)
			}
		})
	}
}
