package scenarios_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// A replacement adopts the key, so it must not record a changed trigger and report success. Each
// case follows the error's remedy, and ends with the new key.
func TestSecret_ReplacementNeverSwallowsRotation(t *testing.T) {
	t.Parallel()
	for combination := range 16 {
		tainted, createFirst := combination&1 != 0, combination&2 != 0
		unknown, skipRefresh := combination&4 != 0, combination&8 != 0
		name := fmt.Sprintf("tainted=%t,createFirst=%t,unknown=%t,skipRefresh=%t", tainted, createFirst, unknown, skipRefresh)
		t.Run(name, func(t *testing.T) {
			env, path := newEnvironment(t, ""), kubeconfigOfOther(t)
			config := func(letter string, trigger any) terraform.Config {
				c := env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letter), "rotate_when_changed": trigger})
				c.Resources[0].CreateBeforeDestroy = createFirst
				return c
			}
			state, _ := env.mustApply(config("a", triggerAt("1")), terraform.State{})
			var trigger any = triggerAt("2")
			if unknown {
				trigger = terraform.Unknown{Value: trigger}
			}
			options := terraform.Options{SkipRefresh: skipRefresh}
			if tainted {
				state = state.Taint(secretAddress)
			} else {
				options.Replace = []string{secretAddress}
			}
			state, diags := env.core.Run(t.Context(), config("b", trigger), state, options)
			if !diags.HasErrors() || len(diags.ProviderBugs()) > 0 ||
				!strings.Contains(diags.String(), "Cannot rotate and replace in one apply") {
				t.Fatalf("want the refusal: %s", diags)
			}
			env.assertKeys("a")

			generation := "2"
			switch text := diags.String(); {
			case strings.Contains(text, "change rotate_when_changed once more, and apply"):
				generation = "3"
			case strings.Contains(text, "run terraform untaint on the resource"):
				state = state.Untaint(secretAddress)
			}
			env.mustApply(config("b", triggerAt(generation)), state)
			env.assertKeys("b")
		})
	}
}

func TestSecret_WarningsOfWritesNameTheCluster(t *testing.T) {
	t.Parallel()
	env, path := newEnvironment(t, ""), kubeconfigOfOther(t)
	var state terraform.State
	step := func(summary string, options terraform.Options, values map[string]any) {
		t.Helper()
		values["deletion_policy"] = "delete"
		var diags terraform.Diagnostics
		state, diags = env.core.Run(t.Context(), env.secretViaKubeconfig(path, values), state, options)
		env.requireNoErrors(diags)
		for _, one := range diags {
			if one.Summary == summary && strings.Contains(one.Detail, `context "`) &&
				strings.Contains(one.Detail, "https://other.test") {
				return
			}
		}
		t.Errorf("no warning %q names the context and the server: %s", summary, diags)
	}
	apply := func(summary, generation, letter string, keep bool, promote any) {
		t.Helper()
		step(summary, terraform.Options{}, map[string]any{"rotate_when_changed": triggerAt(generation),
			"keys_wo": suppliedKeys(letter), "keep_previous_key": keep, "promote_key": promote})
	}
	apply("Check the target cluster", "1", "a", true, nil)
	apply("Secondary key will be added, using the key from keys_wo", "2", "b", true, harness.Fingerprint("a"))
	apply("Key will be promoted", "2", "b", true, harness.Fingerprint("b"))
	apply("Secondary keys will be removed", "2", "b", false, nil)
	apply("Key will be rotated, using the key from keys_wo", "3", "c", false, nil)
	step("Key may be rotated", terraform.Options{}, map[string]any{"rotate_when_changed": terraform.Unknown{Value: triggerAt("4")}})
	step("Secret will be deleted", terraform.Options{Destroy: true}, map[string]any{"rotate_when_changed": triggerAt("4")})
}

