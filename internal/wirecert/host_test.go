//go:build unix

package wirecert_test

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

func installed(dir string, a *wirecert.Authority) error {
	return wirecert.NewWriter(dir, deployment).Install(a)
}

// billet generates a random id if deployment-id is missing.
func TestInstall_WritesDeploymentIDFirst(t *testing.T) {
	_, a := rotating(t)
	dir := t.TempDir()
	stop := errors.New("stop")
	err := wirecert.NewWriter(dir, deployment, wirecert.WithSteps(func(name string) error {
		if name == "make ca.installing" {
			return stop
		}
		return nil
	})).Install(a)
	if !errors.Is(err, stop) {
		t.Fatalf("got %v", err)
	}
	path := filepath.Join(dir, "deployment-id")
	data, err := os.ReadFile(path)
	if err != nil || string(data) != deployment+"\n" {
		t.Errorf("the file holds %q, %v", data, err)
	}
	info, err := os.Stat(path)
	must(t, err)
	if info.Mode().Perm() != 0o600 {
		t.Errorf("its mode is %v", info.Mode())
	}
}

func TestInstall_KeepsExistingDeploymentID(t *testing.T) {
	_, a := rotating(t)
	dir := t.TempDir()
	path := filepath.Join(dir, "deployment-id")
	must(t, os.WriteFile(path, []byte(deployment), 0o640))
	before, err := os.Stat(path)
	must(t, err)
	must(t, installed(dir, a))
	after, err := os.Stat(path)
	must(t, err)
	if !os.SameFile(before, after) || after.Mode() != before.Mode() ||
		!after.ModTime().Equal(before.ModTime()) {
		t.Error("it was written")
	}
}

// The configured state directory is a parent or a child of the real state directory, or is reached
// through a link.
func TestInstall_RefusesParentOrChildOfRealStateDir(t *testing.T) {
	_, a := rotating(t)
	// A directory that is found through a link has a resolved path, and macOS has a link in TMPDIR.
	root, err := filepath.EvalSymlinks(t.TempDir())
	must(t, err)
	inUse := filepath.Join(root, "billet", "server")
	must(t, os.MkdirAll(filepath.Join(inUse, "sub"), 0o700))
	must(t, os.WriteFile(filepath.Join(inUse, "deployment-id"), []byte(deployment+"\n"), 0o600))
	must(t, os.Symlink(filepath.Join(inUse, "sub"), filepath.Join(root, "link")))
	for dir, found := range map[string]string{
		filepath.Dir(inUse):           inUse,
		filepath.Join(inUse, "sub"):   inUse,
		filepath.Join(inUse, "other"): inUse,
		filepath.Join(root, "link"):   inUse,

		filepath.Join(inUse, "sub", "far", "down"): inUse,
	} {
		state, err := wirecert.Observe(t.Context(), dir, deployment)
		must(t, err)
		if state.Elsewhere != found || !state.IDMissing {
			t.Errorf("%s: seen at plan: %+v", dir, state)
		}
		err = installed(dir, a)
		var wrong *wirecert.WrongDirectoryError
		if !errors.As(err, &wrong) || wrong.Found != found {
			t.Errorf("%s: got %v", dir, err)
		}
		if _, err := os.Lstat(filepath.Join(dir, "ca")); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: something was installed: %v", dir, err)
		}
	}
	_, err = wirecert.Lock(t.Context(), filepath.Join(inUse, "other"), 0)
	if !errors.Is(err, wirecert.ErrWrongDirectory) {
		t.Errorf("making a directory below the living one: %v", err)
	}
	must(t, installed(inUse, a))
}

// serviceUID belongs to no account on the test machine.
const serviceUID = 64321

// billet runs as its own user and must be able to read what root wrote. Without root, the files
// belong to the user who wrote them.
func TestInstall_AsRootGivesFilesToDirectoryOwner(t *testing.T) {
	_, a := rotating(t)
	root, err := os.MkdirTemp("/tmp", "billet-owner-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(root)) })
	must(t, os.Chmod(root, 0o711))
	dir, want := filepath.Join(root, "state"), os.Geteuid()
	must(t, os.Mkdir(dir, 0o700))
	if want == 0 {
		want = serviceUID
		must(t, os.Chown(dir, serviceUID, serviceUID))
	}
	lock, err := wirecert.Lock(t.Context(), dir, 0)
	must(t, err)
	must(t, installed(dir, a))
	must(t, lock.Release())
	must(t, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		must(t, err)
		info, err := os.Lstat(path)
		must(t, err)
		if owner := info.Sys().(*syscall.Stat_t); int(owner.Uid) != want {
			t.Errorf("%s belongs to %d, want %d", path, owner.Uid, want)
		}
		return nil
	}))
	if os.Geteuid() != 0 {
		return
	}
	// Copy the test binary, because the other user may have no access to its directory.
	self := filepath.Join(root, "reader")
	data, err := os.ReadFile(os.Args[0])
	must(t, err)
	must(t, os.WriteFile(self, data, 0o755))
	cmd := programs.Command(t, self, "-test.run=^TestRead_AsDirectoryOwnerInChildProcess$", "-test.v")
	cmd.Dir = root
	cmd.Env = []string{"BILLET_TEST_OWNED=" + dir}
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Credential: &syscall.Credential{Uid: serviceUID, Gid: serviceUID},
	}
	out, err := cmd.CombinedOutput()
	if want := "held by the service: " + a.Info().Fingerprint; err != nil ||
		!strings.Contains(string(out), want+"\n") {
		t.Errorf("the service: %v\n%s", err, out)
	}
}

