// Package wait waits, and stops waiting with its context.
package wait

import (
	"context"
	"time"
)

// Sleep waits for d, or until ctx is done, and then returns the error of ctx. If ctx is done already it
// does not wait, and neither does it for no time.
func Sleep(ctx context.Context, d time.Duration) error {
	if err := ctx.Err(); err != nil || d <= 0 {
		return err
	}
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-timer.C:
		return nil
	}
}

// GraceContext is a context for finding out what became of a request, and for cleaning up. It lasts as
// long as ctx and, when that ends, for more.
func GraceContext(
	ctx context.Context, more func(ended error) time.Duration,
) (context.Context, context.CancelFunc) {
	looking, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		_ = Sleep(looking, more(ctx.Err()))
		cancel()
	})
	return looking, func() { stop(); cancel() }
}
