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

// resolvedTarget is the configuration resolved to plain values and compared with the prior state.
type resolvedTarget struct {
	deployment, stateDir string
	store                storeArgument
	storeID              storeID
	acceptedFingerprint  string
	decisionSettings     wireshare.Settings
	// isCreate means that there is no prior state. Only then may an authority be minted.
	isCreate bool
	// unknownUntilApply means that the host or the store cannot be read until apply.
	unknownUntilApply bool
	// storeChanged means that the store differs from the store in state. sameStoreWrittenDifferently
	// means that the same store has a new spelling, such as its ARN.
	storeChanged, sameStoreWrittenDifferently bool
	// stateDirAddedOrRemoved means that state_dir was added or removed.
	stateDirAddedOrRemoved bool
	// wantedSettings is the store's configured settings. lastSettings is the record of the instance in
	// state, or of the instance that a create replaces, and keepsStore means that lastSettings
	// describes the same store.
	wantedSettings awssettings.Settings
	lastSettings   settingsRecord
	keepsStore     bool
}

func (op *operation) resolveTarget(ctx context.Context, m, state model) resolvedTarget {
	target := resolvedTarget{
		deployment: m.Deployment.ValueString(), stateDir: m.expandedStateDir(), store: m.store(),
		acceptedFingerprint: attrs.Fingerprint(state.Fingerprint), isCreate: state.Store.IsNull(),
	}
	target.storeID = resolveStoreID(ctx, op.connections, target.store)
	target.wantedSettings = op.configuredSettings(target.store)
	op.plannedScope = awsScope{Region: target.storeID.region, Account: target.storeID.account}
	target.unknownUntilApply = m.id().IsUnknown() || !target.store.locationKnown ||
		len(unknownProviderSettings(op.connections, target.store)) > 0
	target.decisionSettings = wireshare.Settings{
		MintIfAbsent:            m.MintIfAbsent.ValueBool() && target.isCreate,
		PublishRotations:        m.PublishRotations.ValueBool(),
		AllowReplacingPublished: attrs.Fingerprint(m.AllowReplacingPublished),
		AllowReplacingLocal:     attrs.Fingerprint(m.AllowReplacingLocal),
		Used:                    op.private.Consents.Ledger,
		PriorReplaced:           attrs.Fingerprint(state.ReplacedFingerprint),
	}
	if target.isCreate {
		return target
	}
	target.store.instanceID = op.private.InstanceID
	oldID := resolveStoreID(ctx, op.connections, state.store())
	target.storeChanged = !target.storeID.mayBeSameStore(oldID)
	target.lastSettings, target.keepsStore = op.storeSettings, !target.storeChanged
	target.sameStoreWrittenDifferently = !target.storeChanged &&
		!target.store.hasSameLocationText(state.store())
	target.stateDirAddedOrRemoved = m.managesStoreOnly() != state.managesStoreOnly()
	target.decisionSettings.NewStore = target.storeChanged
	target.decisionSettings.Moved = state.managesStoreOnly()
	target.decisionSettings.Remembers = true
	// A previous authority that was recorded from the store says nothing about a new host.
	previous := op.private.PreviousAuthorityAtApply
	if previous != nil && !(target.stateDirAddedOrRemoved && state.managesStoreOnly()) {
		target.decisionSettings.PriorLocalPrevious = *previous
	}
	return target
}

// observe returns the refreshed observation, and reads only what the refresh did not cover.
func (target resolvedTarget) observe(
	ctx context.Context, store wireshare.Deleter, refreshed *wireshare.Observation,
) (observed wireshare.Observation, err error) {
	if refreshed == nil {
		return wireshare.Observe(ctx, store, target.stateDir, target.deployment)
	}
	observed = *refreshed
	if target.storeChanged ||
		target.sameStoreWrittenDifferently && observed.Published.State == wireshare.Unreadable {
		observed = wireshare.Observation{Deployment: target.deployment, Local: observed.Local}
		observed.Published, err = wireshare.ObservePublished(ctx, store, target.deployment)
		observed = observed.Since(*refreshed, target.storeChanged)
	}
	if target.stateDirAddedOrRemoved && err == nil {
		observed.Local, err = wireshare.ObserveLocal(ctx, target.stateDir, target.deployment)
	}
	return observed, err
}

// isInOtherAccount reports whether the store differs from the store in state only because the
// credentials belong to a different AWS account.
func (target resolvedTarget) isInOtherAccount(oldID storeID, before storeArgument) bool {
	return oldID.account != "" && target.storeID.account != "" &&
		oldID.account != target.storeID.account &&
		target.store.kind == before.kind && target.store.name == before.name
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

// checkRequiredArguments refuses a valid configuration from which ignore_changes has removed an
// argument.
func (m *model) checkRequiredArguments() error {
	if m.Deployment.IsNull() {
		return &lifecycle.IgnoreChangesError{Finding: "Neither the state nor the plan has a deployment"}
	}
	if set, unknown := countStores(m.Store); set > 1 || set+unknown == 0 {
		return &lifecycle.IgnoreChangesError{Finding: fmt.Sprintf("The plan received %d stores", set)}
	}
	return nil
}

// checkStoreOutsideStateDir refuses a file store that would lie among billet's own files.
func checkStoreOutsideStateDir(dir string, s storeArgument) error {
	if s.kind != kindFile || !s.locationKnown || s.name == "" || dir == "" {
		return nil
	}
	return filestore.CheckPlaces(dir, s.name)
}
