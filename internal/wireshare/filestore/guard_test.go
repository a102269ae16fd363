//go:build !windows

package filestore_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

func TestPublish_RemovesOnlyItsOwnTemporaryFiles(t *testing.T) {
	store, path := newStore(t)
	theirs := []string{
		path + ".new", path + ".tmp", path + ".billet-0123.tmp",
		path + ".billet-0123456789abcdeX.tmp", path + "2.billet-0123456789abcdef.tmp",
	}
	for _, name := range theirs {
		must(t, os.WriteFile(name, []byte("theirs"), 0o600))
	}
	stale := path + ".billet-0123456789abcdef.tmp"
	must(t, os.WriteFile(stale, []byte("half"), 0o600))
	link := path + ".billet-fedcba9876543210.tmp"
	must(t, os.Symlink(theirs[0], link))
	must(t, store.PutAuthority(t.Context(), []byte("A")))
	for _, name := range append(theirs, link) {
		if data, err := os.ReadFile(name); err != nil || string(data) != "theirs" {
			t.Errorf("%s: %q, %v", filepath.Base(name), data, err)
		}
	}
	if _, err := os.Lstat(stale); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("what a killed run left is still there: %v", err)
	}
}

func TestStore_RefusesPathWritableByOthers(t *testing.T) {
	store, path := newStore(t)
	must(t, store.PutAuthority(t.Context(), []byte("A")))
	dir := filepath.Dir(path)
	for _, c := range []struct {
		path    string
		mode    fs.FileMode
		refused bool
	}{
		{path, 0o666, true}, {path, 0o620, true}, {path, 0o644, false},
		{dir, 0o777, true}, {dir, 0o770, true}, {dir, 0o777 | fs.ModeSticky, false},
	} {
		before, err := os.Stat(c.path)
		must(t, err)
		must(t, os.Chmod(c.path, c.mode))
		_, version, err := store.ReadAuthority(t.Context())
		if errors.Is(err, filestore.ErrWritable) != c.refused {
			t.Errorf("%s %v: reading: %v", c.path, c.mode, err)
		}
		if c.refused {
			if !strings.Contains(err.Error(), "chmod ") {
				t.Errorf("no cure: %v", err)
			}
			err = store.SwapAuthority(t.Context(), []byte("B"), version)
			if !errors.Is(err, filestore.ErrWritable) {
				t.Errorf("%s %v: publishing: %v", c.path, c.mode, err)
			}
		}
		must(t, os.Chmod(c.path, before.Mode()))
	}
}

// In a world-writable directory, any user could create the file first and so choose the fleet's
// authority.
func TestStore_RefusesOtherUsersFileInStickyDirectory(t *testing.T) {
	programs.RequireRoot(t)
	store, path := newStore(t)
	must(t, store.PutAuthority(t.Context(), []byte("A")))
	for _, c := range []struct {
		mode    fs.FileMode
		uid     int
		refused bool
	}{
		{0o777 | fs.ModeSticky, 64321, true}, {0o777 | fs.ModeSticky, 0, false}, {0o755, 64321, false},
	} {
		must(t, errors.Join(os.Chmod(filepath.Dir(path), c.mode), os.Chown(path, c.uid, -1)))
		_, _, err := store.ReadAuthority(t.Context())
		if errors.Is(err, filestore.ErrWritable) != c.refused {
			t.Errorf("%+v: %v", c, err)
		}
	}
	// Simulate a share with root squashing, on which root's files belong to the user nobody.
	must(t, errors.Join(os.Chmod(filepath.Dir(path), 0o777|fs.ModeSticky), os.Remove(path)))
	squashed := safefile.WithStep(t.Context(), func(name string) error {
		if base, ok := strings.CutPrefix(name, "sync "); ok && base != "directory" {
			return os.Chown(filepath.Join(filepath.Dir(path), base), 65534, -1)
		}
		return nil
	})
	if err := store.SwapAuthority(squashed, []byte("B"), ""); !errors.Is(err, filestore.ErrWritable) {
		t.Errorf("it is published, and nobody can read it: %v", err)
	}
	if left := names(t, filepath.Dir(path)); left != filepath.Base(path)+".lock" {
		t.Errorf("left: %s", left)
	}
}

func TestCheckPlaces_RefusesFileInsideStateDirectory(t *testing.T) {
	root := t.TempDir()
	state := filepath.Join(root, "state")
	must(t, os.Mkdir(state, 0o700))
	must(t, os.Symlink(state, filepath.Join(root, "link")))
	for path, inside := range map[string]bool{
		state: true, state + "/deployment-id": true, state + "/ca/x.json": true,
		state + "/./ca/../ca.json": true, root + "/link/x/y.json": true,
		state + "2/x.json": false, root + "/x.json": false, state + "/..x": true,
		state + "/../x": false,
	} {
		if err := filestore.CheckPlaces(state, path); errors.As(err, new(*filestore.InsideError)) != inside {
			t.Errorf("%s: %v", path, err)
		}
	}
}
