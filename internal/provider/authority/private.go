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
	lifecycle.SharedPrivateState
	// Observation is what was last read. An update is planned from this record and not from a new
	// read, so that a saved plan applies as it was reviewed.
	Observation *wireshare.Observation
	// ReadFailure is why a side of Observation is unreadable, or nil.
	ReadFailure *readFailure
	// PreviousAuthorityAtApply is the fingerprint of the previous authority at the last apply, or nil
	// if not recorded. If exactly that authority later disappears, it counts as retired on this host.
	PreviousAuthorityAtApply *string
	// InstanceID marks this instance's deletions in a store that other hosts share.
	InstanceID string
	// DeletionScheduled means that an interrupted destroy has scheduled the secret for deletion.
	DeletionScheduled   bool
	AppliedAWSScope     awsScope
	ReplacementDecision replacementDecision
	// AcceptedVersion is nil unless the accepted authority was read from Secrets Manager.
	AcceptedVersion *acceptedSecretVersion
	// Settings is nil for a file store, and in a state that predates the record. Such a state keeps
	// its LegacySettings until the first drift or update.
	Settings       *settingsRecord
	LegacySettings *legacySettingsRecord
	// VersionWithKnownKMSKey is the last version of a parameter whose KMS key needs no lookup, or
	// empty.
	VersionWithKnownKMSKey wireshare.Version
	// StaleLiveValues is nil unless the last refresh could not read a side.
	StaleLiveValues *staleLiveValues
}

// replacementDecision holds the authority that a planned create will use, and the consent that the
// create spends. The delete of the replaced instance checks both, because without a refresh the
// create was planned without that instance's accepted authority and spent consents.
type replacementDecision struct {
	Deployment, Fingerprint string
	ReplaceableKeys         []string `json:"Instead"`
	FromHost                bool
	Spends                  *consent.Use
}

func (p *privateState) entries() lifecycle.PrivateEntries {
	return append(p.Entries(),
		lifecycle.NewPrivateEntry("observation", &p.Observation),
		lifecycle.NewPrivateEntry("read_failure", &p.ReadFailure),
		lifecycle.NewPrivateEntry("local_previous", &p.PreviousAuthorityAtApply),
		lifecycle.NewPrivateEntry("owner", &p.InstanceID),
		lifecycle.NewPrivateEntry("scheduled", &p.DeletionScheduled),
		lifecycle.NewPrivateEntry("home", &p.AppliedAWSScope),
		lifecycle.NewPrivateEntry("takes", &p.ReplacementDecision),
		lifecycle.NewPrivateEntry("accepted_version", &p.AcceptedVersion),
		lifecycle.NewPrivateEntry("settings", &p.Settings),
		lifecycle.NewPrivateEntry("store_settings", &p.LegacySettings),
		lifecycle.NewPrivateEntry("key_version", &p.VersionWithKnownKMSKey),
		lifecycle.NewPrivateEntry("last_read", &p.StaleLiveValues),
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
