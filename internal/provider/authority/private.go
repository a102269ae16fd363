package authority

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// privateState holds the data that passes between framework calls and is not in any attribute.
type privateState struct {
	lifecycle.Private
	// Observation is what was last read. An update is planned from this record and not from a new
	// read, so that a saved plan applies as it was reviewed.
	Observation *wireshare.Observation
	// ReadFailure is why a side of Observation is unreadable, or nil.
	ReadFailure *readFailure
	// AppliedPrevious is the fingerprint of the previous authority at the last apply, or nil if not
	// recorded. If exactly that authority later disappears, it counts as retired on this host.
	AppliedPrevious *string
	// Owner marks this instance's deletions in a store that other hosts share.
	Owner string
	// DeletionScheduled means that an interrupted destroy has scheduled the secret for deletion.
	DeletionScheduled bool
	Home              awsScope
	Successor         successor
	// AcceptedVersion is nil unless the accepted authority was read from Secrets Manager.
	AcceptedVersion *acceptedVersion
	// Settings is nil for a file store, and in a state that predates the record. Such a state keeps
	// its EarlierSettings until the first drift or update.
	Settings        *settingsRecord
	EarlierSettings *earlierSettings
	// KeyVersion is the last version of a parameter whose KMS key needs no lookup, or empty.
	KeyVersion wireshare.Version
	// LastRead is nil unless the last refresh could not read a side.
	LastRead *lastRead
}

// successor passes a create's decision to the delete of the replaced instance. Without a refresh,
// the create was planned without that instance's accepted authority and spent consents.
type successor struct {
	Deployment, Fingerprint string
	Succeeds                []string `json:"Instead"`
	FromHost                bool
	Spends                  *consent.Use
}

func (p *privateState) entries() lifecycle.Entries {
	return append(p.Entries(),
		lifecycle.Bind("observation", &p.Observation),
		lifecycle.Bind("read_failure", &p.ReadFailure),
		lifecycle.Bind("local_previous", &p.AppliedPrevious),
		lifecycle.Bind("owner", &p.Owner),
		lifecycle.Bind("scheduled", &p.DeletionScheduled),
		lifecycle.Bind("home", &p.Home),
		lifecycle.Bind("takes", &p.Successor),
		lifecycle.Bind("accepted_version", &p.AcceptedVersion),
		lifecycle.Bind("settings", &p.Settings),
		lifecycle.Bind("store_settings", &p.EarlierSettings),
		lifecycle.Bind("key_version", &p.KeyVersion),
		lifecycle.Bind("last_read", &p.LastRead),
	)
}

// Load reads private state written by any release.
func (p *privateState) Load(ctx context.Context, from lifecycle.PrivateData) diag.Diagnostics {
	return p.entries().Load(ctx, from)
}

// Save writes the entries that changed.
func (p *privateState) Save(ctx context.Context, to lifecycle.PrivateData) diag.Diagnostics {
	return p.entries().Save(ctx, to)
}
