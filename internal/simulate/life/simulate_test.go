package life_test

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/life"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
)

// fixedSeeds is the number of seeds that every test run covers.
const fixedSeeds = 140

// outcome is the result of a seed's scenario. An empty rule means that no rule was violated.
type outcome struct {
	seed  uint64
	rule  string
	steps []string
	err   error
}

func (o outcome) String() string {
	text := fmt.Sprintf("seed %d breaks the rule %q:\n", o.seed, o.rule)
	for _, one := range o.steps {
		text += "    " + one + "\n"
	}
	return text
}

// runSeed runs the scenario for a seed.
func runSeed(t *testing.T, worker *life.Worker, seed uint64) outcome {
	t.Helper()
	o := outcome{seed: seed, steps: life.Steps(seed)}
	failure, err := runScenario(t, worker, o.steps)
	if err != nil {
		o.err = fmt.Errorf("seed %d: %w", seed, err)
	} else if failure != nil {
		o.rule, o.steps = failure.Rule, o.steps[:failure.Step+1]
	}
	return o
}

// shorten reduces the steps to those that are needed to violate the same rule.
func (o *outcome) shorten(t *testing.T, worker *life.Worker) {
	t.Helper()
	o.steps = life.Shrink(o.steps, 120, func(some []string) bool {
		found, err := runScenario(t, worker, some)
		return err == nil && found != nil && found.Rule == o.rule
	})
}

// runSeeds runs consecutive seeds on every CPU core, until the callback more returns false. It
// passes every outcome to the callback each, one outcome at a time.
func runSeeds(
	t *testing.T, from uint64, more func(seed uint64) bool, each func(*life.Worker, outcome),
) (tally network.Tally, stuck map[string]int) {
	t.Helper()
	defer debug.SetGCPercent(debug.SetGCPercent(600)) // most of a scenario's allocations are short-lived
	var (
		next atomic.Uint64 // the last seed handed out
		mu   sync.Mutex
	)
	tally = network.Tally{Requests: map[string]int{}, Faults: map[string]int{}}
	stuck = map[string]int{}
	next.Store(from - 1)
	t.Run("scenarios", func(t *testing.T) {
		for range 2 * runtime.GOMAXPROCS(0) { // a scenario sometimes waits for the disk
			t.Run("worker", func(t *testing.T) {
				t.Parallel()
				worker := life.NewWorker(memoryDir(t))
				for seed := next.Add(1); more(seed); seed = next.Add(1) {
					o := runSeed(t, worker, seed)
					mu.Lock()
					each(worker, o)
					mu.Unlock()
				}
				mu.Lock()
				defer mu.Unlock()
				tally.Add(worker.Tally)
				for refusal, n := range worker.Stuck {
					stuck[refusal] += n
				}
			})
		}
	})
	return tally, stuck
}

func TestSimulation_FixedSeedsViolateNoRule(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many random scenarios: run without -short")
	}
	runSeeds(t, 1, func(seed uint64) bool { return seed <= fixedSeeds }, func(_ *life.Worker, o outcome) {
		switch {
		case o.err != nil:
			t.Error(o.err)
		case o.rule != "":
			t.Error(o)
		}
	})
}

// `make simulate` runs this test. It starts at the seed FROM, or at a random seed, and runs for
// SECONDS or until it is interrupted.
func TestSimulation_RandomSeedsViolateNoRule(t *testing.T) {
	text, ok := os.LookupEnv("SECONDS")
	if !ok {
		t.Skip("SECONDS is not set: run make simulate")
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	defer stop()
	if seconds, err := strconv.Atoi(text); err == nil && seconds > 0 {
		limited, cancel := context.WithTimeout(ctx, time.Duration(seconds)*time.Second)
		defer cancel()
		ctx = limited
	}
	from, err := strconv.ParseUint(os.Getenv("FROM"), 10, 64)
	if err != nil {
		from = uint64(rand.Uint32())
	}
	began, scenarios, found := time.Now(), 0, map[string]int{}
	tally, stuck := runSeeds(t, from, func(uint64) bool { return ctx.Err() == nil },
		func(worker *life.Worker, o outcome) {
			scenarios++
			if o.err != nil {
				t.Error(o.err)
			}
			if o.rule == "" {
				return
			}
			if found[o.rule]++; found[o.rule] <= 5 { // further violations probably have the same cause
				o.shorten(t, worker)
				fmt.Print(o)
			}
		})
	elapsed := time.Since(began)
	fmt.Printf("%d lives from seed %d on in %s, %.1f a second\n", scenarios, from,
		elapsed.Round(time.Second), float64(scenarios)/elapsed.Seconds())
	table("rules broken", found)
	table("requests", tally.Requests)
	table("faults", tally.Faults)
	table("ended with a refusal that a person has to mend by other means", stuck)
	if len(found) > 0 {
		t.Fail()
	}
}

func table(title string, counts map[string]int) {
	fmt.Println(title)
	for _, name := range slices.Sorted(maps.Keys(counts)) {
		fmt.Printf("%10d  %s\n", counts[name], name)
	}
}

// This test replays the scenario for SEED, or the steps in STEPS (one per line), and prints
// Terraform's diagnostics.
func TestSimulation_ReplaysSeedOrSteps(t *testing.T) {
	steps := lines(os.Getenv("STEPS"))
	if os.Getenv("SEED") == "" && len(steps) == 0 {
		t.Skip("set SEED or STEPS to replay a scenario")
	}
	if text, ok := os.LookupEnv("SEED"); ok {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		steps = life.Steps(seed)
	}
	worker := life.NewWorker(memoryDir(t))
	worker.Trace = func(step, text string) { fmt.Printf("%s\n%s", step, text) }
	failure, err := runScenario(t, worker, steps)
	if err != nil {
		t.Fatal(err)
	}
	if failure != nil {
		t.Error(failure)
	}
}
