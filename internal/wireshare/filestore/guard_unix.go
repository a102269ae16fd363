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

// checkWriters refuses a file, or a directory without the sticky bit, that group or others can
// write, because those users could substitute their own authority. In a sticky directory they could
// have created the file first, so the file must belong to a trusted user. A missing path is not an
// error.
func checkWriters(file string) error {
	dir, unresolved := filepath.EvalSymlinks(filepath.Dir(file))
	if unresolved != nil {
		dir = filepath.Dir(file) // the read reports the error
	}
	for path, mode := range map[string]string{file: "600", dir: "go-w"} {
		info, err := os.Lstat(path)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("read the published authority: %w", safefile.WithAccessRemedy(err))
		}
		if path == file && info.Mode().IsRegular() && !trusted(info, dir) {
			return &safefile.PathError{Path: path, Err: fmt.Errorf("%w: it belongs to another user, and "+
				"other users can create files in %s; use a directory that only billet's user can write "+
				"to", ErrWritable, dir)}
		}
		// Do not advise chmod for a link, which has no mode of its own, or for a device, which the read
		// refuses anyway.
		open := info.Mode().Perm()&writableByOthers != 0 && (info.Mode().IsRegular() || info.IsDir())
		if open && (!info.IsDir() || info.Mode()&fs.ModeSticky == 0) {
			return &safefile.PathError{Path: path, Err: fmt.Errorf("%w: its mode is %04o. %s%s%s",
				ErrWritable, info.Mode().Perm(), ownerSentence(info), safefile.BeforeChmod,
				paste.Block(paste.Command("chmod", mode, path)))}
		}
	}
	return nil
}

// ownerSentence says who can change the mode of a different user's path. A different path is no remedy:
// if this path is an unmounted share, a second authority would be minted in the new store.
func ownerSentence(info fs.FileInfo) string {
	if owner, ok := info.Sys().(*syscall.Stat_t); !ok || int(owner.Uid) == os.Geteuid() {
		return ""
	}
	return "The path belongs to a different user, so its owner or root must run the command below, " +
		"after which only they can write there. "
}

// trusted reports whether only root, this user or the directory's owner can have created the file.
func trusted(file fs.FileInfo, dir string) bool {
	above, err := os.Stat(dir)
	if err != nil || above.Mode().Perm()&writableByOthers == 0 {
		return true // no other user can create files, or the read reports the error
	}
	owner, ok := file.Sys().(*syscall.Stat_t)
	return ok && owner.Uid == 0 || ownFile(file, dir)
}

// ownFile reports whether the file belongs to this user or to the directory's owner. When root
// writes, it gives its files to the directory's owner.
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
