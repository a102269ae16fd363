package awsclient

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/smithy-go"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// retryer returns what makes a retryer for each client, by what the SDK found out about retries.
// Its own retryer would overlook Retry-After.
func retryer(found aws.Config) func() aws.Retryer {
	standard := func(s *retry.StandardOptions) {
		s.MaxAttempts = DefaultMaxRetries + 1
		if found.RetryMaxAttempts > 0 {
			s.MaxAttempts = found.RetryMaxAttempts
		}
		// The quota of the SDK ends retries early when many requests fail at once, which is what
		// throttling under -parallelism looks like.
		s.RateLimiter = ratelimit.None
	}
	return func() aws.Retryer {
		if found.RetryMode == aws.RetryModeAdaptive {
			return retryAfter{retry.NewAdaptiveMode(func(a *retry.AdaptiveModeOptions) {
				a.StandardOptions = append(a.StandardOptions, standard)
			})}
		}
		return retryAfter{retry.NewStandard(standard)}
	}
}

// retryAfter waits at least as long as the Retry-After of an answer asks for, which the SDK
// overlooks.
type retryAfter struct{ aws.RetryerV2 }

// retryAfterLimit is the longest wait that an answer can ask for. A person waits, too.
const retryAfterLimit = time.Minute

// RetryDelay implements aws.Retryer.
func (r retryAfter) RetryDelay(attempt int, err error) (time.Duration, error) {
	delay, failed := r.RetryerV2.RetryDelay(attempt, err)
	if failed != nil {
		return delay, failed
	}
	return max(delay, min(askedDelay(err, time.Now()), retryAfterLimit)), nil
}

// askedDelay reads Retry-After in its two forms, seconds and a date.
func askedDelay(err error, now time.Time) time.Duration {
	var response *smithyhttp.ResponseError
	if !errors.As(err, &response) || response.Response == nil ||
		response.Response.Response == nil {
		return 0
	}
	header := response.Response.Header.Get("Retry-After")
	if seconds, err := strconv.ParseUint(header, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if date, err := http.ParseTime(header); err == nil {
		return date.Sub(now)
	}
	return 0
}

// LastAnswerError says how a call ended when it was the wait for its next attempt that ended it: a
// deadline, an interrupt, or the rate limit of the adaptive mode. The SDK then reports the end of
// the wait alone, and the reason of all the attempts is lost.
type LastAnswerError struct {
	Attempts int
	// Last is what the last attempt ended with.
	Last error
	// became is what is known of all the attempts, if they were to write.
	became failure.Outcome

	err error
}

// Error names the end of the call, the attempts and what the last one ended with.
func (e *LastAnswerError) Error() string {
	return fmt.Sprintf("%v (after %d attempts; last error: %v)",
		e.err, e.Attempts, e.Last)
}

// Unwrap gives both, so that callers can match the answer and the context's error.
func (e *LastAnswerError) Unwrap() []error { return []error{e.err, e.Last} }

// Sent implements failure.OutcomeReporter, for a call that writes: what the attempts came to, with those before
// the last one that was answered.
func (e *LastAnswerError) Sent() failure.Outcome { return e.became }

// Cause implements failure.CauseReporter.
func (e *LastAnswerError) Cause() failure.Cause {
	if errors.Is(e.err, context.Canceled) {
		return failure.Cancelled
	}
	return failure.CauseOf(e.Last)
}

// AttemptCount is Attempts.
func (e *LastAnswerError) AttemptCount() int { return e.Attempts }

// RetriedError is a call that the service answered, where that answer was to a later attempt: an
// earlier one, whose answer was lost or came from something in between, may have been carried out,
// and may be the very reason of the refusal.
type RetriedError struct {
	Attempts int
	// became is what is known of all the attempts, if they were to write.
	became failure.Outcome

	err error
}

// Error is the service's answer.
func (e *RetriedError) Error() string { return e.err.Error() }

// Unwrap gives the SDK's error.
func (e *RetriedError) Unwrap() error { return e.err }

// Sent implements failure.OutcomeReporter, for a call that writes: what all the attempts came to.
func (e *RetriedError) Sent() failure.Outcome { return e.became }

// AttemptCount is Attempts.
func (e *RetriedError) AttemptCount() int { return e.Attempts }

type attemptLog struct {
	attempts int
	last     error
	became   failure.Outcome
}

type attemptLogKey struct{}

// describe adds to the failure of a call what its other attempts came to.
func (l *attemptLog) describe(err error) error {
	var answer smithy.APIError
	switch {
	case err == nil:
		return nil
	case !errors.As(err, &answer) && l.last != nil && !errors.Is(err, l.last):
		return &LastAnswerError{Attempts: l.attempts, Last: l.last, became: l.became, err: err}
	case l.attempts > 1:
		return &RetriedError{Attempts: l.attempts, became: l.became, err: err}
	}
	return err
}

// TellAttempts is a step of aws.Config.APIOptions: around the SDK's retries and inside them it
// installs what makes a LastAnswerError or a RetriedError of a failed call.
func TellAttempts(stack *middleware.Stack) error {
	outer := middleware.InitializeMiddlewareFunc("BilletLastAnswer", func(
		ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
	) (middleware.InitializeOutput, middleware.Metadata, error) {
		log := &attemptLog{}
		out, metadata, err := next.HandleInitialize(
			context.WithValue(ctx, attemptLogKey{}, log), in)
		return out, metadata, log.describe(err)
	})
	if err := stack.Initialize.Add(outer, middleware.Before); err != nil {
		return err
	}
	if _, retries := stack.Finalize.Get("Retry"); !retries {
		return nil
	}
	return stack.Finalize.Insert(middleware.FinalizeMiddlewareFunc("BilletAttempt", func(
		ctx context.Context, in middleware.FinalizeInput, next middleware.FinalizeHandler,
	) (middleware.FinalizeOutput, middleware.Metadata, error) {
		out, metadata, err := next.HandleFinalize(ctx, in)
		if log, ok := ctx.Value(attemptLogKey{}).(*attemptLog); ok {
			log.attempts++
			log.became = log.became.Combine(attemptBecame(err))
			if err != nil && ctx.Err() == nil {
				log.last = err
			}
		}
		return out, metadata, err
	}), "Retry", middleware.After)
}

// attemptBecame is what is known of one attempt. Only an answer of the service says that it
// refused.
func attemptBecame(err error) failure.Outcome {
	var answer smithy.APIError
	var response *smithyhttp.ResponseError
	var unasked *CredentialsError
	if !errors.As(err, &unasked) && errors.As(err, &answer) && errors.As(err, &response) && response.HTTPStatusCode() >= 400 &&
		response.HTTPStatusCode() < 500 {
		return failure.Refused
	}
	return failure.OutcomeOf(err)
}
