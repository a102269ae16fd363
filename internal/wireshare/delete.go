package wireshare

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Deleted is the result of Deleter.Delete.
type Deleted struct {
	// Due is the end of the recovery window, or zero if the store deleted at once.
	Due  time.Time
	Sent failure.Writes
}

// Deleter is a store that can delete the published document.
type Deleter interface {
	Store
	// Delete deletes the published document if the store is still at the version read. Otherwise the
	// error wraps ErrChanged. An empty store is a success. After a failed request, Delete reads
	// again, and succeeds if the document is gone or newly scheduled for deletion. A deletion that
	// was scheduled before the call is a PendingDeletion. Errors carry the writes; see
	// failure.WritesOf.
	Delete(ctx context.Context, read Version) (Deleted, error)
}

// PendingDeletion is the error of a store whose document is scheduled for deletion but still
// recoverable.
type PendingDeletion interface {
	error
	// DeletionDate is the end of the recovery window, provided that Delete requested the deletion.
	DeletionDate() time.Time
	// RequestedHere reports whether Delete requested the deletion. The store itself must record that,
	// because a process that is killed during the request saves no state.
	RequestedHere() bool
}

// IsOwnDeletion reports whether err is a PendingDeletion that DeletePublished requested.
func IsOwnDeletion(err error) bool {
	var pending PendingDeletion
	return errors.As(err, &pending) && pending.RequestedHere()
}

// DeleteResult is the result of DeletePublished. After a success, exactly one of Gone and Scheduled
// is set.
type DeleteResult struct {
	// Gone says that the store holds nothing any more.
	Gone bool
	// Scheduled is the end of the recovery window, or zero if the store deleted at once.
	Scheduled time.Time
	// Found says that the store still held the authority when DeletePublished read the store.
	Found bool
	// Sent lists the writes. An error carries the same list.
	Sent failure.Writes
}

// DeletePublished deletes the published authority if it has the fingerprint. For a different
// authority, the error wraps ErrChanged and names both fingerprints. For an unreadable store, the
// error is a *Refusal. An empty store, a missing store and a deletion that an earlier call
// scheduled are all successes.
func DeletePublished(
	ctx context.Context, store Deleter, deployment, fingerprint string,
) (DeleteResult, error) {
	stored := readPublished(ctx, store, deployment)
	switch err := stored.side.Err(); {
	case ctx.Err() != nil:
		return DeleteResult{}, contextError(ctx, stored.side)
	case stored.side.State == Absent, errors.Is(err, ErrStoreNotFound):
		return DeleteResult{Gone: true}, nil
	case stored.side.State == Unreadable:
		_, refusal := refusePublished(Observation{Deployment: deployment, Published: stored.side}, fingerprint)
		return acceptOwnDeletion(err, refusal)
	case stored.side.Info.Fingerprint != fingerprint:
		return DeleteResult{}, fmt.Errorf("%w: the store holds %s, not %s", ErrChanged,
			stored.side.Info.Fingerprint, fingerprint)
	}
	deleted, err := store.Delete(ctx, stored.version)
	switch {
	case err == nil:
		return DeleteResult{Gone: deleted.Due.IsZero(), Scheduled: deleted.Due, Found: true,
			Sent: deleted.Sent}, nil
	case failure.WritesOf(err) == nil:
		return acceptOwnDeletion(err, err) // another run may have scheduled the deletion since the read
	}
	return DeleteResult{Found: true, Sent: failure.WritesOf(err)}, err
}

// acceptOwnDeletion succeeds if err is a deletion that DeletePublished scheduled, and otherwise
// returns failed.
func acceptOwnDeletion(err, failed error) (DeleteResult, error) {
	var pending PendingDeletion
	if !IsOwnDeletion(err) || !errors.As(err, &pending) {
		return DeleteResult{}, failed
	}
	return DeleteResult{Scheduled: pending.DeletionDate()}, nil
}
