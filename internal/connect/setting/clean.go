package setting

import (
	"errors"
	"fmt"
	"io"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// Clean returns err with what the mask knows withheld, in its text and in that of every error in its
// chain: whoever unwraps must not find what the outermost text left out. Faults of settings stay
// what they are. Any other error that says too much is replaced; errors.Is still finds its causes,
// and errors.As does not, since a type would bring the text back.
func Clean(err error, known *redact.Redactor) error { return cleanWith(err, known.Clean) }

// CleanMessage is Clean for an error in our own words, whose external parts are already redacted.
func CleanMessage(err error, known *redact.Redactor) error { return cleanWith(err, known.CleanMessage) }

func cleanWith(err error, redact func(string) string) error {
	var all Errors
	var one *Error
	switch {
	case err == nil || !says(err, redact):
		return err
	case errors.As(err, &all):
		clean := make(Errors, len(all))
		for i, fault := range all {
			clean[i] = fault.clean(redact)
		}
		return clean
	case errors.As(err, &one):
		return one.clean(redact)
	}
	return &cleaned{text: redact(err.Error()), err: err}
}

func (e *Error) clean(redact func(string) string) *Error {
	return &Error{
		Attribute: e.Attribute, Variable: e.Variable, Problem: redact(e.Problem),
		Cure: redact(e.Cure), Content: e.Content, Cause: cleanWith(e.Cause, redact),
	}
}

// says reports whether a text of the chain holds anything that the mask knows.
func says(err error, redact func(string) string) bool {
	if err == nil {
		return false
	}
	if text := err.Error(); redact(text) != text {
		return true
	}
	switch wrapper := err.(type) { //nolint:errorlint // it walks the chain itself
	case interface{ Unwrap() error }:
		return says(wrapper.Unwrap(), redact)
	case interface{ Unwrap() []error }:
		for _, inner := range wrapper.Unwrap() {
			if says(inner, redact) {
				return true
			}
		}
	}
	return false
}

// cleaned stands for an error whose text holds a secret.
type cleaned struct {
	text string
	err  error
}

func (e *cleaned) Error() string { return e.text }

// Is lets errors.Is find what was replaced.
func (e *cleaned) Is(target error) bool { return errors.Is(e.err, target) }

// Format keeps every verb of fmt from looking at the fields.
func (e *cleaned) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, e.text) }
