// Package wireshare publishes the node-wire authority of a deployment to a store, and adopts the
// authority from there. The files on each host stay the source of truth; the store is a channel.
//
// Publish and Adopt each take the host's lock, observe both sides, decide and write. Decide is their
// decision table: no authority in use is replaced without a consent that names its fingerprint.
// Adopt never writes to the store, so a caller that may have to write there calls Publish.
// Restore, in restore.go, is the repair: the operator names the authority, and both sides follow.
//
// An empty state directory path selects store-only mode, in which no host is locked, read or written.
package wireshare

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Publish brings the host's authority to the store. The outcome is OutcomePublished or
// OutcomeAlreadyHeld. A decision to write nothing is a *Refusal.
//
// A Plan allows two more outcomes. OutcomeMinted means that neither side had an authority.
// OutcomeAdopted means that the published authority prevails: another host minted first, or the plan
// could not know the direction. Publish then adopts without releasing the lock, so that billet
// cannot mint a second authority in between.
func Publish(
	ctx context.Context, store Store, stateDir, deployment string, request Request,
) (Result, error) {
	t := newTransfer(ActionPublish, store, stateDir, deployment, request)
	return t.run(ctx, t.writeForPublish)
}

func (t *transfer) writeForPublish(ctx context.Context, found snapshot, d Decision) (Result, error) {
	switch d.Action {
	case ActionPublish:
		return t.publishLocal(ctx, found)
	case ActionMint:
		return t.mint(ctx, found)
	case ActionAdopt:
		return t.adoptPublished(ctx, found, d)
	default:
		return found.alreadyHeld(), nil
	}
}

// Adopt brings the published authority and deployment-id to the host. The outcome is
// OutcomeNothingPublished, OutcomeAdopted or OutcomeAlreadyHeld, and a failure is none of them. A
// decision to write nothing is a *Refusal.
//
// A Plan that adopts has seen a published authority, so for a Plan an empty store is a refusal.
func Adopt(
	ctx context.Context, store Store, stateDir, deployment string, request Request,
) (Result, error) {
	t := newTransfer(ActionAdopt, store, stateDir, deployment, request)
	return t.run(ctx, t.writeForAdopt)
}

func (t *transfer) writeForAdopt(ctx context.Context, found snapshot, d Decision) (Result, error) {
	switch d.Action {
	case actionNone:
		return found.result(OutcomeNothingPublished), nil
	case ActionAdopt:
		return t.adoptPublished(ctx, found, d)
	case ActionHold:
		if _, isCommand := t.request.(Command); isCommand { // a plan only warns of a missing ID
			return t.restoreDeploymentID(ctx, found)
		}
		return found.alreadyHeld(), nil
	default:
		return Result{Observation: found.Observation},
			planChanged(&Reviewed{Action: ActionAdopt}, found.Observation)
	}
}

// Outcome says what Publish or Adopt did.
type Outcome string

const (
	// OutcomeMinted means that a new authority was published and installed.
	OutcomeMinted Outcome = "minted"
	// OutcomePublished means that the host's authority was written to the store.
	OutcomePublished Outcome = "published"
	// OutcomeAdopted means that the published authority was installed on the host.
	OutcomeAdopted Outcome = "adopted"
	// OutcomeAlreadyHeld means that both sides held the authority. At most deployment-id was written.
	OutcomeAlreadyHeld Outcome = "already_held"
	// OutcomeRestored means that Restore wrote the store, the host or both.
	OutcomeRestored Outcome = "restored"
	// OutcomeNothingPublished means that the store was read and holds nothing to adopt.
	OutcomeNothingPublished Outcome = "nothing_published"
)

// Result is what Publish or Adopt did, and what both sides hold now. After a failure, Outcome and
// Fingerprint are empty.
type Result struct {
	Outcome Outcome
	// Fingerprint identifies the accepted authority.
	Fingerprint string
	// Installed is the fingerprint of the authority that was installed on the host, or "". It is set
	// even if the unlock then failed, because the server still needs a restart.
	Installed   string
	Observation Observation
	// Decision is the last decision, with its warnings.
	Decision Decision
	// Spent is the consent that the call used up, or nil. The caller must record it even after a
	// failure, because the replacement may have happened.
	Spent *consent.Use
	// Writes lists the writes to the host and the store, in order. An error carries the same list.
	Writes failure.Writes
	// MovedAside lists the new paths of a replaced authority and of files that were in the way.
	MovedAside []string
	// Kept is set if the call took an authority out of the store, or may have.
	Kept Kept
	// Origins says where Restore found each key pair of its target.
	Origins []Origin
}

// HalfMinted is a failure after which the store holds, or may hold, a new authority that is not on
// the host. If billet starts on that host now, billet mints a different authority.
type HalfMinted struct{ Err error }

func (e *HalfMinted) Error() string { return e.Err.Error() }
func (e *HalfMinted) Unwrap() error { return e.Err }
