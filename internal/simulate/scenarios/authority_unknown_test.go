package scenarios_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// A data source that is read at apply returns the same secret as before. The state has a region, as
// after an import, and the configuration omits the region.
func TestAuthority_ApplySucceedsWhenUnknownStoreTurnsOutUnchanged(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(env.root)
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet", "region": "eu-west-1",
		"tags": map[string]any{}}}
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": terraform.Unknown{Value: "fleet"}}}
	env.mustApply(env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state)
}

// The new store is created in the same run. Its type differs, so it cannot be the old store.
func TestAuthority_PublishesToUnknownStoreOfDifferentType(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("file", "path", env.root+"/published.json")(env.root)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": terraform.Unknown{Value: "fleet"}}}
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	state, diags := env.mustApply(config, state)
	if len(env.account.Writes()) == 0 || !strings.Contains(diags, "Store will change") {
		t.Errorf("nothing is published: %s", diags)
	}
	if plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{}); diags.HasErrors() {
		t.Errorf("%v: %s", plan, diags)
	}
}

// Without a refresh, nothing records that the store was not read, and the apply could not
// distinguish a new store from the old store.
func TestAuthority_RefusesUnknownRegionWithoutRefresh(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(env.root)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "us-east-1"}
	wrote := len(env.account.Writes())
	_, diags := env.core.Run(t.Context(), config, state, terraform.Options{SkipRefresh: true})
	if !diags.HasError("Unknown AWS settings require a refreshed plan") || len(env.account.Writes()) != wrote {
		t.Errorf("it is published elsewhere: %s", diags)
	}
}
