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

// proposal is a plan with the decision behind it. After an error, only the warnings count.
type proposal struct {
	plan     model
	change   change
	warnings diag.Diagnostics
}

// decide consults the decision table and logs the result.
func (r *secret) decide(
	ctx context.Context, in instance, live keys.Observation, input keys.Input,
) (change, error) {
	offered := supplyOf(in.config)
	action, err := offered.decide(live, input)
	c := change{action, live, input, offered}
	r.logDecision(ctx, connection.InPlan, in, c, err)
	return c, err
}

func (r *secret) logDecision(ctx context.Context, step string, in instance, c change, err error) {
	namespace, name := in.where()
	r.connections.Decided(ctx, step, "Secret "+namespace+"/"+name, c.action.String(), err,
		map[string]string{
			"accepted": c.input.Prior.Accepted, "found": strings.Join(c.live.Fingerprints, " "),
			"planned": c.input.Reviewed.Primary, "uid": string(c.live.UID), "cluster": in.target,
		})
}

// uncorrectedFailure returns the error of this run's refresh, unless the configuration has a
// connection to try instead. Write-only credentials count as such a connection. They must be new,
// because no refresh runs after an apply that used write-only credentials.
func (op *operation) uncorrectedFailure() error {
	if op.refresh() != lifecycle.ConnectionFailed || op.connections == nil ||
		!op.plan.Kubernetes.Equal(op.state.Kubernetes) || op.config.hasWriteOnlyCredentials() {
		return nil
	}
	return op.connections.FailedRefreshes.Lookup(op.private.FailureID)
}

// planUpdate plans an instance that stays, normally from the refreshed state alone, so that a
// saved plan applies as it was reviewed.
func (op *operation) planUpdate(ctx context.Context) (err error) {
	op.instance = op.beforeUpdate()
	op.lastRead = op.claims.Prior(uidAlias(op.state.uid())).State.lastRead
	claim := op.stateClaim(claims.Keep)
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

	var p proposal
	unknown := op.connections.UnknownCluster(op.config.Kubernetes)
	switch {
	case op.inNewCluster():
		p, err = op.planNewCluster(ctx)
	case op.refresh() == lifecycle.ConnectionUnknown, len(unknown) > 0:
		p = op.planUnread(unknown)
	case op.refresh() != lifecycle.Refreshed, op.private.PlannedCredentials:
		p, err = op.planFromRead(ctx)
	case !op.config.Kubernetes.IsNull() && !op.claims.Refreshed():
		p, err = op.planWithoutRefresh(ctx)
	default:
		p, err = op.planFromState(ctx, op.instance)
	}
	op.diags.Append(p.warnings...)
	if err != nil {
		return err
	}
	op.plan = p.plan
	if p.change.action == keys.Provide {
		claim.Source = claims.Generate // the import may be a renamed resource whose key is lost
		return op.claims.Register(claim)
	}
	return nil
}

// planFromRead reads the Secret because the refresh could not use the configured connection.
func (op *operation) planFromRead(ctx context.Context) (p proposal, err error) {
	live, err := op.observe(ctx)
	if err != nil {
		if op.refresh() == lifecycle.NoCredentials && !op.private.PlannedCredentials {
			p.warnings.Append(ignoredCredentials())
		}
		return p, err
	}
	// When count indexes shift, the new connection leads to a Secret that another instance deletes.
	if err := op.claims.Register(op.configClaim(claims.Keep, live)); err != nil {
		return p, err
	}
	return op.planFromLive(ctx, op.instance, live)
}

// planWithoutRefresh handles a resource's own connection during apply. The connection may have
// been unknown in the first plan and now lead to a new cluster at the old address. Terraform skips
// Update after an empty second plan, so an empty or refused plan is confirmed by a read.
func (op *operation) planWithoutRefresh(ctx context.Context) (proposal, error) {
	p, refused := op.planFromState(ctx, op.instance)
	if refused == nil && !reflect.DeepEqual(p.plan, op.state) {
		return p, nil
	}
	switch live, err := op.observe(ctx); {
	case err != nil && refused == nil:
		p = op.planUnread(nil)
		p.warnings = append(asWarnings(op.explain(err)), p.warnings...) // Update reports the error
	case err == nil && (refused != nil || live.Primary() == "" || live.UID != op.state.uid()):
		return op.planFromLive(ctx, op.instance, live)
	}
	return p, refused
}