func TestSecret_SummaryOfRotationSaysWhetherKeysWOSuppliesTheKey(t *testing.T) {
	t.Parallel()
	const fromKeysWO = ", using the key from keys_wo"
	backup, changed := suppliedKeys("b"), triggerAt("2")
	for name, test := range map[string]struct {
		keys, trigger, promote any
		summary                string
	}{
		"generated":                  {nil, changed, nil, "Key will be rotated"},
		"generated, unknown trigger": {nil, terraform.Unknown{Value: changed}, nil, "Key may be rotated"},
		"generated, staged":          {nil, changed, harness.Fingerprint("a"), "Secondary key will be added"},
		"supplied":                   {backup, changed, nil, "Key will be rotated" + fromKeysWO},
		"supplied, unknown trigger":  {backup, terraform.Unknown{Value: changed}, nil, "Key may be rotated" + fromKeysWO},
		"supplied, staged":           {backup, changed, harness.Fingerprint("a"), "Secondary key will be added" + fromKeysWO},
		"unknown keys_wo":            {terraform.Unknown{Value: backup}, changed, nil, "Key may be rotated" + fromKeysWO},
	} {
		t.Run(name, func(t *testing.T) {
			env, path := newEnvironment(t, ""), kubeconfigOfOther(t)
			state, _ := env.mustApply(env.secretViaKubeconfig(path,
				map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
			_, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(path, map[string]any{"keys_wo": test.keys,
				"rotate_when_changed": test.trigger, "keep_previous_key": true, "promote_key": test.promote}), state, terraform.Options{})
			if len(diags) != 1 || diags[0].Summary != test.summary {
				t.Errorf("want only the warning %q, got: %s", test.summary, diags)
			}
		})
	}
}

// A delete has only the connection in state. If the refresh found that connection broken, the delete
// must leave its checks to the create, which has the corrected connection.
func TestSecret_ReplacementSucceedsThroughCorrectedConnection(t *testing.T) {
	t.Parallel()
	for _, tainted := range []bool{false, true} {
		for _, lostAfterPlan := range []bool{false, true} {
			env := newEnvironment(t, "")
			expired := kubeconfigOfOther(t)
			state, _ := env.mustApply(env.secretViaKubeconfig(expired,
				map[string]any{"keys_wo": suppliedKeys("a"), "deletion_policy": "retain"}), terraform.State{})
			if err := os.Rename(kubeconfigOf(t, "https://other.test", providerToken), expired); err != nil {
				t.Fatal(err)
			}
			options := terraform.Options{Replace: []string{secretAddress}}
			if tainted {
				state, options = state.Taint(secretAddress), terraform.Options{}
			}
			corrected := env.secretViaKubeconfig(kubeconfigOfOther(t), nil)
			plan, diags := env.core.Plan(t.Context(), corrected, state, options)
			env.requireNoErrors(diags)
			if !strings.Contains(diags.String(), "last applied connection failed") {
				t.Fatalf("the old connection still works: %s", diags)
			}
			if lostAfterPlan {
				env.deleteOtherSecret()
			}
			state, diags = env.core.Apply(t.Context(), plan, state)
			if !lostAfterPlan {
				env.requireNoErrors(diags)
				env.assertKeys("a")
				continue
			}
			_, next := env.core.Plan(t.Context(), corrected, state, terraform.Options{})
			if !diags.HasError("Memberlist Secret is missing") || !next.HasError("Key in state would be regenerated") {
				t.Errorf("tainted %v: the lost key is not protected: %s\n%s", tainted, diags, next)
			}
		}
	}
}

// The origin must survive a taint, even if the first apply had the default deletion_policy.
func TestSecret_TaintPreservesCreatedOrigin(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, nil), terraform.State{})
	state, _ = env.mustApply(env.secretViaKubeconfig(path, nil), state.Taint(secretAddress))
	state, _ = env.mustApply(env.secretViaKubeconfig(path, map[string]any{"deletion_policy": "delete"}), state)
	env.mustApply(env.withProvider(terraform.Config{}), state)
	if env.other.Secret("kube-system", keys.DefaultName) != nil {
		t.Error("the Secret stays")
	}
}

// The configuration's retain policy also protects a tainted instance that changes namespace.
func TestSecret_NamespaceChangeOfTaintedInstanceHonoursNewRetainPolicy(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	env.other.AddNamespace("elsewhere")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"deletion_policy": "delete", "keys_wo": suppliedKeys("a")}), terraform.State{})
	env.mustApply(env.secretViaKubeconfig(path, map[string]any{"namespace": "elsewhere"}), state.Taint(secretAddress))
	env.assertKeys("a")
}
