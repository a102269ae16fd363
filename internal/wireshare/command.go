package wireshare

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// ErrUnexpected means that a command found a different authority than its caller expected.
var ErrUnexpected = errors.New("the authority does not match the expected fingerprint")

// ErrPredecessorMissing means that a rotation was to be published to an empty store. The caller
// expects the predecessor there, so the store is more likely the wrong one than lost.
var ErrPredecessorMissing = errors.New("the store is empty, but should hold the authority that " +
	"this host's rotation replaced")

// Command is a request from a caller without Terraform state. A command writes in one direction
// and never mints.
type Command struct {
	// Action is ActionAdopt or ActionPublish.
	Action Action
	// Expected, if set, is the fingerprint of the authority to adopt or publish. Publishing also
	// accepts its successor, because Terraform learns of a rotation only from the store, but
	// not for an empty store.
	Expected string
	// Consent is the fingerprint that may be replaced on the side that Action writes.
	Consent string
}

// Run carries out a command with the locking and retries of Apply.
func (e *Engine) Run(ctx context.Context, c Command) (Result, error) {
	// Locking creates ca.lock, which a refusal must not leave in an empty or mistyped directory.
	if _, err := os.Lstat(wirecert.LockPath(e.stateDir)); errors.Is(err, fs.ErrNotExist) {
		seen, err := Observe(ctx, e.store, e.stateDir, e.deployment)
		if err != nil {
			return Result{}, err
		}
		if decision, err := c.decide(seen, e.now()); err != nil {
			return Result{Observation: seen, Decision: decision}, err
		}
	}
	return e.Apply(ctx, Request{command: &c})
}

// decide restricts Decide to the command's direction.
func (c Command) decide(o Observation, now time.Time) (Decision, error) {
	source, adopts := moved(o, Decision{Action: c.Action}), c.Action == ActionAdopt
	expected := c.Expected == "" || c.Expected == source.Info.Fingerprint ||
		!adopts && c.Expected == Predecessor(source.Info)
	switch {
	case source.State == Absent && o.Local.State == Unreadable: // a publication would not help
		return refuse(o, &Refusal{Err: ErrLocalUnreadable, Cause: o.Local.Err()})
	case source.State == Absent && adopts:
		return refuse(o, &Refusal{Err: ErrNoAuthority})
	case source.State == Absent:
		return refuse(o, &Refusal{Err: ErrNothingToPublish})
	case source.State == Whole && !expected:
		return refuse(o, &Refusal{Err: ErrUnexpected, Detail: c.Expected})
	case adopts:
		return Decide(o, "", Settings{AllowReplacingLocal: c.Consent}, now)
	case source.State == Whole && o.Published.State == Absent && c.Expected != "" &&
		c.Expected != source.Info.Fingerprint:
		return refuse(o, &Refusal{Err: ErrPredecessorMissing, Detail: c.Expected})
	}
	// A rotation keeps the predecessor's key, and every copy carries that key until a retirement. A
	// host that lacks the predecessor named in its certificate therefore proves the retirement. If
	// the certificate names no predecessor, Decide asks for consent.
	d, err := Decide(o, "", Settings{AllowReplacingPublished: c.Consent, PublishRotations: true,
		PriorLocalPrevious: source.Info.Replaces}, now)
	if err == nil && o.Published.State == Absent {
		d.warn(Warning{Kind: WarnStoreEmpty})
	}
	return d, err
}

// Agree reports whether both sides hold the same certificates, including the previous certificate.
func (o Observation) Agree() bool {
	return o.Local.State == Whole && view(o.Local) == view(o.Published)
}
