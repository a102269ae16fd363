// Package failure describes a failed call to Kubernetes or AWS: its cause, and whether it may have
// written. The transport that made the call decides both, once, and returns an *Error. Every layer
// above asks CauseOf, OutcomeOf or WritesOf instead of deciding again.
package failure

import "errors"

// Error is a failed call, as its transport classified it.
type Error struct {
	Cause Cause
	// Outcome covers all attempts. It is NotSent for a call that only reads.
	Outcome Outcome
	// Attempts counts the requests that the call made.
	Attempts int
	// Err describes the failure. The transport has redacted every error in its chain.
	Err error
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// OutcomeOf returns the outcome of one write that ended with err. An error that no transport
// classified is Unknown, because only a response of the service proves that nothing happened.
func OutcomeOf(err error) Outcome {
	if err == nil {
		return Written
	}
	if classified, ok := errors.AsType[*Error](err); ok {
		return classified.Outcome
	}
	return Unknown
}
