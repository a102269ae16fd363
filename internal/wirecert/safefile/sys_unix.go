//go:build !windows

package safefile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// openNoFollow opens path without following a link at its end and without waiting for the other
// side of a FIFO.
func openNoFollow(path string, flag int, perm fs.FileMode) (*os.File, error) {
	f, err := os.OpenFile(path, flag|unix.O_NOFOLLOW|unix.O_NONBLOCK, perm)
	if errors.Is(err, unix.ELOOP) || errors.Is(err, unix.EMLINK) {
		return nil, ErrSymlink
	}
	return f, err
}

// openDir opens path only if it is a directory and not a link.
func openDir(path string) (*os.File, error) {
	return openNoFollow(path, os.O_RDONLY|unix.O_DIRECTORY, 0)
}

var errUnmappedOwner = errors.New("the directory's owner is not mapped in this container; " +
	"from outside the container, give this file to that owner, and then run as that owner")

// inheritOwner gives a file that root has just created the owner and group of its directory. Other
// users cannot change a file's owner, and keep the files that they create.
func inheritOwner(f *os.File) error {
	if os.Geteuid() != 0 {
		return nil
	}
	if own, _, err := Owner(f.Name()); err != nil || own != 0 {
		return err // a server that maps root to another user (root_squash) forbids chown
	}
	uid, gid, err := Owner(filepath.Dir(f.Name()))
	if err != nil {
		return err
	}
	if f.Chown(uid, gid) == nil {
		return nil
	}
	// A rootless container may not map the group. Only the owner needs access to the file.
	if err = f.Chown(uid, -1); errors.Is(err, unix.EINVAL) {
		return errUnmappedOwner
	}
	return err
}

// Owner returns the user and the group that path belongs to.
func Owner(path string) (uid, gid int, err error) {
	var info unix.Stat_t
	if err := unix.Stat(path, &info); err != nil {
		return -1, -1, pathErr(path, err)
	}
	return int(info.Uid), int(info.Gid), nil
}

// LinkOwner returns the user that path belongs to, without following a link at its end.
func LinkOwner(path string) (uid int, err error) {
	var info unix.Stat_t
	if err := unix.Lstat(path, &info); err != nil {
		return -1, pathErr(path, err)
	}
	return int(info.Uid), nil
}

// repairLockOwner gives a root-owned lock file to the directory's owner. Such a file remains if a
// run as root was killed between creating the file and changing its owner. The file must be empty
// and have a single link, because the directory's owner could have put a different file there.
// Errors are ignored: the owner's next plan reports the unusable lock.
func repairLockOwner(f *os.File) {
	var info unix.Stat_t
	uid, _, err := Owner(filepath.Dir(f.Name()))
	if err != nil || os.Geteuid() != 0 || unix.Fstat(int(f.Fd()), &info) != nil {
		return
	}
	if info.Uid == 0 && uid != 0 && info.Size == 0 && info.Nlink == 1 {
		_ = inheritOwner(f)
	}
}

func tryLock(f *os.File) error {
	err := unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		return errBusy
	}
	return err
}

func unlock(f *os.File) error {
	err := unix.Flock(int(f.Fd()), unix.LOCK_UN)
	for interrupted(err) {
		err = unix.Flock(int(f.Fd()), unix.LOCK_UN)
	}
	return err
}

// leased reports whether an open failed because of a lease on the file; see fcntl(2).
func leased(err error) bool { return errors.Is(err, unix.EWOULDBLOCK) }

func interrupted(err error) bool { return errors.Is(err, unix.EINTR) }

// readOnly says whether a file that could not be opened for writing may still be readable.
func readOnly(err error) bool {
	return errors.Is(err, fs.ErrPermission) || errors.Is(err, unix.EROFS)
}

// SyncDir makes the names in a directory durable.
func SyncDir(path string) error {
	d, err := os.Open(path)
	if err != nil {
		return pathErr(path, err)
	}
	defer d.Close()
	// Some file systems do not need to sync directories, and return EINVAL.
	if err := d.Sync(); err != nil && !errors.Is(err, unix.EINVAL) {
		return pathErr(path, err)
	}
	return nil
}

// RemoveEmptyDir removes path only if it is an empty directory.
func RemoveEmptyDir(path string) error {
	return pathErr(path, unix.Rmdir(path))
}
