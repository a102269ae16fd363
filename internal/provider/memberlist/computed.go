package memberlist

import (
	"cmp"
	"reflect"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// setLiveAttributes sets the attributes that only ever report what was read.
func (m *model) setLiveAttributes(live keys.Observation) {
	m.UID, m.LiveKeyFingerprints = attrs.OrNull(string(live.UID)), stringList(live.Fingerprints)
	m.PrimaryKeyBits = bitsOrNull(int64(live.PrimaryBits))
}

func bitsOrNull(bits int64) types.Int64 {
	if bits == 0 {
		return types.Int64Null()
	}
	return types.Int64Value(bits)
}

func (m *model) copyLiveAttributes(from model) {
	m.UID, m.Origin = from.UID, from.Origin
	m.LiveKeyFingerprints, m.PrimaryKeyBits = from.LiveKeyFingerprints, from.PrimaryKeyBits
}

func (m *model) markLiveUnknown() {
	m.UID, m.Origin = types.StringUnknown(), types.StringUnknown()
	m.LiveKeyFingerprints, m.PrimaryKeyBits = types.ListUnknown(types.StringType), types.Int64Unknown()
}

// planWithPrimaryKey returns the plan with the primary key, where "" is a key unknown until apply.
// The key list and length become unknown, because other writers may append keys without harm. A
// primary_key_fingerprint that the configuration sets keeps its value.
func (inst instance) planWithPrimaryKey(fingerprint string) model {
	plan := inst.plan
	plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	plan.PrimaryKeyBits = types.Int64Unknown()
	switch {
	case !inst.config.PrimaryKeyFingerprint.IsNull():
	case fingerprint == "":
		plan.PrimaryKeyFingerprint = types.StringUnknown()
	default:
		plan.PrimaryKeyFingerprint = types.StringValue(fingerprint)
	}
	return plan
}

// planFromDecision returns the plan of an update that makes the change.
func (inst instance) planFromDecision(decision keyDecision) model {
	state, after := inst.state, decision.fingerprintsAfter()
	plan := inst.planWithPrimaryKey(keys.Primary(after))
	plan.ID, plan.UID, plan.Origin = state.ID, state.UID, state.Origin
	if len(after) > 0 && !slices.Contains(after, "") {
		plan.LiveKeyFingerprints = stringList(after)
	}
	switch {
	case !decision.action.Writes():
		plan.copyLiveAttributes(state)
	case decision.action == keys.Append, decision.action == keys.Drop:
		plan.PrimaryKeyBits = state.PrimaryKeyBits
	case decision.action != keys.Promote &&
		slices.Index(decision.supplied.fingerprints, keys.Primary(after)) == 0:
		plan.PrimaryKeyBits = types.Int64Value(decision.supplied.primaryKeyBits)
	}
	if decision.action.Writes() && state.UID.IsNull() {
		plan.UID = types.StringUnknown()
	}
	if decision.live.Primary() == "" {
		plan.Origin = types.StringUnknown()
	}

	inst.plan = plan
	switch {
	case !inst.unknownArgumentsMayChangeKeys(decision):
	case inst.config.PromoteKey.IsUnknown(), compareTriggers(plan, state) == triggerUnknown:
		plan = inst.planWithPrimaryKey("")
	case plan.KeepPreviousKey.IsUnknown():
		plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	}
	if inst.allowsNewCluster() && plan.PrimaryKeyFingerprint.IsUnknown() {
		plan.markLiveUnknown() // the rotation's trigger may be a rebuild of the cluster
	}
	return plan
}

// unknownArgumentsMayChangeKeys reports whether an unknown argument can add to the change. An apply
// that accepts a different writer's key neither rotates nor drops, but it can promote.
func (inst instance) unknownArgumentsMayChangeKeys(decision keyDecision) bool {
	return decision.action != keys.Accept && decision.action != keys.Adopt ||
		inst.config.PromoteKey.IsUnknown()
}

// withLiveValuesLeftToApply keeps what the plan itself read out of the plan. Apply reads again, and
// Terraform would reject a harmless difference such as a new UID.
func withLiveValuesLeftToApply(plan, state, live model) model {
	inSync := plan.LiveKeyFingerprints.Equal(live.LiveKeyFingerprints) &&
		plan.Labels.Equal(live.Labels) && plan.Annotations.Equal(live.Annotations)
	plan.copyLiveAttributes(state)
	if !inSync || !reflect.DeepEqual(plan, state) {
		plan.markLiveUnknown()
	}
	return plan
}

// planDeferringReadToApply plans an update for a Secret that only apply can read. unknown names the
// settings that are the reason. Without an update, apply would never read, and a replaced cluster
// would lack the Secret.
func (inst instance) planDeferringReadToApply(unknown []string) (result planResult) {
	msgCtx := inst.messageContext()
	consented := inst.decisionInput().Settings.AllowReplacing
	warn := result.warnings.Append
	accepted, inUse := msgCtx.history.Accepted, msgCtx.history.InUse()
	switch {
	case len(unknown) == 0, inst.refreshStatus() == lifecycle.ConnectionUnknown: // already warned
	case inst.config.Kubernetes.IsNull() && inst.state.Kubernetes.IsNull():
		warn(checksMayBeSkippedWarning(unknown))
	default:
		warn(clusterUnknownWarning(unknown))
	}
	if accepted != "" && len(unknown) > 0 {
		warn(inst.clusterMayBeRebuiltWarning())
	}
	mayRotate := compareTriggers(inst.plan, inst.state) != triggerUnchanged
	mayPromote := inst.config.PromoteKey.IsUnknown() ||
		msgCtx.promoteKey.FingerprintIfUnspent() != "" && !msgCtx.promoteKey.Allows(accepted)
	mayReplace := inst.config.AllowReplacingKey.IsUnknown() || consented != ""
	if mayRotate {
		warn(possibleRotationWarning(msgCtx, "the cluster's current key"))
	}
	if mayPromote {
		warn(possiblePromotionWarning(msgCtx))
	}
	if mayReplace && accepted != "" {
		warn(possibleNewKeyWarning(msgCtx, cmp.Or(consented, inUse), suppliedKeysOf(inst.config)))
	}
	if kept := msgCtx.history.Kept; len(kept) > 0 && !msgCtx.keepPreviousKey.ValueBool() {
		warn(possibleKeyRemovalWarning(msgCtx, kept))
	}

	// A planned primary key makes apply stop at any other key. A key is planned only under
	// ConnectionUnknown. In every other case the second plan reads the Secret, and Terraform would
	// reject a different key as a provider bug.
	primary := inst.primaryKeyWithoutRotation()
	if mayRotate || mayPromote || mayReplace || inst.refreshStatus() != lifecycle.ConnectionUnknown ||
		inst.allowsNewCluster() && inst.clusterUID == "" {
		primary = ""
	}
	result.plan = inst.planWithPrimaryKey(primary)
	result.plan.ID = inst.state.id()
	result.plan.markLiveUnknown()
	return result
}

// primaryKeyWithoutRotation returns the primary key after an apply that is asked for no change of
// key: the key that the decision table would restore to a lost Secret, or else the accepted key. It
// returns "" if an unknown keys_wo decides between two keys. The plan during apply then names the
// key.
func (inst instance) primaryKeyWithoutRotation() string {
	history, supplied := inst.keyHistory(), suppliedKeysOf(inst.config)
	switch ifLost, _ := keys.Decide(keys.Observation{}, supplied.fingerprints, inst.decisionInput()); {
	case ifLost == keys.Restore:
		return history.InUse()
	case !supplied.known && history.InUse() != history.Accepted:
		return ""
	}
	return history.Accepted
}

// setAppliedValues sets the attributes that the plan left unknown. before is the prior state.
func (m *model) setAppliedValues(result keys.Result, before model) {
	var actual model
	actual.setLiveAttributes(result.Observation)
	origin := types.StringValue(originAdopted)
	switch {
	case actual.UID.Equal(before.UID) &&
		(result.Change != keys.FilledSecret || before.Origin.ValueString() == originCreated):
		origin = before.Origin
	case result.Change == keys.FilledSecret:
		origin = types.StringValue(originFilledEmptySecret)
	case result.Change == keys.CreatedSecret:
		origin = types.StringValue(originCreated)
	}
	attrs.SetIfUnknown(&m.ID, m.id())
	attrs.SetIfUnknown(&m.Origin, origin)
	attrs.SetIfUnknown(&m.UID, actual.UID)
	attrs.SetIfUnknown(&m.PrimaryKeyFingerprint, types.StringValue(result.Observation.Primary()))
	attrs.SetIfUnknown(&m.LiveKeyFingerprints, actual.LiveKeyFingerprints)
	attrs.SetIfUnknown(&m.PrimaryKeyBits, actual.PrimaryKeyBits)
}

func stringList(texts []string) types.List {
	values := make([]attr.Value, len(texts))
	for i, text := range texts {
		values[i] = types.StringValue(text)
	}
	return types.ListValueMust(types.StringType, values)
}
