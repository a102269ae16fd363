package memberlist

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// privateState is what one call must pass to the next call and the state does not show.
// An import or a move starts it. transitions.go and lifecycle.Steps change it.
type privateState struct {
	lifecycle.Private
	// History is stored without the fields that attributes hold. instance.history adds those fields.
	History keys.History
	// FailureID identifies the error behind lifecycle.ConnectionFailed, within one run.
	FailureID string
	// LastRead holds the live attributes while the state hides them.
	LastRead *liveValues
	// Imported means that nothing was applied since an import or a move. Neither receives the
	// configuration, so neither knows the resource's own connection. Imported outlasts any Refresh.
	Imported bool
	// ClusterUID identifies the cluster of the last apply, if allow_new_cluster was set.
	ClusterUID string
	// IDs identify the Secret as of the last apply, for calls that cannot resolve its connection.
	IDs       claims.IDs
	Obstacles obstacles
	// DeletedUID is the Secret that a destroy asked to delete without learning the outcome.
	DeletedUID string
	// PlannedKeys and PlannedCredentials record which write-only arguments the plan received.
	PlannedKeys, PlannedCredentials bool
}

func (p *privateState) entries() lifecycle.Entries {
	return append(p.Entries(),
		lifecycle.Bind("accepted_uid", &p.History.AcceptedUID),
		lifecycle.Bind("used_key", &p.History.Sighted),
		lifecycle.Bind("previous_key", &p.History.Previous),
		lifecycle.Bind("kept_keys", &p.History.Kept),
		p.Refresh.Bind("unasked", lifecycle.ConnectionUnusable, lifecycle.ConnectionFailed),
		p.Refresh.Bind("credentials_write_only", lifecycle.NoCredentials),
		lifecycle.Bind("failed_refresh", &p.FailureID),
		lifecycle.Bind("last_read", &p.LastRead),
		lifecycle.Bind("imported", &p.Imported),
		lifecycle.Bind("cluster_uid", &p.ClusterUID),
		lifecycle.Bind("place", &p.IDs),
		lifecycle.Bind("obstacles", &p.Obstacles),
		lifecycle.Bind("deleted_uid", &p.DeletedUID),
		lifecycle.Bind("planned_keys", &p.PlannedKeys),
		lifecycle.Bind("planned_credentials", &p.PlannedCredentials),
	)
}

// Load reads private state written by any release.
func (p *privateState) Load(ctx context.Context, from lifecycle.PrivateData) diag.Diagnostics {
	diags := p.entries().Load(ctx, from)
	if p.FailureID != "" {
		p.Refresh = max(p.Refresh, lifecycle.ConnectionFailed)
	}
	return diags
}

// Save writes the entries that changed.
func (p *privateState) Save(ctx context.Context, to lifecycle.PrivateData) diag.Diagnostics {
	return p.entries().Save(ctx, to)
}

// obstacles are the reasons for which the API server would refuse a write.
type obstacles struct {
	Immutable  bool      `json:"immutable,omitempty"`
	Deleting   time.Time `json:"deleting,omitzero"`
	Finalizers []string  `json:"finalizers,omitempty"`
}

func obstaclesOf(live keys.Observation) obstacles {
	o := obstacles{Immutable: live.Immutable, Deleting: live.Deleting}
	if live.Terminating() {
		o.Finalizers = live.Finalizers
	}
	return o
}

// liveValues are the attributes that report a read. A zero field stands for null.
//
// After a failed refresh the state shows no live values, because a check block could pass on
// outdated values. The guards still need the last values read, so private state keeps them.
type liveValues struct {
	UID string `json:"uid,omitempty"`
	// Fingerprints is empty, and not nil, if the read found no key.
	Fingerprints []string `json:"fingerprints"`
	PrimaryBits  int64    `json:"primary_bits,omitempty"`
}

// withLastRead returns the model with the values that a failed refresh has hidden.
func (m model) withLastRead(last *liveValues) model {
	if !m.RefreshFailedAt.IsNull() && last != nil {
		m.UID, m.PrimaryKeyBits = attrs.OrNull(last.UID), bitsOrNull(last.PrimaryBits)
		if last.Fingerprints != nil {
			m.LiveKeyFingerprints = stringList(last.Fingerprints)
		}
	}
	return m
}

// withoutLastRead returns the model as Terraform stores and shows it.
func (m model) withoutLastRead() model {
	if !m.RefreshFailedAt.IsNull() {
		m.UID, m.PrimaryKeyBits = types.StringNull(), types.Int64Null()
		m.LiveKeyFingerprints = types.ListNull(types.StringType)
	}
	return m
}
