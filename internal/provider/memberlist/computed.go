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

// setLive sets the attributes that only ever report what was read.
func (m *model) setLive(live keys.Observation) {
	m.UID, m.LiveKeyFingerprints = attrs.OrNull(string(live.UID)), stringList(live.Fingerprints)
	m.PrimaryKeyBits = bitsOrNull(int64(live.PrimaryBits))
}

func bitsOrNull(bits int64) types.Int64 {
	if bits == 0 {
		return types.Int64Null()
	}
	return types.Int64Value(bits)
}

func (m *model) copyLive(from model) {
	m.UID, m.Origin = from.UID, from.Origin
	m.LiveKeyFingerprints, m.PrimaryKeyBits = from.LiveKeyFingerprints, from.PrimaryKeyBits
}

func (m *model) markLiveUnknown() {
	m.UID, m.Origin = types.StringUnknown(), types.StringUnknown()
	m.LiveKeyFingerprints, m.PrimaryKeyBits = types.ListUnknown(types.StringType), types.Int64Unknown()
}

// withPrimary returns the plan with the primary key, where "" is a key unknown until apply. The key
// list and length become unknown, because other writers may append keys without harm. A
// primary_key_fingerprint that the configuration sets keeps its value.
func (in instance) withPrimary(fingerprint string) model {
	plan := in.plan
	plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	plan.PrimaryKeyBits = types.Int64Unknown()
	switch {
	case !in.config.PrimaryKeyFingerprint.IsNull():
	case fingerprint == "":
		plan.PrimaryKeyFingerprint = types.StringUnknown()
	default:
		plan.PrimaryKeyFingerprint = types.StringValue(fingerprint)
	}
	return plan
}

// planOf returns the plan of an update that makes the change.
func (in instance) planOf(c change) model {
	state, after := in.state, c.after()
	plan := in.withPrimary(keys.Primary(after))
	plan.ID, plan.UID, plan.Origin = state.ID, state.UID, state.Origin
	if len(after) > 0 && !slices.Contains(after, "") {
		plan.LiveKeyFingerprints = stringList(after)
	}
	switch {
	case !c.action.Writes():
		plan.copyLive(state)
	case c.action == keys.Append, c.action == keys.Drop:
		plan.PrimaryKeyBits = state.PrimaryKeyBits
	case c.action != keys.Promote && slices.Index(c.supply.fingerprints, keys.Primary(after)) == 0:
		plan.PrimaryKeyBits = types.Int64Value(c.supply.bits)
	}
	if c.action.Writes() && state.UID.IsNull() {
		plan.UID = types.StringUnknown()
	}
	if c.live.Primary() == "" {
		plan.Origin = types.StringUnknown()
	}

	in.plan = plan
	switch {
	case !in.mayDoMore(c):
	case in.config.PromoteKey.IsUnknown(), compareTriggers(plan, state) == triggerUnknown:
		plan = in.withPrimary("")
	case plan.KeepPreviousKey.IsUnknown():
		plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	}
	if in.mayChangeCluster() && plan.PrimaryKeyFingerprint.IsUnknown() {
		plan.markLiveUnknown() // the rotation's trigger may be a rebuild of the cluster
	}
	return plan
}

// mayDoMore reports whether an unknown argument can add to the change. An apply that accepts a
// different writer's key neither rotates nor drops, but it can promote.
func (in instance) mayDoMore(c change) bool {
	return c.action != keys.Accept && c.action != keys.Adopt || in.config.PromoteKey.IsUnknown()
}

// hideLiveValues keeps what the plan itself read out of the plan. Apply reads again, and Terraform
// would reject a harmless difference such as a new UID.
func hideLiveValues(plan, state, live model) model {
	inSync := plan.LiveKeyFingerprints.Equal(live.LiveKeyFingerprints) &&
		plan.Labels.Equal(live.Labels) && plan.Annotations.Equal(live.Annotations)
	plan.copyLive(state)
	if !inSync || !reflect.DeepEqual(plan, state) {
		plan.markLiveUnknown()
	}
	return plan
}

// planUnread plans an update for a Secret that only apply can read. unknown names the settings
// that are the reason. Without an update, apply would never read, and a replaced cluster would lack
// the Secret.
func (in instance) planUnread(unknown []string) (p proposal) {
	a, consented, warn := in.subject(), in.input().Settings.AllowReplacing, p.warnings.Append
	accepted, inUse := a.history.Accepted, a.history.InUse()
	switch {
	case len(unknown) == 0, in.refresh() == lifecycle.ConnectionUnknown: // the refresh has warned
	case in.config.Kubernetes.IsNull() && in.state.Kubernetes.IsNull():
		warn(checksMayBeSkipped(unknown))
	default:
		warn(clusterUnknown(unknown))
	}
	if accepted != "" && len(unknown) > 0 {
		warn(in.rebuildWarning())
	}
	mayRotate := compareTriggers(in.plan, in.state) != triggerUnchanged
	mayPromote := in.config.PromoteKey.IsUnknown() ||
		a.promote.Unspent() != "" && !a.promote.Allows(accepted)
	mayReplace := in.config.AllowReplacingKey.IsUnknown() || consented != ""
	if mayRotate {
		warn(possibleRotation(a, "the cluster's current key"))
	}
	if mayPromote {
		warn(mayPromoteKey(a))
	}
	if mayReplace && accepted != "" {
		warn(mayReplaceKey(a, cmp.Or(consented, inUse), supplyOf(in.config)))
	}
	if kept := a.history.Kept; len(kept) > 0 && !a.keep.ValueBool() {
		warn(mayDrop(a, kept))
	}

	// A planned primary key makes apply stop at any other key. A key is planned only under
	// ConnectionUnknown. In every other case the second plan reads the Secret, and Terraform would
	// reject a different key as a provider bug.
	primary := in.keyUnlessChanged()
	if mayRotate || mayPromote || mayReplace || in.refresh() != lifecycle.ConnectionUnknown ||
		in.mayChangeCluster() && in.clusterUID == "" {
		primary = ""
	}
	p.plan = in.withPrimary(primary)
	p.plan.ID = in.state.id()
	p.plan.markLiveUnknown()
	return p
}

// keyUnlessChanged returns the primary key after an apply that is asked for no change of key: the
// key that the decision table would restore to a lost Secret, or else the accepted key. It returns
// "" if an unknown keys_wo decides between two keys. The plan during apply then names the key.
func (in instance) keyUnlessChanged() string {
	history, offered := in.history(), supplyOf(in.config)
	switch ifLost, _ := keys.Decide(keys.Observation{}, offered.fingerprints, in.input()); {
	case ifLost == keys.Restore:
		return history.InUse()
	case !offered.known && history.InUse() != history.Accepted:
		return ""
	}
	return history.Accepted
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
