package wireshare

import (
	"context"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// Repair is the one repair of the authority, which also undoes a replacement.
const Repair advice.Section = "ca-repair.md#repair-the-authority"

// Restart restarts the controllers in order, and checks that the nodes' address still reaches a server.
const Restart advice.Section = "controllers.md#restart-the-controllers"

// WhenToDeleteCopy follows the path of a file store's copy, because nothing else deletes the copy.
const WhenToDeleteCopy = "Delete the copy once every node connects and you need no undo."

// Dropped holds the fingerprints of the authorities that a publish takes out of the store. Current
// and Previous are their roles in the old document. A field is empty if its authority stays.
type Dropped struct{ Current, Previous string }

// Kept says where a store keeps the old document after a publish has dropped an authority.
type Kept struct {
	Dropped Dropped
	// Copy is the path of a file store's copy, which can be read as a file store.
	Copy string
	// Version is a secret's version ID, or a parameter's version number.
	Version string
}

// Place names the copy or the version.
func (k Kept) Place() string {
	if k.Copy != "" {
		return k.Copy
	}
	return "version " + k.Version
}

// CopyKeeper is a store without a history, which must copy a document to keep it.
type CopyKeeper interface {
	// SwapKeepingCopy is SwapAuthority, but first copies the published document, and replaces nothing
	// if the copy fails. It returns the copy's path, also with an error unless the store is known to
	// hold the old document still.
	SwapKeepingCopy(ctx context.Context, body []byte, read Version, now time.Time) (string, error)
	// Copies returns the sorted paths of the copies.
	Copies(ctx context.Context) ([]string, error)
}

// VersionKeeper is a store whose service keeps the earlier versions.
type VersionKeeper interface {
	// VersionID returns the service's name for a version that was read. It sends no request.
	VersionID(read Version) string
}

// droppedBy returns the published authorities that next holds in neither role. A retirement counts
// too: billet has deleted the retired key on the hosts, so the store may have the last copy of a key
// that nodes still need. So does a certificate with a changed subject, which those nodes cannot use.
func droppedBy(next, published wirecert.Info) Dropped {
	held := map[string]bool{next.Fingerprint: true, next.PreviousFingerprint: true}
	for _, reissue := range wirecert.FindReissues(next, published) {
		held[reissue.Fingerprint] = !reissue.Renamed
	}
	unlessHeld := func(fingerprint string) string {
		if held[fingerprint] {
			return ""
		}
		return fingerprint
	}
	return Dropped{
		Current: unlessHeld(published.Fingerprint), Previous: unlessHeld(published.PreviousFingerprint),
	}
}

// swapKeeping is swap for a document that drops an authority. It returns the zero Kept if the old
// document was certainly not replaced.
func swapKeeping(
	ctx context.Context, store Store, body []byte, read Version, dropped Dropped, now time.Time,
) (kept Kept, err error) {
	if keeper, ok := store.(CopyKeeper); ok {
		kept.Copy, err = keeper.SwapKeepingCopy(ctx, body, read, now)
		err = withPublishOutcome(err)
	} else {
		err = swap(ctx, store, body, read)
	}
	if keeper, ok := store.(VersionKeeper); ok && (err == nil || mayBePublished(err)) {
		kept.Version = keeper.VersionID(read)
	}
	if kept != (Kept{}) {
		kept.Dropped = dropped
	}
	return kept, err
}
