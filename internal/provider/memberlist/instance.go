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
	// clusterDescription says how the configured cluster is reached; "" while that is unknown.
	clusterDescription string
	// clusterAddress is the kube.Cluster.Address of that cluster.
	clusterAddress string
	// clusterUID identifies the live cluster. It is empty without allow_new_cluster.
	clusterUID string
	// lastRead supplies what messages show and the state does not hold, such as the Secret's owner.
	lastRead keys.Observation
	// replacedSecretName is the namespace/name in the state of the instance that this new instance
	// replaces, if the namespace or the name has changed.
	replacedSecretName string
}

// refreshStatus says how the state was read, as seen from the configured connection.
func (inst instance) refreshStatus() lifecycle.RefreshStatus {
	if inst.private.RefreshStatus == lifecycle.Refreshed &&
		!inst.plan.Kubernetes.Equal(inst.state.Kubernetes) {
		return lifecycle.ConnectionChanged
	}
	return inst.private.RefreshStatus
}

// keyHistory puts the key history together from the attributes and private state.
func (inst instance) keyHistory() keys.History {
	history := inst.private.History
	history.Accepted, history.Found = inst.state.acceptedFingerprint(), inst.state.livePrimaryKey()
	history.NeverRead = inst.state.keyNeverRead()
	if inst.refreshStatus() == lifecycle.ConnectionChanged {
		return history.ForOtherConnection()
	}
	return history
}

// decisionInput returns what the state and the configuration contribute to the decision.
func (inst instance) decisionInput() keys.Input {
	plan, state, prior := inst.plan, inst.state, inst.keyHistory().Prior()
	if plan.KeepPreviousKey.ValueBool() || plan.KeepPreviousKey.IsUnknown() {
		prior.Drop = nil
	}
	settings := keys.Settings{
		Pinned:       inst.config.acceptedFingerprint(),
		Rotate:       compareTriggers(plan, state) == triggerChanged,
		KeepPrevious: plan.KeepPreviousKey.ValueBool(),
		Relabel:      !plan.Labels.Equal(state.Labels) || !plan.Annotations.Equal(state.Annotations),
		// An undo may demote only the key that the plan showed. Apply finds that key in the state,
		// where a read by the plan itself is not stored.
		PromoteChanged: !plan.PromoteKey.Equal(state.PromoteKey) &&
			(inst.refreshStatus() == lifecycle.Refreshed ||
				inst.refreshStatus() == lifecycle.ConnectionUnknown),
	}
	// A new instance adopts and never promotes. Staging keeps the primary key, so it needs no
	// unspent consent.
	if promote := inst.promoteKey(); promote.FingerprintIfUnspent() != "" && prior.Accepted != "" ||
		settings.Rotate && inst.stagesRotation(prior.Accepted) {
		settings.Promote = promote.Fingerprint
	}
	for _, key := range []string{prior.Accepted, prior.InUse()} {
		if inst.allowReplacingKey().Allows(key) {
			settings.AllowReplacing = key
		}
	}
	return keys.Input{Prior: prior, Settings: settings}
}

// decisionInputForApply adds what the plan showed to the decision inputs.
func (inst instance) decisionInputForApply() keys.Input {
	input := inst.decisionInput()
	if inst.refreshStatus() == lifecycle.Refreshed {
		input.Reviewed.Found = inst.state.liveKeys()
	}
	input.Reviewed.Primary = inst.plan.acceptedFingerprint()
	input.Reviewed.NewKey = inst.plan.PrimaryKeyFingerprint.IsUnknown() &&
		(input.Settings.Rotate || input.Prior.Accepted == "" || input.Settings.AllowReplacing != "")
	return input
}

// stagesRotation reports whether a rotation appends its key after the accepted key. An unchanged
// promote_key is left over from an earlier step and does not count.
func (inst instance) stagesRotation(accepted string) bool {
	return inst.plan.KeepPreviousKey.ValueBool() && inst.promoteKey().Names(accepted) &&
		!inst.plan.PromoteKey.Equal(inst.state.PromoteKey)
}

func (inst instance) allowReplacingKey() lifecycle.ConsentArgument {
	return inst.private.Consents.Argument(allowReplacingAttribute,
		inst.config.AllowReplacingKey.ValueString())
}

// promoteKey returns promote_key. The argument is spent like any consent, because it would
// otherwise undo the next rotation.
func (inst instance) promoteKey() lifecycle.ConsentArgument {
	return inst.private.Consents.Argument(promoteAttribute, inst.config.PromoteKey.ValueString())
}

// namespaceOrNameChange returns the known change of namespace or name, or nil.
func (inst instance) namespaceOrNameChange() *lifecycle.LocationChangedError {
	namespace, name := inst.state.namespaceAndName()
	switch toNamespace, toName := inst.namespaceAndName(); {
	case toNamespace != namespace:
		return &lifecycle.LocationChangedError{Argument: "namespace", From: namespace, To: toNamespace}
	case toName != name:
		return &lifecycle.LocationChangedError{Argument: "name", From: name, To: toName}
	}
	return nil
}

// isCreateOfReplacement reports whether a create is the second half of a replacement. Unless the
// old instance is tainted, Terraform plans that instance first, and passes on its private state.
func (inst instance) isCreateOfReplacement() bool { return inst.private.PlannedLocationText != "" }

// namespaceAndName returns the Secret that the call is about. An unknown name counts as the name in
// state.
func (inst instance) namespaceAndName() (namespace, name string) {
	plan, _ := inst.plan.withAssumedName(inst.state)
	return plan.namespaceAndName()
}

// keyDecision is a decided action with its inputs.
type keyDecision struct {
	action   keys.Action
	live     keys.Observation
	input    keys.Input
	supplied suppliedKeys
}

// fingerprintsAfter returns the fingerprints after the change, with "" for a key unknown until
// apply.
func (decision keyDecision) fingerprintsAfter() []string {
	return keys.Arrange(decision.action, decision.live.Fingerprints, decision.supplied.fingerprints,
		decision.input)
}

// unknownArgumentsAffecting names the arguments that can make apply do something other than the
// change.
//
// Each argument named here leaves the planned fingerprint unknown. A known keys_wo is not among
// them, although a write-only value may differ at apply, because Terraform holds apply to the
// fingerprint that the plan shows.
func (inst instance) unknownArgumentsAffecting(decision keyDecision) (unknown []string) {
	// Accepting another writer's key never rotates.
	if compareTriggers(inst.plan, inst.state) == triggerUnknown && decision.action != keys.Accept {
		unknown = append(unknown, rotateAttribute)
	}
	if inst.config.PromoteKey.IsUnknown() {
		unknown = append(unknown, promoteAttribute)
	}
	if decision.action == keys.Replace && inst.config.AllowReplacingKey.IsUnknown() {
		unknown = append(unknown, allowReplacingAttribute)
	}
	if decision.action != keys.Rotate && decision.action != keys.Replace &&
		decision.action != keys.Restore {
		return unknown
	}
	if !decision.supplied.known {
		unknown = append(unknown, "keys_wo")
	}
	if !inst.config.KeysWO.IsNull() && inst.config.PrimaryKeyFingerprint.IsUnknown() {
		unknown = append(unknown, "primary_key_fingerprint")
	}
	return unknown
}
