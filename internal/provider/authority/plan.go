package authority

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// planCreate plans a new instance from what the host and the store hold now.
func (op *operation) planCreate(ctx context.Context) error {
	if unknown := op.normalizePlan(ctx); len(unknown) > 0 {
		op.diags.Append(lifecycle.ChecksDeferredWarning(unknown...))
	}
	target := op.resolveTarget(ctx, op.planWithKnownLocation, model{})
	claim := newClaim(op.planWithKnownLocation, target.storeID, claims.Create)
	claim.ObjectUnknown = target.unknownUntilApply
	op.isCreateOfReplacement = op.private.PlannedLocationKey != ""
	if op.isCreateOfReplacement && op.plan.StateDir.IsUnknown() && !op.claims.AnyInstanceRefreshed() {
		return lifecycle.ErrReplacementNeedsRefresh
	}
	locationKey := op.config.locationKey()
	if err := op.sharedSteps().PlanCreate(claim, locationKey, op.plan.DeletionPolicy); err != nil {
		return err
	}

	predecessor := op.findPredecessor()
	target.acceptedFingerprint = predecessor.AcceptedFingerprint
	target.decisionSettings.Used = predecessor.SpentConsents
	op.private.Consents.Ledger = op.private.Consents.With(predecessor.SpentConsents)
	op.plan.TagsAll = op.plannedTags(target)
	old := predecessor.State.model
	if !old.Store.IsNull() { // the delete of a tainted instance receives only this private state
		op.saveSettings(predecessor.State.settings)
	}
	switch oldID := resolveStoreID(ctx, op.connections, old.store()); {
	case target.isInOtherAccount(oldID, old.store()):
		return refusalError{accountChangedError(oldID, target.storeID)}
	case old.destroyDeletesPublished() && old.storeHoldsUnacceptedAuthority() &&
		!op.private.Replacement.MayManageObject(oldID.objectIDs()):
		return refusalError{unacceptedDeletionError(old)}
	case target.unknownUntilApply && target.decisionSettings.UsedUp() != "":
		return refusalError{spentConsentError(target.decisionSettings.UsedUp())}
	case target.unknownUntilApply:
		op.deferDecisionToApply(target)
		return op.planUnknownCreate(ctx, target, claim, predecessor)
	}

	if err := op.checkTags(ctx, target); err != nil {
		return err
	}
	op.plan.ID = op.plan.id()
	err := op.decideAndPlan(ctx, target, nil)
	if accepted := op.destroyedPredecessorFingerprint(); err != nil && accepted != "" {
		// Only Create can keep the accepted authority in state, so the refusal is left to Create.
		op.plan.copyPredecessorValues(op.findPredecessor().State.model, accepted)
		return nil
	}
	return err
}

// planUnknownCreate plans the replaced instance's fingerprint where possible. Terraform requires
// apply to return the planned value, so apply cannot adopt an authority that appeared after the
// plan.
func (op *operation) planUnknownCreate(
	ctx context.Context, target resolvedTarget, claim claims.Claim, predecessor predecessorRecord,
) error {
	claim.Name = cmp.Or(claim.Name, predecessor.State.model.Deployment.ValueString())
	accepted, held := predecessor.AcceptedFingerprint, wireshare.Side{State: wireshare.NoHost}
	for _, other := range op.claims.PlannedChanges(claim) {
		if other.LeavesState() {
			accepted = cmp.Or(other.AcceptedFingerprint, accepted)
		}
	}
	if claim.Name != "" {
		var err error
		if held, err = wireshare.ObserveLocal(ctx, target.stateDir, claim.Name); err != nil {
			return err
		}
	}
	mayReplace := op.plan.AllowReplacingLocal.IsUnknown() ||
		target.decisionSettings.AllowReplacingLocal != ""
	switch {
	case held.State == wireshare.Unreadable, cmp.Or(held.Info.Fingerprint, accepted) != accepted:
	case accepted != "" && !op.plan.StateDir.IsUnknown() && !mayReplace:
		op.plan.Fingerprint = types.StringValue(accepted)
	case accepted == "" && (target.decisionSettings.MintIfAbsent || op.plan.MintIfAbsent.IsUnknown()):
		claim.KeySource = claims.MayGenerate
		return op.claims.Register(claim)
	}
	return nil
}

