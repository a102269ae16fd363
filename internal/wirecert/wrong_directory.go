package wirecert

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// ErrWrongDirectory means that the state directory has no deployment-id, but an ancestor or a
// direct subdirectory has a deployment-id or a marker. The host only looks new, and probably has an
// authority in use. The error stops only a mint or an adoption: wireshare returns it at plan, and
// Lock and Identify return it before a write.
var ErrWrongDirectory = failure.WithRemedy(
	errors.New("the state directory is probably the wrong one"), failure.CorrectStateDir)

// WrongDirectoryError names both directories, and matches ErrWrongDirectory.
type WrongDirectoryError struct {
	// StateDir has no deployment-id, and Found holds billet's state.
	StateDir, Found string
}

func (e *WrongDirectoryError) Error() string {
	return e.StateDir + " has no " + idName + ", but billet's state was found in " + e.Found
}

// Unwrap returns ErrWrongDirectory.
func (e *WrongDirectoryError) Unwrap() error { return ErrWrongDirectory }

// lostAndFound exists at the root of a file system, and only root can read it.
const lostAndFound = "lost+found"

// Entries says what a directory holds, as far as that tells a state directory from a mistyped path.
type Entries struct {
	DeploymentID bool
	// OfBillet is true if billet's database or its lock is there.
	OfBillet bool
	// NotOurs is true for any entry that this project did not write, except lost+found. A directory that
	// cannot be listed may hold anything.
	NotOurs bool
}

// ListEntries classifies the entries of stateDir by their names.
func ListEntries(stateDir string) Entries {
	entries, err := os.ReadDir(filepath.Clean(stateDir))
	found := Entries{NotOurs: ignoreAbsent(err) != nil}
	for _, entry := range entries {
		switch name := entry.Name(); name {
		case idName:
			found.DeploymentID = true
		case "billet.db", "billet.lock":
			found.OfBillet, found.NotOurs = true, true
		case dirName, StagingName, lockName, idTemp, MarkerName, markerTemp, overlapName, lostAndFound:
		default:
			found.NotOurs = found.NotOurs || !strings.HasPrefix(name, dirName+asideInfix)
		}
	}
	return found
}

// findNearbyStateDir returns the nearest ancestor or direct subdirectory of stateDir that holds
// billet's state, or "". If stateDir is a link, its target's ancestors count too. A marker is
// enough, because a directory restored from the authority's five files has no deployment-id.
func findNearbyStateDir(stateDir string) (string, error) {
	stateDir = filepath.Clean(stateDir)
	candidates := ancestors(stateDir)
	if real, err := filepath.EvalSymlinks(stateDir); err == nil {
		candidates = append(candidates, ancestors(real)...)
	}
	entries, err := os.ReadDir(stateDir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", statErr(stateDir, err)
	}
	for _, entry := range entries {
		if (entry.IsDir() || entry.Type()&fs.ModeSymlink != 0) && entry.Name() != lostAndFound {
			candidates = append(candidates, filepath.Join(stateDir, entry.Name()))
		}
	}
	for _, dir := range candidates {
		if dir == stateDir {
			continue
		}
		_, err := os.Lstat(filepath.Join(dir, idName))
		if errors.Is(err, fs.ErrNotExist) {
			_, err = os.Lstat(filepath.Join(dir, MarkerName))
		}
		switch {
		case err == nil:
			return dir, nil
		case errors.Is(err, fs.ErrPermission) && strings.HasPrefix(filepath.Base(dir), "."):
			// Skip hidden directories that belong to root, such as .snapshots.
		case !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR):
			return "", statErr(filepath.Join(dir, idName), err)
		}
	}
	return "", nil
}

// ancestors returns the directories that contain path, nearest first.
func ancestors(path string) []string {
	var all []string
	for dir := filepath.Dir(path); dir != path; path, dir = dir, filepath.Dir(dir) {
		all = append(all, dir)
	}
	return all
}
