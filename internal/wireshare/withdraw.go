package wireshare

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Deleted is what a store did to delete.
type Deleted struct {
	// Due is when the store deletes what it keeps for recovery until then; zero if it deletes at once.
	Due  time.Time
	Sent failure.Writes
}

// Withdrawer is a store that can delete what it holds.
type Withdrawer interface {
	Store
	// Delete deletes what is published if it still is the state read, and otherwise returns an
	// error that wraps ErrChanged. Nothing published is a success. After a failure of the request it
	// has looked again: gone, or a deletion under way that was not before, is a success. A deletion
	// that was under way before is a PendingDeletion. A failure carries its record, see failure.WritesOf.
	Delete(ctx context.Context, read Version) (Deleted, error)
}

// PendingDeletion is the error of a store that keeps an authority for recovery, and deletes it then.
type PendingDeletion interface {
	error
	// DeletionDate is the store's date: of the request or of the deletion itself, as it pleases.
	DeletionDate() time.Time
	// Withdrawn says that Delete asked for the deletion. The store itself has to know: whoever was
	// killed while he asked remembers nothing.
	Withdrawn() bool
}

// IsWithdrawn says that err tells of a deletion under way for which Withdraw has asked.
func IsWithdrawn(err error) bool {
	var pending PendingDeletion
	return errors.As(err, &pending) && pending.Withdrawn()
}

// Withdrawn is what Withdraw did. After a success exactly one of Gone and Scheduled is set.
type Withdrawn struct {
	// Gone says that the store holds nothing any more.
	Gone bool
	// Scheduled is when the store will delete what it still keeps for recovery, zero if at once.
	Scheduled time.Time
	// Found says that the store still held the authority when Withdraw read the store.
	Found bool
	// Sent is what was sent, as in the error.
	Sent failure.Writes
}

// Withdraw deletes the published authority if it is the one with the fingerprint, in the state just
// read. Another one stays, and the error wraps ErrChanged and names both; one that cannot be read
// stays, too, with a *Refusal. Nothing published is a success, and so is a store that is gone, and a
// deletion under way that an earlier Withdraw has asked for.
func Withdraw(
	ctx context.Context, store Withdrawer, deployment, fingerprint string,
) (Withdrawn, error) {
	now := readPublished(ctx, store, deployment)
	switch err := now.side.Err(); {
	case ctx.Err() != nil:
		return Withdrawn{}, contextError(ctx, now.side)
	case now.side.State == Absent, errors.Is(err, ErrNoPlace):
		return Withdrawn{Gone: true}, nil
	case now.side.State == Unreadable:
		return underway(err, &Refusal{Err: ErrPublishedUnreadable, Cause: err})
	case now.side.Info.Fingerprint != fingerprint:
		return Withdrawn{}, fmt.Errorf("%w: the store holds %s, not %s", ErrChanged,
			now.side.Info.Fingerprint, fingerprint)
	}
	deleted, err := store.Delete(ctx, now.version)
	switch {
	case err == nil:
		return Withdrawn{Gone: deleted.Due.IsZero(), Scheduled: deleted.Due, Found: true,
			Sent: deleted.Sent}, nil
	case failure.WritesOf(err) == nil:
		return underway(err, err) // another run may have finished it since the read
	}
	return Withdrawn{Found: true, Sent: failure.WritesOf(err)}, err
}

// underway is a success if err says that the deletion under way was asked for here, and otherwise
// failed.
func underway(err, failed error) (Withdrawn, error) {
	var pending PendingDeletion
	if !IsWithdrawn(err) || !errors.As(err, &pending) {
		return Withdrawn{}, failed
	}
	return Withdrawn{Scheduled: pending.DeletionDate()}, nil
}
