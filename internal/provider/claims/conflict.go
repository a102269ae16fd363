package claims

import "slices"

// Reason is why two claims conflict. The zero Reason means that they do not.
type Reason int

// The reasons, in order of precedence. A reason holds for both kinds of key material, unless its
// comment names an authority.
const (
	// DeletesKept means that the first instance deletes an object that the second instance keeps or
	// creates, or that the first instance deletes on destroy and is replaced at the same object.
	DeletesKept Reason = iota + 1
	// Regenerates means that the second instance generates a key in place of the key that the first
	// instance has accepted.
	Regenerates
	// AdoptsDifferent means that the first instance ends with an accepted authority, and the second
	// instance takes an unrelated authority without consent.
	AdoptsDifferent
	// MayBeRenamed means that the first instance ends with an accepted authority, and the second
	// instance is created at an unknown store or host.
	MayBeRenamed
	// MayDeleteKept means that the first instance deletes its object, and the second instance is
	// created at an unknown object.
	MayDeleteKept
	// MayRegenerate means that the first instance ends with its key missing. The second instance is
	// created at an unknown object, or generates a key for a Secret of the same name at any address.
	MayRegenerate
	// DifferentContents means that the instances plan different values for one Secret, store or host.
	DifferentContents
	// TwoAuthorities means that the first instance holds or mints an authority, and the second
	// instance may mint without reaching that authority.
	TwoAuthorities
)

// ConflictError holds two conflicting claims, in the order in which reason matched them.
type ConflictError struct {
	Reason        Reason
	First, Second Claim
}

func (e *ConflictError) Error() string { return "two resources conflict over " + e.First.Label }

// Conflict returns the conflict between two claims, or nil. Conflict is pure and symmetric.
func Conflict(a, b *Claim) *ConflictError {
	if DifferentClusters(a.Cluster, b.Cluster) {
		return nil // a rebuilt cluster can have the old address
	}
	forward, backward := reason(a, b), reason(b, a)
	switch {
	case backward != 0 && (forward == 0 || backward < forward):
		return &ConflictError{backward, *b, *a}
	case forward != 0:
		return &ConflictError{forward, *a, *b}
	}
	return nil
}

// reason returns why the claims conflict, checking each rule with first and second in this order
// only. Conflict tries both orders.
func reason(first, second *Claim) Reason {
	sameObject, sameKey := first.IDs.Overlap(second.IDs), first.SharesKey(second)
	creates, generates := second.Intent == Create, second.Source == Generate
	unknown := creates && second.Unknown
	endsAccepted := first.Ends() && first.Accepted != ""
	// A create on an instance's own host can only be the replacement of that instance.
	replaces := creates && !unknown &&
		(first.sameHost(second) || second.Replacement && first.StateDir == second.StateDir)
	_, _, differ := DifferingContents(first, second)

	switch {
	case sameObject && first.Intent == Delete && (second.Intent == Keep || creates && !unknown),
		sameObject && first.Owner != "" && replaces:
		return DeletesKept
	case sameKey && first.Accepted != "" && generates:
		return Regenerates
	case sameKey && endsAccepted && second.Source != 0 && second.Succeeds != nil &&
		!slices.Contains(second.Succeeds, first.Accepted):
		return AdoptsDifferent
	case first.Kind == Authority && endsAccepted && !first.Replacement && unknown &&
		(sameKey || second.Name == ""):
		return MayBeRenamed
	case first.Intent == Delete && unknown:
		return MayDeleteKept
	case endsAccepted && first.Missing && (unknown || generates && first.Name == second.Name):
		return MayRegenerate
	case differ:
		return DifferentContents
	case first.Kind == Authority && sameKey && mintsBeside(first, second):
		return TwoAuthorities
	}
	return 0
}

// mintsBeside reports whether second can mint without finding the authority that first holds.
func mintsBeside(first, second *Claim) bool {
	switch {
	case second.Source == MayGenerate:
		return first.Accepted != "" &&
			(first.Missing || first.Intent == Keep && !first.IDs.Overlap(second.IDs))
	case second.Source != Generate:
		return false
	case first.Source == Host:
		return !first.sameHost(second)
	case first.Source == Remote:
		return !first.IDs.Overlap(second.IDs)
	}
	return first.Source == Generate && !first.Reaches(second)
}

// DifferingContents finds a location for which the claims plan different values.
func DifferingContents(a, b *Claim) (ofA, ofB Content, found bool) {
	for _, ofA := range a.Contents {
		for _, ofB := range b.Contents {
			if ofA.Location == ofB.Location && ofA.Value != ofB.Value {
				return ofA, ofB, true
			}
		}
	}
	return Content{}, Content{}, false
}
