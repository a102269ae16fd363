package authority

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// target is the configuration resolved to plain values and compared with the prior state.
type target struct {
	deployment, dir string
	store           store
	storeID         storeID
	accepted        string
	settings        wireshare.Settings
	// creates means that there is no prior state. Only then may an authority be minted.
	creates bool
	// unknown means that the host or the store cannot be read until apply.
	unknown bool
	// newStore means that the store differs from the store in state. respelled means that the same
	// store has a new spelling, such as its ARN.
	newStore, respelled bool
	// newMode means that state_dir was added or removed.
	newMode bool
	// wanted is the store's configured settings. last is the record of the instance in state, or of
	// the instance that a create replaces, and continues means that last describes the same store.
	wanted    awssettings.Settings
	last      settingsRecord
	continues bool
}

func (op *operation) resolve(ctx context.Context, m, state model) target {
	t := target{
		deployment: m.Deployment.ValueString(), dir: m.dir(), store: m.store(),
		accepted: attrs.Fingerprint(state.Fingerprint), creates: state.Store.IsNull(),
	}
	t.storeID = resolveStoreID(ctx, op.connections, t.store)
	t.wanted = op.configuredSettings(t.store)
	op.plannedScope = awsScope{Region: t.storeID.region, Account: t.storeID.account}
	t.unknown = m.id().IsUnknown() || !t.store.locationKnown ||
		len(unknownSettings(op.connections, t.store)) > 0
	t.settings = wireshare.Settings{
		MintIfAbsent:            m.MintIfAbsent.ValueBool() && t.creates,
		PublishRotations:        m.PublishRotations.ValueBool(),
		AllowReplacingPublished: attrs.Fingerprint(m.AllowReplacingPublished),
		AllowReplacingLocal:     attrs.Fingerprint(m.AllowReplacingLocal),
		Used:                    op.private.Consents.Ledger,
		PriorReplaced:           attrs.Fingerprint(state.ReplacedFingerprint),
	}
	if t.creates {
		return t
	}
	t.store.owner = op.private.Owner
	t.newStore = !t.storeID.same(resolveStoreID(ctx, op.connections, state.store()))
	t.last, t.continues = op.settings, !t.newStore
	t.respelled = !t.newStore && !t.store.sameSpelling(state.store())
	t.newMode = m.storeOnly() != state.storeOnly()
	t.settings.NewStore, t.settings.Moved, t.settings.Remembers = t.newStore, state.storeOnly(), true
	// A previous authority that was recorded from the store says nothing about a new host.
	if previous := op.private.AppliedPrevious; previous != nil && !(t.newMode && state.storeOnly()) {
		t.settings.PriorLocalPrevious = *previous
	}
	return t
}

// observe returns the refreshed observation, and reads only what the refresh did not cover.
func (t target) observe(
	ctx context.Context, store wireshare.Deleter, refreshed *wireshare.Observation,
) (observed wireshare.Observation, err error) {
	if refreshed == nil {
		return wireshare.Observe(ctx, store, t.dir, t.deployment)
	}
	observed = *refreshed
	if t.newStore || t.respelled && observed.Published.State == wireshare.Unreadable {
		observed = wireshare.Observation{Deployment: t.deployment, Local: observed.Local}
		observed.Published, err = wireshare.ObservePublished(ctx, store, t.deployment)
		observed = observed.Since(*refreshed, t.newStore)
	}
	if t.newMode && err == nil {
		observed.Local, err = wireshare.ObserveLocal(ctx, t.dir, t.deployment)
	}
	return observed, err
}

// isInOtherAccount reports whether the store differs from the store in state only because the
// credentials belong to a different AWS account.
func (t target) isInOtherAccount(was storeID, before store) bool {
	return was.account != "" && t.storeID.account != "" && was.account != t.storeID.account &&
		t.store.kind == before.kind && t.store.place == before.place
}

// withKnownLocation replaces an unknown deployment, state_dir or store by the value in state,
// because an unknown value does not count as a change. unknown names the unknown arguments.
func (m *model) withKnownLocation(state model) (assumed model, unknown []string) {
	assumed = *m
	assume := func(name string, planned *types.String, stored types.String) {
		if planned.IsUnknown() {
			unknown = append(unknown, name)
			if !stored.IsNull() {
				*planned = stored
			}
		}
	}
	assume("deployment", &assumed.Deployment, state.Deployment)
	assume("state_dir", &assumed.StateDir, state.StateDir)
	if planned := m.store(); !planned.locationKnown {
		unknown = append(unknown, "store")
		if !state.Store.IsNull() && (planned.kind == "" || planned.kind == state.store().kind) {
			assumed.Store, assumed.appliedScope = state.Store, state.appliedScope
		}
	}
	return assumed, unknown
}

// checkComplete refuses a valid configuration from which ignore_changes has removed an argument.
func (m *model) checkComplete() error {
	if m.Deployment.IsNull() {
		return &lifecycle.IgnoredError{Finding: "Neither the state nor the plan has a deployment"}
	}
	if set, unknown := storesIn(m.Store); set > 1 || set+unknown == 0 {
		return &lifecycle.IgnoredError{Finding: fmt.Sprintf("The plan received %d stores", set)}
	}
	return nil
}

// checkPaths refuses a file store that would lie among billet's own files.
func checkPaths(dir string, s store) error {
	if s.kind != inFile || !s.locationKnown || s.place == "" || dir == "" {
		return nil
	}
	return filestore.CheckPlaces(dir, s.place)
}
