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

// What happens to a fleet over months: each step is allowed, and in the end an old authority must not be
// published over one that nodes trust.
func TestAnOldAuthorityComesBackByNoDetour(t *testing.T) {
	t.Parallel()
	refresh := terraform.Options{RefreshOnly: true}
	for name, detour := range map[string]func(t *testing.T, f *harness.Fleet, active string, w *troubled, r terraform.Resource, state terraform.State) (
		terraform.Resource, terraform.State){
		"the old store cannot be read when the new one is named": func(t *testing.T, f *harness.Fleet, active string, w *troubled,
			r terraform.Resource, state terraform.State) (terraform.Resource, terraform.State) {
			f.Retire(active)
			f.Rotate(active)
			f.Publish(active)
			state, _ = w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, refresh)
			written(t, f.Store, "{")
			return storedAt(r, filepath.Join(w.root, "elsewhere.json")), state
		},
		"the host cannot be read while the store is empty": func(t *testing.T, f *harness.Fleet, _ string, w *troubled,
			r terraform.Resource, state terraform.State) (terraform.Resource, terraform.State) {
			key := wirecert.Path(r.Values["state_dir"].(string), wirecert.KeyName)
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
			for _, mode := range []os.FileMode{0o644, 0o600} {
				if err := os.Chmod(key, mode); err != nil {
					t.Fatal(err)
				}
				state, _ = w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, refresh)
			}
			return r, state
		},
	} {
		f, active, w, behind, state := follower(t)
		f.Rotate(active)
		f.Publish(active)
		config := w.with(terraform.Config{Resources: []terraform.Resource{behind}})
		state, said := w.core.Run(t.Context(), config, state, refresh)
		w.well(said)
		behind, state = detour(t, f, active, w, behind, state)
		_, said = w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{behind}}), state, terraform.Options{})
		if !said.HasErrors() {
			t.Errorf("%s: the old authority is published: %s", name, said)
		}
	}
}

// The rotation that this host has published was taken back, and the store moves.
func TestARotationThatWasTakenBackGoesToNoNewStore(t *testing.T) {
	t.Parallel()
	for _, empty := range []bool{false, true} {
		f := harness.NewFleet(t)
		dir, _ := f.Publisher()
		w := newTroubled(t, t.TempDir())
		r := authorityAt("a", dir, f.Store)
		r.Values["publish_rotations"] = true
		state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
		old, err := os.ReadFile(f.Store)
		if err != nil {
			t.Fatal(err)
		}
		f.Rotate(dir)
		state, _ = w.ran(w.with(terraform.Config{Resources: []terraform.Resource{r}}), state)
		written(t, f.Store, string(old))
		elsewhere := filepath.Join(w.root, "elsewhere.json")
		if !empty {
			written(t, elsewhere, string(old))
		}
		r = storedAt(r, elsewhere)
		if _, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{}); !said.HasErrors() {
			t.Errorf("empty %v: it is published again: %s", empty, said)
		}
	}
}

// The certificate says what it has replaced, also when that is retired here.
func TestASuccessorGoesToANewStore(t *testing.T) {
	t.Parallel()
	f, dir, w, r, state := publisher(t)
	f.Rotate(dir)
	f.Retire(dir)
	r = storedAt(r, filepath.Join(w.root, "elsewhere.json"))
	w.ran(w.with(terraform.Config{Resources: []terraform.Resource{r}}), state)
}

func storedAt(r terraform.Resource, path string) terraform.Resource {
	r.Values["store"] = map[string]any{"file": map[string]any{"path": path}}
	return r
}

func written(t *testing.T, path, text string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// The create half of a replacement fails, and the next run knows what was consented to before.
func TestAFailedReplacementForgetsNoSpentConsent(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, t.TempDir())
	f := harness.NewFleet(t)
	host := func(name string) (terraform.Resource, string) {
		dir := f.Host()
		r := authorityAt(name, dir, "")
		r.Values["store"] = map[string]any{"secrets_manager": map[string]any{"secret_id": "fleet"}}
		return r, f.Mint(dir, wirecerttest.Options{})
	}
	run := func(r terraform.Resource, state terraform.State, o terraform.Options) (terraform.State, terraform.Diagnostics) {
		return w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, o)
	}
	other, old := host("other")
	_, said := run(other, terraform.State{}, terraform.Options{})
	w.well(said)
	r, own := host("a")
	r.Values["allow_replacing_published"] = old
	state, said := run(r, terraform.State{}, terraform.Options{})
	w.well(said)
	plan, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
		terraform.Options{Replace: []string{r.Address}})
	w.well(said)
	reads := 0
	w.refuse(func(c awssim.Call) *awssim.Refusal {
		if reads++; c.Service == awssim.STS || reads < 3 { // the destroy half looks first
			return nil
		}
		return awssim.Denied(c)
	})
	if state, said = w.core.Apply(t.Context(), plan, state); !said.HasErrors() || len(state.Instances) == 0 {
		t.Fatalf("%d objects: %s", len(state.Instances), said)
	}
	w.heal()
	state, said = run(r, state, terraform.Options{})
	w.well(said)
	other.Values["allow_replacing_published"] = own
	_, said = run(other, terraform.State{}, terraform.Options{})
	w.well(said)
	if _, said = run(r, state, terraform.Options{}); !strings.Contains(said.String(), old+"#2") {
		t.Errorf("the consent counts twice: %s", said)
	}
}

// The rotation from O is over here. The directory is lost, and the store has gone back to the middle of it.
func TestAnOlderCopyBringsBackNoRetiredAuthority(t *testing.T) {
	t.Parallel()
	f, dir, w, r, state := publisher(t)
	r.Values["publish_rotations"] = true
	config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
	state, _ = w.ran(config, state)
	old, _ := f.Rotate(dir)
	state, _ = w.ran(config, state)
	middle, err := os.ReadFile(f.Store)
	if err != nil {
		t.Fatal(err)
	}
	f.Retire(dir)
	state, _ = w.ran(config, state)
	written(t, f.Store, string(middle))
	if err := os.RemoveAll(filepath.Join(dir, "ca")); err != nil {
		t.Fatal(err)
	}
	_, said := w.core.Run(t.Context(), config, state, terraform.Options{})
	if !said.HasErrors() || !strings.Contains(said.String(), `allow_replacing_local = "`+old) {
		t.Fatalf("billet presents what %s signs: %s", old, said)
	}
	r.Values["allow_replacing_local"] = old
	w.ran(config, state)
}

// A rotation was undone, and then the disk fails: the backup is from before that.
func TestARotationThatWasTakenBackComesBackFromNoBackup(t *testing.T) {
	t.Parallel()
	for _, empty := range []bool{false, true} {
		f, dir, w, r, state := publisher(t)
		r.Values["publish_rotations"] = true
		config := w.with(terraform.Config{Resources: []terraform.Resource{r}})
		before, err := os.ReadFile(f.Store)
		if err != nil {
			t.Fatal(err)
		}
		_, next := f.Rotate(dir)
		state, _ = w.ran(config, state)
		backup, err := hostsim.Take(dir)
		if err != nil {
			t.Fatal(err)
		}
		written(t, f.Store, string(before))
		f.Retire(dir)
		r.Values["allow_replacing_local"] = next
		state, _ = w.ran(config, state)
		delete(r.Values, "allow_replacing_local")
		if err := backup.Restore(dir); err != nil {
			t.Fatal(err)
		}
		if empty {
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
		}
		if _, said := w.core.Run(t.Context(), config, state, terraform.Options{}); !said.HasErrors() {
			t.Errorf("empty %v: %s is published again: %s", empty, next, said)
		}
	}
}
