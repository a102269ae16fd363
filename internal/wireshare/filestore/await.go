package filestore

import (
	"context"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// patience is how much longer than its context a call may take. Most end with it, and tell what they did.
const patience = 3 * time.Second

// await does something with the file, and goes on without it if it does not come back: where the server
// of a share is gone no call on the share returns, and whoever waits may hold billet's lock.
func await[T any](ctx context.Context, path string, do func() (T, error)) (T, error) {
	type outcome struct {
		found T
		err   error
	}
	done := make(chan outcome, 1)
	go func() {
		found, err := do()
		done <- outcome{found, err}
	}()
	late, cancel := wait.GraceContext(ctx, func(error) time.Duration { return patience })
	defer cancel()
	select {
	case one := <-done:
		return one.found, one.err
	case <-late.Done():
		var none T
		return none, &safefile.PathError{Path: path, Err: fmt.Errorf("%w: %w", ErrSilent, ctx.Err())}
	}
}
