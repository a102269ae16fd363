package wirecert

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// hostLockName is the lock that newer billet takes before ca.lock and holds during a retirement.
const hostLockName = "authority.lock"

// Locks are the locks that a writer holds.
type Locks struct{ held []*safefile.Lock }

// Release releases the locks in reverse order. It may be called more than once.
func (l *Locks) Release() error {
	var err error
	for _, lock := range slices.Backward(l.held) {
		err = errors.Join(err, lock.Release())
	}
	return err
}

// Lock takes billet's locks in billet's order: the host's authority.lock if it exists, then the
// state directory's lock (see lockDirectory). Lock never creates authority.lock, because billet
// considers a host damaged that has the lock without an installer's account record. On a retired
// controller Lock returns ErrRetired and creates nothing.
func Lock(ctx context.Context, stateDir string, wait time.Duration) (*Locks, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	locks := &Locks{}
	outer, err := safefile.LockExisting(ctx, hostPath(hostLockName), wait)
	if err == nil {
		locks.held = append(locks.held, outer)
	} else if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	inner, err := lockDirectory(ctx, stateDir, wait)
	if err != nil {
		return nil, errors.Join(err, locks.Release())
	}
	locks.held = append(locks.held, inner)
	return locks, nil
}

// lockDirectory locks a state directory, and creates a missing directory with mode 0700. It returns
// ErrLockBusy if the lock is still held after wait. Other failures are ErrLock or an error about
// the directory. After any failure, the caller must not write.
//
// The lock is on the file itself, so it serialises processes, resources within a process, and
// different paths to the same directory. The file is never removed or replaced.
func lockDirectory(
	ctx context.Context, stateDir string, wait time.Duration,
) (*safefile.Lock, error) {
	if err := CheckNotRetired(); err != nil {
		return nil, err
	}
	exists, err := checkStateDir(stateDir)
	if err != nil {
		return nil, err
	}
	if !exists {
		// A new state directory near billet's real directory would lead to a second authority.
		found, err := findNearbyStateDir(stateDir)
		if err != nil {
			return nil, err
		}
		if found != "" {
			return nil, &WrongDirectoryError{StateDir: filepath.Clean(stateDir), Found: found}
		}
	}
	// Check the file system before creating the directory and the lock file, because neither is ever removed.
	// An existing lock file that only its owner can access already shows that the file system keeps modes.
	if lock, err := os.Lstat(LockPath(stateDir)); err != nil || safefile.IsExposed(lock) {
		if err := safefile.CheckKeepsPrivate(filepath.Clean(stateDir)); err != nil {
			return nil, err
		}
	}
	if err := safefile.MakeDirs(filepath.Clean(stateDir)); err != nil {
		return nil, err
	}
	if _, err := os.Lstat(LockPath(stateDir)); errors.Is(err, fs.ErrNotExist) {
		if err := checkOwnerCanRead(filepath.Clean(stateDir)); err != nil { // billet must be able to open a new lock
			return nil, err
		}
	}
	return safefile.LockFile(ctx, LockPath(stateDir), wait)
}
