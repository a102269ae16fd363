package scenarios_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

var offeredPromotion = regexp.MustCompile(`promote_key = "(SHA256:[^"]+)"`)

// The remedy in "Cannot rotate and promote in one apply" must keep the primary key first, as it
// promises.
func TestSecret_RemedyForRotateAndPromoteKeepsPrimaryKey(t *testing.T) {
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	configFor := func(letter, generation string, promoted any) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letter), "rotate_when_changed": triggerAt(generation),
			"keep_previous_key": true, "promote_key": promoted})
	}
	a := harness.Fingerprint("a")
	state, _ := env.mustApply(configFor("a", "1", nil), terraform.State{})
	state, _ = env.mustApply(configFor("b", "2", nil), state)
	state, _ = env.mustApply(configFor("b", "2", a), state) // undo the rotation; promote_key stays in the configuration
	env.assertKeys("ab")
	_, diags := env.core.Plan(t.Context(), configFor("c", "3", harness.Fingerprint("b")), state, terraform.Options{})
	if !strings.Contains(diags.String(), "To stage the new key") {
		t.Fatal(diags)
	}
	offered := offeredPromotion.FindStringSubmatch(diags.String())
	if offered == nil {
		t.Fatal(diags)
	}
	env.mustApply(configFor("c", "3", offered[1]), state)
	env.assertKeys("abc")
}

// The remedy in "keys_wo does not match the Secret" must append the new key without removing a key.
func TestSecret_RemedyForKeysWOMismatchAppendsKeys(t *testing.T) {
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	configFor := func(generation string, promoted any, version int, letters ...string) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letters...), "rotate_when_changed": triggerAt(generation),
			"keep_previous_key": true, "promote_key": promoted, "keys_wo_version": version})
	}
	a := harness.Fingerprint("a")
	state, _ := env.mustApply(configFor("1", nil, 1, "a"), terraform.State{})
	state, _ = env.mustApply(configFor("2", nil, 1, "b"), state)
	state, _ = env.mustApply(configFor("2", a, 1, "b"), state)
	state, diags := env.mustApply(configFor("2", a, 2, "a", "c"), state)
	offered := offeredPromotion.FindStringSubmatch(diags)
	if offered == nil {
		t.Fatal(diags)
	}
	env.mustApply(configFor("3", offered[1], 2, "a", "c"), state)
	env.assertKeys("abc")
}

// The connection is unknown until apply. The plan must still warn that the apply drops the previous
// key, which is the only way to roll back.
func TestSecret_WarnsOfDroppedKeyWithUnknownConnection(t *testing.T) {
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	configFor := func(path any, letter, generation string, keeps bool) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letter), "rotate_when_changed": triggerAt(generation), "keep_previous_key": keeps})
	}
	state, _ := env.mustApply(configFor(path, "a", "1", true), terraform.State{})
	state, _ = env.mustApply(configFor(path, "b", "2", true), state)
	env.assertKeys("ba")
	config := configFor(terraform.Unknown{Value: path}, "b", "2", false)
	plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	_, done := env.core.Apply(t.Context(), plan, state)
	env.requireNoErrors(done)
	env.assertKeys("b")
	if !strings.Contains(diags.String(), harness.Fingerprint("a")) {
		t.Errorf("the plan said only: %s", diags)
	}
}
