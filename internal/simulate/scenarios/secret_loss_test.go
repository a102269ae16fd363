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

// Someone rotated the key, and the Secret was lost before the new key was accepted.
func TestSecret_DoesNotRestoreSupersededKey(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	empty := env.other.Snapshot()
	config := env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a")})
	state, _ := env.mustApply(config, terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
	state, diags := env.core.Run(t.Context(), config, state, terraform.Options{RefreshOnly: true})
	env.requireNoErrors(diags)
	env.other.Restore(empty)
	for range 2 { // the second refresh starts from a state in which the Secret is already missing
		if _, diags = env.core.Plan(t.Context(), config, state, terraform.Options{}); !diags.HasErrors() ||
			!strings.Contains(diags.String(), harness.Fingerprint("b")) {
			t.Errorf("agents use b, and a is restored: %s", diags)
		}
		if state, diags = env.core.Run(t.Context(), config, state, terraform.Options{RefreshOnly: true}); diags.HasErrors() {
			t.Fatal(diags)
		}
	}
	env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("b")}), state)
	env.assertKeys("b")
}

// Terraform destroys the old instance first, and the create may then fail before it is even
// planned.
func TestSecret_FailedReplacementKeepsAcceptedKey(t *testing.T) {
	t.Parallel()
	for name, failure := range map[string]func(*environment){
		"unreachable": func(env *environment) { env.net.Decide(refusing("other.test")) },
		"rotated": func(env *environment) {
			env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
		},
		"garbage": func(env *environment) {
			env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte("none") })
		},
	} {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		config := env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a")})
		state, _ := env.mustApply(config, terraform.State{})
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{Replace: []string{secretAddress}})
		env.requireNoErrors(diags)
		failure(env)
		state, diags = env.core.Apply(t.Context(), plan, state)
		one := state.Instances[secretAddress]
		if !diags.HasError("Kubernetes API request failed", "Secret changed since the plan", "Secret has invalid keys") || one.Current == nil || !strings.Contains(one.Current.Value.String(), harness.Fingerprint("a")) {
			t.Errorf("%s: the state has forgotten the accepted key: %s", name, diags)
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

// The rotation's response was lost, so the new key was never accepted.
func TestSecret_InterruptedRotationCanBeUndone(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"), "keep_previous_key": true}), terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b") + harness.KeyLine("a")) })
	config := env.secretViaKubeconfig(path, map[string]any{"keep_previous_key": true, "promote_key": harness.Fingerprint("a")})
	state, _ = env.mustApply(config, state)
	env.assertKeys("ab")
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b") + harness.KeyLine("a")) })
	env.mustApply(config, state)
	env.assertKeys("ba") // the consent is spent
}

// A nightly check with -refresh-only -detailed-exitcode exits with 2 if a refresh records anything
// new.
func TestRefresh_ChangesNothingAfterApply(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	quiet := func(config terraform.Config, state terraform.State) terraform.State {
		t.Helper()
		state, _ = env.mustApply(config, state)
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{RefreshOnly: true})
		env.requireNoErrors(diags)
		if !plan.Empty() {
			t.Error("there is something to apply")
		}
		return state
	}
	quiet(env.withProvider(terraform.Config{Resources: []terraform.Resource{secretBlock(""),
		authorityIn("secrets_manager", "secret_id", "fleet")(env.root)}}), terraform.State{})
	// Change the store to a file that already holds a copy.
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	r := authorityAt("a", dir, f.Store)
	state := quiet(env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{})
	copied, err := os.ReadFile(f.Store)
	if err != nil {
		t.Fatal(err)
	}
	elsewhere := filepath.Join(env.root, "elsewhere.json")
	writeFile(t, elsewhere, string(copied))
	quiet(env.withProvider(terraform.Config{Resources: []terraform.Resource{withFileStore(r, elsewhere)}}), state)
}

