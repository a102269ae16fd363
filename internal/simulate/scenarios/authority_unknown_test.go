package scenarios_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// A data source that is read only at apply gives the secret that it always was. The state has a region,
// as after an import, and the configuration leaves it out.
func TestAStoreThatIsNotKnownAndStaysIsPlannedAsItEndsUp(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(w.root)
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet", "region": "eu-west-1",
		"tags": map[string]any{}}}
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": terraform.Unknown{Value: "fleet"}}}
	w.ran(w.with(terraform.Config{Resources: []terraform.Resource{r}}), state)
}

// The new store is made in the same run, and of another kind: nobody could take it for the old one.
func TestAStoreOfAnotherKindIsTakenWhenItIsThere(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("file", "path", w.root+"/published.json")(w.root)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": terraform.Unknown{Value: "fleet"}}}
	config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
	state, said := w.ran(config, state)
	if len(w.account.Writes()) == 0 || !strings.Contains(said, "Store will change") {
		t.Errorf("nothing is published: %s", said)
	}
	if plan, said := w.core.Plan(t.Context(), config, state, terraform.Options{}); said.HasErrors() {
		t.Errorf("%v: %s", plan, said)
	}
}

// Nothing notes then that nobody has looked, and the apply could not tell another store from the old one.
func TestWithoutARefreshNoAuthorityGoesToAStoreThatNobodyHasSeen(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(w.root)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "us-east-1"}
	wrote := len(w.account.Writes())
	_, said := w.core.Run(t.Context(), config, state, terraform.Options{SkipRefresh: true})
	if !said.HasErrors() || len(w.account.Writes()) != wrote {
		t.Errorf("it is published elsewhere: %s", said)
	}
}
