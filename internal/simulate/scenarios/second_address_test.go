package scenarios_test

import (
	"bytes"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// orders are which of several objects Terraform takes next.
var orders = map[string]func(int) int{
	"first": func(int) int { return 0 }, "last": func(n int) int { return n - 1 },
}

// A run that deletes what it keeps is refused. A second address for a Secret deletes nothing.
func TestASecondAddressAdoptsWhatTheFirstOneKeeps(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		config := w.byFile(path, map[string]any{"deletion_policy": "delete", "keys_wo": wantKeys("a")})
		state, _ := w.ran(config, terraform.State{})
		second := w.byFile(path, nil)
		second.Resources[0].Address = "billet_memberlist_secret.second"
		config.Resources = append(config.Resources, second.Resources[0])
		w.core.Pick = pick
		wrote := len(w.other.Writes())
		state, _ = w.ran(config, state)
		if len(w.other.Writes()) != wrote || len(state.Instances) != 2 {
			t.Errorf("%s: %d writes, %d objects", name, len(w.other.Writes())-wrote, len(state.Instances))
		}
		// To replace the first one would delete what the second one holds.
		_, said := w.core.Run(t.Context(), config, state, terraform.Options{Replace: []string{byFileAddress}})
		if !said.HasErrors() {
			t.Errorf("%s: it is replaced", name)
		}
		w.holds("a")
	}
}

// twice are two resources for one Secret.
func (w *troubled) twice(path string, first, second map[string]any) terraform.Config {
	config, other := w.byFile(path, first), w.byFile(path, second)
	other.Resources[0].Address = "billet_memberlist_secret.second"
	config.Resources = append(config.Resources, other.Resources[0])
	return config
}

// Both take it from the same word, so what one of them writes is what the other one was to write.
func TestTwoAddressesRotateOnce(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	both := func(generation string) terraform.Config {
		values := map[string]any{"rotate_when_changed": at(generation)}
		return w.twice(path, values, values)
	}
	state, _ := w.ran(both("1"), terraform.State{})
	old, wrote := w.other.Secret("kube-system", keys.DefaultName), len(w.other.Writes())
	w.ran(both("2"), state)
	if len(w.other.Writes()) != wrote+1 ||
		bytes.Equal(old.Data["keys"], w.other.Secret("kube-system", keys.DefaultName).Data["keys"]) {
		t.Errorf("%d writes", len(w.other.Writes())-wrote)
	}
}

// The first one to write would win.
func TestTwoKeysForOneSecretAreRefused(t *testing.T) {
	t.Parallel()
	a, b := map[string]any{"keys_wo": wantKeys("a")}, map[string]any{"keys_wo": wantKeys("b")}
	for name, c := range map[string]struct {
		first, second map[string]any
		refused       bool
	}{
		"two": {a, b, true}, "one and a generated one": {nil, b, true}, "the same": {a, a, false},
		"both generated": {nil, nil, false},
	} {
		for order, pick := range orders {
			w := newTroubled(t, "")
			w.core.Pick = pick
			_, said := w.core.Plan(t.Context(), w.twice(kubeconfigOfOther(t), c.first, c.second), terraform.State{},
				terraform.Options{})
			if said.HasErrors() != c.refused || c.refused && !strings.Contains(said.String(), "disagree about the key") {
				t.Errorf("%s, %s first: %s", name, order, said)
			}
		}
	}
}

// That another object has written a label is no reason to accept what somebody else has put there.
func TestASecondAddressAcceptsOnlyTheKeyOfTheFirstOne(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	rotated := func(generation string) map[string]any { return map[string]any{"rotate_when_changed": at(generation)} }
	state, _ := w.ran(w.twice(path, nil, rotated("1")), terraform.State{})
	plan, said := w.core.Plan(t.Context(),
		w.twice(path, map[string]any{"labels": map[string]any{"x": "1"}}, rotated("2")), state, terraform.Options{})
	w.well(said)
	wrote, done := len(w.other.Writes()), false
	w.net.Decide(func(r network.Request) network.Fault {
		if !done && len(w.other.Writes()) > wrote && r.HTTP.Method == http.MethodGet {
			done = true
			w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
		}
		return network.Fault{}
	})
	if _, said = w.core.Apply(t.Context(), plan, state); !done || !said.HasErrors() {
		t.Errorf("changed %v: %s", done, said)
	}
}

// Of two addresses for a Secret one goes, while the other one rotates.
func TestASecondAddressThatGoesIsNotReplaced(t *testing.T) {
	t.Parallel()
	for order, pick := range orders {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		state, _ := w.ran(w.twice(path, nil, map[string]any{"rotate_when_changed": at("1")}), terraform.State{})
		config := w.twice(path, nil, map[string]any{"rotate_when_changed": at("2")})
		config.Resources = config.Resources[1:]
		w.core.Pick = pick
		plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{})
		w.well(said)
		_, said = w.core.Apply(t.Context(), plan, state)
		if strings.Contains(said.String(), "Replacement adopted a different key") { // nothing does
			t.Errorf("%s: %s", order, said)
		}
	}
}

func TestAPromotionThatDropsLeavesNothingToDo(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a", "b", "c"} {
		w := newTroubled(t, "")
		path := kubeconfigOfOther(t)
		a := harness.Print("a")
		state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1"), "keep_previous_key": true}), terraform.State{})
		state, _ = w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": at("2"), "keep_previous_key": true, "promote_key": a}), state)
		state, _ = w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("c"), "rotate_when_changed": at("3"), "keep_previous_key": true, "promote_key": a + "#2"}), state)
		w.holds("abc")
		last := w.byFile(path, map[string]any{"rotate_when_changed": at("3"), "keep_previous_key": false, "promote_key": harness.Print(name)})
		state, _ = w.ran(last, state)
		plan, said := w.core.Plan(t.Context(), last, state, terraform.Options{})
		if !plan.Empty() || said.HasErrors() {
			t.Errorf("%s: next: %v %s", name, plan.Empty(), said)
		}
	}
}
