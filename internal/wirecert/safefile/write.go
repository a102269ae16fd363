package safefile

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
)

// DirMode is the mode of the directories that MakeDir and MakeDirs create.
const DirMode fs.FileMode = 0o700

// parentMode is the mode of missing parent directories, which hold no secrets themselves.
const parentMode fs.FileMode = 0o755

// Step is a hook that receives the name of each change on disk before the change is made. An error
// prevents the change. Tests use the hook to simulate crashes. A nil Step does nothing.
type Step func(name string) error

type stepKey struct{}

// WithStep returns a context that carries the step hook.
func WithStep(ctx context.Context, step Step) context.Context {
	return context.WithValue(ctx, stepKey{}, step)
}

// StepOf returns the context's step hook, or nil.
func StepOf(ctx context.Context) Step {
	step, _ := ctx.Value(stepKey{}).(Step)
	return step
}

// Before calls the hook unless it is nil.
func (s Step) Before(name string) error {
	if s == nil {
		return nil
	}
	return s(name)
}

// CreateFile creates, writes and syncs a new file with exactly the given mode, regardless of the
// umask. Only the owner has access until the last byte is written. If root creates the file, the
// file gets its directory's owner and group, so that a service running as that owner can read it. A
// failure may leave a partial file.
func CreateFile(path string, data []byte, mode fs.FileMode, step Step) (err error) {
	base := filepath.Base(path)
	if err := step.Before("create " + base); err != nil {
		return err
	}
	f, err := openNoFollow(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return pathErr(path, err)
	}
	defer func() {
		if cerr := f.Close(); err == nil && cerr != nil {
			err = pathErr(path, cerr)
		}
	}()
	// Some shares ignore the mode passed to open but honour chmod, so set the mode again.
	if err := cmp.Or(f.Chmod(0o600), inheritOwner(f)); err != nil {
		return pathErr(path, err)
	}
	if err := step.Before("write " + base); err != nil {
		return err
	}
	if _, err := f.Write(data); err != nil {
		return pathErr(path, err)
	}
	if err := step.Before("sync " + base); err != nil {
		return err
	}
	// The umask may have cleared any bit, including the owner's.
	if err := f.Chmod(mode); err != nil {
		return pathErr(path, err)
	}
	return pathErr(path, f.Sync())
}

// MakeDir creates a new directory with exactly DirMode, regardless of the umask or a set-group-id
// parent. Like CreateFile, it gives a directory created by root to the parent's owner.
func MakeDir(path string) error {
	return makeDir(path, DirMode, inheritDirOwner)
}

// makeDir creates a directory that belongs to the current user, and then calls finishDir.
func makeDir(path string, mode fs.FileMode, next func(*os.File) error) error {
	if err := os.Mkdir(path, mode); err != nil {
		return pathErr(path, err)
	}
	return finishDir(path, mode, next)
}

// finishDir sets the mode of a new directory and then calls next. Both steps use one descriptor,
// because the parent's owner could replace the directory with a link, and root would then change
// the link's target.
func finishDir(path string, mode fs.FileMode, next func(*os.File) error) error {
	d, err := openDir(path)
	if errors.Is(err, fs.ErrPermission) && os.Geteuid() != 0 {
		// The umask cleared the owner's read bit. A chmod by path is safe without root, because this user
		// can change only their own files.
		if err = os.Chmod(path, mode); err == nil {
			d, err = openDir(path)
		}
	}
	if err != nil {
		return pathErr(path, err)
	}
	defer d.Close()
	if err := d.Chmod(mode); err != nil {
		return pathErr(path, err)
	}
	return pathErr(path, next(d))
}

// inheritDirOwner is inheritOwner for a new directory. A directory that is not empty must have been
// substituted for the new directory, and is refused.
func inheritDirOwner(d *os.File) error {
	if names, _ := d.Readdirnames(1); len(names) > 0 {
		return ErrReplaced
	}
	return inheritOwner(d)
}

// keepOwner leaves a directory with the user who created it.
func keepOwner(*os.File) error { return nil }

// MakeDirs creates path with DirMode, and missing parents with a mode that lets other users
// traverse them. Existing directories are not changed. New directories belong to the current user.
func MakeDirs(path string) error { return makeDirs(path, DirMode) }

func makeDirs(path string, mode fs.FileMode) error {
	info, err := os.Stat(path)
	if err == nil {
		if !info.IsDir() {
			return &PathError{Path: path, Err: errors.New("it is not a directory")}
		}
		return nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return pathErr(path, err)
	}
	parent := filepath.Dir(path)
	if parent != path {
		if err := makeDirs(parent, parentMode); err != nil {
			return err
		}
	}
	err = makeDir(path, mode, keepOwner)
	if errors.Is(err, fs.ErrExist) {
		return existingDir(path, err)
	}
	if err != nil {
		return err
	}
	return SyncDir(parent)
}

// existingDir returns nil if another process created the directory first. It returns err if the
// path is anything else, such as a dangling link.
func existingDir(path string, err error) error {
	if info, serr := os.Stat(path); serr == nil && info.IsDir() {
		return nil
	}
	return err
}

// RenameNew renames oldpath to newpath, or returns fs.ErrExist if newpath exists.
func RenameNew(oldpath, newpath string) error {
	err := renameExclusive(oldpath, newpath)
	if errors.Is(err, errors.ErrUnsupported) {
		err = linkNew(oldpath, newpath)
	}
	return pathErr(newpath, err)
}

// linkNew implements RenameNew on file systems without an exclusive rename, such as NFS. It uses a
// hard link, which the server refuses if newpath exists. Directories and some file systems have no
// hard links; linkNew then checks before it renames, which is safe only under the caller's lock.
func linkNew(oldpath, newpath string) error {
	err := os.Link(oldpath, newpath)
	switch {
	case err == nil:
		return os.Remove(oldpath)
	case errors.Is(err, fs.ErrExist):
		return err
	}
	if _, err := os.Lstat(newpath); err == nil {
		return fs.ErrExist
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.Rename(oldpath, newpath)
}

// Exchange atomically swaps two files or directories. It returns errors.ErrUnsupported if the file
// system cannot do so.
func Exchange(a, b string) error {
	return pathErr(b, exchange(a, b))
}

// Replace atomically renames oldpath over newpath, so a reader finds the old or the new file.
func Replace(oldpath, newpath string) error {
	return pathErr(newpath, os.Rename(oldpath, newpath))
}
