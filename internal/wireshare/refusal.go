package wireshare

import (
	"errors"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
)

// restore is how an authority comes back to a host, in whole. Nothing has to be lost where none is found:
// the place may be another one than before.
const restore = "if state_dir, the store, its region or its account was changed, or a disk is not " +
	"mounted, put that right first, and plan again. Otherwise restore ca/, authority-created and " +
	"deployment-id in the state directory from a backup, or from a host that has them. "

// Reasons for which nothing is done. Match them with errors.Is; the error around them is a
// *Refusal.
var (
	// ErrLost says that the host had an authority and has none, and that none is published.
	ErrLost = errors.New("this host had an authority and lost it, and none is published; " + restore +
		"To begin anew on purpose, and enroll every node again, remove authority-created there, and take " +
		"the resource out of the state if it is in it: terraform state rm ADDRESS")
	// ErrGone says that an accepted authority is gone from both sides. A new one is never minted
	// in its place.
	ErrGone = errors.New("the accepted authority is neither in this state directory nor in this " +
		"store; " + restore + "To begin anew on purpose, and enroll every node again, take the resource " +
		"out of the state: terraform state rm ADDRESS")
	// ErrNothingToAdopt says that there is none anywhere and none may be minted.
	ErrNothingToAdopt = errors.New("there is nothing to adopt: no authority is published, and " +
		"none may be made here, for mint_if_absent is false, or this resource was imported or moved; " +
		"apply first on the host that has the authority, or is to make it, and " +
		"name the same store here")
	// ErrNothingToPublish says that the host holds no authority.
	ErrNothingToPublish = errors.New("this host holds no authority to publish")
	// ErrDiffer says that two unrelated authorities meet.
	ErrDiffer = errors.New("this host and the store hold different authorities")
	// ErrLocalAhead says that the local authority provably replaced the published one.
	ErrLocalAhead = errors.New("the authority of this host replaced the published one")
	// ErrLocalBehind says that the published authority replaced the local one.
	ErrLocalBehind = errors.New("this host is behind: the published authority replaced its own")
	// ErrReissued says that both sides have the same key under different certificates.
	ErrReissued = errors.New("this host and the store hold different certificates of one key")
	// ErrPreviousDiffer says that the generations being retired differ.
	ErrPreviousDiffer = errors.New("this host and the store retire different previous " +
		"authorities; finish the rotation on the host whose previous authority the nodes still trust, " +
		"then move ca/ aside on the other, and apply there")
	// ErrRetiredElsewhere says that this host still presents a previous authority which the published
	// copy has retired: nodes that renewed elsewhere no longer trust what it signs.
	ErrRetiredElsewhere = errors.New("this host still presents a previous authority that the " +
		"published copy has retired; run `billet ca retire` on this host")
	// ErrPublishedPresents says that the published copy carries a previous authority which this host
	// does not have, and is not known to have retired: publishing from here would drop its key, which
	// nodes may still need.
	ErrPublishedPresents = errors.New("the published copy carries a previous authority that this " +
		"host does not have")
	// ErrOlderCopy says that a host which lost its authority would get it back from a copy that carries
	// a previous one, which this host had retired.
	ErrOlderCopy = errors.New("the published copy carries a previous authority that this host did not " +
		"have when this was applied last")
	// ErrAcceptedGone says that the accepted authority is no longer on this host, and that what is
	// there or published in its place is another one.
	ErrAcceptedGone = errors.New("the accepted authority is no longer on this host, and another " +
		"one would take its place")
	// ErrOvertaken says that the store is empty, and had another authority that the local one did not
	// replace.
	ErrOvertaken = errors.New("another authority was published when the store was last seen")
	// ErrExpired says that an expired authority would have been published or adopted.
	ErrExpired = errors.New("an expired authority is neither published nor adopted; " +
		"rotate it with billet on the host that has it")
	// ErrContradiction says that the consents allow both directions at once.
	ErrContradiction = errors.New("the consents allow replacing either side; leave one of them")
	// ErrLocalUnreadable and ErrPublishedUnreadable say that a side could not be read, so nothing
	// is written over it.
	ErrLocalUnreadable     = errors.New("the authority of this host cannot be read")
	ErrPublishedUnreadable = errors.New("the published authority cannot be read")
	// ErrPlanChanged says that what was found under the lock is not what was reviewed.
	ErrPlanChanged = errors.New("something changed since the plan")
	// ErrConsent says that a consent is not a fingerprint.
	ErrConsent = errors.New("this consent is not a fingerprint")
	// ErrNotPublished says that a publish failed and that what was published still is. A store that
	// writes in several steps says so itself: the first ones may have been carried out.
	ErrNotPublished = errors.New("the authority was not published")
	// ErrPublishUnknown says that nobody knows whether a publish was carried out. The next look at the
	// store tells.
	ErrPublishUnknown = errors.New("the authority may not have been published; plan again to " +
		"see what the store holds")
	// ErrNotConfirmed says that a store accepted a publish and still shows the state before it.
	ErrNotConfirmed = errors.New("the store accepted the authority and does not show it yet; " +
		"plan again in a moment")
)

