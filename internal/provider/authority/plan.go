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
	if unknown := op.normalize(ctx); len(unknown) > 0 {
		op.diags.Append(lifecycle.ChecksDeferred(unknown...))
	}
	t := op.resolve(ctx, op.assumed, model{})
	claim := claimOn(op.assumed, t.storeID, claims.Create)
	claim.Unknown = t.unknown
	op.replacing = op.private.PlannedLocation != ""
	if op.replacing && op.plan.StateDir.IsUnknown() && !op.claims.Refreshed() {
		return lifecycle.ErrReplacementUnread
	}
	if err := op.steps().PlanCreate(claim, op.config.location(), op.plan.DeletionPolicy); err != nil {
		return err
	}

	prior := op.prior()
	t.accepted, t.settings.Used = prior.Accepted, prior.Consents
	op.private.Consents.Ledger = op.private.Consents.With(prior.Consents)
	op.plan.TagsAll = op.plannedTags(t)
	old := prior.State.model
	if !old.Store.IsNull() { // the delete of a tainted instance receives only this private state
		op.saveSettings(prior.State.settings)
	}
	switch was := resolveStoreID(ctx, op.connections, old.store()); {
	case t.isInOtherAccount(was, old.store()):
		return refusedError{accountChanged(was, t.storeID)}
	case old.deletesPublished() && old.publishedDiffers() &&
		!op.private.Replacement.MayManage(was.ids()):
		return refusedError{deletesUnaccepted(old)}
	case t.unknown && t.settings.UsedUp() != "":
		return refusedError{spentConsent(t.settings.UsedUp())}
	case t.unknown:
		op.deferDecision(t)
		return op.planUnknownCreate(ctx, t, claim, prior)
	}

	if err := op.checkTags(ctx, t); err != nil {
		return err
	}
	op.plan.ID = op.plan.id()
	err := op.decide(ctx, t, nil)
	if accepted := op.destroyed(); err != nil && accepted != "" {
		// Only Create can keep the accepted authority in state, so the refusal is left to Create.
		op.plan.setPriorValues(op.prior().State.model, accepted)
		return nil
	}
	return err
}

// planUnknownCreate plans the replaced instance's fingerprint where possible. Terraform requires
// apply to return the planned value, so apply cannot adopt an authority that appeared after the
// plan.
func (op *operation) planUnknownCreate(
	ctx context.Context, t target, claim claims.Claim, prior priorRecord,
) error {
	claim.Name = cmp.Or(claim.Name, prior.State.model.Deployment.ValueString())
	accepted, held := prior.Accepted, wireshare.Side{State: wireshare.NoHost}
	for _, other := range op.claims.Planned(claim) {
		if other.Ends() {
			accepted = cmp.Or(other.Accepted, accepted)
		}
	}
	if claim.Name != "" {
		var err error
		if held, err = wireshare.ObserveLocal(ctx, t.dir, claim.Name); err != nil {
			return err
		}
	}
	mayReplace := op.plan.AllowReplacingLocal.IsUnknown() || t.settings.AllowReplacingLocal != ""
	switch {
	case held.State == wireshare.Unreadable, cmp.Or(held.Info.Fingerprint, accepted) != accepted:
	case accepted != "" && !op.plan.StateDir.IsUnknown() && !mayReplace:
		op.plan.Fingerprint = types.StringValue(accepted)
	case accepted == "" && (t.settings.MintIfAbsent || op.plan.MintIfAbsent.IsUnknown()):
		claim.Source = claims.MayGenerate
		return op.claims.Register(claim)
	}
	return nil
}

