package scenarios_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// The user goes from the first example (the cluster in the provider block) to examples/fleet (an
// empty provider block, and the same cluster in the resource). The run must succeed without writing
// to the cluster.
func TestSecret_MovesConnectionFromProviderToResource(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	r := secretBlock("")
	r.Values = nil
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	wrote := len(env.cluster.Writes())
	fleet := terraform.Resource{Address: `billet_memberlist_secret.fleet["production"]`, Type: r.Type,
		Values: map[string]any{"kubernetes": map[string]any{
			"config_path": kubeconfigOf(t, "https://cluster.test", providerToken)}}}
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{fleet},
		Moved: []terraform.Move{{From: r.Address, To: fleet.Address}}})
	config.Providers[""] = map[string]any{}
	state, diags := env.core.Run(t.Context(), config, state, terraform.Options{})
	if diags.HasErrors() || len(env.cluster.Writes()) != wrote {
		t.Fatalf("%d writes, %s", len(env.cluster.Writes())-wrote, diags)
	}
	plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	if !plan.Empty() {
		t.Errorf("the plan after it is not empty: %s", diags)
	}
}
