// Package awscall is what the stores on AWS have in common: errors that say which call on which
// thing failed and what the service said last, never the content; and bounded waiting.
package awscall

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Kind is the sort of failure, told by the service's error code and never by its text.
type Kind int

// The kinds.
const (
	// Other is any answer of the service that is none of the below.
	Other Kind = iota
	// Denied: the caller may not do this. The services also use it for a key that the caller may
	// not use, and only their text tells which.
	Denied
	// Key: the encryption key is missing, disabled or cannot be used.
	Key
	// Credentials: the service does not accept who is asking.
	Credentials
	// Throttled: too many requests, still so after the last attempt.
	Throttled
	// Unavailable: the service failed.
	Unavailable
	// NoAnswer: no answer of the service arrived. What became of the request is not known.
	NoAnswer
)

// Error is one failed call.
type Error struct {
	Kind Kind
	// Call is the operation, such as "GetSecretValue".
	Call string
	// Subject names what the call was about, such as `secret "billet/ca"`.
	Subject string
	// Code and Message are the service's last answer. Code is empty when there was none; Message
	// then is the transport's.
	Code, Message string
	// Attempts is how often the call was made, 0 if not known.
	Attempts int
	// Needs says which permissions the call takes, and All those of every call that a store makes. They
	// are shown when they may be what is missing.
	Needs, All string

	sent      failure.Outcome
	unsettled failure.Outcome
	err       error
}

// Error names the call, the subject, the service's last answer, the attempts, and the permission
// that may be missing.
func (e *Error) Error() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%s on %s: ", e.Call, e.Subject)
	if e.Code != "" {
		text.WriteString(e.Code + ": ")
	}
	text.WriteString(e.Message)
	if e.Attempts > 1 {
		fmt.Fprintf(&text, " (after %d attempts)", e.Attempts)
	}
	if e.Needs != "" && (e.Kind == Denied || e.Kind == Key) {
		fmt.Fprintf(&text, ". The call needs %s", e.Needs)
		if e.All != "" {
			text.WriteString(". A publishing host needs " + e.All)
		}
	}
	return text.String()
}

// Unwrap gives the SDK's error.
func (e *Error) Unwrap() error { return e.err }

// Unanswered says that nobody who knows has answered, so that the call may have been carried out.
func (e *Error) Unanswered() bool { return e.Kind == NoAnswer || e.Kind == Unavailable }

// Sent implements failure.OutcomeReporter for a call that writes, by the answer to its last attempt.
func (e *Error) Sent() failure.Outcome { return e.sent }

// Unsettled is Sent where a later look could not tell either: an earlier attempt, whose answer this
// is not, may have been carried out.
func (e *Error) Unsettled() failure.Outcome { return e.unsettled }

// unsettled is what all attempts came to, as far as the error knows.
func unsettled(last failure.Outcome, attempts int, err error) failure.Outcome {
	var all failure.OutcomeReporter
	switch {
	case errors.As(err, &all):
		return last.Combine(all.Sent())
	case attempts > 1:
		return failure.Unknown
	}
	return last
}

// state tells what became of a call that writes. Only an answer of the service itself below 500
// proves that it refused, and only a connection that never came about that nothing left.
func state(kind Kind, err error) failure.Outcome {
	var network *net.OpError
	var all failure.OutcomeReporter
	var before unasked
	switch {
	case errors.As(err, &before):
		return failure.OutcomeOf(err)
	case kind == NoAnswer && errors.As(err, &all):
		return all.Sent() // of several attempts, the one that the error tells of may have been refused
	case kind == NoAnswer && errors.As(err, &network) && network.Op == "dial":
		return failure.NotSent
	case kind == NoAnswer || kind == Unavailable:
		return failure.Unknown
	case kind == Throttled:
		return failure.Refused
	}
	var response *smithyhttp.ResponseError
	if errors.As(err, &response) && response.HTTPStatusCode() < http.StatusInternalServerError {
		return failure.Refused
	}
	return failure.Unknown
}

// Site is what the calls of one store are about.
type Site struct {
	// Subject names the thing in messages.
	Subject string
	// Needs maps a call to the permissions it takes.
	Needs map[string]string
	// All is every permission of the store.
	All string
}

// Fail describes a call that ended with err. What the service repeats of a document is withheld already,
// by the client.
func (s Site) Fail(call string, err error) *Error {
	failed := &Error{
		Call: call, Subject: s.Subject, Needs: s.Needs[call], All: s.All,
		Kind: kind(err), Code: Code(err), Message: message(err),
		Attempts: attempts(err), err: err,
	}
	failed.sent = state(failed.Kind, err)
	failed.unsettled = unsettled(failed.sent, failed.Attempts, err)
	return failed
}

// unasked is an error of credentials. They are renewed within a call, and whoever refuses them then is
// another service: its "not found" says nothing of what the call was about.
type unasked interface {
	error
	Unasked()
}

// Code is the service's error code, "" when no answer of the service is in err.
func Code(err error) string {
	var answer smithy.APIError
	var before unasked
	if errors.As(err, &before) || !errors.As(err, &answer) {
		return ""
	}
	return answer.ErrorCode()
}

func message(err error) string {
	var answer smithy.APIError
	var before unasked
	switch {
	case errors.As(err, &before):
		return before.Error()
	case errors.As(err, &answer):
		return answer.ErrorMessage()
	}
	return err.Error()
}

func attempts(err error) int {
	var counted interface{ AttemptCount() int }
	if errors.As(err, &counted) {
		return counted.AttemptCount()
	}
	var exhausted *retry.MaxAttemptsError
	if errors.As(err, &exhausted) {
		return exhausted.Attempt
	}
	return 0
}

// kinds maps error codes; those of throttling are the SDK's list.
var kinds = map[string]Kind{
	"AccessDenied":          Denied,
	"AccessDeniedException": Denied,

	"DecryptionFailure": Key,
	"EncryptionFailure": Key,
	"InvalidKeyId":      Key,

	"ExpiredToken":                Credentials,
	"ExpiredTokenException":       Credentials,
	"IncompleteSignature":         Credentials,
	"InvalidClientTokenId":        Credentials,
	"InvalidSignatureException":   Credentials,
	"MissingAuthenticationToken":  Credentials,
	"SignatureDoesNotMatch":       Credentials,
	"UnrecognizedClientException": Credentials,

	"TooManyUpdates": Throttled,

	"InternalServerError":  Unavailable,
	"InternalServiceError": Unavailable,
	"ServiceUnavailable":   Unavailable,
}

func kind(err error) Kind {
	var before unasked
	if errors.As(err, &before) {
		return Credentials
	}
	code := Code(err)
	if found, known := kinds[code]; known {
		return found
	}
	if _, known := retry.DefaultThrottleErrorCodes[code]; known {
		return Throttled
	}
	if strings.HasPrefix(code, "KMS") {
		return Key
	}
	var response *smithyhttp.ResponseError
	status := 0
	if errors.As(err, &response) {
		status = response.HTTPStatusCode()
	}
	switch {
	case status == http.StatusTooManyRequests:
		return Throttled
	case status >= http.StatusInternalServerError:
		return Unavailable
	case code == "":
		return NoAnswer
	}
	return Other
}
