package wireshare_test

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// seal makes a directory read-only until the test ends.
func seal(t *testing.T, dir string) {
	t.Helper()
	must(t, os.Chmod(dir, 0o500))
	t.Cleanup(func() { _ = os.Chmod(dir, 0o700) })
}

func TestObserve_WritesNothing(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	a := newAuthority(t, wirecerttest.Options{Replaces: old.Fingerprint}, &old)
	root := t.TempDir()
	dir, path := filepath.Join(root, "state"), filepath.Join(root, "published")
	store := filestore.New(path)
	o, err := wireshare.Observe(t.Context(), store, dir, deployment)
	must(t, err)
	if o.Local.State != wireshare.Absent || o.Published.State != wireshare.Absent {
		t.Errorf("nothing reads as %s and %s", o.Local.State, o.Published.State)
	}
	sameTree(t, nil, tree(t, root))
	must(t, wirecerttest.Write(dir, a.Files()))
	must(t, os.WriteFile(path, encode(t, a), 0o600))
	for _, d := range []string{filepath.Join(dir, "ca"), dir, root} {
		seal(t, d)
	}
	before := tree(t, root)
	o, err = wireshare.Observe(t.Context(), store, dir, deployment)
	must(t, err)
	if o.Local.Info != a.Info() || o.Published.Info != a.Info() {
		t.Error("the two sides are not what is there")
	}
	sameTree(t, before, tree(t, root))
	if _, err := os.Lstat(wirecert.LockPath(dir)); !errors.Is(err, fs.ErrNotExist) {
		t.Error("observing made the lock")
	}
}

// The observation goes into private state, which anybody with the state can read.
func TestObservation_HoldsNoPrivateKey(t *testing.T) {
	old := newPair(t, wirecerttest.Options{})
	a := newAuthority(t, wirecerttest.Options{Replaces: old.Fingerprint}, &old)
	dir, store := install(t, a), &memory{body: encode(t, a)}
	o, err := wireshare.Observe(t.Context(), store, dir, deployment)
	must(t, err)
	text, err := json.Marshal(o)
	must(t, err)
	noContent(t, string(text), a)
	want := string(a.Files()[wirecert.CertificateName]) +
		string(a.Files()[wirecert.PreviousCertificateName])
	if o.Local.Info.TrustBundlePEM != want || o.Published.Info.TrustBundlePEM != want {
		t.Error("the trust bundle is not both certificates")
	}
	if o.Local.Info.Replaces != old.Fingerprint || !o.Local.Marker || o.Published.Marker {
		t.Errorf("claims %q, markers %v and %v", o.Local.Info.Replaces, o.Local.Marker,
			o.Published.Marker)
	}
}

func TestObserve_ReportsUnreadableNotAbsent(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	dir := install(t, a)
	must(t, os.Chmod(wirecert.Path(dir, wirecert.KeyName), 0o644))
	store := filestore.New(filepath.Join(t.TempDir(), "missing", "published"))
	o, err := wireshare.Observe(t.Context(), store, dir, deployment)
	must(t, err)
	if !errors.Is(o.Local.Err(), wirecert.ErrKeyExposed) || o.Local.State != wireshare.Unreadable {
		t.Errorf("the host is %s: %v", o.Local.State, o.Local.Err())
	}
	if !errors.Is(o.Published.Err(), filestore.ErrNoParent) ||
		o.Published.State != wireshare.Unreadable {
		t.Errorf("the store is %s: %v", o.Published.State, o.Published.Err())
	}
	text, err := json.Marshal(o)
	must(t, err)
	var back wireshare.Observation
	must(t, json.Unmarshal(text, &back))
	if back.Local.Err() == nil || back.Local.Err().Error() != o.Local.Err().Error() {
		t.Errorf("after JSON the reason is %v", back.Local.Err())
	}
}

func TestObserve_FailsWhenCancelled(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	dir, store := t.TempDir(), &memory{}
	_, err := wireshare.Observe(ctx, store, dir, deployment)
	_, errLocal := wireshare.ObserveLocal(ctx, dir, deployment)
	_, errPublished := wireshare.ObservePublished(ctx, store, deployment)
	for _, err := range []error{err, errLocal, errPublished} {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("error %v", err)
		}
	}
	if _, err := wireshare.Observe(t.Context(), store, dir, "x"); !errors.Is(err,
		wirecert.ErrDeployment) {
		t.Errorf("an impossible deployment: %v", err)
	}
}

// Stores bill and throttle by the call.
func TestObserve_ReadsStoreOnce(t *testing.T) {
	a := newAuthority(t, wirecerttest.Options{}, nil)
	store := &memory{body: encode(t, a)}
	_, err := wireshare.Observe(t.Context(), store, install(t, a), deployment)
	must(t, err)
	if store.reads != 1 || store.puts != 0 {
		t.Errorf("%d reads, %d puts", store.reads, store.puts)
	}
	side, err := wireshare.ObservePublished(t.Context(), store, deployment)
	must(t, err)
	if side.Info != a.Info() || !side.PublishedAt.Equal(
		time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)) {
		t.Errorf("published %+v", side)
	}
}

// While another goroutine rotates and retires, an observation never mixes files of two generations.
func TestObserve_IsConsistentDuringConcurrentRotations(t *testing.T) {
	t.Parallel()
	store := &memory{body: encode(t, newAuthority(t, wirecerttest.Options{}, nil))}
	wirecerttest.ObserveDuringRotations(t, func(dir string) (wirecert.Info, error) {
		o, err := wireshare.Observe(t.Context(), store, dir, deployment)
		must(t, err)
		return o.Local.Info, o.Local.Err()
	})
}
