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
// An import or a move sets only UnappliedImport. transitions.go and lifecycle.SharedSteps set the
// rest.
type privateState struct {
	lifecycle.SharedPrivateState
	// History is stored without the fields that attributes hold. instance.keyHistory adds those
	// fields.
	History keys.History
	// RefreshFailureID identifies the error behind lifecycle.ConnectionFailed, within one run.
	RefreshFailureID string
	// StaleLiveValues holds the live attributes while the state hides them.
	StaleLiveValues *liveAttributeValues
	// UnappliedImport means that nothing was applied since an import or a move. Neither receives the
	// configuration, so neither knows the resource's own connection. A refresh does not clear
	// UnappliedImport.
	UnappliedImport bool
	// ClusterUID identifies the cluster of the last apply, if allow_new_cluster was set.
	ClusterUID string
	// AppliedSecretIDs identify the Secret as of the last apply, for calls that cannot resolve its
	// connection.
	AppliedSecretIDs claims.ObjectIDs
	WriteObstacles   writeObstacles
	// PossiblyDeletedUID is the Secret that a destroy asked to delete without learning the outcome.
	PossiblyDeletedUID string
	// PlanHadKeysWO and PlanHadCredentials record which write-only arguments the plan received.
	PlanHadKeysWO, PlanHadCredentials bool
}

func (p *privateState) entries() lifecycle.PrivateEntries {
	return append(p.Entries(),
		lifecycle.NewPrivateEntry("accepted_uid", &p.History.AcceptedUID),
		lifecycle.NewPrivateEntry("used_key", &p.History.Sighted),
		lifecycle.NewPrivateEntry("previous_key", &p.History.Previous),
		lifecycle.NewPrivateEntry("kept_keys", &p.History.Kept),
		p.RefreshStatus.AsBoolEntry("unasked", lifecycle.ConnectionUnusable,
			lifecycle.ConnectionFailed),
		p.RefreshStatus.AsBoolEntry("credentials_write_only", lifecycle.WriteOnlyCredentials),
		lifecycle.NewPrivateEntry("failed_refresh", &p.RefreshFailureID),
		lifecycle.NewPrivateEntry("last_read", &p.StaleLiveValues),
		lifecycle.NewPrivateEntry("imported", &p.UnappliedImport),
		lifecycle.NewPrivateEntry("cluster_uid", &p.ClusterUID),
		lifecycle.NewPrivateEntry("place", &p.AppliedSecretIDs),
		lifecycle.NewPrivateEntry("obstacles", &p.WriteObstacles),
		lifecycle.NewPrivateEntry("deleted_uid", &p.PossiblyDeletedUID),
		lifecycle.NewPrivateEntry("planned_keys", &p.PlanHadKeysWO),
		lifecycle.NewPrivateEntry("planned_credentials", &p.PlanHadCredentials),
	)
}

// Load reads private state written by any release.
func (p *privateState) Load(ctx context.Context, from lifecycle.PrivateData) diag.Diagnostics {
	diags := p.entries().Load(ctx, from)
	if p.RefreshFailureID != "" {
		p.RefreshStatus = max(p.RefreshStatus, lifecycle.ConnectionFailed)
	}
	return diags
}

// Save writes the entries that changed.
func (p *privateState) Save(ctx context.Context, to lifecycle.PrivateData) diag.Diagnostics {
	return p.entries().Save(ctx, to)
}

// writeObstacles are the reasons for which the API server would refuse a write.
type writeObstacles struct {
	Immutable         bool      `json:"immutable,omitempty"`
	DeletionTimestamp time.Time `json:"deleting,omitzero"`
	Finalizers        []string  `json:"finalizers,omitempty"`
}

func writeObstaclesOf(live keys.Observation) writeObstacles {
	o := writeObstacles{Immutable: live.Immutable, DeletionTimestamp: live.Deleting}
	if live.Terminating() {
		o.Finalizers = live.Finalizers
	}
	return o
}

// liveAttributeValues are the attributes that report a read. A zero field stands for null.
//
// After a failed refresh the state shows no live values, because a check block could pass on
// outdated values. The guards still need the last values read, so private state keeps them.
type liveAttributeValues struct {
	UID string `json:"uid,omitempty"`
	// Fingerprints is empty, and not nil, if the read found no key.
	Fingerprints []string `json:"fingerprints"`
	PrimaryBits  int64    `json:"primary_bits,omitempty"`
}

// withStaleLiveValues returns the model with the values that a failed refresh has hidden.
func (m model) withStaleLiveValues(last *liveAttributeValues) model {
	if !m.RefreshFailedAt.IsNull() && last != nil {
		m.UID, m.PrimaryKeyBits = attrs.OrNull(last.UID), bitsOrNull(last.PrimaryBits)
		if last.Fingerprints != nil {
			m.LiveKeyFingerprints = stringList(last.Fingerprints)
		}
	}
	return m
}

// withoutStaleLiveValues returns the model as Terraform stores and shows it.
func (m model) withoutStaleLiveValues() model {
	if !m.RefreshFailedAt.IsNull() {
		m.UID, m.PrimaryKeyBits = types.StringNull(), types.Int64Null()
		m.LiveKeyFingerprints = types.ListNull(types.StringType)
	}
	return m
}
