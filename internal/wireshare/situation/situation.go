package situation

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Situation is a refusal together with the facts that change its advice.
type Situation int

// The situations, in the order of their texts in Explain.
const (
	// Two authorities of one deployment.
	HostDiffers Situation = iota
	StoreDiffers
	StoreOverwritten
	AcceptedReplaced
	OtherStore
	Undecided
	FingerprintDiffers
	Contradiction

	// A rotation.
	StoreRolledBack
	HostAhead
	HostAheadAndRetired
	StoreAhead
	StoreAheadAndRetired
	FingerprintBehind
	FingerprintRetired
	PipeBehind
	RetirementUnpublished
	RetirementMissed
	RetiredIsBack
	PreviousDiffer
	Reissued

	// An empty store or host.
	StoreLost
	NewStoreEmpty
	ExpectedNotPublished
	NothingPublished
	OnlyOnHost
	UnacceptedOnlyOnHost
	Overtaken
	BothLost
	BothLostInNewStore
	HostEmpty
	HostEmptyInOverlap

	// A different deployment.
	WrongID
	IDFromHost
	IDUnconfirmed
	HostOfOtherDeployment
	HostOrIDOfOtherDeployment
	StoreOfOtherDeployment
	OverwrittenByOtherDeployment

	// Damaged files.
	HostDamaged
	KeyNeedsConversion
	OwnCA
	StoreDamaged
	StoreInvalid
	PipeInvalid

	Expired
	PlanChanged
	PlannedAuthorityGone
	// Failed is a failure whose own error has the remedy, such as a denied request.
	Failed

	// Count is the number of situations.
	Count
)

// incident is a refusal and the run that met the refusal.
type incident struct {
	*wireshare.Refusal
	run         Run
	host, store wireshare.Side
}

func newIncident(refusal *wireshare.Refusal, run Run) incident {
	run.Expected = cmp.Or(refusal.Accepted, run.Expected)
	return incident{refusal, run, refusal.Observed.Local, refusal.Observed.Published}
}

// Of returns the situation of a refusal. Of is pure.
func Of(refusal *wireshare.Refusal, run Run) Situation {
	return newIncident(refusal, run).ofReason(refusal.Err)
}

//nolint:errorlint // a Refusal's reason is never wrapped
func (i incident) ofReason(reason error) Situation {
	switch reason {
	case wireshare.ErrLocalUnreadable, wireshare.ErrPublishedUnreadable, wireshare.ErrOtherDeployment:
		return i.ofUnreadable()
	case wireshare.ErrUnexpected, wireshare.ErrPredecessorMissing:
		return i.ofUnexpected()
	case wireshare.ErrDiffer:
		return i.ofUnrelated()
	case wireshare.ErrPublishedForeign, wireshare.ErrAcceptedGone:
		return i.ofAcceptedGone()
	case wireshare.ErrLost, wireshare.ErrGone, wireshare.ErrPublishedMissing, wireshare.ErrNoAuthority,
		wireshare.ErrNothingToAdopt, wireshare.ErrNothingToPublish:
		return i.ofEmpty()
	case wireshare.ErrLocalAhead:
		return i.unlessPiped(i.ofHostAhead(), PipeBehind)
	case wireshare.ErrPublishedPresents:
		return i.unlessPiped(RetirementUnpublished, PipeBehind)
	case wireshare.ErrLocalBehind:
		return i.ofStoreAhead(i.holdings().host)
	case wireshare.ErrRetiredElsewhere:
		return RetirementMissed
	case wireshare.ErrOlderCopy:
		return RetiredIsBack
	case wireshare.ErrPreviousDiffer:
		return PreviousDiffer
	case wireshare.ErrReissued:
		return Reissued
	case wireshare.ErrOvertaken:
		return Overtaken
	case wireshare.ErrContradiction:
		return Contradiction
	case wireshare.ErrDeploymentUnconfirmed:
		return IDUnconfirmed
	case wireshare.ErrExpired:
		return Expired
	case wireshare.ErrPlanChanged:
		if i.Observed.Empty() {
			return PlannedAuthorityGone
		}
		return PlanChanged
	default:
		return Failed
	}
}

func (i incident) ofHostAhead() Situation {
	if known := i.holdings(); known.host.drops(known.store) {
		return HostAheadAndRetired
	}
	return HostAhead
}

func (i incident) ofStoreAhead(behind holding) Situation {
	if i.holdings().store.drops(behind) {
		return StoreAheadAndRetired
	}
	return StoreAhead
}

func (i incident) ofFingerprint() Situation {
	switch known := i.holdings(); {
	case known.store.has(i.run.Expected):
		return FingerprintBehind
	case known.store.continues(i.run.Expected):
		return FingerprintRetired
	default:
		return FingerprintDiffers
	}
}

// ofAcceptedReplaced is for the state's store, if neither side holds the accepted authority. Only a
// rollback can be told from a second rotation that has finished.
func (i incident) ofAcceptedReplaced() Situation {
	if i.Published == i.run.ExpectedPrevious && i.PublishedPrevious == "" {
		return StoreRolledBack
	}
	return AcceptedReplaced
}

