package wirecert

import (
	"errors"
	"path/filepath"
	"slices"
)

// Remedy holds the ways to recover a damaged host.
type Remedy struct {
	// Adoption replaces the host's files with the published authority. It is nil for an empty store.
	Adoption []Step
	// Repair keeps the host's authority. It begins with CopyDirectory, because the damaged directory
	// may hold the only copy of a key. It is nil if the adoption loses nothing.
	Repair []Step
	// WithoutBackup takes the place of the repair's last step, and gives up one of the host's two
	// authorities. It may be NoStep.
	WithoutBackup Step

	comparison comparison
	// fingerprint names the host's authority that the comparison is about, or is "".
	fingerprint string
}

// First returns the steps that the message offers first.
func (r Remedy) First() []Step {
	if r.adoptsFirst() {
		return r.Adoption
	}
	return r.Repair
}

// adoptsFirst reports whether the store holds the host's current key, or may hold that key because
// the store was not read.
func (r Remedy) adoptsFirst() bool {
	return slices.Contains([]comparison{storeUnread, storeWhole, storeRetired, storeRotated}, r.comparison)
}

// Step is one action of a Remedy, which the operator takes.
type Step int

const (
	// NoStep means that there is no such action.
	NoStep Step = iota
	// MoveDirectory moves ca/ aside, with its keys.
	MoveDirectory
	// PreventMint writes the marker, because billet mints on a host without ca/ and the marker.
	PreventMint
	// AdoptPublished installs the published authority.
	AdoptPublished
	// RetireAgain retires the previous authority that the adoption installed, if the host had
	// retired that authority before.
	RetireAgain
	// CopyDirectory saves a copy of ca/.
	CopyDirectory
	// RestoreFile restores the damaged file, and keeps the other file of its pair.
	RestoreFile
	// RestorePair restores a key and its certificate.
	RestorePair
	// RestoreMarker writes the marker beside a whole authority.
	RestoreMarker
	// ConvertKey rewrites a key in the format that billet reads.
	ConvertKey
	// RestartRotation moves aside a previous pair that only repeats the current pair.
	RestartRotation
	// DropPrevious moves the previous pair aside.
	DropPrevious
	// PromotePrevious renames the previous pair over the current pair.
	PromotePrevious
)

// comparison says how the store relates to the files that a damaged host still has.
type comparison int

const (
	storeUnread comparison = iota
	storeEmpty
	storeWhole         // the store has every authority of the host
	storeRetired       // the store has the host's current authority, and no previous authority
	storeRotated       // the host's current authority is the store's previous authority
	storeLacksCurrent  // the host may have the only copy of its current key
	storeLacksPrevious // the host may have the only copy of its previous key
	currentUnknown     // no file shows the host's current authority
)

// remedyWith chooses the remedy for a store that holds a whole authority.
func (e *DamageError) remedyWith(published Info) Remedy {
	r := e.remedy
	r.comparison, r.fingerprint = e.compare(published)
	if r.comparison == storeWhole {
		r.Repair = nil
	}
	// If the previous pair is the published authority, adopting installs that pair too. Any other
	// previous pair may have been retired, and must not become current.
	if r.adoptsFirst() || r.WithoutBackup == PromotePrevious {
		r.WithoutBackup = NoStep
	}
	mayBeCurrent := len(without(e.current, published.Fingerprint)) == 0
	if mayBeCurrent && len(e.previous) == 0 && published.PreviousFingerprint != "" {
		r.Adoption = append(slices.Clone(r.Adoption), RetireAgain)
	}
	return r
}

func (e *DamageError) compare(published Info) (found comparison, fingerprint string) {
	current := without(e.current, published.Fingerprint, published.PreviousFingerprint)
	previous := without(e.previous, published.Fingerprint, published.PreviousFingerprint)
	switch {
	case len(current) > 0:
		return storeLacksCurrent, current[0]
	case slices.Contains(e.current, published.PreviousFingerprint):
		return storeRotated, ""
	case len(previous) > 0 && len(e.current) > 0 && published.PreviousFingerprint == "":
		return storeRetired, previous[0]
	case len(previous) > 0:
		return storeLacksPrevious, previous[0]
	case len(e.current) == 0 && !slices.Contains(e.previous, published.PreviousFingerprint):
		// A shared previous authority shows that the host had the published rotation.
		return currentUnknown, ""
	}
	return storeWhole, published.Fingerprint
}

// adoptionSteps writes a missing marker only after the move, because a marker beside half of an
// adoption makes the host look as if it had retired the previous authority.
func adoptionSteps(files Files, deployment string) []Step {
	if markerID(files[MarkerName]) != deployment {
		return []Step{MoveDirectory, PreventMint, AdoptPublished}
	}
	return []Step{MoveDirectory, AdoptPublished}
}

// repairSteps chooses how to recover without the store.
func (e *DamageError) repairSteps(files Files) (repair, withoutBackup Step) {
	switch {
	case errors.Is(e.cause, ErrNoMarker):
		return RestoreMarker, NoStep
	case e.cause.Repair == ConvertKey, e.cause.Repair == RestartRotation:
		return e.cause.Repair, NoStep
	}
	readable := e.current
	_, previousErr := checkPair(files, PreviousKeyName, PreviousCertificateName, e.deployment, filepath.Base)
	if name := filepath.Base(e.cause.Place); name == PreviousKeyName || name == PreviousCertificateName {
		readable, withoutBackup = e.previous, DropPrevious
	} else if previousErr == nil {
		withoutBackup = PromotePrevious
	}
	if len(readable) == 0 || errors.Is(e.cause, ErrKeyMismatch) {
		return RestorePair, withoutBackup
	}
	return RestoreFile, withoutBackup
}
