package memberlist

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// messageContext is the context that diagnostics about one Secret need.
type messageContext struct {
	namespace, name string
	// resourceConnection is the resource's own connection, or null if the provider's connection is
	// used.
	resourceConnection types.Object
	// clusterDescription says how the cluster is reached; "" when that is not known.
	clusterDescription string
	// requiredVerbs lists the RBAC verbs on Secrets that the configuration requires.
	requiredVerbs []string

	// The remaining fields are zero for a data source or an ephemeral resource.
	history keys.History
	// decisionInput is what the state and the configuration contribute to a decision.
	decisionInput keys.Input
	// liveKeys are the keys as last read. If that read found no key, the key in use stands in for
	// them.
	liveKeys []string
	// These three fields hold the arguments of the same names.
	allowReplacingKey, promoteKey lifecycle.ConsentArgument
	keepPreviousKey               types.Bool
	// hasKeysWO and requiresHealthyAgents say that keys_wo and require_healthy_agents may take effect.
	hasKeysWO, requiresHealthyAgents bool
	// suppliedKeys lists the keys of keys_wo, and is empty while they are unknown.
	suppliedKeys  []string
	locationMatch locationMatch
	// unappliedImport means that the state only repeats what an import found, and so confirms nothing.
	unappliedImport bool
	// connectionWasUnknown means that no plan has read the Secret, because the connection was unknown.
	connectionWasUnknown bool
	// lastAppliedServer and replacedSecretName are set if the last apply used a different server or
	// Secret.
	lastAppliedServer, replacedSecretName string
	whyNewClusterNotAllowed               string
	// triggerChange says that rotate_when_changed changed, and in which entries.
	triggerChange triggerChange
}

func (inst instance) messageContext() messageContext {
	plan, history := inst.plan, inst.keyHistory()
	msgCtx := messageContext{
		resourceConnection: inst.config.Kubernetes,
		clusterDescription: inst.clusterDescription,
		requiredVerbs:      []string{"get", "create", "update"},
		history:            history,
		decisionInput:      inst.decisionInput(),
		liveKeys:           inst.state.liveKeys(),
		allowReplacingKey:  inst.allowReplacingKey(),
		promoteKey:         inst.promoteKey(),
		keepPreviousKey:    plan.KeepPreviousKey,
		hasKeysWO:          !inst.config.KeysWO.IsNull(),
		suppliedKeys:       suppliedKeysOf(inst.config).fingerprints,
		requiresHealthyAgents: plan.RequireHealthyAgents.ValueBool() ||
			plan.RequireHealthyAgents.IsUnknown(),
		whyNewClusterNotAllowed: inst.whyNewClusterNotAllowed(),
		triggerChange:           describeTriggerChange(plan, inst.state),
		replacedSecretName:      inst.replacedSecretName,
		unappliedImport:         inst.private.UnappliedImport,
		connectionWasUnknown:    inst.refreshStatus() == lifecycle.ConnectionUnknown,
	}
	msgCtx.locationMatch, msgCtx.lastAppliedServer = inst.compareLocationWithLastApply()
	msgCtx.namespace, msgCtx.name = inst.namespaceAndName()
	if len(msgCtx.liveKeys) == 0 {
		msgCtx.liveKeys = []string{history.InUse()}
	}
	if plan.DeletionPolicy.ValueString() == deletionPolicyDelete {
		msgCtx.requiredVerbs = append(msgCtx.requiredVerbs, "delete")
	}
	if parseHoldFor(plan.HoldFor) > 0 {
		msgCtx.requiredVerbs = append(msgCtx.requiredVerbs, "list", "watch")
	}
	return msgCtx
}

// String names the Secret, so that a message can format the context with %s.
func (msgCtx messageContext) String() string { return "Secret " + msgCtx.namespacedName() }

// secretAndCluster names the Secret and the connection in effect, for messages that announce a
// write or that a wrong cluster could cause. Terraform drops a misspelt key of the kubernetes
// argument.
func (msgCtx messageContext) secretAndCluster() string {
	if msgCtx.clusterDescription == "" {
		return msgCtx.String()
	}
	return fmt.Sprintf("%s (reached through %s)", msgCtx, msgCtx.clusterDescription)
}

func (msgCtx messageContext) namespacedName() string { return msgCtx.namespace + "/" + msgCtx.name }

// roleManifest returns a Role with every verb that the configuration needs. If the denied request
// was for the cluster UID, a second manifest covers the Secret, which is requested next.
func (msgCtx messageContext) roleManifest(denied *kube.RequestError) string {
	text := denied.RoleManifest(msgCtx.requiredVerbs...)
	if denied.Namespace == "" {
		next := &kube.RequestError{Verb: "get", Resource: "secrets", Namespace: msgCtx.namespace,
			Name: msgCtx.name}
		text += next.RoleManifest(msgCtx.requiredVerbs...)
	}
	return text
}
