package awscall

import (
	"context"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Delays returns the pauses between the reads that wait for a write to become visible. They total
// 16 seconds, several times the services' usual lag.
func Delays() []time.Duration {
	return []time.Duration{
		250 * time.Millisecond, 750 * time.Millisecond, time.Second, 2 * time.Second,
		4 * time.Second, 4 * time.Second, 4 * time.Second,
	}
}

// readBackLimit is how long calls may continue after an interrupt.
const readBackLimit = 3 * time.Second

// ReadBackContext returns the context for calls that read back or clean up a failed or interrupted
// write. It outlives ctx only briefly: a user who pressed Ctrl-C is waiting, but still needs to
// know whether anything was written.
func ReadBackContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return wait.GraceContext(ctx, func(error) time.Duration { return readBackLimit })
}

// WhileLagging repeats a call for as long as the call reports that an earlier write does not show
// yet. It gives up after the last of Delays, or when sleep fails.
func WhileLagging(
	ctx context.Context, sleep func(context.Context, time.Duration) error, call func() (lags bool),
) {
	for _, delay := range Delays() {
		if !call() || sleep(ctx, delay) != nil {
			return
		}
	}
	call()
}

// Confirm reads a write back. If the read is stale, readBack describes it in lag, and Confirm reads
// again after each of Delays. Otherwise Confirm returns readBack's err. written names the new
// version in messages.
func Confirm(
	ctx context.Context, sleep func(context.Context, time.Duration) error, written string,
	readBack func() (lag, err error),
) error {
	lag, err := readBack()
	for _, delay := range Delays() {
		if lag == nil {
			break
		}
		if err := sleep(ctx, delay); err != nil {
			return Unconfirmed(written, err)
		}
		lag, err = readBack()
	}
	if lag != nil {
		return fmt.Errorf("%w: %s was written, but %w. %s", wireshare.ErrNotConfirmed, written, lag, LagAdvice)
	}
	return err
}

// Unconfirmed is the error for a write that the service accepted and that no read has shown.
func Unconfirmed(written string, cause error) error {
	return fmt.Errorf("%w: %s was written, and need not be published again: %w",
		wireshare.ErrNotConfirmed, written, cause)
}
