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
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// The state has the kubeconfig path of whoever applied last.
func TestSecret_ConfigOverridesStaleKubeconfigPath(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	theirs, mine := kubeconfigOfOther(t), kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(theirs, map[string]any{"keys_wo": suppliedKeys("a")}), terraform.State{})
	if err := os.Remove(theirs); err != nil {
		t.Fatal(err)
	}
	_, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(theirs, nil), state, terraform.Options{})
	if !diags.HasErrors() || !strings.Contains(diags.String(), "does not exist") {
		t.Errorf("nobody could look, and the plan says: %s", diags)
	}
	moved, _ := env.mustApply(env.secretViaKubeconfig(mine, nil), state)
	if plan, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(mine, nil), moved, terraform.Options{}); diags.HasErrors() ||
		!plan.Empty() || strings.Contains(diags.String(), "not refreshed") {
		t.Errorf("the next plan is not clean: %s", diags)
	}
	env.mustApply(env.withProvider(terraform.Config{}), state) // the cluster left the configuration at the same time
	env.assertKeys("a")
	env.net.Decide(refusing("other.test"))
	env.mustApply(env.withProvider(terraform.Config{}), moved) // or the cluster no longer exists
}

// A user who wants to rotate when the key changes might put the key itself in rotate_when_changed.
// Terraform would then store the key in the state.
func TestSecret_RefusesKeyInTriggerOrAnnotation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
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
		_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{resource}}),
			terraform.State{}, terraform.Options{})
		if text := diags.String(); !strings.Contains(text, argument+" holds a key") || leaktest.Shows(text, key) {
			t.Errorf("%s: %s", argument, text)
		}
	}
}

// The last applied connection no longer works, and a new connection must not be treated as a first
// create.
func TestSecret_NewConnectionDoesNotRegenerateLostKey(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	empty := env.other.Snapshot()
	theirs, mine := kubeconfigOfOther(t), kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(theirs, nil), terraform.State{})
	if err := os.Remove(theirs); err != nil {
		t.Fatal(err)
	}
	env.other.Restore(empty)
	wrote := len(env.other.Writes())
	renamed := env.secretViaKubeconfig(mine, nil)
	renamed.Resources[0].Address = "billet_memberlist_secret.renamed"
	for name, run := range map[string]func() terraform.Diagnostics{
		"tainted": func() terraform.Diagnostics {
			_, diags := env.core.Run(t.Context(), env.secretViaKubeconfig(mine, nil), state.Taint(secretAddress), terraform.Options{})
			return diags
		},
		"renamed": func() terraform.Diagnostics {
			_, diags := env.core.Run(t.Context(), renamed, state, terraform.Options{})
			return diags
		},
		"renamed, without a refresh": func() terraform.Diagnostics {
			_, diags := env.core.Run(t.Context(), renamed, state, terraform.Options{SkipRefresh: true})
			return diags
		},
	} {
		if diags := run(); !diags.HasError("Key in state would be regenerated") || len(env.other.Writes()) != wrote {
			t.Errorf("%s: a key was made in the place of a lost one: %s", name, diags)
		}
	}
}

// The plan must not promise a deletion that the apply cannot perform.
func TestSecret_PlanRefusesDestroyWithUnreachableCluster(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"deletion_policy": "delete"}), terraform.State{})
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	if _, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{}), state, terraform.Options{}); !diags.HasError("Cannot delete the Secret with the connection in state") {
		t.Errorf("the plan passes: %s", diags)
	}
}

// A lost key is not regenerated, even if the same change also edits the connection settings.
func TestSecret_TaintWithEditedConnectionDoesNotRegenerateLostKey(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	empty := env.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, nil), terraform.State{})
	uid := env.uidOfOther()
	env.other.Restore(empty)
	wrote := len(env.other.Writes())
	config := env.secretViaKubeconfig(path, nil)
	config.Resources[0].Values["kubernetes"].(map[string]any)["allowed_cluster_uids"] = []any{uid}
	_, diags := env.core.Run(t.Context(), config, state.Taint(secretAddress), terraform.Options{})
	if !diags.HasError("Key in state would be regenerated") || len(env.other.Writes()) != wrote {
		t.Errorf("a key was made in the place of a lost one: %s", diags)
	}
}

// uidOfOther returns the UID by which allowed_cluster_uids identifies the other cluster.
func (env *environment) uidOfOther() string {
	env.t.Helper()
	request, err := http.NewRequest(http.MethodGet, "https://other.test/api/v1/namespaces/kube-system", nil)
	if err != nil {
		env.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+kubesim.AdminToken)
	response, err := network.Direct(env.other).RoundTrip(request)
	if err != nil {
		env.t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	var namespace corev1.Namespace
	if err := json.NewDecoder(response.Body).Decode(&namespace); err != nil || namespace.UID == "" {
		env.t.Fatal(response.Status, err)
	}
	return string(namespace.UID)
}

// Keys kept by keep_previous_key can still be dropped after the instance is replaced or tainted.
func TestSecret_ReplacementRemembersKeptKeys(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]terraform.Options{
		"replaced": {Replace: []string{secretAddress}}, "tainted": {},
	} {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		rotated := map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": triggerAt("2"), "keep_previous_key": true}
		state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
		state, _ = env.mustApply(env.secretViaKubeconfig(path, rotated), state)
		env.assertKeys("ba")
		if name == "tainted" {
			state = state.Taint(secretAddress)
		}
		state, diags := env.core.Run(t.Context(), env.secretViaKubeconfig(path, rotated), state, options)
		env.requireNoErrors(diags)
		env.assertKeys("ba")
		if strings.Contains(diags.String(), "keys_wo does not match") {
			t.Errorf("%s: the supplied key is the first one: %s", name, diags)
		}
		env.mustApply(env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("2"), "keep_previous_key": false}), state)
		env.assertKeys("b")
	}
}

