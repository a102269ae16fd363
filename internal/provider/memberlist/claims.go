package memberlist

import (
	"cmp"

	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

// PriorState is what a create inherits from the instance that it replaces.
type PriorState struct {
	model   model
	private privateState
	// deletedKeys are the keys of a Secret that this apply deleted. A create restores them.
	deletedKeys *keys.Keyring
	// controller passes from the refresh to the plan. In private state, a first record of the owner
	// would count as drift in a refresh-only plan.
	controller string
}

type priorRecord = claims.Prior[PriorState]

// stateClaim describes the instance in state.
func (op *operation) stateClaim(intent claims.Intent) claims.Claim {
	state := op.state
	claim := op.claimOn(state.Kubernetes, state, state.UID.ValueString())
	if op.private.WriteOnlyCredentials || op.connections.Target(state.Kubernetes) == "" {
		claim.IDs = append(claim.IDs, op.private.IDs...)
	}
	claim.Intent, claim.Accepted = intent, attrs.Fingerprint(state.PrimaryKeyFingerprint)
	claim.Cluster = op.private.ClusterUID
	claim.Missing = !state.LiveKeyFingerprints.IsNull() && state.livePrimary() == ""
	if deletes(state) {
		claim.Owner = state.UID.ValueString()
	}
	return claim
}

// configClaim describes the Secret that the configuration selects, as far as it was read.
func (op *operation) configClaim(intent claims.Intent, live keys.Observation) claims.Claim {
	claim := op.claimOn(op.config.Kubernetes, op.plan, string(live.UID))
	claim.Intent, claim.Planned, claim.Trigger = intent, live.Primary(), op.plan.trigger()
	claim.Cluster = op.clusterUID
	return claim
}

func (op *operation) claimOn(kubernetes types.Object, m model, uid string) claims.Claim {
	name := m.id().ValueString()
	claim := claims.Claim{Kind: claims.GossipKey, Name: name, Label: "Secret " + name}
	if address := op.connections.Address(kubernetes); address != "" {
		// An apply that rewrites the kubeconfig changes the address, but not the connection.
		claim.IDs = claims.IDs{address + " Secret " + name, connection.ID(kubernetes) + " Secret " + name}
	}
	if uid != "" {
		claim.IDs = append(claim.IDs, uidAlias(uid))
	}
	return claim
}

func uidAlias(uid string) string { return "uid:" + uid }

// asPrior returns the record that a replacement of this instance inherits.
func (op *operation) asPrior() priorRecord {
	return priorRecord{
		Accepted: attrs.Fingerprint(op.state.PrimaryKeyFingerprint), Consents: op.private.Consents.Ledger,
		State: PriorState{model: op.state, private: op.private, controller: op.subject.controller},
	}
}

// prior returns the record of the instance that a create replaces, or the zero record.
func (op *operation) prior() priorRecord {
	return op.priorAt(op.configClaim(claims.Create, keys.Observation{}).IDs)
}

// priorAt looks a record up. A record from a different cluster passes on no accepted key.
func (op *operation) priorAt(ids claims.IDs) priorRecord {
	prior := op.claims.Prior(ids...)
	if claims.DifferentClusters(prior.State.private.ClusterUID, op.clusterUID) {
		return priorRecord{Consents: prior.Consents, State: PriorState{private: prior.State.private}}
	}
	return prior
}

// inherit takes over the private state that belongs to the Secret rather than to the instance.
func (op *operation) inherit(prior priorRecord) {
	op.private.Consents.Ledger = op.private.Consents.With(prior.Consents)
	op.subject.consents = op.private.Consents
	op.private.ClusterUID = cmp.Or(op.private.ClusterUID, prior.State.private.ClusterUID)
	op.private.PreviousKey = cmp.Or(op.private.PreviousKey, prior.State.private.PreviousKey)
	op.subject.ifRebuilt = op.rebuildAdvice()
	if kept := prior.State.private.KeptKeys; len(kept) > 0 {
		op.private.KeptKeys = kept
	}
}

// warnOfAdoption says what becomes of the key that the prior instance accepted, and of a requested
// rotation. The warnings come from the create's plan or from the refresh, whichever Terraform calls
// later. Under -replace and replace_triggered_by, only apply shows these warnings: Terraform does
// not tell the first plan about the replacement, and drops the warnings of the create's plan.
func (op *operation) warnOfAdoption(prior priorRecord, create claims.Claim, live keys.Observation) {
	if prior.Accepted != "" && live.Primary() != "" && live.Primary() != prior.Accepted {
		op.diags.Append(changedOutside(op.subject, live, keys.Input{
			Prior: keys.Prior{
				Accepted: prior.Accepted, AcceptedUID: ktypes.UID(prior.State.private.AcceptedUID),
			},
		}))
	}
	before := prior.State.model.trigger()
	if before != "" && create.Trigger != "" && before != create.Trigger {
		op.diags.Append(rotationSkippedByReplacement(op.subject, live.Primary()))
	} else if prior.Accepted != "" && live.Primary() == prior.Accepted {
		op.diags.Append(keyOutlivesReplacement(op.subject, prior.Accepted))
	}
}

// skipsRotation reports whether a new instance would record a changed rotate_when_changed and keep
// the key that the change was to replace.
func skipsRotation(prior priorRecord, plan model, primary string) bool {
	return prior.Accepted != "" && primary == prior.Accepted &&
		compareTriggers(plan, prior.State.model) == triggerChanged
}

// checkSuccessors reports what a create_before_destroy replacement did with the key. The create
// cannot report that, because the create runs first and does not know the old instance.
func (op *operation) checkSuccessors(old claims.Claim) error {
	for _, next := range op.claims.Applied(old) {
		switch before := op.state.trigger(); {
		case next.Intent != claims.Create, old.Accepted == "", next.Planned != old.Accepted:
		case before != "" && next.Trigger != "" && before != next.Trigger:
			return errRotationLost
		default:
			op.diags.Append(keyOutlivesReplacement(op.subject, old.Accepted))
		}
	}
	return nil
}
