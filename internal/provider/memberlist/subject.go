package memberlist

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// subject is the context that diagnostics about one Secret need.
type subject struct {
	namespace, name string
	// own is the resource's own connection, or null if the provider's connection is used.
	own types.Object
	// target says how the cluster is reached; "" when that is not known.
	target string
	// needs lists the RBAC verbs on Secrets that the configuration requires.
	needs []string

	// The remaining fields are zero for a data source or an ephemeral resource.
	history keys.History
	// input is what the state and the configuration contribute to a decision.
	input keys.Input
	// live are the keys as last read. If that read found no key, the key in use stands in for them.
	live []string
	// allow, promote and keep are allow_replacing_key, promote_key and keep_previous_key.
	allow, promote lifecycle.ConsentArgument
	keep           types.Bool
	// suppliesKeys and checksAgents say that keys_wo and require_healthy_agents may take effect.
	suppliesKeys, checksAgents bool
	// supplied lists the keys of keys_wo, and is empty while they are unknown.
	supplied []string
	place    place
	// imported means that the state only repeats what an import found, and so confirms nothing.
	imported bool
	// unread means that no plan has read the Secret, because the connection was unknown.
	unread bool
	// lastServer and stateSecret are set if the last apply used a different server or Secret.
	lastServer, stateSecret string
	whyNotRebuilt           string
	// triggerChange says that rotate_when_changed changed, and in which entries.
	triggerChange triggerChange
}

func (in instance) subject() subject {
	plan, history := in.plan, in.history()
	a := subject{
		own: in.config.Kubernetes, target: in.target, needs: []string{"get", "create", "update"},
		history: history, input: in.input(), live: in.state.liveKeys(),
		allow: in.allowReplacingKey(), promote: in.promoteKey(), keep: plan.KeepPreviousKey,
		suppliesKeys: !in.config.KeysWO.IsNull(), supplied: supplyOf(in.config).fingerprints,
		checksAgents:  plan.RequireHealthyAgents.ValueBool() || plan.RequireHealthyAgents.IsUnknown(),
		whyNotRebuilt: in.whyNotRebuilt(), triggerChange: compareEntries(plan, in.state),
		stateSecret: in.stateSecret, imported: in.private.Imported,
		unread: in.refresh() == lifecycle.ConnectionUnknown,
	}
	a.place, a.lastServer = in.place()
	a.namespace, a.name = in.where()
	if len(a.live) == 0 {
		a.live = []string{history.InUse()}
	}
	if plan.DeletionPolicy.ValueString() == policyDelete {
		a.needs = append(a.needs, "delete")
	}
	if holdDuration(plan.HoldFor) > 0 {
		a.needs = append(a.needs, "list", "watch")
	}
	return a
}

func (a subject) String() string { return "Secret " + a.where() }

// inCluster names the Secret and the connection in effect, for messages that announce a write or
// that a wrong cluster could cause. Terraform drops a misspelt key of the kubernetes argument.
func (a subject) inCluster() string {
	if a.target == "" {
		return a.String()
	}
	return fmt.Sprintf("%s (reached through %s)", a, a.target)
}

func (a subject) where() string { return a.namespace + "/" + a.name }

// roleManifest returns a Role with every verb that the configuration needs. If the denied request
// was for the cluster UID, a second manifest covers the Secret, which is requested next.
func (a subject) roleManifest(denied *kube.RequestError) string {
	text := denied.RoleManifest(a.needs...)
	if denied.Namespace == "" {
		next := &kube.RequestError{Verb: "get", Resource: "secrets", Namespace: a.namespace,
			Name: a.name}
		text += next.RoleManifest(a.needs...)
	}
	return text
}
