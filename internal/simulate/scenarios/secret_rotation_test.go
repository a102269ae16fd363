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

const secretAddress = "billet_memberlist_secret.a"

// secretViaKubeconfig configures a Secret whose cluster is selected by a kubeconfig file. The state
// stores the file's path, so every refresh can read the Secret.
func (env *environment) secretViaKubeconfig(path any, more map[string]any) terraform.Config {
	values := map[string]any{"kubernetes": map[string]any{"config_path": path}}
	for name, value := range more {
		values[name] = value
	}
	return env.withProvider(terraform.Config{Resources: []terraform.Resource{
		{Address: secretAddress, Type: "billet_memberlist_secret", Values: values}}})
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

// mustApply plans and applies, and fails the test on an error. It returns the new state and the
// diagnostics as text.
func (env *environment) mustApply(config terraform.Config, state terraform.State) (terraform.State, string) {
	env.t.Helper()
	state, diags := env.core.Run(env.t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	return state, diags.String()
}

// assertKeys checks the keys of the Secret in the other cluster. Each letter names one test key.
func (env *environment) assertKeys(letters string) {
	env.t.Helper()
	want := ""
	for _, letter := range letters {
		want += harness.KeyLine(string(letter))
	}
	if got := string(env.other.Secret("kube-system", keys.DefaultName).Data["keys"]); got != want {
		env.t.Errorf("the Secret does not hold the keys %s", letters)
	}
}

func suppliedKeys(letters ...string) []any {
	var list []any
	for _, letter := range letters {
		list = append(list, strings.TrimSpace(harness.KeyLine(letter)))
	}
	return list
}

func triggerAt(generation string) map[string]any { return map[string]any{"at": generation} }

// The cluster is replaced, and the new kubeconfig has the same path. The refresh read the old
// cluster, and no value that Terraform compares has changed.
func TestSecret_ApplyReadsClusterThatWasUnknownAtPlan(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path, empty := kubeconfigOfOther(t), env.other.Snapshot()
	state, _ := env.mustApply(env.secretViaKubeconfig(path, nil), terraform.State{})
	plan, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(terraform.Unknown{Value: path}, nil), state, terraform.Options{})
	env.requireNoErrors(diags)
	env.other.Restore(empty)
	if _, diags = env.core.Apply(t.Context(), plan, state); !strings.Contains(diags.String(), "Memberlist Secret is missing") {
		t.Errorf("apply was content with a cluster that has no key: %s", diags)
	}
	// The apply succeeds if the cluster has not changed.
	state, _ = env.mustApply(env.secretViaKubeconfig(path, nil), state.Forget(secretAddress))
	env.mustApply(env.secretViaKubeconfig(terraform.Unknown{Value: path}, nil), state)
}

// A created Secret keeps its origin, even if the kubeconfig path changes together with a rotation.
func TestSecret_RotationPreservesOrigin(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	deletes := map[string]any{"deletion_policy": "delete", "rotate_when_changed": triggerAt("1")}
	state, _ := env.mustApply(env.secretViaKubeconfig(path, deletes), terraform.State{})
	deletes["rotate_when_changed"] = triggerAt("2")
	state, _ = env.mustApply(env.secretViaKubeconfig(kubeconfigOfOther(t), deletes), state)
	if _, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{}), state, terraform.Options{}); diags.HasErrors() ||
		env.other.Secret("kube-system", keys.DefaultName) != nil {
		t.Errorf("the Secret stays: %s", diags)
	}
}

// A new instance adopts the existing key, even if the trigger asked the old instance to rotate.
func TestSecret_WarnsWhenReplacementSkipsRotation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("1")}), terraform.State{})
	const warning = "Key will not be rotated"
	if _, diags := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("1")}), state.Taint(secretAddress)); strings.Contains(diags, warning) {
		t.Error(diags)
	}
	changed := env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("2")})
	if _, diags := env.core.Plan(t.Context(), changed, state.Taint(secretAddress), terraform.Options{}); !strings.Contains(diags.String(), warning) {
		t.Error(diags)
	}
}

// One apply undoes a rotation even if it also unsets keep_previous_key, and the next plan is empty.
func TestSecret_OneApplyUndoesRotation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
	state, _ = env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": triggerAt("2"),
		"keep_previous_key": true}), state)
	env.assertKeys("ba")
	undone := env.secretViaKubeconfig(path, map[string]any{"promote_key": harness.Fingerprint("a"), "rotate_when_changed": triggerAt("2")})
	state, _ = env.mustApply(undone, state)
	env.assertKeys("ab")
	plan, diags := env.core.Plan(t.Context(), undone, state, terraform.Options{})
	env.requireNoErrors(diags)
	if !plan.Empty() {
		t.Errorf("there is more to apply: %s", diags)
	}
}

