package memberlist

import (
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// instance is what one framework call knows about one resource instance. It is a value without
// connections: its methods derive decision inputs, plans and messages, and change nothing.
type instance struct {
	config, plan, state model
	private             privateState
	// target says how the configured cluster is reached; "" while that is unknown.
	target string
	// address is the kube.Cluster.Address of that cluster.
	address string
	// clusterUID identifies the live cluster. It is empty without allow_new_cluster.
	clusterUID string
	// lastRead supplies what messages show and the state does not hold, such as the Secret's owner.
	lastRead keys.Observation
	// stateSecret is the namespace/name in the state of the instance that this new instance replaces,
	// if the namespace or the name has changed.
	stateSecret string
}

// refresh says how the state was read, as seen from the configured connection.
func (in instance) refresh() lifecycle.Refresh {
	if in.private.Refresh == lifecycle.Refreshed && !in.plan.Kubernetes.Equal(in.state.Kubernetes) {
		return lifecycle.OtherConnection
	}
	return in.private.Refresh
}

// history puts the key history together from the attributes and private state.
func (in instance) history() keys.History {
	history := in.private.History
	history.Accepted, history.Found = in.state.accepted(), in.state.livePrimary()
	history.NeverRead = in.state.keyNeverRead()
	if in.refresh() == lifecycle.OtherConnection {
		return history.ForOtherConnection()
	}
	return history
}

// input returns what the state and the configuration contribute to the decision.
func (in instance) input() keys.Input {
	plan, state, prior := in.plan, in.state, in.history().Prior()
	if plan.KeepPreviousKey.ValueBool() || plan.KeepPreviousKey.IsUnknown() {
		prior.Drop = nil
	}
	settings := keys.Settings{
		Pinned:       in.config.accepted(),
		Rotate:       compareTriggers(plan, state) == triggerChanged,
		KeepPrevious: plan.KeepPreviousKey.ValueBool(),
		Relabel:      !plan.Labels.Equal(state.Labels) || !plan.Annotations.Equal(state.Annotations),
		// An undo may demote only the key that the plan showed. Apply finds that key in the state,
		// where a read by the plan itself is not stored.
		PromoteChanged: !plan.PromoteKey.Equal(state.PromoteKey) &&
			(in.refresh() == lifecycle.Refreshed || in.refresh() == lifecycle.ConnectionUnknown),
	}
	// A new instance adopts and never promotes. Staging keeps the primary key, so it needs no
	// unspent consent.
	if promote := in.promoteKey(); promote.Unspent() != "" && prior.Accepted != "" ||
		settings.Rotate && in.stagesRotation(prior.Accepted) {
		settings.Promote = promote.Fingerprint
	}
	for _, key := range []string{prior.Accepted, prior.InUse()} {
		if in.allowReplacingKey().Allows(key) {
			settings.AllowReplacing = key
		}
	}
	return keys.Input{Prior: prior, Settings: settings}
}

// reviewedInput adds what the plan showed to the decision inputs.
func (in instance) reviewedInput() keys.Input {
	input := in.input()
	if in.refresh() == lifecycle.Refreshed {
		input.Reviewed.Found = in.state.liveKeys()
	}
	input.Reviewed.Primary = in.plan.accepted()
	input.Reviewed.NewKey = in.plan.PrimaryKeyFingerprint.IsUnknown() &&
		(input.Settings.Rotate || input.Prior.Accepted == "" || input.Settings.AllowReplacing != "")
	return input
}

// stagesRotation reports whether a rotation appends its key after the accepted key. An unchanged
// promote_key is left over from an earlier step and does not count.
func (in instance) stagesRotation(accepted string) bool {
	return in.plan.KeepPreviousKey.ValueBool() && in.promoteKey().Names(accepted) &&
		!in.plan.PromoteKey.Equal(in.state.PromoteKey)
}

func (in instance) allowReplacingKey() lifecycle.ConsentArgument {
	return in.private.Consents.Argument(consentAttribute, in.config.AllowReplacingKey.ValueString())
}

// promoteKey is spent like any consent, because promote_key would otherwise undo the next rotation.
func (in instance) promoteKey() lifecycle.ConsentArgument {
	return in.private.Consents.Argument(promoteAttribute, in.config.PromoteKey.ValueString())
}

// identityChange returns the known change of namespace or name, or nil.
func (in instance) identityChange() *lifecycle.ChangedError {
	namespace, name := in.state.where()
	switch toNamespace, toName := in.where(); {
	case toNamespace != namespace:
		return &lifecycle.ChangedError{Argument: "namespace", From: namespace, To: toNamespace}
	case toName != name:
		return &lifecycle.ChangedError{Argument: "name", From: name, To: toName}
	}
	return nil
}

// continuesReplacement reports whether a create is the second half of a replacement. Unless the
// old instance is tainted, Terraform plans that instance first, and passes on its private state.
func (in instance) continuesReplacement() bool { return in.private.PlannedLocation != "" }

// where returns the Secret that the call is about. An unknown name counts as the name in state.
func (in instance) where() (namespace, name string) {
	plan, _ := in.plan.withKnownName(in.state)
	return plan.where()
}

// change is a decided action with its inputs.
type change struct {
	action keys.Action
	live   keys.Observation
	input  keys.Input
	supply supply
}

// after returns the fingerprints after the change, with "" for a key unknown until apply.
func (c change) after() []string {
	return keys.Arrange(c.action, c.live.Fingerprints, c.supply.fingerprints, c.input)
}

// unknownInputs names the arguments that can make apply do something other than the change.
//
// Each argument named here leaves the planned fingerprint unknown. A known keys_wo is not among
// them, although a write-only value may differ at apply, because Terraform holds apply to the
// fingerprint that the plan shows.
func (in instance) unknownInputs(c change) (unknown []string) {
	// Accepting another writer's key never rotates.
	if compareTriggers(in.plan, in.state) == triggerUnknown && c.action != keys.Accept {
		unknown = append(unknown, rotateAttribute)
	}
	if in.config.PromoteKey.IsUnknown() {
		unknown = append(unknown, promoteAttribute)
	}
	if c.action == keys.Replace && in.config.AllowReplacingKey.IsUnknown() {
		unknown = append(unknown, consentAttribute)
	}
	if c.action != keys.Rotate && c.action != keys.Replace && c.action != keys.Restore {
		return unknown
	}
	if !c.supply.known {
		unknown = append(unknown, "keys_wo")
	}
	if !in.config.KeysWO.IsNull() && in.config.PrimaryKeyFingerprint.IsUnknown() {
		unknown = append(unknown, "primary_key_fingerprint")
	}
	return unknown
}
