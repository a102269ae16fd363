package memberlist

import (
	"errors"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// situation names what a refusal means. Most refusals have two explanations: the Secret is damaged,
// or an input names the wrong thing. A situation selects the message, and never the verdict.
type situation int

const (
	notARefusal situation = iota

	// The run has reached data in a different place than the state describes.
	otherSecretHasData
	otherClusterHasData

	// The Secret holds no key.
	secretMissing
	otherClusterIsEmpty
	secretEmptied
	backupLacksLostKey
	backupLacksPinnedKey
	pinRefusesNewKey
	pinNewerThanState
	pinOlderThanState
	newClusterOrLoss
	otherSecretIsEmpty
	importIsEmpty
	importedKeyLost
	unknownKeyLost

	// The primary key is not the pinned key.
	keyChanged
	previousKeyIsBack
	pinnedKeyIsSecondary
	pinNamesPreviousKey
	pinNamesUnknownKey
	pinWithoutState

	// The requested key change cannot happen.
	pinRefusesRotation
	pinRefusesSuppliedKey
	pinRefusesPromotion
	rotationReverted
	rotationMissesPin
	rotationHasNoNewKey
	promotedKeyAbsent
	rotationWithPromotion
	rotationInReplacement
	rotationPending
	rotationLost
	agentsSilent
	agentsStaleWithUndo
	agentsStaleWithoutUndo

	// The Secret cannot be used or written.
	invalidWithState
	invalidWithPin
	invalidWithoutFingerprint
	invalidAndPinDiffers
	secretImmutable
	deletingWithKey
	deletingWithoutKey
	namespaceMissing
	namespaceTerminating

	// Apply found something that the plan did not show.
	changedSincePlan
	otherKeySincePlan
	lostBeforeAdoption
	secondWriter

	// A destroy cannot delete the Secret.
	deleteFindsOtherKey
	deleteFindsNoKey
	deleteFindsOtherSecret
	deleteLacksConnection
	deleteLacksCredentials

	situationCount
)

// refusal is an error that this package decides itself. Package keys decides the other refusals.
type refusal struct{ situation }

func (refusal) Error() string { return "the resource refuses the operation" }

func refusalAt(found keys.Observation, s situation) error {
	return &keys.ObservedError{Err: refusal{s}, Found: found}
}

// situationOf names the situation of the error in the facts.
func situationOf(f facts) situation {
	switch err := f.err; {
	case is[refusal](err):
		return as[refusal](err).situation
	case is[*agents.SilentError](err):
		return silentSituation(f)
	case is[*keys.NeverReadError](err):
		return either(f.pin != "", importedKeyLost, unknownKeyLost)
	case is[*keys.PinnedError](err), is[*keys.GoneError](err), is[*keys.SameKeysError](err):
		return either(f.primary == "", lossSituation(f), pinSituation(f))
	case is[*keys.ChangedError](err):
		return changeSituation(f)
	case is[*keys.PromoteError](err):
		return either(as[*keys.PromoteError](err).Rotation, rotationWithPromotion, promotedKeyAbsent)
	case is[*keys.NotAcceptedError](err) && as[*keys.NotAcceptedError](err).Recreated:
		return deleteFindsOtherSecret
	case is[*keys.NotAcceptedError](err):
		return either(f.primary == "", deleteFindsNoKey, deleteFindsOtherKey)
	case is[*keys.InDoubtError](err):
		return notARefusal // the write matters more than what the read-back found
	case is[*keys.DeletingError](err):
		return either(f.primary == "", deletingWithoutKey, deletingWithKey)
	case errors.Is(err, keys.ErrInvalidSecret):
		return either(f.primary == "", invalidSituation(f), secretImmutable)
	case errors.Is(err, keys.ErrNamespaceMissing):
		return namespaceMissing
	case errors.Is(err, keys.ErrNamespaceTerminating):
		return namespaceTerminating
	}
	return notARefusal
}

func lossSituation(f facts) situation {
	hasBackup, onlyPinRefuses := len(f.supplied) > 0, is[*keys.PinnedError](f.err)
	switch {
	case f.place == otherSecret:
		return otherSecretIsEmpty
	case f.stateKey == "":
		return either(hasBackup, backupLacksPinnedKey, newClusterOrLoss)
	case f.pinDiffers() && !f.pinIsNewer():
		return pinOlderThanState
	case f.pinDiffers() && !f.allow.Allows(f.stateKey):
		return pinNewerThanState
	case onlyPinRefuses:
		return either(hasBackup, backupLacksPinnedKey, pinRefusesNewKey)
	case hasBackup:
		return backupLacksLostKey
	case f.place == otherCluster:
		return otherClusterIsEmpty
	}
	return either(f.found.UID == "", secretMissing, secretEmptied)
}

func pinSituation(f facts) situation {
	prior, settings := f.input.Prior, f.input.Settings
	pinned, isSecondary := as[*keys.PinnedError](f.err), slices.Index(f.found.Fingerprints, f.pin) > 0
	rotates := pinned == nil || pinned.Rotation
	switch {
	case f.place == otherSecret:
		return otherSecretHasData
	case f.place == otherCluster:
		return otherClusterHasData
	case prior.Accepted == "", f.imported && !rotates && f.pinDiffers():
		return pinWithoutState
	case pinned == nil && !f.pinDiffers():
		return rotationHasNoNewKey
	case pinned != nil && (pinned.Promote != "" || rotates && settings.Promote == f.primary):
		return pinRefusesPromotion
	case rotates && f.pin == f.primary:
		return either(len(f.supplied) > 0, pinRefusesSuppliedKey, pinRefusesRotation)
	case rotates:
		return either(isSecondary, rotationReverted, rotationMissesPin)
	case isSecondary && !settings.Rotate && settings.Promote != f.pin:
		return pinnedKeyIsSecondary
	case f.primary == prior.Accepted:
		return either(f.pin == prior.Previous, pinNamesPreviousKey, pinNamesUnknownKey)
	}
	return either(f.primary == prior.Previous, previousKeyIsBack, keyChanged)
}

func invalidSituation(f facts) situation {
	switch {
	case f.place == otherSecret:
		return otherSecretHasData
	case f.place == otherCluster:
		return otherClusterHasData
	case f.stateKey == "":
		return either(f.pin != "", invalidWithPin, invalidWithoutFingerprint)
	}
	return either(f.pinDiffers(), invalidAndPinDiffers, invalidWithState)
}

func changeSituation(f facts) situation {
	switch {
	case is[secondWriterError](f.err):
		return secondWriter
	case f.primary == "" && f.stateKey == "":
		return lostBeforeAdoption
	case f.primary == "", len(as[*keys.ChangedError](f.err).Added) > 0, f.place == otherCluster:
		return changedSincePlan
	}
	return otherKeySincePlan
}

func silentSituation(f facts) situation {
	if written := as[*unconfirmedError](f.err); written != nil {
		return either(written.keptOldKey, agentsStaleWithUndo, agentsStaleWithoutUndo)
	}
	return agentsSilent
}

func either(condition bool, ifTrue, ifFalse situation) situation {
	if condition {
		return ifTrue
	}
	return ifFalse
}
