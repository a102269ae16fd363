package scenarios_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// Each step in a fleet's history is allowed on its own. An old authority must still never be
// published in place of the authority that nodes trust.
func TestAuthority_ReadFailuresDoNotLetSupersededAuthorityBePublished(t *testing.T) {
	t.Parallel()
	refresh := terraform.Options{RefreshOnly: true}
	for name, detour := range map[string]func(t *testing.T, f *harness.Fleet, active string, env *environment, r terraform.Resource, state terraform.State) (
		terraform.Resource, terraform.State){
		"the old store is unreadable when the store changes": func(t *testing.T, f *harness.Fleet, active string, env *environment,
			r terraform.Resource, state terraform.State) (terraform.Resource, terraform.State) {
			f.Retire(active)
			f.Rotate(active)
			f.Publish(active)
			state, _ = env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, refresh)
			writeFile(t, f.Store, "{")
			return withFileStore(r, filepath.Join(env.root, "elsewhere.json")), state
		},
		"the host cannot be read while the store is empty": func(t *testing.T, f *harness.Fleet, _ string, env *environment,
			r terraform.Resource, state terraform.State) (terraform.Resource, terraform.State) {
			key := wirecert.Path(r.Values["state_dir"].(string), wirecert.KeyName)
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
			for _, mode := range []os.FileMode{0o644, 0o600} {
				if err := os.Chmod(key, mode); err != nil {
					t.Fatal(err)
				}
				state, _ = env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, refresh)
			}
			return r, state
		},
	} {
		f, active, env, behind, state := follower(t)
		f.Rotate(active)
		f.Publish(active)
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{behind}})
		state, diags := env.core.Run(t.Context(), config, state, refresh)
		env.requireNoErrors(diags)
		behind, state = detour(t, f, active, env, behind, state)
		_, diags = env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{behind}}), state, terraform.Options{})
		if !diags.HasError("Refusing to publish a replaced authority") {
			t.Errorf("%s: the old authority is published: %s", name, diags)
		}
	}
}

// Someone reverts the rotation that this host published, and then the store changes.
func TestAuthority_DoesNotPublishRevertedRotationToNewStore(t *testing.T) {
	t.Parallel()
	for _, empty := range []bool{false, true} {
		f := harness.NewFleet(t)
		dir, _ := f.Publisher()
		env := newEnvironment(t, t.TempDir())
		r := authorityAt("a", dir, f.Store)
		r.Values["publish_rotations"] = true
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
		old, err := os.ReadFile(f.Store)
		if err != nil {
			t.Fatal(err)
		}
		f.Rotate(dir)
		state, _ = env.mustApply(env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state)
		writeFile(t, f.Store, string(old))
		elsewhere := filepath.Join(env.root, "elsewhere.json")
		if !empty {
			writeFile(t, elsewhere, string(old))
		}
		r = withFileStore(r, elsewhere)
		if _, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{}); !diags.HasError("Refusing to publish a replaced authority", "Refusing to replace the published authority") {
			t.Errorf("empty %v: it is published again: %s", empty, diags)
		}
	}
}

// The certificate names the authority that it replaced, even after the host has retired that
// authority.
func TestAuthority_PublishesSuccessorToNewStore(t *testing.T) {
	t.Parallel()
	f, dir, env, r, state := publisher(t)
	f.Rotate(dir)
	f.Retire(dir)
	r = withFileStore(r, filepath.Join(env.root, "elsewhere.json"))
	env.mustApply(env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state)
}

func withFileStore(r terraform.Resource, path string) terraform.Resource {
	r.Values["store"] = map[string]any{"file": map[string]any{"path": path}}
	return r
}

