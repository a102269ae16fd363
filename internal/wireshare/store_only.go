package wireshare

import (
	"errors"
	"slices"
	"time"
)

// Reasons for a refusal in store-only mode, in which the caller has no state directory.
var (
	// ErrPublishedMissing means that an authority was accepted and the store is empty.
	ErrPublishedMissing = errors.New("the store does not hold the accepted authority")
	// ErrPublishedForeign means that the store holds neither the accepted authority nor its successor.
	ErrPublishedForeign = errors.New("the published authority is not the accepted authority or " +
		"its successor")
)

// decideStoreOnly is Decide for a caller without a state directory. ActionAdopt then only accepts
// the published authority, so ActionMint is the only action that writes.
func decideStoreOnly(
	o Observation, accepted string, s Settings, given consents, now time.Time,
) (Decision, error) {
	delete(given.by, AllowReplacingPublished) // there is nothing to publish
	d, err := chooseStoreOnly(o, accepted, s, given)
	if refusal, ok := errors.AsType[*Refusal](err); ok {
		refusal.Accepted = accepted
	}
	d.Warnings = slices.Concat(d.Warnings, observationWarnings(o, d, now), standingConsentWarnings(o, d, given))
	return d, err
}

// chooseStoreOnly is the decision table of store-only mode.
func chooseStoreOnly(o Observation, accepted string, s Settings, given consents) (Decision, error) {
	published, empty := o.Published.Info, o.Published.State == Absent
	previous, acceptedPrevious := published.PreviousFingerprint, s.PriorLocalPrevious
	same := published.Fingerprint == accepted
	accept := func(kind WarningKind, other string) Decision {
		return Decision{Action: ActionAdopt, Fingerprint: published.Fingerprint,
			Warnings: []Warning{{Kind: kind, Fingerprint: published.Fingerprint, Other: other}}}
	}
	switch {
	case o.Published.State == Unreadable:
		return refusePublished(o, accepted)
	case empty && accepted != "":
		return refuse(o, &Refusal{Err: ErrPublishedMissing})
	case empty && !s.MintIfAbsent:
		return refuse(o, &Refusal{Err: ErrNothingToAdopt})
	case empty:
		return Decision{Action: ActionMint, Warnings: []Warning{{Kind: WarnMint}}}, nil
	case accepted == "":
		return Decision{Action: ActionAdopt, Fingerprint: published.Fingerprint}, nil
	case same && (previous == acceptedPrevious || !s.Remembers):
		return Decision{Action: ActionHold, Fingerprint: accepted}, nil
	case same && previous == "":
		return accept(WarnPreviousRetired, acceptedPrevious), nil
	case same && acceptedPrevious == "" && Predecessor(published) == previous:
		return accept(WarnPreviousBack, previous), nil
	case Predecessor(published) == accepted && (previous == "" || previous == accepted):
		return accept(WarnRotated, accepted), nil
	}
	return given.decide(o, &Refusal{Err: ErrPublishedForeign},
		step{AllowReplacingLocal, accepted, accept(WarnAcceptedChanged, accepted)})
}
