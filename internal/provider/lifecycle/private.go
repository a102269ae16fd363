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

// Private is the part of private state that both resources have.
type Private struct {
	Consents Consents
	// An authority uses only Refreshed and ConnectionUnknown, because its observation records which
	// side could not be read.
	Refresh Refresh
	// FirstRefresh means that the last refresh directly followed an import, so the next plan is the
	// import's plan.
	FirstRefresh bool
	// PlannedLocation passes from the first plan of a replacement to the plan of its create.
	PlannedLocation string
	Replacement     Replacement
	// Run identifies the run of the last create or update.
	Run claims.Stamp
}

// Entries binds the fields to their keys. The keys are a stored format and never change.
func (p *Private) Entries() Entries {
	return Entries{
		Bind("consents", &p.Consents.Ledger), p.Refresh.Bind("unread", ConnectionUnknown),
		Bind("planned_place", &p.PlannedLocation), Bind("replacement", &p.Replacement),
		Bind("first_refresh", &p.FirstRefresh), Bind("run", &p.Run),
	}
}

// Replacement passes from the plan of a create to the delete of the replaced instance. Terraform
// gives that delete the create's planned private state, and never plans the delete of a tainted
// instance, so the delete has no other way to know that a create follows.
type Replacement struct {
	IDs      claims.IDs `json:"holds,omitempty"`
	Unknown  bool       `json:"unknown,omitempty"`
	Name     string     `json:"name,omitempty"`
	StateDir string     `json:"state_dir,omitempty"`
	// Retains means that the new instance's deletion_policy is retain or unknown.
	Retains bool `json:"retains,omitempty"`
	// Found is the fingerprint of the primary key that the Secret held when the new instance was
	// planned.
	Found string `json:"found,omitempty"`
}

// IsZero reports whether the instance is destroyed without a replacement.
func (r Replacement) IsZero() bool { return !r.Unknown && len(r.IDs) == 0 }

// MayManage reports whether the new instance manages the remote object, or may do so.
func (r Replacement) MayManage(ids claims.IDs) bool { return r.Unknown || r.IDs.Overlap(ids) }

// Entry binds one private-state key to one field.
type Entry struct {
	key    string
	decode func(stored []byte) error
	encode func(stored []byte) ([]byte, error)
}

// Bind stores a field as JSON under a key. A zero field removes the key.
func Bind[T any](key string, field *T) Entry {
	decode := func(stored []byte) error { return json.Unmarshal(stored, field) }
	return Entry{key, decode, func(stored []byte) ([]byte, error) {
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

// Entries is the whole private state of a resource.
type Entries []Entry

// Load fills the fields. Undecodable data is an error: ignoring it could revive a spent consent or
// allow a deletion that an entry prevents.
func (entries Entries) Load(ctx context.Context, from PrivateData) (diags diag.Diagnostics) {
	for _, entry := range entries {
		stored, more := from.GetKey(ctx, entry.key)
		diags.Append(more...)
		if len(stored) > 0 && entry.decode(stored) != nil {
			diags.Append(corruptPrivateState(entry.key))
		}
	}
	return diags
}

// Save writes the fields.
func (entries Entries) Save(ctx context.Context, to PrivateData) (diags diag.Diagnostics) {
	for _, entry := range entries {
		stored, more := to.GetKey(ctx, entry.key)
		diags.Append(more...)
		if value, err := entry.encode(stored); err != nil {
			diags.Append(unsavedPrivateState(entry.key, err))
		} else if !bytes.Equal(value, stored) {
			diags.Append(to.SetKey(ctx, entry.key, value)...)
		}
	}
	return diags
}

func unsavedPrivateState(key string, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Private state cannot be saved", fmt.Sprintf("Entry %q cannot be "+
		"encoded: %s. Report this provider bug, and plan again to see what was written.", key, err))
}
