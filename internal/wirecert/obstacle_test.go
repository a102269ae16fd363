//go:build linux

package wirecert_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// A killed run as root can leave a lock file that belongs to root. The plan must print the remedy.
func TestObserve_ReportsLockThatUserCannotOpen(t *testing.T) {
	programs.RequireRoot(t)
	dir := filepath.Join(openDir(t), "D")
	must(t, os.Mkdir(dir, 0o700))
	as := nobody(t, dir)
	must(t, os.WriteFile(dir+"/ca.lock", nil, 0o600))
	out, err := runChild(t, "obstacles", dir, nil, as)
	want := fmt.Sprintf("chown %d:%d %s/ca.lock\n", as.Uid, as.Gid, dir)
	if err != nil || !strings.Contains(out, want) {
		t.Errorf("%v, %s", err, out)
	}
	lock, err := wirecert.Lock(t.Context(), dir, 0)
	must(t, err)
	must(t, lock.Release())
	out, err = runChild(t, "obstacles", dir, nil, as)
	if err != nil || out != "lock: <nil>\ninstallation: <nil>\n" {
		t.Errorf("after root has locked it: %v, %s", err, out)
	}
}

func TestObserve_PrintedChownRepairsLock(t *testing.T) {
	programs.RequireRoot(t)
	dir := filepath.Join(openDir(t), "it's two  words")
	must(t, os.Mkdir(dir, 0o700))
	as := nobody(t, dir)
	must(t, os.WriteFile(dir+"/ca.lock", nil, 0o600))
	out, err := runChild(t, "obstacles", dir, nil, as)
	paragraphs := strings.Split(out, "\n\n")
	if err != nil || len(paragraphs) < 2 {
		t.Fatalf("no command: %v, %s", err, out)
	}
	must(t, programs.Command(t, "sh", "-c", paragraphs[1]).Run())
	out, err = runChild(t, "obstacles", dir, nil, as)
	if err != nil || out != "lock: <nil>\ninstallation: <nil>\n" {
		t.Errorf("after chown: %v, %s", err, out)
	}
}

// The directory's owner could rename any other file to ca.lock, so root changes the owner only of
// an empty file with a single link.
func TestLock_DoesNotChownNonEmptyOrHardLinkedFile(t *testing.T) {
	programs.RequireRoot(t)
	for name, prepare := range map[string]func(path string) error{
		"with content": func(path string) error { return os.WriteFile(path, []byte("secret"), 0o600) },
		"of two names": func(path string) error {
			return errors.Join(os.WriteFile(path+"-too", nil, 0o600), os.Link(path+"-too", path))
		},
	} {
		dir := t.TempDir()
		nobody(t, dir)
		must(t, prepare(dir+"/ca.lock"))
		lock, err := wirecert.Lock(t.Context(), dir, 0)
		must(t, err)
		must(t, lock.Release())
		info, err := os.Stat(dir + "/ca.lock")
		must(t, err)
		if info.Sys().(*syscall.Stat_t).Uid != 0 {
			t.Errorf("%s: it was given away", name)
		}
	}
}

// Keys have mode 0600, so billet could not read keys written by a third user.
func TestObserve_ReportsThatOwnerCouldNotReadNewKeys(t *testing.T) {
	programs.RequireRoot(t)
	for owner, says := range map[int]string{
		serviceUID: fmt.Sprint("belongs to user ", serviceUID), 0: "<nil>",
	} {
		dir := filepath.Join(openDir(t), "D")
		must(t, os.Mkdir(dir, 0o700))
		as := nobody(t, dir)
		must(t, errors.Join(os.Chown(dir, owner, int(as.Gid)), os.Chmod(dir, 0o770)))
		out, err := runChild(t, "obstacles", dir, nil, as)
		_, found, _ := strings.Cut(out, "installation: ")
		if err != nil || !strings.Contains(found, says) {
			t.Errorf("a directory of %d: %v, %s", owner, err, out)
		}
	}
}

// snapper creates .snapshots in each subvolume, and only root can read it.
func TestObserve_IgnoresUnreadableHiddenDirectory(t *testing.T) {
	programs.RequireRoot(t)
	dir := filepath.Join(openDir(t), "D")
	must(t, os.Mkdir(dir, 0o700))
	user := nobody(t, dir)
	must(t, os.Mkdir(dir+"/.snapshots", 0o750))
	if out, err := runChild(t, "obstacles", dir, nil, user); err != nil {
		t.Errorf("%v, %s", err, out)
	}
}

func TestObserve_ReportsImmutableCADirectory(t *testing.T) {
	programs.RequireRoot(t)
	_, a := rotating(t)
	dir := t.TempDir()
	must(t, installed(dir, a))
	if out, err := programs.Command(t, "chattr", "+i", dir+"/ca").CombinedOutput(); err != nil {
		programs.Missing(t, "a working chattr +i: %v, %s", err, out)
	}
	state, err := wirecert.Observe(t.Context(), dir, deployment)
	must(t, programs.Command(t, "chattr", "-i", dir+"/ca").Run())
	if err != nil || !errors.Is(state.Obstacle, wirecert.ErrObstacle) {
		t.Errorf("%v, %v", state.Obstacle, err)
	}
}

// A mount point cannot be renamed or replaced, even if it is a bind mount from the same disk.
func TestObserve_ReportsMountedCADirectory(t *testing.T) {
	programs.RequireRoot(t)
	for name, mount := range map[string]func(dir string) error{
		"another disk": func(dir string) error { return syscall.Mount("none", dir, "tmpfs", 0, "") },
		"the same disk": func(dir string) error {
			return syscall.Mount(t.TempDir(), dir, "", syscall.MS_BIND, "")
		},
	} {
		dir := t.TempDir()
		must(t, os.Mkdir(dir+"/ca", 0o700))
		before, err := wirecert.Observe(t.Context(), dir, deployment)
		if err != nil || before.Obstacle != nil {
			t.Fatalf("before: %v, %v", before.Obstacle, err)
		}
		if err := mount(dir + "/ca"); err != nil {
			programs.Missing(t, "permission to mount: %v", err)
		}
		state, err := wirecert.Observe(t.Context(), dir, deployment)
		must(t, syscall.Unmount(dir+"/ca", 0))
		must(t, err)
		if !errors.Is(state.Obstacle, wirecert.ErrObstacle) ||
			!strings.Contains(state.Obstacle.Error(), "mount the whole state directory") {
			t.Errorf("%s: %v", name, state.Obstacle)
		}
	}
}

// Running as another user does not help with an I/O error.
func TestObserve_SuggestsAnotherUserOnlyForPermissionErrors(t *testing.T) {
	long := filepath.Join(t.TempDir(), strings.Repeat("x", 300))
	_, err := wirecert.Observe(t.Context(), long, deployment)
	if err == nil || strings.Contains(err.Error(), "run as") ||
		!strings.Contains(err.Error(), "mounted") {
		t.Error(err)
	}
}
