package awsclient

import (
	"context"
	"errors"
	"sync"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
)

// processWait ends the credential_process once no caller waits for credentials. The SDK's cache
// hides a caller's cancellation from the program, so a program that waits for a login would outlive
// the command, and the error would lack the program's prompt. The zero value is ready for use.
type processWait struct {
	mu sync.Mutex
	// callers are counted because Terraform's resources share a renewal, and each has its own timeout.
	callers int
	// stop ends the latest run of the program, and returns that run's error. stop is nil if the program
	// has not run for the present callers.
	stop func(cause error) error
}

// countedKey marks a counted caller's context, with which a role then retrieves its source's credentials.
type countedKey struct{}

// retrieve returns the provider's credentials. If ctx ends while the program runs, and no other caller
// waits, retrieve kills the program and returns a *credproc.Error around the provider's error.
func (w *processWait) retrieve(ctx context.Context, provider aws.CredentialsProvider) (aws.Credentials, error) {
	if ctx.Value(countedKey{}) != nil {
		return provider.Retrieve(ctx)
	}
	w.mu.Lock()
	w.callers++
	w.mu.Unlock()
	found, err := provider.Retrieve(context.WithValue(ctx, countedKey{}, countedKey{}))
	stopped, failed := errors.AsType[*credproc.Error](w.leave(context.Cause(ctx)))
	if _, gaveUp := errors.AsType[*aws.RequestCanceledError](err); gaveUp && failed {
		explained := *stopped
		// Under Lazy, a timeout arrives as a cancellation, and only the context's cause shows the deadline.
		explained.Err = errors.Join(err, context.Cause(ctx))
		return found, &explained
	}
	return found, err
}

// leave removes a caller. The last caller stops the program, and gets the program's error.
func (w *processWait) leave(cause error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.callers--; w.callers > 0 || w.stop == nil {
		return nil
	}
	stop := w.stop
	w.stop = nil
	return stop(cause)
}

// run runs the program on behalf of the waiting callers.
func (w *processWait) run(ctx context.Context, program aws.CredentialsProviderFunc) (aws.Credentials, error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	ended := make(chan error, 1)
	w.mu.Lock()
	if w.callers == 0 { // the last caller left before the SDK reached the program
		cancel(nil)
	} else {
		w.stop = func(cause error) error {
			cancel(cause)
			return <-ended
		}
	}
	w.mu.Unlock()
	found, err := program(ctx)
	ended <- err
	return found, err
}
