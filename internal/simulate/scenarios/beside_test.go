package scenarios_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func authorityAt(name, dir, file string, dependsOn ...string) terraform.Resource {
	return terraform.Resource{Address: "billet_wire_authority." + name, Type: "billet_wire_authority",
		DependsOn: dependsOn, Values: map[string]any{
			"deployment": wirecerttest.Deployment, "state_dir": dir,
			"store": map[string]any{"file": map[string]any{"path": file}},
		}}
}

// Of two new objects one finds an authority. The other one takes that, or nothing is done.
func TestANewObjectMakesNoAuthorityBesideOneThatAnotherFinds(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	_, published := f.Publisher()
	const finds = "billet_wire_authority.finds"
	for name, c := range map[string]struct {
		first     bool // the one that finds nothing is planned before the other one
		dependsOn []string
		apart     bool // neither the host nor the store is the same
		refused   bool
	}{
		"planned after":                {false, nil, false, false},
		"planned before":               {true, nil, false, true},
		"planned before, and it waits": {true, []string{finds}, false, false},
		"apart":                        {false, []string{finds}, true, true},
		"apart, and planned before":    {true, nil, true, true},
	} {
		root := t.TempDir()
		w := newTroubled(t, root)
		dir := filepath.Join(root, "state")
		makes := dir
		if c.apart {
			makes = filepath.Join(root, "another")
		}
		both := []terraform.Resource{
			authorityAt("finds", dir, f.Store),
			authorityAt("makes", makes, filepath.Join(root, "elsewhere.json"), c.dependsOn...),
		}
		if c.first {
			slices.Reverse(both)
		}
		config := w.with(terraform.Config{Resources: both})
		_, said := w.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
		if said.HasErrors() != c.refused ||
			c.refused && !strings.Contains(said.String(), "Plan may create two authorities for one deployment") {
			t.Errorf("%s: %s", name, said)
		}
		for _, dir := range []string{dir, makes} {
			if _, err := os.Stat(filepath.Join(dir, "ca")); !os.IsNotExist(err) && f.Local(dir) != published {
				t.Errorf("%s: the host has made %s beside %s", name, f.Local(dir), published)
			}
		}
	}
}

// A root variable is not known when the configuration is validated.
func TestAVariableMayChooseTheStore(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityAt("a", filepath.Join(w.root, "state"), "")
	r.Values["store"] = map[string]any{
		"secrets_manager": terraform.Input{Value: nil},
		"file":            terraform.Input{Value: map[string]any{"path": filepath.Join(w.root, "published.json")}},
	}
	w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["store"] = map[string]any{}
	_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
		terraform.Options{})
	if !strings.Contains(said.String(), "Exactly one store must be set") {
		t.Error(said)
	}
}

// An import that could not look has accepted nothing, and its first apply does.
func TestAnImportWhileTheAccountIsNotKnownIsWholeAfterItsFirstApply(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(w.root)
	w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	config := w.with(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: importID(r)}}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
	state, said := w.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
	w.well(said)
	var shown map[string]tftypes.Value
	if err := state.Instances[r.Address].Current.Value.As(&shown); err != nil {
		t.Fatal(err)
	}
	if shown["id"].IsNull() || shown["fingerprint"].IsNull() {
		t.Errorf("the state has no id: %v", shown)
	}
}

// A new host of a deployment that the state knows, with a store that only apply gets to know.
func TestANewHostMakesNoAuthorityBesideOneOfTheState(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"a", "b"} {
		root := t.TempDir()
		w := newTroubled(t, root)
		old := authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "published.json"))
		state := w.applied(terraform.Config{Resources: []terraform.Resource{old}})
		for unknown, change := range map[string]func(map[string]any){
			"the store": func(values map[string]any) {
				values["store"] = map[string]any{"file": map[string]any{
					"path": terraform.Unknown{Value: filepath.Join(root, "elsewhere.json")}}}
			},
			"the directory": func(values map[string]any) {
				values["state_dir"] = terraform.Unknown{Value: values["state_dir"]}
			},
			"whether it may": func(values map[string]any) {
				values["state_dir"] = terraform.Unknown{Value: values["state_dir"]}
				values["mint_if_absent"] = terraform.Unknown{Value: nil}
			},
		} {
			late := authorityAt("late", filepath.Join(root, "late"), filepath.Join(root, "elsewhere.json"))
			change(late.Values)
			both := []terraform.Resource{old, late}
			if first == "b" {
				slices.Reverse(both)
			}
			_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: both}), state, terraform.Options{})
			if _, err := os.Stat(filepath.Join(root, "late", "ca")); !os.IsNotExist(err) || !said.HasErrors() {
				t.Errorf("%s is not known, %s first: another authority was made: %s", unknown, first, said)
			}
		}
		// At the same store it takes up that of the first.
		late := authorityAt("late", filepath.Join(root, "late"), filepath.Join(root, "published.json"))
		late.Values["state_dir"] = terraform.Unknown{Value: late.Values["state_dir"]}
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{late, old}}), state,
			terraform.Options{})
		w.well(said)
	}
}

// The create of a replacement goes by what the replaced object had accepted, as its plan did. Here the
// authority that it names was retired since, on the host and not in the store.
func TestAReplacementKnowsWhatWasAccepted(t *testing.T) {
	t.Parallel()
	f, dir, w, r, state := publisher(t)
	f.Rotate(dir)
	f.Publish(dir)
	f.Retire(dir)
	state, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
		terraform.Options{Replace: []string{r.Address}})
	if said.HasErrors() || state.Instances[r.Address].Current == nil {
		t.Errorf("it was planned, and then refused: %s", said)
	}
}

// An apply that changes nothing leaves it known that this resource has published.
func TestAnUnknownAccountTakesNothingFromTheDeletionPolicy(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(w.root)
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
	state, said := w.core.Run(t.Context(), config, state, terraform.Options{})
	w.well(said)
	_, said = w.core.Run(t.Context(), w.with(terraform.Config{}), state, terraform.Options{})
	if !strings.Contains(said.String(), "will be deleted") {
		t.Error(said)
	}
}

// The second host of a pair comes into the configuration beside the first, or later.
func TestHostsShareAStoreThatOneOfThemDeletes(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	w := newTroubled(t, root)
	active := authorityAt("active", filepath.Join(root, "active"), filepath.Join(root, "published.json"))
	active.Values["deletion_policy"] = "delete_published"
	standby := authorityAt("standby", filepath.Join(root, "standby"), filepath.Join(root, "published.json"), active.Address)
	standby.Values["mint_if_absent"] = false
	both := terraform.Config{Resources: []terraform.Resource{active, standby}}
	w.applied(both) // in one run

	if err := errors.Join(os.RemoveAll(filepath.Join(root, "active")), os.RemoveAll(filepath.Join(root, "standby")),
		os.Remove(filepath.Join(root, "published.json"))); err != nil {
		t.Fatal(err)
	}
	state := w.applied(terraform.Config{Resources: []terraform.Resource{active}})
	for range 2 {
		_, said := w.core.Run(t.Context(), w.with(both), state, terraform.Options{})
		w.well(said)
		slices.Reverse(both.Resources)
	}
}
