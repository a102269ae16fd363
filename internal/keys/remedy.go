package keys

import (
	"errors"
	"slices"
)

// withRemedy chooses the way out of a refusal, and attaches it to err. The other arguments are those
// from which Decide refused. An error whose remedy does not depend on the pin is returned as it is.
//
// Following the first step of each refusal ends in a plan that succeeds, and never destroys the
// last copy of a key that may be in use. The pinned key is such a key, so a first step removes the
// pin only if the pin names the live primary key. While an input is suspect, no first step changes
// the keys of a Secret that holds keys.
func withRemedy(err error, observed Observation, supplied []string, in Input) error {
	pinned, isPinned := errors.AsType[*PinnedError](err)
	_, isGone := errors.AsType[*GoneError](err)
	_, isSame := errors.AsType[*SameKeysError](err)
	found, settings := observed.Primary(), in.Settings
	remedy := Remedy{Suspect: SuspectIn(observed, in), Pinned: settings.Pinned, InUse: found}
	switch {
	case isGone, isPinned && found == "":
		remedy.First, remedy.InUse = stepForLostKey(supplied, in), in.Prior.InUse()
	case isPinned && (pinned.Promote != "" || pinned.Rotation && settings.Promote == found):
		remedy.First = PinPromoted
	case isSame && settings.allowsPrimary(found):
		remedy.First = SupplyNewKey
	case isSame, isPinned && pinned.Rotation:
		remedy.First, remedy.Otherwise = stepsForRotation(observed, settings.Pinned)
	case isPinned:
		remedy.First, remedy.Otherwise = stepsForOtherPrimary(observed, in, remedy.Suspect)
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
	// Suspect is the input to check before any step.
	Suspect Suspect
	First   Step
	// Otherwise is the step that chooses the other key, if the Secret and the pin each name a
	// primary key that may be right.
	Otherwise Step
	// InUse is the Secret's primary key or, if the Secret holds no key, the lost key.
	Pinned, InUse string
}

// Suspect is the input that disagrees with the other facts. Most refusals have two explanations:
// the Secret is damaged, or an input names the wrong thing. A repair would harm a healthy Secret.
type Suspect int

const (
	// NoSuspect means that the state and any pin describe this Secret.
	NoSuspect Suspect = iota
	// SuspectName means that the state describes a Secret with a different namespace or name.
	SuspectName
	// SuspectAnyInput means that the state has no key, so nothing confirms the configuration.
	SuspectAnyInput
	// SuspectState means that the pin names the live key, and the state describes a different Secret.
	SuspectState
	// SuspectCluster means that the state's Secret is not in this cluster. A wrong connection, a wrong
	// state and a deleted Secret look alike.
	SuspectCluster
	// SuspectPin means that the state describes this Secret, and only the pin names a different key.
	SuspectPin
	// SuspectRotation means that the state, the Secret and any pin agree, and a rotation is requested.
	SuspectRotation
)

// SuspectIn returns the input that is the odd one out.
func SuspectIn(observed Observation, in Input) Suspect {
	found, prior, settings := observed.Primary(), in.Prior, in.Settings
	// The accepted key identifies a Secret that was restored under a new UID.
	isStatesSecret := observed.UID != "" && observed.UID == prior.AcceptedUID || found == prior.Accepted
	confirmedKeys := []string{prior.Accepted, found, settings.Promote, settings.SpentPromote}
	switch {
	case prior.OtherSecret != "":
		return SuspectName
	case prior.Accepted == "":
		return SuspectAnyInput
	case !isStatesSecret && found != "" && found == settings.Pinned:
		return SuspectState
	case !isStatesSecret:
		return SuspectCluster
	case settings.Pinned != "" && !slices.Contains(confirmedKeys, settings.Pinned):
		return SuspectPin
	case settings.Rotate && found == prior.Accepted:
		return SuspectRotation
	}
	return NoSuspect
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
	// WithdrawRotation is KeepLive, and also withdraws the request to rotate.
	WithdrawRotation
	// UndoByPromotion promotes the pinned key, by following a guide. It is never a first step.
	UndoByPromotion
	// UndoFromBackup rotates to a backup of the pinned key, by following a guide. It is never a first
	// step.
	UndoFromBackup
	// PinPromoted moves the pin to the key that Settings.Promote names.
	PinPromoted
	// RenewPromotion renews a spent promotion of the pinned key, which is a secondary key.
	RenewPromotion
	// PromotePinned undoes a different writer's change by promoting the pinned key. It is never a first
	// step.
	PromotePinned
	// PromoteAfterAccepting accepts the live key in one apply, and promotes the pinned key in the next.
	PromoteAfterAccepting
	// OverwriteFromBackup writes a backup of the pinned key over the live keys. It is never a first step.
	OverwriteFromBackup
	// OverwriteAfterChecks is OverwriteFromBackup while an input is suspect. A guide has the checks.
	OverwriteAfterChecks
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
	// MoveKey supplies the pinned key to a Secret with a new namespace or name, which holds no key.
	MoveKey
	// MovePin moves the pin to the key of a Secret with a new namespace or name.
	MovePin
	// RestoreLost supplies a backup of the lost key.
	RestoreLost
	// PinLost moves the pin to the lost key, whose backup is already supplied.
	PinLost
	// RestorePinned supplies a backup of the pinned key, with a consent to replace the lost key.
	RestorePinned
)

// stepsForRotation tells a rotation from an undo. A reverted commit or another workspace's variables
// also change the trigger, but pin a different key, which one more rotation could discard.
func stepsForRotation(observed Observation, pinned string) (first, otherwise Step) {
	switch {
	case pinned == observed.Primary():
		return RotateUnpinned, NoStep
	case slices.Contains(observed.Fingerprints, pinned):
		return WithdrawRotation, UndoByPromotion
	}
	return WithdrawRotation, UndoFromBackup
}

// stepsForOtherPrimary chooses between the live key and the pinned key. Undoing a different writer's
// change never comes first, because that writer may have replaced a leaked key.
func stepsForOtherPrimary(observed Observation, in Input, suspect Suspect) (first, otherwise Step) {
	found, prior, pinned := observed.Primary(), in.Prior, in.Settings.Pinned
	isSecondary := slices.Contains(observed.Fingerprints, pinned)
	switch {
	case suspect == SuspectName:
		return MovePin, NoStep
	case !isSecondary && suspect == NoSuspect && prior.Accepted != found:
		otherwise = OverwriteFromBackup
	case !isSecondary:
		otherwise = OverwriteAfterChecks
	case prior.Accepted == "", in.Settings.Promote == pinned:
		// A new instance never promotes, and a leftover Promote demotes only the accepted key.
		otherwise = PromoteAfterAccepting
	case suspect != NoSuspect && in.Settings.SpentPromote == pinned:
		otherwise = PromoteAfterAccepting // the plan after that apply prints the renewed value
	case suspect != NoSuspect:
		otherwise = UndoByPromotion
	case prior.Accepted == found:
		return RenewPromotion, KeepLive
	default:
		otherwise = PromotePinned
	}
	switch {
	case prior.Accepted == "":
		return AdoptLive, otherwise
	case prior.Accepted == found:
		return KeepLive, otherwise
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
	case in.Prior.OtherSecret != "":
		return MoveKey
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
