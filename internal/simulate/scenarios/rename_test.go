package scenarios_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// The resource is renamed without a moved block, the provider's cluster is unknown at plan time,
// and the Secret is missing. If the new address is applied first, it generates a key (safety.md,
// Limits). The old address must then stay in the state, with an error that names both keys.
func TestSecret_RenameWithUnknownClusterReportsReplacedKey(t *testing.T) {
	t.Parallel()
	for order, pick := range orders {
		env := newEnvironment(t, "")
		empty := env.cluster.Snapshot()
		old := terraform.Resource{Address: "billet_memberlist_secret.old", Type: "billet_memberlist_secret"}
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{old}})
		env.cluster.Restore(empty)
		renamed := old
		renamed.Address = "billet_memberlist_secret.renamed"
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{renamed}})
		config.Providers[""]["kubernetes"].(map[string]any)["host"] = terraform.Unknown{Value: "https://cluster.test"}
		plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
		env.requireNoErrors(diags)
		env.core.Pick = pick
		state, diags = env.core.Apply(t.Context(), plan, state)
		if env.cluster.Secret("kube-system", keys.DefaultName) != nil && (state.Instances[old.Address].Current == nil ||
			!strings.Contains(diags.String(), "Accepted key was replaced during apply")) {
			t.Errorf("%s: the accepted key is forgotten: %s", order, diags)
		}
	}
}

// The resource has create_before_destroy and its own token-based connection, which is unknown at
// plan time. The deposed object manages the same Secret as the new object, and no configuration
// change can remove a deposed object.
func TestSecret_CreateBeforeDestroyWithUnknownClusterDropsDeposedObjectFromState(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	member := func(policy string) terraform.Config {
		own := map[string]any{"host": "https://other.test", "token": kubesim.AdminToken}
		r := terraform.Resource{Address: "billet_memberlist_secret.a", Type: "billet_memberlist_secret",
			CreateBeforeDestroy: true, Values: map[string]any{"deletion_policy": policy,
				"kubernetes": terraform.Unknown{Value: own}}}
		return env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	}
	state, diags := env.core.Run(t.Context(), member("delete"), terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	state, diags = env.core.Run(t.Context(), member("delete"), state.Taint("billet_memberlist_secret.a"), terraform.Options{})
	if diags.HasErrors() {
		t.Errorf("the replacement: %s", diags)
	}
	for range 2 { // follow the diagnostic's remedy
		state, diags = env.core.Run(t.Context(), member("retain"), state, terraform.Options{})
	}
	if diags.HasErrors() {
		t.Errorf("after deletion_policy = retain was applied, as it says: %s", diags)
	}
}

// The host was reinstalled and lost its local state. Its two stores disagree, because a rotation
// reached only one store.
func TestAuthority_PlanRefusesDifferentAuthoritiesForOneHost(t *testing.T) {
	t.Parallel()
	for order, pick := range orders {
		f := harness.NewFleet(t)
		root := t.TempDir()
		host, _ := f.Publisher()
		second := filepath.Join(root, "second.json")
		data, err := os.ReadFile(f.Store)
		if err == nil {
			err = os.WriteFile(second, data, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		f.Rotate(host)
		f.Retire(host)
		f.Publish(host)
		env := newEnvironment(t, root)
		dir := filepath.Join(root, "state")
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{
			authorityAt("a", dir, f.Store), authorityAt("b", dir, second)}})
		env.core.Pick = pick
		if _, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{}); !diags.HasError("Two resources plan different contents") {
			t.Errorf("%s: %s", order, diags)
		}
	}
}

