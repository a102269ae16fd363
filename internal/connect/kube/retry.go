package kube

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

// Bounds of the retries of one operation.
const (
	// maxThrottled is the maximum number of retries after a 429, or a 503 with Retry-After.
	maxThrottled = 10
	// maxTransient is the maximum number of retries of a read after a lost connection or server error,
	// and of a write after a failure to connect.
	maxTransient = 4
	// maxRetryAfter is the longest Retry-After that is honoured. A longer delay fails the operation,
	// so that a run does not appear to hang.
	maxRetryAfter = 2 * time.Minute

	firstBackoff = 250 * time.Millisecond
	maxBackoff   = 5 * time.Second
)

// retryBudget counts the failed attempts of one operation.
type retryBudget struct{ throttled, transient int }

// next decides whether the operation is tried again, and after how long.
//
// client-go repeats a write after any server error that has a Retry-After header, although the
// write may have been stored. The second write would get AlreadyExists or Conflict because of the
// first write, or would undo another writer's change. This package repeats a write only if it was
// throttled or not sent. After a gateway's 503 the write's outcome stays unknown, so if the retry
// gets a conflict, the caller reads the Secret back to learn whether the first attempt was stored.
func (b *retryBudget) next(class classification) (delay time.Duration, retry bool) {
	if class.retryAfter != nil {
		delay = *class.retryAfter
	}
	switch {
	case delay > maxRetryAfter:
		return 0, false
	case class.throttled:
		b.throttled++
		if class.retryAfter == nil {
			return backoff(b.throttled), b.throttled <= maxThrottled
		}
		return delay + rand.N(firstBackoff), b.throttled <= maxThrottled
	case class.transient && class.outcome == failure.NotSent: // a read is always NotSent
		b.transient++
		return max(delay, backoff(b.transient)), b.transient <= maxTransient
	}
	return 0, false
}

// backoff doubles with each retry, and adds jitter so that parallel resources do not retry
// together.
func backoff(retry int) time.Duration {
	half := min(maxBackoff, firstBackoff<<(retry-1)) / 2
	return half + rand.N(half)
}

// sleepBeforeDeadline returns at once if ctx would end during the delay, so that the caller can show
// the server's last response instead of "context deadline exceeded".
func sleepBeforeDeadline(ctx context.Context, delay time.Duration) error {
	if deadline, ok := ctx.Deadline(); ok && time.Until(deadline) < delay {
		return context.DeadlineExceeded
	}
	return wait.Sleep(ctx, delay)
}
