//go:build !windows

package filestore

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

const writableByOthers fs.FileMode = 0o022

// guarded refuses a file, or a directory without the sticky bit, that group or others may write:
// they could put an authority of their own in its place. In a directory with that bit they could have
// been first, so that the file has to belong to a user who is trusted there anyway. What is absent is
// no fault here.
func guarded(file string) error {
	dir, unresolved := filepath.EvalSymlinks(filepath.Dir(file))
	if unresolved != nil {
		dir = filepath.Dir(file) // the read says why
	}
	for path, mode := range map[string]string{file: "600", dir: "go-w"} {
		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("read the published authority: %w", err)
		}
		if path == file && info.Mode().IsRegular() && !trusted(info, dir) {
			return &safefile.PathError{Path: path, Err: fmt.Errorf("%w: it belongs to another user, and "+
				"other users can create files in %s; use a directory that only billet's user can write "+
				"to", ErrWritable, dir)}
		}
		// A link has no mode of its own, and a device is refused by whoever reads it: its mode stays.
		open := info.Mode().Perm()&writableByOthers != 0 && (info.Mode().IsRegular() || info.IsDir())
		if open && (!info.IsDir() || info.Mode()&fs.ModeSticky == 0) {
			return &safefile.PathError{Path: path, Err: fmt.Errorf("%w: its mode is %04o. Run:%s",
				ErrWritable, info.Mode().Perm(), paste.Block(paste.Command("chmod", mode, path)))}
		}
	}
	return nil
}

// trusted says that nobody else than root, this user and the directory's owner can have made the file.
func trusted(file fs.FileInfo, dir string) bool {
	above, err := os.Stat(dir)
	if err != nil || above.Mode().Perm()&writableByOthers == 0 {
		return true // nobody else can, or the read says why
	}
	owner, ok := file.Sys().(*syscall.Stat_t)
	return ok && owner.Uid == 0 || ownFile(file, dir)
}

// ownFile says whether the file belongs to this user or to the owner of its directory, to whom root
// gives what it makes.
func ownFile(info fs.FileInfo, dir string) bool {
	file, ok := info.Sys().(*syscall.Stat_t)
	above, err := os.Stat(dir)
	if !ok || err != nil {
		return false
	}
	if int(file.Uid) == os.Geteuid() {
		return true
	}
	owner, ok := above.Sys().(*syscall.Stat_t)
	return ok && owner.Uid == file.Uid
}