// planUpdate plans an instance that stays in state, normally from the observation of the refresh.
func (op *operation) planUpdate(ctx context.Context) error {
	op.private.PlannedLocation = op.config.location()
	op.claims.RecordPrior(op.state.priorIDs(), op.asPrior())
	op.plan.copyComputed(op.state)
	op.plan.TagsAll = op.state.TagsAll
	unknown := op.normalize(ctx)
	t := op.resolve(ctx, op.assumed, op.state)
	op.warnOfUnknown(t, unknown)
	if err := op.checkStore(ctx, t); err != nil {
		return err
	}
	if op.private.DeletionScheduled && !t.newStore && op.plan.deletesPublished() {
		// A destroy begins with this plan, so the plan must pass. An update fails instead.
		op.plan.PublishedAt = types.StringUnknown()
		op.diags.Append(deletionPending(op.state))
		return nil
	}
	claim := op.stateClaim(ctx, claims.Keep)
	claim.IDs = t.storeID.ids()
	if t.newStore {
		claim.Owner = ""
	}
	if err := op.claims.Register(claim); err != nil {
		return err
	}

	if t.newMode || op.state.ID.IsNull() {
		op.plan.ID = op.assumed.id()
	}
	switch {
	case t.unknown, op.private.Refresh == lifecycle.ConnectionUnknown && !t.newStore:
		op.deferDecision(t)
	case op.private.Observation == nil && !op.state.moved():
		return refusedError{neverRefreshed(op.assumed)}
	default:
		if err := op.decide(ctx, t, op.private.Observation); err != nil {
			return err
		}
	}
	if slices.Contains(unknown, "store") {
		op.plan.markStoreUnknown() // apply may find a new store and publish there
		op.plan.Outcome, op.plan.ReplacedFingerprint = types.StringUnknown(), types.StringUnknown()
		op.warnOfStandingConsents(t)
	}
	op.planSettings(ctx, t)
	if op.plansNoChange() {
		return nil
	}
	return cmp.Or(op.checkLockable(), op.checkTags(ctx, t))
}

// normalize sets the optional computed arguments and op.assumed, and names the unknown arguments.
func (op *operation) normalize(ctx context.Context) (unknown []string) {
	op.plan.keepStateSpelling(ctx, op.connections, op.config, op.state)
	op.assumed, unknown = op.plan.withKnownLocation(op.state)
	return unknown
}

// checkStore refuses a change of store that the configuration does not show.
func (op *operation) checkStore(ctx context.Context, t target) error {
	applied := op.state.store()
	switch was := resolveStoreID(ctx, op.connections, applied); {
	case op.private.Refresh == lifecycle.Refreshed && !op.state.moved() &&
		len(unknownSettings(op.connections, applied)) > 0:
		return refusedError{
			unknownSettingsNeedRefresh(op.assumed, unknownSettings(op.connections, applied))}
	case !t.newStore:
	case op.private.Refresh == lifecycle.ConnectionUnknown && op.plan.store().sameSpelling(applied):
		return &lifecycle.ChangedError{Argument: "store", From: was.String(), To: t.storeID.String()}
	case t.isInOtherAccount(was, applied):
		return refusedError{accountChanged(was, t.storeID)}
	default:
		op.diags.Append(storeChanged(was, t.storeID))
	}
	return nil
}

// checkLockable refuses an update of a host that cannot be locked. Every update takes the lock.
func (op *operation) checkLockable() error {
	observed := op.private.Observation
	if observed == nil || observed.Local.Unlockable == "" {
		return nil
	}
	return &wireshare.Refusal{Err: wirecert.ErrLock, Detail: observed.Local.Unlockable,
		Local: observed.Local.Info.Fingerprint, Published: observed.Published.Info.Fingerprint}
}

func (op *operation) plansNoChange() bool {
	state := op.state
	state.appliedScope, state.appliedPrevious = op.plan.appliedScope, op.plan.appliedPrevious
	return reflect.DeepEqual(op.plan, state)
}

// deferDecision leaves every check to apply.
func (op *operation) deferDecision(t target) {
	op.plan.markUnknown()
	if t.creates || op.private.Refresh == lifecycle.Refreshed {
		op.diags.Append(checksDeferred(unknownSettings(op.connections, t.store))...)
	}
	op.warnOfStandingConsents(t)
}

