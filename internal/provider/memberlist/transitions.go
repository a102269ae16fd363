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

// Each function here returns the instance as one step leaves it. What a step means for the keys is
// up to keys.History.

func (in instance) beforeRefresh() instance {
	in.private.FirstRefresh = in.state.ID.IsNull() && in.state.Origin.ValueString() == originImported
	return in
}

// afterRead records everything that a plan is decided from.
func (in instance) afterRead(live keys.Observation, holdsSecret func(string) bool) instance {
	in.private.History, in.private.Obstacles = in.history().AfterRead(live), obstaclesOf(live)
	state := &in.state
	if live.Exists && state.Origin.ValueString() != originImported && state.uid() != live.UID {
		state.Origin = types.StringValue(originAdopted) // a different writer created this Secret
	}
	if state.PrimaryKeyFingerprint.IsNull() {
		state.PrimaryKeyFingerprint = attrs.OrNull(in.private.History.Accepted)
	}
	state.Labels = managedValues(state.Labels, live.Labels, holdsSecret)
	state.Annotations = managedValues(state.Annotations, live.Annotations, holdsSecret)
	state.ID, in.lastRead = state.id(), live
	state.setLive(live)
	return in
}

// managedValues returns the live values of the managed labels or annotations. A changed value that
// contains key material is redacted, and still shows as drift.
func managedValues(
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
func (in instance) afterRefresh(live keys.Observation, holdsSecret func(string) bool) instance {
	private := &in.private
	// A moved state has a uid, but no private state.
	private.History.AcceptedUID = cmp.Or(private.History.AcceptedUID, in.state.uid())
	private.Refresh, private.FailureID, private.LastRead = lifecycle.Refreshed, "", nil
	if live.Exists && !live.Terminating() {
		private.DeletedUID = ""
	}
	in.state.RefreshFailedAt = types.StringNull()
	return in.afterRead(live, holdsSecret)
}

// afterFailedRefresh leaves the key history as it is.
//
// Under -refresh-only no plan follows that could fail, and Read cannot recognise that mode.
// Terraform reports drift only for a changed attribute, so each failed refresh sets a new time.
func (in instance) afterFailedRefresh(why lifecycle.Refresh, failureID string) instance {
	state := &in.state
	last := liveValues{UID: state.UID.ValueString(), PrimaryBits: state.PrimaryKeyBits.ValueInt64()}
	if !state.LiveKeyFingerprints.IsNull() {
		last.Fingerprints = append([]string{}, state.liveKeys()...)
	}
	in.private.Refresh, in.private.FailureID, in.private.LastRead = why, failureID, &last
	state.RefreshFailedAt = types.StringValue(time.Now().UTC().Format(time.RFC3339Nano))
	if why != lifecycle.ConnectionUnknown { // an import's first refresh is still to come
		state.ID = state.id()
	}
	return in
}

// beforeUpdate records what the later calls of this run cannot learn from Terraform.
func (in instance) beforeUpdate() instance {
	private := &in.private
	private.PlannedLocation, private.PlannedKeys = in.plan.location(), !in.config.KeysWO.IsNull()
	private.PlannedCredentials = in.config.hasWriteOnlyCredentials()
	private.FailureID = ""
	if private.Refresh == lifecycle.ConnectionFailed {
		private.Refresh = lifecycle.ConnectionUnusable // the plan has a connection to try instead
	}
	return in
}

func (in instance) beforeReplacement() instance {
	in.private.PlannedLocation = in.plan.location()
	return in
}

// asFirstApply returns an instance that has accepted no key.
func (in instance) asFirstApply() instance {
	in.state, in.private.DeletedUID = model{}, ""
	in.private.History = keys.History{}.Inherit(in.private.History)
	return in
}

// beforeCreate starts the plan of a new instance. Refresh comes from the configuration, in case the
// plan does not find a tainted predecessor; forDeleteOfTainted says why that value matters.
func (in instance) beforeCreate(to destination) instance {
	in.stateSecret = to.from
	if !in.continuesReplacement() {
		in.private.Refresh = in.config.refreshOnceApplied()
	}
	return in.asFirstApply()
}

// forDeleteOfTainted sets Refresh, which tells the delete of a tainted instance whether it has
// credentials. Terraform gives that delete the create's planned private state in place of its own.
func (in instance) forDeleteOfTainted(prior priorRecord) instance {
	in.private.Refresh = prior.State.private.Refresh
	return in
}

// inheriting takes over the private state that belongs to the Secret rather than to the instance.
func (in instance) inheriting(prior priorRecord) instance {
	private := &in.private
	private.Consents.Ledger = private.Consents.With(prior.Consents)
	private.ClusterUID = cmp.Or(private.ClusterUID, prior.State.private.ClusterUID)
	private.History = private.History.Inherit(prior.State.private.History)
	return in
}

// afterApply completes the plan with the result, and starts private state afresh. before is the
// state that the Secret had under this instance or under the instance that this instance replaces.
func (in instance) afterApply(
	request keys.Request, result keys.Result, before model, ids claims.IDs,
) instance {
	primary := result.Observation.Primary()
	if allow := in.allowReplacingKey(); allow.Unspent() != "" && !allow.Allows(primary) {
		in.private.Consents = allow.Spend()
	}
	promote, accepted := in.promoteKey(), request.Prior.Accepted
	if promote.Unspent() != primary {
		// After a loss, Prior.Accepted is the key in use. promote_key is no consent to demote that key
		// unless an apply has accepted that key.
		accepted = in.state.accepted()
	}
	if named := promote.Unspent(); named != "" &&
		!promotionStaysPending(named, accepted, result.Action, result.Observation.Fingerprints) {
		in.private.Consents = promote.Spend()
	}
	in.private = privateState{
		Private: in.private.Private, History: in.history().AfterApply(request, result, nil),
		ClusterUID: in.clusterUID, IDs: ids, Obstacles: obstaclesOf(result.Observation),
	}
	in.private.Refresh = in.config.refreshOnceApplied()
	in.private.Replacement = lifecycle.Replacement{}
	in.plan.setAppliedValues(result, before)
	return in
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
func (in instance) afterFailedApply(request keys.Request, err error) instance {
	in.private.History = in.history().AfterApply(request, keys.Result{}, err)
	if request.Settings.AllowReplacing != "" && request.Reviewed.Primary != request.Prior.Accepted &&
		failure.WritesOf(err).MayHaveWritten() {
		in.private.Consents = in.allowReplacingKey().Spend()
	}
	return in
}

// afterRecreation records the Secret that hold_for created in place of a deleted Secret.
func (in instance) afterRecreation(uid ktypes.UID) instance {
	in.plan.UID, in.private.History.AcceptedUID = types.StringValue(string(uid)), uid
	return in
}

// afterFailedCreate builds a state from the destroyed instance. Without that state, the next run
// would know of no key and generate a new key.
func (in instance) afterFailedCreate(prior priorRecord, ids claims.IDs) instance {
	history := prior.State.history
	// The create may have stopped at a key that the destroyed instance never saw.
	history.Sighted = cmp.Or(in.private.History.Sighted, history.Sighted)
	in = in.inheriting(prior)
	in.private.History = history.AfterRead(keys.Observation{}) // no live key is shown
	in.private.IDs, in.private.Refresh = ids, in.config.refreshOnceApplied()
	in.plan.ID, in.plan.PrimaryKeyFingerprint = in.plan.id(), types.StringValue(prior.Accepted)
	in.plan.copyLive(model{
		Origin: types.StringValue(originAdopted), LiveKeyFingerprints: types.ListNull(types.StringType)})
	return in
}

func (in instance) afterFailedDelete(err error) instance {
	if failure.WritesOf(err).MayHaveWritten() {
		in.private.DeletedUID = in.state.UID.ValueString()
	}
	if other, ok := errors.AsType[*keys.NotAcceptedError](err); ok && other.Recreated {
		// Terraform may plan the next destroy before the refresh, and would then fail in the same way.
		in.state.Origin = types.StringValue(originAdopted)
	}
	return in
}