func writeFile(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// The create of a replacement fails, and the next run must still know which consent was spent.
func TestAuthority_FailedReplacementDoesNotMakeUsedConsentValidAgain(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	f := harness.NewFleet(t)
	host := func(name string) (terraform.Resource, string) {
		dir := f.Host()
		r := authorityAt(name, dir, "")
		r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet"}}
		return r, f.Mint(dir, wirecerttest.Options{})
	}
	run := func(r terraform.Resource, state terraform.State, o terraform.Options) (terraform.State, terraform.Diagnostics) {
		return env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, o)
	}
	other, old := host("other")
	_, diags := run(other, terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	r, own := host("a")
	r.Values["allow_replacing_published"] = old
	state, diags := run(r, terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	plan, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
		terraform.Options{Replace: []string{r.Address}})
	env.requireNoErrors(diags)
	reads := 0
	env.refuse(func(c awssim.Call) *awssim.Refusal {
		if reads++; c.Service == awssim.STS || reads < 3 { // the destroy reads the store first
			return nil
		}
		return awssim.Denied(c)
	})
	if state, diags = env.core.Apply(t.Context(), plan, state); !diags.HasError("The published authority cannot be read") || len(state.Instances) == 0 {
		t.Fatalf("%d objects: %s", len(state.Instances), diags)
	}
	env.clearFailures()
	state, diags = run(r, state, terraform.Options{})
	env.requireNoErrors(diags)
	other.Values["allow_replacing_published"] = own
	_, diags = run(other, terraform.State{}, terraform.Options{})
	env.requireNoErrors(diags)
	if _, diags = run(r, state, terraform.Options{}); !strings.Contains(diags.String(), old+"#2") {
		t.Errorf("the consent counts twice: %s", diags)
	}
}

// The host has completed a rotation. Then the ca directory is lost, and the store reverts to a copy
// from the middle of the rotation.
func TestAuthority_RestoringRetiredAuthorityNeedsConsent(t *testing.T) {
	t.Parallel()
	f, dir, env, r, state := publisher(t)
	r.Values["publish_rotations"] = true
	config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
	state, _ = env.mustApply(config, state)
	old, _ := f.Rotate(dir)
	state, _ = env.mustApply(config, state)
	middle, err := os.ReadFile(f.Store)
	if err != nil {
		t.Fatal(err)
	}
	f.Retire(dir)
	state, _ = env.mustApply(config, state)
	writeFile(t, f.Store, string(middle))
	if err := os.RemoveAll(filepath.Join(dir, "ca")); err != nil {
		t.Fatal(err)
	}
	_, diags := env.core.Run(t.Context(), config, state, terraform.Options{})
	if !diags.HasErrors() || !strings.Contains(diags.String(), `allow_replacing_local = "`+old) {
		t.Fatalf("billet presents what %s signs: %s", old, diags)
	}
	r.Values["allow_replacing_local"] = old
	env.mustApply(config, state)
}

// A rotation is reverted, and then the host is restored from a backup that predates the revert.
func TestAuthority_DoesNotRepublishRevertedRotationFromBackup(t *testing.T) {
	t.Parallel()
	for _, empty := range []bool{false, true} {
		f, dir, env, r, state := publisher(t)
		r.Values["publish_rotations"] = true
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
		before, err := os.ReadFile(f.Store)
		if err != nil {
			t.Fatal(err)
		}
		_, next := f.Rotate(dir)
		state, _ = env.mustApply(config, state)
		backup, err := hostsim.Take(dir)
		if err != nil {
			t.Fatal(err)
		}
		writeFile(t, f.Store, string(before))
		f.Retire(dir)
		r.Values["allow_replacing_local"] = next
		state, _ = env.mustApply(config, state)
		delete(r.Values, "allow_replacing_local")
		if err := backup.Restore(dir); err != nil {
			t.Fatal(err)
		}
		if empty {
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
		}
		if _, diags := env.core.Run(t.Context(), config, state, terraform.Options{}); !diags.HasError("Accepted authority is missing from this host", "Refusing to replace the published authority") {
			t.Errorf("empty %v: %s is published again: %s", empty, next, diags)
		}
	}
}
