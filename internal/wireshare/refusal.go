package wireshare

import (
	"errors"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// DefaultStateDir is billet's default, for commands that run on a different host.
const DefaultStateDir = "/var/lib/billet/server"

// TrustedController names the only kind of host to publish from. Even the controller that serves the
// nodes may have been restored from a snapshot.
const TrustedController = "a controller whose authority signed the nodes' certificates"

// HowToRetire ends any advice to retire a previous authority. billet ca retire deletes the key without
// checking the nodes.
const HowToRetire = "To check the nodes and then retire: " + advice.Guides + "ca-rotation.md#retire"

// Reasons for a *Refusal, to match with errors.Is. Package situation turns a refusal into a message.
var (
	// ErrLost says that the host had an authority and has none, and that none is published.
	ErrLost = errors.New("this host lost its authority, and no authority is published")
	// ErrGone says that the accepted authority is gone from both sides. A replacement is never
	// minted.
	ErrGone = errors.New("neither the state directory nor the store holds an authority")
	// ErrNothingToAdopt says that neither side has an authority and that minting is not allowed.
	ErrNothingToAdopt = errors.New("no authority is published, and this resource may not mint: " +
		"mint_if_absent is false, or the resource was imported or moved")
	// ErrNothingToPublish says that the host holds no authority.
	ErrNothingToPublish = errors.New("this host holds no authority to publish")
	// ErrDiffer says that the two sides hold unrelated authorities.
	ErrDiffer = errors.New("this host and the store hold different authorities")
	// ErrLocalAhead says that the local authority replaced the published authority.
	ErrLocalAhead = errors.New("this host's authority was rotated, and the store holds its " +
		"predecessor")
	// ErrLocalBehind says that the published authority replaced the local authority.
	ErrLocalBehind = errors.New("the published authority was rotated, and this host holds its " +
		"predecessor")
	// ErrReissued says that both sides have the same key under different certificates.
	ErrReissued = errors.New("this host and the store hold different certificates for the same key")
	// ErrPreviousDiffer says that the two sides hold different previous authorities.
	ErrPreviousDiffer = errors.New("this host and the store hold different previous authorities")
	// ErrRetiredElsewhere says that this host still presents a previous authority that the published
	// copy has retired. Nodes that renewed elsewhere no longer trust that authority.
	ErrRetiredElsewhere = errors.New("this host still presents a previous authority that the " +
		"published copy has retired")
	// ErrPublishedPresents says that the published copy carries a previous authority that this host
	// lacks and is not known to have retired. Publishing would drop a key that nodes may still need.
	ErrPublishedPresents = errors.New("the published copy carries a previous authority that this " +
		"host does not have")
	// ErrOlderCopy says that the host lost its authority, and that the published copy still carries a
	// previous authority that the host had retired.
	ErrOlderCopy = errors.New("the published copy carries a previous authority that this host did " +
		"not have at the last apply")
	// ErrAcceptedGone says that this host no longer holds the accepted authority, and that the host
	// or the store holds a different authority.
	ErrAcceptedGone = errors.New("this host no longer holds the accepted authority")
	// ErrOvertaken says that the store is empty, and last held an authority that is neither the local
	// authority nor its predecessor.
	ErrOvertaken = errors.New("the store is empty, and last held a different authority than this host")
	// ErrExpired says that an expired authority would have been published or adopted.
	ErrExpired = errors.New("an expired authority cannot be published or adopted")
	// ErrContradiction says that the consents allow both directions at once.
	ErrContradiction = errors.New("the consents allow replacing both this host's authority and the " +
		"published authority")
	// ErrLocalUnreadable and ErrPublishedUnreadable say that a side could not be read, so nothing
	// is written over it.
	ErrLocalUnreadable     = errors.New("the authority of this host cannot be read")
	ErrPublishedUnreadable = errors.New("the published authority cannot be read")
	// ErrPlanChanged says that the observation under the lock differs from the reviewed plan.
	ErrPlanChanged = errors.New("the authority changed since the plan")
	// ErrConsent says that a consent is not a fingerprint.
	ErrConsent = errors.New("this consent is not a fingerprint")
	// ErrNotPublished says that a publish failed and the published document is unchanged. A store
	// that writes in several steps must return this error itself, because its first steps may have
	// succeeded.
	ErrNotPublished = errors.New("the authority was not published")
	// ErrPublishUnknown says that the outcome of a publish is unknown until the store is read again.
	ErrPublishUnknown = failure.WithRemedy(
		errors.New("the authority may not have been published"), failure.InspectStore)
	// ErrNotConfirmed says that a store accepted a publish, but reads still return the old state.
	ErrNotConfirmed = failure.WithRemedy(
		errors.New("the store accepted the authority but does not return it yet"), failure.AwaitStore)
)

// Names of the attributes that give consent.
const (
	AllowReplacingPublished = "allow_replacing_published"
	AllowReplacingLocal     = "allow_replacing_local"
	PublishRotations        = "publish_rotations"
)

// Consent is a setting that would allow a refused action.
type Consent struct {
	// Attribute is one of the constants above.
	Attribute string
	// Value is ready to paste: "true", or a fingerprint. The fingerprint has a suffix such as #2 if
	// an earlier consent for it was spent.
	Value string
}

// Refusal is a decision to write nothing. Its text names fingerprints, never key material.
type Refusal struct {
	// Err is one of the reasons above.
	Err error
	// The observed fingerprints, or "" for an absent authority.
	Local, LocalPrevious         string
	Published, PublishedPrevious string
	// Accepted is the fingerprint in the state, if the refusal depends on that fingerprint.
	Accepted string
	// Consents lists the settings that would allow the action, if any.
	Consents []Consent
	// Used lists the configured consents that name the right fingerprint but are already spent.
	Used []consent.Entry
	// Stray lists the attributes whose consent names neither side.
	Stray []string
	// Detail adds to the reason, for example an attribute name or the planned action.
	Detail string
	// Cause is the read error, if a side was unreadable.
	Cause error
	// Observed is what was read.
	Observed Observation
}

// Error returns the reason, its detail and the reader's error.
func (r *Refusal) Error() string {
	text := strings.TrimSuffix(r.Err.Error()+": "+r.Detail, ": ")
	if r.Cause == nil {
		return text
	}
	return text + ": " + r.Cause.Error()
}

// Unwrap returns the reason and the reader's error.
func (r *Refusal) Unwrap() []error {
	if r.Cause == nil {
		return []error{r.Err}
	}
	return []error{r.Err, r.Cause}
}