// decide observes, consults the decision table, checks for conflicts and sets the planned values.
func (op *operation) decide(ctx context.Context, t target, refreshed *wireshare.Observation) error {
	if err := checkPaths(t.dir, t.store); err != nil {
		return err
	}
	if err := op.checkMetadataOnly(t); err != nil {
		return err
	}
	store := op.openTarget(ctx, t)
	defer op.warnOfRotation(store)
	observed, err := t.observe(ctx, store, refreshed)
	if err != nil {
		return err
	}
	choices, undecided := t.choose(&op.plan, observed, func(d wireshare.Decision) error {
		if checker, ok := store.(publishChecker); ok && publishes(d) {
			return checker.CheckPublish(ctx, observed.Local.DocumentSize)
		}
		return nil
	})
	op.logDecision(ctx, connection.InPlan, t, observed, choices[0].decision, choices[0].err)
	decisions := allowed(choices)
	if source, found := op.findSupplier(t, choices); found {
		op.plan.markUnknown()
		if len(decisions) > 0 {
			op.plan.Fingerprint = types.StringValue(source.Planned)
		}
		op.diags.Append(adoptsFromResource(op.assumed, source.Planned))
		return nil
	}
	op.warnOfDecision(ctx, t, store, observed, choices, undecided)
	if len(decisions) == 0 {
		return choices[0].err
	}
	claim := op.decisionClaim(t, observed, decisions[0])
	if err := op.claims.Register(claim); err != nil {
		return err
	}

	op.plan.setPlannedValues(t, observed, decisions)
	if len(undecided) > 0 {
		op.plan.Outcome = types.StringUnknown()
		op.diags.Append(decisionDeferred(op.assumed, undecided, choices))
	}
	op.private.Observation = &observed
	if t.creates {
		op.private.Successor = successor{Deployment: t.deployment, Fingerprint: claim.Planned,
			Succeeds: claim.Succeeds, FromHost: claim.Source == claims.Host, Spends: decisions[0].Spends}
	}
	return nil
}

// findSupplier returns a resource that will bring an authority to a new instance that found none.
// The instance needs depends_on, so that Terraform plans and applies that resource first.
func (op *operation) findSupplier(t target, choices []choice) (source claims.Claim, found bool) {
	mayMint := mints(choices)
	if !t.creates || !mayMint && !errors.Is(choices[0].err, wireshare.ErrNothingToAdopt) {
		return source, false
	}
	claim := claimOn(op.assumed, t.storeID, claims.Create)
	for _, other := range op.claims.Planned(claim) {
		if other.Source != 0 && other.Planned != "" && other.Reaches(&claim) ||
			other.Source == claims.Generate && !mayMint && other.IDs.Overlap(claim.IDs) {
			return other, true
		}
	}
	return source, false
}

// identityChange returns the known change of deployment or state directory, or nil.
func (op *operation) identityChange() *lifecycle.ChangedError {
	argument, from, to := "deployment", op.state.Deployment, op.plan.Deployment
	if !replaces(from, to) {
		argument, from, to = "state_dir", op.state.StateDir, op.plan.StateDir
	}
	if !replaces(from, to) {
		return nil
	}
	return &lifecycle.ChangedError{Argument: argument, From: from.ValueString(), To: to.ValueString()}
}

// planDestroy warns of what the destroy leaves behind, or refuses a deletion that would fail.
func (op *operation) planDestroy(ctx context.Context, claim claims.Claim) error {
	switch destroy, err := op.checkDestroy(ctx, claim); {
	case err != nil:
		return err
	case destroy != nil:
		op.diags.Append(destroyWarning(destroy.state, destroy.at))
	}
	return nil
}

// checkDestroy returns what the destroy does, or nil if a successor is already applied.
func (op *operation) checkDestroy(ctx context.Context, claim claims.Claim) (*destruction, error) {
	switch err, applied := op.steps().PlanDestroy(claim), op.claims.Applied(claim); {
	case err != nil:
		return nil, err
	case len(applied) > 0:
		if slices.ContainsFunc(applied, func(next claims.Claim) bool { // create_before_destroy
			return next.Intent == claims.Create && next.StateDir == claim.StateDir &&
				next.Planned == claim.Accepted
		}) {
			op.diags.Append(authorityStays(claim.Name, claim.Accepted))
		}
		return nil, nil
	case op.state.deletesPublished() && op.state.publishedDiffers():
		return nil, refusedError{deletesUnaccepted(op.state)}
	}
	var at storeID // a destroy that deletes nothing must send no request
	if op.state.deletesPublished() {
		at = resolveStoreID(ctx, op.connections, op.state.store())
		opened := connect(ctx, op.connections, op.appliedStore(), op.state.dir())
		if store, ok := opened.(replicatedStore); ok {
			if err := store.CheckReplication(ctx); err != nil {
				return nil, &deleteError{error: err}
			}
		}
	}
	return &destruction{op.state, at}, nil
}
