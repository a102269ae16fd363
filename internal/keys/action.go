package keys

// Action is what Decide chooses for the Secret's keys. "New keys" are the supplied keys, or one
// generated key if none are supplied.
type Action int

const (
	// Keep leaves the accepted primary key as it is.
	Keep Action = iota
	// Adopt accepts the Secret's keys for a resource without state.
	Adopt
	// Accept accepts a primary key that a different writer has rotated to.
	Accept
	// Provide writes new keys where no key was ever accepted.
	Provide
	// Restore writes the lost keys again.
	Restore
	// Replace writes new keys in place of the lost key, by consent.
	Replace
	// Rotate writes new keys over the accepted key, on request.
	Rotate
	// Append adds new keys after the Secret's keys. The primary key stays.
	Append
	// Promote moves a named key to the front, which makes it the primary key.
	Promote
	// Drop removes secondary keys. The primary key stays.
	Drop
)

// String returns the action's word in logs.
func (a Action) String() string {
	return [...]string{
		"keep", "adopt", "accept", "provide", "restore", "replace", "rotate", "append", "promote", "drop",
	}[a]
}

// Writes reports whether the action writes keys. Any action can also write labels and annotations.
func (a Action) Writes() bool { return a != Keep && a != Adopt && a != Accept }

// rotates reports whether the action is a requested change of the primary key.
func (a Action) rotates() bool { return a == Rotate || a == Promote }
