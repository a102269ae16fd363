package grant

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/flight"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
)

// execSource keeps the credential of a program until it expires or is refused. However many
// requests ask at once, the program runs once, and all of them get its credential or its error.
type execSource struct {
	run func(ctx context.Context) (*Grant, error)
	now func() time.Time
	// command is how messages call the program.
	command string

	current atomic.Pointer[Grant] // nil: none yet
	shared  flight.Shared[*Grant]
}

func newExecSource(
	p command, e *kubeconfig.Endpoint, timeout time.Duration, now func() time.Time,
) *execSource {
	return &execSource{
		run: func(ctx context.Context) (*Grant, error) { return p.run(ctx, e, timeout) },
		now: now, command: p.Command,
	}
}

func (x *execSource) Renews() bool { return true }

func (x *execSource) Next(ctx context.Context, refused *Grant) (*Grant, error) {
	found, err := x.shared.Do(ctx, func() (*Grant, bool) { return x.usable(refused) }, x.renew)
	var failure *ExecError
	if err != nil && !errors.As(err, &failure) { // ctx ended while the plugin was still running
		return nil, &ExecError{Command: x.command, Err: err,
			Problem: "no reply before the operation timed out or was cancelled"}
	}
	return found, err
}

// usable: there is a credential, it has not expired, and it is newer than the refused one. The
// last makes 30 requests that were refused together run the program once.
func (x *execSource) usable(refused *Grant) (*Grant, bool) {
	found := x.current.Load()
	if found == nil || refused != nil && found.generation <= refused.generation {
		return nil, false
	}
	return found, found.Expires.IsZero() || x.now().Before(found.Expires)
}

func (x *execSource) renew(ctx context.Context) (*Grant, error) {
	found, err := x.run(ctx)
	if err != nil {
		return nil, err
	}
	found.generation = 1
	if before := x.current.Load(); before != nil {
		found.generation += before.generation
	}
	x.current.Store(found)
	return found, nil
}
