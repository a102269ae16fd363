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
	defer op.claims.Lock(claims.ObjectIDs{op.plan.deploymentLookupKey()})()
	predecessor, planned := op.findPredecessor(), attrs.Fingerprint(op.plan.Fingerprint)
	op.private.Consents.Ledger = predecessor.SpentConsents
	accepted := op.destroyedPredecessorFingerprint()
	if accepted == predecessor.AcceptedFingerprint || accepted == planned {
		op.state.Fingerprint = attrs.OrNull(accepted)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	resolved := op.resolveConfig(ctx, op.plan, op.state)
	old := op.claims.Predecessor(op.plan.deploymentLookupKey()).ResourceData
	if old.deletedForReplacement {
		resolved.priorSettings = old.settings
		oldID := resolveStoreID(ctx, op.connections, old.model.store())
		resolved.sameStoreAsPrior = resolved.storeID.mayBeSameStore(oldID)
	}
	err := op.ensureAuthority(ctx, resolved, op.plan.reviewedPlan())
	if err != nil {
		if resolved.sameStoreAsPrior {
			op.saveSettingsRecord(resolved.priorSettings)
		}
		op.diags.Append(report.TimedOut(ctx, timeout)...)
		op.plan.ID, op.plan.Fingerprint = op.plan.id(), op.state.Fingerprint
		op.plan.fillUnknownFrom(op.state)
	}
	return err
}

// reviewedPlan returns what the plan of a create showed, or nil. Create receives no private state.
func (m *model) reviewedPlan() *wireshare.Reviewed {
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
	if change := op.deploymentOrStateDirChange(); change != nil {
		return change
	}
	defer op.claims.Lock(claims.ObjectIDs{op.plan.deploymentLookupKey()})()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	resolved := op.resolveConfig(ctx, op.plan, op.state)
	if isMetadataOnly(op.connections, resolved.store) {
		return op.updateMetadataOnly(ctx, resolved)
	}
	var reviewed *wireshare.Reviewed
	if observed := op.private.Observation; observed != nil && !op.plan.Fingerprint.IsUnknown() {
		decision, err := wireshare.Decide(*observed, resolved.acceptedFingerprint,
			resolved.decisionSettings, time.Now())
		if err != nil {
			return err
		}
		reviewed = &wireshare.Reviewed{
			Action: decision.Action, Observation: observed,
			Fingerprint: attrs.Fingerprint(op.plan.Fingerprint)}
		storeClaim := claims.Claim{ObjectIDs: resolved.storeID.objectIDs()}
		for _, other := range op.claims.AppliedChanges(storeClaim) {
			if decision.Action == wireshare.ActionHold && !resolved.storeChanged &&
				other.PlannedFingerprint != reviewed.Fingerprint {
				// A different host has just published, so leave the difference for the next plan.
				op.plan.fillUnknownFrom(op.state)
				return op.postponeStoreSettings(resolved)
			}
		}
	}
	err := op.ensureAuthority(ctx, resolved, reviewed)
	if err != nil {
		op.diags.Append(report.TimedOut(ctx, timeout)...)
	}
	return err
}

// ensureAuthority decides again under the host's lock, writes, and sets the computed attributes.
func (op *operation) ensureAuthority(
	ctx context.Context, resolved resolvedConfig, reviewed *wireshare.Reviewed,
) error {
	if err := checkStoreOutsideStateDir(resolved.stateDir, resolved.store); err != nil {
		return err
	}
	if err := op.checkMetadataOnlySuffices(resolved); err != nil {
		return err
	}
	store := op.openPlannedStore(ctx, resolved)
	defer op.warnOfAutomaticRotation(store)
	// Only Publish may write to the store. A create receives no private state, so it cannot know
	// whether the plan chose to publish or to adopt. The same is true after a plan with unknown
	// values.
	transfer := wireshare.Publish
	if reviewed != nil &&
		(reviewed.Action == wireshare.ActionAdopt || reviewed.Action == wireshare.ActionHold) {
		transfer = wireshare.Adopt
	}
	result, err := transfer(ctx, store, resolved.stateDir, resolved.deployment,
		wireshare.Plan{
			Accepted: resolved.acceptedFingerprint, Settings: resolved.decisionSettings, Reviewed: reviewed,
		})
	op.logDecision(ctx, connection.InApply, resolved, result.Observation, result.Decision, err)
	op.diags.Append(applyWarnings(op.plan, result, err)...)
	if use := result.Spent; use != nil {
		op.private.Consents = op.private.Consents.Spend(use.Attribute, use.String())
	} else if err != nil {
		// A failed create may save its plan, and hasSpentConsent takes replaced_fingerprint as proof of
		// use.
		op.plan.ReplacedFingerprint = op.state.ReplacedFingerprint
	}
	if err != nil {
		return err
	}

	claim := op.claimFromDecision(resolved, result.Observation, result.Decision)
	claim.PlannedFingerprint = result.Fingerprint
	op.sharedSteps().RecordApply(claim)
	if result.Outcome == wireshare.OutcomeAlreadyHeld && !resolved.storeChanged &&
		!op.state.Outcome.IsNull() &&
		resolved.acceptedFingerprint == result.Fingerprint { // both attributes describe the last change
		attrs.SetIfUnknown(&op.plan.Outcome, op.state.Outcome)
		attrs.SetIfUnknown(&op.plan.ReplacedFingerprint, op.state.ReplacedFingerprint)
	}
	op.plan.setAppliedValues(result)
	inUse := result.Observation.InUse().Info
	op.spendOutdatedConsents(resolved, inUse)
	op.private = privateState{
		SharedPrivateState:       op.private.SharedPrivateState,
		Observation:              &result.Observation,
		PreviousAuthorityAtApply: &inUse.PreviousFingerprint,
		InstanceID:               cmp.Or(op.private.InstanceID, rand.Text()),
		VersionWithKnownKMSKey:   op.private.VersionWithKnownKMSKey,
	}
	op.recordAWSScope(ctx, resolved.store, store)
	op.recordAcceptedVersion(op.plan, store, result.Observation.Published)
	return op.applyStoreSettings(ctx, resolved, store, resolved.settingsIntentOf(result.Outcome))
}

// spendOutdatedConsents marks as used the consents that name an authority that is no longer in use.
// A new instance cannot know whether those consents were used before.
func (op *operation) spendOutdatedConsents(resolved resolvedConfig, inUse wirecert.Info) {
	for _, argument := range resolved.decisionSettings.Standing() {
		given, _ := consent.Parse(argument[1])
		inPlace := given.Names(inUse.Fingerprint) ||
			given.Names(inUse.PreviousFingerprint) && !given.Names(resolved.acceptedFingerprint)
		if resolved.acceptedFingerprint != inUse.Fingerprint && !inPlace {
			op.private.Consents = op.private.Consents.Spend(argument[0], argument[1])
		}
	}
}
