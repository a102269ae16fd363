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
	otherClusterIsEmpty
	secretEmptied
	backupLacksLostKey
	backupLacksPinnedKey
	pinRefusesNewKey
	pinNewerThanState
	pinOlderThanState
	newClusterOrLostKey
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
	rotationNotToPinnedKey
	rotationHasNoNewKey
	promotedKeyAbsent
	rotationWithPromotion
	rotationInReplacement
	rotationPending
	triggerRecordedWithoutRotation
	agentsSilent
	agentsStaleWithUndo
	agentsStaleWithoutUndo

	// The Secret cannot be used or written.
	invalidKeysWithState
	invalidKeysWithPin
	invalidKeysWithoutFingerprint
	invalidKeysAndPinDiffers
	secretImmutable
	terminatingWithKey
	terminatingWithoutKey
	namespaceMissing
	namespaceTerminating

	// Apply found something that the plan did not show.
	changedSincePlan
	otherKeySincePlan
	keyLostBeforeAdoption
	otherResourceWroteKey

	// A destroy cannot delete the Secret.
	deleteFindsOtherKey
	deleteFindsNoKey
	deleteFindsOtherSecret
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
		return chooseSituation(f.pin != "", importedKeyLost, unknownKeyLost)
	case hasErrorType[*keys.PinnedError](err), hasErrorType[*keys.GoneError](err),
		hasErrorType[*keys.SameKeysError](err):
		return chooseSituation(f.livePrimaryKey == "", lostKeySituation(f), pinMismatchSituation(f))
	case hasErrorType[*keys.ChangedError](err):
		return changedSincePlanSituation(f)
	case hasErrorType[*keys.PromoteError](err):
		return chooseSituation(errorAs[*keys.PromoteError](err).Rotation, rotationWithPromotion,
			promotedKeyAbsent)
	case hasErrorType[*keys.NotAcceptedError](err) && errorAs[*keys.NotAcceptedError](err).Recreated:
		return deleteFindsOtherSecret
	case hasErrorType[*keys.NotAcceptedError](err):
		return chooseSituation(f.livePrimaryKey == "", deleteFindsNoKey, deleteFindsOtherKey)
	case hasErrorType[*keys.InDoubtError](err):
		return notARefusal // the write matters more than what the read-back found
	case hasErrorType[*keys.DeletingError](err):
		return chooseSituation(f.livePrimaryKey == "", terminatingWithoutKey, terminatingWithKey)
	case errors.Is(err, keys.ErrInvalidSecret):
		return chooseSituation(f.livePrimaryKey == "", invalidKeysSituation(f), secretImmutable)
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
	case f.locationMatch == otherSecret:
		return otherSecretIsEmpty
	case f.stateKey == "":
		return chooseSituation(hasBackup, backupLacksPinnedKey, newClusterOrLostKey)
	case f.pinDiffersFromState() && !f.pinIsNewerThanState():
		return pinOlderThanState
	case f.pinDiffersFromState() && !f.allowReplacingKey.Allows(f.stateKey):
		return pinNewerThanState
	case onlyPinRefuses:
		return chooseSituation(hasBackup, backupLacksPinnedKey, pinRefusesNewKey)
	case hasBackup:
		return backupLacksLostKey
	case f.locationMatch == otherCluster:
		return otherClusterIsEmpty
	}
	return chooseSituation(f.observed.UID == "", secretMissing, secretEmptied)
}

func pinMismatchSituation(f refusalFacts) refusalSituation {
	prior, settings := f.decisionInput.Prior, f.decisionInput.Settings
	pinned := errorAs[*keys.PinnedError](f.err)
	isSecondary := slices.Index(f.observed.Fingerprints, f.pin) > 0
	rotates := pinned == nil || pinned.Rotation
	switch {
	case f.locationMatch == otherSecret:
		return otherSecretHasData
	case f.locationMatch == otherCluster:
		return otherClusterHasData
	case prior.Accepted == "", f.imported && !rotates && f.pinDiffersFromState():
		return pinWithoutState
	case pinned == nil && !f.pinDiffersFromState():
		return rotationHasNoNewKey
	case pinned != nil && (pinned.Promote != "" || rotates && settings.Promote == f.livePrimaryKey):
		return pinRefusesPromotion
	case rotates && f.pin == f.livePrimaryKey:
		return chooseSituation(len(f.suppliedKeys) > 0, pinRefusesSuppliedKey, pinRefusesRotation)
	case rotates:
		return chooseSituation(isSecondary, rotationReverted, rotationNotToPinnedKey)
	case isSecondary && !settings.Rotate && settings.Promote != f.pin:
		return pinnedKeyIsSecondary
	case f.livePrimaryKey == prior.Accepted:
		return chooseSituation(f.pin == prior.Previous, pinNamesPreviousKey, pinNamesUnknownKey)
	}
	return chooseSituation(f.livePrimaryKey == prior.Previous, previousKeyIsBack, keyChanged)
}

func invalidKeysSituation(f refusalFacts) refusalSituation {
	switch {
	case f.locationMatch == otherSecret:
		return otherSecretHasData
	case f.locationMatch == otherCluster:
		return otherClusterHasData
	case f.stateKey == "":
		return chooseSituation(f.pin != "", invalidKeysWithPin, invalidKeysWithoutFingerprint)
	}
	return chooseSituation(f.pinDiffersFromState(), invalidKeysAndPinDiffers, invalidKeysWithState)
}

func changedSincePlanSituation(f refusalFacts) refusalSituation {
	switch {
	case hasErrorType[otherResourceWroteKeyError](f.err):
		return otherResourceWroteKey
	case f.livePrimaryKey == "" && f.stateKey == "":
		return keyLostBeforeAdoption
	case f.livePrimaryKey == "", len(errorAs[*keys.ChangedError](f.err).Added) > 0,
		f.locationMatch == otherCluster:
		return changedSincePlan
	}
	return otherKeySincePlan
}

func silentAgentsSituation(f refusalFacts) refusalSituation {
	if written := errorAs[*unconfirmedKeyChangeError](f.err); written != nil {
		return chooseSituation(written.keptOldKey, agentsStaleWithUndo, agentsStaleWithoutUndo)
	}
	return agentsSilent
}

func chooseSituation(condition bool, ifTrue, ifFalse refusalSituation) refusalSituation {
	if condition {
		return ifTrue
	}
	return ifFalse
}
