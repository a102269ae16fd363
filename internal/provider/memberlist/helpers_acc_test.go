package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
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

func pin(letter string) string {
	return fmt.Sprintf("primary_key_fingerprint = %q\n", harness.Fingerprint(letter))
}

// firstCommand returns the first indented paragraph of the error with the summary. People paste
// that command, also when their situation is not the situation that the message has in mind.
func firstCommand(t *testing.T, output, summary string) string {
	t.Helper()
	_, detail, found := strings.Cut(output, "Error: "+summary)
	if !found {
		t.Fatalf("no error %q:\n%s", summary, output)
	}
	return printed.Parse(detail).Line(t, "") + "\n"
}

// stored returns the Secret's keys entry, or "" if there is none.
func stored(t *testing.T, w *harness.Environment) string {
	t.Helper()
	list, err := w.Cluster.Admin.Secrets(w.Namespace).List(t.Context(),
		metav1.ListOptions{FieldSelector: "metadata.name=" + keys.DefaultName})
	if must(t, err); len(list.Items) == 0 {
		return ""
	}
	return string(list.Items[0].Data["keys"])
}
