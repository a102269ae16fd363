package scenarios_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// An import receives no configuration, so it cannot know a cluster that only the resource names.
// The next plan must not mistake the key from the provider's cluster for a key that was rotated.
func TestSecret_ImportUsesResourceCluster(t *testing.T) {
	t.Parallel()
	for name, providers := range map[string]bool{"provider with a different cluster": true, "provider without a cluster": false} {
		t.Run(name, func(t *testing.T) {
			env := newEnvironment(t, "")
			there := secretBlock("")
			there.Values = map[string]any{"kubernetes": map[string]any{
				"host": "https://other.test", "token": kubesim.AdminToken,
			}}
			config := env.withProvider(terraform.Config{Resources: []terraform.Resource{there}})
			env.mustCreate(terraform.Config{Resources: []terraform.Resource{secretBlock("")}}) // in the provider's cluster
			if !providers {
				config.Providers[""] = map[string]any{}
			}
			config.Imports = []terraform.Import{{To: there.Address, ID: "kube-system"}}
			_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
			refusal := "No key to import"
			if providers { // the import has accepted the key in the provider's cluster
				refusal = "Imported key is missing"
			}
			if !strings.Contains(diags.String(), refusal) || len(env.other.Writes()) > 0 {
				t.Errorf("an import made a key: %s", diags)
			}

			plain := config
			plain.Imports = nil
			_, diags = env.core.Run(t.Context(), plain, terraform.State{}, terraform.Options{})
			env.requireNoErrors(diags)
			wrote := len(env.other.Writes())
			state, diags := env.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
			env.requireNoErrors(diags)
			if strings.Contains(diags.String(), "different key") || len(env.other.Writes()) != wrote {
				t.Errorf("%d writes: %s", len(env.other.Writes())-wrote, diags)
			}
			held, err := keys.ParseKeys(env.other.Secret("kube-system", keys.DefaultName).Data["keys"])
			if err != nil {
				t.Fatal(err)
			}
			got := state.Instances[there.Address].Current.Value.String()
			if !strings.Contains(got, keys.Fingerprint(held[0])) {
				t.Errorf("%s is not in the state: %s", keys.Fingerprint(held[0]), got)
			}
			plan, diags := env.core.Plan(t.Context(), plain, state, terraform.Options{})
			env.requireNoErrors(diags)
			if !plan.Empty() {
				t.Errorf("the plan after it is not empty: %s", diags)
			}
		})
	}
}

// The first apply finds no Secret and refuses. A retry must not treat the import as a first create.
func TestSecret_ImportOfMissingSecretStaysRefused(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	r := secretBlock("")
	r.Values = nil
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: "kube-system/" + keys.DefaultName}}})
	unknown := env.withProvider(config)
	unknown.Providers[""]["kubernetes"] = map[string]any{
		"host": terraform.Unknown{Value: "https://cluster.test"}, "token": providerToken}
	state, diags := env.core.Run(t.Context(), unknown, terraform.State{}, terraform.Options{})
	if !diags.HasError("Moved or imported Secret has no key") {
		t.Fatal("a key was made")
	}
	if _, diags = env.core.Run(t.Context(), config, state, terraform.Options{}); !diags.HasError("Moved or imported Secret has no key") || len(env.cluster.Writes()) != 0 {
		t.Errorf("a key was made in the second run: %s", diags)
	}
}

// A host joins while a rotation is in progress elsewhere, so the host never had the old authority.
func TestAuthority_ImportOntoEmptyHostAdoptsDuringRotation(t *testing.T) {
	t.Parallel()
	env, f := newEnvironment(t, t.TempDir()), harness.NewFleet(t)
	active, _ := f.Publisher()
	_, held := f.Rotate(active)
	f.Publish(active)
	dir := filepath.Join(env.root, "new")
	r := authorityAt("a", dir, f.Store)
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: importID(r)}}})
	env.mustApply(config, terraform.State{})
	if f.Local(dir) != held {
		t.Errorf("it holds %q", f.Local(dir))
	}
}
