package setting

import (
	"strings"
)

// Error is a fault of one setting.
type Error struct {
	// Attribute is the path within the connection's object, such as "exec.api_version". It is
	// empty when the fault is that nothing is set.
	Attribute string
	// Variable is the environment variable that the value came from, if it came from one.
	Variable string
	// Problem says what is wrong and where; it never quotes a value that can be a secret.
	Problem string
	// Cure says what to do about it. It may be empty.
	Cure string
	// Content is as in Fault.
	Content bool
	// Cause is in the chain of the error; it may be nil, and its text is not shown.
	Cause error
}

// Error names the place, the problem and the cure.
func (e *Error) Error() string {
	text := e.Problem
	switch {
	case e.Variable != "":
		text = e.Attribute + " (from the environment variable " + e.Variable + "): " + text
	case e.Attribute != "":
		text = e.Attribute + ": " + text
	}
	if e.Cure != "" {
		text += ". " + e.Cure
	}
	return text
}

// Unwrap gives the cause, such as the error of the file system.
func (e *Error) Unwrap() error { return e.Cause }

// Errors are all the faults found, in the order of the attributes.
type Errors []*Error

// Error puts each fault on a line.
func (e Errors) Error() string {
	lines := make([]string, len(e))
	for i, fault := range e {
		lines[i] = fault.Error()
	}
	return strings.Join(lines, "\n")
}

// Unwrap lets errors.As find the first fault and errors.Is each cause.
func (e Errors) Unwrap() []error {
	faults := make([]error, len(e))
	for i, fault := range e {
		faults[i] = fault
	}
	return faults
}
