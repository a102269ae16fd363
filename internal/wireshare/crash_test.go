//go:build unix

package wireshare_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// crash is an apply that the test interrupts at each of its steps in turn.
type crash struct {
	name string
	// local and published are the authorities before the apply, or nil.
	local, published *wirecert.Authority
	// consent builds the settings from the fingerprints of local and published.
	consent func(local, published string) wireshare.Settings
	// want is the fingerprint that both sides must hold at the end, or "" for a mint.
	want string
	// renames simulates a file system that cannot exchange two names atomically.
	renames bool
}

// crashes covers each path that writes.
func crashes(t *testing.T) []crash {
	t.Helper()
	one := newAuthority(t, wirecerttest.Options{}, nil)
	two := newAuthority(t, wirecerttest.Options{}, nil)
	old, err := wirecerttest.NewPair(wirecerttest.Options{})
	must(t, err)
	successor := newPair(t, wirecerttest.Options{Replaces: old.Fingerprint})
	rotated := whole(t, successor, &old)
	none := func(_, _ string) wireshare.Settings { return wireshare.Settings{} }
	letLocalGo := func(local, _ string) wireshare.Settings {
		return wireshare.Settings{AllowReplacingLocal: local}
	}
	return []crash{
		{"mint", nil, nil, func(_, _ string) wireshare.Settings {
			return wireshare.Settings{MintIfAbsent: true}
		}, "", false},
		{"adopt", nil, one, none, one.Info().Fingerprint, false},
		{"adopt a rotation", nil, rotated, none, rotated.Info().Fingerprint, false},
		{"replace the local one", one, rotated, letLocalGo, rotated.Info().Fingerprint, false},
		{"replace the local one by renames", one, rotated, letLocalGo, rotated.Info().Fingerprint, true},
		{"publish", one, nil, none, one.Info().Fingerprint, false},
		{"replace the published one", one, two, func(_, published string) wireshare.Settings {
			return wireshare.Settings{AllowReplacingPublished: published}
		}, one.Info().Fingerprint, false},
		{"publish a retirement", whole(t, successor, nil), rotated, func(_, _ string) wireshare.Settings {
			return wireshare.Settings{PriorLocalPrevious: old.Fingerprint}
		}, successor.Fingerprint, false},
	}
}

// The test makes each disk operation, on the host and in the file store, fail in four ways: a
// killed process, a full disk, a single failed write and an occupied path. billet must never
// mistake the result for a new installation, unless the host was new before. The next run must
// finish with the lock released, no key lost and a single authority.
func TestPublish_RecoversFromFailureAtAnyStep(t *testing.T) {
	t.Parallel()
	var all atomic.Int64
	t.Run("paths", func(t *testing.T) {
		for _, c := range crashes(t) {
			t.Run(c.name, func(t *testing.T) {
				t.Parallel()
				at := 1
				for failAtStep(t, c, at) {
					if at++; at > 100 {
						t.Fatal("more steps than any path has")
					}
				}
				t.Logf("%d steps, each ended in %d ways", at-1, len(failureModes))
				if at < 6 {
					t.Error("the endings did not reach the writes")
				}
				all.Add(int64(at - 1))
			})
		}
	})
	t.Logf("%d steps in all", all.Load())
}

func TestAdopt_WarnsOfThePreviousAuthorityDespiteFailureAtAnyStep(t *testing.T) {
	t.Parallel()
	old, store := newPair(t, wirecerttest.Options{}), &memory{}
	store.set(encode(t, newAuthority(t, wirecerttest.Options{}, &old)))
	for at := 1; ; at++ {
		dir, steps := t.TempDir(), 0
		failing := safefile.WithStep(t.Context(), func(string) error {
			if steps++; steps == at {
				return fs.ErrPermission
			}
			return nil
		})
		first, failed := wireshare.Adopt(failing, store, dir, wirecerttest.Deployment, wireshare.Command{})
		second, err := wireshare.Adopt(t.Context(), store, dir, wirecerttest.Deployment, wireshare.Command{})
		must(t, err)
		if !slices.ContainsFunc(slices.Concat(first.Decision.Warnings, second.Decision.Warnings), func(w wireshare.Warning) bool {
			return w.Kind == wireshare.WarnPreviousUnchecked && w.Fingerprint == old.Fingerprint
		}) {
			t.Errorf("neither run warned after a failure at step %d: %v", at, failed)
		}
		if steps < at {
			break
		}
	}
}

// failAtStep fails step number at in every failure mode, and reports whether that step exists.
func failAtStep(t *testing.T, c crash, at int) bool {
	t.Helper()
	for how, end := range failureModes {
		dir := t.TempDir()
		h := crashSite{filepath.Join(dir, "state"), filepath.Join(dir, "published"), c.renames}
		settings := prepare(t, c, h)
		keys, before := privateKeys(t, dir), hostsim.Judge(h.stateDir)
		step, clear := end(t, h, settings, at)
		if step == "" {
			return false
		}
		where := fmt.Sprintf("%s at step %d (%s)", how, at, step)
		checkVerdict(t, c, before, hostsim.Judge(h.stateDir), where)
		clear()
		lock, err := wirecert.Lock(t.Context(), h.stateDir, 0)
		if err != nil {
			t.Fatalf("%s: the lock is not free: %v", where, err)
		}
		must(t, lock.Release())
		published := checkSides(t, c, h, where)
		keysKept(t, dir, keys, where)
		publishedKept(t, c, h, where)
		// Observe waits when a write may be in progress, so only some steps are followed by a plan.
		finish(t, c, h, settings, published, how == killed && at%5 == 1, where)
		keysKept(t, dir, keys, where)
		publishedKept(t, c, h, where)
	}
	return true
}