// ofUnrelated is for a host and a store of which neither holds or names the other's authority.
func (i incident) ofUnrelated() Situation {
	onHost, inStore := i.isExpected(i.host), i.isExpected(i.store)
	switch {
	case inStore:
		return HostDiffers
	case i.run.History == Changed:
		return OtherStore
	case i.run.isStateStore() && onHost:
		return StoreOverwritten
	case i.run.isStateStore():
		return i.ofAcceptedReplaced()
	case onHost:
		return StoreDiffers
	default:
		return Undecided
	}
}

// ofUnexpected is for a command that stopped at --fingerprint, before it compared the two sides.
func (i incident) ofUnexpected() Situation {
	switch {
	case i.store.State == wireshare.Absent:
		return i.ofOnlyOnHost()
	case i.host.Other.Deployment != "", i.store.Other.Deployment != "":
		return i.ofUnreadable()
	case i.Local == "", i.Published == "", i.Local == i.Published:
		return i.ofFingerprint()
	case !i.isExpected(i.host) && !i.isExpected(i.store):
		return FingerprintDiffers // a line that follows a rotation would override --fingerprint
	}
	_, err := wireshare.Decide(i.Observed, "", wireshare.Settings{}, time.Time{})
	different, _ := errors.AsType[*wireshare.Refusal](err) // different keys always need a consent
	return i.ofReason(different.Err)
}

func (i incident) ofAcceptedGone() Situation {
	switch {
	case i.store.State == wireshare.Absent:
		return UnacceptedOnlyOnHost
	case i.isExpected(i.store):
		return i.ofStoreAhead(i.holdings().expected)
	case i.run.isStateStore():
		return i.ofAcceptedReplaced()
	default:
		return OtherStore
	}
}

func (i incident) ofEmpty() Situation {
	missing := errors.Is(i.Err, wireshare.ErrPublishedMissing)
	lost := i.host.Marker || errors.Is(i.Err, wireshare.ErrGone)
	switch {
	case i.PublishedPrevious != "":
		return HostEmptyInOverlap
	case i.store.State != wireshare.Absent:
		return HostEmpty
	case i.host.State == wireshare.Whole:
		return i.ofOnlyOnHost()
	case i.host.Interrupted:
		return HostDamaged
	case missing && !slices.Contains([]string{"", i.run.Expected}, i.Observed.Earlier.Fingerprint):
		return Overtaken // a standby that missed the rotation could publish the accepted authority
	case missing && i.run.History == Changed:
		return NewStoreEmpty
	case missing:
		return StoreLost
	case lost && i.run.History == Changed:
		return BothLostInNewStore
	case lost:
		return BothLost
	case i.run.Expected != "":
		return ExpectedNotPublished
	default:
		return NothingPublished
	}
}

// ofOnlyOnHost is for a command that found an empty store, and an authority on the host.
func (i incident) ofOnlyOnHost() Situation {
	switch {
	case i.isExpected(i.host):
		return OnlyOnHost
	case i.run.IDFromHost:
		return IDUnconfirmed
	case i.run.Expected != "":
		return UnacceptedOnlyOnHost
	default:
		return OnlyOnHost
	}
}

func (i incident) ofUnreadable() Situation {
	hostID, storeID := i.host.Other.Deployment, i.store.Other.Deployment
	switch {
	case i.run.IDFromHost && !i.isExpected(i.host) && (storeID != "" || errors.Is(i.Cause, wirecert.ErrDeployment)):
		return IDFromHost
	case hostID != "" && hostID == storeID:
		return WrongID
	case hostID != "" && i.store.State == wireshare.Whole:
		return HostOfOtherDeployment
	case hostID != "":
		return HostOrIDOfOtherDeployment
	case i.host.Damage != nil:
		return i.ofDamage()
	case i.host.State == wireshare.Unreadable:
		return Failed
	case storeID != "" && i.run.isStateStore():
		return OverwrittenByOtherDeployment
	case storeID != "" && i.Published == i.run.Expected:
		return WrongID
	case storeID != "":
		return StoreOfOtherDeployment
	case i.run.Medium == Pipe:
		return PipeInvalid
	case i.store.Invalid && i.run.isStateStore():
		return StoreDamaged
	case i.store.Invalid:
		return StoreInvalid
	default:
		return Failed
	}
}

func (i incident) ofDamage() Situation {
	switch damage := i.host.Damage; {
	case damage.Repair == wirecert.RemoveOwnCA && !slices.ContainsFunc(damage.Current, i.holdings().knows):
		return OwnCA
	case damage.Repair == wirecert.ConvertKey:
		return KeyNeedsConversion
	default:
		return HostDamaged
	}
}

// isExpected reports whether the side holds the expected authority or its successor.
func (i incident) isExpected(side wireshare.Side) bool {
	expected := i.run.Expected
	return expected != "" && (expected == side.Info.Fingerprint || expected == wireshare.Predecessor(side.Info))
}

func (i incident) unlessPiped(stored, piped Situation) Situation {
	if i.run.Medium == Pipe {
		return piped
	}
	return stored
}
