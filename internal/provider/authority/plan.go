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
	resolved := op.resolveConfig(ctx, op.assumedPlan, model{})
	claim := newClaim(op.assumedPlan, resolved.storeID, claims.IntentCreate)
	claim.ObjectUnknown = resolved.locationUnknown
	op.isCreateOfReplacement = op.private.PlannedLocationText != ""
	if op.isCreateOfReplacement && op.plan.StateDir.IsUnknown() && !op.claims.AnyInstanceRefreshed() {
		return lifecycle.ErrReplacementNeedsRefresh
	}
	location := op.config.locationText()
	if err := op.sharedSteps().RegisterCreate(claim, location, op.plan.DeletionPolicy); err != nil {
		return err
	}

	predecessor := op.findPredecessor()
	resolved.acceptedFingerprint = predecessor.AcceptedFingerprint
	resolved.decisionSettings.Used = predecessor.SpentConsents
	op.private.Consents.Ledger = op.private.Consents.With(predecessor.SpentConsents)
	op.plan.TagsAll = op.plannedTags(resolved)
	old := predecessor.ResourceData.model
	if !old.Store.IsNull() { // the delete of a tainted instance receives only this private state
		op.saveSettingsRecord(predecessor.ResourceData.settings)
	}
	switch oldID := resolveStoreID(ctx, op.connections, old.store()); {
	case resolved.isInOtherAccount(oldID, old.store()):
		return refusalError{accountChangedDiagnostic(oldID, resolved.storeID)}
	case old.destroyDeletesPublished() && old.storeHoldsUnacceptedAuthority() &&
		!op.private.Replacement.MayManageObject(oldID.objectIDs()):
		return refusalError{deleteUnacceptedAuthorityDiagnostic(old)}
	case resolved.locationUnknown && resolved.decisionSettings.UsedUp() != "":
		return refusalError{spentConsentDiagnostic(resolved.decisionSettings.UsedUp())}
	case resolved.locationUnknown:
		op.deferDecisionToApply(resolved)
		return op.planCreateAtUnknownLocation(ctx, resolved, claim, predecessor)
	}

	if err := op.checkTags(ctx, resolved); err != nil {
		return err
	}
	op.plan.ID = op.plan.id()
	err := op.decideAndPlan(ctx, resolved, nil)
	if accepted := op.destroyedPredecessorFingerprint(); err != nil && accepted != "" {
		// Only Create can keep the accepted authority in state, so the refusal is left to Create.
		op.plan.copyPredecessorValues(op.findPredecessor().ResourceData.model, accepted)
		return nil
	}
	return err
}

// planCreateAtUnknownLocation plans the replaced instance's fingerprint where possible. Terraform
// requires apply to return the planned value, so apply cannot adopt an authority that appeared
// after the plan.
func (op *operation) planCreateAtUnknownLocation(
	ctx context.Context, resolved resolvedConfig, claim claims.Claim, predecessor predecessorRecord,
) error {
	claim.SecretOrDeployment = cmp.Or(claim.SecretOrDeployment,
		predecessor.ResourceData.model.Deployment.ValueString())
	accepted, held := predecessor.AcceptedFingerprint, wireshare.Side{State: wireshare.NoHost}
	for _, other := range op.claims.PlannedChanges(claim) {
		if other.IsDestroy() {
			accepted = cmp.Or(other.AcceptedFingerprint, accepted)
		}
	}
	if claim.SecretOrDeployment != "" {
		var err error
		held, err = wireshare.ObserveLocal(ctx, resolved.stateDir, claim.SecretOrDeployment)
		if err != nil {
			return err
		}
	}
	mayReplace := op.plan.AllowReplacingLocal.IsUnknown() ||
		resolved.decisionSettings.AllowReplacingLocal != ""
	switch {
	case held.State == wireshare.Unreadable, cmp.Or(held.Info.Fingerprint, accepted) != accepted:
	case accepted != "" && !op.plan.StateDir.IsUnknown() && !mayReplace:
		op.plan.Fingerprint = types.StringValue(accepted)
	case accepted == "" &&
		(resolved.decisionSettings.MintIfAbsent || op.plan.MintIfAbsent.IsUnknown()):
		claim.KeySource = claims.KeyMayBeNew
		return op.claims.Register(claim)
	}
	return nil
}

