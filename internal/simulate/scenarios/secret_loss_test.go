package scenarios_test

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// Somebody has rotated the key, and the Secret was lost before that was accepted.
func TestALostSecretDoesNotGetBackAKeyThatNobodyUses(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	empty := w.other.Snapshot()
	config := w.byFile(path, map[string]any{"keys_wo": wantKeys("a")})
	state, _ := w.ran(config, terraform.State{})
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
	state, said := w.core.Run(t.Context(), config, state, terraform.Options{RefreshOnly: true})
	w.well(said)
	w.other.Restore(empty)
	for range 2 { // the second refresh finds nothing to begin with
		if _, said = w.core.Plan(t.Context(), config, state, terraform.Options{}); !said.HasErrors() ||
			!strings.Contains(said.String(), harness.Print("b")) {
			t.Errorf("agents use b, and a is restored: %s", said)
		}
		if state, said = w.core.Run(t.Context(), config, state, terraform.Options{RefreshOnly: true}); said.HasErrors() {
			t.Fatal(said)
		}
	}
	w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("b")}), state)
	w.holds("b")
}

// Terraform destroys the old half of a replacement first, and then the create may not even be planned.
func TestAReplacementThatCannotGoOnForgetsNothing(t *testing.T) {
	t.Parallel()
	for name, trouble := range map[string]func(*troubled){
		"unreachable": func(w *troubled) { w.net.Decide(refusing("other.test")) },
		"rotated": func(w *troubled) {
			w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
		},
		"garbage": func(w *troubled) { w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte("none") }) },
	} {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		config := w.byFile(path, map[string]any{"keys_wo": wantKeys("a")})
		state, _ := w.ran(config, terraform.State{})
		plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{Replace: []string{byFileAddress}})
		w.well(said)
		trouble(w)
		state, said = w.core.Apply(t.Context(), plan, state)
		one := state.Instances[byFileAddress]
		if !said.HasErrors() || one.Current == nil || !strings.Contains(one.Current.Value.String(), harness.Print("a")) {
			t.Errorf("%s: the state has forgotten the accepted key: %s", name, said)
		}
	}
}

func refusing(host string) func(network.Request) network.Fault {
	return func(r network.Request) network.Fault {
		if r.HTTP.URL.Hostname() == host {
			return network.Fault{Kind: network.Refused}
		}
		return network.Fault{}
	}
}

// The answer to the rotation was lost, so that its key was never accepted.
func TestARotationThatWasCutOffCanBeUndone(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "keep_previous_key": true}), terraform.State{})
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b") + harness.Line("a")) })
	config := w.byFile(path, map[string]any{"keep_previous_key": true, "promote_key": harness.Print("a")})
	state, _ = w.ran(config, state)
	w.holds("ab")
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b") + harness.Line("a")) })
	w.ran(config, state)
	w.holds("ba") // the consent is spent
}

// A nightly check with -refresh-only -detailed-exitcode ends with 2 if a refresh notes anything new.
func TestARefreshAfterAnApplyChangesNothing(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	quiet := func(config terraform.Config, state terraform.State) terraform.State {
		t.Helper()
		state, _ = w.ran(config, state)
		plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{RefreshOnly: true})
		if w.well(said); !plan.Empty() {
			t.Error("there is something to apply")
		}
		return state
	}
	quiet(w.with(terraform.Config{Resources: []terraform.Resource{secretBlock(""),
		authorityIn("secrets_manager", "secret_id", "fleet")(w.root)}}), terraform.State{})
	// To a file that was copied before.
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	r := authorityAt("a", dir, f.Store)
	state := quiet(w.with(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{})
	copied, err := os.ReadFile(f.Store)
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := filepath.Join(w.root, "elsewhere.json")
	written(t, elsewhere, string(copied))
	quiet(w.with(terraform.Config{Resources: []terraform.Resource{storedAt(r, elsewhere)}}), state)
}

// The destroy has no credentials to look with, and nobody answers when the create comes.
func TestAReplacementWithoutCredentialsForgetsNothing(t *testing.T) {
	t.Parallel()
	const address = "billet_memberlist_secret.a"
	for _, tainted := range []bool{false, true} {
		w := newTroubled(t, "")
		config := w.with(terraform.Config{Resources: []terraform.Resource{inOther(address, nil)}})
		state, _ := w.ran(config, terraform.State{})
		made := w.other.Snapshot()
		options := terraform.Options{Replace: []string{address}}
		if tainted {
			state, options = state.Taint(address), terraform.Options{}
		}
		plan, said := w.core.Plan(t.Context(), config, state, options)
		w.well(said)
		w.net.Decide(refusing("other.test"))
		if state, said = w.core.Apply(t.Context(), plan, state); !said.HasErrors() {
			t.Fatal("it was replaced")
		}
		w.heal()
		w.other.Restore(made)
		if _, said = w.core.Plan(t.Context(), config, state, terraform.Options{}); said.HasErrors() {
			t.Errorf("tainted %v: all is well again: %s", tainted, said)
		}
		w.changeOther(func(s *corev1.Secret) { delete(s.Data, "keys") })
		if _, said = w.core.Plan(t.Context(), config, state, terraform.Options{}); !said.HasErrors() ||
			strings.Contains(said.String(), "credential") {
			t.Errorf("tainted %v: a new key is planned: %s", tainted, said)
		}
	}
}

