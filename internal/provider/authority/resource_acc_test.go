package authority_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccWireAuthority_RefusesToPublishExpiredAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	expired := f.Mint(dir, wirecerttest.Options{NotBefore: time.Now().Add(-48 * time.Hour), NotAfter: time.Now().Add(-time.Hour)})
	f.Refuses(dir, "", "Refusing to copy an expired authority", expired)
}

func TestAccWireAuthority_WarnsOfTheExpiryUntilTheRetirement(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{NotAfter: time.Now().Add(48 * time.Hour)})
	old, _ := f.Rotate(dir)
	s := harness.NewSession(t, f.Config(dir, "publish_rotations = true"))
	s.Apply(0)
	harness.Wants(t, s.Plan(harness.Empty), "Previous authority expires soon", old, "before that date")
	s.Plan(harness.Empty, "-refresh-only")
	f.Retire(dir)
	harness.WantsNot(t, s.Apply(0), "expires soon")
}

// endsUntouched applies an authority, damages the host or the store, and then calls end, which must
// destroy the resource and change neither the host nor the store.
func endsUntouched(t *testing.T, spoil func(*harness.Fleet, string) error, end func(*harness.Session) string) {
	t.Helper()
	s, f, dir := harness.Published(t, "")
	prepare(t, spoil(f, dir))
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
	harness.Wants(t, end(s), "1 destroyed")
	untouched()
}

// Destroy only removes the resource from state, so it works with a missing directory or store file.
func TestAccWireAuthority_DestroyWorksWithMissingHostOrStore(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(f *harness.Fleet, dir string) error{
		"the directory is gone": func(_ *harness.Fleet, dir string) error { return os.RemoveAll(dir) },
		"the published copy is gone": func(f *harness.Fleet, _ string) error {
			return os.Rename(f.Store, f.Store+".away")
		},
	} {
		t.Run(name, func(t *testing.T) {
			endsUntouched(t, spoil, func(s *harness.Session) string { return s.Apply(0, "-destroy") })
		})
	}
}

// A change of store publishes to the new store and leaves the old store unchanged.
func TestAccWireAuthority_StoreChangeUpdatesInPlace(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "")
	moved := harness.NewFleet(t)
	harness.Wants(t, converge(s, moved.Config(dir, "")), updatesInPlace)
	wantState(s, "outcome", "published")
	for _, path := range []string{f.Store, moved.Store} {
		if _, err := os.Stat(path); err != nil {
			t.Error(err)
		}
	}
}

// With a store that is unknown in the plan, the apply runs the usual checks.
func TestAccWireAuthority_UnknownStoreDefersChecksToApply(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	x := f.Mint(dir, wirecerttest.Options{})
	y := f.Mint(other, wirecerttest.Options{})
	f.Publish(other)
	before := harness.Tree(t, dir, f.Store)
	config := strings.ReplaceAll(f.Config(dir, ""), fmt.Sprintf("%q } }", f.Store), "terraform_data.path.output } }") +
		fmt.Sprintf("\nresource \"terraform_data\" \"path\" { input = %q }\n", f.Store)
	s := harness.NewSession(t, config)
	s.Plan(harness.Changes)
	harness.Wants(t, s.ApplySaved(harness.Refused), "Refusing to choose between two authorities", x, y)
	if got := harness.Tree(t, dir, f.Store); got != before {
		t.Error("the refused apply touched the host or the store")
	}
}

func TestAccWireAuthority_StopsIfPublishedAuthorityChangedAfterPlan(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "")
	x := f.Local(dir)
	s.Configure(f.Config(dir, "publish_rotations = true"))
	harness.Wants(t, s.Plan(harness.Changes), updatesInPlace)
	_, y := f.Publisher()
	harness.Wants(t, s.ApplySaved(harness.Refused), x, y)
	if f.Local(dir) != x {
		t.Error("the host lost its authority")
	}
}

func TestAccWireAuthority_ImportsWithEmptyPlan(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, want := f.Publisher()
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
	s := harness.NewSession(t, "")
	id := "deployment=" + wirecerttest.Deployment + ",state_dir=" + dir + ",file=" + f.Store
	for _, bad := range []string{dir, "deployment=x,state_dir=" + dir + ",file=" + f.Store, strings.Replace(id, "file=/", "file=", 1)} {
		planFails(s, f.Config(dir, "")+importOf(bad), "Invalid import ID", "deployment=ID,state_dir=PATH", "file=PATH")
	}
	wantState(imported(t, f.Config(dir, ""), id), "fingerprint", want)
	untouched()
}

// `terraform destroy` begins with an ordinary plan, so a refusal stops it. Removing the resource
// from the configuration still works, and changes neither the host nor the store.
func TestAccWireAuthority_RemovalFromConfigurationWorksDespiteRefusal(t *testing.T) {
	t.Parallel()
	for name, spoil := range map[string]func(f *harness.Fleet, dir string) error{
		"the store is unreadable": func(f *harness.Fleet, _ string) error { return os.WriteFile(f.Store, []byte("x"), 0o600) },
		"the two sides disagree": func(f *harness.Fleet, dir string) error {
			f.Mint(dir, wirecerttest.Options{})
			return nil
		},
	} {
		t.Run(name, func(t *testing.T) {
			endsUntouched(t, spoil, func(s *harness.Session) string { s.Configure(""); return s.Apply(0) })
		})
	}
}
