package scenarios_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// A tainted authority, a rotation that is not published yet, and a store whose path (the same) only apply knows.
func TestATaintedAuthorityAfterARotationIsNotForgotten(t *testing.T) {
	for _, publishes := range []bool{false, true} {
		f := harness.NewFleet(t)
		dir, _ := f.Publisher()
		w := newTroubled(t, t.TempDir())
		r := authorityAt("a", dir, f.Store)
		r.Values["publish_rotations"] = publishes
		state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
		f.Rotate(dir)
		r.Values["store"] = map[string]any{"file": map[string]any{"path": terraform.Unknown{Value: f.Store}}}
		state, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state.Taint(r.Address),
			terraform.Options{})
		if len(said.Faults()) > 0 || state.Instances[r.Address].Current == nil {
			t.Errorf("publish_rotations %v, forgotten %v: %s", publishes, state.Instances[r.Address].Current == nil, said)
		}
	}
}
