//go:build !windows

package safefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// The parent's owner can replace a directory that root has just created with a link or with a
// different directory.
func TestFinishDir_RefusesSubstitutedLinkOrDirectory(t *testing.T) {
	target, link := t.TempDir(), filepath.Join(t.TempDir(), "ca.installing")
	if err := errors.Join(os.Chmod(target, 0o755), os.Symlink(target, link)); err != nil {
		t.Fatal(err)
	}
	for name, next := range map[string]func(*os.File) error{"kept": keepOwner, "handed over": inheritDirOwner} {
		if err := finishDir(link, DirMode, next); !errors.Is(err, syscall.ENOTDIR) && !errors.Is(err, syscall.ELOOP) {
			t.Errorf("%s: the link was not refused: %v", name, err)
		}
	}
	if info, err := os.Stat(target); err != nil || info.Mode().Perm() != 0o755 {
		t.Errorf("what the link leads to is now %v, %v", info, err)
	}
	if err := os.WriteFile(filepath.Join(target, "secret"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := finishDir(target, DirMode, inheritDirOwner); !errors.Is(err, ErrReplaced) {
		t.Errorf("a directory that is not new: %v", err)
	}
}

func TestFinishDir_SetsModeDespiteUmask(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "new")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.Chmod(dir, 0)); err != nil {
		t.Fatal(err)
	}
	if err := finishDir(dir, DirMode, inheritDirOwner); err != nil {
		t.Fatal(err)
	}
	if info, err := os.Stat(dir); err != nil || info.Mode() != DirMode|fs.ModeDir {
		t.Errorf("it is %v, %v", info, err)
	}
}
