package life_test

import (
	"context"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/life"
)

// memoryDir returns a directory for scenario files, in memory if possible, because every write is
// synced.
func memoryDir(t *testing.T) string {
	t.Helper()
	parent := "/dev/shm"
	if _, err := os.Stat(parent); err != nil {
		parent = ""
	}
	dir, err := os.MkdirTemp(parent, "lives-")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// runScenario runs one scenario in simulated time. The leak check reports any six characters of a
// key, and those can appear in the output by chance. A scenario that seems to leak a key is
// therefore repeated with new keys, and the last result counts.
func runScenario(t *testing.T, worker *life.Worker, steps []string) (failure *life.Failure, err error) {
	t.Helper()
	for range 4 {
		synctest.Test(t, func(*testing.T) { failure, err = worker.Run(context.Background(), steps) })
		if failure == nil || failure.Rule != life.RuleKeyLeak {
			break
		}
	}
	return failure, err
}

func lines(text string) []string {
	var all []string
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" {
			all = append(all, line)
		}
	}
	return all
}

// orphans matches the steps that remove a resource address from the configuration. Terraform may or
// may not refresh such a resource before planning its destroy, so a script with such a step runs
// once with each value of terraform.OrphanOrder.
var orphans = regexp.MustCompile(`\b[ab] (drop|removed|forget|rename|move|count)\b`)

func TestSimulation_HandWrittenScenariosViolateNoRule(t *testing.T) {
	worker := life.NewWorker(memoryDir(t))
	scripts := maps.Clone(scripts)
	maps.Copy(scripts, boundaryScripts)
	maps.Copy(scripts, unreadScripts)
	for name, script := range maps.Clone(scripts) {
		if orphans.MatchString(script) {
			scripts[name+", refresh first"] = life.RefreshFirst + "\n" + script
		}
	}
	for _, name := range slices.Sorted(maps.Keys(scripts)) {
		t.Run(name, func(t *testing.T) {
			worker.Trace = func(step, text string) {
				if testing.Verbose() {
					t.Log(step + "\n" + text)
				}
			}
			failure, err := runScenario(t, worker, lines(scripts[name]))
			if err != nil {
				t.Fatal(err)
			}
			if failure != nil {
				t.Error(failure)
			}
		})
	}
}
