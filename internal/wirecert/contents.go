package wirecert

import (
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"time"
)

// ErrChangedSinceCheck says that a writer ignored the lock, as billet v0.3.24 does.
var ErrChangedSinceCheck = errors.New("this host's files changed while restore ran")

// Contents is one read of a state directory. Unlike State, Contents also holds damaged files.
type Contents struct {
	stateDir, deployment string
	// found is a pointer, so that no formatter prints the private keys.
	found *snapshot
}

// ReadContents reads the state directory once. The methods of Contents report a failed read.
func ReadContents(stateDir, deployment string) Contents {
	return Contents{stateDir, deployment, new(readSnapshot(stateDir))}
}

// State validates the files, as Read does.
func (c Contents) State() (State, error) { return c.found.validate(c.stateDir, c.deployment) }

// CheckRestorable returns the error with which Writer.Restore would fail before its first write.
func (c Contents) CheckRestorable() error {
	if _, err := c.State(); err != nil && !errors.As(err, new(*DamageError)) {
		return err
	}
	if c.found.Elsewhere != "" {
		return &WrongDirectoryError{StateDir: c.stateDir, Found: c.found.Elsewhere}
	}
	return c.found.Obstacle
}

// CheckUnchanged reads the state directory again, and compares every file, because a retirement leaves
// the current fingerprint as it was.
func (c Contents) CheckUnchanged() error {
	now := readSnapshot(c.stateDir)
	if now.err == nil && !now.equal(*c.found) {
		return ErrChangedSinceCheck
	}
	return now.err
}

// checkCAUnchanged compares only ca/, for a Writer that has itself changed the files beside ca/.
func (c Contents) checkCAUnchanged() error {
	now := snapshot{files: Files{}}
	if err := readDir(&now, c.stateDir); err != nil {
		return err
	}
	isNew := func(name string) bool { return !slices.Contains(c.found.Leftovers, name) }
	if !now.files.Equal(c.caFiles()) || slices.ContainsFunc(now.Leftovers, isNew) {
		return ErrChangedSinceCheck
	}
	return nil
}

func (c Contents) caFiles() Files {
	files := maps.Clone(c.found.files)
	delete(files, MarkerName)
	return files
}

// ShowsOverlap reports whether ca/ has the two fingerprints in these roles, even if one pair is damaged.
// Files that may have been mixed up prove no order, so the other pair must be whole, and ca.key must not
// contradict ca.crt.
func (c Contents) ShowsOverlap(current, previous string) bool {
	files := c.found.files
	return PairsIn(files, c.deployment) != Pairs{} &&
		slices.Equal(fingerprintsOf(files, KeyName, CertificateName), []string{current}) &&
		slices.Contains(fingerprintsOf(files, PreviousKeyName, PreviousCertificateName), previous)
}

// WithOwnCertificate returns the pair's key with this host's certificate of that key, or else the pair
// itself. A certificate that is damaged, or is not valid now, serves no node and does not count.
func (c Contents) WithOwnCertificate(pair *Authority, now time.Time) *Authority {
	files := pair.Files()
	for _, name := range []string{CertificateName, PreviousCertificateName} {
		files[CertificateName] = c.found.files[name]
		own, err := CheckFiles(files, c.deployment, filepath.Base)
		if err == nil && !now.Before(own.info.NotBefore) && !now.After(own.info.NotAfter) {
			return own
		}
	}
	return pair
}
