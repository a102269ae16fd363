package wait

import (
	"context"
	"fmt"
	"sync"
	"time"
)

// Singleflight makes one call at a time for all who want what it gives. The zero value is ready for use.
type Singleflight[T any] struct {
	mu  sync.Mutex
	now *call[T] // nil: none is under way
}

type call[T any] struct {
	done    chan struct{} // closed when found and err are set
	found   T
	err     error
	waiting int
	cancel  context.CancelCauseFunc
}

// AbandonedError is for whoever had no time left to wait while others go on waiting.
type AbandonedError struct{ Err error }

// Error says so.
func (e *AbandonedError) Error() string {
	return fmt.Sprintf("%v; other operations are still waiting", e.Err)
}

// Unwrap gives the error of the context.
func (e *AbandonedError) Unwrap() error { return e.Err }

// Do returns what ready has. If that is nothing, it waits for what the call gives: the one under way,
// or a new one. The call belongs to all who wait for it, so that it ends when the last of them has gone.
func (s *Singleflight[T]) Do(
	ctx context.Context, ready func() (T, bool), fetch func(context.Context) (T, error),
) (T, error) {
	s.mu.Lock()
	if found, ok := ready(); ok {
		s.mu.Unlock()
		return found, nil
	}
	c := s.join(ctx, fetch)
	s.mu.Unlock()
	select {
	case <-c.done:
		return c.found, c.err
	case <-ctx.Done():
		var none T
		return none, s.abandon(ctx, c)
	}
}

func (s *Singleflight[T]) join(ctx context.Context, fetch func(context.Context) (T, error)) *call[T] {
	if s.now != nil {
		s.now.waiting++
		return s.now
	}
	running, cancel := context.WithCancelCause(context.WithoutCancel(ctx))
	c := &call[T]{done: make(chan struct{}), waiting: 1, cancel: cancel}
	s.now = c
	go func() {
		c.found, c.err = fetch(running)
		cancel(nil)
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.now == c {
			s.now = nil
		}
		close(c.done)
	}()
	return c
}

// cancelGracePeriod is how long a call that was ended may take to say why there was no answer: what a program
// printed until then, mostly. An interrupt has to end everything within two seconds.
const cancelGracePeriod = time.Second

// abandon leaves the call, and ends it if nobody else waits for it.
func (s *Singleflight[T]) abandon(ctx context.Context, c *call[T]) error {
	if !s.leave(c, ctx.Err()) {
		return &AbandonedError{ctx.Err()}
	}
	timer := time.NewTimer(cancelGracePeriod)
	defer timer.Stop()
	select {
	case <-c.done:
		if c.err != nil {
			return c.err
		}
	case <-timer.C:
	}
	return ctx.Err()
}

// leave reports whether that ended the call.
func (s *Singleflight[T]) leave(c *call[T], why error) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c.waiting--; c.waiting > 0 {
		return false
	}
	c.cancel(why)
	if s.now == c {
		s.now = nil // whoever comes next does not get what was cancelled
	}
	return true
}
