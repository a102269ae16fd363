package keys

import (
	"errors"
	"slices"
)

// withRemedy attaches a remedy to a refusal that was decided from the same arguments. An error
// whose remedy does not depend on the pin is returned as it is.
//
// Following the first step of each refusal ends in a plan that succeeds, and never destroys the
// last copy of a key that may be in use. The pinned key is such a key, so a first step removes the
// pin only if the pin names the live primary key.
func withRemedy(err error, observed Observation, supplied []string, in Input) error {
	pinned, isPinned := errors.AsType[*PinnedError](err)
	_, isGone := errors.AsType[*GoneError](err)
	_, isSame := errors.AsType[*SameKeysError](err)
	found, settings := observed.Primary(), in.Settings
	remedy := Remedy{Pinned: settings.Pinned, InUse: found}
	switch {
	case isGone, isPinned && found == "":
		remedy.First, remedy.InUse = stepForLostKey(supplied, in), in.Prior.InUse()
	case isPinned && (pinned.Promote != "" || pinned.Rotation && settings.Promote == found):
		remedy.First = PinPromoted
	case isSame && settings.allowsPrimary(found):
		remedy.First = SupplyNewKey
	case isSame, isPinned && pinned.Rotation:
		remedy.First = stepForRotation(observed, settings.Pinned)
	case isPinned:
		remedy.First, remedy.Otherwise = stepsForOtherPrimary(observed, in)
	default:
		return err
	}
	return remediedError{err, remedy}
}

// RemedyOf returns the remedy that a refusal carries, or the zero Remedy.
func RemedyOf(err error) Remedy {
	remedied, _ := errors.AsType[remediedError](err)
	return remedied.remedy
}

// Remedy is the way out of a refusal.
type Remedy struct {
	First Step
	// Otherwise is the step that chooses the other key, if the Secret and the pin each name a
	// primary key that may be right.
	Otherwise Step
	// InUse is the Secret's primary key or, if the Secret holds no key, the lost key.
	Pinned, InUse string
}

// Step is what a person does about a refusal.
type Step int

const (
	// NoStep is the zero Step.
	NoStep Step = iota
	// SupplyNewKey rotates to a key that the Secret does not hold yet, and keeps the old key.
	SupplyNewKey
	// RotateUnpinned removes the pin for one rotation, and keeps the old key.
	RotateUnpinned
	// UndoByPromotion withdraws the request to rotate, and promotes the pinned key.
	UndoByPromotion
	// UndoFromBackup rotates to a backup of the pinned key, and keeps the old key.
	UndoFromBackup
	// PinPromoted moves the pin to the key that Settings.Promote names.
	PinPromoted
	// PromotePinned promotes the pinned key, which is a secondary key.
	PromotePinned
	// PromoteAfterAccepting accepts the live key in one apply, and promotes the pinned key in the next.
	PromoteAfterAccepting
	// OverwriteFromBackup writes a backup of the pinned key over the live keys. It is never a first step.
	OverwriteFromBackup
	// KeepLive moves the pin to the live key, which is already accepted.
	KeepLive
	// AcceptLive moves the pin to the live key, after asking who wrote that key.
	AcceptLive
	// AcceptPrevious is AcceptLive for a retired key that has come back, and may have leaked.
	AcceptPrevious
	// AdoptLive is AcceptLive without an accepted key, where the pin may be another cluster's pin.
	AdoptLive
	// IdentifyCluster tells a wrong cluster, a new cluster and a loss apart.
	IdentifyCluster
	// RestoreLost supplies a backup of the lost key.
	RestoreLost
	// PinLost moves the pin to the lost key, whose backup is already supplied.
	PinLost
	// RestorePinned supplies a backup of the pinned key, with a consent to replace the lost key.
	RestorePinned
)

// stepForRotation tells a rotation from an undo. A reverted commit also changes the trigger, but
// pins the earlier key, which one more rotation would discard.
func stepForRotation(observed Observation, pinned string) Step {
	switch {
	case pinned == observed.Primary():
		return RotateUnpinned
	case slices.Contains(observed.Fingerprints, pinned):
		return UndoByPromotion
	}
	return UndoFromBackup
}

// stepsForOtherPrimary chooses between the live key and the pinned key. Undoing a different writer's
// change never comes first, because that writer may have replaced a leaked key.
func stepsForOtherPrimary(observed Observation, in Input) (first, otherwise Step) {
	found, prior, pinned := observed.Primary(), in.Prior, in.Settings.Pinned
	switch {
	case !slices.Contains(observed.Fingerprints, pinned):
		otherwise = OverwriteFromBackup
	case prior.Accepted == found:
		return PromotePinned, KeepLive
	case prior.Accepted == "", in.Settings.Promote == pinned:
		// A new instance never promotes, and a leftover Promote demotes only the accepted key.
		otherwise = PromoteAfterAccepting
	default:
		otherwise = PromotePinned
	}
	switch {
	case prior.Accepted == "":
		return AdoptLive, otherwise
	case prior.Previous == found:
		return AcceptPrevious, otherwise
	}
	return AcceptLive, otherwise
}

// stepForLostKey chooses the key to restore. A pin that differs from the state counts as the newer
// record, unless the state has seen the pinned key retired or that key still awaits its promotion.
func stepForLostKey(supplied []string, in Input) Step {
	lost, pinned := in.Prior.InUse(), in.Settings.Pinned
	stateIsRight := pinned == in.Prior.Previous || pinned == in.Prior.Accepted || pinned == in.Settings.Promote
	switch {
	case lost == "":
		return IdentifyCluster
	case in.Settings.allowsPrimary(lost), stateIsRight && !slices.Contains(supplied, lost):
		return RestoreLost
	case stateIsRight && Primary(supplied) == lost:
		return PinLost
	}
	return RestorePinned
}

type remediedError struct {
	error
	remedy Remedy
}

func (e remediedError) Unwrap() error { return e.error }
