package scenarios_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// A consent that is configured before it is needed has not been spent.
func TestAuthority_ConsentStaysValidUntilUsed(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	other := f.Host()
	foreign := f.Mint(other, wirecerttest.Options{})
	env := newEnvironment(t, t.TempDir())
	r := authorityAt("a", dir, f.Store)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["allow_replacing_published"] = foreign
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	state, diags := env.core.Run(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	f.Publish(other)
	_, diags = env.core.Run(t.Context(), config, state, terraform.Options{})
	if diags.HasErrors() {
		t.Errorf("its first use is refused: %s", diags)
	}
}

// A new deployment starts without an accepted authority, even on a former deployment's host.
func TestAuthority_NewDeploymentOnEmptiedHostSucceeds(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	env := newEnvironment(t, root)
	r := authorityAt("a", filepath.Join(root, "state"), filepath.Join(root, "published.json"))
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	for _, gone := range []string{"state", "published.json"} {
		if err := os.RemoveAll(filepath.Join(root, gone)); err != nil {
			t.Fatal(err)
		}
	}
	r.Values["deployment"] = strings.Repeat("ab", len(wirecerttest.Deployment)/2)
	_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	env.requireNoErrors(diags)
}

// The second resource waits for the lock, and then finds the authority that the first resource
// minted.
func TestAuthority_TwoStoresOfOneHostShareAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	root := t.TempDir()
	env := newEnvironment(t, root)
	dir, second := filepath.Join(root, "state"), filepath.Join(root, "second.json")
	env.mustCreate(terraform.Config{Resources: []terraform.Resource{
		authorityAt("a", dir, f.Store), authorityAt("b", dir, second)}})
	for _, store := range []string{f.Store, second} {
		if _, err := os.Stat(store); err != nil {
			t.Error(err)
		}
	}
}

// In one run, an existing host publishes to a new store, and a new host adopts from that store.
func TestAuthority_NewHostAdoptsAuthorityPublishedInSameRun(t *testing.T) {
	t.Parallel()
	for _, mints := range []bool{true, false} {
		root := t.TempDir()
		env := newEnvironment(t, root)
		old := authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "first.json"))
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{old}})
		old = authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "second.json"))
		late := authorityAt("late", filepath.Join(root, "late"), filepath.Join(root, "second.json"), old.Address)
		late.Values["mint_if_absent"] = mints
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{old, late}}), state,
			terraform.Options{})
		env.requireNoErrors(diags)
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