// The destroy has no credentials to read the Secret, and the cluster is unreachable for the create.
func TestSecret_ReplacementWithoutCredentialsKeepsAcceptedKey(t *testing.T) {
	t.Parallel()
	const address = "billet_memberlist_secret.a"
	for _, tainted := range []bool{false, true} {
		env := newEnvironment(t, "")
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{secretInOtherCluster(address, nil)}})
		state, _ := env.mustApply(config, terraform.State{})
		created := env.other.Snapshot()
		options := terraform.Options{Replace: []string{address}}
		if tainted {
			state, options = state.Taint(address), terraform.Options{}
		}
		plan, diags := env.core.Plan(t.Context(), config, state, options)
		env.requireNoErrors(diags)
		env.net.Decide(refusing("other.test"))
		if state, diags = env.core.Apply(t.Context(), plan, state); !diags.HasError("Kubernetes API request failed") {
			t.Fatal("it was replaced")
		}
		env.clearFailures()
		env.other.Restore(created)
		if _, diags = env.core.Plan(t.Context(), config, state, terraform.Options{}); diags.HasErrors() {
			t.Errorf("tainted %v: all is well again: %s", tainted, diags)
		}
		env.editOtherSecret(func(s *corev1.Secret) { delete(s.Data, "keys") })
		if _, diags = env.core.Plan(t.Context(), config, state, terraform.Options{}); !diags.HasError("Key in state would be regenerated") ||
			strings.Contains(diags.String(), "credential") {
			t.Errorf("tainted %v: a new key is planned: %s", tainted, diags)
		}
	}
}

// The new address must neither adopt nor write the Secret, whether or not the old address was
// destroyed first.
func TestSecret_RenameOfTerminatingSecretKeepsAcceptedKey(t *testing.T) {
	t.Parallel()
	for name, pick := range orders {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a")}), terraform.State{})
		env.editOtherSecret(func(s *corev1.Secret) { s.Finalizers = []string{"example.com/backup"} })
		renamed := env.secretViaKubeconfig(path, nil)
		renamed.Resources[0].Address = "billet_memberlist_secret.renamed"
		plan, diags := env.core.Plan(t.Context(), renamed, state, terraform.Options{})
		env.requireNoErrors(diags)
		env.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
		env.core.Pick = pick
		if state, diags = env.core.Apply(t.Context(), plan, state); !diags.HasError("Secret is being deleted") {
			t.Fatal("it was adopted")
		}
		env.editOtherSecret(func(s *corev1.Secret) { s.Finalizers = nil })
		if _, diags = env.core.Plan(t.Context(), renamed, state, terraform.Options{}); !diags.HasError("Key in state would be regenerated") {
			t.Errorf("%s: a new key is planned", name)
		}
	}
}

// A second user's kubeconfig has a different path, so only the plan can read the Secret.
func TestSecret_NewKubeconfigPathRemembersKeyInUse(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	empty := env.other.Snapshot()
	path := kubeconfigOfOther(t)
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a")}), terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
	state, diags := env.core.Run(t.Context(), env.secretViaKubeconfig(path, nil), state, terraform.Options{RefreshOnly: true})
	env.requireNoErrors(diags)
	if err := os.Remove(path); err != nil {
		t.Fatal(err)
	}
	env.other.Restore(empty)
	theirs := kubeconfigOfOther(t)
	for _, consent := range []any{nil, harness.Fingerprint("a")} {
		config := env.secretViaKubeconfig(theirs, map[string]any{"keys_wo": suppliedKeys("a"), "allow_replacing_key": consent})
		if _, diags = env.core.Run(t.Context(), config, state, terraform.Options{}); !diags.HasErrors() ||
			!strings.Contains(diags.String(), "allow_replacing_key = \""+harness.Fingerprint("b")) {
			t.Errorf("agents use b, and a is written: %s", diags)
		}
	}
	env.mustApply(env.secretViaKubeconfig(theirs, map[string]any{"keys_wo": suppliedKeys("c"), "allow_replacing_key": harness.Fingerprint("b")}), state)
	env.assertKeys("c")
}

// With a new kubeconfig path, only the plan can read the Secret. The apply is not told which keys
// the plan read, but must still reorder the keys to undo the rotation.
func TestSecret_NewKubeconfigPathCanUndoRotation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	state, _ := env.mustApply(env.secretViaKubeconfig(kubeconfigOfOther(t), map[string]any{"keys_wo": suppliedKeys("a"), "keep_previous_key": true}), terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b") + harness.KeyLine("a")) })
	theirs := kubeconfigOfOther(t)
	for _, promoted := range []string{harness.Fingerprint("a"), harness.Fingerprint("a") + "#2"} {
		state, _ = env.mustApply(env.secretViaKubeconfig(theirs, map[string]any{"keep_previous_key": true, "promote_key": promoted}), state)
	}
	env.assertKeys("ab")
}