// An import block is used instead of a moved block. The new address must not adopt an authority for
// which the old address would need consent.
func TestAuthority_RenameByImportAdoptsNoForeignAuthority(t *testing.T) {
	t.Parallel()
	for _, imports := range []bool{false, true} {
		f := harness.NewFleet(t)
		root := t.TempDir()
		env := newEnvironment(t, root)
		dir := filepath.Join(root, "state")
		old := authorityAt("old", dir, f.Store)
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{old}})
		accepted := f.Local(dir)
		if err := errors.Join(os.RemoveAll(dir), os.Remove(f.Store)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			t.Fatal(err)
		}
		_, stranger := f.Publisher()
		config := terraform.Config{Resources: []terraform.Resource{authorityAt("renamed", dir, f.Store)}}
		if imports {
			config.Imports = []terraform.Import{{To: "billet_wire_authority.renamed",
				ID: "deployment=" + wirecerttest.Deployment + ",state_dir=" + dir + ",file=" + f.Store}}
		}
		_, diags := env.core.Run(t.Context(), env.withProvider(config), state, terraform.Options{})
		if _, err := os.Stat(filepath.Join(dir, "ca")); !os.IsNotExist(err) || !diags.HasError("New resource would use a different authority") {
			t.Errorf("import %v: accepted was %s, and the host has %s without consent: %s", imports, accepted,
				strings.Replace(f.Local(dir), stranger, "a stranger", 1), diags)
		}
	}
}

// An import block is used instead of a moved block, for a Secret that has lost its key. Without the
// import, the plan refuses.
func TestSecret_RenameByImportGeneratesNoKey(t *testing.T) {
	t.Parallel()
	for order, pick := range orders {
		for _, imports := range []bool{false, true} {
			env := newEnvironment(t, "")
			env.core.Pick = pick
			config := func(address string) terraform.Config {
				c := env.withProvider(terraform.Config{Resources: []terraform.Resource{{Address: address, Type: "billet_memberlist_secret"}}})
				c.Providers[""]["kubernetes"] = map[string]any{"host": "https://other.test", "token": kubesim.AdminToken}
				return c
			}
			state, _ := env.mustApply(config("billet_memberlist_secret.old"), terraform.State{})
			env.editOtherSecret(func(s *corev1.Secret) { s.Data = map[string][]byte{"other": []byte("1")} })
			next := config("billet_memberlist_secret.renamed")
			if imports {
				next.Imports = []terraform.Import{{To: "billet_memberlist_secret.renamed", ID: "kube-system"}}
			}
			if _, diags := env.core.Plan(t.Context(), next, state, terraform.Options{}); !diags.HasError("Key in state would be regenerated") {
				t.Errorf("%s, import %v: %s", order, imports, diags)
			}
		}
	}
}

// Every replacement of an authority needs a warning in the plan, even with consent.
func TestAuthority_WarnsOfReplacementWithUnknownRegion(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("ssm_parameter", "prefix", "/fleet")(env.root)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	other := authorityIn("ssm_parameter", "prefix", "/fleet")(t.TempDir())
	f := harness.NewFleet(t)
	mine := f.Local(r.Values["state_dir"].(string))
	// A second host publishes its own authority to the same store.
	dir := other.Values["state_dir"].(string)
	theirs := f.Mint(dir, wirecerttest.Options{})
	other.Values["allow_replacing_published"] = mine
	env.mustCreate(terraform.Config{Resources: []terraform.Resource{other}})
	published := func() string {
		body, _ := env.account.Value(awssim.SSM, "eu-west-1", "/fleet/node-wire-authority")
		document, err := wireshare.DecodeDocument([]byte(body), wirecerttest.Deployment)
		if err != nil {
			t.Fatal(err)
		}
		return document.Authority.Info().Fingerprint
	}
	if published() != theirs {
		t.Fatal("nothing was replaced")
	}
	r.Values["allow_replacing_published"] = theirs
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
	plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	_, applied := env.core.Apply(t.Context(), plan, state)
	if published() == mine && !strings.Contains(diags.String()+applied.String(), "replace") {
		t.Errorf("%s was replaced by %s. The plan said: %s\nThe apply said: %q", theirs, mine, diags, applied.String())
	}
}
