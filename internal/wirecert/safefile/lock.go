package safefile

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

// The interval between attempts on a busy lock doubles from firstPoll up to lastPoll.
const (
	firstPoll = 5 * time.Millisecond
	lastPoll  = 100 * time.Millisecond
)

// Locker takes exclusive advisory locks on files. The zero value uses the operating system's locks.
// Each lock belongs to one open file, so it also serialises goroutines of one process.
type Locker struct {
	// try takes the lock without waiting, or returns errBusy. Tests replace it to inject the errors of
	// a network file system.
	try func(*os.File) error
}

// Lock is a held file lock.
type Lock struct {
	file    *os.File
	release sync.Once
	err     error
}

// LockFile calls Lock on the zero Locker.
func LockFile(ctx context.Context, path string, delay time.Duration) (*Lock, error) {
	return Locker{}.Lock(ctx, path, delay)
}

// Lock locks the file at path, and returns ErrLockBusy if the lock is still held after delay. A
// missing file is created with mode 0600. An existing file is never written, removed or replaced,
// because two processes could then lock different files. The file is opened read-only if this user
// cannot write to it. EINTR is retried, and any other failure to lock is ErrLock, after which the
// caller must not write.
func (l Locker) Lock(ctx context.Context, path string, delay time.Duration) (*Lock, error) {
	return l.lock(ctx, path, delay, openLock)
}

// LockExisting is LockFile for a lock that another program manages: the file is never created and
// keeps its owner. A missing file is fs.ErrNotExist.
func LockExisting(ctx context.Context, path string, delay time.Duration) (*Lock, error) {
	return Locker{}.lock(ctx, path, delay, openExistingLock)
}

type lockOpener func(path string) (*os.File, error)

func openExistingLock(path string) (*os.File, error) {
	if _, err := CheckRegular(path); err != nil {
		return nil, lockErr(path, err)
	}
	f, err := openNoFollow(path, os.O_RDONLY, 0)
	if err != nil {
		return nil, lockErr(path, err)
	}
	return f, nil
}

func (l Locker) lock(
	ctx context.Context, path string, delay time.Duration, open lockOpener,
) (*Lock, error) {
	try := l.try
	if try == nil {
		try = tryLock
	}
	deadline := time.Now().Add(delay)
	interval := firstPoll
	for {
		if err := ctx.Err(); err != nil {
			return nil, pathErr(path, err)
		}
		held, err := lockOnce(path, open, try)
		if err == nil {
			return held, nil
		}
		if !errors.Is(err, errBusy) && !errors.Is(err, ErrReplaced) {
			return nil, err
		}
		left := time.Until(deadline)
		if left <= 0 {
			return nil, pathErr(path, fmt.Errorf("%w: gave up after %s", ErrLockBusy, delay))
		}
		if err := wait.Sleep(ctx, min(interval, left)); err != nil {
			return nil, pathErr(path, fmt.Errorf("%w: %w", ErrLockBusy, err))
		}
		interval = min(2*interval, lastPoll)
	}
}

// Release unlocks the file and never removes it. Release needs no context, and may be called more
// than once.
func (l *Lock) Release() error {
	l.release.Do(func() { l.err = errors.Join(unlock(l.file), l.file.Close()) })
	return l.err
}

func lockOnce(path string, open lockOpener, try func(*os.File) error) (*Lock, error) {
	f, err := open(path)
	if err != nil {
		return nil, err
	}
	err = try(f)
	for interrupted(err) {
		err = try(f)
	}
	if err == nil {
		// If the file was replaced or removed meanwhile, this lock excludes no other process.
		err = stillNamed(f, path)
	}
	if err == nil {
		return &Lock{file: f}, nil
	}
	f.Close()
	if errors.Is(err, errBusy) || errors.Is(err, ErrReplaced) {
		return nil, err
	}
	return nil, lockErr(path, err)
}

func lockErr(path string, err error) error {
	return &PathError{Path: path, Err: fmt.Errorf("%w: %w", ErrLock, reason(err))}
}

func openLock(path string) (*os.File, error) {
	f, err := openNoFollow(path, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		if err := errors.Join(f.Chmod(0o600), inheritOwner(f)); err != nil {
			f.Close()
			return nil, pathErr(path, err)
		}
		return f, nil
	}
	checked, serr := CheckRegular(path)
	if errors.Is(serr, fs.ErrNotExist) {
		return nil, lockErr(path, err)
	}
	if serr != nil {
		return nil, serr
	}
	f, err = openNoFollow(path, os.O_RDWR, 0)
	if err != nil && readOnly(err) {
		f, err = openNoFollow(path, os.O_RDONLY, 0)
	}
	if leased(err) {
		return nil, errBusy // a file server is recalling another host's lease
	}
	if err != nil {
		return nil, lockErr(path, err)
	}
	if _, err := sameFile(f, checked); err != nil {
		f.Close()
		return nil, pathErr(path, err)
	}
	repairLockOwner(f)
	return f, nil
}

// CheckLock fails if the lock file at path exists and this user cannot open it. CheckLock neither
// locks nor creates the file.
func CheckLock(path string) error {
	_, err := CheckRegular(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	f, err := openNoFollow(path, os.O_RDONLY, 0)
	if err == nil {
		return f.Close()
	}
	if leased(err) {
		return nil // another host holds a lease, which is temporary
	}
	why := reason(err)
	uid, gid, oerr := Owner(filepath.Dir(path))
	if errors.Is(err, fs.ErrPermission) && oerr == nil && uid == os.Geteuid() {
		why = fmt.Errorf("%w. To give the lock to the directory's owner, run as root:%s",
			fs.ErrPermission,
			paste.Block(paste.Command("chown", fmt.Sprintf("%d:%d", uid, gid), path)))
	} else if errors.Is(err, fs.ErrPermission) && os.Geteuid() != 0 {
		why = fmt.Errorf("%w. Run as the user who owns it, or as root", fs.ErrPermission)
	}
	return &PathError{Path: path, Err: why}
}

func stillNamed(f *os.File, path string) error {
	checked, err := CheckRegular(path)
	if errors.Is(err, fs.ErrNotExist) {
		return ErrReplaced
	}
	if err != nil {
		return err
	}
	_, err = sameFile(f, checked)
	return err
}
