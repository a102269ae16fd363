package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// incident is a session that manages the Secret of its own namespace.
type incident struct {
	*harness.Session
	env *harness.Environment
}

// notApplied has neither a Secret nor a state.
func notApplied(t *testing.T) incident {
	t.Helper()
	w := harness.NewEnvironment(t)
	return incident{harness.NewSession(t, w.Config("")), w}
}

// newIncident has adopted the key a.
func newIncident(t *testing.T, arguments string) incident {
	t.Helper()
	i := notApplied(t)
	i.env.Put(harness.KeyLine("a"))
	i.apply(arguments)
	return i
}

func (i incident) apply(arguments string) string {
	i.T.Helper()
	i.Configure(i.env.Config(arguments))
	return i.Apply(0)
}

func (i incident) refusal(arguments string) string {
	i.T.Helper()
	i.Configure(i.env.Config(arguments))
	return i.Plan(harness.Refused)
}

// values holds planned attributes by name, as fmt prints them, or unknownValue or knownValue.
type values map[string]string

const unknownValue, knownValue = "(unknown)", "(known)"

// plans saves a plan, and checks its action and values.
func (i incident) plans(action string, want values) {
	i.T.Helper()
	i.Plan(harness.Changes)
	changes, err := acctest.PlannedChanges(i.Shown())
	must(i.T, err)
	change := changes[harness.SecretAddress]
	if got := strings.Join(change.Actions, ","); got != action {
		i.T.Errorf("planned %s, want %s", got, action)
	}
	for name, value := range want {
		got := fmt.Sprint(change.After[name])
		if change.AfterUnknown[name] == true {
			got = unknownValue
		} else if value == knownValue && change.After[name] != nil {
			got = knownValue
		}
		if got != value {
			i.T.Errorf("the planned %s is %s, want %s", name, got, value)
		}
	}
}

// applyPlanned is apply with a check of the plan.
func (i incident) applyPlanned(arguments, action string, want values) {
	i.T.Helper()
	i.Configure(i.env.Config(arguments))
	i.plans(action, want)
	i.ApplySaved(0)
}

// wantState checks a string attribute in the state file, which takes no Terraform command.
func (i incident) wantState(attribute, value string) {
	i.T.Helper()
	harness.Wants(i.T, i.State(), fmt.Sprintf("%q: %q", attribute, value))
}

// wantAccepted checks the origin and the keys in the state.
func (i incident) wantAccepted(origin, letters string) {
	i.T.Helper()
	i.wantState("origin", origin)
	i.wantState("primary_key_fingerprint", harness.Fingerprint(letters[:1]))
	harness.Wants(i.T, i.State(), `"live_key_fingerprints": [ "`+strings.Join(fingerprints(letters), `", "`)+`" ]`)
}

func fingerprints(letters string) (all []string) {
	for _, letter := range letters {
		all = append(all, harness.Fingerprint(string(letter)))
	}
	return all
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
	must(t, err)
	if len(list.Items) == 0 {
		return ""
	}
	return string(list.Items[0].Data["keys"])
}
