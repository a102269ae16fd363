package memberlist

import (
	"reflect"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// setLive sets the attributes that only ever report what was read.
func (m *model) setLive(live keys.Observation) {
	m.UID, m.LiveKeyFingerprints = attrs.OrNull(string(live.UID)), stringList(live.Fingerprints)
	m.PrimaryKeyBits = types.Int64Null()
	if live.PrimaryBits > 0 {
		m.PrimaryKeyBits = types.Int64Value(int64(live.PrimaryBits))
	}
}

func (m *model) copyLive(from model) {
	m.UID, m.Origin = from.UID, from.Origin
	m.LiveKeyFingerprints, m.PrimaryKeyBits = from.LiveKeyFingerprints, from.PrimaryKeyBits
}

func (m *model) markLiveUnknown() {
	m.UID, m.Origin = types.StringUnknown(), types.StringUnknown()
	m.LiveKeyFingerprints, m.PrimaryKeyBits = types.ListUnknown(types.StringType), types.Int64Unknown()
}

// setPlannedPrimary sets the fingerprint of the primary key in the plan. An empty fingerprint is
// planned as unknown. The key list and length become unknown, because other writers may append keys
// without harm. A primary_key_fingerprint that the configuration sets keeps its value.
func (op *operation) setPlannedPrimary(fingerprint string) {
	op.plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	op.plan.PrimaryKeyBits = types.Int64Unknown()
	switch {
	case !op.config.PrimaryKeyFingerprint.IsNull():
	case fingerprint == "":
		op.plan.PrimaryKeyFingerprint = types.StringUnknown()
	default:
		op.plan.PrimaryKeyFingerprint = types.StringValue(fingerprint)
	}
}

// setPlannedValues sets the computed attributes of an update from a decision.
func (op *operation) setPlannedValues(c change) {
	plan, state, after := &op.plan, op.state, c.after()
	plan.ID, plan.UID, plan.Origin = state.ID, state.UID, state.Origin
	if op.setPlannedPrimary(first(after)); !c.action.Writes() {
		plan.copyLive(state)
		return
	}
	if len(after) > 0 && !slices.Contains(after, "") {
		plan.LiveKeyFingerprints = stringList(after)
	}
	switch {
	case c.action == keys.Append, c.action == keys.Drop:
		plan.PrimaryKeyBits = state.PrimaryKeyBits
	case c.action != keys.Promote && slices.Index(c.supply.fingerprints, first(after)) == 0:
		plan.PrimaryKeyBits = types.Int64Value(c.supply.bits)
	}
	if state.UID.IsNull() {
		plan.UID = types.StringUnknown()
	}
	if c.live.Primary() == "" {
		plan.Origin = types.StringUnknown()
	}
}

// markUndecidedUnknown marks what an unknown argument may still change, and warns of that change.
func (op *operation) markUndecidedUnknown(ifRotated change) {
	if op.config.PromoteKey.IsUnknown() {
		op.diags.Append(op.mayPromoteKey())
	}
	switch mayRotate := compareTriggers(op.plan, op.state) == triggerUnknown; {
	case mayRotate && ifRotated.action == keys.Append:
		op.diags.Append(
			lifecycle.Conditional(secondaryKeysWarning(op.subject, ifRotated), rotateAttribute))
	case mayRotate:
		op.diags.Append(op.possibleRotation(rotateAttribute))
	case op.config.PromoteKey.IsUnknown():
	case op.plan.KeepPreviousKey.IsUnknown():
		op.plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
		return
	default:
		return
	}
	op.setPlannedPrimary("")
}

// hideLiveValues keeps what the plan itself read out of the plan. Apply reads again, and Terraform
// would reject a harmless difference such as a new UID.
func (op *operation) hideLiveValues(live model) {
	inSync := op.plan.LiveKeyFingerprints.Equal(live.LiveKeyFingerprints) &&
		op.plan.Labels.Equal(live.Labels) && op.plan.Annotations.Equal(live.Annotations)
	if op.plan.copyLive(op.state); !inSync || !reflect.DeepEqual(op.plan, op.state) {
		op.plan.markLiveUnknown()
	}
}

// setUnreadValues plans an update for a cluster that is unknown until apply. Without an update,
// apply would never read, and a replaced cluster would lack the Secret. The accepted key stays
// known, so that apply stops at any other key, unless the configuration allows a change.
func (op *operation) setUnreadValues() {
	accepted := attrs.Fingerprint(op.state.PrimaryKeyFingerprint)
	trigger := compareTriggers(op.plan, op.state)
	rotates, mayRotate := trigger == triggerChanged, trigger == triggerUnknown
	promoted, asks := promotion(op.config, op.private)
	promotes := op.config.PromoteKey.IsUnknown() || asks && promoted != accepted
	consented := allowsReplacing(op.config, accepted, op.private)
	// Without Unread, the second plan reads the Secret and shows the key that it finds.
	if rotates || mayRotate || promotes || consented || op.config.AllowReplacingKey.IsUnknown() ||
		!op.private.Unread || op.mayChangeCluster() && op.clusterUID == "" {
		accepted = ""
	}
	op.plan.ID = op.state.id()
	op.setPlannedPrimary(accepted)
	op.plan.markLiveUnknown()
	if op.subject.accepted != "" && len(op.connections.UnknownCluster(op.config.Kubernetes)) > 0 {
		op.diags.Append(op.rebuildWarning())
	}
	if rotates || mayRotate {
		op.diags.Append(op.possibleRotation("the cluster's current key"))
	}
	if promotes {
		op.diags.Append(op.mayPromoteKey())
	}
	if consented || op.config.AllowReplacingKey.IsUnknown() && op.subject.accepted != "" {
		op.diags.Append(mayReplaceKey(op.subject))
	}
	if len(op.private.KeptKeys) > 0 && !op.plan.KeepPreviousKey.ValueBool() {
		op.diags.Append(mayDrop(op.subject, op.private.KeptKeys))
	}
}

// setAppliedValues sets the attributes that the plan left unknown. before is the prior state.
func (m *model) setAppliedValues(result keys.Result, before model) {
	var actual model
	actual.setLive(result.Observation)
	origin := types.StringValue(originAdopted)
	switch {
	case actual.UID.Equal(before.UID) &&
		(result.Change != keys.FilledSecret || before.Origin.ValueString() == originCreated):
		origin = before.Origin
	case result.Change == keys.FilledSecret:
		origin = types.StringValue(originFilled)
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

func first(fingerprints []string) string {
	return keys.Observation{Fingerprints: fingerprints}.Primary()
}
