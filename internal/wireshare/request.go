package wireshare

import (
	"errors"
	"time"
)

// ErrUnexpected means that a command found a different authority than its caller expected.
var ErrUnexpected = errors.New("the authority does not match the expected fingerprint")

// ErrPredecessorMissing means that a rotated authority was to be published to an empty store. The
// caller expects the store to hold the predecessor, so the likely cause is that the caller named
// the wrong store, not that the published copy was lost.
var ErrPredecessorMissing = errors.New("the store is empty, but should hold the authority that " +
	"this host's rotation replaced")

// ErrDeploymentUnconfirmed means that neither the user nor the store confirms the host's deployment ID.
var ErrDeploymentUnconfirmed = errors.New("the store is empty, and publish fills an empty store only " +
	"with --deployment")

// Refuse returns a *Refusal of the observation.
func (o Observation) Refuse(reason error) error {
	_, err := refuse(o, &Refusal{Err: reason})
	return err
}

// PublishNeedsConsent reports whether the publish command refuses the observation without a consent.
func (o Observation) PublishNeedsConsent() bool {
	_, err := Command{}.Decide(ActionPublish, o, time.Time{})
	return err != nil
}

// Request is what the caller of Publish or Adopt consents to: a Command or a Plan.
type Request interface {
	// Decide consults the decision table. direction is ActionPublish or ActionAdopt.
	Decide(direction Action, o Observation, now time.Time) (Decision, error)
}

// Plan is the request of a Terraform resource. The direction follows from the decision table.
type Plan struct {
	// Accepted is the fingerprint in the prior state, if any.
	Accepted string
	Settings Settings
	// Reviewed is what the plan showed, or nil if the plan could not know anything.
	Reviewed *Reviewed
}

// Decide implements Request.
func (p Plan) Decide(_ Action, o Observation, now time.Time) (Decision, error) {
	return Decide(o, p.Accepted, p.Settings, now)
}

// Preview is Decide for the plan that the user reviews. Preview also names a previous authority that the
// decision installs, which a command names only once it has written.
func (p Plan) Preview(o Observation, now time.Time) (Decision, error) {
	d, err := Decide(o, p.Accepted, p.Settings, now)
	d.warn(uncheckedPreviousWarnings(o, d)...)
	return d, err
}

// Command is the request of a caller without Terraform state. A command writes in one direction and
// never mints.
type Command struct {
	// Expected, if set, is the fingerprint of the authority to adopt or publish. Publishing also
	// accepts the successor of that authority, because Terraform learns of a rotation only from the
	// store. The successor is refused if the store is empty.
	Expected string
	// Consent is the fingerprint that may be replaced on the side that the command writes.
	Consent string
}

// Compare returns the *Refusal that describes a difference between two readable sides, or between the
// store and Expected. Compare returns nil if all agree.
func (c Command) Compare(o Observation, now time.Time) error {
	switch {
	case o.Published.State == Absent:
		return o.Refuse(ErrNoAuthority)
	case c.Expected != "" && c.Expected != o.Published.Info.Fingerprint:
		return o.Refuse(ErrUnexpected)
	case o.Agree() && !o.Local.DeploymentIDMissing:
		return nil
	}
	_, err := Decide(o, "", Settings{}, now)
	if err == nil && o.Local.State != Whole {
		return o.Refuse(ErrNothingToPublish)
	}
	return err
}

// Decide implements Request.
func (c Command) Decide(direction Action, o Observation, now time.Time) (Decision, error) {
	source, adopts := o.Source(direction), direction == ActionAdopt
	expected := c.Expected == "" || c.Expected == source.Info.Fingerprint ||
		!adopts && c.Expected == Predecessor(source.Info)
	fillsStore := !adopts && source.State == Whole && o.Published.State == Absent
	switch {
	case source.State == Absent && o.Local.State == Unreadable: // a publication would not help
		return refuse(o, &Refusal{Err: ErrLocalUnreadable, Cause: o.Local.Err()})
	case source.State == Absent && adopts:
		return Decision{Action: actionNone}, nil
	case source.State == Absent:
		return refuse(o, &Refusal{Err: ErrNothingToPublish})
	case source.State == Whole && !expected:
		return refuse(o, &Refusal{Err: ErrUnexpected, Detail: c.Expected})
	case adopts:
		return Decide(o, "", Settings{AllowReplacingLocal: c.Consent}, now)
	case fillsStore && c.Expected != "" && c.Expected != source.Info.Fingerprint:
		return refuse(o, &Refusal{Err: ErrPredecessorMissing, Detail: c.Expected})
	}
	// After a rotation, every copy of the authority keeps the predecessor's key until the predecessor
	// is retired. If the host's certificate names a predecessor whose key the host lacks, the
	// predecessor must therefore have been retired. If the certificate names no predecessor, Decide
	// asks for consent.
	d, err := Decide(o, "", Settings{AllowReplacingPublished: c.Consent, PublishRotations: true,
		PriorLocalPrevious: source.Info.Replaces}, now)
	if err == nil && o.Published.State == Absent {
		d.warn(Warning{Kind: WarnStoreEmpty})
	}
	return d, err
}
