package awsclient

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/middleware"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// CallError is a failed call of a store's client, redacted. It implements smithy.APIError, so that a
// store can read the error code without importing this package.
type CallError struct {
	// Code and Message are the last response of the service that was called. If the credentials could
	// not be renewed, Message says why and Code is empty: a "not found" from STS says nothing about
	// the store. Both are empty if the service did not respond.
	Code, Message string

	endpoint string
	err      error
}

func (e *CallError) Error() string { return e.err.Error() }
func (e *CallError) Unwrap() error { return e.err }

// ErrorCode implements smithy.APIError.
func (e *CallError) ErrorCode() string { return e.Code }

// ErrorMessage implements smithy.APIError.
func (e *CallError) ErrorMessage() string { return e.Message }

// EndpointPrefix returns the text that precedes Code and Message if a custom endpoint sent them.
func (e *CallError) EndpointPrefix() string { return e.endpoint }

// ErrorFault implements smithy.APIError.
func (e *CallError) ErrorFault() smithy.ErrorFault { return smithy.FaultUnknown }

// ClassifyErrors returns the entry of aws.Config.APIOptions that turns each failed call into a
// *failure.Error around a *CallError. The SDK reports only the last attempt, whose refusal would hide
// that an earlier attempt may have written, and its errors quote whatever the service responded.
//
// The clients that fetch credentials go without this middleware, because the SDK's credential
// providers and cache decide by the SDK's own error types. See credentialsFailure.
func ClassifyErrors(redactor *redact.Redactor) func(*middleware.Stack) error {
	return func(stack *middleware.Stack) error {
		// The SDK builds a new stack for each call, and names the stack after the operation.
		c := &call{redactor: redactor, writes: isWrite(stack.ID())}
		return errors.Join(
			stack.Initialize.Add(middleware.InitializeMiddlewareFunc("BilletCall", c.run), middleware.Before),
			stack.Finalize.Insert(middleware.FinalizeMiddlewareFunc("BilletAttempt", c.attempt),
				"Retry", middleware.After))
	}
}

// isWrite treats an unrecognized operation as a write, which is the safe default.
func isWrite(operation string) bool {
	return !strings.HasPrefix(operation, "Get") && !strings.HasPrefix(operation, "Describe")
}

// call records the attempts of one operation.
type call struct {
	redactor *redact.Redactor
	writes   bool

	attempts int
	outcome  failure.Outcome // of all attempts
	last     error           // of the last attempt that the context did not cut short
}

// attempt runs inside the SDK's retry loop, so the retryer can ask for the outcome of each attempt.
func (c *call) attempt(
	ctx context.Context, in middleware.FinalizeInput, next middleware.FinalizeHandler,
) (middleware.FinalizeOutput, middleware.Metadata, error) {
	out, metadata, err := next.HandleFinalize(ctx, in)
	c.attempts++
	if err != nil {
		err = &failure.Error{Cause: causeOf(ctx, err), Outcome: outcomeOf(err), Attempts: 1, Err: err}
		if ctx.Err() == nil {
			c.last = err
		}
	}
	if c.writes {
		c.outcome = c.outcome.Combine(failure.OutcomeOf(err))
	}
	return out, metadata, err
}

// run wraps the whole call, including all retries.
func (c *call) run(
	ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
) (middleware.InitializeOutput, middleware.Metadata, error) {
	out, metadata, err := next.HandleInitialize(ctx, in)
	if err == nil {
		return out, metadata, nil
	}
	cause := causeOf(ctx, err)
	// After a deadline, an interrupt or the adaptive rate limit, the SDK reports only the end of the
	// wait, and drops the reason for which it was retrying.
	if c.last != nil && !errors.Is(err, c.last) && errorCode(err) == "" {
		if cause != failure.Cancelled {
			cause = failure.CauseOf(c.last)
		}
		err = fmt.Errorf("%w; last error: %w", err, c.last)
	}
	// A *CredentialsError has its remedy already.
	if remedy, ok := certificateRemedies[cause]; ok && !errors.As(err, new(*CredentialsError)) {
		err = fmt.Errorf("%w. %s", err, remedy)
	}
	return out, metadata, &failure.Error{
		Cause: cause, Outcome: c.outcome, Attempts: c.attempts, Err: newCallError(redactError(c.redactor, err)),
	}
}

func newCallError(redacted error) *CallError {
	failed := &CallError{err: redacted}
	if credentials, ok := errors.AsType[*CredentialsError](redacted); ok {
		failed.Message = credentials.Problem
	} else if response, ok := errors.AsType[smithy.APIError](redacted); ok {
		failed.Code, failed.Message = response.ErrorCode(), response.ErrorMessage()
		failed.endpoint = endpointPrefix(redacted)
	}
	return failed
}
