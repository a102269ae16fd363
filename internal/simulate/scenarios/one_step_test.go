package scenarios_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

const byFileAddress = "billet_memberlist_secret.a"

// byFile is a Secret in the other cluster, to which a kubeconfig leads: the state keeps its path, and
// every refresh can look.
func (w *troubled) byFile(path any, more map[string]any) terraform.Config {
	values := map[string]any{"kubernetes": map[string]any{"config_path": path}}
	for name, value := range more {
		values[name] = value
	}
	return w.with(terraform.Config{Resources: []terraform.Resource{
		{Address: byFileAddress, Type: "billet_memberlist_secret", Values: values}}})
}

func kubeconfigOfOther(t *testing.T) string {
	return kubeconfigOf(t, "https://other.test", kubesim.AdminToken)
}

func kubeconfigOf(t *testing.T, server, token string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(path, fmt.Appendf(nil, `
clusters: [{name: o, cluster: {server: %q}}]
users: [{name: o, user: {token: %q}}]
contexts: [{name: o, context: {cluster: o, user: o}}]
current-context: o
`, server, token), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ran is a run that has to go well.
func (w *troubled) ran(config terraform.Config, state terraform.State) (terraform.State, string) {
	w.t.Helper()
	state, said := w.core.Run(w.t.Context(), config, state, terraform.Options{})
	w.well(said)
	return state, said.String()
}

// holds are the keys of the Secret in the other cluster, by their letters.
func (w *troubled) holds(letters string) {
	w.t.Helper()
	want := ""
	for _, letter := range letters {
		want += harness.Line(string(letter))
	}
	if got := string(w.other.Secret("kube-system", keys.DefaultName).Data["keys"]); got != want {
		w.t.Errorf("the Secret does not hold the keys %s", letters)
	}
}

func wantKeys(letters ...string) []any {
	var list []any
	for _, letter := range letters {
		list = append(list, strings.TrimSpace(harness.Line(letter)))
	}
	return list
}

func at(generation string) map[string]any { return map[string]any{"at": generation} }

// The cluster is replaced, and its kubeconfig lies where the old one lay. The refresh has seen
// the old cluster, and nothing that Terraform compares has changed.
func TestApplyLooksAtAClusterThatWasNotKnownInThePlan(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path, empty := kubeconfigOfOther(t), w.other.Snapshot()
	state, _ := w.ran(w.byFile(path, nil), terraform.State{})
	plan, said := w.core.Plan(t.Context(), w.byFile(terraform.Unknown{Value: path}, nil), state, terraform.Options{})
	w.well(said)
	w.other.Restore(empty)
	if _, said = w.core.Apply(t.Context(), plan, state); !strings.Contains(said.String(), "Memberlist Secret is missing") {
		t.Errorf("apply was content with a cluster that has no key: %s", said)
	}
	// And is content where nothing has changed.
	state, _ = w.ran(w.byFile(path, nil), state.Forget(byFileAddress))
	w.ran(w.byFile(terraform.Unknown{Value: path}, nil), state)
}

// What was created here stays so, also where the way to its cluster changes beside a rotation.
func TestARotationKeepsTheOrigin(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	deletes := map[string]any{"deletion_policy": "delete", "rotate_when_changed": at("1")}
	state, _ := w.ran(w.byFile(path, deletes), terraform.State{})
	deletes["rotate_when_changed"] = at("2")
	state, _ = w.ran(w.byFile(kubeconfigOfOther(t), deletes), state)
	if _, said := w.core.Run(t.Context(), w.with(terraform.Config{}), state, terraform.Options{}); said.HasErrors() ||
		w.other.Secret("kube-system", keys.DefaultName) != nil {
		t.Errorf("the Secret stays: %s", said)
	}
}

// A new object adopts, whatever was asked of the one that it replaces.
func TestARotationThatAReplacementSwallowsIsWarnedOf(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"rotate_when_changed": at("1")}), terraform.State{})
	const warning = "Key will not be rotated"
	if _, said := w.ran(w.byFile(path, map[string]any{"rotate_when_changed": at("1")}), state.Taint(byFileAddress)); strings.Contains(said, warning) {
		t.Error(said)
	}
	if _, said := w.ran(w.byFile(path, map[string]any{"rotate_when_changed": at("2")}), state.Taint(byFileAddress)); !strings.Contains(said, warning) {
		t.Error(said)
	}
}

