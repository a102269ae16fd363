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

// A host has accepted an authority, and holds another one by now, which nobody else knows. Under a new
// address it takes that up only if it replaces the accepted one.
func TestARenamedHostPublishesNoOtherAuthority(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change func(t *testing.T, f *harness.Fleet, dir string)
		passes bool
	}{
		"another one": {change: func(t *testing.T, f *harness.Fleet, dir string) {
			emptied(t, dir)
			f.Mint(dir, wirecerttest.Options{})
		}},
		"its successor": {passes: true, change: func(_ *testing.T, f *harness.Fleet, dir string) { f.Rotate(dir) }},
	} {
		for order, pick := range orders {
			f, dir, w, r, state := publisher(t)
			w.core.Pick = pick
			c.change(t, f, dir)
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
			r.Address = "billet_wire_authority.renamed"
			_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
				terraform.Options{})
			_, err := os.Stat(f.Store)
			if err != nil && !os.IsNotExist(err) {
				t.Fatal(err)
			}
			if said.HasErrors() == c.passes || (err == nil) != c.passes {
				t.Errorf("%s, %s first: published %v, %s", name, order, err == nil, said)
			}
		}
	}
}

// The create of a replacement knows nothing of the object before it, and its consent holds all the same.
func TestAReplacementByConsentEndsWell(t *testing.T) {
	t.Parallel()
	for _, first := range []bool{false, true} {
		for order, pick := range orders {
			f, dir, w, r, state := publisher(t)
			accepted := f.Local(dir)
			w.core.Pick, r.CreateBeforeDestroy = pick, first
			emptied(t, dir)
			f.Mint(dir, wirecerttest.Options{})
			if err := os.Remove(f.Store); err != nil {
				t.Fatal(err)
			}
			r.Values["allow_replacing_published"] = accepted
			state, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
				terraform.Options{Replace: []string{r.Address}})
			if said.HasErrors() || len(state.Instances[r.Address].Deposed) > 0 {
				t.Errorf("create first %v, %s first: %s", first, order, said)
			}
		}
	}
}

// One place has room for one thing, and the plan knows what comes there.
func TestOneOfTwoIsRefusedBeforeTheFirstIsWritten(t *testing.T) {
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
		w := newTroubled(t, t.TempDir())
		config := w.with(terraform.Config{Resources: []terraform.Resource{authorityAt("a", dir, f.Store), second(f, dir)}})
		_, said := w.core.Plan(t.Context(), config, terraform.State{}, terraform.Options{})
		if !strings.Contains(said.String(), want) {
			t.Errorf("%s: the plan says %s", want, said)
		}
	}
}

func emptied(t *testing.T, dir string) {
	t.Helper()
	for _, name := range []string{"ca", "authority-created"} {
		if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
	}
}

// The plan sees a running controller and a standby that is empty, both new to Terraform.
func TestANewHostThatTakesWhatAnotherBringsIsToldSo(t *testing.T) {
	t.Parallel()
	w, f := newTroubled(t, t.TempDir()), harness.NewFleet(t)
	active, standby := f.Host(), filepath.Join(w.root, "standby")
	held := f.Mint(active, wirecerttest.Options{})
	config := terraform.Config{Resources: []terraform.Resource{authorityAt("active", active, f.Store),
		authorityAt("standby", standby, f.Store)}}
	config.Resources[1].DependsOn = []string{"billet_wire_authority.active"}
	_, said := w.core.Run(t.Context(), w.with(config), terraform.State{}, terraform.Options{})
	w.well(said)
	if text := said.String(); strings.Contains(text, "A new authority will be minted") ||
		!strings.Contains(text, "Authority will come from another resource") || f.Local(standby) != held {
		t.Error(text)
	}
}

// A directory that was restored from billet's own files has no deployment-id.
func TestAnAuthorityIsMadeBesideNoLivingOne(t *testing.T) {
	t.Parallel()
	w, f := newTroubled(t, t.TempDir()), harness.NewFleet(t)
	living := filepath.Join(w.root, "billet", "server")
	f.Mint(living, wirecerttest.Options{})
	for _, dir := range []string{filepath.Dir(living), filepath.Join(living, "next")} {
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{
			authorityAt("a", dir, f.Store)}}), terraform.State{}, terraform.Options{})
		if !said.HasErrors() || !strings.Contains(said.String(), living) {
			t.Errorf("%s: %s", dir, said)
		}
	}
}

// The apply takes the lock, whatever it is to change. Root can take any, so the refresh is told of
// one that it could not.
func TestAnUpdateThatCannotLockItsHostIsRefusedInThePlan(t *testing.T) {
	t.Parallel()
	_, _, w, r, state := publisher(t)
	notes := map[string][]byte{}
	if err := json.Unmarshal(state.Instances[r.Address].Current.Private, &notes); err != nil {
		t.Fatal(err)
	}
	seen := bytes.Replace(notes["observation"], []byte(`"local":{`), []byte(`"local":{"unlockable":"permission denied",`), 1)
	if bytes.Equal(seen, notes["observation"]) {
		t.Fatalf("this is no observation: %s", seen)
	}
	notes["observation"] = seen
	private, err := json.Marshal(notes)
	if err != nil {
		t.Fatal(err)
	}
	state.Instances[r.Address].Current.Private = private
	for _, policy := range []string{"retain", "delete_published"} {
		r.Values["deletion_policy"] = policy
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{SkipRefresh: true})
		if refused := strings.Contains(said.String(), "Authority cannot be locked"); refused != (policy != "retain") {
			t.Errorf("%s: %s", policy, said)
		}
	}
}
