package authority

import (
	"time"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// If a refresh cannot read the host or the store, that side's attributes become null, because a
// check block would pass on stale values. The guards still need the last values read, so private
// state keeps those values, and load puts them back into the model.

// lastRead holds the hidden values of each side that could not be read.
type lastRead struct {
	Local     *sideValues `json:"local,omitempty"`
	Published *sideValues `json:"published,omitempty"`
}

// sideValues are the attributes that report a read of one side. "" stands for null.
type sideValues struct {
	Fingerprint string `json:"fingerprint,omitempty"`
	Previous    string `json:"previous,omitempty"`
	PublishedAt string `json:"published_at,omitempty"`
}

// hideUnreadSides is the last step of a refresh. It moves the values of each unreadable side to
// private state.
//
// Under -refresh-only no plan follows that could fail, and Read cannot recognise that mode.
// Terraform reports drift only for a changed attribute, so each failed refresh sets a new time.
func (op *operation) hideUnreadSides() {
	state, observed := &op.state, op.private.Observation
	state.RefreshFailedAt, op.private.LastRead = types.StringNull(), nil
	if state.moved() {
		return
	}
	var hidden lastRead
	deferred := op.private.Refresh == lifecycle.ConnectionUnknown || observed == nil
	if !state.storeOnly() && (deferred || observed.Local.State == wireshare.Unreadable) {
		hidden.Local = &sideValues{Fingerprint: state.LocalFingerprint.ValueString(),
			Previous: state.LocalPreviousFingerprint.ValueString()}
		state.setLocalValues(sideValues{})
	}
	if deferred || observed.Published.State == wireshare.Unreadable {
		hidden.Published = &sideValues{Fingerprint: state.PublishedFingerprint.ValueString(),
			Previous:    state.PublishedPreviousFingerprint.ValueString(),
			PublishedAt: state.PublishedAt.ValueString()}
		state.setPublishedValues(sideValues{})
	}
	if hidden != (lastRead{}) {
		op.private.LastRead = &hidden
		state.RefreshFailedAt = types.StringValue(time.Now().UTC().Format(time.RFC3339Nano))
	}
}

// restoreLastRead puts the values that hideUnreadSides moved to private state back into the model.
func (m *model) restoreLastRead(last *lastRead) {
	if m.RefreshFailedAt.IsNull() || last == nil {
		return
	}
	if last.Local != nil {
		m.setLocalValues(*last.Local)
	}
	if last.Published != nil {
		m.setPublishedValues(*last.Published)
	}
}

func (m *model) setLocalValues(values sideValues) {
	m.LocalFingerprint = attrs.OrNull(values.Fingerprint)
	m.LocalPreviousFingerprint = attrs.OrNull(values.Previous)
}

func (m *model) setPublishedValues(values sideValues) {
	m.PublishedFingerprint = attrs.OrNull(values.Fingerprint)
	m.PublishedPreviousFingerprint = attrs.OrNull(values.Previous)
	m.PublishedAt = attrs.OrNull(values.PublishedAt)
}
