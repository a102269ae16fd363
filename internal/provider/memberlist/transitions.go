package memberlist

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// Each function here returns the instance as one step leaves it. keys.History decides which key is
// accepted and in use after the step.

func (inst instance) beforeRefresh() instance {
	inst.private.JustImported = inst.state.ID.IsNull() &&
		inst.state.Origin.ValueString() == originImported
	return inst
}

// afterRead records everything that a plan is decided from.
func (inst instance) afterRead(live keys.Observation, holdsSecret func(string) bool) instance {
	inst.private.History = inst.keyHistory().AfterRead(live)
	inst.private.WriteObstacles = writeObstaclesOf(live)
	state := &inst.state
	if live.Exists && state.Origin.ValueString() != originImported && state.uid() != live.UID {
		state.Origin = types.StringValue(originAdopted) // a different writer created this Secret
	}
	if state.PrimaryKeyFingerprint.IsNull() {
		state.PrimaryKeyFingerprint = attrs.OrNull(inst.private.History.Accepted)
	}
	state.Labels = liveManagedMetadata(state.Labels, live.Labels, holdsSecret)
	state.Annotations = liveManagedMetadata(state.Annotations, live.Annotations, holdsSecret)
	state.ID, inst.lastRead = state.id(), live
	state.setLiveAttributes(live)
	return inst
}

// liveManagedMetadata returns the live values of the managed labels or annotations. A changed value
// that contains key material is redacted, and still shows as drift.
func liveManagedMetadata(
	managed types.Map, live map[string]string, holdsSecret func(string) bool,
) types.Map {
	values := map[string]attr.Value{}
	for name, before := range managed.Elements() {
		if value, found := live[name]; found {
			if !before.Equal(types.StringValue(value)) && holdsSecret(value) {
				value = "(redacted)"
			}
			values[name] = types.StringValue(value)
		}
	}
	return types.MapValueMust(types.StringType, values)
}

// afterRefresh is afterRead for the read whose result Terraform stores.
func (inst instance) afterRefresh(live keys.Observation, holdsSecret func(string) bool) instance {
	private := &inst.private
	// A moved state has a uid, but no private state.
	private.History.AcceptedUID = cmp.Or(private.History.AcceptedUID, inst.state.uid())
	private.RefreshStatus = lifecycle.Refreshed
	private.RefreshFailureID = ""
	private.StaleLiveValues = nil
	if live.Exists && !live.Terminating() {
		private.PossiblyDeletedUID = ""
	}
	inst.state.RefreshFailedAt = types.StringNull()
	return inst.afterRead(live, holdsSecret)
}

// afterFailedRefresh leaves the key history as it is.
//
// Under -refresh-only no plan follows that could fail, and Read cannot recognise that mode.
// Terraform reports drift only for a changed attribute, so each failed refresh sets a new time.
func (inst instance) afterFailedRefresh(why lifecycle.RefreshStatus, failureID string) instance {
	state := &inst.state
	last := liveAttributeValues{
		UID: state.UID.ValueString(), PrimaryBits: state.PrimaryKeyBits.ValueInt64(),
	}
	if !state.LiveKeyFingerprints.IsNull() {
		last.Fingerprints = append([]string{}, state.liveKeys()...)
	}
	inst.private.RefreshStatus = why
	inst.private.RefreshFailureID = failureID
	inst.private.StaleLiveValues = &last
	state.RefreshFailedAt = types.StringValue(time.Now().UTC().Format(time.RFC3339Nano))
	if why != lifecycle.ConnectionUnknown { // an import's first refresh is still to come
		state.ID = state.id()
	}
	return inst
}

// beforeUpdatePlan records what the later calls of this run cannot learn from Terraform.
func (inst instance) beforeUpdatePlan() instance {
	private := &inst.private
	private.PlannedLocationText = inst.plan.locationText()
	private.PlanHadKeysWO = !inst.config.KeysWO.IsNull()
	private.PlanHadCredentials = inst.config.hasWriteOnlyCredentials()
	private.RefreshFailureID = ""
	if private.RefreshStatus == lifecycle.ConnectionFailed {
		private.RefreshStatus = lifecycle.ConnectionUnusable // the plan has a connection to try instead
	}
	return inst
}

func (inst instance) beforeReplacementPlan() instance {
	inst.private.PlannedLocationText = inst.plan.locationText()
	return inst
}

// withoutAcceptedKey returns an instance that has accepted no key.
func (inst instance) withoutAcceptedKey() instance {
	inst.state, inst.private.PossiblyDeletedUID = model{}, ""
	inst.private.History = keys.History{}.Inherit(inst.private.History)
	return inst
}

// beforeCreatePlan starts the plan of a new instance. RefreshStatus comes from the configuration,
// in case the plan does not find a tainted predecessor; withRefreshStatusOf says why that value
// matters.
func (inst instance) beforeCreatePlan(target replacementTarget) instance {
	inst.replacedSecretName = target.oldSecretName
	if !inst.isCreateOfReplacement() {
		inst.private.RefreshStatus = inst.config.refreshStatusAfterApply()
	}
	return inst.withoutAcceptedKey()
}