// planUpdate plans an instance that stays in state, normally from the observation of the refresh.
func (op *operation) planUpdate(ctx context.Context) error {
	op.private.PlannedLocationKey = op.config.locationKey()
	op.claims.RecordPredecessor(op.state.predecessorLookupKeys(), op.recordForReplacement())
	op.plan.copyComputed(op.state)
	op.plan.TagsAll = op.state.TagsAll
	unknown := op.normalizePlan(ctx)
	target := op.resolveTarget(ctx, op.planWithKnownLocation, op.state)
	op.warnOfUnknownArguments(target, unknown)
	if err := op.checkStoreChange(ctx, target); err != nil {
		return err
	}
	if op.private.DeletionScheduled && !target.storeChanged && op.plan.destroyDeletesPublished() {
		// A destroy begins with this plan, so the plan must pass. An update fails instead.
		op.plan.PublishedAt = types.StringUnknown()
		op.diags.Append(deletionPendingWarning(op.state))
		return nil
	}
	claim := op.claimFromState(ctx, claims.Keep)
	claim.IDs = target.storeID.objectIDs()
	if target.storeChanged {
		claim.DeletingInstanceID = ""
	}
	if err := op.claims.Register(claim); err != nil {
		return err
	}

	if target.stateDirAddedOrRemoved || op.state.ID.IsNull() {
		op.plan.ID = op.planWithKnownLocation.id()
	}
	switch {
	case target.unknownUntilApply,
		op.private.RefreshStatus == lifecycle.ConnectionUnknown && !target.storeChanged:
		op.deferDecisionToApply(target)
	case op.private.Observation == nil && !op.state.isUnappliedMove():
		return refusalError{neverRefreshedError(op.planWithKnownLocation)}
	default:
		if err := op.decideAndPlan(ctx, target, op.private.Observation); err != nil {
			return err
		}
	}
	if slices.Contains(unknown, "store") {
		op.plan.markPublishedUnknown() // apply may find a new store and publish there
		op.plan.Outcome, op.plan.ReplacedFingerprint = types.StringUnknown(), types.StringUnknown()
		op.warnOfUnspentConsents(target)
	}
	op.planStoreSettings(ctx, target)
	if op.plansNoChange() {
		return nil
	}
	return cmp.Or(op.checkHostLockable(), op.checkTags(ctx, target))
}

// normalizePlan sets the optional computed arguments and op.planWithKnownLocation, and names the
// unknown arguments.
func (op *operation) normalizePlan(ctx context.Context) (unknown []string) {
	op.plan.suppressEquivalentDiffs(ctx, op.connections, op.config, op.state)
	op.planWithKnownLocation, unknown = op.plan.withKnownLocation(op.state)
	return unknown
}

// checkStoreChange refuses a change of store that the configuration does not show.
func (op *operation) checkStoreChange(ctx context.Context, target resolvedTarget) error {
	applied := op.state.store()
	switch oldID := resolveStoreID(ctx, op.connections, applied); {
	case op.private.RefreshStatus == lifecycle.Refreshed && !op.state.isUnappliedMove() &&
		len(unknownProviderSettings(op.connections, applied)) > 0:
		return refusalError{
			unknownSettingsNeedRefreshError(op.planWithKnownLocation,
				unknownProviderSettings(op.connections, applied))}
	case !target.storeChanged:
	case op.private.RefreshStatus == lifecycle.ConnectionUnknown &&
		op.plan.store().hasSameLocationText(applied):
		return &lifecycle.ObjectChangedError{
			Argument: "store", From: oldID.String(), To: target.storeID.String(),
		}
	case target.isInOtherAccount(oldID, applied):
		return refusalError{accountChangedError(oldID, target.storeID)}
	default:
		op.diags.Append(storeChangedWarning(oldID, target.storeID))
	}
	return nil
}

// checkHostLockable refuses an update of a host that cannot be locked. Every update takes the lock.
func (op *operation) checkHostLockable() error {
	observed := op.private.Observation
	if observed == nil || observed.Local.Unlockable == "" {
		return nil
	}
	return &wireshare.Refusal{Err: wirecert.ErrLock, Detail: observed.Local.Unlockable,
		Local: observed.Local.Info.Fingerprint, Published: observed.Published.Info.Fingerprint}
}

func (op *operation) plansNoChange() bool {
	state := op.state
	state.appliedScope = op.plan.appliedScope
	state.previousAuthorityAtApply = op.plan.previousAuthorityAtApply
	return reflect.DeepEqual(op.plan, state)
}

// deferDecisionToApply leaves every check to apply.
func (op *operation) deferDecisionToApply(target resolvedTarget) {
	op.plan.markComputedUnknown()
	if target.isCreate || op.private.RefreshStatus == lifecycle.Refreshed {
		op.diags.Append(checksDeferredWarning(unknownProviderSettings(op.connections, target.store))...)
	}
	op.warnOfUnspentConsents(target)
}

