package memberlist

import (
	"cmp"
	"context"
	"errors"
	"reflect"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// planResult is a plan with the decision behind it. After an error, only the warnings count.
type planResult struct {
	plan     model
	decision keyDecision
	warnings diag.Diagnostics
}

// decideKeyAction consults the decision table and logs the result.
func (r *secretResource) decideKeyAction(
	ctx context.Context, inst instance, live keys.Observation, input keys.Input,
) (keyDecision, error) {
	supplied := suppliedKeysOf(inst.config)
	action, err := supplied.decide(live, input)
	decision := keyDecision{action, live, input, supplied}
	r.logDecision(ctx, connection.InPlan, inst, decision, err)
	return decision, err
}

func (r *secretResource) logDecision(
	ctx context.Context, step string, inst instance, decision keyDecision, err error,
) {
	namespace, name := inst.namespaceAndName()
	r.connections.Decided(ctx, step, "Secret "+namespace+"/"+name, decision.action.String(), err,
		map[string]string{
			"accepted": decision.input.Prior.Accepted,
			"found":    strings.Join(decision.live.Fingerprints, " "),
			"planned":  decision.input.Reviewed.Primary,
			"uid":      string(decision.live.UID),
			"cluster":  inst.clusterDescription,
		})
}

// refreshErrorIfSameConnection returns the error of this run's refresh, unless the configuration
// has a connection to try instead. Write-only credentials count as such a connection. They must be
// new, because no refresh runs after an apply that used write-only credentials.
func (op *operation) refreshErrorIfSameConnection() error {
	if op.refreshStatus() != lifecycle.ConnectionFailed || op.connections == nil ||
		!op.plan.Kubernetes.Equal(op.state.Kubernetes) || op.config.hasWriteOnlyCredentials() {
		return nil
	}
	return op.connections.FailedRefreshes.Lookup(op.private.RefreshFailureID)
}

// planUpdate plans an instance that stays, normally from the refreshed state alone, so that a
// saved plan applies as it was reviewed.
func (op *operation) planUpdate(ctx context.Context) (err error) {
	op.instance = op.beforeUpdatePlan()
	op.lastRead = op.claims.Predecessor(objectIDFromUID(op.state.uid())).ResourceData.lastRead
	claim := op.claimFromState(claims.IntentKeep)
	op.claims.RecordPredecessor(claim.ObjectIDs, op.asPredecessor())
	if err := op.claims.Register(claim); err != nil {
		return err
	}
	// The plan assumes that an unknown name equals the name in state. Update fails if the name
	// turns out to be different.
	if named, unknown := op.plan.withAssumedName(op.state); len(unknown) > 0 {
		op.diags.Append(lifecycle.AssumedLocationWarning(claim.DisplayName, unknown...))
		proposed := op.plan
		defer func() { op.plan.Namespace, op.plan.Name = proposed.Namespace, proposed.Name }()
		op.plan = named
	}
	if !op.plan.HoldFor.IsUnknown() &&
		parseHoldFor(op.plan.HoldFor) == parseHoldFor(op.state.HoldFor) {
		op.plan.HoldFor = op.state.HoldFor
	}
	if err := op.readClusterUID(ctx); err != nil {
		return err
	}

	var result planResult
	unknown := op.connections.UnknownCluster(op.config.Kubernetes)
	switch {
	case op.inNewCluster():
		result, err = op.planInNewCluster(ctx)
	case op.refreshStatus() == lifecycle.ConnectionUnknown, len(unknown) > 0:
		result = op.planDeferringReadToApply(unknown)
	case op.refreshStatus() != lifecycle.Refreshed, op.private.PlanHadCredentials:
		result, err = op.readAndPlan(ctx)
	case !op.config.Kubernetes.IsNull() && !op.claims.AnyInstanceRefreshed():
		result, err = op.planFromUnrefreshedState(ctx)
	default:
		result, err = op.planFromState(ctx, op.instance)
	}
	op.diags.Append(result.warnings...)
	if err != nil {
		return err
	}
	op.plan = result.plan
	if result.decision.action == keys.Provide {
		claim.KeySource = claims.KeyIsNew // the import may be a renamed resource whose key is lost
		return op.claims.Register(claim)
	}
	return nil
}

// readAndPlan reads the Secret because the refresh could not use the configured connection.
func (op *operation) readAndPlan(ctx context.Context) (result planResult, err error) {
	live, err := op.readSecret(ctx)
	if err != nil {
		if op.refreshStatus() == lifecycle.WriteOnlyCredentials && !op.private.PlanHadCredentials {
			result.warnings.Append(missingCredentialsWarning())
		}
		return result, err
	}
	// When count indexes shift, the new connection leads to a Secret that another instance deletes.
	if err := op.claims.Register(op.claimFromConfig(claims.IntentKeep, live)); err != nil {
		return result, err
	}
	return op.planFromObservation(ctx, op.instance, live)
}

// planFromUnrefreshedState handles a resource's own connection during apply. The connection may
// have been unknown in the first plan and now lead to a new cluster at the old address. Terraform
// skips Update after an empty second plan, so an empty or refused plan is confirmed by a read.
func (op *operation) planFromUnrefreshedState(ctx context.Context) (planResult, error) {
	result, refused := op.planFromState(ctx, op.instance)
	if refused == nil && !reflect.DeepEqual(result.plan, op.state) {
		return result, nil
	}
	switch live, err := op.readSecret(ctx); {
	case err != nil && refused == nil:
		result = op.planDeferringReadToApply(nil)
		// Update reports the error.
		result.warnings = append(asWarnings(op.errorDiagnostics(err)), result.warnings...)
	case err == nil && (refused != nil || live.Primary() == "" || live.UID != op.state.uid()):
		return op.planFromObservation(ctx, op.instance, live)
	}
	return result, refused
}

// planFromObservation plans from the state that a refresh would have left, without storing that
// state.
func (r *secretResource) planFromObservation(
	ctx context.Context, inst instance, live keys.Observation,
) (planResult, error) {
	var warnings diag.Diagnostics
	refreshed, accepted := inst, inst.state.acceptedFingerprint() != ""
	if inst.private.UnappliedImport && (!accepted || inst.state.uid() != live.UID) {
		// The import read the provider's cluster, but the resource's own cluster was meant.
		switch {
		case live.Primary() == "" && accepted:
			return planResult{}, refusalWithObservation(live, importedKeyLost)
		case live.Primary() == "" && inst.state.Origin.ValueString() == originImported:
			return planResult{}, refusalWithObservation(live, importedSecretIsEmpty)
		case live.Primary() != "" && !inst.state.UID.IsNull():
			warnings.Append(importUsesResourceClusterWarning(inst.messageContext(), live))
		}
		refreshed.state.PrimaryKeyFingerprint = types.StringNull()
	}
	if live.Terminating() {
		warnings.Append(beingDeletedWarning(inst.messageContext(), live))
	}
	refreshed = refreshed.afterRead(live, r.connections.HoldsSecret)
	result, err := r.planFromState(ctx, refreshed)
	result.plan = withLiveValuesLeftToApply(result.plan, inst.state, refreshed.state)
	result.warnings = append(warnings, result.warnings...)
	if inst.private.PlanHadCredentials != (inst.refreshStatus() == lifecycle.WriteOnlyCredentials) ||
		inst.private.History.Sighted != "" && live.Primary() != "" {
		// Only private state is out of date, and Terraform saves private state only with an update.
		result.plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	}
	return result, err
}

// planFromState decides from the state, and marks unknown exactly what the write can change.
func (r *secretResource) planFromState(
	ctx context.Context, inst instance,
) (result planResult, err error) {
	input := inst.decisionInput()
	if inst.config.AllowReplacingKey.IsUnknown() {
		input.Settings.AllowReplacing = input.Prior.Accepted // apply checks the consent
	}
	decision, err := r.decideKeyAction(ctx, inst, inst.observationFromState(), input)
	ifRotated := decision
	if compareTriggers(inst.plan, inst.state) == triggerUnknown {
		// With an unknown trigger, the plan refuses only what apply would refuse either way.
		input.Settings.Rotate = true
		if inst.stagesRotation(input.Prior.Accepted) {
			input.Settings.Promote = input.Prior.Accepted
		}
		var refused error
		ifRotated, refused = r.decideKeyAction(ctx, inst, decision.live, input)
		if err == nil || refused == nil {
			result.warnings, err = inst.possibleRefusalWarnings(cmp.Or(err, refused)), nil
		}
	}
	// With unknown inputs the change may turn out to need no agents, so only apply checks them.
	if err == nil && len(inst.unknownArgumentsAffecting(decision)) == 0 {
		err = r.checkAgents(ctx, inst, &result.warnings,
			keys.PrimaryChange{
				Action: decision.action,
				Before: decision.live.Primary(),
				After:  keys.Primary(decision.fingerprintsAfter()),
			})
	}
	if err != nil {
		return result, err
	}
	// An update starts to manage a Secret in the plan of an import, when an import's own connection is
	// first used, and by restoring a lost Secret.
	startsManaging := inst.private.JustImported && r.claims.AnyInstanceRefreshed() ||
		inst.private.UnappliedImport && !inst.plan.Kubernetes.Equal(inst.state.Kubernetes) ||
		decision.action == keys.Provide || decision.action == keys.Restore
	if startsManaging {
		result.warnings.Append(inst.targetClusterWarnings(&decision)...)
	}
	if startsManaging || decision.action != keys.Keep ||
		compareTriggers(inst.plan, inst.state) == triggerUnknown {
		result.warnings.Append(controllerOwnerWarning(inst.messageContext(), decision.live.Controller))
	}
	result.warnings.Append(inst.updateWarnings(decision, ifRotated)...)
	result.plan, result.decision = inst.planFromDecision(decision), decision
	return result, nil
}

// possibleRefusalWarnings warns of a refusal that holds for only one value of an unknown trigger.
func (inst instance) possibleRefusalWarnings(err error) (warnings diag.Diagnostics) {
	// A copy of another Secret reads the old keys during plan, and the new keys during apply.
	if _, same := errors.AsType[*keys.SameKeysError](err); same && !inst.config.KeysWO.IsNull() {
		return nil
	}
	for _, warning := range asWarnings(inst.errorDiagnostics(err)) {
		warnings.Append(lifecycle.RewordWillAsMay(warning, rotateAttribute))
	}
	return warnings
}

// planDestroy warns of what the destroy leaves behind, or refuses a deletion that would fail.
func (op *operation) planDestroy() error {
	warning, err := op.registerDestroy()
	op.diags.Append(warning)
	return err
}

// registerDestroy registers that the instance leaves the state. It returns the warning for a plain
// destroy, if any.
func (op *operation) registerDestroy() (diag.Diagnostic, error) {
	claim, state := op.claimFromState(claims.IntentForget), op.state
	op.claims.RecordPredecessor(claim.ObjectIDs, op.asPredecessor())
	switch err := op.sharedSteps().RegisterDestroy(claim); {
	case err != nil:
		return nil, err
	case len(op.claims.AppliedChanges(claim)) > 0:
		return nil, op.reportKeyKeptByReplacement(claim)
	case !destroyDeletesSecret(state):
	case op.refreshStatus() == lifecycle.WriteOnlyCredentials:
		return nil, refusalWithObservation(op.observationFromState(), deleteLacksCredentials)
	case op.refreshStatus() == lifecycle.ConnectionFailed,
		op.connections.HasUnusableSettings(state.Kubernetes):
		return nil, refusalWithObservation(op.observationFromState(), deleteLacksConnection)
	case state.livePrimaryKey() != claim.AcceptedFingerprint:
		return nil, changedBeforeDestroyError(state, op.observationFromState())
	}
	return destroyWarning(op.messageContext(), state), nil
}
