package scenarios_test

import (
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// ignoring adds lifecycle ignore_changes to the first resource. Terraform hides the configured
// values of those arguments from the plan, but passes them to the apply.
func ignoring(config terraform.Config, arguments ...string) terraform.Config {
	config.Resources[0].IgnoreChanges = arguments
	return config
}

// keys_wo seeded the Secret once, and that key has since leaked.
func TestSecret_RotationDoesNotReuseIgnoredKeysWO(t *testing.T) {
	t.Parallel()
	for _, replaced := range []bool{true, false} {
		env := newEnvironment(t, "")
		path := kubeconfigOfOther(t)
		seeded := func(at string) terraform.Config {
			return ignoring(env.secretViaKubeconfig(path, map[string]any{"keys_wo": suppliedKeys("a"),
				"rotate_when_changed": map[string]any{"at": at}}), "keys_wo", "keys_wo_version")
		}
		state, _ := env.mustApply(seeded("1"), terraform.State{})
		if replaced {
			env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
			state, _ = env.mustApply(seeded("1"), state)
		}
		env.mustApply(seeded("2"), state)
		for _, letter := range []string{"a", "b"} {
			if strings.Contains(string(env.other.Secret("kube-system", keys.DefaultName).Data["keys"]),
				strings.TrimSpace(harness.KeyLine(letter))) {
				t.Errorf("replaced %v: a generated key was planned, and the apply wrote %s", replaced, letter)
			}
		}
	}
}

// The kubeconfig path differs between users. The apply must write to the cluster that the plan
// read.
func TestSecret_WritesToPlannedClusterWhenConnectionIsInIgnoreChanges(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	labelled := func(path, label string) terraform.Config {
		return ignoring(env.secretViaKubeconfig(path, map[string]any{"labels": map[string]any{"team": label}}), "kubernetes")
	}
	state, _ := env.mustApply(labelled(kubeconfigOfOther(t), "x"), terraform.State{})
	env.mustApply(labelled(kubeconfigOf(t, "https://cluster.test", providerToken), "y"), state)
	if wrote := len(env.cluster.Writes()); wrote > 0 {
		t.Errorf("%d writes to a cluster that no plan has seen", wrote)
	}
	env.editOtherSecret(func(s *corev1.Secret) {
		if s.Labels["team"] != "y" {
			t.Errorf("the label is %q", s.Labels["team"])
		}
	})
}

// A consent or a pinned fingerprint that the plan did not see must not affect the apply.
func TestSecret_IgnoredConsentHasNoEffect(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	config := func(label string, more map[string]any) terraform.Config {
		more["labels"] = map[string]any{"team": label}
		return ignoring(env.secretViaKubeconfig(path, more), "allow_replacing_key", "promote_key", "primary_key_fingerprint")
	}
	state, _ := env.mustApply(config("x", map[string]any{"keys_wo": suppliedKeys("a", "b")}), terraform.State{})
	late := map[string]any{"allow_replacing_key": harness.Fingerprint("a"), "promote_key": harness.Fingerprint("b"),
		"primary_key_fingerprint": harness.Fingerprint("b")}
	state, _ = env.mustApply(config("y", late), state)
	env.assertKeys("ab")
	plan, diags := env.core.Plan(t.Context(), config("z", late), state, terraform.Options{})
	env.requireNoErrors(diags)
	env.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
	if _, diags = env.core.Apply(t.Context(), plan, state); !diags.HasError("Memberlist Secret is missing") {
		t.Error("a new key was made")
	}
}

// With -replace, the create receives the whole configuration, but the preceding plan did not.
func TestIgnoreChanges_RefusesReplacementWithIgnoredLocation(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	retained := map[string]any{"deletion_policy": "delete"}
	state, _ := env.mustApply(ignoring(env.secretViaKubeconfig(kubeconfigOfOther(t), retained), "kubernetes"), terraform.State{})
	elsewhere := ignoring(env.secretViaKubeconfig(kubeconfigOf(t, "https://cluster.test", providerToken), retained), "kubernetes")
	refused := func(config terraform.Config, state terraform.State, address string) {
		t.Helper()
		_, diags := env.core.Run(t.Context(), config, state, terraform.Options{Replace: []string{address}})
		if !strings.Contains(diags.String(), "ignore_changes hides a required argument") {
			t.Errorf("%s: %s", address, diags)
		}
	}
	refused(elsewhere, state, secretAddress)
	f, _, _, r, state := publisher(t)
	refused(ignoring(env.withProvider(terraform.Config{Resources: []terraform.Resource{withFileStore(r, f.Store+"2")}}), "store"), state, r.Address)
	if env.other.Secret("kube-system", keys.DefaultName) == nil {
		t.Error("the accepted key is gone")
	}
}

// ignore_changes keeps the store from the state alongside the newly configured store.
func TestAuthority_RefusesTwoStoresFromIgnoreChanges(t *testing.T) {
	t.Parallel()
	_, _, env, r, state := publisher(t)
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet"}}
	config := ignoring(env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), "store.file")
	if _, diags := env.core.Plan(t.Context(), config, state, terraform.Options{}); !strings.Contains(diags.String(), "received 2 stores") {
		t.Error(diags)
	}
}

// Ignoring a state_dir that was added later keeps the resource in store-only mode.
func TestAuthority_StaysInStoreOnlyModeWhenStateDirIsInIgnoreChanges(t *testing.T) {
	root := t.TempDir()
	t.Chdir(root)
	env := newEnvironment(t, t.TempDir())
	r := authorityAt("a", "", env.root+"/published.json")
	delete(r.Values, "state_dir")
	defer harness.Untouched(t, root)()
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["state_dir"], r.Values["publish_rotations"] = root+"/host", true
	env.mustApply(ignoring(env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), "state_dir"), state)
}

// The credentials were available at plan time, but a plan never stores credentials.
func TestSecret_KeepsCredentialsWhenHostIsInIgnoreChanges(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	labelled := func(host, label string) terraform.Config {
		return ignoring(env.secretViaKubeconfig("", map[string]any{"labels": map[string]any{"team": label},
			"kubernetes": map[string]any{"host": host, "token": providerToken}}), "kubernetes.host")
	}
	state, _ := env.mustApply(labelled("https://cluster.test", "x"), terraform.State{})
	env.mustApply(labelled("https://cluster.test/", "y"), state)
}
