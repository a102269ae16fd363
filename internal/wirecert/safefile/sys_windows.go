package safefile

import (
	"errors"
	"io/fs"
	"os"

	"golang.org/x/sys/windows"
)

// openNoFollow opens path. Windows has no O_NOFOLLOW, so links are refused by CheckRegular before
// the open and by sameFile after it.
func openNoFollow(path string, flag int, perm fs.FileMode) (*os.File, error) {
	return os.OpenFile(path, flag, perm)
}

func openDir(path string) (*os.File, error) { return os.Open(path) }

func tryLock(f *os.File) error {
	const flags = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	err := windows.LockFileEx(windows.Handle(f.Fd()), flags, 0, 1, 0, &windows.Overlapped{})
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) || errors.Is(err, windows.ERROR_IO_PENDING) {
		return errBusy
	}
	return err
}

func unlock(f *os.File) error {
	return windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, &windows.Overlapped{})
}

func interrupted(error) bool { return false }

// readOnly says whether a file that could not be opened for writing may still be readable.
func readOnly(err error) bool { return errors.Is(err, fs.ErrPermission) }

// SyncDir does nothing, because Windows cannot sync a directory.
func SyncDir(string) error { return nil }

// RemoveEmptyDir removes path only if it is an empty directory.
func RemoveEmptyDir(path string) error {
	name, err := windows.UTF16PtrFromString(path)
	if err == nil {
		err = windows.RemoveDirectory(name)
	}
	return pathErr(path, err)
}

func renameExclusive(oldpath, newpath string) error {
	from, err := windows.UTF16PtrFromString(oldpath)
	if err != nil {
		return err
	}
	to, err := windows.UTF16PtrFromString(newpath)
	if err != nil {
		return err
	}
	// Without MOVEFILE_REPLACE_EXISTING an existing target is an error.
	return windows.MoveFileEx(from, to, windows.MOVEFILE_WRITE_THROUGH)
}

// inheritOwner does nothing, because files on Windows inherit their directory's permissions.
func inheritOwner(*os.File) error { return nil }

// Owner returns -1 for both IDs, because Windows has no numeric owners.
func Owner(string) (uid, gid int, err error) { return -1, -1, nil }

// LinkOwner returns -1, like Owner.
func LinkOwner(string) (uid int, err error) { return -1, nil }

func repairLockOwner(*os.File) {}

func leased(error) bool { return false }

func exchange(_, _ string) error { return errors.ErrUnsupported }
