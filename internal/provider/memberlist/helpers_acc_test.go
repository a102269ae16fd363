package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// incident is a resource that has adopted the key a.
type incident struct {
	*harness.Session
	env *harness.Environment
}

func newIncident(t *testing.T, arguments string) incident {
	t.Helper()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	i := incident{harness.NewSession(t, w.Config(arguments)), w}
	i.Apply(0)
	return i
}

func (i incident) apply(arguments string) string {
	i.T.Helper()
	i.Configure(i.env.Config(arguments))
	return i.Apply(0)
}

// loseSecret deletes the Secret, writes a backup of the keys, and returns the error's first line.
func (i incident) loseSecret(backup string) string {
	i.T.Helper()
	i.env.Remove()
	var lines strings.Builder
	for _, letter := range backup {
		lines.WriteString(harness.KeyLine(string(letter)))
	}
	i.Write("keys.backup", lines.String())
	output := i.Plan(harness.Refused)
	return "\n" + firstCommand(i.T, output, keyLost) + "\n"
}

func (i incident) endsWith(letters string) {
	i.T.Helper()
	must(i.T, i.env.HoldsKeys(letters)(nil))
	i.Plan(harness.Empty)
}

func ownContext(e *harness.Endpoint) string {
	return fmt.Sprintf(`kubernetes = { config_path = %q, config_context = "a" }`, e.Context("a"))
}
