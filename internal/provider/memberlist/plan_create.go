package memberlist

import (
	"cmp"
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// planCreate plans a new instance, and names the cluster in which that instance has its Secret.
func (op *operation) planCreate(ctx context.Context) error {
	target := op.popReplacementTarget()
	op.instance = op.beforeCreatePlan(target)
	decided, err := op.decideCreate(ctx, target)
	if target.oldSecretName == "" { // otherwise planReplacement has named the cluster
		op.diags.Append(op.targetClusterWarnings(decided)...)
	}
	return err
}

// decideCreate reads the Secret, and takes the path of a replacement, a tainted instance or a fresh
// create. decided is nil if the plan cannot read the Secret, or refuses.
func (op *operation) decideCreate(
	ctx context.Context, target replacementTarget,
) (decided *keyDecision, err error) {
	if _, unknown := op.plan.withAssumedName(model{}); len(unknown) > 0 {
		op.diags.Append(lifecycle.ChecksDeferredWarning(unknown...))
		return nil, op.registerCreate(claimForUnknownSecret(""))
	}
	op.plan.ID = op.plan.id()
	if unknown := op.connections.UnknownCluster(op.config.Kubernetes); len(unknown) > 0 {
		op.diags.Append(clusterUnknownWarning(unknown))
		return nil, op.registerCreate(claimForUnknownSecret(op.plan.ID.ValueString()))
	}

	// This comes first, because readAndClaimSecret clears PlannedLocationText.
	replaces := op.isCreateOfReplacement()
	found, err := op.readAndClaimSecret(ctx, target)
	if err != nil {
		return nil, err
	}
	op.instance = op.withInheritedPrivateState(found.predecessor)
	switch {
	case replaces:
		decided, err = op.planCreateOfReplacement(ctx, found)
	case found.predecessor.AcceptedFingerprint != "":
		decided, err = op.planCreateAfterTaint(ctx, found)
	default: // a fresh create has no predecessor to consider
		decided, err = op.planCreateFromRead(ctx, found)
	}
	return decided, op.deferErrorIfPredecessorDestroyed(err)
}

// planCreateOfReplacement plans the create half of a replacement whose old instance is not tainted.
func (op *operation) planCreateOfReplacement(
	ctx context.Context, found secretReadForCreate,
) (*keyDecision, error) {
	if op.allowsNewCluster() {
		// This apply may rebuild the cluster without changing the connection, so the key is unknown.
		decided, err := op.planCreateFromRead(ctx, found)
		op.plan = op.planWithPrimaryKey("")
		return decided, err
	}
	if found.readErr == nil &&
		replacementSkipsRotation(found.predecessor, op.plan, found.live.Primary()) {
		return nil, refusalError{rotationInReplacement}
	}
	return op.planCreateFromRead(ctx, found)
}

// planCreateAfterTaint plans the successor of a tainted instance. Terraform does not mark such a
// plan, so the only sign is that an instance in state has accepted a key of this Secret. A rename,
// a second resource and a replacement's plan during apply look the same, and also take this path.
func (op *operation) planCreateAfterTaint(
	ctx context.Context, found secretReadForCreate,
) (*keyDecision, error) {
	op.instance = op.withRefreshStatusOf(found.predecessor)
	return op.planCreateFromRead(ctx, found)
}

// planCreateFromRead sets the plan from what readAndClaimSecret has read. All three paths share
// this step.
func (op *operation) planCreateFromRead(
	ctx context.Context, found secretReadForCreate,
) (*keyDecision, error) {
	if found.readErr != nil {
		return nil, found.readErr
	}
	result, err := op.planAdoptionOrFirstKey(ctx, op.instance, found.claim, found.predecessor,
		found.live)
	op.diags.Append(result.warnings...)
	if err != nil {
		return nil, err
	}
	op.plan = result.plan
	return &result.decision, nil
}

// secretReadForCreate is what a create knows of its Secret once the claim is registered.
type secretReadForCreate struct {
	live keys.Observation
	// readErr is why the Secret or the cluster's UID could not be read, or nil.
	readErr error
	claim   claims.Claim
	// predecessor is the record of an instance in state that has the same Secret, or the zero record.
	predecessor predecessorRecord
}

// readAndClaimSecret reads the Secret and registers the create. A failed read does not end the plan
// here, because a conflict takes precedence, and deferErrorIfPredecessorDestroyed may leave the
// failure to Create.
func (op *operation) readAndClaimSecret(
	ctx context.Context, target replacementTarget,
) (secretReadForCreate, error) {
	live, readErr := op.readSecretUnlessCached(ctx, target)
	if readErr == nil {
		readErr = op.readClusterUID(ctx)
	}
	claim := op.claimFromConfig(claims.IntentCreate, live)
	if err := op.registerCreate(claim); err != nil {
		return secretReadForCreate{}, err
	}
	predecessor := op.findPredecessorByIDs(claim.ObjectIDs)
	if predecessor.AcceptedFingerprint != "" && op.findPredecessor().AcceptedFingerprint == "" {
		// Only the UID matched. Create does not know the UID, so store the record by address too.
		op.claims.RecordPredecessor(claim.ObjectIDs, predecessor)
	}
	return secretReadForCreate{
		live: live, readErr: readErr, claim: claim, predecessor: predecessor,
	}, nil
}

func (op *operation) registerCreate(claim claims.Claim) error {
	return op.sharedSteps().RegisterCreate(claim, op.plan.locationText(), op.plan.DeletionPolicy)
}

// deferErrorIfPredecessorDestroyed returns planErr, unless this apply has already destroyed the old
// instance. Only Create can then keep the accepted key in state, so a refusal or a changed key is
// left to Create. Terraform calls Create only if this plan repeats the key that the first plan
// found.
func (op *operation) deferErrorIfPredecessorDestroyed(planErr error) error {
	predecessor := op.findPredecessor()
	if !predecessor.Destroyed {
		return planErr
	}
	firstFound := predecessor.ResourceData.private.Replacement.PrimaryKeyAtPlan
	if planErr != nil || firstFound != "" {
		op.plan = op.planWithPrimaryKey(cmp.Or(firstFound, predecessor.AcceptedFingerprint))
	}
	return nil
}

// planAdoptionOrFirstKey plans to adopt the live keys, or to write the first keys.
func (r *secretResource) planAdoptionOrFirstKey(
	ctx context.Context, inst instance, claim claims.Claim, predecessor predecessorRecord,
	live keys.Observation,
) (result planResult, err error) {
	if result.decision, err = r.decideKeyAction(ctx, inst, live, inst.decisionInput()); err != nil {
		return result, err
	}
	msgCtx, supplied := inst.messageContext(), result.decision.supplied
	result.warnings.Append(controllerOwnerWarning(msgCtx, live.Controller))
	result.plan = inst.planWithPrimaryKey(keys.Primary(result.decision.fingerprintsAfter()))
	if !result.decision.action.Writes() {
		result.warnings.Append(adoptionWarnings(msgCtx, predecessor, claim, live)...)
		result.warnings.Append(promotionSkippedByAdoptionWarning(msgCtx, live),
			unusedKeysWOWarning(msgCtx, live.Fingerprints, supplied))
		return result, nil
	}
	result.warnings.Append(nothingToPromoteWarning(msgCtx, supplied))
	claim.KeySource = claims.KeyIsNew
	if key := supplied.primaryFingerprint(); key != "" {
		claim.RequiredValues = []claims.RequiredValue{
			{Location: "the key of " + claim.ObjectIDs[0], Value: key}}
	}
	return result, r.claims.Register(claim)
}
