package memberlist

import (
	"github.com/hashicorp/terraform-plugin-framework/types"
	ktypes "k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// PredecessorData is what a create inherits from the instance that it replaces.
type PredecessorData struct {
	model   model
	private privateState
	history keys.History
	// deletedKeys are the keys of a Secret that this apply deleted. A create restores them.
	deletedKeys *keys.Keyring
	// lastRead is the Secret as the refresh found it, which the plan's messages describe. The value is
	// not in private state, because -refresh-only would report a new entry there as drift.
	lastRead keys.Observation
	// replacementTarget holds the new Secret as the first plan of a replacement read it. The plan of
	// the create reuses that read.
	replacementTarget *replacementTarget
}

type predecessorRecord = claims.Predecessor[PredecessorData]

// claimFromState describes the instance in state.
func (op *operation) claimFromState(intent claims.Intent) claims.Claim {
	state := op.state
	claim := op.newClaim(state.Kubernetes, state, state.uid())
	if op.refreshStatus() == lifecycle.WriteOnlyCredentials ||
		op.connections.Target(state.Kubernetes) == "" {
		claim.ObjectIDs = append(claim.ObjectIDs, op.private.AppliedSecretIDs...)
	}
	claim.Intent, claim.AcceptedFingerprint = intent, state.acceptedFingerprint()
	claim.ClusterUID = op.private.ClusterUID
	claim.AcceptedKeyMissing = !state.LiveKeyFingerprints.IsNull() && state.livePrimaryKey() == ""
	if destroyDeletesSecret(state) {
		claim.InstanceIDIfDestroyDeletes = state.UID.ValueString()
	}
	return claim
}

// claimFromConfig describes the Secret that the configuration selects, as far as it was read.
func (op *operation) claimFromConfig(intent claims.Intent, live keys.Observation) claims.Claim {
	claim := op.newClaim(op.config.Kubernetes, op.plan, live.UID)
	claim.Intent = intent
	claim.PlannedFingerprint = live.Primary()
	claim.RotationTrigger = op.plan.rotationTriggerText()
	claim.ClusterUID = op.clusterUID
	return claim
}

// claimForUnknownSecret describes a create whose Secret only apply can read. name is the Secret's
// namespace/name, or "" if that is unknown too.
func claimForUnknownSecret(name string) claims.Claim {
	return claims.Claim{
		Kind:               claims.KindGossipKey,
		Intent:             claims.IntentCreate,
		ObjectUnknown:      true,
		SecretOrDeployment: name,
	}
}

// configuredSecretIDs identify the Secret that the configuration selects, without a read.
func (op *operation) configuredSecretIDs() claims.ObjectIDs {
	return op.newClaim(op.config.Kubernetes, op.plan, "").ObjectIDs
}

// claimFromResult describes what an apply did.
func (op *operation) claimFromResult(intent claims.Intent, result keys.Result) claims.Claim {
	claim := op.claimFromConfig(intent, result.Observation)
	if result.Action == keys.Provide {
		claim.KeySource = claims.KeyIsNew
		claim.ReplaceableKeys = []string{op.allowReplacingKey().Fingerprint}
	}
	return claim
}

func (r *secretResource) newClaim(kubernetes types.Object, m model, uid ktypes.UID) claims.Claim {
	name := m.id().ValueString()
	claim := claims.Claim{
		Kind:               claims.KindGossipKey,
		SecretOrDeployment: name,
		DisplayName:        "Secret " + name,
	}
	if address := r.connections.Address(kubernetes); address != "" {
		// An apply that rewrites the kubeconfig changes the address, but not the connection.
		claim.ObjectIDs = claims.ObjectIDs{address + " Secret " + name,
			connection.ID(kubernetes) + " Secret " + name}
	}
	if uid != "" {
		claim.ObjectIDs = append(claim.ObjectIDs, objectIDFromUID(uid))
	}
	return claim
}

func objectIDFromUID(uid ktypes.UID) string { return "uid:" + string(uid) }

// asPredecessor returns the record that a replacement of this instance inherits.
func (inst instance) asPredecessor() predecessorRecord {
	return predecessorRecord{
		AcceptedFingerprint: inst.state.acceptedFingerprint(),
		SpentConsents:       inst.private.Consents.Ledger,
		ResourceData: PredecessorData{
			model: inst.state, private: inst.private, history: inst.keyHistory(), lastRead: inst.lastRead},
	}
}

// findPredecessor returns the record of the instance that a create replaces, or the zero record.
func (op *operation) findPredecessor() predecessorRecord {
	return op.findPredecessorByIDs(op.configuredSecretIDs())
}

// findPredecessorByIDs looks a record up. If the record is from a different cluster, the result
// omits its accepted key, because that key belongs to the other cluster.
func (op *operation) findPredecessorByIDs(ids claims.ObjectIDs) predecessorRecord {
	predecessor := op.claims.Predecessor(ids...)
	if claims.DifferentClusters(predecessor.ResourceData.private.ClusterUID, op.clusterUID) {
		return predecessorRecord{
			SpentConsents: predecessor.SpentConsents,
			ResourceData:  PredecessorData{private: predecessor.ResourceData.private},
		}
	}
	return predecessor
}

// replacementSkipsRotation reports whether a new instance would record a changed
// rotate_when_changed and keep the key that the change was to replace.
func replacementSkipsRotation(predecessor predecessorRecord, plan model, primary string) bool {
	return predecessor.AcceptedFingerprint != "" && primary == predecessor.AcceptedFingerprint &&
		compareTriggers(plan, predecessor.ResourceData.model) == triggerChanged
}

// rotationTriggersDiffer compares rotate_when_changed with that of a create that only its claim
// describes.
func rotationTriggersDiffer(state model, create claims.Claim) bool {
	return state.rotationTriggerText() != "" && create.RotationTrigger != "" &&
		state.rotationTriggerText() != create.RotationTrigger
}

// reportKeyKeptByReplacement reports what a create_before_destroy replacement did with the key. The
// create cannot report that, because the create runs first and does not know the old instance.
func (op *operation) reportKeyKeptByReplacement(old claims.Claim) error {
	for _, next := range op.claims.AppliedChanges(old) {
		switch {
		case next.Intent != claims.IntentCreate, old.AcceptedFingerprint == "",
			next.PlannedFingerprint != old.AcceptedFingerprint:
		case rotationTriggersDiffer(op.state, next):
			return refusalError{triggerRecordedWithoutRotation}
		default:
			op.diags.Append(replacementKeepsKeyWarning(op.messageContext(), old.AcceptedFingerprint))
		}
	}
	return nil
}
