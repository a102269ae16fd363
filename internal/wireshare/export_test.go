package wireshare

import (
	"context"
	"time"
)

// PublishWith is Publish with a different clock and a different limit on the wait for the lock.
func PublishWith(
	ctx context.Context, store Store, stateDir, deployment string, request Request,
	now func() time.Time, lockWait time.Duration,
) (Result, error) {
	t := newTransfer(ActionPublish, store, stateDir, deployment, request)
	t.now, t.lockWait = now, lockWait
	return t.run(ctx, t.writeForPublish)
}
