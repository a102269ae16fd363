//go:build unix

package wireshare_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// crashSite holds the state directory and the store file of one run.
type crashSite struct {
	stateDir, path string
	// renames simulates a file system that cannot exchange two names atomically.
	renames bool
}

// apply runs Publish once, and calls step before every change on disk.
func (h crashSite) apply(ctx context.Context, s wireshare.Settings, step safefile.Step) error {
	stepped := safefile.Step(func(name string) error {
		err := step(name)
		if err == nil && h.renames && name == "exchange ca" {
			return errors.ErrUnsupported
		}
		return err
	})
	_, err := wireshare.Publish(safefile.WithStep(ctx, stepped), filestore.New(h.path), h.stateDir, wirecerttest.Deployment, wireshare.Plan{Settings: s})
	return err
}

// failureMode runs one apply that fails at step number at. It returns the step's name, or "" if
// there is no such step, and a function that removes the injected failure.
type failureMode func(
	t *testing.T, h crashSite, s wireshare.Settings, at int,
) (step string, clear func())

const killed = "killed"

var failureModes = map[string]failureMode{
	killed: runKilled,
	"a full disk": func(t *testing.T, h crashSite, s wireshare.Settings, at int) (string, func()) {
		return runFailing(t, h, s, func(count int) error {
			if count >= at {
				return syscall.ENOSPC
			}
			return nil
		})
	},
	"one failed write": func(t *testing.T, h crashSite, s wireshare.Settings, at int) (string, func()) {
		return runFailing(t, h, s, func(count int) error {
			if count == at {
				return syscall.EIO
			}
			return nil
		})
	},
	"an obstacle": runObstructed,
}

// runFailing fails each step for which fails returns an error.
func runFailing(
	t *testing.T, h crashSite, s wireshare.Settings, fails func(count int) error,
) (step string, clear func()) {
	t.Helper()
	count := 0
	err := h.apply(t.Context(), s, func(name string) error {
		count++
		err := fails(count)
		if err != nil && step == "" {
			step = name
		}
		return err
	})
	if step != "" && err == nil {
		t.Errorf("%s failed, and the apply ended well", step)
	}
	return step, func() {}
}

// runObstructed creates a directory at the path that the step is about to create.
func runObstructed(
	t *testing.T, h crashSite, s wireshare.Settings, at int,
) (step string, clear func()) {
	t.Helper()
	count := 0
	_ = h.apply(t.Context(), s, func(name string) error { // not every obstacle causes an error
		if count++; count != at {
			return nil
		}
		step = name
		path := h.target(name)
		if _, err := os.Lstat(path); path != "" && errors.Is(err, fs.ErrNotExist) {
			must(t, os.MkdirAll(filepath.Join(path, "obstacle"), 0o700))
		}
		return nil
	})
	return step, func() {
		for _, root := range []string{h.stateDir, filepath.Dir(h.path)} {
			for _, depth := range []string{"*", "*/*"} {
				found, err := filepath.Glob(filepath.Join(root, depth, "obstacle"))
				must(t, err)
				for _, one := range found {
					must(t, os.RemoveAll(filepath.Dir(one)))
				}
			}
		}
	}
}

// target returns the path that a step creates, or "".
func (h crashSite) target(step string) string {
	verb, name, _ := strings.Cut(step, " ")
	switch {
	case verb == "rename":
		return h.path
	case verb == "create" && strings.HasPrefix(name, filepath.Base(h.path)):
		return filepath.Join(filepath.Dir(h.path), name)
	case verb == "create" && strings.HasPrefix(name, "ca"):
		return filepath.Join(h.stateDir, "ca.installing", name)
	case verb == "create" || verb == "make" || verb == "name":
		return filepath.Join(h.stateDir, name)
	}
	return ""
}

// runKilled runs one apply in a child process, which kills itself before the step.
func runKilled(
	t *testing.T, h crashSite, s wireshare.Settings, at int,
) (step string, clear func()) {
	t.Helper()
	cmd := programs.Command(t, os.Args[0], "-test.run=^TestChildProcess_KillsItselfDuringPublish$")
	cmd.Env = append(os.Environ(), "BILLET_TEST_CRASH_AT="+strconv.Itoa(at),
		"GORACE=atexit_sleep_ms=0", "BILLET_TEST_STATE_DIR="+h.stateDir, "BILLET_TEST_STORE="+h.path,
		"BILLET_TEST_RENAMES="+strconv.FormatBool(h.renames),
		"BILLET_TEST_MINT="+strconv.FormatBool(s.MintIfAbsent),
		"BILLET_TEST_PRIOR_PREVIOUS="+s.PriorLocalPrevious,
		"BILLET_TEST_ALLOW_LOCAL="+s.AllowReplacingLocal,
		"BILLET_TEST_ALLOW_PUBLISHED="+s.AllowReplacingPublished)
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	err := cmd.Run()
	if err == nil {
		return "", nil
	}
	status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus)
	if !ok || !status.Signaled() || status.Signal() != syscall.SIGKILL {
		t.Fatalf("the child failed by itself: %v\n%s", err, out.String())
	}
	return out.String(), func() {}
}

// TestChildProcess_KillsItselfDuringPublish is the child process of runKilled.
func TestChildProcess_KillsItselfDuringPublish(t *testing.T) {
	at, err := strconv.Atoi(os.Getenv("BILLET_TEST_CRASH_AT"))
	if err != nil {
		t.Skip("runs only as a child process")
	}
	truth := func(variable string) bool {
		value, err := strconv.ParseBool(os.Getenv(variable))
		must(t, err)
		return value
	}
	h := crashSite{os.Getenv("BILLET_TEST_STATE_DIR"), os.Getenv("BILLET_TEST_STORE"),
		truth("BILLET_TEST_RENAMES")}
	count := 0
	must(t, h.apply(context.Background(), wireshare.Settings{
		MintIfAbsent:            truth("BILLET_TEST_MINT"),
		PriorLocalPrevious:      os.Getenv("BILLET_TEST_PRIOR_PREVIOUS"),
		AllowReplacingLocal:     os.Getenv("BILLET_TEST_ALLOW_LOCAL"),
		AllowReplacingPublished: os.Getenv("BILLET_TEST_ALLOW_PUBLISHED"),
	}, func(name string) error {
		if count++; count == at {
			fmt.Print(name)
			must(t, syscall.Kill(os.Getpid(), syscall.SIGKILL))
			select {}
		}
		return nil
	}))
}
