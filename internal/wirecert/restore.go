package wirecert

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// Restore installs a over the files that the caller has checked, damaged files too, and keeps ca/ and an
// unfinished installation under superseded names. The marker comes first, so that billet cannot mint after
// a crash. If the host holds any other files, Restore leaves ca/ alone and returns ErrChangedSinceCheck.
func (w *Writer) Restore(a *Authority, checked Contents) error {
	err := cmp.Or(checked.CheckRestorable(), checked.CheckUnchanged())
	if err != nil {
		return err
	}
	// Staging waits for the disk several times, which gives billet time to write.
	w.beforeMovingCA = checked.checkCAUnchanged
	found := checked.found
	_, hasMarker := found.files[MarkerName]
	if !found.hasID {
		err = w.writeID()
	}
	if err == nil && !hasMarker {
		err = w.writeMarker(a)
	}
	if err == nil && found.Interrupted {
		err = w.moveAside(StagingName)
	}
	if err != nil {
		return err
	}
	if len(checked.caFiles()) == 0 {
		err = w.stageIntoEmpty(a, hasMarker)
	} else {
		err = w.stageAndSwap(a)
	}
	if errors.Is(err, ErrChangedSinceCheck) {
		return errors.Join(err, w.clearStaging(a))
	}
	return err
}

// Pairs holds the whole key pairs of one directory or document, each as an authority without a previous
// authority. A pair that is missing or damaged is nil.
type Pairs struct{ Current, Previous *Authority }

// PairsIn returns the deployment's key pairs among the files.
func PairsIn(files Files, deployment string) Pairs {
	pair := func(key, crt string) *Authority {
		a, _ := CheckFiles(Files{KeyName: files[key], CertificateName: files[crt], // nil unless whole
			MarkerName: []byte(deployment + "\n")}, deployment, filepath.Base)
		return a
	}
	return Pairs{pair(KeyName, CertificateName), pair(PreviousKeyName, PreviousCertificateName)}
}

// Join returns the authority that has both pairs. Only Previous may be nil.
func (p Pairs) Join(deployment string) (*Authority, error) {
	files := p.Current.Files()
	if p.Previous != nil {
		files[PreviousKeyName] = p.Previous.files[KeyName]
		files[PreviousCertificateName] = p.Previous.files[CertificateName]
	}
	return CheckFiles(files, deployment, filepath.Base)
}

// KeyDirectories lists ca/, an unfinished installation and the superseded directories, as far as they exist.
func KeyDirectories(stateDir string) (paths []string, err error) {
	entries, err := os.ReadDir(stateDir)
	if err != nil {
		return nil, statErr(stateDir, err)
	}
	for _, entry := range entries {
		name := entry.Name()
		if entry.IsDir() && (name == dirName || name == StagingName || strings.HasPrefix(name, dirName+asideInfix)) {
			paths = append(paths, filepath.Join(stateDir, name))
		}
	}
	return paths, nil
}

// ReadKeyDirectory reads the keys and certificates in a directory that has the layout of ca/.
func ReadKeyDirectory(dir string) (Files, error) {
	found := snapshot{files: Files{}}
	for _, name := range []string{KeyName, CertificateName, PreviousKeyName, PreviousCertificateName} {
		if err := readOne(&found, filepath.Join(dir, name), name); err != nil {
			return nil, err
		}
	}
	return found.files, nil
}