// decideAndPlan observes, consults the decision table, checks for conflicts and sets the planned
// values.
func (op *operation) decideAndPlan(
	ctx context.Context, target resolvedTarget, refreshed *wireshare.Observation,
) error {
	if err := checkStoreOutsideStateDir(target.stateDir, target.store); err != nil {
		return err
	}
	if err := op.checkMetadataOnly(target); err != nil {
		return err
	}
	store := op.openPlannedStore(ctx, target)
	defer op.warnOfAutomaticRotation(store)
	observed, err := target.observe(ctx, store, refreshed)
	if err != nil {
		return err
	}
	candidates, undecided := target.possibleDecisions(&op.plan, observed,
		func(d wireshare.Decision) error {
			if checker, ok := store.(publishChecker); ok && writesStore(d) {
				return checker.CheckPublish(ctx, observed.Local.DocumentSize)
			}
			return nil
		})
	op.logDecision(ctx, connection.InPlan, target, observed, candidates[0].decision, candidates[0].err)
	decisions := allowedDecisions(candidates)
	if source, found := op.findResourceSupplyingAuthority(target, candidates); found {
		op.plan.markComputedUnknown()
		if len(decisions) > 0 {
			op.plan.Fingerprint = types.StringValue(source.PlannedFingerprint)
		}
		op.diags.Append(adoptsFromOtherResourceWarning(op.planWithKnownLocation,
			source.PlannedFingerprint))
		return nil
	}
	op.warnOfDecision(ctx, target, store, observed, candidates, undecided)
	if len(decisions) == 0 {
		return candidates[0].err
	}
	claim := op.claimFromDecision(target, observed, decisions[0])
	if err := op.claims.Register(claim); err != nil {
		return err
	}

	op.plan.setPlannedValues(target, observed, decisions)
	if len(undecided) > 0 {
		op.plan.Outcome = types.StringUnknown()
		op.diags.Append(decisionDeferredWarning(op.planWithKnownLocation, undecided, candidates))
	}
	op.private.Observation = &observed
	if target.isCreate {
		op.private.ReplacementDecision = replacementDecision{
			Deployment:      target.deployment,
			Fingerprint:     claim.PlannedFingerprint,
			ReplaceableKeys: claim.ReplaceableKeys,
			FromHost:        claim.KeySource == claims.FromHost,
			Spends:          decisions[0].Spends,
		}
	}
	return nil
}

// findResourceSupplyingAuthority returns a resource that will bring an authority to a new instance
// that found none. The instance needs depends_on, so that Terraform plans and applies that resource
// first.
func (op *operation) findResourceSupplyingAuthority(
	target resolvedTarget, candidates []possibleDecision,
) (source claims.Claim, found bool) {
	mayMint := anyMints(candidates)
	if !target.isCreate || !mayMint && !errors.Is(candidates[0].err, wireshare.ErrNothingToAdopt) {
		return source, false
	}
	claim := newClaim(op.planWithKnownLocation, target.storeID, claims.Create)
	for _, other := range op.claims.PlannedChanges(claim) {
		if other.KeySource != 0 && other.PlannedFingerprint != "" && other.SharesStoreOrHost(&claim) ||
			other.KeySource == claims.Generate && !mayMint && other.IDs.Overlap(claim.IDs) {
			return other, true
		}
	}
	return source, false
}

// deploymentOrStateDirChange returns the known change of deployment or state directory, or nil.
func (op *operation) deploymentOrStateDirChange() *lifecycle.ObjectChangedError {
	argument, from, to := "deployment", op.state.Deployment, op.plan.Deployment
	if !changeRequiresReplace(from, to) {
		argument, from, to = "state_dir", op.state.StateDir, op.plan.StateDir
	}
	if !changeRequiresReplace(from, to) {
		return nil
	}
	return &lifecycle.ObjectChangedError{
		Argument: argument, From: from.ValueString(), To: to.ValueString(),
	}
}

// planDestroy warns of what the destroy leaves behind, or refuses a deletion that would fail.
func (op *operation) planDestroy(ctx context.Context, claim claims.Claim) error {
	switch destroy, err := op.checkDestroy(ctx, claim); {
	case err != nil:
		return err
	case destroy != nil:
		op.diags.Append(destroyWarning(destroy.state, destroy.storeID))
	}
	return nil
}

// checkDestroy returns what the destroy does, or nil if a successor is already applied.
func (op *operation) checkDestroy(
	ctx context.Context, claim claims.Claim,
) (*plannedDestroy, error) {
	switch err, applied := op.sharedSteps().PlanDestroy(claim), op.claims.AppliedChanges(claim); {
	case err != nil:
		return nil, err
	case len(applied) > 0:
		if slices.ContainsFunc(applied, func(next claims.Claim) bool { // create_before_destroy
			return next.Intent == claims.Create && next.StateDir == claim.StateDir &&
				next.PlannedFingerprint == claim.AcceptedFingerprint
		}) {
			op.diags.Append(replacementKeepsAuthorityWarning(claim.Name, claim.AcceptedFingerprint))
		}
		return nil, nil
	case op.state.destroyDeletesPublished() && op.state.storeHoldsUnacceptedAuthority():
		return nil, refusalError{unacceptedDeletionError(op.state)}
	}
	var id storeID // a destroy that deletes nothing must send no request
	if op.state.destroyDeletesPublished() {
		id = resolveStoreID(ctx, op.connections, op.state.store())
		opened := openStoreIgnoringMetadataOnly(ctx, op.connections, op.storeInState(),
			op.state.expandedStateDir())
		if store, ok := opened.(replicatedStore); ok {
			if err := store.CheckReplication(ctx); err != nil {
				return nil, &deleteError{error: err}
			}
		}
	}
	return &plannedDestroy{op.state, id}, nil
}
