package scenarios_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// testFile is what terraform test runs: a first apply, more runs, and a teardown without a refresh.
type testFile struct {
	kind, policy, order string
	runs                []string
}

// Each run is one edit and an apply. "lose" first deletes the key.
var testRuns = []string{
	"nothing", "update", "second address", "remove", "rename", "taint", "replace", "replace first",
	"lose, nothing", "lose, rename", "lose, taint", "lose, replace first",
}

func TestReusedProvider_DecidesLikeNewProviders(t *testing.T) {
	t.Parallel()
	sequences := [][]string{nil}
	for _, run := range testRuns {
		sequences = append(sequences, []string{run})
	}
	if !testing.Short() { // These first runs leave different records behind.
		for _, first := range []string{"nothing", "second address", "remove", "rename", "taint", "replace first"} {
			sequences = append(sequences, []string{first, "rename"}, []string{first, "lose, rename"})
		}
	}
	for _, file := range []testFile{
		{kind: "secret", policy: "retain"}, {kind: "secret", policy: "delete"},
		{kind: "authority", policy: "retain"}, {kind: "authority", policy: "delete_published"},
	} {
		t.Run(file.kind+" "+file.policy, func(t *testing.T) {
			t.Parallel()
			for file.order = range orders {
				for _, file.runs = range sequences {
					want, _ := file.play(newEnvironment(t, t.TempDir()))
					reused := newEnvironment(t, t.TempDir())
					reused.shareProvider()
					if got, diags := file.play(reused); !slices.Equal(got, want) {
						t.Errorf("%q:\n got %q\nwant %q\n%.200s", file, got, want, diags)
					}
				}
			}
		})
	}
}

// play returns the outcome of each run up to the first failure, and the last run's diagnostics.
func (f testFile) play(env *environment) (outcomes []string, diags terraform.Diagnostics) {
	env.core.Pick, env.core.OrphanOrder = orders[f.order], terraform.RefreshThenPlan
	store, empty := filepath.Join(env.root, "published.json"), env.cluster.Snapshot()
	block := func(number int) terraform.Resource {
		r := secretBlock("")
		if f.kind == "authority" {
			r = authorityAt("a", "", store)
			delete(r.Values, "state_dir")
		}
		r.Address += fmt.Sprint(number)
		r.Values["deletion_policy"] = f.policy
		return r
	}
	var (
		state     terraform.State
		resources []terraform.Resource
		seen      = []string{""} // the keys in order of appearance, because each play has its own keys
	)
	for number, run := range slices.Concat([]string{"nothing"}, f.runs, []string{"teardown"}) {
		run, loses := strings.CutPrefix(run, "lose, ")
		if loses {
			env.cluster.Restore(empty)
			if err := os.RemoveAll(store); err != nil {
				env.t.Fatal(err)
			}
		}
		if len(resources) == 0 {
			resources = append(resources, block(0))
		}
		var options terraform.Options
		switch run {
		case "update":
			resources[0].Values["timeouts"] = map[string]any{"update": fmt.Sprint(10+number, "m")}
		case "second address":
			resources = append(resources, block(number))
		case "remove":
			resources = resources[1:]
		case "rename":
			resources[0] = block(number)
		case "taint":
			state = state.Taint(resources[0].Address)
		case "replace", "replace first":
			resources[0].CreateBeforeDestroy = run == "replace first"
			options.Replace = []string{resources[0].Address}
		case "teardown":
			options.Destroy, options.SkipRefresh = true, true
		}
		state, diags = env.core.Run(env.t.Context(), env.withProvider(terraform.Config{Resources: resources}), state, options)
		key := env.storedKey(store)
		if !slices.Contains(seen, key) {
			seen = append(seen, key)
		}
		outcomes = append(outcomes, fmt.Sprintf("failed=%t key=%d %v",
			diags.HasErrors(), slices.Index(seen, key), slices.Sorted(maps.Keys(state.Instances))))
		if diags.HasErrors() {
			break
		}
	}
	return outcomes, diags
}

// storedKey returns the content of the Secret or else of the file store, or "" if neither exists.
func (env *environment) storedKey(store string) string {
	if secret := env.cluster.Secret("kube-system", keys.DefaultName); secret != nil {
		return string(secret.Data["keys"])
	}
	document, err := os.ReadFile(store)
	if err != nil && !os.IsNotExist(err) {
		env.t.Fatal(err)
	}
	return string(document)
}
