package wireshare

import (
	"context"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// GetReplacedBack has the steps that undo a replacement.
const GetReplacedBack advice.Section = "ca-repair.md#get-a-replaced-authority-back"

// Replaced says where a store keeps an authority that a publish has replaced. The host commands
// print this value as JSON, so scripts depend on the field names.
type Replaced struct {
	Fingerprint string `json:"fingerprint"`
	// Copy is the path of a file store's copy, which can be read as a file store.
	Copy string `json:"copy,omitempty"`
	// Version is a secret's version ID, or a parameter's version number.
	Version string `json:"version,omitempty"`
}

// Place names the copy or the version.
func (r Replaced) Place() string {
	if r.Copy != "" {
		return r.Copy
	}
	return "version " + r.Version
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

// displaces reports whether publishing next takes the current key out of the store. A rotation
// carries that key as its previous authority, and a retirement is meant to leave no copy behind.
func displaces(next wirecert.Info, published Side) bool {
	current := published.Info.Fingerprint
	return published.State == Whole && current != next.Fingerprint && current != next.PreviousFingerprint
}

// swapKeeping is swap for a document that displaces the published authority. It returns the zero
// Replaced if that authority was certainly not replaced.
func swapKeeping(
	ctx context.Context, store Store, body []byte, old storeContent, now time.Time,
) (kept Replaced, err error) {
	if keeper, ok := store.(CopyKeeper); ok {
		kept.Copy, err = keeper.SwapKeepingCopy(ctx, body, old.version, now)
		err = withPublishOutcome(err)
	} else {
		err = swap(ctx, store, body, old.version)
	}
	if keeper, ok := store.(VersionKeeper); ok && (err == nil || mayBePublished(err)) {
		kept.Version = keeper.VersionID(old.version)
	}
	if kept != (Replaced{}) {
		kept.Fingerprint = old.side.Info.Fingerprint
	}
	return kept, err
}