// The resource may drop only the keys that it wrote itself.
func TestSecret_DropsOnlyKeysThatItAdded(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	staged := map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": triggerAt("2"), "keep_previous_key": true,
		"promote_key": harness.Fingerprint("a")}
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
	plan, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(path, staged), state, terraform.Options{})
	env.requireNoErrors(diags)
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.KeyLine("c")...) })
	state, diags = env.core.Apply(t.Context(), plan, state)
	env.requireNoErrors(diags)
	env.assertKeys("acb")
	env.mustApply(env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("2"), "keep_previous_key": false}), state)
	env.assertKeys("ac")
}

// The run asks for both a restore and a rotation, and restoring the lost key takes priority.
func TestSecret_WarnsWhenRestoreSkipsRotation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	empty := env.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
	env.other.Restore(empty)
	_, diags := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("2")}), state)
	env.assertKeys("a")
	if !strings.Contains(diags, "Key will not be rotated") || !strings.Contains(diags, "once more after this apply") {
		t.Error(diags)
	}
}

// After a rotation was undone, the supplied keys may still begin with that rotation's new key.
func TestSecret_RestoresAcceptedKeyFromAnyPositionInKeysWO(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	empty := env.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a")}), terraform.State{})
	env.other.Restore(empty)
	env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("b", "a")}), state)
	env.assertKeys("ab")
}

// An unset variable does not count as a trigger value.
func TestSecret_NullTriggerValueDoesNotRotate(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	trigger := func(value any) map[string]any {
		return map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": map[string]any{"at": value}}
	}
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": map[string]any{"at": nil}}),
		terraform.State{})
	for _, value := range []any{"2", nil} {
		state, _ = env.mustApply(env.secretViaKubeconfig(path, trigger(value)), state)
		env.assertKeys("a")
	}
}

// With a trigger such as time_rotating, only the apply knows whether the value changes.
func TestSecret_UnknownTriggerPlansForBothOutcomes(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	config := func(letter, generation string, pinned any) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letter), "primary_key_fingerprint": pinned,
			"rotate_when_changed": map[string]any{"at": terraform.Unknown{Value: generation}}})
	}
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
	_, diags := env.core.Plan(t.Context(), config("a", "2", nil), state, terraform.Options{})
	if !strings.Contains(diags.String(), "If that value has no new key, apply stops") {
		t.Errorf("the apply may refuse, and the plan says: %s", diags)
	}
	state, _ = env.mustApply(config("b", "2", harness.Fingerprint("b")), state)
	env.assertKeys("b")
	immutable := true
	env.editOtherSecret(func(s *corev1.Secret) { s.Immutable = &immutable })
	_, diags = env.core.Plan(t.Context(), config("c", "3", nil), state, terraform.Options{})
	if !strings.Contains(diags.String(), "immutable") {
		t.Errorf("the apply will refuse, and the plan says: %s", diags)
	}
}

// An import that needed no apply must behave like any other adopted Secret afterwards.
func TestSecret_ImportWithoutApplyStillRequiresConnection(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	r := secretBlock("")
	r.Values = nil // so that there is nothing to apply
	env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	state, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: "kube-system/" + keys.DefaultName}}}), terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	nowhere := terraform.Config{Providers: map[string]map[string]any{"": {}}, Resources: []terraform.Resource{r}}
	if _, diags := env.core.Plan(t.Context(), nowhere, state, terraform.Options{}); !diags.HasError("No cluster is configured") {
		t.Errorf("nobody has looked, and the plan passes: %s", diags)
	}
}

// An unknown connection must not be treated as a broken connection.
func TestSecret_DestroySucceedsWithUnknownConnection(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	r := secretBlock("")
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	config := env.withProvider(terraform.Config{})
	config.Providers[""]["kubernetes"].(map[string]any)["token"] = terraform.Unknown{Value: providerToken}
	if _, diags := env.core.Run(t.Context(), config, state, terraform.Options{}); diags.HasErrors() {
		t.Error(diags)
	}
}

// A user who sets the trigger to replace a leaked key must be told that the key stays.
func TestSecret_WarnsThatFirstTriggerDoesNotRotate(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a")}), terraform.State{})
	state, diags := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": triggerAt("1")}), state)
	env.assertKeys("a")
	if !strings.Contains(diags, "First rotate_when_changed value does not rotate") {
		t.Error(diags)
	}
	if _, diags = env.mustApply(env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("1")}), state); strings.Contains(diags, "first value") {
		t.Errorf("it is said again: %s", diags)
	}
}

// Terraform plans to destroy a resource that left the configuration before refreshing it.
func TestSecret_DestroyEventuallyForgetsRecreatedSecret(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"deletion_policy": "delete"}), terraform.State{})
	env.recreateOtherSecret()
	state, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{}), state, terraform.Options{})
	if !diags.HasError("Cannot delete a recreated Secret") {
		t.Error("somebody else's Secret was deleted")
	}
	env.mustApply(env.withProvider(terraform.Config{}), state)
	if env.other.Secret("kube-system", keys.DefaultName) == nil {
		t.Error("somebody else's Secret is gone")
	}
}