// publishedKept requires that the store or a copy holds what was published, and that no copy is torn.
func publishedKept(t *testing.T, c crash, h crashSite, where string) {
	t.Helper()
	if c.published == nil {
		return
	}
	copies, err := filestore.New(h.path).Copies(t.Context())
	must(t, err)
	kept := false
	for _, path := range append(copies, h.path) {
		kept = onlyPublished(t, path, where).Files().Equal(c.published.Files()) || kept
	}
	if !kept {
		t.Errorf("%s: the published authority is lost", where)
	}
}

// checkVerdict requires that billet would use the old authority, use the new authority, or refuse
// to start.
func checkVerdict(t *testing.T, c crash, before, after hostsim.Verdict, where string) {
	t.Helper()
	switch after.Kind {
	case hostsim.Fresh:
		if before.Kind != hostsim.Fresh {
			t.Errorf("%s: billet would take it for a first day", where)
		}
	case hostsim.Whole:
		if c.want != "" && after.Fingerprint != c.want && after.Fingerprint != before.Fingerprint {
			t.Errorf("%s: billet would present %s", where, after.Fingerprint)
		}
	}
}

// checkSides fails if the host holds an unexpected authority, and returns the published authority.
func checkSides(t *testing.T, c crash, h crashSite, where string) *wirecert.Authority {
	t.Helper()
	state, err := wirecert.Read(h.stateDir, wirecerttest.Deployment)
	if err != nil {
		t.Fatalf("%s: the directory does not read: %v", where, err)
	}
	published := onlyPublished(t, h.path, where)
	wants := map[string]bool{}
	for _, a := range []*wirecert.Authority{c.local, c.published, published} {
		if a != nil {
			wants[a.Info().Fingerprint] = true
		}
	}
	if a := state.Authority; a != nil && !wants[a.Info().Fingerprint] {
		t.Fatalf("%s: a second authority: %s", where, a)
	}
	return published
}

// finish runs the next apply, optionally after a plan, and checks the final state.
func finish(
	t *testing.T, c crash, h crashSite, s wireshare.Settings, published *wirecert.Authority, plan bool,
	where string,
) {
	t.Helper()
	stateDir, store := h.stateDir, filestore.New(h.path)
	request := wireshare.Plan{Settings: s}
	if plan {
		o, err := wireshare.Observe(t.Context(), store, stateDir, wirecerttest.Deployment)
		must(t, err)
		d, err := wireshare.Decide(o, "", s, time.Now())
		if err != nil {
			t.Fatalf("%s: the next plan refuses: %v", where, err)
		}
		request.Reviewed = &wireshare.Reviewed{
			Action: d.Action, Fingerprint: d.Fingerprint, Observation: &o,
		}
	}
	res, err := entryPoint(request)(t.Context(), store, stateDir, wirecerttest.Deployment, request)
	if err != nil {
		t.Fatalf("%s: the next apply fails: %v", where, err)
	}
	want := c.want
	if want == "" && published != nil {
		want = published.Info().Fingerprint // minted before the kill, and in the store
	}
	state, err := wirecert.Read(stateDir, wirecerttest.Deployment)
	must(t, err)
	final := onlyPublished(t, h.path, where)
	if want != "" && res.Fingerprint != want {
		t.Errorf("%s: ended with %s, want %s", where, res.Fingerprint, want)
	}
	if !state.Authority.Files().Equal(final.Files()) {
		t.Errorf("%s: the two sides differ in the end", where)
	}
	for _, temp := range []string{"ca.installing", "authority-created.new"} {
		if _, err := os.Lstat(filepath.Join(stateDir, temp)); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: %s is left in the end", where, temp)
		}
	}
	stale, err := filepath.Glob(h.path + ".billet-*")
	must(t, err)
	if len(stale) > 0 && res.Outcome == wireshare.OutcomePublished {
		t.Errorf("%s: the store's temporary file is left in the end", where)
	}
}

// prepare writes what the two sides hold before the run.
func prepare(t *testing.T, c crash, h crashSite) wireshare.Settings {
	t.Helper()
	var local, published string
	if c.local != nil {
		must(t, wirecerttest.Write(h.stateDir, c.local.Files()))
		must(t, hostsim.MakeIdentity(h.stateDir, wirecerttest.Deployment))
		local = c.local.Info().Fingerprint
	}
	if c.published != nil {
		body, err := wireshare.EncodeDocument(c.published, wirecerttest.Deployment, time.Now())
		must(t, err)
		must(t, os.WriteFile(h.path, body, 0o600))
		published = c.published.Info().Fingerprint
	}
	return c.consent(local, published)
}

// onlyPublished returns what the store holds, which must be nothing or a whole document.
func onlyPublished(t *testing.T, path, where string) *wirecert.Authority {
	t.Helper()
	body, _, err := filestore.New(path).ReadAuthority(t.Context())
	if errors.Is(err, wireshare.ErrNoAuthority) {
		return nil
	}
	if err != nil {
		t.Fatalf("%s: the store does not read: %v", where, err)
	}
	doc, err := wireshare.DecodeDocument(body, wirecerttest.Deployment)
	if err != nil {
		t.Fatalf("%s: a mixed or torn document: %v", where, err)
	}
	return doc.Authority
}