// One apply undoes a rotation, also if that keeps no keys any more, and the next plan is empty.
func TestARotationIsUndoneByOneApply(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
	state, _ = w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": at("2"),
		"keep_previous_key": true}), state)
	w.holds("ba")
	undone := w.byFile(path, map[string]any{"promote_key": harness.Print("a"), "rotate_when_changed": at("2")})
	state, _ = w.ran(undone, state)
	w.holds("ab")
	plan, said := w.core.Plan(t.Context(), undone, state, terraform.Options{})
	if w.well(said); !plan.Empty() {
		t.Errorf("there is more to apply: %s", said)
	}
}

// A promotion that is over does not keep the key from being rotated.
func TestAnUndoneRotationCanBeMadeAgain(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	terms := func(letter, generation string, promoted any) terraform.Config {
		return w.byFile(path, map[string]any{"keys_wo": wantKeys(letter), "rotate_when_changed": at(generation),
			"keep_previous_key": true, "promote_key": promoted})
	}
	state, _ := w.ran(terms("a", "1", nil), terraform.State{})
	state, _ = w.ran(terms("b", "2", nil), state)
	state, _ = w.ran(terms("b", "2", harness.Print("a")), state)
	w.holds("ab")
	state, _ = w.ran(terms("c", "3", harness.Print("a")), state)
	w.holds("ca")
	// To name the accepted key anew is the first stage of another rotation, however often it was promoted.
	state, _ = w.ran(terms("c", "3", harness.Print("a")+"#2"), state)
	w.holds("ac")
	state, _ = w.ran(terms("c", "3", nil), state)
	w.ran(terms("d", "4", harness.Print("a")), state)
	w.holds("acd")
}

// The supplied keys begin with the accepted one: the other goes behind it, and no warning says otherwise.
func TestARotationThatKeepsThePrimaryKeySaysSo(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	terms := func(generation string, keeps bool, promoted any, letters ...string) terraform.Config {
		return w.byFile(path, map[string]any{"keys_wo": wantKeys(letters...), "rotate_when_changed": at(generation),
			"keep_previous_key": keeps, "promote_key": promoted})
	}
	a := harness.Print("a")
	state, _ := w.ran(terms("1", true, nil, "a"), terraform.State{})
	state, _ = w.ran(terms("2", true, nil, "b"), state)
	state, _ = w.ran(terms("2", true, a, "b"), state)
	state, _ = w.ran(terms("2", false, a, "b"), state)
	_, said := w.ran(terms("3", true, a, "a", "c"), state)
	w.holds("ac")
	if strings.Contains(said, "replaces the primary key") {
		t.Error(said)
	}
}

// The review covers the keys that a rotation takes out.
func TestARotationTakesOutNoKeyThatItsPlanDidNotShow(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
	plan, said := w.core.Plan(t.Context(), w.byFile(path, map[string]any{"rotate_when_changed": at("2")}), state, terraform.Options{})
	w.well(said)
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.Line("c")...) })
	_, said = w.core.Apply(t.Context(), plan, state)
	if text := said.String(); !strings.Contains(text, "changed since the plan") || !strings.Contains(text, harness.Print("c")) ||
		!strings.Contains(text, "Nothing was written") {
		t.Error(text)
	}
	w.holds("ac")
}

// An import knows no configuration, and Terraform does not say where it looked.
func TestAnImportThatFindsNothingSaysWhere(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	w.ran(w.byFile(path, nil), terraform.State{})
	config := w.byFile(path, nil)
	config.Imports = []terraform.Import{{To: byFileAddress, ID: "kube-system"}}
	_, said := w.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if text := said.String(); !said.HasErrors() || !strings.Contains(text, "https://cluster.test") ||
		!strings.Contains(text, "leave the import out") {
		t.Error(text)
	}
}

// Two ways to one cluster look like two clusters, and here all of it is known.
func TestALostSecretAndANewOneOfItsNameAreTwoSteps(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path, empty := kubeconfigOfOther(t), w.other.Snapshot()
	state, _ := w.ran(w.byFile(path, nil), terraform.State{})
	w.other.Restore(empty)
	next := secretBlock("")
	next.Address = "billet_memberlist_secret.next"
	_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{next}}), state, terraform.Options{})
	if text := said.String(); !said.HasErrors() || !strings.Contains(text, "may manage the same object") ||
		strings.Contains(text, "not known yet") {
		t.Error(text)
	}
	state, _ = w.ran(w.with(terraform.Config{}), state)
	w.ran(w.with(terraform.Config{Resources: []terraform.Resource{next}}), state)
}

// What the configuration itself gives is in the state anyway.
func TestALabelThatLooksLikeACredentialDoesNotDriftForEver(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	config := w.byFile(path, map[string]any{"annotations": map[string]any{"example.com/note": kubesim.AdminToken}})
	state, _ := w.ran(config, terraform.State{})
	if plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{}); !plan.Empty() {
		t.Errorf("the plan is not empty: %s", said)
	}
}
