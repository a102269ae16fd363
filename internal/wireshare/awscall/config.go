package awscall

import (
	"fmt"
	"unicode/utf8"
)

// ConfigError is a fault of one field of a store's configuration.
type ConfigError struct {
	// Attribute is the field as a person writes it, such as "secret_id" or "prefix".
	Attribute string
	Problem   string
	Cure      string
}

// Fault returns a *ConfigError.
func Fault(attribute, problem, cure string) error {
	return &ConfigError{Attribute: attribute, Problem: problem, Cure: cure}
}

// Error names the attribute, the problem and the cure.
func (e *ConfigError) Error() string {
	return e.Attribute + ": " + e.Problem + ". " + e.Cure
}

// CheckText refuses a document that neither service can store as a string.
func CheckText(subject string, body []byte) error {
	if len(body) == 0 || !utf8.Valid(body) {
		return fmt.Errorf("%s accepts only text: the document is empty or not UTF-8", subject)
	}
	return nil
}

// SizeError says that the document is longer than the service takes.
type SizeError struct {
	Subject     string
	Size, Limit int // bytes
	// Cure is where a longer one fits, or what makes a document small.
	Cure string
}

// CheckSize returns a *SizeError for a document of more bytes than limit.
func CheckSize(subject string, size, limit int, cure string) error {
	if size <= limit {
		return nil
	}
	return &SizeError{Subject: subject, Size: size, Limit: limit, Cure: cure}
}

// Error names both sizes and the cure.
func (e *SizeError) Error() string {
	return fmt.Sprintf("the document of %d bytes does not fit %s, whose limit is %d bytes. "+
		"%s", e.Size,
		e.Subject, e.Limit, e.Cure)
}
