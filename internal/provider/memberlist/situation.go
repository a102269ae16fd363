package memberlist

import (
	"errors"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// refusalSituation names what a refusal means. Most refusals have two explanations: the Secret is
// damaged, or an input names the wrong thing. A situation selects the message, and never the
// verdict.
type refusalSituation int

const (
	notARefusal refusalSituation = iota

	// The run has reached data in a different place than the state describes.
	otherSecretHasData
	otherClusterHasData

	// The Secret holds no key.
	secretMissing
	otherClusterHasNoKey
	secretEmptied
	backupLacksLostKey
	backupLacksPinnedKey
	pinRefusesNewKey
	pinNewerThanState
	pinOlderThanState
	pinnedKeyMissingWithoutState
	otherSecretHasNoKey
	importedSecretIsEmpty
	importedKeyLost
	keyLostWithoutFingerprint

	// The primary key is not the pinned key.
	keyChangedSinceApply
	previousKeyIsBack
	pinnedKeyIsSecondary
	pinNamesPreviousKey
	pinNamesUnknownKey
	pinMismatchWithoutState

	// The requested key change cannot happen.
	pinRefusesRotation
	pinRefusesSuppliedKey
	pinRefusesPromotion
	triggerRevertDropsPinnedKey
	rotationNotToPinnedKey
	rotationHasNoNewKey
	promotedKeyAbsent
	rotationWithPromotion
	rotationInReplacement
	rotationPendingAfterReplacement
	triggerRecordedWithoutRotation
	agentsSilentBeforeChange
	agentsStaleOldKeyKept
	agentsStaleOldKeyDiscarded

	// The Secret cannot be used or written.
	invalidKeysWithAcceptedKey
	invalidKeysWithPin
	invalidKeysWithoutFingerprint
	invalidKeysAndPinDiffers
	secretImmutable
	secretTerminatingWithKey
	secretTerminatingWithoutKey
	namespaceMissing
	namespaceTerminating

	// Apply found something that the plan did not show.
	changedSincePlan
	keyChangedSincePlan
	keyLostBeforeAdoption
	otherResourceWroteKey

	// A destroy cannot delete the Secret.
	deleteFindsOtherKey
	deleteFindsNoKey
	deleteFindsRecreatedSecret
	deleteLacksConnection
	deleteLacksCredentials

	situationCount
)

// refusalError is an error that this package decides itself. Package keys decides the other
// refusals.
type refusalError struct{ refusalSituation }

func (refusalError) Error() string { return "the resource refuses the operation" }

func refusalWithObservation(found keys.Observation, s refusalSituation) error {
	return &keys.ObservedError{Err: refusalError{s}, Found: found}
}

// situationOf names the situation of the error in the facts.
func situationOf(f refusalFacts) refusalSituation {
	switch err := f.err; {
	case hasErrorType[refusalError](err):
		return errorAs[refusalError](err).refusalSituation
	case hasErrorType[*agents.SilentError](err):
		return silentAgentsSituation(f)
	case hasErrorType[*keys.NeverReadError](err):
		return ifElse(f.pinnedKey != "", importedKeyLost, keyLostWithoutFingerprint)
	case hasErrorType[*keys.PinnedError](err), hasErrorType[*keys.GoneError](err),
		hasErrorType[*keys.SameKeysError](err):
		return ifElse(f.livePrimaryKey == "", lostKeySituation(f), pinMismatchSituation(f))
	case hasErrorType[*keys.ChangedError](err):
		return changedSincePlanSituation(f)
	case hasErrorType[*keys.PromoteError](err):
		return ifElse(errorAs[*keys.PromoteError](err).Rotation, rotationWithPromotion,
			promotedKeyAbsent)
	case hasErrorType[*keys.NotAcceptedError](err) && errorAs[*keys.NotAcceptedError](err).Recreated:
		return deleteFindsRecreatedSecret
	case hasErrorType[*keys.NotAcceptedError](err):
		return ifElse(f.livePrimaryKey == "", deleteFindsNoKey, deleteFindsOtherKey)
	case hasErrorType[*keys.InDoubtError](err):
		return notARefusal // the write matters more than what the read-back found
	case hasErrorType[*keys.DeletingError](err):
		return ifElse(f.livePrimaryKey == "", secretTerminatingWithoutKey, secretTerminatingWithKey)
	case errors.Is(err, keys.ErrInvalidSecret):
		return ifElse(f.livePrimaryKey == "", invalidKeysSituation(f), secretImmutable)
	case errors.Is(err, keys.ErrNamespaceMissing):
		return namespaceMissing
	case errors.Is(err, keys.ErrNamespaceTerminating):
		return namespaceTerminating
	}
	return notARefusal
}

func lostKeySituation(f refusalFacts) refusalSituation {
	hasBackup, onlyPinRefuses := len(f.suppliedKeys) > 0, hasErrorType[*keys.PinnedError](f.err)
	switch {
	case f.locationMatch == locationOtherSecret:
		return otherSecretHasNoKey
	case f.keyInState == "":
		return ifElse(hasBackup, backupLacksPinnedKey, pinnedKeyMissingWithoutState)
	case f.pinDiffersFromState() && !f.pinIsNewerThanState():
		return pinOlderThanState
	case f.pinDiffersFromState() && !f.allowReplacingKey.Allows(f.keyInState):
		return pinNewerThanState
	case onlyPinRefuses:
		return ifElse(hasBackup, backupLacksPinnedKey, pinRefusesNewKey)
	case hasBackup:
		return backupLacksLostKey
	case f.locationMatch == locationOtherCluster:
		return otherClusterHasNoKey
	}
	return ifElse(f.observed.UID == "", secretMissing, secretEmptied)
}

func pinMismatchSituation(f refusalFacts) refusalSituation {
	prior, settings := f.decisionInput.Prior, f.decisionInput.Settings
	pinned := errorAs[*keys.PinnedError](f.err)
	isSecondary := slices.Index(f.observed.Fingerprints, f.pinnedKey) > 0
	rotates := pinned == nil || pinned.Rotation
	switch {
	case f.locationMatch == locationOtherSecret:
		return otherSecretHasData
	case f.locationMatch == locationOtherCluster:
		return otherClusterHasData
	case prior.Accepted == "", f.unappliedImport && !rotates && f.pinDiffersFromState():
		return pinMismatchWithoutState
	case pinned == nil && !f.pinDiffersFromState():
		return rotationHasNoNewKey
	case pinned != nil && (pinned.Promote != "" || rotates && settings.Promote == f.livePrimaryKey):
		return pinRefusesPromotion
	case rotates && f.pinnedKey == f.livePrimaryKey:
		return ifElse(len(f.suppliedKeys) > 0, pinRefusesSuppliedKey, pinRefusesRotation)
	case rotates:
		return ifElse(isSecondary, triggerRevertDropsPinnedKey, rotationNotToPinnedKey)
	case isSecondary && !settings.Rotate && settings.Promote != f.pinnedKey:
		return pinnedKeyIsSecondary
	case f.livePrimaryKey == prior.Accepted:
		return ifElse(f.pinnedKey == prior.Previous, pinNamesPreviousKey, pinNamesUnknownKey)
	}
	return ifElse(f.livePrimaryKey == prior.Previous, previousKeyIsBack, keyChangedSinceApply)
}

func invalidKeysSituation(f refusalFacts) refusalSituation {
	switch {
	case f.locationMatch == locationOtherSecret:
		return otherSecretHasData
	case f.locationMatch == locationOtherCluster:
		return otherClusterHasData
	case f.keyInState == "":
		return ifElse(f.pinnedKey != "", invalidKeysWithPin, invalidKeysWithoutFingerprint)
	}
	return ifElse(f.pinDiffersFromState(), invalidKeysAndPinDiffers, invalidKeysWithAcceptedKey)
}

func changedSincePlanSituation(f refusalFacts) refusalSituation {
	switch {
	case hasErrorType[otherResourceWroteKeyError](f.err):
		return otherResourceWroteKey
	case f.livePrimaryKey == "" && f.keyInState == "":
		return keyLostBeforeAdoption
	case f.livePrimaryKey == "", len(errorAs[*keys.ChangedError](f.err).Added) > 0,
		f.locationMatch == locationOtherCluster:
		return changedSincePlan
	}
	return keyChangedSincePlan
}

func silentAgentsSituation(f refusalFacts) refusalSituation {
	if written := errorAs[*unconfirmedKeyChangeError](f.err); written != nil {
		return ifElse(written.keptOldKey, agentsStaleOldKeyKept, agentsStaleOldKeyDiscarded)
	}
	return agentsSilentBeforeChange
}

func ifElse(condition bool, ifTrue, ifFalse refusalSituation) refusalSituation {
	if condition {
		return ifTrue
	}
	return ifFalse
}
