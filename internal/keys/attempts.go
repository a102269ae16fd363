package keys

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

const (
	// maxAttempts limits how often one call decides and writes.
	maxAttempts = 6
	// firstPause comes before the second attempt, and doubles with each further attempt.
	firstPause = 100 * time.Millisecond
	// readBackAfterDeadline is how long a write with an unknown outcome may be read back after the
	// caller's deadline. A Secret that was created unnoticed would be adopted, or created again.
	readBackAfterDeadline = 5 * time.Second
	// readBackAfterCancel is the limit after an interrupt. It is short, so that the user does not
	// interrupt a second time, which would kill the provider.
	readBackAfterCancel = 2 * time.Second
)

// attempts decides whether a failed write gets a further attempt, for creates, updates and deletes.
type attempts struct {
	reader          getter
	namespace, name string
	writeLog
	failures int
	// failed is the last write, if that write failed and reread has not looked at it yet.
	failed *RequestError
	// lastErr is the error of the last write that was retried.
	lastErr error
}

// finishWrite records a write that ended with err, and returns the error for the caller.
func (a *attempts) finishWrite(verb string, write attemptedWrite, err error) error {
	a.record(fmt.Sprintf("request to %s Secret %s/%s", verb, a.namespace, a.name), write, failure.OutcomeOf(err))
	if err == nil {
		return nil
	}
	a.failed = &RequestError{verb, a.namespace, a.name, err}
	return a.failed
}

// shouldRetry reports whether the attempt ended in a write that lost a race or has an unknown
// outcome. Only a read can then tell what to do next. Every other failure is final.
func (a *attempts) shouldRetry(ctx context.Context) bool {
	if a.failed == nil {
		return false
	}
	switch outcome := failure.OutcomeOf(a.failed.Err); {
	case outcome != failure.Refused:
		return outcome == failure.Unknown
	case isLostRace(a.failed.Err, a.name):
		return true
	case a.failed.Verb != "create":
		return false
	}
	// RBAC, quotas and admission refuse a create before the server checks for an existing Secret, so
	// any refusal can hide a lost race. If this read fails, the refusal stands.
	winner, _ := getSecret(ctx, a.reader, a.namespace, a.name)
	return winner != nil
}

// reread pauses and reads the Secret again after an attempt has failed with attemptErr. It returns
// an error if the failure is final, or if no attempt is left. A missing Secret is nil.
func (a *attempts) reread(ctx context.Context, attemptErr error) (*corev1.Secret, error) {
	a.failures++
	switch {
	case !a.shouldRetry(ctx), a.failures == maxAttempts && a.inDoubt():
		return nil, attemptErr
	case a.failures == maxAttempts:
		return nil, fmt.Errorf("%w: %s/%s, %d attempts, last error: %w",
			ErrRace, a.namespace, a.name, maxAttempts, attemptErr)
	}
	a.failed, a.lastErr = nil, attemptErr
	if a.inDoubt() {
		var cancel context.CancelFunc
		ctx, cancel = readBackContext(ctx)
		defer cancel()
	}
	if wait.Sleep(ctx, firstPause<<(a.failures-1)) != nil {
		return nil, a.explainDoubt(fmt.Errorf("%w, after %w", context.Cause(ctx), a.lastErr))
	}
	secret, err := getSecret(ctx, a.reader, a.namespace, a.name)
	return secret, a.explainDoubt(err)
}

// checkMayWrite forbids a further write while the outcome of a write is unknown, in two cases: ctx
// has ended, or the server failed in a way that the next write would meet too.
func (a *attempts) checkMayWrite(ctx context.Context) error {
	if !a.inDoubt() {
		return nil
	}
	if ctx.Err() != nil {
		return a.explainDoubt(fmt.Errorf("the write was not visible yet: %w", context.Cause(ctx)))
	}
	var status apierrors.APIStatus
	if errors.As(a.lastErr, &status) && status.Status().Code >= 500 &&
		!apierrors.IsServerTimeout(a.lastErr) && !apierrors.IsTimeout(a.lastErr) {
		return a.lastErr
	}
	return nil
}

// explainDoubt turns the error of a read into an *InDoubtError if the read was a read-back.
func (a *attempts) explainDoubt(readErr error) error {
	if readErr == nil || !a.inDoubt() {
		return readErr
	}
	last := a.unknown[len(a.unknown)-1]
	return &InDoubtError{Request: a.writes[last.index].What, UID: last.uid, WriteErr: a.lastErr, ReadErr: readErr}
}

// readBackContext outlives ctx briefly, so that a write with an unknown outcome can be read back.
func readBackContext(ctx context.Context) (context.Context, context.CancelFunc) {
	return wait.GraceContext(ctx, func(ended error) time.Duration {
		if errors.Is(ended, context.DeadlineExceeded) {
			return readBackAfterDeadline
		}
		return readBackAfterCancel
	})
}
