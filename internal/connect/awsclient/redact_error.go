package awsclient

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// redactError removes secrets from every error in the chain of err, so that unwrapping reveals
// nothing. Errors without secrets are kept. Other errors are replaced by copies that keep the types
// which callers match on.
func redactError(redactor *redact.Redactor, err error) error {
	if redacted := redactedCopy(redactor, err); redacted != nil {
		return redacted
	}
	return err
}

// redactedCopy returns nil if err needs no redaction.
//
//nolint:errorlint // it walks the chain itself
func redactedCopy(redactor *redact.Redactor, err error) error {
	if err == nil || err == context.Canceled || err == context.DeadlineExceeded || err == errNoRegion {
		return nil // errors.Is must find these constants even if a password contains one of their words
	}
	switch err := err.(type) {
	case *CredentialsError, *credproc.Error: // redacted when they were made
		return nil
	case *setting.Error:
		return redactSettingError(redactor, err)
	case setting.Errors:
		errs := make(setting.Errors, len(err))
		for i, invalid := range err {
			errs[i] = redactSettingError(redactor, invalid)
		}
		return errs
	case *AccountError: // holds only account IDs, which are shown
		return nil
	case *EndpointError:
		blocked := &EndpointError{Host: redactor.Clean(err.Host), profile: redactor.CleanMessage(err.profile),
			sources: redactor.CleanMessage(err.sources)}
		for _, host := range err.Allowed {
			blocked.Allowed = append(blocked.Allowed, redactor.Clean(host))
		}
		return blocked
	case *customEndpointError:
		endpoint, inner := redactor.CleanMessage(err.endpoint), redactedCopy(redactor, err.err)
		if endpoint == err.endpoint && inner == nil {
			return nil
		}
		return &customEndpointError{endpoint, cmp.Or(inner, err.err)}
	case *WaitError:
		timeout := *err
		timeout.For = redactor.Clean(err.For)
		return &timeout
	case smithy.APIError:
		// An error response to the first read may quote a stored value that is not registered yet.
		redactor.AddQuotedPrivateKeys(err.ErrorMessage())
		if !redactor.Holds(err.Error()) {
			return nil
		}
		return &smithy.GenericAPIError{Code: redactor.CleanMessage(err.ErrorCode()),
			Message: redactor.Clean(err.ErrorMessage()), Fault: err.ErrorFault()}
	}
	return redactWrapper(redactor, err)
}

// redactSettingError redacts this package's own messages, which quote configured paths and names.
func redactSettingError(redactor *redact.Redactor, invalid *setting.Error) *setting.Error {
	redacted := *invalid
	redacted.Problem, redacted.Remedy = redactor.CleanMessage(invalid.Problem), redactor.CleanMessage(invalid.Remedy)
	redacted.Cause = redactError(redactor, invalid.Cause)
	return &redacted
}

// redactWrapper is redactedCopy for an error whose type no caller needs.
func redactWrapper(redactor *redact.Redactor, err error) error {
	wrapped := []error{errors.Unwrap(err)}
	if joined, ok := err.(interface{ Unwrap() []error }); ok {
		wrapped = slices.Clone(joined.Unwrap())
	}
	prefix, suffix, changed := err.Error(), "", false
	for i, inner := range wrapped {
		if redacted := redactedCopy(redactor, inner); redacted != nil {
			wrapped[i], changed = redacted, true
		}
		// Most wrappers end with the wrapped error's text, which is not redacted a second time.
		if len(wrapped) == 1 && inner != nil && strings.HasSuffix(prefix, inner.Error()) {
			prefix, suffix = strings.TrimSuffix(prefix, inner.Error()), wrapped[i].Error()
		}
	}
	text := redactor.Clean(prefix) + suffix
	switch {
	case !changed && text == err.Error():
		return nil
	case len(wrapped) == 1:
		return &redactedError{text, wrapped[0]}
	}
	return &redactedError{text, errors.Join(wrapped...)}
}

// redactedError replaces an error whose text or chain held a secret.
type redactedError struct {
	text string
	err  error
}

func (e *redactedError) Error() string { return e.text }
func (e *redactedError) Unwrap() error { return e.err }
