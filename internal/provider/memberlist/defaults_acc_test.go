package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestAccMemberlistSecret_ImportWithExplicitDefaultsHasEmptyPlan(t *testing.T) {
	t.Parallel()
	config := harness.NewEnvironment(t).Kube()
	for n, arguments := range []string{
		"", "timeouts = {}", "labels = {}", "annotations = {}", "rotate_when_changed = {}", `hold_for = "0m"`, "keep_previous_key = false",
		`deletion_policy = "retain"`, `name = "antrea-memberlist-keys"`,
	} {
		w := harness.NewEnvironment(t)
		w.Put(harness.KeyLine("a"))
		name := fmt.Sprint("case", n)
		config += strings.NewReplacer(`"test"`, `"`+name+`"`, ".test", "."+name).Replace(w.TestResource(arguments) + importOf(w.Namespace))
	}
	s := harness.NewSession(t, config)
	harness.Wants(t, s.Apply(0), "9 imported, 0 added, 0 changed, 0 destroyed")
	s.Plan(harness.Empty)
}
