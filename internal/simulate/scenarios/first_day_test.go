package scenarios_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// From the first example (the cluster in the provider block) to examples/fleet (an empty provider block, the
// same cluster in the resource). Nothing changes in the cluster, and the plan fails.
func TestFromOneClusterToTheFleetExample(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	r := secretBlock("")
	r.Values = nil
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	wrote := len(w.cluster.Writes())
	fleet := terraform.Resource{Address: `billet_memberlist_secret.fleet["production"]`, Type: r.Type,
		Values: map[string]any{"kubernetes": map[string]any{
			"config_path": kubeconfigOf(t, "https://cluster.test", troubledToken)}}}
	config := w.with(terraform.Config{Resources: []terraform.Resource{fleet},
		Moved: []terraform.Move{{From: r.Address, To: fleet.Address}}})
	config.Providers[""] = map[string]any{}
	state, said := w.core.Run(t.Context(), config, state, terraform.Options{})
	if said.HasErrors() || len(w.cluster.Writes()) != wrote {
		t.Fatalf("%d writes, %s", len(w.cluster.Writes())-wrote, said)
	}
	plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{})
	if w.well(said); !plan.Empty() {
		t.Errorf("the plan after it is not empty: %s", said)
	}
}
