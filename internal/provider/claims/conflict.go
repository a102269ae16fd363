package claims

import "slices"

// ConflictReason is why two claims conflict. The zero ConflictReason means that they do not.
type ConflictReason int

// The reasons, in order of precedence. A reason holds for both kinds of key material, unless its
// comment names an authority.
const (
	// DeletesObjectInUse means that the first instance deletes an object that the second instance
	// keeps or creates, or that the first instance deletes on destroy and is replaced at the same
	// object.
	DeletesObjectInUse ConflictReason = iota + 1
	// RegeneratesAcceptedKey means that the second instance generates a key in place of the key that
	// the first instance has accepted.
	RegeneratesAcceptedKey
	// ChangesAuthorityWithoutConsent means that the first instance has accepted an authority and is
	// destroyed, and the second instance takes an unrelated authority without consent.
	ChangesAuthorityWithoutConsent
	// MayBeRenamedResource means that the first instance has accepted an authority and is destroyed,
	// and the second instance is created at an unknown store or host.
	MayBeRenamedResource
	// MayDeleteObjectInUse means that the first instance deletes its object, and the second instance
	// is created at an unknown object.
	MayDeleteObjectInUse
	// MayRegenerateAcceptedKey means that the first instance is destroyed while its key is missing.
	// The second instance is created at an unknown object, or generates a key for a Secret of the same
	// name at any address.
	MayRegenerateAcceptedKey
	// RequireDifferentValues means that the instances plan different values for one Secret, store or
	// host.
	RequireDifferentValues
	// MayCreateTwoAuthorities means that the first instance holds or mints an authority, and the
	// second instance may mint without reaching that authority.
	MayCreateTwoAuthorities
)

// ConflictError holds two conflicting claims, in the order in which conflictReason matched them.
type ConflictError struct {
	Reason        ConflictReason
	First, Second Claim
}

func (e *ConflictError) Error() string {
	return "two resources conflict over " + e.First.DisplayName
}

// FindConflict returns the conflict between two claims, or nil. FindConflict is pure and symmetric.
func FindConflict(a, b *Claim) *ConflictError {
	if DifferentClusters(a.ClusterUID, b.ClusterUID) {
		return nil // a rebuilt cluster can have the old address
	}
	forward, backward := conflictReason(a, b), conflictReason(b, a)
	switch {
	case backward != 0 && (forward == 0 || backward < forward):
		return &ConflictError{backward, *b, *a}
	case forward != 0:
		return &ConflictError{forward, *a, *b}
	}
	return nil
}

// conflictReason returns why the claims conflict, checking each rule with first and second in this
// order only. FindConflict tries both orders.
func conflictReason(first, second *Claim) ConflictReason {
	sameObject, sameKey := first.ObjectIDs.Overlap(second.ObjectIDs), first.MustShareKey(second)
	creates, generates := second.Intent == IntentCreate, second.KeySource == KeyIsNew
	unknown := creates && second.ObjectUnknown
	destroysAccepted := first.IsDestroy() && first.AcceptedFingerprint != ""
	// A create on an instance's own host can only be the replacement of that instance.
	replaces := creates && !unknown &&
		(first.sameHost(second) || second.PartOfReplacement && first.StateDir == second.StateDir)
	_, _, differ := FindDifferingValues(first, second)

	switch {
	case sameObject && first.Intent == IntentDelete &&
		(second.Intent == IntentKeep || creates && !unknown),
		sameObject && first.InstanceIDIfDestroyDeletes != "" && replaces:
		return DeletesObjectInUse
	case sameKey && first.AcceptedFingerprint != "" && generates:
		return RegeneratesAcceptedKey
	case sameKey && destroysAccepted && second.KeySource != 0 && second.ReplaceableKeys != nil &&
		!slices.Contains(second.ReplaceableKeys, first.AcceptedFingerprint):
		return ChangesAuthorityWithoutConsent
	case first.Kind == KindAuthority && destroysAccepted && !first.PartOfReplacement && unknown &&
		(sameKey || second.SecretOrDeployment == ""):
		return MayBeRenamedResource
	case first.Intent == IntentDelete && unknown:
		return MayDeleteObjectInUse
	case destroysAccepted && first.AcceptedKeyMissing &&
		(unknown || generates && first.SecretOrDeployment == second.SecretOrDeployment):
		return MayRegenerateAcceptedKey
	case differ:
		return RequireDifferentValues
	case first.Kind == KindAuthority && sameKey && mayMintSecondAuthority(first, second):
		return MayCreateTwoAuthorities
	}
	return 0
}

// mayMintSecondAuthority reports whether second can mint without finding the authority that first
// holds.
func mayMintSecondAuthority(first, second *Claim) bool {
	switch {
	case second.KeySource == KeyMayBeNew:
		return first.AcceptedFingerprint != "" &&
			(first.AcceptedKeyMissing ||
				first.Intent == IntentKeep && !first.ObjectIDs.Overlap(second.ObjectIDs))
	case second.KeySource != KeyIsNew:
		return false
	case first.KeySource == KeyFromHost:
		return !first.sameHost(second)
	case first.KeySource == KeyFromRemoteObject:
		return !first.ObjectIDs.Overlap(second.ObjectIDs)
	}
	return first.KeySource == KeyIsNew && !first.SharesStoreOrHost(second)
}

// FindDifferingValues finds a location for which the claims plan different values.
func FindDifferingValues(a, b *Claim) (ofA, ofB RequiredValue, found bool) {
	for _, ofA := range a.RequiredValues {
		for _, ofB := range b.RequiredValues {
			if ofA.Location == ofB.Location && ofA.Value != ofB.Value {
				return ofA, ofB, true
			}
		}
	}
	return RequiredValue{}, RequiredValue{}, false
}