// planFromLive plans from the state that a refresh would have left, without storing that state.
func (r *secret) planFromLive(
	ctx context.Context, in instance, live keys.Observation,
) (proposal, error) {
	var warnings diag.Diagnostics
	refreshed, accepted := in, in.state.accepted() != ""
	if in.private.Imported && (!accepted || in.state.uid() != live.UID) {
		// The import read the provider's cluster, but the resource's own cluster was meant.
		switch {
		case live.Primary() == "" && accepted:
			return proposal{}, refusalAt(live, importedKeyLost)
		case live.Primary() == "" && in.state.Origin.ValueString() == originImported:
			return proposal{}, refusalAt(live, importIsEmpty)
		case live.Primary() != "" && !in.state.UID.IsNull():
			warnings.Append(importedFromOwnCluster(in.subject(), live))
		}
		refreshed.state.PrimaryKeyFingerprint = types.StringNull()
	}
	if live.Terminating() {
		warnings.Append(beingDeleted(in.subject(), live))
	}
	refreshed = refreshed.afterRead(live, r.connections.HoldsSecret)
	p, err := r.planFromState(ctx, refreshed)
	p.plan = hideLiveValues(p.plan, in.state, refreshed.state)
	p.warnings = append(warnings, p.warnings...)
	if in.private.PlannedCredentials != (in.refresh() == lifecycle.NoCredentials) ||
		in.private.History.Sighted != "" && live.Primary() != "" {
		// Only private state is out of date, and Terraform saves private state only with an update.
		p.plan.LiveKeyFingerprints = types.ListUnknown(types.StringType)
	}
	return p, err
}

// planFromState decides from the state, and marks unknown exactly what the write can change.
func (r *secret) planFromState(ctx context.Context, in instance) (p proposal, err error) {
	input := in.input()
	if in.config.AllowReplacingKey.IsUnknown() {
		input.Settings.AllowReplacing = input.Prior.Accepted // apply checks the consent
	}
	c, err := r.decide(ctx, in, in.observation(), input)
	ifRotated := c
	if compareTriggers(in.plan, in.state) == triggerUnknown {
		// With an unknown trigger, the plan refuses only what apply would refuse either way.
		input.Settings.Rotate = true
		if in.stagesRotation(input.Prior.Accepted) {
			input.Settings.Promote = input.Prior.Accepted
		}
		var refused error
		ifRotated, refused = r.decide(ctx, in, c.live, input)
		if err == nil || refused == nil {
			p.warnings, err = in.possibleRefusal(cmp.Or(err, refused)), nil
		}
	}
	// With unknown inputs the change may turn out to need no agents, so only apply checks them.
	if err == nil && len(in.unknownInputs(c)) == 0 {
		err = r.checkAgents(ctx, in, &p.warnings,
			keys.PrimaryChange{Action: c.action, Before: c.live.Primary(), After: keys.Primary(c.after())})
	}
	if err != nil {
		return p, err
	}
	// An update takes on a Secret in the plan of an import, when an import's own connection is first
	// used, and by restoring a lost Secret.
	takesOn := in.private.FirstRefresh && r.claims.Refreshed() ||
		in.private.Imported && !in.plan.Kubernetes.Equal(in.state.Kubernetes) ||
		c.action == keys.Provide || c.action == keys.Restore
	if takesOn {
		p.warnings.Append(in.targetWarnings(&c)...)
	}
	if takesOn || c.action != keys.Keep || compareTriggers(in.plan, in.state) == triggerUnknown {
		p.warnings.Append(controllerWarning(in.subject(), c.live.Controller))
	}
	p.warnings.Append(in.changeWarnings(c, ifRotated)...)
	p.plan, p.change = in.planOf(c), c
	return p, nil
}

// possibleRefusal warns of a refusal that holds for only one value of an unknown trigger.
func (in instance) possibleRefusal(err error) (warnings diag.Diagnostics) {
	// A copy of another Secret reads the old keys during plan, and the new keys during apply.
	if _, same := errors.AsType[*keys.SameKeysError](err); same && !in.config.KeysWO.IsNull() {
		return nil
	}
	for _, warning := range asWarnings(in.explain(err)) {
		warnings.Append(lifecycle.Conditional(warning, rotateAttribute))
	}
	return warnings
}

// planDestroy warns of what the destroy leaves behind, or refuses a deletion that would fail.
func (op *operation) planDestroy() error {
	warning, err := op.planEnd()
	op.diags.Append(warning)
	return err
}

// planEnd registers the end of the instance. It returns the warning for a plain destroy, if any.
func (op *operation) planEnd() (diag.Diagnostic, error) {
	claim, state := op.stateClaim(claims.Forget), op.state
	op.claims.RecordPrior(claim.IDs, op.asPrior())
	switch err := op.steps().PlanDestroy(claim); {
	case err != nil:
		return nil, err
	case len(op.claims.Applied(claim)) > 0:
		return nil, op.checkSuccessors(claim)
	case !deletes(state):
	case op.refresh() == lifecycle.NoCredentials:
		return nil, refusalAt(op.observation(), deleteLacksCredentials)
	case op.refresh() == lifecycle.ConnectionFailed,
		op.connections.HasUnusableSettings(state.Kubernetes):
		return nil, refusalAt(op.observation(), deleteLacksConnection)
	case state.livePrimary() != claim.Accepted:
		return nil, changedBeforeDestroy(state, op.observation())
	}
	return destroyWarning(state, op.connections.Target(state.Kubernetes)), nil
}
