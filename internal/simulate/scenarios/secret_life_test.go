package scenarios_test

import (
	"encoding/base64"
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// The state has the path of whoever applied last.
func TestAConnectionIsMendedInTheConfiguration(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	theirs, mine := kubeconfigOfOther(t), kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(theirs, map[string]any{"keys_wo": wantKeys("a")}), terraform.State{})
	if err := os.Remove(theirs); err != nil {
		t.Fatal(err)
	}
	_, said := w.core.Plan(t.Context(), w.byFile(theirs, nil), state, terraform.Options{})
	if !said.HasErrors() || !strings.Contains(said.String(), "does not exist") {
		t.Errorf("nobody could look, and the plan says: %s", said)
	}
	moved, _ := w.ran(w.byFile(mine, nil), state)
	if plan, said := w.core.Plan(t.Context(), w.byFile(mine, nil), moved, terraform.Options{}); said.HasErrors() ||
		!plan.Empty() || strings.Contains(said.String(), "not refreshed") {
		t.Errorf("the next plan is not clean: %s", said)
	}
	w.ran(w.with(terraform.Config{}), state) // its cluster left the configuration at the same time
	w.holds("a")
	w.net.Decide(refusing("other.test"))
	w.ran(w.with(terraform.Config{}), moved) // or is not there any more
}

// The natural way to say "rotate when the key changes" would have it in the state.
func TestAKeyIsNotItsOwnTrigger(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	const phrase = "correct-horse-battery-staple-042"
	key := base64.StdEncoding.EncodeToString([]byte(phrase))
	for _, one := range []struct {
		argument string
		value    map[string]any
	}{
		{"annotations", map[string]any{"key": "v1 " + key}},
		{"rotate_when_changed", map[string]any{"key": "v1 " + key}},
		{"rotate_when_changed", map[string]any{"key": strings.TrimRight(key, "=")}},
		{"rotate_when_changed", map[string]any{"key": phrase}},
		{"rotate_when_changed", map[string]any{key: "1"}},
		{"rotate_when_changed", map[string]any{"key": base64.StdEncoding.EncodeToString([]byte(key + "\n"))}},
	} {
		argument, resource := one.argument, secretBlock("")
		resource.Values["keys_wo"], resource.Values[argument] = []any{key}, one.value
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{resource}}),
			terraform.State{}, terraform.Options{})
		if text := said.String(); !strings.Contains(text, argument+" holds a key") || strings.Contains(text, key) {
			t.Errorf("%s: %s", argument, text)
		}
	}
}

// Nobody can look by the connection that was last applied, and a new one must not pass for a first day.
func TestALostSecretIsNotMadeAnewByAnotherConnection(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	empty := w.other.Snapshot()
	theirs, mine := kubeconfigOfOther(t), kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(theirs, nil), terraform.State{})
	if err := os.Remove(theirs); err != nil {
		t.Fatal(err)
	}
	w.other.Restore(empty)
	wrote := len(w.other.Writes())
	renamed := w.byFile(mine, nil)
	renamed.Resources[0].Address = "billet_memberlist_secret.renamed"
	for name, run := range map[string]func() terraform.Diagnostics{
		"tainted": func() terraform.Diagnostics {
			_, said := w.core.Run(t.Context(), w.byFile(mine, nil), state.Taint(byFileAddress), terraform.Options{})
			return said
		},
		"renamed": func() terraform.Diagnostics {
			_, said := w.core.Run(t.Context(), renamed, state, terraform.Options{})
			return said
		},
		"renamed, without a refresh": func() terraform.Diagnostics {
			_, said := w.core.Run(t.Context(), renamed, state, terraform.Options{SkipRefresh: true})
			return said
		},
	} {
		if said := run(); !said.HasErrors() || len(w.other.Writes()) != wrote {
			t.Errorf("%s: a key was made in the place of a lost one: %s", name, said)
		}
	}
}

// What apply cannot delete, the plan does not promise.
func TestADestroyThatCannotReachItsClusterIsRefused(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"deletion_policy": "delete"}), terraform.State{})
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, said := w.core.Plan(t.Context(), w.with(terraform.Config{}), state, terraform.Options{}); !said.HasErrors() {
		t.Errorf("the plan passes: %s", said)
	}
}

// A lost key is not made anew where its way to the cluster is spelt otherwise in the same change.
func TestATaintedSecretThatIsLostIsKnownByItsName(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	empty := w.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, nil), terraform.State{})
	uid := w.uidOfOther()
	w.other.Restore(empty)
	wrote := len(w.other.Writes())
	config := w.byFile(path, nil)
	config.Resources[0].Values["kubernetes"].(map[string]any)["allowed_cluster_uids"] = []any{uid}
	_, said := w.core.Run(t.Context(), config, state.Taint(byFileAddress), terraform.Options{})
	if !said.HasErrors() || len(w.other.Writes()) != wrote {
		t.Errorf("a key was made in the place of a lost one: %s", said)
	}
}

