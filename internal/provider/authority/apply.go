package authority

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// create applies a new instance. If this apply has destroyed an instance of the deployment,
// op.state inherits its fingerprint, and the caller saves the plan even after an error.
func (op *operation) create(ctx context.Context, timeout time.Duration) error {
	defer op.claims.Lock(claims.IDs{op.plan.deploymentID()})()
	prior, planned := op.prior(), attrs.Fingerprint(op.plan.Fingerprint)
	op.private.Consents.Ledger = prior.Consents
	if accepted := op.destroyed(); accepted == prior.Accepted || accepted == planned {
		op.state.Fingerprint = attrs.OrNull(accepted)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	t := op.resolve(ctx, op.plan, op.state)
	if old := op.claims.Prior(op.plan.deploymentID()).State; old.replaced {
		t.last = old.settings
		t.continues = t.storeID.same(resolveStoreID(ctx, op.connections, old.model.store()))
	}
	err := op.ensure(ctx, t, op.plan.reviewed())
	if err != nil {
		if t.continues {
			op.saveSettings(t.last)
		}
		op.diags.Append(report.TimedOut(ctx, timeout)...)
		op.plan.ID, op.plan.Fingerprint = op.plan.id(), op.state.Fingerprint
		op.plan.fillUnknown(op.state)
	}
	return err
}

// reviewed returns what the plan of a create showed, or nil. Create receives no private state.
func (m *model) reviewed() *wireshare.Reviewed {
	if attrs.Fingerprint(m.Fingerprint) == "" {
		return nil
	}
	reviewed := &wireshare.Reviewed{Fingerprint: attrs.Fingerprint(m.Fingerprint)}
	if !m.PublishedPreviousFingerprint.IsUnknown() && !m.CertificatePEM.IsUnknown() &&
		!m.ReplacedFingerprint.IsUnknown() {
		reviewed.After = &wireshare.After{
			Previous:       attrs.Fingerprint(m.PublishedPreviousFingerprint),
			CertificatePEM: m.CertificatePEM.ValueString(),
			Replaced:       attrs.Fingerprint(m.ReplacedFingerprint),
		}
	}
	return reviewed
}

func (op *operation) update(ctx context.Context, timeout time.Duration) error {
	if change := op.identityChange(); change != nil {
		return change
	}
	defer op.claims.Lock(claims.IDs{op.plan.deploymentID()})()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	t := op.resolve(ctx, op.plan, op.state)
	if metadataOnly(op.connections, t.store) {
		return op.updateWithoutValue(ctx, t)
	}
	var reviewed *wireshare.Reviewed
	if observed := op.private.Observation; observed != nil && !op.plan.Fingerprint.IsUnknown() {
		decision, err := wireshare.Decide(*observed, t.accepted, t.settings, time.Now())
		if err != nil {
			return err
		}
		reviewed = &wireshare.Reviewed{
			Action: decision.Action, Observation: observed,
			Fingerprint: attrs.Fingerprint(op.plan.Fingerprint)}
		for _, other := range op.claims.Applied(claims.Claim{IDs: t.storeID.ids()}) {
			if decision.Action == wireshare.ActionHold && !t.newStore &&
				other.Planned != reviewed.Fingerprint {
				// A different host has just published, so leave the difference for the next plan.
				op.plan.fillUnknown(op.state)
				return op.postponeSettings(t)
			}
		}
	}
	err := op.ensure(ctx, t, reviewed)
	if err != nil {
		op.diags.Append(report.TimedOut(ctx, timeout)...)
	}
	return err
}

// ensure decides again under the host's lock, writes, and sets the computed attributes.
func (op *operation) ensure(ctx context.Context, t target, reviewed *wireshare.Reviewed) error {
	if err := checkPaths(t.dir, t.store); err != nil {
		return err
	}
	if err := op.checkMetadataOnly(t); err != nil {
		return err
	}
	store := op.openTarget(ctx, t)
	defer op.warnOfRotation(store)
	// Only Publish may write to the store. A create receives no private state, so it cannot know
	// whether the plan chose to publish or to adopt. The same is true after a plan with unknown
	// values.
	transfer := wireshare.Publish
	if reviewed != nil &&
		(reviewed.Action == wireshare.ActionAdopt || reviewed.Action == wireshare.ActionHold) {
		transfer = wireshare.Adopt
	}
	result, err := transfer(ctx, store, t.dir, t.deployment,
		wireshare.Plan{Accepted: t.accepted, Settings: t.settings, Reviewed: reviewed})
	op.logDecision(ctx, connection.InApply, t, result.Observation, result.Decision, err)
	op.diags.Append(applyWarnings(op.plan, result, err)...)
	if use := result.Spent; use != nil {
		op.private.Consents = op.private.Consents.Spend(use.Attribute, use.String())
	} else if err != nil {
		// A failed create may save its plan, and hasSpent takes replaced_fingerprint as proof of use.
		op.plan.ReplacedFingerprint = op.state.ReplacedFingerprint
	}
	if err != nil {
		return err
	}

	claim := op.decisionClaim(t, result.Observation, result.Decision)
	claim.Planned = result.Fingerprint
	op.steps().AfterApply(claim)
	if result.Outcome == wireshare.OutcomeAlreadyHeld && !t.newStore && !op.state.Outcome.IsNull() &&
		t.accepted == result.Fingerprint { // both attributes describe the last change
		attrs.SetIfUnknown(&op.plan.Outcome, op.state.Outcome)
		attrs.SetIfUnknown(&op.plan.ReplacedFingerprint, op.state.ReplacedFingerprint)
	}
	op.plan.setAppliedValues(result)
	inUse := result.Observation.InUse().Info
	op.spendOutdatedConsents(t, inUse)
	op.private = privateState{
		Private: op.private.Private, Observation: &result.Observation,
		AppliedPrevious: &inUse.PreviousFingerprint, Owner: cmp.Or(op.private.Owner, rand.Text()),
		KeyVersion: op.private.KeyVersion,
	}
	op.recordScope(ctx, t.store, store)
	op.recordVersion(op.plan, store, result.Observation.Published)
	return op.applySettings(ctx, t, store, t.done(result.Outcome))
}

// spendOutdatedConsents marks as used the consents that name an authority that is no longer in use.
// A new instance cannot know whether those consents were used before.
func (op *operation) spendOutdatedConsents(t target, inUse wirecert.Info) {
	for _, argument := range t.settings.Standing() {
		given, _ := consent.Parse(argument[1])
		inPlace := given.Names(inUse.Fingerprint) ||
			given.Names(inUse.PreviousFingerprint) && !given.Names(t.accepted)
		if t.accepted != inUse.Fingerprint && !inPlace {
			op.private.Consents = op.private.Consents.Spend(argument[0], argument[1])
		}
	}
}
