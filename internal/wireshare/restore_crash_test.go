//go:build unix

package wireshare_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

func TestRestore_FinishesAfterAKillOrAFailureAtAnyStep(t *testing.T) {
	t.Parallel()
	keys := newKeyring(t)
	for name, test := range map[string]struct {
		host, store, target string
		change              func(*outage)
		// replacesCA means that the host has a directory ca/ to exchange.
		replacesCA bool
	}{
		"each side has one key": {host: "OLD", store: "NEW", target: overlap, replacesCA: true},
		"both are damaged":      {host: damagedSide, store: damagedSide, target: "OLD", replacesCA: true},
		"no marker and no ID": {host: "OLD", store: overlap, target: overlap, replacesCA: true, change: func(o *outage) {
			o.remove("state/authority-created")
			o.remove("state/deployment-id")
		}},
		"the only key is staged": {host: "NEW", store: "OLD", target: "NEW", change: func(o *outage) {
			must(o.t, os.Rename(o.path("state/ca"), o.path("state/ca.installing")))
		}},
		"an empty host": {host: emptySide, store: overlap, target: "OLD"},
	} {
		for _, exchange := range map[bool][]error{false: {nil}, true: {nil, errors.ErrUnsupported}}[test.replacesCA] {
			t.Run(fmt.Sprintf("%s/exchange fails with %v", name, exchange), func(t *testing.T) {
				t.Parallel()
				start := newOutage(t, keys, test.host, test.store, test.target)
				if test.change != nil {
					test.change(start)
				}
				start.consent()
				at := 1
				for start.interruptAt(at, exchange) {
					at++
				}
				if at < 10 {
					t.Errorf("only %d steps were reached", at-1)
				}
			})
		}
	}
}

// interruptAt fails step number at in a copy of the outage, and reports whether that step exists. A kill
// runs no cleanup, so a second copy, made just before the step, is what a kill leaves.
func (o *outage) interruptAt(at int, exchange error) bool {
	failed, killed := *o, *o
	failed.root, killed.root = o.t.TempDir(), o.t.TempDir()
	must(o.t, copyTree(o.root, failed.root))
	count, step := 0, ""
	_, err := failed.restore(safefile.WithStep(o.t.Context(), func(name string) error {
		if count++; count == at {
			step = name
			if copyTree(failed.root, killed.root) != nil {
				o.t.Errorf("the files before %q cannot be copied", name)
			}
			return syscall.EIO
		}
		if name == "exchange ca" {
			return exchange
		}
		return nil
	}))
	if step == "" {
		must(o.t, err)
		return false
	}
	if !errors.Is(err, syscall.EIO) {
		o.t.Errorf("%q failed, and restore returned %v", step, err)
	}
	before, wasFresh := o.contents(), hostsim.Judge(o.dir()).Kind == hostsim.Fresh
	for how, left := range map[string]outage{"a failure": failed, "a kill": killed} {
		// On a host that was empty, billet can mint until the marker exists, which is before any key.
		if hostsim.Judge(left.dir()).Kind == hostsim.Fresh && (!wasFresh || len(privateKeys(o.t, left.dir())) > 0) {
			o.t.Error("billet would mint")
		}
		left.wantKept(before)
		left.succeeds()
		if o.t.Failed() {
			o.t.Fatalf("after %s at step %d, %q", how, at, step)
		}
	}
	return true
}

// copyTree keeps the modes and the times, unlike os.CopyFS.
func copyTree(source, destination string) error {
	return filepath.Walk(source, func(path string, info fs.FileInfo, err error) error {
		if err != nil {
			return err
		}
		copied := destination + strings.TrimPrefix(path, source)
		if info.IsDir() {
			return errors.Join(os.MkdirAll(copied, info.Mode().Perm()), os.Chmod(copied, info.Mode().Perm()))
		}
		data, err := os.ReadFile(path)
		return errors.Join(err, os.WriteFile(copied, data, info.Mode().Perm()), os.Chtimes(copied, info.ModTime(), info.ModTime()))
	})
}
