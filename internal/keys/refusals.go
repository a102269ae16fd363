package keys

import (
	"cmp"
	"fmt"
	"strings"
	"time"
)

// ObservedError adds to a refusal what the refusal was decided from.
type ObservedError struct {
	Err   error
	Found Observation
	// Input is nil if the Secret alone caused the refusal.
	Input *Input
}

func (e *ObservedError) Error() string { return e.Err.Error() }

func (e *ObservedError) Unwrap() error { return e.Err }

// PinnedError refuses a primary key that is not the pinned key.
type PinnedError struct {
	Pinned string
	// Rotation is true if a rotation would bring the refused key.
	Rotation bool
	// Promote is the refused key, if that key was to be promoted.
	Promote string
}

func (e *PinnedError) Error() string {
	return "the primary key is pinned to " + e.Pinned
}

// GoneError refuses to write a new key in place of a lost key, which agents still use.
type GoneError struct{ Accepted string }

func (e *GoneError) Error() string { return "the key " + e.Accepted + " is gone" }

// SameKeysError refuses a rotation to the keys that the Secret already holds.
type SameKeysError struct{}

func (*SameKeysError) Error() string { return "the Secret already holds the keys to rotate to" }

// NeverReadError refuses to write a key to an empty Secret whose earlier key was never read.
type NeverReadError struct{}

func (*NeverReadError) Error() string { return "the Secret holds no key, and no key was ever read" }

// PromoteError refuses to promote a key that is not in the Secret.
type PromoteError struct {
	Promote string
	// Rotation is true if a rotation was also requested, and would make a different key the primary key.
	Rotation bool
}

func (e *PromoteError) Error() string { return "cannot promote " + e.Promote }

// ChangedError stops an apply whose reviewed plan is no longer what would happen.
type ChangedError struct {
	// Planned is the primary key that the plan showed, or "" if the plan was to write a new key.
	Planned string
	// Live is the primary key found now; "" when there is none.
	Live string
	// Added lists the keys that were added since the plan, and that the write would remove.
	Added []string
}

func (e *ChangedError) Error() string {
	switch {
	case len(e.Added) > 0:
		return fmt.Sprintf("the plan did not show the removal of %s", strings.Join(e.Added, ", "))
	case e.Planned == "":
		return fmt.Sprintf("the plan was to write a new key, and now the Secret holds %s", e.Live)
	case e.Live == "":
		return fmt.Sprintf("the plan expected primary key %s, and now there is no key", e.Planned)
	}
	return fmt.Sprintf("the plan expected primary key %s, and now it is %s", e.Planned, e.Live)
}

// ImmutableError refuses to change the keys of an immutable Secret, as the API server would.
type ImmutableError struct {
	Namespace, Name string
	// Live is the Secret's primary key, or "" if there is none.
	Live string
}

func (e *ImmutableError) Error() string {
	if e.Live == "" {
		return fmt.Sprintf("%s: %s/%s is immutable and has no key in its data entry %q",
			ErrInvalidSecret, e.Namespace, e.Name, dataEntry)
	}
	return fmt.Sprintf("%s: %s/%s is immutable, and its keys cannot be rotated",
		ErrInvalidSecret, e.Namespace, e.Name)
}

// Unwrap returns ErrInvalidSecret, because a person must recreate the Secret.
func (e *ImmutableError) Unwrap() error { return ErrInvalidSecret }

// InvalidError refuses a Secret whose data is not a list of keys.
type InvalidError struct {
	Namespace, Name string
	Err             error
}

func (e *InvalidError) Error() string {
	return fmt.Sprintf("%s: data entry %q of %s/%s: %s", ErrInvalidSecret, dataEntry, e.Namespace, e.Name, e.Err)
}

// Unwrap returns ErrInvalidSecret and the parser's error.
func (e *InvalidError) Unwrap() []error { return []error{ErrInvalidSecret, e.Err} }

// DeletingError refuses a terminating Secret. Any key that is written to that Secret or adopted from
// it is about to be deleted.
type DeletingError struct {
	Namespace, Name string
	Since           time.Time
	// Finalizers lists what the deletion still waits for.
	Finalizers []string
}

func deletingError(observed Observation) error {
	return &ObservedError{Found: observed, Err: &DeletingError{
		Namespace: observed.Namespace, Name: observed.Name, Since: observed.Deleting, Finalizers: observed.Finalizers,
	}}
}

func (e *DeletingError) Error() string {
	return fmt.Sprintf("the Secret %s/%s has been terminating since %s (finalizers: %s)",
		e.Namespace, e.Name, e.Since.UTC().Format(time.RFC3339), cmp.Or(strings.Join(e.Finalizers, ", "), "none"))
}