// planUpdate plans an instance that stays in state, normally from the observation of the refresh.
func (op *operation) planUpdate(ctx context.Context) error {
	op.private.PlannedLocationText = op.config.locationText()
	op.claims.RecordPredecessor(op.state.predecessorLookupKeys(), op.asPredecessor())
	op.plan.copyComputed(op.state)
	op.plan.TagsAll = op.state.TagsAll
	unknown := op.normalizePlan(ctx)
	resolved := op.resolveConfig(ctx, op.assumedPlan, op.state)
	op.warnOfUnknownArguments(resolved, unknown)
	if err := op.checkStoreChange(ctx, resolved); err != nil {
		return err
	}
	if op.private.DeletionScheduled && !resolved.storeChanged && op.plan.destroyDeletesPublished() {
		// A destroy begins with this plan, so the plan must pass. An update fails instead.
		op.plan.PublishedAt = types.StringUnknown()
		op.diags.Append(deletionPendingWarning(op.state))
		return nil
	}
	claim := op.claimFromState(ctx, claims.IntentKeep)
	claim.ObjectIDs = resolved.storeID.objectIDs()
	if resolved.storeChanged {
		claim.InstanceIDIfDestroyDeletes = ""
	}
	if err := op.claims.Register(claim); err != nil {
		return err
	}

	if resolved.stateDirAddedOrRemoved || op.state.ID.IsNull() {
		op.plan.ID = op.assumedPlan.id()
	}
	switch {
	case resolved.locationUnknown,
		op.private.RefreshStatus == lifecycle.ConnectionUnknown && !resolved.storeChanged:
		op.deferDecisionToApply(resolved)
	case op.private.Observation == nil && !op.state.isUnappliedMove():
		return refusalError{neverRefreshedDiagnostic(op.assumedPlan)}
	default:
		if err := op.decideAndPlan(ctx, resolved, op.private.Observation); err != nil {
			return err
		}
	}
	if slices.Contains(unknown, "store") {
		op.plan.markPublishedUnknown() // apply may find a new store and publish there
		op.plan.Outcome, op.plan.ReplacedFingerprint = types.StringUnknown(), types.StringUnknown()
		op.warnOfUnspentConsents(resolved)
	}
	op.planStoreSettings(ctx, resolved)
	if op.plansNoChange() {
		return nil
	}
	return cmp.Or(op.checkHostLockable(), op.checkTags(ctx, resolved))
}

// normalizePlan sets the optional computed arguments and op.assumedPlan, and names the
// unknown arguments.
func (op *operation) normalizePlan(ctx context.Context) (unknown []string) {
	op.plan.suppressEquivalentDiffs(ctx, op.connections, op.config, op.state)
	op.assumedPlan, unknown = op.plan.withAssumedLocation(op.state)
	return unknown
}