// The stage that appended the new key is complete. Applying that stage again must not undo the
// promotion that followed.
func TestSecret_RotationStageIsNotRepeated(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	stage := func(promoted, generation string) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"keep_previous_key": true, "promote_key": promoted, "keys_wo": suppliedKeys("b"),
			"rotate_when_changed": map[string]any{"generation": generation}})
	}
	state, _ := env.mustApply(env.secretViaKubeconfig(path, map[string]any{"keep_previous_key": true, "keys_wo": suppliedKeys("a"),
		"rotate_when_changed": map[string]any{"generation": "1"}}), terraform.State{})
	state, _ = env.mustApply(stage(harness.Fingerprint("a"), "2"), state)
	env.assertKeys("ab")
	state, _ = env.mustApply(stage(harness.Fingerprint("b"), "2"), state)
	env.assertKeys("ba")
	env.mustApply(stage(harness.Fingerprint("a"), "2"), state) // a colleague with an outdated checkout
	env.assertKeys("ba")
}

// A webhook denies the delete, so the Secret stays, and so must the record of its spent consents.
func TestSecret_FailedNamespaceMoveDoesNotMakeUsedConsentValidAgain(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	env.other.AddNamespace("elsewhere")
	empty, path := env.other.Snapshot(), kubeconfigOfOther(t)
	configFor := func(letter, namespace string) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"deletion_policy": "delete", "allow_replacing_key": harness.Fingerprint("a"),
			"keys_wo": suppliedKeys(letter), "namespace": namespace})
	}
	state, _ := env.mustApply(configFor("a", "kube-system"), terraform.State{})
	env.other.Restore(empty)
	state, _ = env.mustApply(configFor("b", "kube-system"), state)
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("a")) })
	state, _ = env.mustApply(configFor("b", "kube-system"), state)
	env.other.Admit(kubesim.Admission{Validate: func(r *kubesim.Review) *kubesim.Denial {
		if r.Operation == kubesim.Delete {
			return kubesim.DeniedByWebhook("keeper", "it stays")
		}
		return nil
	}})
	state, diags := env.core.Run(t.Context(), configFor("b", "elsewhere"), state, terraform.Options{})
	if !diags.HasError("Kubernetes API request failed") {
		t.Fatal("it was deleted")
	}
	env.other.Admit()
	env.other.Restore(empty)
	if _, diags = env.core.Run(t.Context(), configFor("b", "kube-system"), state, terraform.Options{}); !strings.Contains(diags.String(),
		harness.Fingerprint("a")+"#2") {
		t.Errorf("the consent counts twice: %s", diags)
	}
}

// Agents use the key that an apply found, even if the Secret is gone before the next refresh.
func TestSecret_KeyObservedOnlyByApplyCountsAsInUse(t *testing.T) {
	t.Parallel()
	for _, refresh := range []bool{true, false} {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		values := map[string]any{"keys_wo": suppliedKeys("a")}
		state, _ := env.mustApply(env.secretViaKubeconfig(path, values), terraform.State{})
		values["labels"] = map[string]any{"x": "1"}
		plan, diags := env.core.Plan(t.Context(), env.secretViaKubeconfig(path, values), state, terraform.Options{})
		env.requireNoErrors(diags)
		env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
		state, diags = env.core.Apply(t.Context(), plan, state)
		if !diags.HasError("Secret changed since the plan") {
			t.Fatal("it is accepted")
		}
		env.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
		_, diags = env.core.Run(t.Context(), env.secretViaKubeconfig(path, values), state, terraform.Options{SkipRefresh: !refresh})
		if !diags.HasErrors() || !strings.Contains(diags.String(), harness.Fingerprint("b")) {
			t.Errorf("refresh %v: the old key comes back: %s", refresh, diags)
		}
	}
}
