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
	// AdoptsDifferentAuthority means that the first instance ends with an accepted authority, and the
	// second instance takes an unrelated authority without consent.
	AdoptsDifferentAuthority
	// MayBeRenamedResource means that the first instance ends with an accepted authority, and the
	// second instance is created at an unknown store or host.
	MayBeRenamedResource
	// MayDeleteObjectInUse means that the first instance deletes its object, and the second instance
	// is created at an unknown object.
	MayDeleteObjectInUse
	// MayRegenerateAcceptedKey means that the first instance ends with its key missing. The second
	// instance is created at an unknown object, or generates a key for a Secret of the same name at
	// any address.
	MayRegenerateAcceptedKey
	// DifferentContents means that the instances plan different values for one Secret, store or host.
	DifferentContents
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
	sameObject, sameKey := first.IDs.Overlap(second.IDs), first.SharesKey(second)
	creates, generates := second.Intent == Create, second.KeySource == Generate
	unknown := creates && second.ObjectUnknown
	endsAccepted := first.LeavesState() && first.AcceptedFingerprint != ""
	// A create on an instance's own host can only be the replacement of that instance.
	replaces := creates && !unknown &&
		(first.sameHost(second) || second.PartOfReplacement && first.StateDir == second.StateDir)
	_, _, differ := DifferingContents(first, second)

	switch {
	case sameObject && first.Intent == Delete && (second.Intent == Keep || creates && !unknown),
		sameObject && first.DeletingInstanceID != "" && replaces:
		return DeletesObjectInUse
	case sameKey && first.AcceptedFingerprint != "" && generates:
		return RegeneratesAcceptedKey
	case sameKey && endsAccepted && second.KeySource != 0 && second.ReplaceableKeys != nil &&
		!slices.Contains(second.ReplaceableKeys, first.AcceptedFingerprint):
		return AdoptsDifferentAuthority
	case first.Kind == Authority && endsAccepted && !first.PartOfReplacement && unknown &&
		(sameKey || second.Name == ""):
		return MayBeRenamedResource
	case first.Intent == Delete && unknown:
		return MayDeleteObjectInUse
	case endsAccepted && first.AcceptedKeyMissing &&
		(unknown || generates && first.Name == second.Name):
		return MayRegenerateAcceptedKey
	case differ:
		return DifferentContents
	case first.Kind == Authority && sameKey && mayMintSecondAuthority(first, second):
		return MayCreateTwoAuthorities
	}
	return 0
}

// mayMintSecondAuthority reports whether second can mint without finding the authority that first
// holds.
func mayMintSecondAuthority(first, second *Claim) bool {
	switch {
	case second.KeySource == MayGenerate:
		return first.AcceptedFingerprint != "" &&
			(first.AcceptedKeyMissing || first.Intent == Keep && !first.IDs.Overlap(second.IDs))
	case second.KeySource != Generate:
		return false
	case first.KeySource == FromHost:
		return !first.sameHost(second)
	case first.KeySource == FromRemoteObject:
		return !first.IDs.Overlap(second.IDs)
	}
	return first.KeySource == Generate && !first.SharesStoreOrHost(second)
}

// DifferingContents finds a location for which the claims plan different values.
func DifferingContents(a, b *Claim) (ofA, ofB PlannedContent, found bool) {
	for _, ofA := range a.Contents {
		for _, ofB := range b.Contents {
			if ofA.Location == ofB.Location && ofA.Value != ofB.Value {
				return ofA, ofB, true
			}
		}
	}
	return PlannedContent{}, PlannedContent{}, false
}