// A promote_key that has already been applied does not prevent a rotation.
func TestSecret_RotatesAgainAfterUndo(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	configFor := func(letter, generation string, promoted any) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letter), "rotate_when_changed": triggerAt(generation),
			"keep_previous_key": true, "promote_key": promoted})
	}
	state, _ := env.mustApply(configFor("a", "1", nil), terraform.State{})
	state, _ = env.mustApply(configFor("b", "2", nil), state)
	state, _ = env.mustApply(configFor("b", "2", harness.Fingerprint("a")), state)
	env.assertKeys("ab")
	state, _ = env.mustApply(configFor("c", "3", harness.Fingerprint("a")), state)
	env.assertKeys("ca")
	// Naming the accepted key again stages a new rotation, however often that key was promoted
	// before.
	state, _ = env.mustApply(configFor("c", "3", harness.Fingerprint("a")+"#2"), state)
	env.assertKeys("ac")
	state, _ = env.mustApply(configFor("c", "3", nil), state)
	env.mustApply(configFor("d", "4", harness.Fingerprint("a")), state)
	env.assertKeys("acd")
}

// The supplied keys begin with the accepted key. The new key is appended, so no warning may say
// that the primary key is replaced.
func TestSecret_StagedRotationDoesNotWarnOfReplacement(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	configFor := func(generation string, keeps bool, promoted any, letters ...string) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys(letters...), "rotate_when_changed": triggerAt(generation),
			"keep_previous_key": keeps, "promote_key": promoted})
	}
	a := harness.Fingerprint("a")
	state, _ := env.mustApply(configFor("1", true, nil, "a"), terraform.State{})
	state, _ = env.mustApply(configFor("2", true, nil, "b"), state)
	state, _ = env.mustApply(configFor("2", true, a, "b"), state)
	state, _ = env.mustApply(configFor("2", false, a, "b"), state)
	_, diags := env.mustApply(configFor("3", true, a, "a", "c"), state)
	env.assertKeys("ac")
	if strings.Contains(diags, "replaces the primary key") {
		t.Error(diags)
	}
}

// A rotation may remove only the keys that existed when the user reviewed the plan.
func TestSecret_RotationDropsNoKeyAddedAfterPlan(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
	plan, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(path, map[string]any{"rotate_when_changed": triggerAt("2")}), state, terraform.Options{})
	env.requireNoErrors(diags)
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.KeyLine("c")...) })
	_, diags = env.core.Apply(t.Context(), plan, state)
	if text := diags.String(); !strings.Contains(text, "changed since the plan") || !strings.Contains(text, harness.Fingerprint("c")) ||
		!strings.Contains(text, "Nothing was written") {
		t.Error(text)
	}
	env.assertKeys("ac")
}

// An import receives no configuration, and Terraform does not say which cluster was searched.
func TestSecret_FailedImportNamesCluster(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	env.mustApply(env.secretViaKubeconfig(path, nil), terraform.State{})
	config := env.secretViaKubeconfig(path, nil)
	config.Imports = []terraform.Import{{To: secretAddress, ID: "kube-system"}}
	_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
	if text := diags.String(); !diags.HasErrors() || !strings.Contains(text, "https://cluster.test") ||
		!strings.Contains(text, "leave the import out") {
		t.Error(text)
	}
}

// A lost Secret's resource is removed, and a resource for a Secret of the same name is added. The
// two resources have different connections, but the provider cannot rule out that both manage one
// Secret. Every value is known here, so the error must not blame an unknown value.
func TestSecret_RemovingLostSecretAndAddingOneOfSameNameNeedsTwoApplies(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path, empty := kubeconfigOfOther(t), env.other.Snapshot()
	state, _ := env.mustApply(env.secretViaKubeconfig(path, nil), terraform.State{})
	env.other.Restore(empty)
	next := secretBlock("")
	next.Address = "billet_memberlist_secret.next"
	_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{next}}), state, terraform.Options{})
	if !diags.HasError("Key in state may be regenerated") {
		t.Error(diags)
	}
	state, _ = env.mustApply(env.withProvider(terraform.Config{}), state)
	env.mustApply(env.withProvider(terraform.Config{Resources: []terraform.Resource{next}}), state)
}

// A configured value is in the state anyway, so redacting the value would only cause drift.
func TestSecret_CredentialLikeAnnotationDoesNotDrift(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	config := env.secretViaKubeconfig(path, map[string]any{"annotations": map[string]any{"example.com/note": kubesim.AdminToken}})
	state, _ := env.mustApply(config, terraform.State{})
	if plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{}); !plan.Empty() {
		t.Errorf("the plan is not empty: %s", diags)
	}
}

// A promote_key that has already been applied has no effect, even together with a rotation.
func TestSecret_AlreadyAppliedPromoteKeyDoesNotBlockRotation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "rotate_when_changed": triggerAt("1")}), terraform.State{})
	state, _ = env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("b"), "rotate_when_changed": triggerAt("2"),
		"keep_previous_key": true}), state)
	promoted := map[string]any{"promote_key": harness.Fingerprint("a"), "rotate_when_changed": triggerAt("2"), "keep_previous_key": true}
	state, _ = env.mustApply(env.secretViaKubeconfig(path, promoted), state)
	promoted["keep_previous_key"] = false
	state, _ = env.mustApply(env.secretViaKubeconfig(path, promoted), state)
	env.assertKeys("a")
	promoted["rotate_when_changed"], promoted["keys_wo"] = triggerAt("3"), suppliedKeys("c")
	env.mustApply(env.secretViaKubeconfig(path, promoted), state)
	env.assertKeys("c")
}