// uidOfOther is by what allowed_cluster_uids knows the other cluster.
func (w *troubled) uidOfOther() string {
	w.t.Helper()
	request, err := http.NewRequest(http.MethodGet, "https://other.test/api/v1/namespaces/kube-system", nil)
	if err != nil {
		w.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+kubesim.AdminToken)
	response, err := network.Direct(w.other).RoundTrip(request)
	if err != nil {
		w.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	var namespace corev1.Namespace
	if err := json.NewDecoder(response.Body).Decode(&namespace); err != nil || namespace.UID == "" {
		w.t.Fatal(response.Status, err)
	}
	return string(namespace.UID)
}

// What keep_previous_key has left is dropped in the end, whatever became of the object meanwhile.
func TestAReplacementKnowsWhichKeysWereKept(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]terraform.Options{
		"replaced": {Replace: []string{byFileAddress}}, "tainted": {},
	} {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		rotated := map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": at("2"), "keep_previous_key": true}
		state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
		state, _ = w.ran(w.byFile(path, rotated), state)
		w.holds("ba")
		if name == "tainted" {
			state = state.Taint(byFileAddress)
		}
		state, said := w.core.Run(t.Context(), w.byFile(path, rotated), state, options)
		w.well(said)
		w.holds("ba")
		if strings.Contains(said.String(), "keys_wo does not match") {
			t.Errorf("%s: the supplied key is the first one: %s", name, said)
		}
		w.ran(w.byFile(path, map[string]any{"rotate_when_changed": at("2"), "keep_previous_key": false}), state)
		w.holds("b")
	}
}

// Only what this resource has put there is its own to drop.
func TestAnAppendKeepsNoKeyOfSomebodyElse(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	staged := map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": at("2"), "keep_previous_key": true,
		"promote_key": harness.Print("a")}
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
	plan, said := w.core.Plan(t.Context(), w.byFile(path, staged), state, terraform.Options{})
	w.well(said)
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.Line("c")...) })
	state, said = w.core.Apply(t.Context(), plan, state)
	w.well(said)
	w.holds("acb")
	w.ran(w.byFile(path, map[string]any{"rotate_when_changed": at("2"), "keep_previous_key": false}), state)
	w.holds("ac")
}

// Both were asked for, and the lost key comes first.
func TestARotationThatARestoredKeySwallowsIsWarnedOf(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	empty := w.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
	w.other.Restore(empty)
	_, said := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("2")}), state)
	w.holds("a")
	if !strings.Contains(said, "Key will not be rotated") || !strings.Contains(said, "once more after this apply") {
		t.Error(said)
	}
}

// Supplied keys may begin with the one to which a rotation went that was undone.
func TestALostKeyIsRestoredFromAnywhereInTheSuppliedOnes(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	empty := w.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a")}), terraform.State{})
	w.other.Restore(empty)
	w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("b", "a")}), state)
	w.holds("ab")
}

// A variable that is not set is no value.
func TestANullInTheTriggerRotatesNothing(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	trigger := func(value any) map[string]any {
		return map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": map[string]any{"at": value}}
	}
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": map[string]any{"at": nil}}),
		terraform.State{})
	for _, value := range []any{"2", nil} {
		state, _ = w.ran(w.byFile(path, trigger(value)), state)
		w.holds("a")
	}
}

// Where only the apply gets to know whether the trigger changes, as that of a time_rotating.
func TestAnUnknownTriggerIsPlannedByEitherOutcome(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	config := func(letter, generation string, pinned any) terraform.Config {
		return w.byFile(path, map[string]any{"keys_wo": wantKeys(letter), "primary_key_fingerprint": pinned,
			"rotate_when_changed": map[string]any{"at": terraform.Unknown{Value: generation}}})
	}
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
	_, said := w.core.Plan(t.Context(), config("a", "2", nil), state, terraform.Options{})
	if !strings.Contains(said.String(), "If that value has no new key, apply stops") {
		t.Errorf("the apply may refuse, and the plan says: %s", said)
	}
	state, _ = w.ran(config("b", "2", harness.Print("b")), state)
	w.holds("b")
	immutable := true
	w.changeOther(func(s *corev1.Secret) { s.Immutable = &immutable })
	_, said = w.core.Plan(t.Context(), config("c", "3", nil), state, terraform.Options{})
	if !strings.Contains(said.String(), "immutable") {
		t.Errorf("the apply will refuse, and the plan says: %s", said)
	}
}

// An adoption by import that needed no apply is one like any other in the end.
func TestAnImportThatWasNeverAppliedStillLooks(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	r := secretBlock("")
	r.Values = nil // so that there is nothing to apply
	w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	state, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: "kube-system/" + keys.DefaultName}}}), terraform.State{}, terraform.Options{})
	w.well(said)
	nowhere := terraform.Config{Providers: map[string]map[string]any{"": {}}, Resources: []terraform.Resource{r}}
	if _, said := w.core.Plan(t.Context(), nowhere, state, terraform.Options{}); !said.HasErrors() {
		t.Errorf("nobody has looked, and the plan passes: %s", said)
	}
}

// What is not known yet is no connection that leads nowhere.
func TestADestroyInAClusterThatIsNotKnownYetGoesOn(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	r := secretBlock("")
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	config := w.with(terraform.Config{})
	config.Providers[""]["kubernetes"].(map[string]any)["token"] = terraform.Unknown{Value: troubledToken}
	if _, said := w.core.Run(t.Context(), config, state, terraform.Options{}); said.HasErrors() {
		t.Error(said)
	}
}

// Whoever sets it to replace a leaked key has to know that the key stays.
func TestAFirstTriggerSaysThatItRotatesNothing(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a")}), terraform.State{})
	state, said := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": at("1")}), state)
	w.holds("a")
	if !strings.Contains(said, "First rotate_when_changed value does not rotate") {
		t.Error(said)
	}
	if _, said = w.ran(w.byFile(path, map[string]any{"rotate_when_changed": at("1")}), state); strings.Contains(said, "first value") {
		t.Errorf("it is said again: %s", said)
	}
}
