package wirecert

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// State is what a state directory holds.
type State struct {
	// Authority is nil if the directory has no authority. An unreadable authority is an error instead.
	Authority *Authority
	// Marker says that this deployment's marker exists. A marker without an authority means that the
	// authority was lost.
	Marker bool
	// Interrupted says that an unfinished installation left a staging directory, which may hold a
	// private key. If Authority is nil, the authority counts as lost.
	Interrupted bool
	// Staging is the path of the staging directory, or "".
	Staging string
	// IDMissing says that there is no deployment-id: billet has not run here yet.
	IDMissing bool
	// DirMissing says that the state directory itself does not exist.
	DirMissing bool
	// Elsewhere is an ancestor or direct subdirectory that holds billet's state, or "". It is set only
	// if deployment-id is missing, and means that the state directory is probably wrong.
	Elsewhere string
	// Obstacle is the reason why an installation would fail, or nil.
	Obstacle error
	// Unlockable is the reason why this user could not take the lock, or nil.
	Unlockable error
	// Misowned lists the paths that billet's user, who owns the directory, cannot read. It is set
	// only when this process runs as root. For any other user, reading those paths fails with an
	// error. Misowned is also set together with ErrKeyExposed.
	Misowned []string
	// Unjoined says that billet cannot join the two certificates on disk, because ca.crt lacks its last
	// newline. Authority has that newline.
	Unjoined bool
	// Leftovers lists, sorted, the names in ca/ that are not in the allowlist and the temporary names
	// beside ca/. Leftovers are never published.
	Leftovers []string
}

// snapshot is one read of a state directory, before validation.
type snapshot struct {
	// State lacks the fields that validate derives from the files.
	State
	files   Files
	id      []byte
	hasID   bool
	hasLock bool // ca.lock exists, so a writer has used the directory
	err     error
}

// equal reports whether two snapshots match. Errors are compared by their text.
func (s snapshot) equal(o snapshot) bool {
	if (s.err == nil) != (o.err == nil) || s.err != nil && s.err.Error() != o.err.Error() {
		return false
	}
	return s.files.Equal(o.files) && string(s.id) == string(o.id) && s.hasID == o.hasID &&
		s.Interrupted == o.Interrupted && s.Elsewhere == o.Elsewhere && s.hasLock == o.hasLock &&
		slices.Equal(s.Leftovers, o.Leftovers)
}

// readSnapshot reads the state directory once.
func readSnapshot(stateDir string) snapshot {
	if err := CheckNotRetired(); err != nil {
		return snapshot{err: err}
	}
	s := snapshot{files: Files{}}
	exists, err := checkStateDir(stateDir)
	if err != nil {
		return snapshot{err: err}
	}
	if !exists {
		s.DirMissing = true
		s.Elsewhere, s.err = findNearbyStateDir(stateDir)
		s.Unlockable = checkLockable(nearestExistingDir(stateDir), false)
		return s
	}
	for _, step := range []func(*snapshot, string) error{
		readLockAndID, readDir, readMarker, readStaging, readElsewhere,
		readObstacle,
	} {
		if err := step(&s, stateDir); err != nil {
			return snapshot{err: err}
		}
	}
	slices.Sort(s.Leftovers)
	return s
}

// checkStateDir reports whether the state directory exists. A dangling link anywhere in the path is
// an error, because its target may be an unmounted disk that holds the authority.
//
// The path is cleaned, as filepath.Join cleans the paths of the files. Otherwise a ".." after a
// link would resolve to a different directory than the files' paths do.
func checkStateDir(stateDir string) (bool, error) {
	stateDir = filepath.Clean(stateDir)
	info, err := os.Stat(stateDir)
	if err == nil {
		if !info.IsDir() {
			return false, &FileError{Place: stateDir, Err: ErrNotDirectory}
		}
		return true, nil
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return false, statErr(stateDir, err)
	}
	for dir := filepath.Clean(stateDir); ; dir = filepath.Dir(dir) {
		if _, err := os.Lstat(dir); err == nil {
			if _, err := os.Stat(dir); err != nil {
				return false, &FileError{Place: dir, Err: ErrNotDirectory,
					Detail: "it is a dangling symbolic link"}
			}
			return false, nil
		}
		if dir == filepath.Dir(dir) {
			return false, nil
		}
	}
}

func readLockAndID(s *snapshot, stateDir string) error {
	_, err := safefile.CheckRegular(LockPath(stateDir))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	s.hasLock = err == nil
	s.id, _, err = safefile.ReadFile(filepath.Join(stateDir, idName))
	s.hasID = err == nil
	return ignoreAbsent(err)
}

func readDir(s *snapshot, stateDir string) error {
	dir := filepath.Join(stateDir, dirName)
	info, err := os.Lstat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return statErr(dir, err)
	case info.Mode()&fs.ModeSymlink != 0:
		return &FileError{Place: dir, Err: ErrSymlink}
	case !info.IsDir():
		return &FileError{Place: dir, Err: ErrNotDirectory}
	}
	for _, name := range []string{
		KeyName, CertificateName, PreviousKeyName, PreviousCertificateName,
	} {
		if err := readOne(s, Path(stateDir, name), name); err != nil {
			return err
		}
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return statErr(dir, err)
	}
	for _, e := range entries {
		if !allowed(e.Name()) || e.Name() == MarkerName {
			s.Leftovers = append(s.Leftovers, e.Name())
		}
	}
	return nil
}

func readMarker(s *snapshot, stateDir string) error {
	return readOne(s, Path(stateDir, MarkerName), MarkerName)
}

func readStaging(s *snapshot, stateDir string) error {
	for _, name := range []string{StagingName, markerTemp, idTemp} {
		_, err := os.Lstat(filepath.Join(stateDir, name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return statErr(filepath.Join(stateDir, name), err)
		}
		s.Leftovers = append(s.Leftovers, name)
		if name == StagingName {
			s.Interrupted, s.Staging = true, filepath.Join(stateDir, name)
		}
	}
	return nil
}

func readOne(s *snapshot, path, name string) error {
	data, info, err := safefile.ReadFile(path)
	if err != nil {
		return ignoreAbsent(err)
	}
	if isPrivateKey(name) && safefile.IsExposed(info) {
		return exposedKeyError(path, info.Mode())
	}
	s.files[name] = data
	return nil
}

func ignoreAbsent(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func readElsewhere(s *snapshot, stateDir string) (err error) {
	if !s.hasID {
		s.Elsewhere, err = findNearbyStateDir(stateDir)
	}
	return err
}

// readObstacle looks for what would stop an installation halfway.
func readObstacle(s *snapshot, stateDir string) error {
	s.Obstacle = findObstacle(filepath.Clean(stateDir))
	s.Unlockable = checkLockable(filepath.Clean(stateDir), s.hasLock)
	return nil
}