// checkStoreChange refuses a change of store that the configuration does not show.
func (op *operation) checkStoreChange(ctx context.Context, resolved resolvedConfig) error {
	applied := op.state.store()
	switch oldID := resolveStoreID(ctx, op.connections, applied); {
	case op.private.RefreshStatus == lifecycle.Refreshed && !op.state.isUnappliedMove() &&
		len(unknownAWSSettings(op.connections, applied)) > 0:
		return refusalError{
			unknownSettingsNeedRefreshDiagnostic(op.assumedPlan,
				unknownAWSSettings(op.connections, applied))}
	case !resolved.storeChanged:
	case op.private.RefreshStatus == lifecycle.ConnectionUnknown &&
		op.plan.store().hasSameLocationText(applied):
		return &lifecycle.LocationChangedError{
			Argument: "store", From: oldID.String(), To: resolved.storeID.String(),
		}
	case resolved.isInOtherAccount(oldID, applied):
		return refusalError{accountChangedDiagnostic(oldID, resolved.storeID)}
	default:
		op.diags.Append(storeChangedWarning(oldID, resolved.storeID))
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
	state.appliedAWSScope = op.plan.appliedAWSScope
	state.previousAuthorityAtApply = op.plan.previousAuthorityAtApply
	return reflect.DeepEqual(op.plan, state)
}

// deferDecisionToApply leaves every check to apply.
func (op *operation) deferDecisionToApply(resolved resolvedConfig) {
	op.plan.markComputedUnknown()
	if resolved.isCreate || op.private.RefreshStatus == lifecycle.Refreshed {
		op.diags.Append(unknownAWSSettingsWarning(unknownAWSSettings(op.connections, resolved.store))...)
	}
	op.warnOfUnspentConsents(resolved)
}

// decideAndPlan observes, consults the decision table, checks for conflicts and sets the planned
// values.
func (op *operation) decideAndPlan(
	ctx context.Context, resolved resolvedConfig, refreshed *wireshare.Observation,
) error {
	if err := checkStoreOutsideStateDir(resolved.stateDir, resolved.store); err != nil {
		return err
	}
	if err := op.checkMetadataOnlySuffices(resolved); err != nil {
		return err
	}
	store := op.openPlannedStore(ctx, resolved)
	defer op.warnOfAutomaticRotation(store)
	observed, err := resolved.observe(ctx, store, refreshed)
	if err != nil {
		return err
	}
	candidates, undecided := resolved.possibleDecisions(&op.plan, observed,
		func(d wireshare.Decision) error {
			if checker, ok := store.(publishChecker); ok && writesStore(d) {
				return checker.CheckPublish(ctx, observed.Local.DocumentSize)
			}
			return nil
		})
	op.logDecision(ctx, connection.InPlan, resolved, observed, candidates[0].decision,
		candidates[0].err)
	decisions := allowedDecisions(candidates)
	if source, found := op.findResourceSupplyingAuthority(resolved, candidates); found {
		op.plan.markComputedUnknown()
		if len(decisions) > 0 {
			op.plan.Fingerprint = types.StringValue(source.PlannedFingerprint)
		}
		op.diags.Append(adoptsFromOtherResourceWarning(op.assumedPlan, source.PlannedFingerprint))
		return nil
	}
	op.addDecisionWarnings(ctx, resolved, store, observed, candidates, undecided)
	if len(decisions) == 0 {
		return candidates[0].err
	}
	claim := op.claimFromDecision(resolved, observed, decisions[0])
	if err := op.claims.Register(claim); err != nil {
		return err
	}

	op.plan.setComputedFromDecisions(resolved, observed, decisions)
	if len(undecided) > 0 {
		op.plan.Outcome = types.StringUnknown()
		op.diags.Append(decisionDeferredWarning(op.assumedPlan, undecided, candidates))
	}
	op.private.Observation = &observed
	if resolved.isCreate {
		op.private.ReplacementDecision = replacementDecision{
			Deployment:      resolved.deployment,
			Fingerprint:     claim.PlannedFingerprint,
			ReplaceableKeys: claim.ReplaceableKeys,
			FromHost:        claim.KeySource == claims.KeyFromHost,
			Spends:          decisions[0].Spends,
		}
	}
	return nil
}

// findResourceSupplyingAuthority returns a resource that will bring an authority to a new instance
// that found none. The instance needs depends_on, so that Terraform plans and applies that resource
// first.
func (op *operation) findResourceSupplyingAuthority(
	resolved resolvedConfig, candidates []possibleDecision,
) (source claims.Claim, found bool) {
	mayMint := anyMints(candidates)
	if !resolved.isCreate || !mayMint && !errors.Is(candidates[0].err, wireshare.ErrNothingToAdopt) {
		return source, false
	}
	claim := newClaim(op.assumedPlan, resolved.storeID, claims.IntentCreate)
	for _, other := range op.claims.PlannedChanges(claim) {
		if other.KeySource != 0 && other.PlannedFingerprint != "" && other.SharesStoreOrHost(&claim) ||
			other.KeySource == claims.KeyIsNew && !mayMint && other.ObjectIDs.Overlap(claim.ObjectIDs) {
			return other, true
		}
	}
	return source, false
}

// deploymentOrStateDirChange returns the known change of deployment or state directory, or nil.
func (op *operation) deploymentOrStateDirChange() *lifecycle.LocationChangedError {
	argument, from, to := "deployment", op.state.Deployment, op.plan.Deployment
	if !changeRequiresReplace(from, to) {
		argument, from, to = "state_dir", op.state.StateDir, op.plan.StateDir
	}
	if !changeRequiresReplace(from, to) {
		return nil
	}
	return &lifecycle.LocationChangedError{
		Argument: argument, From: from.ValueString(), To: to.ValueString(),
	}
}

// planDestroy warns of what the destroy leaves behind, or refuses a deletion that would fail.
func (op *operation) planDestroy(ctx context.Context, claim claims.Claim) error {
	switch destroy, err := op.registerDestroy(ctx, claim); {
	case err != nil:
		return err
	case destroy != nil:
		op.diags.Append(destroyWarning(*destroy))
	}
	return nil
}

// registerDestroy returns what the destroy does, or nil if a successor is already applied.
func (op *operation) registerDestroy(
	ctx context.Context, claim claims.Claim,
) (*plannedDestroy, error) {
	switch err, applied := op.sharedSteps().RegisterDestroy(claim), op.claims.AppliedChanges(claim); {
	case err != nil:
		return nil, err
	case len(applied) > 0:
		if slices.ContainsFunc(applied, func(next claims.Claim) bool { // create_before_destroy
			return next.Intent == claims.IntentCreate && next.StateDir == claim.StateDir &&
				next.PlannedFingerprint == claim.AcceptedFingerprint
		}) {
			op.diags.Append(replacementKeepsAuthorityWarning(claim.SecretOrDeployment,
				claim.AcceptedFingerprint))
		}
		return nil, nil
	case op.state.destroyDeletesPublished() && op.state.storeHoldsUnacceptedAuthority():
		return nil, refusalError{deleteUnacceptedAuthorityDiagnostic(op.state)}
	}
	id := op.state.storeID() // a destroy that deletes nothing must send no request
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
	// The state can predate the loss of the host's keys: a destroy may skip the refresh, and a
	// refresh that finds damage keeps the last values. This read only words a warning, so its error
	// fails nothing.
	host, err := wireshare.ObserveLocal(ctx, op.state.expandedStateDir(),
		op.state.Deployment.ValueString())
	if err != nil {
		host = wireshare.UnreadableSide(err)
	}
	return &plannedDestroy{op.state, id, host}, nil
}
