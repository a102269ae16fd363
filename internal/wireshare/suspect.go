package wireshare

import (
	"errors"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Suspect is the input that may explain a refusal. Most refusals have two explanations: something is
// damaged, or an input names a different, healthy system, which a repair would then damage.
type Suspect int

const (
	// NoSuspect means that no wrong input explains the refusal, as in an unfinished rotation.
	NoSuspect Suspect = iota

	// The facts point to one of these inputs, so the message offers to replace no authority.

	// SuspectID is the deployment ID.
	SuspectID
	// SuspectHost is the host, or its state directory.
	SuspectHost
	// SuspectStore is the store's name, region or account.
	SuspectStore
	// SuspectNewStore is a store that differs from the store in Terraform's state.
	SuspectNewStore
	// SuspectFingerprint is the fingerprint that a command expects.
	SuspectFingerprint
	// SuspectIDOrHost and SuspectIDOrStore mean that no third input rules out either of the two.
	SuspectIDOrHost
	SuspectIDOrStore

	// Damage leaves the same facts as one of these inputs, so the message names the input first, and
	// then offers the repair.

	// SuspectHostOrDamage is a state directory whose path is the path in state, on a different machine.
	SuspectHostOrDamage
	// SuspectStoreOrDamage is a store whose name is the name in state, in a different account or share.
	SuspectStoreOrDamage
	// SuspectEitherOrDamage is the host or the store.
	SuspectEitherOrDamage
)

// PointsToInput reports whether a wrong input explains the facts better than damage does.
func (s Suspect) PointsToInput() bool { return s != NoSuspect && s < SuspectHostOrDamage }

// Expectation is what the caller knew before it read the host and the store.
type Expectation struct {
	// Fingerprint is the accepted fingerprint, or the fingerprint that a command expects, or "".
	Fingerprint string
	// Host and Store compare the inputs with Terraform's state.
	Host, Store History
}

// History says whether an input is the same as in Terraform's state.
type History int

const (
	// Unrecorded means that there is no state, or that the state does not name this input.
	Unrecorded History = iota
	// Unchanged means that the state names the same host or store.
	Unchanged
	// Changed means that the state names a different host or store.
	Changed
)

// Suspect returns the input that disagrees with the other facts.
func (r *Refusal) Suspect(e Expectation) Suspect {
	switch {
	case r.hostDeployment != "":
		if r.storeDeployment == r.hostDeployment {
			return SuspectID
		}
		return SuspectIDOrHost
	case e.Store == Changed && r.concernsStoreContent():
		return SuspectNewStore
	case r.isAny(ErrOtherDeployment, ErrPublishedForeign, ErrPublishedMissing) && e.Store == Unchanged:
		return SuspectStoreOrDamage
	case r.isAny(ErrOtherDeployment):
		if r.publishes(e.Fingerprint) {
			return SuspectIDOrHost
		}
		return SuspectStore
	case r.isAny(ErrPublishedUnreadable) && (r.storeDeployment != "" || errors.Is(r.Cause, wirecert.ErrDeployment)):
		if r.publishes(e.Fingerprint) {
			return SuspectID
		}
		return SuspectIDOrStore
	case r.isAny(ErrNoAuthority, ErrNothingToAdopt):
		if r.Local != "" { // the host's authority confirms the ID
			return SuspectStore
		}
		return SuspectIDOrStore
	case r.isAny(ErrDiffer, ErrAcceptedGone):
		return r.oddSide(e)
	case r.isAny(ErrUnexpected) && r.Local != "" && r.Published != "":
		return r.oddOfThree(e)
	}
	return NoSuspect
}

// concernsStoreContent reports whether a different store could have avoided the refusal. Every
// refusal that offers a consent is of that kind.
func (r *Refusal) concernsStoreContent() bool {
	return len(r.Consents) > 0 || r.storeDeployment != "" ||
		r.isAny(ErrPublishedMissing, ErrGone, ErrLost, ErrPreviousDiffer, ErrContradiction)
}

// oddSide returns the side that lacks the expected authority. If the state shows that this side
// once had the authority, the side may have been overwritten.
func (r *Refusal) oddSide(e Expectation) Suspect {
	hostIsOdd := r.Local != "" && !r.holds(e.Fingerprint)
	storeIsOdd := r.Published != "" && !r.publishes(e.Fingerprint)
	switch {
	case hostIsOdd == storeIsOdd:
		return SuspectEitherOrDamage
	case hostIsOdd && e.Host == Unchanged:
		return SuspectHostOrDamage
	case hostIsOdd:
		return SuspectHost
	case e.Store == Unchanged:
		return SuspectStoreOrDamage
	}
	return SuspectStore
}

// oddOfThree compares a command's fingerprint, the host and the store. Sides that share an authority
// belong to one system, and differ only because a rotation is unfinished.
func (r *Refusal) oddOfThree(e Expectation) Suspect {
	switch {
	case r.Local == r.Published:
		return SuspectFingerprint
	case r.publishes(r.Local), r.holds(r.Published), r.holds(e.Fingerprint) == r.publishes(e.Fingerprint):
		return NoSuspect
	}
	return r.oddSide(e)
}

// holds reports whether the host has the authority, as its current or its previous authority.
func (r *Refusal) holds(fingerprint string) bool {
	return fingerprint != "" && slices.Contains([]string{r.Local, r.LocalPrevious}, fingerprint)
}

// publishes reports whether the store has the authority, as its current or its previous authority.
func (r *Refusal) publishes(fingerprint string) bool {
	return fingerprint != "" && slices.Contains([]string{r.Published, r.PublishedPrevious}, fingerprint)
}
