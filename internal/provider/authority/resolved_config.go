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

// resolvedConfig is the configuration resolved to plain values and compared with the prior state.
type resolvedConfig struct {
	deployment, stateDir string
	store                storeArgument
	storeID              storeID
	acceptedFingerprint  string
	decisionSettings     wireshare.Settings
	// isCreate means that there is no prior state. Only then may an authority be minted.
	isCreate bool
	// locationUnknown means that the host or the store cannot be read until apply.
	locationUnknown bool
	// storeChanged means that the store differs from the store in state. sameStoreNamedDifferently
	// means that the same store has a new spelling, such as its ARN.
	storeChanged, sameStoreNamedDifferently bool
	// stateDirAddedOrRemoved means that state_dir was added or removed.
	stateDirAddedOrRemoved bool
	// wantedSettings is the store's configured settings. priorSettings is the record of the instance
	// in state, or of the instance that a create replaces, and sameStoreAsPrior means that
	// priorSettings describes the same store.
	wantedSettings   awssettings.Settings
	priorSettings    settingsRecord
	sameStoreAsPrior bool
}

func (op *operation) resolveConfig(ctx context.Context, m, state model) resolvedConfig {
	resolved := resolvedConfig{
		deployment: m.Deployment.ValueString(), stateDir: m.expandedStateDir(), store: m.store(),
		acceptedFingerprint: attrs.Fingerprint(state.Fingerprint), isCreate: state.Store.IsNull(),
	}
	resolved.storeID = resolveStoreID(ctx, op.connections, resolved.store)
	resolved.wantedSettings = op.configuredSettings(resolved.store)
	op.plannedAWSScope = awsScope{Region: resolved.storeID.region, Account: resolved.storeID.account}
	resolved.locationUnknown = m.id().IsUnknown() || !resolved.store.locationKnown ||
		len(unknownAWSSettings(op.connections, resolved.store)) > 0
	resolved.decisionSettings = wireshare.Settings{
		MintIfAbsent:            m.MintIfAbsent.ValueBool() && resolved.isCreate,
		PublishRotations:        m.PublishRotations.ValueBool(),
		AllowReplacingPublished: attrs.Fingerprint(m.AllowReplacingPublished),
		AllowReplacingLocal:     attrs.Fingerprint(m.AllowReplacingLocal),
		Used:                    op.private.Consents.Ledger,
		PriorReplaced:           attrs.Fingerprint(state.ReplacedFingerprint),
		PriorTrustBundlePEM:     state.TrustBundlePEM.ValueString(),
	}
	if resolved.isCreate {
		return resolved
	}
	resolved.store.instanceID = op.private.InstanceID
	oldID := resolveStoreID(ctx, op.connections, state.store())
	resolved.storeChanged = !resolved.storeID.mayBeSameStore(oldID)
	resolved.priorSettings, resolved.sameStoreAsPrior = op.storeSettings, !resolved.storeChanged
	resolved.sameStoreNamedDifferently = !resolved.storeChanged &&
		!resolved.store.hasSameLocationText(state.store())
	resolved.stateDirAddedOrRemoved = m.managesStoreOnly() != state.managesStoreOnly()
	resolved.decisionSettings.NewStore = resolved.storeChanged
	resolved.decisionSettings.Moved = state.managesStoreOnly()
	resolved.decisionSettings.Remembers = true
	// A previous authority that was recorded from the store says nothing about a new host.
	previous := op.private.PreviousAuthorityAtApply
	if previous != nil && !(resolved.stateDirAddedOrRemoved && state.managesStoreOnly()) {
		resolved.decisionSettings.PriorLocalPrevious = *previous
	}
	return resolved
}

// observe returns the refreshed observation, and reads only what the refresh did not cover.
func (resolved resolvedConfig) observe(
	ctx context.Context, store wireshare.Deleter, refreshed *wireshare.Observation,
) (observed wireshare.Observation, err error) {
	if refreshed == nil {
		return wireshare.Observe(ctx, store, resolved.stateDir, resolved.deployment)
	}
	observed = *refreshed
	if resolved.storeChanged ||
		resolved.sameStoreNamedDifferently && observed.Published.State == wireshare.Unreadable {
		observed = wireshare.Observation{Deployment: resolved.deployment, Local: observed.Local}
		observed.Published, err = wireshare.ObservePublished(ctx, store, resolved.deployment)
		observed = observed.Since(*refreshed, resolved.storeChanged)
	}
	if resolved.stateDirAddedOrRemoved && err == nil {
		observed.Local, err = wireshare.ObserveLocal(ctx, resolved.stateDir, resolved.deployment)
	}
	return observed, err
}

// isInOtherAccount reports whether the store differs from the store in state only because the
// credentials belong to a different AWS account.
func (resolved resolvedConfig) isInOtherAccount(oldID storeID, before storeArgument) bool {
	return oldID.account != "" && resolved.storeID.account != "" &&
		oldID.account != resolved.storeID.account &&
		resolved.store.kind == before.kind && resolved.store.name == before.name
}

// withAssumedLocation replaces an unknown deployment, state_dir or store by the value in state,
// because an unknown value does not count as a change. unknown names the unknown arguments.
func (m *model) withAssumedLocation(state model) (assumed model, unknown []string) {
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
			assumed.Store, assumed.appliedAWSScope = state.Store, state.appliedAWSScope
		}
	}
	return assumed, unknown
}

// checkRequiredArguments refuses a valid configuration from which ignore_changes has removed an
// argument.
func (m *model) checkRequiredArguments() error {
	if m.Deployment.IsNull() {
		return &lifecycle.LocationIgnoredError{Finding: "Neither the state nor the plan has a deployment"}
	}
	if set, unknown := countStores(m.Store); set > 1 || set+unknown == 0 {
		return &lifecycle.LocationIgnoredError{Finding: fmt.Sprintf("The plan received %d stores", set)}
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
