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

// One of two new resources finds an authority. The second resource must use that authority, or the
// plan must fail.
func TestAuthority_NeverMintsWhenAnotherNewResourceFindsAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	_, published := f.Publisher()
	const finds = "billet_wire_authority.finds"
	for name, c := range map[string]struct {
		first     bool // the resource that finds no authority is planned first
		dependsOn []string
		apart     bool // the resources share neither a host nor a store
		refused   bool
	}{
		"planned after":                {false, nil, false, false},
		"planned before":               {true, nil, false, true},
		"planned before, and it waits": {true, []string{finds}, false, false},
		"apart":                        {false, []string{finds}, true, true},
		"apart, and planned before":    {true, nil, true, true},
	} {
		root := t.TempDir()
		env := newEnvironment(t, root)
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
		config := env.withProvider(terraform.Config{Resources: both})
		_, diags := env.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
		if diags.HasErrors() != c.refused ||
			c.refused && !strings.Contains(diags.String(), "Plan may create two authorities for one deployment") {
			t.Errorf("%s: %s", name, diags)
		}
		for _, dir := range []string{dir, makes} {
			if _, err := os.Stat(filepath.Join(dir, "ca")); !os.IsNotExist(err) && f.Local(dir) != published {
				t.Errorf("%s: the host has made %s beside %s", name, f.Local(dir), published)
			}
		}
	}
}

// A root variable is unknown when the configuration is validated.
func TestAuthority_StoreTypeMayComeFromVariable(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityAt("a", filepath.Join(env.root, "state"), "")
	r.Values["store"] = map[string]any{
		"secrets_manager": terraform.Input{Value: nil},
		"file":            terraform.Input{Value: map[string]any{"path": filepath.Join(env.root, "published.json")}},
	}
	env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	r.Values["store"] = map[string]any{}
	_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
		terraform.Options{})
	if !strings.Contains(diags.String(), "Exactly one store must be set") {
		t.Error(diags)
	}
}

// An import that cannot read the store accepts no authority, so the first apply must accept the
// authority.
func TestAuthority_ImportWithUnknownRegionCompletesAtApply(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(env.root)
	env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r},
		Imports: []terraform.Import{{To: r.Address, ID: importID(r)}}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
	state, diags := env.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	var shown map[string]tftypes.Value
	if err := state.Instances[r.Address].Current.Value.As(&shown); err != nil {
		t.Fatal(err)
	}
	if shown["id"].IsNull() || shown["fingerprint"].IsNull() {
		t.Errorf("the state has no id: %v", shown)
	}
}

// A new host joins a deployment that is in the state, with arguments that are unknown until apply.
func TestAuthority_NewHostWithUnknownArgumentsMintsNoSecondAuthority(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"a", "b"} {
		root := t.TempDir()
		env := newEnvironment(t, root)
		old := authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "published.json"))
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{old}})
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
			_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: both}), state, terraform.Options{})
			if _, err := os.Stat(filepath.Join(root, "late", "ca")); !os.IsNotExist(err) || !diags.HasError("Plan may create two authorities for one deployment") {
				t.Errorf("%s is not known, %s first: another authority was made: %s", unknown, first, diags)
			}
		}
		// With the same store, the new host adopts the first host's authority.
		late := authorityAt("late", filepath.Join(root, "late"), filepath.Join(root, "published.json"))
		late.Values["state_dir"] = terraform.Unknown{Value: late.Values["state_dir"]}
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{late, old}}), state,
			terraform.Options{})
		env.requireNoErrors(diags)
	}
}

// The create of a replacement uses the old instance's accepted authority, as its plan did. Here
// that authority has since been retired on the host, but not in the store.
func TestAuthority_ReplacementInheritsAcceptedAuthority(t *testing.T) {
	t.Parallel()
	f, dir, env, r, state := publisher(t)
	f.Rotate(dir)
	f.Publish(dir)
	f.Retire(dir)
	state, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
		terraform.Options{Replace: []string{r.Address}})
	if diags.HasErrors() || state.Instances[r.Address].Current == nil {
		t.Errorf("it was planned, and then refused: %s", diags)
	}
}

// An apply that changes nothing must keep the record that this resource published the authority.
func TestAuthority_UnknownRegionPreservesDeletionPolicy(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	r := authorityIn("secrets_manager", "secret_id", "fleet")(env.root)
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	config.Providers[""]["aws"].(map[string]any)["region"] = terraform.Unknown{Value: "eu-west-1"}
	state, diags := env.core.Run(t.Context(), config, state, terraform.Options{})
	env.requireNoErrors(diags)
	_, diags = env.core.Run(t.Context(), env.withProvider(terraform.Config{}), state, terraform.Options{})
	if !strings.Contains(diags.String(), "will be deleted") {
		t.Error(diags)
	}
}

// The second host of a pair is added together with the first host, or in a later run.
func TestAuthority_HostsMayShareStoreWithDeletePublished(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	env := newEnvironment(t, root)
	active := authorityAt("active", filepath.Join(root, "active"), filepath.Join(root, "published.json"))
	active.Values["deletion_policy"] = "delete_published"
	standby := authorityAt("standby", filepath.Join(root, "standby"), filepath.Join(root, "published.json"), active.Address)
	standby.Values["mint_if_absent"] = false
	both := terraform.Config{Resources: []terraform.Resource{active, standby}}
	env.mustCreate(both) // in one run

	if err := errors.Join(os.RemoveAll(filepath.Join(root, "active")), os.RemoveAll(filepath.Join(root, "standby")),
		os.Remove(filepath.Join(root, "published.json"))); err != nil {
		t.Fatal(err)
	}
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{active}})
	for range 2 {
		_, diags := env.core.Run(t.Context(), env.withProvider(both), state, terraform.Options{})
		env.requireNoErrors(diags)
		slices.Reverse(both.Resources)
	}
}

// In one run, an existing host publishes to a new store, and a new host adopts from that store.
func TestAuthority_NewHostAdoptsAuthorityPublishedInSameRun(t *testing.T) {
	t.Parallel()
	for _, mints := range []bool{true, false} {
		root := t.TempDir()
		env := newEnvironment(t, root)
		old := authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "first.json"))
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{old}})
		old = authorityAt("old", filepath.Join(root, "old"), filepath.Join(root, "second.json"))
		late := authorityAt("late", filepath.Join(root, "late"), filepath.Join(root, "second.json"), old.Address)
		late.Values["mint_if_absent"] = mints
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{old, late}}), state,
			terraform.Options{})
		env.requireNoErrors(diags)
	}
}
