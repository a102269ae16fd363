package memberlist

import (
	"cmp"
	"context"
	"reflect"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// planCreate plans a new instance from the live Secret.
func (op *operation) planCreate(ctx context.Context) error {
	// The delete of a replaced instance receives this private state in place of its own.
	inherited := op.private.PlannedLocation != ""
	op.private.AcceptedUID, op.private.DeletedUID, op.private.UsedKey = "", "", ""
	if !inherited {
		op.private.WriteOnlyCredentials = op.config.hasWriteOnlyCredentials()
	}
	register := func(claim claims.Claim) error {
		return op.steps().PlanCreate(claim, op.plan.location(), op.plan.DeletionPolicy)
	}
	var decided *change // stays nil if the plan cannot read the Secret, or refuses
	defer func() { op.warnOfTarget(decided) }()
	claim := claims.Claim{Kind: claims.GossipKey, Intent: claims.Create, Unknown: true}
	if _, unknown := op.plan.withKnownName(model{}); len(unknown) > 0 {
		op.diags.Append(lifecycle.ChecksDeferred(unknown...))
		return register(claim)
	}
	op.plan.ID, claim.Name = op.plan.id(), op.subject.where()
	if unknown := op.connections.UnknownCluster(op.config.Kubernetes); len(unknown) > 0 {
		op.diags.Append(clusterUnknown(unknown))
		return register(claim)
	}

	live, err := op.observe(ctx)
	if err == nil {
		err = op.identifyCluster(ctx)
	}
	claim = op.configClaim(claims.Create, live)
	if conflict := register(claim); conflict != nil {
		return conflict
	}
	prior := op.priorAt(claim.IDs)
	if op.inherit(prior); prior.Accepted != "" {
		if op.prior().Accepted == "" { // only the UID matched, and Create does not know the UID
			op.claims.RecordPrior(claim.IDs, prior)
		}
		if !inherited {
			op.private.WriteOnlyCredentials = prior.State.private.WriteOnlyCredentials
		}
	}
	if err == nil && inherited && !op.mayChangeCluster() &&
		skipsRotation(prior, op.plan, live.Primary()) {
		err = errRotationInReplacement
	}
	if err == nil {
		decided, err = op.decideCreate(ctx, claim, prior, live)
	}
	if inherited && op.mayChangeCluster() {
		op.setPlannedPrimary("") // this apply may rebuild the cluster behind the same connection
	}
	if prior = op.prior(); err != nil && prior.Destroyed {
		// Only Create can keep the accepted key in state, so the refusal is left to Create.
		op.setPlannedPrimary(prior.Accepted)
		return nil
	}
	return err
}

// decideCreate plans the decided change and returns it. The change is nil after an error.
func (op *operation) decideCreate(
	ctx context.Context, claim claims.Claim, prior priorRecord, live keys.Observation,
) (*change, error) {
	c, err := op.decide(ctx, live, op.input())
	if err != nil {
		return nil, err
	}
	op.diags.Append(controllerWarning(op.subject, live.Controller))
	if !c.action.Writes() {
		op.warnOfAdoption(prior, claim, live)
		op.diags.Append(ignoredByAdoption(op.subject, op.config, op.private, live, c.supply)...)
		op.setPlannedPrimary(live.Primary())
		return &c, nil
	}
	claim.Source = claims.Generate
	if key := c.supply.primary(); key != "" {
		claim.Contents = []claims.Content{{Location: "the key of " + claim.IDs[0], Value: key}}
	}
	op.diags.Append(nothingToPromote(op.subject, op.config, op.private, c.supply)...)
	op.setPlannedPrimary(first(c.supply.fingerprints))
	if err := op.claims.Register(claim); err != nil {
		return nil, err
	}
	return &c, nil
}

// decide consults the decision table and logs the result.
func (op *operation) decide(
	ctx context.Context, live keys.Observation, input keys.Input,
) (change, error) {
	offered := supplyOf(op.config)
	action, err := keys.Decide(live, offered.orAssumed(input), input)
	op.logDecision(ctx, connection.InPlan, live, input, action, err)
	return change{action, live, input, offered}, err
}

// planUpdate plans an instance that stays, normally from the refreshed state alone, so that a
// saved plan applies as it was reviewed.
func (op *operation) planUpdate(ctx context.Context) error {
	op.private.PlannedLocation = op.plan.location()
	op.private.FailedRefresh = "" // the update stores a connection that works
	op.private.PlannedKeys = !op.config.KeysWO.IsNull()
	op.private.PlannedCredentials = op.config.hasWriteOnlyCredentials()
	claim := op.stateClaim(claims.Keep)
	op.subject.controller = op.claims.Prior(uidAlias(op.state.UID.ValueString())).State.controller
	op.claims.RecordPrior(claim.IDs, op.asPrior())
	if err := op.claims.Register(claim); err != nil {
		return err
	}
	// The plan assumes that an unknown name equals the name in state. Update fails if the name
	// turns out to be different.
	if named, unknown := op.plan.withKnownName(op.state); len(unknown) > 0 {
		op.diags.Append(lifecycle.IdentityUnknown(claim.Label, unknown...))
		proposed := op.plan
		defer func() { op.plan.Namespace, op.plan.Name = proposed.Namespace, proposed.Name }()
		op.plan = named
	}
	if !op.plan.HoldFor.IsUnknown() &&
		holdDuration(op.plan.HoldFor) == holdDuration(op.state.HoldFor) {
		op.plan.HoldFor = op.state.HoldFor
	}

	if err := op.identifyCluster(ctx); err != nil {
		return err
	}
	switch unknown := op.connections.UnknownCluster(op.config.Kubernetes); {
	case op.inNewCluster():
		return op.planNewCluster(ctx)
	case op.private.Unread:
	case len(unknown) > 0 && op.config.Kubernetes.IsNull() && op.state.Kubernetes.IsNull():
		op.diags.Append(checksMayBeSkipped(unknown))
	case len(unknown) > 0:
		op.diags.Append(clusterUnknown(unknown))
	case !op.stateIsLive() || op.private.PlannedCredentials:
		return op.planFromRead(ctx)
	case !op.config.Kubernetes.IsNull() && !op.claims.Refreshed():
		return op.planWithoutRefresh(ctx)
	default:
		return op.planFromState(ctx)
	}
	op.setUnreadValues()
	return nil
}

// planFromRead reads the Secret because the refresh could not use the configured connection.
func (op *operation) planFromRead(ctx context.Context) error {
	live, err := op.observe(ctx)
	if err != nil {
		if op.private.WriteOnlyCredentials && !op.private.PlannedCredentials {
			op.diags.Append(ignoredCredentials())
		}
		return err
	}
	// When count indexes shift, the new connection leads to a Secret that another instance deletes.
	if err := op.claims.Register(op.configClaim(claims.Keep, live)); err != nil {
		return err
	}
	return op.planFromLive(ctx, live)
}

// planWithoutRefresh handles a resource's own connection during apply. The connection may have
// been unknown in the first plan and now lead to a new cluster at the old address. Terraform skips
// Update after an empty second plan, so an empty or refused plan is confirmed by a read.
func (op *operation) planWithoutRefresh(ctx context.Context) error {
	trial := *op
	trial.diags = new(diag.Diagnostics)
	refusal := trial.planFromState(ctx)
	if refusal != nil || reflect.DeepEqual(trial.plan, op.state) {
		switch live, err := op.observe(ctx); {
		case err != nil && refusal == nil:
			op.diags.Append(asWarnings(op.explain(err))...) // Update reports the error
			op.setUnreadValues()
			return nil
		case err == nil && (refusal != nil || !op.state.isSameSecret(live)):
			return op.planFromLive(ctx, live)
		}
	}
	op.plan = trial.plan
	op.diags.Append(*trial.diags...)
	return refusal
}

// planFromLive refreshes a copy of the state, which a plan cannot change, and plans from the copy.
func (op *operation) planFromLive(ctx context.Context, live keys.Observation) error {
	refreshed := *op
	if op.private.Imported && (op.state.PrimaryKeyFingerprint.IsNull() ||
		op.state.UID.ValueString() != string(live.UID)) {
		// The import read the provider's cluster, but the resource's own cluster was meant.
		switch accepted := !op.state.PrimaryKeyFingerprint.IsNull(); {
		case live.Primary() == "" && accepted:
			return errImportedKeyMissing
		case live.Primary() == "" && op.state.Origin.ValueString() == originImported:
			return errNothingToImport
		case live.Primary() != "" && !op.state.UID.IsNull():
			op.diags.Append(importedFromOwnCluster(op.subject, live))
		}
		refreshed.state.PrimaryKeyFingerprint = types.StringNull()
	}
	if refreshed.record(live); op.refreshReadOtherConnection() {
		refreshed.private.UsedKey = op.private.UsedKey
	}
	if err := refreshed.planFromState(ctx); err != nil {
		return err
	}
	op.plan = refreshed.plan
	op.hideLiveValues(refreshed.state)
	if op.private.PlannedCredentials != op.private.WriteOnlyCredentials ||
		op.private.UsedKey != "" && live.Primary() != "" {
		// Only private state is out of date, and Terraform saves private state only with an update.
		op.plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	}
	return nil
}

// planFromState decides from the state, and marks unknown exactly what the write can change.
func (op *operation) planFromState(ctx context.Context) error {
	input := op.input()
	if op.config.AllowReplacingKey.IsUnknown() {
		input.Settings.AllowReplacing = input.Prior.Accepted // apply checks the consent
	}
	c, err := op.decide(ctx, op.state.observation(op.private.Obstacles), input)
	ifRotated := c
	if compareTriggers(op.plan, op.state) == triggerUnknown {
		// With an unknown trigger, the plan refuses only what apply would refuse either way.
		if input.Settings.Rotate = true; op.plan.stagesRotation(op.state, input.Prior.Accepted) {
			input.Settings.Promote = input.Prior.Accepted
		}
		var refusal error
		if ifRotated, refusal = op.decide(ctx, c.live, input); err == nil || refusal == nil {
			op.warnOfPossibleRefusal(cmp.Or(err, refusal))
			err = nil
		}
	}
	if err == nil && len(op.unknownInputs(c)) == 0 { // otherwise apply may find an undo, or no change
		err = op.checkAgents(ctx, primaryChange{c.action, c.live.Primary(), first(c.after())})
	}
	if err != nil {
		return err
	}
	op.setPlannedValues(c)
	if op.createsOrAdopts(c) {
		op.warnOfTarget(&c)
	}
	op.warnOfChange(c)
	if c.action != keys.Accept && c.action != keys.Adopt || op.config.PromoteKey.IsUnknown() {
		op.markUndecidedUnknown(ifRotated)
	}
	if op.mayChangeCluster() && op.plan.PrimaryKeyFingerprint.IsUnknown() {
		op.plan.markLiveUnknown() // the rotation's trigger may be a rebuild of the cluster
	}
	if c.action != keys.Provide {
		return nil
	}
	claim := op.stateClaim(claims.Keep) // an import of an empty Secret may rename another instance
	claim.Source = claims.Generate
	return op.claims.Register(claim)
}

// identityChange returns the known change of namespace or name, or nil.
func (op *operation) identityChange() *lifecycle.ChangedError {
	switch namespace, name := op.state.where(); {
	case op.subject.namespace != namespace:
		return &lifecycle.ChangedError{Argument: "namespace", From: namespace, To: op.subject.namespace}
	case op.subject.name != name:
		return &lifecycle.ChangedError{Argument: "name", From: name, To: op.subject.name}
	}
	return nil
}

// planReplacement plans the destroy half. Terraform then plans the create with a null state.
func (op *operation) planReplacement() error {
	op.private.PlannedLocation = op.plan.location()
	err := op.steps().PlanReplacement(op.stateClaim(claims.Forget), op.identityChange(),
		op.plan.DeletionPolicy)
	if err == nil {
		err = op.planDestroy()
		op.diags.Append(keyNotCopied(op.plan, op.state))
		op.warnOfTarget(nil) // Terraform drops the warnings of the create's plan
	}
	return err
}

// planDestroy warns of what the destroy leaves behind, or refuses a deletion that would fail.
func (op *operation) planDestroy() error {
	claim := op.stateClaim(claims.Forget)
	op.claims.RecordPrior(claim.IDs, op.asPrior())
	switch err := op.steps().PlanDestroy(claim); {
	case err != nil:
		return err
	case len(op.claims.Applied(claim)) > 0:
		return op.checkSuccessors(claim)
	case !deletes(op.state):
	case op.private.WriteOnlyCredentials:
		return errNoCredentialsToDelete
	case op.connections.HasUnusableSettings(op.state.Kubernetes), op.private.FailedRefresh != "":
		return errNoConnectionToDelete
	case op.state.livePrimary() != claim.Accepted:
		return errKeyNotAccepted
	}
	op.diags.Append(destroyWarning(op.state, op.connections.Target(op.state.Kubernetes)))
	return nil
}
