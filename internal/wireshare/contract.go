package wireshare

import (
	"context"
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Adopted says what Adopt did.
type Adopted int

const (
	// AdoptedNothing: nothing is published, or Adopt failed.
	AdoptedNothing Adopted = iota
	// AdoptedInstalled: the published authority was installed.
	AdoptedInstalled
	// AdoptedAlreadyHeld: the host holds the published authority. At most deployment-id was written.
	AdoptedAlreadyHeld
)

// Publish writes a document to the store if the store is still at the version read, and returns
// what was sent. Every publication goes through Publish, and no publication is unconditional.
func Publish(ctx context.Context, store Store, body []byte, read Version) (failure.Writes, error) {
	err := store.SwapAuthority(ctx, body, read)
	if err == nil || errors.Is(err, ErrChanged) || errors.Is(err, ErrNotConfirmed) ||
		errors.Is(err, ErrOverwritten) {
		return swapped(err), err
	}
	return swapped(err), notPublished(err)
}

// Adopt brings the published authority and deployment-id to a host, as decided by Decide. Every
// installation goes through Adopt. A local authority is moved aside only if the decision names its
// fingerprint. The caller holds the lock, see wirecert.Lock.
func Adopt(w *wirecert.Writer, published *wirecert.Authority, d Decision) (Adopted, error) {
	var err error
	adopted := AdoptedInstalled
	switch {
	case published == nil:
		adopted = AdoptedNothing
	case d.Action == ActionHold:
		adopted, err = AdoptedAlreadyHeld, w.Identify()
	case d.ReplacesLocal != "":
		err = w.Replace(published, d.ReplacesLocal)
	default:
		err = w.Install(published)
	}
	if err != nil {
		return AdoptedNothing, err
	}
	return adopted, nil
}
