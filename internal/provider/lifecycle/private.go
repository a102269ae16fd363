package lifecycle

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"reflect"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

// PrivateData is the framework's private state. Anyone who can read the state can read private
// state, so nothing secret belongs there.
type PrivateData interface {
	GetKey(ctx context.Context, key string) ([]byte, diag.Diagnostics)
	SetKey(ctx context.Context, key string, value []byte) diag.Diagnostics
}

// SharedPrivateState is the part of private state that both resources have.
type SharedPrivateState struct {
	Consents SpentConsents
	// RefreshStatus says how the state was last read. An authority uses only Refreshed and
	// ConnectionUnknown, because its observation records which side could not be read.
	RefreshStatus RefreshStatus
	// JustImported means that the last refresh directly followed an import, so the next plan is the
	// import's plan.
	JustImported bool
	// PlannedLocationText holds the arguments that select the remote object, as the plan of the
	// existing instance saw them. In a replacement, the plan of the create compares its own arguments
	// with this value, because ignore_changes can make the two differ.
	PlannedLocationText string
	Replacement         PlannedReplacement
	// LastApplyRunID identifies the run of the last create or update.
	LastApplyRunID claims.RunID
}

// Entries binds the fields to their keys. The keys are a stored format and never change.
func (p *SharedPrivateState) Entries() PrivateEntries {
	return PrivateEntries{
		NewPrivateEntry("consents", &p.Consents.Ledger),
		p.RefreshStatus.AsBoolEntry("unread", ConnectionUnknown),
		NewPrivateEntry("planned_place", &p.PlannedLocationText),
		NewPrivateEntry("replacement", &p.Replacement),
		NewPrivateEntry("first_refresh", &p.JustImported),
		NewPrivateEntry("run", &p.LastApplyRunID),
	}
}

// PlannedReplacement describes the instance that a planned create adds, and that instance's remote
// object. The delete of the replaced instance reads this record. Terraform gives that delete the
// create's planned private state, and never plans the delete of a tainted instance, so the delete
// has no other way to know that a create follows.
type PlannedReplacement struct {
	ObjectIDs          claims.ObjectIDs `json:"holds,omitempty"`
	ObjectUnknown      bool             `json:"unknown,omitempty"`
	SecretOrDeployment string           `json:"name,omitempty"`
	StateDir           string           `json:"state_dir,omitempty"`
	// MayRetainOnDestroy means that the new instance's deletion_policy is retain or unknown.
	MayRetainOnDestroy bool `json:"retains,omitempty"`
	// PrimaryKeyAtPlan is the fingerprint of the primary key that the Secret held when the new
	// instance was planned.
	PrimaryKeyAtPlan string `json:"found,omitempty"`
}

// IsZero reports whether the instance is destroyed without a replacement.
func (r PlannedReplacement) IsZero() bool { return !r.ObjectUnknown && len(r.ObjectIDs) == 0 }

// MayManageObject reports whether the new instance manages the remote object, or may do so.
func (r PlannedReplacement) MayManageObject(ids claims.ObjectIDs) bool {
	return r.ObjectUnknown || r.ObjectIDs.Overlap(ids)
}

// PrivateEntry binds one private-state key to one field.
type PrivateEntry struct {
	key    string
	decode func(stored []byte) error
	encode func(stored []byte) ([]byte, error)
}

// NewPrivateEntry stores a field as JSON under a key. A zero field removes the key.
func NewPrivateEntry[T any](key string, field *T) PrivateEntry {
	decode := func(stored []byte) error { return json.Unmarshal(stored, field) }
	return PrivateEntry{key, decode, func(stored []byte) ([]byte, error) {
		// An unchanged value keeps its bytes, because -refresh-only reports new bytes as a change.
		var before T
		if len(stored) > 0 && json.Unmarshal(stored, &before) == nil &&
			reflect.DeepEqual(before, *field) {
			return stored, nil
		}
		if reflect.ValueOf(field).Elem().IsZero() {
			return nil, nil
		}
		return json.Marshal(field)
	}}
}

// PrivateEntries is the whole private state of a resource.
type PrivateEntries []PrivateEntry

// Load fills the fields. Undecodable data is an error: ignoring it could revive a spent consent or
// allow a deletion that an entry prevents.
func (entries PrivateEntries) Load(ctx context.Context, from PrivateData) (diags diag.Diagnostics) {
	for _, entry := range entries {
		stored, more := from.GetKey(ctx, entry.key)
		diags.Append(more...)
		if len(stored) > 0 && entry.decode(stored) != nil {
			diags.Append(corruptPrivateStateDiagnostic(entry.key))
		}
	}
	return diags
}

// Save writes the fields.
func (entries PrivateEntries) Save(ctx context.Context, to PrivateData) (diags diag.Diagnostics) {
	for _, entry := range entries {
		stored, more := to.GetKey(ctx, entry.key)
		diags.Append(more...)
		if value, err := entry.encode(stored); err != nil {
			diags.Append(unsavedPrivateStateDiagnostic(entry.key, err))
		} else if !bytes.Equal(value, stored) {
			diags.Append(to.SetKey(ctx, entry.key, value)...)
		}
	}
	return diags
}

func unsavedPrivateStateDiagnostic(key string, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Private state cannot be saved", fmt.Sprintf("Entry %q cannot be "+
		"encoded: %s. Report this provider bug, and plan again to see what was written.", key, err))
}
