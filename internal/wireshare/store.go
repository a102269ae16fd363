package wireshare

import (
	"context"
	"errors"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// ErrNoAuthority says that the store was read successfully and holds no authority. A failed read
// never returns this error.
var ErrNoAuthority = errors.New("no authority is published")

// ErrStoreNotFound says that the store does not exist under an ID that the service assigns, such as
// an ARN. It never counts as "nothing published", but a deletion treats it as success.
var ErrStoreNotFound = errors.New("the store does not exist")

// ErrChanged says that the published document changed after the caller read it, and was not
// replaced. The caller reads again to find the current state.
var ErrChanged = errors.New("the published authority changed since it was read")

// ErrOverwritten says that one writer's document seems to have overwritten another writer's
// document. A stale read gives the same evidence. Unlike after ErrChanged, something was written, so
// the publish is never retried. The wrapping error names both versions.
var ErrOverwritten = errors.New("another writer may have published at the same moment")

// Version identifies the state of a store at one read. It is opaque, reveals nothing about the
// content, and is valid only for that store. The zero Version means that nothing is published.
type Version string

// Store is where the authority of one deployment is published. A store never overwrites
// a state that its caller has not read.
type Store interface {
	// ReadAuthority returns the published document and its version, or ErrNoAuthority and the zero
	// Version. ErrNotText and ErrDocument come with the version, so that the value can be replaced.
	ReadAuthority(ctx context.Context) ([]byte, Version, error)
	// SwapAuthority publishes body only if the store is still at the version read; the zero Version
	// requires an empty store. Otherwise the error wraps ErrChanged. SwapAuthority returns nil only
	// if body is known to be published, for example from a read-back after a lost response.
	// ErrNotConfirmed means that the store accepted body but does not return it yet. ErrNotPublished
	// means that the store is still at the version read.
	//
	// Only the store knows what it sent, so an error must carry every write, see failure.WritesOf. An
	// error without writes means that nothing was sent.
	SwapAuthority(ctx context.Context, body []byte, read Version) error
}

// Publication is the description of a SwapAuthority write in a failure.Write.
const Publication = "publication of the authority"

// swap is the only caller of SwapAuthority.
func swap(ctx context.Context, store Store, body []byte, read Version) error {
	return withPublishOutcome(store.SwapAuthority(ctx, body, read))
}

// withPublishOutcome completes a store's error that does not say whether the document was published.
// It adds ErrPublishUnknown if a write may have taken effect, and ErrNotPublished otherwise.
func withPublishOutcome(err error) error {
	switch {
	case err == nil, errors.Is(err, ErrChanged), errors.Is(err, ErrNotPublished), mayBePublished(err):
		return err
	case failure.WritesOf(err).MayHaveWritten():
		return fmt.Errorf("%w: %w", ErrPublishUnknown, err)
	default:
		return fmt.Errorf("%w: %w", ErrNotPublished, err)
	}
}

// LeftoverReporter is a store that can list what killed publishes left behind, so that a plan can
// warn. Leftovers hold private keys but are not the published document. The next publish cleans up
// the store's own leftovers. Listing them sends no additional request.
type LeftoverReporter interface {
	// Leftovers returns the sorted names of the leftovers.
	Leftovers(ctx context.Context) []string
}

// RotationReporter is a store whose service can overwrite the value on a schedule.
type RotationReporter interface {
	// LookUpRotation asks the service whether such a schedule exists, unless an earlier response told.
	LookUpRotation(ctx context.Context)
	// RotationWarning returns the finding and its remedy if a response has shown such a schedule, or "".
	// It sends no request.
	RotationWarning() string
}