// This test is the child process that reads the authority as billet's user.
func TestRead_AsDirectoryOwnerInChildProcess(t *testing.T) {
	dir := os.Getenv("BILLET_TEST_OWNED")
	if dir == "" {
		t.Skip("runs only as a child process of TestInstall_AsRootGivesFilesToDirectoryOwner")
	}
	lock, err := wirecert.Lock(t.Context(), dir, 0)
	must(t, err)
	defer lock.Release()
	state, err := wirecert.Read(dir, deployment)
	must(t, err)
	fmt.Println("held by the service: " + state.Authority.Info().Fingerprint)
}

func TestReplace_RefusesOccupiedTempNameBeforeWriting(t *testing.T) {
	for _, name := range []string{"authority-created.new", "deployment-id.installing"} {
		dir, p := minted(t)
		must(t, os.Symlink("/nowhere", filepath.Join(dir, name)))
		err := wirecert.NewWriter(dir, deployment).Replace(authority(t), p.Fingerprint)
		if !errors.Is(err, wirecert.ErrObstacle) {
			t.Errorf("%s: %v", name, err)
		}
		if _, err := os.Lstat(filepath.Join(dir, "deployment-id")); !errors.Is(err,
			fs.ErrNotExist) {
			t.Errorf("%s: something was written: %v", name, err)
		}
	}
}

// If deployment-id is lost, billet generates a new id and then refuses the authority. The remedy
// must keep the authority.
func TestRead_AdvisesCorrectingRegeneratedDeploymentID(t *testing.T) {
	_, a := rotating(t)
	dir := t.TempDir()
	must(t, installed(dir, a))
	must(t, os.WriteFile(filepath.Join(dir, "deployment-id"), []byte(strings.Repeat("e", 32)+"\n"), 0o600))
	_, err := wirecert.Read(dir, deployment)
	if err == nil || !strings.Contains(err.Error(), "write "+deployment+" into deployment-id, and change nothing") ||
		strings.Contains(err.Error(), "aside") {
		t.Error(err)
	}
}

// The state directory is private, but billet's user must be able to traverse its parents.
func TestLock_CreatesTraversableParentDirectories(t *testing.T) {
	above := filepath.Join(t.TempDir(), "billet")
	_, a := rotating(t)
	lock, err := wirecert.Lock(t.Context(), filepath.Join(above, "server"), 0)
	must(t, err)
	defer func() { must(t, lock.Release()) }()
	must(t, installed(filepath.Join(above, "server"), a))
	for path, want := range map[string]fs.FileMode{above: 0o755, filepath.Join(above, "server"): 0o700} {
		info, err := os.Stat(path)
		if err != nil || info.Mode().Perm() != want {
			t.Errorf("%s: %v, %v", path, info.Mode(), err)
		}
	}
}

// A backup restored by root leaves files that root can read and billet cannot.
func TestRead_ListsFilesThatDirectoryOwnerCannotRead(t *testing.T) {
	programs.RequireRoot(t)
	_, a := rotating(t)
	dir := t.TempDir()
	must(t, os.Chown(dir, serviceUID, serviceUID))
	must(t, installed(dir, a))
	state, err := wirecert.Read(dir, deployment)
	must(t, err)
	if len(state.Misowned) != 0 {
		t.Errorf("as it was installed: %v", state.Misowned)
	}
	key := wirecert.Path(dir, wirecert.KeyName)
	must(t, os.Chown(key, 0, 0))
	if state, err = wirecert.Read(dir, deployment); err != nil || !slices.Equal(state.Misowned, []string{key}) {
		t.Errorf("%v: %v", state.Misowned, err)
	}
	// These modes come from a strict umask. Group read access helps only if the group is billet's.
	certificate := wirecert.Path(dir, wirecert.CertificateName)
	must(t, errors.Join(os.WriteFile(wirecert.LockPath(dir), nil, 0o600), os.Chown(wirecert.LockPath(dir), 0, 0),
		os.Chown(certificate, 0, 0), os.Chmod(certificate, 0o640), os.Chown(key, 0, serviceUID), os.Chmod(key, 0o600)))
	want := []string{wirecert.LockPath(dir), certificate, key}
	slices.Sort(want)
	if state, err = wirecert.Read(dir, deployment); err != nil || !slices.Equal(state.Misowned, want) {
		t.Errorf("%v, want %v: %v", state.Misowned, want, err)
	}
}
