// Package safefile provides the file operations that private keys need: a size-limited read that
// never follows a link or blocks on a FIFO, file creation that is private from the first byte, a
// rename that never overwrites, and a lock that serialises both processes and goroutines.
//
// Symbolic links in parent directories are followed, but the file itself must be a regular file.
// Hard links are accepted: this package never writes into an existing file, so the file's other
// names keep their content.
package safefile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// MaxSize is the largest file, in bytes, that ReadFile returns.
const MaxSize = 1 << 20

var (
	// ErrSymlink says that the named file itself is a symbolic link.
	ErrSymlink = errors.New("it is a symbolic link; replace the link with its target")
	// ErrNotRegular says that the path is a directory or a special file, which was not opened.
	ErrNotRegular = errors.New("it is not a regular file")
	// ErrTooLarge says that the file has more than MaxSize bytes.
	ErrTooLarge = errors.New("it is larger than 1 MiB")
	// ErrReplaced says that the path came to name a different file while it was being opened.
	ErrReplaced = errors.New("it was replaced while it was being opened")
	// ErrLockBusy says that the lock was still held when the wait ended.
	ErrLockBusy = errors.New("another process or another resource holds this lock")
	// ErrLock says that the file could not be locked for any other reason, such as a file system
	// without locks.
	ErrLock = errors.New("it cannot be locked")
)

// PathError names the file an operation failed on. Its text holds the path and the reason, never
// content.
type PathError struct {
	Path string
	Err  error
}

// Error returns the path and the reason.
func (e *PathError) Error() string { return e.Path + ": " + e.Err.Error() }

// Unwrap returns the reason.
func (e *PathError) Unwrap() error { return e.Err }

// pathErr wraps err in a PathError, and drops the operating system's copy of the path. A nil err
// stays nil.
func pathErr(path string, err error) error {
	if err == nil {
		return nil
	}
	return &PathError{Path: path, Err: reason(err)}
}

// reason strips the path from err, and adds the remedy to a permission error.
func reason(err error) error {
	if inner, ok := errors.AsType[*fs.PathError](err); ok {
		err = inner.Err
	} else if inner, ok := errors.AsType[*os.LinkError](err); ok {
		err = inner.Err
	}
	return WithAccessRemedy(err)
}

// WithAccessRemedy adds the remedy to a permission error, and returns any other error unchanged.
func WithAccessRemedy(err error) error {
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("%w: %s", err, HowToGetAccess())
	}
	return err
}

// HowToGetAccess is the remedy for a permission error. A local file system rarely denies root, but
// an NFS server by default treats root as an anonymous user.
func HowToGetAccess() string {
	if os.Geteuid() == 0 {
		return "an NFS share may deny root; run as the directory's owner, for example with sudo -u"
	}
	return "run as the user who owns it, or give this user access"
}

// errBusy is the result of one attempt on a lock that is already held.
var errBusy = errors.New("busy")
