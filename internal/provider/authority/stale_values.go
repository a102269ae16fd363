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
// state keeps those values, and newOperation puts them back into the model.

// staleLiveValues holds the hidden values of each side that could not be read.
type staleLiveValues struct {
	Local     *liveAttributeValues `json:"local,omitempty"`
	Published *liveAttributeValues `json:"published,omitempty"`
}

// liveAttributeValues are the attributes that report a read of one side. "" stands for null.
type liveAttributeValues struct {
	Fingerprint         string `json:"fingerprint,omitempty"`
	PreviousFingerprint string `json:"previous,omitempty"`
	PublishedAt         string `json:"published_at,omitempty"`
}

// hideStaleLiveValues is the last step of a refresh. It moves the values of each unreadable side to
// private state.
//
// Under -refresh-only no plan follows that could fail, and Read cannot recognise that mode.
// Terraform reports drift only for a changed attribute, so each failed refresh sets a new time.
func (op *operation) hideStaleLiveValues() {
	state, observed := &op.state, op.private.Observation
	state.RefreshFailedAt, op.private.StaleLiveValues = types.StringNull(), nil
	if state.isUnappliedMove() {
		return
	}
	var hidden staleLiveValues
	deferred := op.private.RefreshStatus == lifecycle.ConnectionUnknown || observed == nil
	if !state.managesStoreOnly() && (deferred || observed.Local.State == wireshare.Unreadable) {
		hidden.Local = &liveAttributeValues{Fingerprint: state.LocalFingerprint.ValueString(),
			PreviousFingerprint: state.LocalPreviousFingerprint.ValueString()}
		state.setLocalValues(liveAttributeValues{})
	}
	if deferred || observed.Published.State == wireshare.Unreadable {
		hidden.Published = &liveAttributeValues{Fingerprint: state.PublishedFingerprint.ValueString(),
			PreviousFingerprint: state.PublishedPreviousFingerprint.ValueString(),
			PublishedAt:         state.PublishedAt.ValueString()}
		state.setPublishedValues(liveAttributeValues{})
	}
	if hidden != (staleLiveValues{}) {
		op.private.StaleLiveValues = &hidden
		state.RefreshFailedAt = types.StringValue(time.Now().UTC().Format(time.RFC3339Nano))
	}
}

// restoreStaleLiveValues puts the values that hideStaleLiveValues moved to private state back into
// the model.
func (m *model) restoreStaleLiveValues(last *staleLiveValues) {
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

func (m *model) setLocalValues(values liveAttributeValues) {
	m.LocalFingerprint = attrs.OrNull(values.Fingerprint)
	m.LocalPreviousFingerprint = attrs.OrNull(values.PreviousFingerprint)
}

func (m *model) setPublishedValues(values liveAttributeValues) {
	m.PublishedFingerprint = attrs.OrNull(values.Fingerprint)
	m.PublishedPreviousFingerprint = attrs.OrNull(values.PreviousFingerprint)
	m.PublishedAt = attrs.OrNull(values.PublishedAt)
}
