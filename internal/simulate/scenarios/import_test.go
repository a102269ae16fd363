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

// An import knows no configuration, and so nothing of a cluster that only the resource names.
// It read the provider's, whose key the next plan took for one that had been rotated.
func TestAnImportTakesTheSecretOfTheResourcesOwnCluster(t *testing.T) {
	t.Parallel()
	for name, providers := range map[string]bool{"the provider has another": true, "it has none": false} {
		t.Run(name, func(t *testing.T) {
			w := newTroubled(t, "")
			there := secretBlock("")
			there.Values = map[string]any{"kubernetes": map[string]any{
				"host": "https://other.test", "token": kubesim.AdminToken,
			}}
			config := w.with(terraform.Config{Resources: []terraform.Resource{there}})
			w.applied(terraform.Config{Resources: []terraform.Resource{secretBlock("")}}) // in the provider's
			if !providers {
				config.Providers[""] = map[string]any{}
			}
			config.Imports = []terraform.Import{{To: there.Address, ID: "kube-system"}}
			_, said := w.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
			refusal := "No key to import"
			if providers { // the import has accepted a key there
				refusal = "Imported key is missing"
			}
			if !strings.Contains(said.String(), refusal) || len(w.other.Writes()) > 0 {
				t.Errorf("an import made a key: %s", said)
			}

			plain := config
			plain.Imports = nil
			_, said = w.core.Run(t.Context(), plain, terraform.State{}, terraform.Options{})
			w.well(said)
			wrote := len(w.other.Writes())
			state, said := w.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
			w.well(said)
			if strings.Contains(said.String(), "different key") || len(w.other.Writes()) != wrote {
				t.Errorf("%d writes: %s", len(w.other.Writes())-wrote, said)
			}
			held, err := keys.ParseKeys(w.other.Secret("kube-system", keys.DefaultName).Data["keys"])
			if err != nil {
				t.Fatal(err)
			}
			got := state.Instances[there.Address].Current.Value.String()
			if !strings.Contains(got, keys.Fingerprint(held[0])) {
				t.Errorf("%s is not in the state: %s", keys.Fingerprint(held[0]), got)
			}
			plan, said := w.core.Plan(t.Context(), plain, state, terraform.Options{})
			if w.well(said); !plan.Empty() {
				t.Errorf("the plan after it is not empty: %s", said)
			}
		})
	}
}

// The apply could look, and refused: a retry is no first day.
func TestAnImportOfALostSecretStaysRefused(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	r := secretBlock("")
	r.Values = nil
	config := w.with(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: "kube-system/" + keys.DefaultName}}})
	unknown := w.with(config)
	unknown.Providers[""]["kubernetes"] = map[string]any{
		"host": terraform.Unknown{Value: "https://cluster.test"}, "token": troubledToken}
	state, said := w.core.Run(t.Context(), unknown, terraform.State{}, terraform.Options{})
	if !said.HasErrors() {
		t.Fatal("a key was made")
	}
	if _, said = w.core.Run(t.Context(), config, state, terraform.Options{}); !said.HasErrors() || len(w.cluster.Writes()) != 0 {
		t.Errorf("a key was made in the second run: %s", said)
	}
}

// A host that is new to billet, while a rotation is under way elsewhere: it never had the old authority.
func TestAnImportOntoAnEmptyHostAdoptsInTheMiddleOfARotation(t *testing.T) {
	t.Parallel()
	w, f := newTroubled(t, t.TempDir()), harness.NewFleet(t)
	active, _ := f.Publisher()
	_, held := f.Rotate(active)
	f.Publish(active)
	dir := filepath.Join(w.root, "new")
	r := authorityAt("a", dir, f.Store)
	config := w.with(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: importID(r)}}})
	w.ran(config, terraform.State{})
	if f.Local(dir) != held {
		t.Errorf("it holds %q", f.Local(dir))
	}
}
