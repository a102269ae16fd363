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

// A consent that was there before it was needed has authorised nothing yet.
func TestAConsentCountsUntilItIsUsed(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	other := f.Host()
	foreign := f.Mint(other, wirecerttest.Options{})
	w := newTroubled(t, t.TempDir())
	r := authorityAt("a", dir, f.Store)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["allow_replacing_published"] = foreign
	config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
	state, said := w.core.Run(t.Context(), config, state, terraform.Options{})
	w.well(said)
	f.Publish(other)
	_, said = w.core.Run(t.Context(), config, state, terraform.Options{})
	if said.HasErrors() {
		t.Errorf("its first use is refused: %s", said)
	}
}

// Another deployment begins with a first day, also on the host of one that is over.
func TestAnotherDeploymentOnAnEmptyHostIsANewOne(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	w := newTroubled(t, root)
	r := authorityAt("a", filepath.Join(root, "state"), filepath.Join(root, "published.json"))
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	for _, gone := range []string{"state", "published.json"} {
		if err := os.RemoveAll(filepath.Join(root, gone)); err != nil {
			t.Fatal(err)
		}
	}
	r.Values["deployment"] = strings.Repeat("ab", len(wirecerttest.Deployment)/2)
	_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	w.well(said)
}

// The second one waits for the lock, and finds what the first one has made.
func TestTwoStoresOfOneHostHaveOneAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	root := t.TempDir()
	w := newTroubled(t, root)
	dir, second := filepath.Join(root, "state"), filepath.Join(root, "second.json")
	w.applied(terraform.Config{Resources: []terraform.Resource{
		authorityAt("a", dir, f.Store), authorityAt("b", dir, second)}})
	for _, store := range []string{f.Store, second} {
		if _, err := os.Stat(store); err != nil {
			t.Error(err)
		}
	}
}

// A host of the state brings its authority to the store from which a new one adopts, in one run.
func TestANewHostWaitsForWhatAnotherPublishes(t *testing.T) {
	t.Parallel()
	for _, mints := range []bool{true, false} {
		root := t.TempDir()
		w := newTroubled(t, root)
		old := authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "first.json"))
		state := w.applied(terraform.Config{Resources: []terraform.Resource{old}})
		old = authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "second.json"))
		late := authorityAt("late", filepath.Join(root, "late"), filepath.Join(root, "second.json"), old.Address)
		late.Values["mint_if_absent"] = mints
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{old, late}}), state,
			terraform.Options{})
		w.well(said)
	}
}

// Terraform plans the end of what is in no configuration before it refreshes it.
func TestASecretThatWasMadeAnewIsForgottenInTheEnd(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"deletion_policy": "delete"}), terraform.State{})
	w.remakeOther()
	state, said := w.core.Run(t.Context(), w.with(terraform.Config{}), state, terraform.Options{})
	if !said.HasErrors() {
		t.Error("somebody else's Secret was deleted")
	}
	w.ran(w.with(terraform.Config{}), state)
	if w.other.Secret("kube-system", keys.DefaultName) == nil {
		t.Error("somebody else's Secret is gone")
	}
}

// A promotion that is over asks for nothing, also beside a rotation.
func TestASpentPromotionIsInNoRotationsWay(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("a"), "rotate_when_changed": at("1")}), terraform.State{})
	state, _ = w.ran(w.byFile(path, map[string]any{"keys_wo": wantKeys("b"), "rotate_when_changed": at("2"),
		"keep_previous_key": true}), state)
	promoted := map[string]any{"promote_key": harness.Print("a"), "rotate_when_changed": at("2"), "keep_previous_key": true}
	state, _ = w.ran(w.byFile(path, promoted), state)
	promoted["keep_previous_key"] = false
	state, _ = w.ran(w.byFile(path, promoted), state)
	w.holds("a")
	promoted["rotate_when_changed"], promoted["keys_wo"] = at("3"), wantKeys("c")
	w.ran(w.byFile(path, promoted), state)
	w.holds("c")
}

// A taint, also where the first apply had the default policy.
func TestATaintedSecretIsStillTheOneThatWasCreated(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, nil), terraform.State{})
	state, _ = w.ran(w.byFile(path, nil), state.Taint(byFileAddress))
	state, _ = w.ran(w.byFile(path, map[string]any{"deletion_policy": "delete"}), state)
	w.ran(w.with(terraform.Config{}), state)
	if w.other.Secret("kube-system", keys.DefaultName) != nil {
		t.Error("the Secret stays")
	}
}

// Also for a tainted object that goes to another namespace.
func TestATaintedSecretThatIsRetainedByNowStays(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	w.other.AddNamespace("elsewhere")
	path := kubeconfigOfOther(t)
	state, _ := w.ran(w.byFile(path, map[string]any{"deletion_policy": "delete", "keys_wo": wantKeys("a")}), terraform.State{})
	w.ran(w.byFile(path, map[string]any{"namespace": "elsewhere"}), state.Taint(byFileAddress))
	w.holds("a")
}
