package life_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// mutationTimeout is how long the scenarios may take to catch a mutation.
const mutationTimeout = time.Minute

// This test runs only if PLANTED is set. It applies each patch in faults/ to a copy of the project,
// where the hand-written scenarios or the fixed seeds must then violate a rule.
func TestMutations_AreAllCaught(t *testing.T) {
	only, ok := os.LookupEnv("PLANTED")
	if !ok {
		t.Skip("builds the provider once for each fault: run make simulate PLANTED=1")
	}
	patches, err := filepath.Glob(filepath.Join("faults", only+"*.patch"))
	if err != nil || len(patches) == 0 {
		t.Fatal("no planted faults", err)
	}
	copied, err := copyProject(t) // one copy for all patches, so that the build cache is reused
	if err != nil {
		t.Fatal(err)
	}
	found := 0
	for _, patch := range patches {
		name := strings.TrimSuffix(filepath.Base(patch), ".patch")
		how, took, err := runMutation(t, copied, patch)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			how = "NOT FOUND"
		} else {
			found++
		}
		fmt.Printf("%-40s %6.1fs  %s\n", name, took.Seconds(), how)
	}
	fmt.Printf("%d of %d planted faults were found\n", found, len(patches))
}

// The mutations are run only occasionally, so every test run checks that the patches still apply.
func TestMutations_StillApply(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	programs.Require(t, "git")
	patches, err := filepath.Glob(filepath.Join("faults", "*.patch"))
	if err != nil || len(patches) < 20 {
		t.Fatalf("%d planted faults, %v", len(patches), err)
	}
	root := filepath.Join("..", "..", "..")
	for _, patch := range patches {
		patch, err := filepath.Abs(patch)
		if err != nil {
			t.Fatal(err)
		}
		if text, err := command(t.Context(), root, "git", "apply", "--check", patch); err != nil {
			t.Errorf("%s: %v: %s", filepath.Base(patch), err, text)
		}
	}
}

var firstFailure = regexp.MustCompile(`(?m)^\s+(?:--- FAIL: TestSimulation_HandWrittenScenariosViolateNoRule/(\S+)|` +
	`simulate_test\.go:\d+: (seed \d+ \D+"[^"]*"))`)

// runMutation applies a patch, and returns what caught the mutation and how long that took. It
// reverts the patch before returning.
func runMutation(t *testing.T, dir, patch string) (how string, took time.Duration, err error) {
	t.Helper()
	patch, err = filepath.Abs(patch)
	if err != nil {
		return "", 0, err
	}
	if text, err := command(t.Context(), dir, "git", "apply", patch); err != nil {
		return "", 0, fmt.Errorf("it no longer applies: %s", text)
	}
	defer func() {
		_, back := command(t.Context(), dir, "git", "apply", "-R", patch)
		err = errors.Join(err, back)
	}()
	content, err := os.ReadFile(patch)
	if err != nil {
		return "", 0, err
	}
	if named := caughtBy.FindStringSubmatch(string(content)); named != nil {
		return runScenarios(t, dir, named[1])
	}
	binary := filepath.Join(dir, "life.test")
	text, err := command(t.Context(), dir, "go", "test", "-c", "-o", binary,
		"./internal/simulate/life")
	if err != nil {
		return "", 0, fmt.Errorf("it no longer compiles: %s", text)
	}
	ctx, cancel := context.WithTimeout(t.Context(), mutationTimeout)
	defer cancel()
	began := time.Now()
	text, err = command(ctx, filepath.Join(dir, "internal", "simulate", "life"), binary,
		"-test.failfast", "-test.run", "TestSimulation_(HandWritten|FixedSeeds)")
	took = time.Since(began)
	match := firstFailure.FindStringSubmatch(text)
	switch {
	case err == nil:
		return "", took, errors.New("every life kept every rule")
	case match == nil:
		return "", took, fmt.Errorf("no life tells of it: %s", text)
	}
	return match[1] + match[2], took, nil
}

const scenariosPackage = "./internal/simulate/scenarios"

// caughtBy matches the first line of a mutation that this package's simulation does not reach. The
// line ends with the pattern of the tests in scenariosPackage that catch the mutation.
var caughtBy = regexp.MustCompile(`^Caught by: ` + regexp.QuoteMeta(scenariosPackage) + ` (\S+)\n`)

var failedTest = regexp.MustCompile(`(?m)^--- FAIL: (\S+)`)

// runScenarios returns the test that the mutation made fail.
func runScenarios(t *testing.T, dir, pattern string) (how string, took time.Duration, err error) {
	t.Helper()
	began := time.Now()
	text, _ := command(t.Context(), dir, "go", "test", "-count=1", "-failfast", "-run", pattern, scenariosPackage)
	match := failedTest.FindStringSubmatch(text)
	if match == nil {
		return "", 0, fmt.Errorf("no test failed: %s", text)
	}
	return match[1], time.Since(began), nil
}

// copyProject copies the tracked Go module files from the working tree to a temporary directory.
func copyProject(t *testing.T) (dir string, err error) {
	t.Helper()
	dir = t.TempDir()
	root, err := filepath.Abs(filepath.Join("..", "..", ".."))
	if err != nil {
		return "", err
	}
	names, err := command(t.Context(), root, "git", "ls-files", "-z", "go.mod", "go.sum", "internal")
	if err != nil {
		return "", err
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(names, "\x00"), "\x00") {
		data, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			return "", err
		}
		to := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
			return "", err
		}
		if err := os.WriteFile(to, data, 0o600); err != nil {
			return "", err
		}
	}
	return dir, nil
}

func command(ctx context.Context, dir, name string, arguments ...string) (string, error) {
	run := exec.CommandContext(ctx, name, arguments...)
	run.Dir = dir
	run.Env = append(os.Environ(), "GOFLAGS=-vet=off")
	text, err := run.CombinedOutput()
	return string(text), err
}
