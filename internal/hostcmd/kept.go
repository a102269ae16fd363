package hostcmd

import (
	"fmt"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// keptReport is the part of a report that names the authorities that publish took out of the store.
// It is also set after a failure that may have replaced the document.
type keptReport struct {
	// Replaced is only ever the store's current authority, so that a script can tell an overwrite from
	// a retirement.
	Replaced        keptAuthority `json:"replaced,omitzero"`
	DroppedPrevious keptAuthority `json:"dropped_previous,omitzero"`
	// Kept is set only by restore, which keeps a value that held no authority too.
	Kept  keptPlace `json:"kept,omitzero"`
	place string
}

type keptPlace struct {
	Copy    string `json:"copy,omitempty"`
	Version string `json:"version,omitempty"`
}

// keptAuthority is a dropped authority, with the copy or the version that still holds its key.
type keptAuthority struct {
	Fingerprint string `json:"fingerprint"`
	Copy        string `json:"copy,omitempty"`
	Version     string `json:"version,omitempty"`
}

// IsZero makes the JSON omit an authority that was not dropped.
func (a keptAuthority) IsZero() bool { return a.Fingerprint == "" }

func newKeptReport(kept wireshare.Kept) keptReport {
	return keptReport{
		Replaced:        keptAuthority{kept.Dropped.Current, kept.Copy, kept.Version},
		DroppedPrevious: keptAuthority{kept.Dropped.Previous, kept.Copy, kept.Version},
		place:           kept.Place(),
	}
}

// keptLines returns the rows of the text output, or "" if no authority was dropped.
func (r *report) keptLines() string {
	k := r.keptReport
	replaced, dropped := "Replaced: ", "Dropped:  "
	if r.Outcome == outcomeFailed && !r.storeSettled {
		replaced, dropped = "Possibly replaced:", "Possibly dropped:"
	}
	var b strings.Builder
	if !k.Replaced.IsZero() {
		fmt.Fprintln(&b, replaced, k.Replaced.Fingerprint)
	}
	if !k.DroppedPrevious.IsZero() {
		fmt.Fprintln(&b, dropped, k.DroppedPrevious.Fingerprint, "(previous authority)")
	}
	if k.Kept != (keptPlace{}) {
		return b.String() + "Kept as:   " + k.place + "\n"
	}
	if b.Len() > 0 {
		fmt.Fprintf(&b, "Kept as:   %s\nTo undo:   %s\n", k.place, wireshare.Repair)
	}
	if k.Replaced.Copy != "" {
		fmt.Fprintln(&b, "\nThe copy holds private keys.", wireshare.WhenToDeleteCopy)
	}
	return b.String()
}
