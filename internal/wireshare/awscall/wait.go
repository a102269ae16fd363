package awscall

import (
	"context"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Delays are the pauses between the reads that wait for a write to show: 16 seconds in all,
// several times what the services are seen to take.
func Delays() []time.Duration {
	return []time.Duration{
		250 * time.Millisecond, 750 * time.Millisecond, time.Second, 2 * time.Second,
		4 * time.Second, 4 * time.Second, 4 * time.Second,
	}
}

// settleLimit bounds what is still asked of the service after an interrupt.
const settleLimit = 3 * time.Second

// Settling is the context of the calls that find out, or clean up, what a failed or interrupted
// call left behind. A person who pressed Ctrl-C waits, and wants to know all the same.
func Settling(ctx context.Context) (context.Context, context.CancelFunc) {
	return wait.GraceContext(ctx, func(error) time.Duration { return settleLimit })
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

// Confirm reads a write back. For a stale read, readBack returns what the read showed as lag, and
// Confirm reads again after each of Delays. Otherwise readBack's err is the result. written names the
// version and its subject.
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
		return Unconfirmed(written, lag)
	}
	return err
}

// Unconfirmed is the error for a write that the service accepted and that no read has shown.
func Unconfirmed(written string, cause error) error {
	return fmt.Errorf("%w: %s was written, and need not be published again: %w",
		wireshare.ErrNotConfirmed, written, cause)
}