// The new address may neither adopt nor write it, whether the old one has forgotten it before or not.
func TestARenamedSecretThatIsBeingDeletedIsNotForgotten(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a")}), terraform.State{})
		w.changeOther(func(s *corev1.Secret) { s.Finalizers = []string{"example.com/backup"} })
		renamed := w.byFile(path, nil)
		renamed.Resources[0].Address = "billet_memberlist_secret.renamed"
		plan, said := w.core.Plan(t.Context(), renamed, state, terraform.Options{})
		w.well(said)
		w.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
		w.core.Pick = pick
		if state, said = w.core.Apply(t.Context(), plan, state); !said.HasErrors() {
			t.Fatal("it was adopted")
		}
		w.changeOther(func(s *corev1.Secret) { s.Finalizers = nil })
		if _, said = w.core.Plan(t.Context(), renamed, state, terraform.Options{}); !said.HasErrors() {
			t.Errorf("%s: a new key is planned", name)
		}
	}
}

// Another person's kubeconfig is elsewhere: then only the plan looks.
func TestAnotherWayToTheClusterForgetsNoKeyInUse(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	empty := w.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a")}), terraform.State{})
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
	state, said := w.core.Run(t.Context(), w.byFile(path, nil), state, terraform.Options{RefreshOnly: true})
	w.well(said)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	w.other.Restore(empty)
	theirs := kubeconfigOfOther(t)
	for _, consent := range []any{nil, harness.Print("a")} {
		config := w.byFile(theirs, map[string]any{"keys_wo": wantKeys("a"), "allow_replacing_key": consent})
		if _, said = w.core.Run(t.Context(), config, state, terraform.Options{}); !said.HasErrors() ||
			!strings.Contains(said.String(), "allow_replacing_key = \""+harness.Print("b")) {
			t.Errorf("agents use b, and a is written: %s", said)
		}
	}
	w.ran(w.byFile(theirs, map[string]any{"keys_wo": wantKeys("c"), "allow_replacing_key": harness.Print("b")}), state)
	w.holds("c")
}

// The apply is not told which keys such a plan has seen, and would refuse to put them in another order.
func TestAnotherWayToTheClusterUndoesARotation(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	state, _ := w.ran(w.byFile(kubeconfigOfOther(t), map[string]any{"keys_wo": wantKeys("a"), "keep_previous_key": true}), terraform.State{})
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b") + harness.Line("a")) })
	theirs := kubeconfigOfOther(t)
	for _, promoted := range []string{harness.Print("a"), harness.Print("a") + "#2"} {
		state, _ = w.ran(w.byFile(theirs, map[string]any{"keep_previous_key": true, "promote_key": promoted}), state)
	}
	w.holds("ab")
}

// The stage that put the new key behind the old one was carried out: it does not take back the next one.
func TestAStageOfARotationIsNotDoneTwice(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	stage := func(promoted, generation string) terraform.Config {
		return w.byFile(path, map[string]any{"keep_previous_key": true, "promote_key": promoted, "keys_wo": wantKeys("b"),
			"rotate_when_changed": map[string]any{"generation": generation}})
	}
	state, _ := w.ran(w.byFile(path, map[string]any{"keep_previous_key": true, "keys_wo": wantKeys("a"),
		"rotate_when_changed": map[string]any{"generation": "1"}}), terraform.State{})
	state, _ = w.ran(stage(harness.Print("a"), "2"), state)
	w.holds("ab")
	state, _ = w.ran(stage(harness.Print("b"), "2"), state)
	w.holds("ba")
	w.ran(stage(harness.Print("a"), "2"), state) // as a colleague who has not pulled yet
	w.holds("ba")
}

// The Secret stays, since nobody may delete it, and so does what is known of its consents.
func TestAFailedMoveForgetsNoSpentConsent(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	w.other.AddNamespace("elsewhere")
	empty, path := w.other.Snapshot(), kubeconfigOfOther(t)
	terms := func(letter, namespace string) terraform.Config {
		return w.byFile(path, map[string]any{"deletion_policy": "delete", "allow_replacing_key": harness.Print("a"),
			"keys_wo": wantKeys(letter), "namespace": namespace})
	}
	state, _ := w.ran(terms("a", "kube-system"), terraform.State{})
	w.other.Restore(empty)
	state, _ = w.ran(terms("b", "kube-system"), state)
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("a")) })
	state, _ = w.ran(terms("b", "kube-system"), state)
	w.other.Admit(kubesim.Admission{Validate: func(r *kubesim.Review) *kubesim.Denial {
		if r.Operation == kubesim.Delete {
			return kubesim.DeniedByWebhook("keeper", "it stays")
		}
		return nil
	}})
	state, said := w.core.Run(t.Context(), terms("b", "elsewhere"), state, terraform.Options{})
	if !said.HasErrors() {
		t.Fatal("it was deleted")
	}
	w.other.Admit()
	w.other.Restore(empty)
	if _, said = w.core.Run(t.Context(), terms("b", "kube-system"), state, terraform.Options{}); !strings.Contains(said.String(),
		harness.Print("a")+"#2") {
		t.Errorf("the consent counts twice: %s", said)
	}
}

// Agents use the key that an apply has found, also if the Secret is gone before the next refresh looks.
func TestAKeyThatOnlyAnApplyHasSeenIsInUse(t *testing.T) {
	t.Parallel()
	for _, refresh := range []bool{true, false} {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		values := map[string]any{"keys_wo": wantKeys("a")}
		state, _ := w.ran(w.byFile(path, values), terraform.State{})
		values["labels"] = map[string]any{"x": "1"}
		plan, said := w.core.Plan(t.Context(), w.byFile(path, values), state, terraform.Options{})
		w.well(said)
		w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
		state, said = w.core.Apply(t.Context(), plan, state)
		if !said.HasErrors() {
			t.Fatal("it is accepted")
		}
		w.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
		_, said = w.core.Run(t.Context(), w.byFile(path, values), state, terraform.Options{SkipRefresh: !refresh})
		if !said.HasErrors() || !strings.Contains(said.String(), harness.Print("b")) {
			t.Errorf("refresh %v: the old key comes back: %s", refresh, said)
		}
	}
}
