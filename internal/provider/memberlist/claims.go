package memberlist

import (
	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// PriorState is what a create inherits from the instance that it replaces.
type PriorState struct {
	model   model
	private privateState
	history keys.History
	// deletedKeys are the keys of a Secret that this apply deleted. A create restores them.
	deletedKeys *keys.Keyring
	// lastRead passes from the refresh to the plan. It is not in private state, because
	// -refresh-only would report a new entry there as drift.
	lastRead keys.Observation
	// destination passes from the first plan of a replacement to the plan of its create.
	destination *destination
}

type priorRecord = claims.Prior[PriorState]

// stateClaim describes the instance in state.
func (op *operation) stateClaim(intent claims.Intent) claims.Claim {
	state := op.state
	claim := op.claimOn(state.Kubernetes, state, state.uid())
	if op.refresh() == lifecycle.NoCredentials || op.connections.Target(state.Kubernetes) == "" {
		claim.IDs = append(claim.IDs, op.private.IDs...)
	}
	claim.Intent, claim.Accepted = intent, state.accepted()
	claim.Cluster = op.private.ClusterUID
	claim.Missing = !state.LiveKeyFingerprints.IsNull() && state.livePrimary() == ""
	if deletes(state) {
		claim.Owner = state.UID.ValueString()
	}
	return claim
}

// configClaim describes the Secret that the configuration selects, as far as it was read.
func (op *operation) configClaim(intent claims.Intent, live keys.Observation) claims.Claim {
	claim := op.claimOn(op.config.Kubernetes, op.plan, live.UID)
	claim.Intent, claim.Planned, claim.Trigger = intent, live.Primary(), op.plan.trigger()
	claim.Cluster = op.clusterUID
	return claim
}

// unknownCreateClaim describes a create whose Secret only apply can read. name is the Secret's
// namespace/name, or "" if that is unknown too.
func unknownCreateClaim(name string) claims.Claim {
	return claims.Claim{Kind: claims.GossipKey, Intent: claims.Create, Unknown: true, Name: name}
}

// configIDs identify the Secret that the configuration selects, without a read.
func (op *operation) configIDs() claims.IDs {
	return op.claimOn(op.config.Kubernetes, op.plan, "").IDs
}

// appliedClaim describes what an apply did.
func (op *operation) appliedClaim(intent claims.Intent, result keys.Result) claims.Claim {
	claim := op.configClaim(intent, result.Observation)
	if result.Action == keys.Provide {
		claim.Source = claims.Generate
		claim.Succeeds = []string{op.allowReplacingKey().Fingerprint}
	}
	return claim
}

func (r *secret) claimOn(kubernetes types.Object, m model, uid ktypes.UID) claims.Claim {
	name := m.id().ValueString()
	claim := claims.Claim{Kind: claims.GossipKey, Name: name, Label: "Secret " + name}
	if address := r.connections.Address(kubernetes); address != "" {
		// An apply that rewrites the kubeconfig changes the address, but not the connection.
		claim.IDs = claims.IDs{address + " Secret " + name, connection.ID(kubernetes) + " Secret " + name}
	}
	if uid != "" {
		claim.IDs = append(claim.IDs, uidAlias(uid))
	}
	return claim
}

func uidAlias(uid ktypes.UID) string { return "uid:" + string(uid) }

// asPrior returns the record that a replacement of this instance inherits.
func (in instance) asPrior() priorRecord {
	return priorRecord{
		Accepted: in.state.accepted(), Consents: in.private.Consents.Ledger,
		State: PriorState{
			model: in.state, private: in.private, history: in.history(), lastRead: in.lastRead},
	}
}

// prior returns the record of the instance that a create replaces, or the zero record.
func (op *operation) prior() priorRecord { return op.priorAt(op.configIDs()) }

// priorAt looks a record up. A record from a different cluster passes on no accepted key.
func (op *operation) priorAt(ids claims.IDs) priorRecord {
	prior := op.claims.Prior(ids...)
	if claims.DifferentClusters(prior.State.private.ClusterUID, op.clusterUID) {
		return priorRecord{Consents: prior.Consents, State: PriorState{private: prior.State.private}}
	}
	return prior
}

// skipsRotation reports whether a new instance would record a changed rotate_when_changed and keep
// the key that the change was to replace.
func skipsRotation(prior priorRecord, plan model, primary string) bool {
	return prior.Accepted != "" && primary == prior.Accepted &&
		compareTriggers(plan, prior.State.model) == triggerChanged
}

// triggersDiffer compares rotate_when_changed with that of a create that only its claim describes.
func triggersDiffer(state model, create claims.Claim) bool {
	return state.trigger() != "" && create.Trigger != "" && state.trigger() != create.Trigger
}

// checkSuccessors reports what a create_before_destroy replacement did with the key. The create
// cannot report that, because the create runs first and does not know the old instance.
func (op *operation) checkSuccessors(old claims.Claim) error {
	for _, next := range op.claims.Applied(old) {
		switch {
		case next.Intent != claims.Create, old.Accepted == "", next.Planned != old.Accepted:
		case triggersDiffer(op.state, next):
			return refusal{rotationLost}
		default:
			op.diags.Append(keyOutlivesReplacement(op.subject(), old.Accepted))
		}
	}
	return nil
}
