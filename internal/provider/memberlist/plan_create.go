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
	to := op.takeDestination()
	op.instance = op.beforeCreate(to)
	decided, err := op.decideCreate(ctx, to)
	if to.from == "" { // otherwise planReplacement has named the cluster
		op.diags.Append(op.targetWarnings(decided)...)
	}
	return err
}

// decideCreate reads the Secret, and takes the path of a replacement, a tainted instance or a fresh
// create. decided is nil if the plan cannot read the Secret, or refuses.
func (op *operation) decideCreate(
	ctx context.Context, to destination,
) (decided *change, err error) {
	if _, unknown := op.plan.withKnownName(model{}); len(unknown) > 0 {
		op.diags.Append(lifecycle.ChecksDeferred(unknown...))
		return nil, op.registerCreate(unknownCreateClaim(""))
	}
	op.plan.ID = op.plan.id()
	if unknown := op.connections.UnknownCluster(op.config.Kubernetes); len(unknown) > 0 {
		op.diags.Append(clusterUnknown(unknown))
		return nil, op.registerCreate(unknownCreateClaim(op.plan.ID.ValueString()))
	}

	replaces := op.continuesReplacement() // asked first, because claimSecret clears PlannedLocation
	found, err := op.claimSecret(ctx, to)
	if err != nil {
		return nil, err
	}
	op.instance = op.inheriting(found.prior)
	switch {
	case replaces:
		decided, err = op.planReplacingCreate(ctx, found)
	case found.prior.Accepted != "":
		decided, err = op.planTaintedCreate(ctx, found)
	default: // a fresh create has no predecessor to consider
		decided, err = op.planFromClaimed(ctx, found)
	}
	return decided, op.deferIfDestroyed(err)
}

// planReplacingCreate plans the create half of a replacement whose old instance is not tainted.
func (op *operation) planReplacingCreate(
	ctx context.Context, found claimedSecret,
) (*change, error) {
	if op.mayChangeCluster() {
		// This apply may rebuild the cluster without changing the connection, so the key is unknown.
		decided, err := op.planFromClaimed(ctx, found)
		op.plan = op.withPrimary("")
		return decided, err
	}
	if found.readErr == nil && skipsRotation(found.prior, op.plan, found.live.Primary()) {
		return nil, refusal{rotationInReplacement}
	}
	return op.planFromClaimed(ctx, found)
}

// planTaintedCreate plans the successor of a tainted instance. Terraform does not mark such a plan,
// so the only sign is that an instance in state has accepted a key of this Secret. A rename, a
// second resource and a replacement's plan during apply look the same, and also take this path.
func (op *operation) planTaintedCreate(ctx context.Context, found claimedSecret) (*change, error) {
	op.instance = op.forDeleteOfTainted(found.prior)
	return op.planFromClaimed(ctx, found)
}

// planFromClaimed sets the plan from what claimSecret has read. All three paths share this step.
func (op *operation) planFromClaimed(ctx context.Context, found claimedSecret) (*change, error) {
	if found.readErr != nil {
		return nil, found.readErr
	}
	p, err := op.planFirstApply(ctx, op.instance, found.claim, found.prior, found.live)
	op.diags.Append(p.warnings...)
	if err != nil {
		return nil, err
	}
	op.plan = p.plan
	return &p.change, nil
}

// claimedSecret is what a create knows of its Secret once the claim is registered.
type claimedSecret struct {
	live keys.Observation
	// readErr is why the Secret or the cluster's UID could not be read, or nil.
	readErr error
	claim   claims.Claim
	// prior is the record of an instance in state that has the same Secret, or the zero record.
	prior priorRecord
}

// claimSecret reads the Secret and registers the create. A failed read does not end the plan here,
// because a conflict takes precedence, and deferIfDestroyed may leave the failure to Create.
func (op *operation) claimSecret(ctx context.Context, to destination) (claimedSecret, error) {
	live, readErr := op.observeDestination(ctx, to)
	if readErr == nil {
		readErr = op.identifyCluster(ctx)
	}
	claim := op.configClaim(claims.Create, live)
	if err := op.registerCreate(claim); err != nil {
		return claimedSecret{}, err
	}
	prior := op.priorAt(claim.IDs)
	if prior.Accepted != "" && op.prior().Accepted == "" {
		// Only the UID matched. Create does not know the UID, so store the record by address too.
		op.claims.RecordPrior(claim.IDs, prior)
	}
	return claimedSecret{live: live, readErr: readErr, claim: claim, prior: prior}, nil
}

func (op *operation) registerCreate(claim claims.Claim) error {
	return op.steps().PlanCreate(claim, op.plan.location(), op.plan.DeletionPolicy)
}

// deferIfDestroyed returns planErr, unless this apply has already destroyed the old instance. Only
// Create can then keep the accepted key in state, so a refusal or a changed key is left to Create.
// Terraform calls Create only if this plan repeats the key that the first plan found.
func (op *operation) deferIfDestroyed(planErr error) error {
	prior := op.prior()
	if !prior.Destroyed {
		return planErr
	}
	if firstFound := prior.State.private.Replacement.Found; planErr != nil || firstFound != "" {
		op.plan = op.withPrimary(cmp.Or(firstFound, prior.Accepted))
	}
	return nil
}

// planFirstApply plans to adopt the live keys, or to write the first keys.
func (r *secret) planFirstApply(
	ctx context.Context, in instance, claim claims.Claim, prior priorRecord, live keys.Observation,
) (p proposal, err error) {
	if p.change, err = r.decide(ctx, in, live, in.input()); err != nil {
		return p, err
	}
	a, offered := in.subject(), p.change.supply
	p.warnings.Append(controllerWarning(a, live.Controller))
	p.plan = in.withPrimary(keys.Primary(p.change.after()))
	if !p.change.action.Writes() {
		p.warnings.Append(adoptionWarnings(a, prior, claim, live)...)
		p.warnings.Append(notPromoted(a, live), keysNotUsed(a, live.Fingerprints, offered))
		return p, nil
	}
	p.warnings.Append(nothingToPromote(a, offered))
	claim.Source = claims.Generate
	if key := offered.primary(); key != "" {
		claim.Contents = []claims.Content{{Location: "the key of " + claim.IDs[0], Value: key}}
	}
	return p, r.claims.Register(claim)
}
