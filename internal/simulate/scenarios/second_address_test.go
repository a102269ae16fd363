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

// orders are the strategies for picking which ready instance Terraform processes next.
var orders = map[string]func(int) int{
	"first": func(int) int { return 0 }, "last": func(n int) int { return n - 1 },
}

// A run that deletes a Secret still in use is refused, but adding a second address deletes nothing.
func TestSecret_SecondAddressAdoptsWithoutWriting(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		config := env.secretViaKubeconfig(path, map[string]any{"deletion_policy": "delete", "keys_wo": suppliedKeys("a")})
		state, _ := env.mustApply(config, terraform.State{})
		second := env.secretViaKubeconfig(path, nil)
		second.Resources[0].Address = "billet_memberlist_secret.second"
		config.Resources = append(config.Resources, second.Resources[0])
		env.core.Pick = pick
		wrote := len(env.other.Writes())
		state, _ = env.mustApply(config, state)
		if len(env.other.Writes()) != wrote || len(state.Instances) != 2 {
			t.Errorf("%s: %d writes, %d objects", name, len(env.other.Writes())-wrote, len(state.Instances))
		}
		// Replacing the first resource would delete the Secret that the second resource manages.
		_, diags := env.core.Run(t.Context(), config, state, terraform.Options{Replace: []string{secretAddress}})
		if !diags.HasError("Plan deletes an object that is still in use") {
			t.Errorf("%s: it is replaced", name)
		}
		env.assertKeys("a")
	}
}

// twoAddresses configures two resources for one Secret.
func (env *environment) twoAddresses(path string, first, second map[string]any) terraform.Config {
	config, other := env.secretViaKubeconfig(path, first), env.secretViaKubeconfig(path, second)
	other.Resources[0].Address = "billet_memberlist_secret.second"
	config.Resources = append(config.Resources, other.Resources[0])
	return config
}

// Both resources have the same trigger, so the first resource's write also satisfies the second
// resource.
func TestSecret_TwoAddressesRotateOnce(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	both := func(generation string) terraform.Config {
		values := map[string]any{"rotate_when_changed": triggerAt(generation)}
		return env.twoAddresses(path, values, values)
	}
	state, _ := env.mustApply(both("1"), terraform.State{})
	old, wrote := env.other.Secret("kube-system", keys.DefaultName), len(env.other.Writes())
	env.mustApply(both("2"), state)
	if len(env.other.Writes()) != wrote+1 ||
		bytes.Equal(old.Data["keys"], env.other.Secret("kube-system", keys.DefaultName).Data["keys"]) {
		t.Errorf("%d writes", len(env.other.Writes())-wrote)
	}
}

// Two resources supply different keys for one Secret. Without the refusal, the key would depend on
// which resource writes first.
func TestSecret_RefusesDifferentKeysForOneSecret(t *testing.T) {
	t.Parallel()
	a, b := map[string]any{"keys_wo": suppliedKeys("a")}, map[string]any{"keys_wo": suppliedKeys("b")}
	for name, c := range map[string]struct {
		first, second map[string]any
		refused       bool
	}{
		"two": {a, b, true}, "one and a generated one": {nil, b, true}, "the same": {a, a, false},
		"both generated": {nil, nil, false},
	} {
		for order, pick := range orders {
			env := newEnvironment(t, "")
			env.core.Pick = pick
			_, diags := env.core.Plan(t.Context(), env.twoAddresses(kubeconfigOfOther(t), c.first, c.second), terraform.State{},
				terraform.Options{})
			if diags.HasErrors() != c.refused || c.refused && !strings.Contains(diags.String(), "disagree about the key") {
				t.Errorf("%s, %s first: %s", name, order, diags)
			}
		}
	}
}

// The first resource's label update must not make the second resource accept a competing writer's
// key.
func TestSecret_SecondAddressRejectsForeignKey(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	rotated := func(generation string) map[string]any {
		return map[string]any{"rotate_when_changed": triggerAt(generation)}
	}
	state, _ := env.mustApply(env.twoAddresses(path, nil, rotated("1")), terraform.State{})
	plan, diags := env.core.Plan(t.Context(),
		env.twoAddresses(path, map[string]any{"labels": map[string]any{"x": "1"}}, rotated("2")), state, terraform.Options{})
	env.requireNoErrors(diags)
	wrote, done := len(env.other.Writes()), false
	env.net.Decide(func(r network.Request) network.Fault {
		if !done && len(env.other.Writes()) > wrote && r.HTTP.Method == http.MethodGet {
			done = true
			env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
		}
		return network.Fault{}
	})
	if _, diags = env.core.Apply(t.Context(), plan, state); !done || !diags.HasError("Secret changed since the plan") {
		t.Errorf("changed %v: %s", done, diags)
	}
}

// One of a Secret's two addresses is removed while the remaining address rotates.
func TestSecret_RemovingOneOfTwoResourcesForOneSecretIsNotAReplacement(t *testing.T) {
	t.Parallel()
	for order, pick := range orders {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		state, _ := env.mustApply(env.twoAddresses(path, nil, map[string]any{"rotate_when_changed": triggerAt("1")}), terraform.State{})
		config := env.twoAddresses(path, nil, map[string]any{"rotate_when_changed": triggerAt("2")})
		config.Resources = config.Resources[1:]
		env.core.Pick = pick
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
		env.requireNoErrors(diags)
		_, diags = env.core.Apply(t.Context(), plan, state)
		if strings.Contains(diags.String(), "Replacement adopted a different key") { // this run has no replacement
			t.Errorf("%s: %s", order, diags)
		}
	}
}

func TestSecret_PromotionThatDropsKeysConvergesInOneApply(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"a", "b", "c"} {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		a := harness.Fingerprint("a")
		state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1"), "keep_previous_key": true}), terraform.State{})
		state, _ = env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": triggerAt("2"), "keep_previous_key": true, "promote_key": a}), state)
		state, _ = env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("c"), "rotate_when_changed": triggerAt("3"), "keep_previous_key": true, "promote_key": a + "#2"}), state)
		env.assertKeys("abc")
		last := env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("3"), "keep_previous_key": false, "promote_key": harness.Fingerprint(name)})
		state, _ = env.mustApply(last, state)
		plan, diags := env.core.Plan(t.Context(), last, state, terraform.Options{})
		if !plan.Empty() || diags.HasErrors() {
			t.Errorf("%s: next: %v %s", name, plan.Empty(), diags)
		}
	}
}