// withRefreshStatusOf sets RefreshStatus, which tells the delete of a tainted instance whether it
// has credentials. Terraform gives that delete the create's planned private state in place of its
// own.
func (inst instance) withRefreshStatusOf(predecessor predecessorRecord) instance {
	inst.private.RefreshStatus = predecessor.ResourceData.private.RefreshStatus
	return inst
}

// withInheritedPrivateState takes over the private state that belongs to the Secret rather than to
// the instance.
func (inst instance) withInheritedPrivateState(predecessor predecessorRecord) instance {
	private := &inst.private
	private.Consents.Ledger = private.Consents.With(predecessor.SpentConsents)
	private.ClusterUID = cmp.Or(private.ClusterUID, predecessor.ResourceData.private.ClusterUID)
	private.History = private.History.Inherit(predecessor.ResourceData.private.History)
	return inst
}

// afterApply completes the plan with the result, and starts private state afresh. before is the
// state that the Secret had under this instance or under the instance that this instance replaces.
func (inst instance) afterApply(
	request keys.Request, result keys.Result, before model, ids claims.ObjectIDs,
) instance {
	primary := result.Observation.Primary()
	allow := inst.allowReplacingKey()
	if allow.FingerprintIfUnspent() != "" && !allow.Allows(primary) {
		inst.private.Consents = allow.Spend()
	}
	promote, accepted := inst.promoteKey(), request.Prior.Accepted
	if promote.FingerprintIfUnspent() != primary {
		// After a loss, Prior.Accepted is the key in use. promote_key is no consent to demote that key
		// unless an apply has accepted that key.
		accepted = inst.state.acceptedFingerprint()
	}
	if named := promote.FingerprintIfUnspent(); named != "" &&
		!promotionStaysPending(named, accepted, result.Action, result.Observation.Fingerprints) {
		inst.private.Consents = promote.Spend()
	}
	inst.private = privateState{
		SharedPrivateState: inst.private.SharedPrivateState,
		History:            inst.keyHistory().AfterApply(request, result, nil),
		ClusterUID:         inst.clusterUID,
		AppliedSecretIDs:   ids,
		WriteObstacles:     writeObstaclesOf(result.Observation),
	}
	inst.private.RefreshStatus = inst.config.refreshStatusAfterApply()
	inst.private.Replacement = lifecycle.PlannedReplacement{}
	inst.plan.setAppliedValues(result, before)
	return inst
}

// promotionStaysPending reports whether an apply leaves a promote_key unspent that names the key.
// accepted is the key before the action, and after holds the Secret's keys afterwards.
//
// promote_key consents to demoting the accepted key, so any change of that key spends it. Otherwise
// it stays while it names the primary key, or a secondary key that a restore could not promote yet.
func promotionStaysPending(named, accepted string, action keys.Action, after []string) bool {
	primary := keys.Primary(after)
	switch {
	case action == keys.Promote, action == keys.Append, accepted != "" && accepted != primary:
		return false
	case action == keys.Restore && accepted != "":
		return slices.Contains(after, named)
	}
	return named == primary
}

// afterFailedApply spends a consent to a new key if that key may have been written.
func (inst instance) afterFailedApply(request keys.Request, err error) instance {
	inst.private.History = inst.keyHistory().AfterApply(request, keys.Result{}, err)
	if request.Settings.AllowReplacing != "" && request.Reviewed.Primary != request.Prior.Accepted &&
		failure.WritesOf(err).MayHaveWritten() {
		inst.private.Consents = inst.allowReplacingKey().Spend()
	}
	return inst
}

// afterSecretRecreated records the Secret that hold_for created in place of a deleted Secret.
func (inst instance) afterSecretRecreated(uid ktypes.UID) instance {
	inst.plan.UID, inst.private.History.AcceptedUID = types.StringValue(string(uid)), uid
	return inst
}

// afterFailedCreate builds a state from the destroyed instance. Without that state, the next run
// would know of no key and generate a new key.
func (inst instance) afterFailedCreate(
	predecessor predecessorRecord, ids claims.ObjectIDs,
) instance {
	history := predecessor.ResourceData.history
	// The create may have stopped at a key that the destroyed instance never saw.
	history.Sighted = cmp.Or(inst.private.History.Sighted, history.Sighted)
	inst = inst.withInheritedPrivateState(predecessor)
	inst.private.History = history.AfterRead(keys.Observation{}) // no live key is shown
	inst.private.AppliedSecretIDs = ids
	inst.private.RefreshStatus = inst.config.refreshStatusAfterApply()
	inst.plan.ID = inst.plan.id()
	inst.plan.PrimaryKeyFingerprint = types.StringValue(predecessor.AcceptedFingerprint)
	inst.plan.copyLiveAttributes(model{
		Origin: types.StringValue(originAdopted), LiveKeyFingerprints: types.ListNull(types.StringType)})
	return inst
}

func (inst instance) afterFailedDelete(err error) instance {
	if failure.WritesOf(err).MayHaveWritten() {
		inst.private.PossiblyDeletedUID = inst.state.UID.ValueString()
	}
	if other, ok := errors.AsType[*keys.NotAcceptedError](err); ok && other.Recreated {
		// Terraform may plan the next destroy before the refresh, and would then fail in the same way.
		inst.state.Origin = types.StringValue(originAdopted)
	}
	return inst
}
