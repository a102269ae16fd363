package memberlist

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// terms are the inputs of the decision table.
func (op *operation) terms() keys.Terms {
	config, plan, state, private := op.config, op.plan, op.state, op.private
	asked, _ := rotation(plan, state)
	terms := keys.Terms{
		Accepted:     inUse(state, private),
		AcceptedUID:  ktypes.UID(private.AcceptedUID),
		Unseen:       state.unseen(),
		Pinned:       attrs.Fingerprint(config.PrimaryKeyFingerprint),
		Rotate:       asked,
		KeepPrevious: plan.KeepPreviousKey.ValueBool(),
		Relabel:      !plan.Labels.Equal(state.Labels) || !plan.Annotations.Equal(state.Annotations),
	}
	// A new object has accepted none that another one could go before. Beside a rotation the accepted
	// key may be named again, and again: that changes nothing which a consent would be for.
	if promoted, asks := promotion(config, private); asks && terms.Accepted != "" ||
		asked && plan.appends(state, terms.Accepted) {
		terms.Promote = promoted
	}
	// Only where the refresh has looked, or neither it nor the plan could, does the apply know what
	// the plan has shown.
	terms.PromoteNow = !plan.PromoteKey.Equal(state.PromoteKey) && (private.Unread || op.stateIsLive())
	used := state.livePrimary()
	if used == terms.Accepted && private.UsedKey != "" { // an apply has found it since
		used = private.UsedKey
	}
	if terms.Accepted != "" && used != terms.Accepted && !op.refreshReadOtherConnection() {
		terms.Used = used
	}
	for _, one := range []string{terms.Accepted, terms.Used} {
		if consents(config, one, private) {
			terms.AllowReplacing = one
		}
	}
	if !terms.KeepPrevious && !plan.KeepPreviousKey.IsUnknown() {
		terms.Drop = private.KeptKeys
	}
	return terms
}

// appends says that a rotation is to put the new key behind the accepted one. A promote_key that
// was there before is left from another step.
func (m *model) appends(state model, accepted string) bool {
	named, _ := consent.Parse(m.PromoteKey.ValueString())
	return m.KeepPreviousKey.ValueBool() && named.Names(accepted) &&
		!m.PromoteKey.Equal(state.PromoteKey)
}

// inUse is the accepted key, or that which took its place before the Secret was lost: to restore
// the accepted one would partition the cluster.
func inUse(state model, private privateState) string {
	if private.UsedKey != "" && state.livePrimary() == "" {
		return private.UsedKey
	}
	return attrs.Fingerprint(state.PrimaryKeyFingerprint)
}

// consents says that the configuration allows the replacing of the accepted key, and that this
// consent was not used before.
func consents(config model, accepted string, private privateState) bool {
	return private.Consents.Allows(consentAttribute, config.AllowReplacingKey.ValueString(), accepted)
}

// promotion is the key that promote_key names, and whether that still asks for a step. It is a
// consent like any other: one that counted again would undo whatever rotation comes next.
func promotion(config model, private privateState) (fingerprint string, asks bool) {
	return standing(promoteAttribute, config.PromoteKey, private)
}

// standing is the fingerprint that the attribute consents to, and whether that counts still.
func standing(attribute string, value types.String, private privateState) (fingerprint string, counts bool) {
	given, _ := consent.Parse(value.ValueString()) // validation refuses what is none
	return given.Fingerprint, private.Consents.Allows(attribute, value.ValueString(), given.Fingerprint)
}

// rotation says whether the plan asks for other keys. A first value of rotate_when_changed asks
// for nothing: there was none to change, as after an import. An empty map is as good as none, and
// so is a value that is null, as that of a variable which is not set.
func rotation(plan, state model) (asked, perhaps bool) {
	before, after := setIn(state.RotateWhenChanged), plan.RotateWhenChanged
	switch {
	case len(before) == 0, after.IsNull():
		return false, false
	case !attrs.Known(after):
		return false, true
	}
	now := setIn(after)
	return len(now) > 0 && !maps.EqualFunc(before, now, attr.Value.Equal), false
}

// setIn are the elements that are not null.
func setIn(value types.Map) map[string]attr.Value {
	all := value.Elements() // a copy
	maps.DeleteFunc(all, func(_ string, element attr.Value) bool { return element.IsNull() })
	return all
}

// change is one that was decided to be made to the keys.
type change struct {
	action keys.Action
	live   keys.Seen
	terms  keys.Terms
	supply supply
}

// after is what the Secret will hold, "" standing for a key that only apply will know.
func (c change) after() []string {
	return keys.Arrange(c.action, c.live.Fingerprints, c.supply.fingerprints, c.terms)
}

// trigger is rotate_when_changed as comparable text, or "" if no value is set.
func (m *model) trigger() string {
	if values := setIn(m.RotateWhenChanged); len(values) > 0 || m.RotateWhenChanged.IsUnknown() {
		return fmt.Sprint(values)
	}
	return ""
}

func (op *operation) wasRead() bool {
	return !op.private.Unread && !op.private.ReadDeferred && !op.private.WriteOnlyCredentials
}

// stateIsLive reports whether the refresh read the Secret through the configured connection.
func (op *operation) stateIsLive() bool {
	return op.wasRead() && op.plan.Kubernetes.Equal(op.state.Kubernetes)
}

func (op *operation) refreshReadOtherConnection() bool { return op.wasRead() && !op.stateIsLive() }

func (op *operation) logDecision(
	ctx context.Context, step string, live keys.Seen, terms keys.Terms, action keys.Action, err error,
) {
	op.connections.Decided(ctx, step, "Secret "+op.subject.where(), action.String(), err,
		map[string]string{
			"accepted": terms.Accepted, "found": strings.Join(live.Fingerprints, " "),
			"planned": terms.Planned, "uid": string(live.UID), "cluster": op.subject.target,
		})
}
