//go:build linux

package authority_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const mountOptions = "file_mode=0600,dir_mode=0700"

// share is a directory on which bindfs imitates an SMB mount: every file has one mode, whatever chmod says.
type share struct {
	t             *testing.T
	backing, path string
}

func newShare(t *testing.T, mode string, options ...string) share {
	t.Helper()
	programs.Require(t, "bindfs", "fusermount")
	s := share{t, t.TempDir(), t.TempDir()}
	s.mount(mode, options...)
	t.Cleanup(s.unmount)
	return s
}

func (s share) mount(mode string, options ...string) {
	s.t.Helper()
	output, err := programs.Command(s.t, "bindfs", append(options, "--no-allow-other", "--perms="+mode,
		"--chmod-ignore", s.backing, s.path)...).CombinedOutput()
	if err != nil {
		programs.Missing(s.t, "FUSE: %v: %s", err, output)
	}
}

func (s share) unmount() { prepare(s.t, exec.Command("fusermount", "-u", s.path).Run()) }

func (s share) remount(mode string) {
	s.unmount()
	s.mount(mode)
}

func (s share) wantEmpty() {
	s.t.Helper()
	if entries, err := os.ReadDir(s.backing); err != nil || len(entries) > 0 {
		s.t.Fatalf("the share holds %v: %v", entries, err)
	}
}

// withFileStore returns a host command's output, followed by its exit status.
func withFileStore(t *testing.T, f *harness.Fleet, command, dir string) string {
	return runPasted(t, "", "terraform-provider-billet "+paste.Command(command, "--deployment", wirecerttest.Deployment,
		"--state-dir", dir, "--store", "file="+f.Store)+"; echo status $?")
}

var openModes = []string{"0755", "0750", "0705", "0770", "0777"}

func TestAccFixedModes_OnlyTheFirstWriteOfAStoreIsRefused(t *testing.T) {
	t.Parallel()
	f, share := harness.NewFleet(t), newShare(t, "0700")
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	f.Store = filepath.Join(share.path, "authority.json")
	s := harness.NewSession(t, f.Config(dir, ""))
	for _, mode := range openModes {
		share.remount(mode)
		harness.Wants(t, withFileStore(t, f, "publish", dir), mode, mountOptions, "Nothing was written", "status 1")
		harness.Wants(t, errorOf(s.Apply(1)), mode, mountOptions, "Nothing was written")
		share.wantEmpty()
	}
	share.remount("0700")
	s.Apply(0)
	harness.WantsNot(t, s.Plan(harness.Empty), mountOptions)

	share.remount("0755")
	harness.Wants(t, s.Plan(harness.Empty), "Warning", mountOptions)
	f.Rotate(dir)
	wantAdvice(t, []string{withFileStore(t, f, "publish", dir), withFileStore(t, f, "adopt", t.TempDir())},
		[]string{"Warning", mountOptions, "status 0"})
}

func TestAccFixedModes_StateDirectoryIsRefusedBeforeAnythingIsMinted(t *testing.T) {
	t.Parallel()
	empty, filled, share := harness.NewFleet(t), harness.NewFleet(t), newShare(t, "0700")
	filled.Publisher()
	dir := filepath.Join(share.path, "new", "server")
	s := harness.NewSession(t, empty.Config(dir, ""))
	for _, mode := range openModes {
		share.remount(mode)
		untouched := harness.Untouched(t, empty.Store)
		wantAdvice(t, []string{withFileStore(t, filled, "adopt", share.path), errorOf(s.Apply(1))},
			[]string{mode, mountOptions, "Nothing was written"})
		share.wantEmpty()
		untouched()
	}
	share.remount("0700")
	s.Apply(0)
	s.Plan(harness.Empty)

	// billet refuses such a key too.
	share.remount("0755")
	harness.Wants(t, errorOf(s.Plan(harness.Refused)), "ca.key", mountOptions)
	// A directory that has its lock and its ID can still lack the keys.
	prepare(t, os.RemoveAll(filepath.Join(dir, "ca")))
	harness.Wants(t, withFileStore(t, empty, "adopt", dir), mountOptions, "Nothing was written")
}

func TestAccFixedModes_PrivateShareNeedNotAllowDeletions(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	f.Store = filepath.Join(newShare(t, "0700", "--delete-deny").path, "authority.json")
	harness.Wants(t, withFileStore(t, f, "publish", dir), "status 0")
}
