// Package wireshare publishes the node-wire authority of a deployment to a store, adopts it from
// there, and decides which of the two may happen. The files on each host stay the source of truth;
// the store is a channel. Nothing in use is replaced without consent by fingerprint: Decide is the table
// of that.
package wireshare

import (
	"context"
	"errors"
)

// ErrNoAuthority says that a store positively holds nothing: it was asked, it answered, and there
// is no authority. "Could not read" is never this error.
var ErrNoAuthority = errors.New("no authority is published")

// ErrNoPlace says that the store finds nothing by an identity that only the service gives, such as an
// ARN. It never counts as "nothing published"; only a withdrawal has nothing left to do then.
var ErrNoPlace = errors.New("the store does not exist")

// ErrChanged says that what is published is no longer what the caller read, so that nothing was
// written. The caller reads again to say what is there now.
var ErrChanged = errors.New("the published authority changed since it was read")

// ErrOverwritten says that two writers published at the same moment and that a store without a
// conditional put noticed only afterwards: one of the two went under. Something was written, so
// this is never ErrChanged and never tried again. The error around it names both versions.
var ErrOverwritten = errors.New("two writers published at the same moment")

// Version names one published state of one store as a read found it. It is opaque, says nothing
// about the content, and must come from the same store. The zero Version is "nothing published".
type Version string

// Store is where the authority of one deployment is published. A store never overwrites
// a state that its caller has not read.
type Store interface {
	// ReadAuthority returns the published document and its version, or ErrNoAuthority and the zero
	// Version.
	ReadAuthority(ctx context.Context) ([]byte, Version, error)
	// SwapAuthority publishes body only if what is published is still the state read (with the
	// zero Version: still nothing), and otherwise returns an error that wraps ErrChanged. It
	// returns nil only when body was read back, or is otherwise known to be what is published, also
	// after a lost response. An error that wraps ErrNotConfirmed says that the store accepted it and
	// does not show it yet, and one that wraps ErrNotPublished that it still is at the state read.
	SwapAuthority(ctx context.Context, body []byte, read Version) error
}

// LeftoverReporter is a store that can name what killed publishes left in it, for a plan to warn of:
// each holds private keys and none is what is published. The next publish takes along what is its
// own. It asks the store for nothing that it has not been asked for already.
type LeftoverReporter interface {
	// Leftovers returns a name for each, sorted.
	Leftovers(ctx context.Context) []string
}
