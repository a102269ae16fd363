package failure

import "errors"

// NothingWritten is the sentence for a call that sent no write, or whose writes were all refused.
const NothingWritten = "Nothing was written."

// Write is one request, or one step on disk, that writes.
type Write struct {
	// What names the request and its object, such as "update of the Secret kube-system/keys". It
	// holds no content.
	What    string
	Outcome Outcome
}

// Writes lists the writes of one call, in order.
type Writes []Write

// Outcome combines the outcomes of all the writes.
func (w Writes) Outcome() Outcome {
	outcome := NotSent
	for _, write := range w {
		outcome = outcome.Combine(write.Outcome)
	}
	return outcome
}

// MayHaveWritten reports whether any write took effect, or may have.
func (w Writes) MayHaveWritten() bool { return w.Outcome().MayHaveWritten() }

// With returns the writes that have the outcome.
func (w Writes) With(outcome Outcome) Writes {
	var matching Writes
	for _, write := range w {
		if write.Outcome == outcome {
			matching = append(matching, write)
		}
	}
	return matching
}

// writesError carries the writes that a call had sent when it failed.
type writesError struct {
	writes Writes
	err    error
}

func (e *writesError) Error() string { return e.err.Error() }
func (e *writesError) Unwrap() error { return e.err }

// AppendWrites adds writes after those that err already carries. A nil err stays nil.
func AppendWrites(err error, writes Writes) error {
	if len(writes) == 0 {
		return err
	}
	return SetWrites(err, append(append(Writes{}, WritesOf(err)...), writes...))
}

// SetWrites replaces the writes that err carries, for a caller that has collected all of them. A
// nil err stays nil.
func SetWrites(err error, writes Writes) error {
	if err == nil {
		return nil
	}
	return &writesError{writes, err}
}

// WritesOf returns the writes that err carries, or nil.
func WritesOf(err error) Writes {
	if carrier, ok := errors.AsType[*writesError](err); ok {
		return carrier.writes
	}
	return nil
}
