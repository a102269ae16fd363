package scenarios_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// The host now holds an unpublished authority that differs from the accepted authority. Under a new
// address, the resource publishes the host's authority only if it succeeds the accepted authority.
func TestAuthority_RenamePublishesOnlySuccessorOfAccepted(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(t *testing.T, f *harness.Fleet, dir string)
		passes bool
	}{
		"an unrelated authority": {change: func(t *testing.T, f *harness.Fleet, dir string) {
			removeAuthority(t, dir)
			f.Mint(dir, wirecerttest.Options{})
		}},
		"the successor": {passes: true, change: func(_ *testing.T, f *harness.Fleet, dir string) { f.Rotate(dir) }},
	} {
		for order, pick := range orders {
			f, dir, env, r, state := publisher(t)
			env.core.Pick = pick
			c.change(t, f, dir)
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
			r.Address = "billet_wire_authority.renamed"
			_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
				terraform.Options{})
			_, err := os.Stat(f.Store)
			if err != nil && !os.IsNotExist(err) {
				t.Fatal(err)
			}
			if diags.HasError("Accepted authority is missing from this host", "New resource would use a different authority") == c.passes || (err == nil) != c.passes {
				t.Errorf("%s, %s first: published %v, %s", name, order, err == nil, diags)
			}
		}
	}
}

// The create of a replacement has no prior state, but the consent must still apply.
func TestAuthority_ReplacementWithConsentSucceeds(t *testing.T) {
	t.Parallel()
	for _, first := range []bool{false, true} {
		for order, pick := range orders {
			f, dir, env, r, state := publisher(t)
			accepted := f.Local(dir)
			env.core.Pick, r.CreateBeforeDestroy = pick, first
			removeAuthority(t, dir)
			f.Mint(dir, wirecerttest.Options{})
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
			r.Values["allow_replacing_published"] = accepted
			state, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
				terraform.Options{Replace: []string{r.Address}})
			if diags.HasErrors() || len(state.Instances[r.Address].Deposed) > 0 {
				t.Errorf("create first %v, %s first: %s", first, order, diags)
			}
		}
	}
}

// A store holds one authority and a state directory holds one deployment, so the plan can detect
// the conflict before either resource writes.
func TestAuthority_PlanRefusesConflictingResources(t *testing.T) {
	t.Parallel()
	for want, second := range map[string]func(f *harness.Fleet, dir string) terraform.Resource{
		"disagree about the authority in": func(f *harness.Fleet, _ string) terraform.Resource {
			dir := f.Host()
			f.Mint(dir, wirecerttest.Options{})
			return authorityAt("b", dir, f.Store)
		},
		"disagree about the deployment in": func(f *harness.Fleet, dir string) terraform.Resource {
			r := authorityAt("b", dir, f.Store+".b")
			r.Values["deployment"] = strings.Repeat("ab", 16)
			return r
		},
	} {
		f := harness.NewFleet(t)
		dir := f.Host()
		if strings.Contains(want, "authority") {
			f.Mint(dir, wirecerttest.Options{})
		} else if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		env := newEnvironment(t, t.TempDir())
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{authorityAt("a", dir, f.Store), second(f, dir)}})
		_, diags := env.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
		if !strings.Contains(diags.String(), want) {
			t.Errorf("%s: the plan says %s", want, diags)
		}
	}
}

func removeAuthority(t *testing.T, dir string) {
	t.Helper()
	for _, name := range []string{"ca", "authority-created"} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}

// The plan creates resources for both a running controller and an empty standby.
func TestAuthority_PlanSaysEmptyHostAdoptsFromAnotherResource(t *testing.T) {
	t.Parallel()
	env, f := newEnvironment(t, t.TempDir()), harness.NewFleet(t)
	active, standby := f.Host(), filepath.Join(env.root, "standby")
	held := f.Mint(active, wirecerttest.Options{})
	config := terraform.Config{Resources: []terraform.Resource{authorityAt("active", active, f.Store),
		authorityAt("standby", standby, f.Store)}}
	config.Resources[1].DependsOn = []string{"billet_wire_authority.active"}
	_, diags := env.core.Run(t.Context(), env.withProvider(config), terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	if text := diags.String(); strings.Contains(text, "A new authority will be minted") ||
		!strings.Contains(text, "Authority will come from another resource") || f.Local(standby) != held {
		t.Error(text)
	}
}

// A directory that was restored from billet's own files has no deployment-id.
func TestAuthority_RefusesToMintAboveOrBelowExistingStateDir(t *testing.T) {
	t.Parallel()
	env, f := newEnvironment(t, t.TempDir()), harness.NewFleet(t)
	existing := filepath.Join(env.root, "billet", "server")
	f.Mint(existing, wirecerttest.Options{})
	for _, dir := range []string{filepath.Dir(existing), filepath.Join(existing, "next")} {
		_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{
			authorityAt("a", dir, f.Store)}}), terraform.State{}, terraform.Options{})
		if !diags.HasErrors() || !strings.Contains(diags.String(), existing) {
			t.Errorf("%s: %s", dir, diags)
		}
	}
}

// Every update takes the host's lock. Root can take any lock, so the test edits the stored
// observation to say that locking failed.
func TestAuthority_PlanRefusesUpdateWhenHostCannotBeLocked(t *testing.T) {
	t.Parallel()
	_, _, env, r, state := publisher(t)
	notes := map[string][]byte{}
	if err := json.Unmarshal(state.Instances[r.Address].Current.Private, &notes); err != nil {
		t.Fatal(err)
	}
	observation := bytes.Replace(notes["observation"], []byte(`"local":{`), []byte(`"local":{"unlockable":"permission denied",`), 1)
	if bytes.Equal(observation, notes["observation"]) {
		t.Fatalf("this is no observation: %s", observation)
	}
	notes["observation"] = observation
	private, err := json.Marshal(notes)
	if err != nil {
		t.Fatal(err)
	}
	state.Instances[r.Address].Current.Private = private
	for _, policy := range []string{"retain", "delete_published"} {
		r.Values["deletion_policy"] = policy
		_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{SkipRefresh: true})
		if refused := strings.Contains(diags.String(), "Authority cannot be locked"); refused != (policy != "retain") {
			t.Errorf("%s: %s", policy, diags)
		}
	}
}
