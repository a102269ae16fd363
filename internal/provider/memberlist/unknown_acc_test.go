package memberlist_test

import (
	"fmt"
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
			if output := s.ApplySaved(test.exitCode); test.exitCode != 0 {
				harness.Wants(t, output, "Memberlist Secret is missing")
			}
			if created := w.Secrets() != ""; created != (test.exitCode == 0) {
				t.Errorf("a key was made: %t", created)
			}
		})
	}
}
