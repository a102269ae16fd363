package safefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
)

const mountOptions = "the options file_mode=0600,dir_mode=0700 (SMB) or umask=077"

// BeforeChmod is the text before a printed chmod command. Some shares ignore chmod, and code that only
// reads cannot detect such a share, so the text covers both cases.
const BeforeChmod = "If the path is on a share that ignores chmod, mount the share with " + mountOptions +
	". Otherwise run:"

// ErrFixedMode says that a file system does not keep a new file private.
var ErrFixedMode = errors.New("other users could read a private key there")

// IsExposed reports whether users other than the owner have any access. Windows has no such modes.
func IsExposed(info fs.FileInfo) bool {
	return runtime.GOOS != "windows" && info.Mode().Perm()&0o077 != 0
}

// CheckKeepsPrivate returns ErrFixedMode if a new file in dir would be exposed, whatever mode is asked
// for. It creates and removes an empty file, in the nearest existing parent if dir does not exist yet.
func CheckKeepsPrivate(dir string) error {
	probe, err := os.CreateTemp(dir, ".billet-probe-")
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir {
		return CheckKeepsPrivate(parent)
	}
	if err != nil {
		return nil //nolint:nilerr // no key can be written there either, and that write explains why
	}
	defer func() { _ = os.Remove(probe.Name()) }() // a share may allow writes and deny deletions
	_ = probe.Chmod(0o600)                         // only the resulting mode matters
	info, err := probe.Stat()
	if err := errors.Join(err, probe.Close()); err != nil {
		return pathErr(dir, err)
	}
	if IsExposed(info) {
		return &PathError{Path: dir, Err: fmt.Errorf("%w, because the file system ignores chmod and gives new files "+
			"the mode %04o. Mount it with %s, or use a different path", ErrFixedMode, info.Mode().Perm(), mountOptions)}
	}
	return nil
}
