package wireshare

import (
	"context"
	"errors"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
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
	//
	// Only the store knows what it sent, so an error must carry every write, see failure.WritesOf. An
	// error without writes means that nothing was sent.
	SwapAuthority(ctx context.Context, body []byte, read Version) error
}

// Publication names a swap in a failure.Write.
const Publication = "publication of the authority"

// swap is the only call of SwapAuthority. An error for which the store gave no reason gets the reason
// that its writes imply.
func swap(ctx context.Context, store Store, body []byte, read Version) error {
	switch err := store.SwapAuthority(ctx, body, read); {
	case err == nil, errors.Is(err, ErrChanged), errors.Is(err, ErrNotPublished), mayBePublished(err):
		return err
	case failure.WritesOf(err).MayHaveWritten():
		return fmt.Errorf("%w: %w", ErrPublishUnknown, err)
	default:
		return fmt.Errorf("%w: %w", ErrNotPublished, err)
	}
}

// LeftoverReporter is a store that can name what killed publishes left in it, for a plan to warn of:
// each holds private keys and none is what is published. The next publish takes along what is its
// own. It asks the store for nothing that it has not been asked for already.
type LeftoverReporter interface {
	// Leftovers returns a name for each, sorted.
	Leftovers(ctx context.Context) []string
}
