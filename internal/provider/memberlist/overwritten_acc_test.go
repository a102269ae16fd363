package memberlist_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

const overwriteHeading = "If someone overwrote the key"

// commandFromGuide returns the guide's command for the key, with the UID that the refusal prints.
func (o operator) commandFromGuide(refusal, letter string) string {
	o.T.Helper()
	uid := regexp.MustCompile(`(?:with\s+the\s+UID\s+|restore-key.sh .* )([-0-9a-f]{36})`).FindStringSubmatch(refusal)
	if uid == nil {
		o.T.Fatalf("the refusal prints no UID:\n%s", refusal)
	}
	return strings.NewReplacer("kube-system", o.env.Namespace, "FINGERPRINT", harness.Fingerprint(letter), "UID", uid[1]).
		Replace(manual.Guide(o.T, "backup").Section(overwriteHeading).CodeWith(restoreScript))
}

func TestAccOverwrittenKey_TroubleshootingLeadsToEmptyPlan(t *testing.T) {
	t.Parallel()
	for name, overwrite := range map[string]func(operator){
		"overwritten":              func(o operator) { o.env.Put(harness.KeyLine("x")) },
		"recreated":                func(o operator) { o.env.Remove(); o.env.Put(harness.KeyLine("x")) },
		"overwritten and accepted": func(o operator) { o.env.Put(harness.KeyLine("x")); o.Apply(0) },
		"overwritten, no state":    func(o operator) { o.env.Put(harness.KeyLine("x")); o.forget("") },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, w := newOperator(t, "")
			overwrite(o)
			manual.Guide(t, "troubleshooting").Find(`The gossip key has changed .*backup.md#if-someone-overwrote-the-key`)
			o.Configure(w.Config(pin("a")))
			command := o.commandFromGuide(o.Plan(harness.Refused), "a")
			o.Write("keys.backup", harness.KeyLine("a")+harness.KeyLine("b"))
			if printed, status := o.shell(command); status != 0 {
				t.Fatal(printed)
			}
			o.Apply(0)
			o.wantsOriginalKeys()
			o.Plan(harness.Empty)
		})
	}
}