// Names of the attributes that consent.
const (
	AllowReplacingPublished = "allow_replacing_published"
	AllowReplacingLocal     = "allow_replacing_local"
	PublishRotations        = "publish_rotations"
)

// Consent is one setting that would turn a refusal into a step.
type Consent struct {
	// Attribute is one of the constants above.
	Attribute string
	// Value is what to set, ready to paste: a fingerprint, with # and a number where consents for it
	// were spent before, or "true".
	Value string
}

// Refusal is a decision to do nothing. Its text names both sides and the cure, never content.
type Refusal struct {
	// Err is one of the reasons above.
	Err error
	// Fingerprints as they were found; empty where there is none.
	Local, LocalPrevious         string
	Published, PublishedPrevious string
	// Accepted is the fingerprint in the state; it is set in store-only mode.
	Accepted string
	// Consents lists what would allow the step; empty when nothing does.
	Consents []Consent
	// Used are the consents that name what would go, and that were spent before.
	Used []consent.Entry
	// Stray are the attributes whose consent names neither side.
	Stray []string
	// Detail adds to the reason: an attribute, what was planned, what was found.
	Detail string
	// Cause is the reader's own error, if reading was the reason.
	Cause error
}

// Error returns the reason, both sides and the consents.
func (r *Refusal) Error() string {
	var b strings.Builder
	b.WriteString(r.Err.Error())
	if r.Detail != "" {
		b.WriteString(" (" + r.Detail + ")")
	}
	if r.Cause != nil {
		b.WriteString(": " + r.Cause.Error())
	}
	writeSide(&b, "accepted", r.Accepted, "")
	writeSide(&b, "this host", r.Local, r.LocalPrevious)
	writeSide(&b, "published", r.Published, r.PublishedPrevious)
	for i, c := range r.Consents {
		word := "; to allow it set "
		if i > 0 {
			word = ", or "
		}
		b.WriteString(word + c.Attribute + " = " + c.Value)
	}
	for _, used := range r.Used {
		b.WriteString("; the consent in " + used.Attribute + " was used on " +
			used.Last.Format(time.DateOnly) + ", or overtaken by another change then")
	}
	for _, attribute := range r.Stray {
		b.WriteString("; " + attribute + " names neither side")
	}
	return b.String()
}

// Unwrap returns the reason and the reader's error.
func (r *Refusal) Unwrap() []error {
	if r.Cause == nil {
		return []error{r.Err}
	}
	return []error{r.Err, r.Cause}
}

func writeSide(b *strings.Builder, who, fingerprint, previous string) {
	if fingerprint == "" {
		return
	}
	b.WriteString("; " + who + ": " + fingerprint)
	if previous != "" {
		b.WriteString(" with previous " + previous)
	}
}
