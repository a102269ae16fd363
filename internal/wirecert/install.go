package wirecert

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Install writes the authority a, or returns ErrExists if the directory has an authority. An
// existing marker of this deployment means that a lost authority is being restored, and is kept.
//
// The marker is written before the keys. From then on, billet treats the host as having lost its
// authority and refuses to start, instead of minting a second authority. The files are written to
// ca.installing in the order ca.key, ca.crt, previous pair, and the last step renames that
// directory to ca/. A crash therefore leaves a complete authority or none, and the next run
// finishes the installation.
func (w *Writer) Install(a *Authority) error {
	state, err := w.preflight(a)
	if err != nil {
		return err
	}
	if state.Authority != nil {
		return &FileError{Place: w.path(dirName), Err: ErrExists}
	}
	if err := w.Identify(); err != nil {
		return err
	}
	if !state.Marker {
		if err := w.writeMarker(a); err != nil {
			return err
		}
	}
	return w.stageIntoEmpty(a, state.Marker)
}

// stageIntoEmpty installs a on a host whose ca/ holds no file of an authority.
func (w *Writer) stageIntoEmpty(a *Authority, keptMarker bool) error {
	if err := w.stage(a); err != nil {
		return err
	}
	if err := w.clearCADir(); err != nil {
		return err
	}
	return w.finish(a, keptMarker)
}

// Replace moves the host's authority aside and installs a. It returns ErrChanging unless the host's
// authority has the fingerprint replaced, which the consent named. The old ca/ becomes
// ca.superseded-<UTC time>, because a private key is never deleted. The marker stays in place, so
// that the host never looks uninitialized.
//
// The new files are first written and synced beside ca/. If the file system supports it, the two
// directories are then exchanged atomically; a crash just before the exchange leaves the new files
// in ca.superseded-<UTC time>. Otherwise Replace uses two renames. Between the renames the marker
// exists without ca/, so billet reports a lost authority and refuses to start.
func (w *Writer) Replace(a *Authority, replaced string) error {
	state, err := w.preflight(a)
	if err != nil {
		return err
	}
	if state.Authority == nil || state.Authority.info.Fingerprint != replaced {
		return &FileError{Place: w.path(dirName), Err: ErrChanging,
			Detail: "it no longer holds " + replaced}
	}
	if err := w.Identify(); err != nil {
		return err
	}
	return w.stageAndSwap(a)
}

// stageAndSwap puts a in the place of ca/, which it keeps under a superseded name.
func (w *Writer) stageAndSwap(a *Authority) error {
	if err := w.stage(a); err != nil {
		return err
	}
	exchanged, err := w.exchange()
	if err != nil {
		return err
	}
	if exchanged {
		return w.verify(a, true)
	}
	if err := w.moveAside(dirName); err != nil {
		return err
	}
	return w.finish(a, true)
}

// exchange atomically swaps the staged directory with ca/, which ends up under a superseded name.
// If the file system cannot swap directories, exchange undoes its changes and returns false.
func (w *Writer) exchange() (bool, error) {
	aside, err := w.rename(StagingName)
	if err != nil {
		return false, err
	}
	err = w.change("exchange ca", func() error {
		if err := w.beforeMovingCA(); err != nil {
			return err
		}
		return safefile.Exchange(aside, w.path(dirName))
	})
	if err == nil {
		w.moved = append(w.moved, aside)
		return true, w.sync(w.stateDir)
	}
	back := w.change("name "+StagingName, func() error {
		return safefile.RenameNew(aside, w.path(StagingName))
	})
	if errors.Is(err, errors.ErrUnsupported) {
		return false, back
	}
	return false, errors.Join(err, back)
}

// Identify writes deployment-id if the file is missing. It is the first write of a mint or an
// adoption, because billet would otherwise generate a random id and refuse the authority. An
// existing file is never changed; Read has already checked its id.
func (w *Writer) Identify() error {
	state, err := Read(w.stateDir, w.deployment)
	switch {
	case err != nil:
		return err
	case state.Elsewhere != "":
		return &WrongDirectoryError{StateDir: w.stateDir, Found: state.Elsewhere}
	case !state.IDMissing:
		return nil
	}
	return w.writeID()
}

func (w *Writer) writeID() error {
	return w.writeNamed(idName, idTemp, []byte(w.deployment+"\n"), keyMode)
}

// preflight runs every check that is possible before the first write.
func (w *Writer) preflight(a *Authority) (State, error) {
	place := func(name string) string { return "to be installed: " + name }
	if _, err := CheckFiles(a.files, w.deployment, place); err != nil {
		return State{}, err
	}
	state, err := Read(w.stateDir, w.deployment)
	if err != nil {
		return State{}, err
	}
	if state.Obstacle != nil {
		return State{}, state.Obstacle
	}
	return state, nil
}

// finish renames the staged directory to ca/ and verifies the result.
func (w *Writer) finish(a *Authority, keptMarker bool) error {
	err := w.change("name ca", func() error {
		return safefile.RenameNew(w.path(StagingName), w.path(dirName))
	})
	if err != nil {
		return err
	}
	if err := w.sync(w.stateDir); err != nil {
		return err
	}
	return w.verify(a, keptMarker)
}

// verify reads the installed files back and compares them with a.
func (w *Writer) verify(a *Authority, keptMarker bool) error {
	state, err := Read(w.stateDir, w.deployment)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrReadBack, err)
	}
	want := a.files.Clone()
	if keptMarker && state.Authority != nil {
		want[MarkerName] = state.Authority.files[MarkerName]
	}
	if state.Authority == nil || !state.Authority.files.Equal(want) {
		return &FileError{Place: w.path(dirName), Err: ErrReadBack}
	}
	return nil
}

// clearCADir frees the name ca/. An empty directory, left by a crash or an administrator, is
// removed. A directory with leftovers is moved aside, because the leftovers may be private keys.
func (w *Writer) clearCADir() error {
	entries, err := os.ReadDir(w.path(dirName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return statErr(w.path(dirName), err)
	}
	if len(entries) > 0 {
		return w.moveAside(dirName)
	}
	return w.change("remove the empty ca", func() error {
		return safefile.RemoveEmptyDir(w.path(dirName))
	})
}
