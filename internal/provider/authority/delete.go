package authority

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

func (op *operation) delete(ctx context.Context, timeout time.Duration) error {
	defer op.claims.Lock(claims.ObjectIDs{op.state.deploymentLookupKey()})()
	predecessor := op.asPredecessor()
	predecessor.Destroyed = predecessor.AcceptedFingerprint != ""
	predecessor.ResourceData.deletedForReplacement = !op.private.Replacement.IsZero()
	op.claims.RecordPredecessor(op.state.predecessorLookupKeys(), predecessor)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	claim := op.claimFromState(ctx, claims.IntentForget)
	if err := op.checkReplacementKeepsAuthority(ctx, claim); err != nil {
		return err
	}
	err := op.sharedSteps().CheckBeforeDelete(claim, func() bool {
		_, observed, err := op.observeHostAndStore(ctx)
		return err == nil && observed.Empty()
	})
	if err != nil || !op.state.destroyDeletesPublished() || op.sharedSteps().SkipsDeletion(claim) {
		return err
	}

	if isMetadataOnly(op.connections, op.state.store()) {
		return errSecretValueNeeded
	}
	// If two hosts both published the same copy, only one of the hosts deletes it.
	account := resolveStoreID(ctx, op.connections, op.state.store()).account
	copyID := claim.ObjectIDs[0] + " in account " + account
	if op.claims.Predecessor(copyID).AcceptedFingerprint == claim.AcceptedFingerprint {
		return nil
	}
	store := op.openStoreInState(ctx)
	deleted, err := wireshare.DeletePublished(ctx, store, claim.SecretOrDeployment,
		claim.AcceptedFingerprint)
	switch {
	case err != nil:
		op.diags.Append(report.TimedOut(ctx, timeout)...)
		return &deleteError{err}
	case !deleted.Found:
		op.diags.Append(storeFileNotFoundWarning(op.state)...)
	default:
		op.claims.RecordPredecessor(claims.ObjectIDs{copyID}, predecessor)
	}
	if keeper, ok := store.(wireshare.CopyKeeper); ok {
		op.diags.Append(undeletedCopiesWarning(keeper.Copies(ctx))...)
	}
	return nil
}

// checkReplacementKeepsAuthority keeps the instance in state if the create that follows would be
// refused, would mint, or would adopt a different authority.
func (op *operation) checkReplacementKeepsAuthority(ctx context.Context, claim claims.Claim) error {
	next := op.private.Replacement
	decided := op.private.ReplacementDecision
	planned := op.private.Observation
	mayKeepDeployment := next.SecretOrDeployment == "" ||
		next.SecretOrDeployment == claim.SecretOrDeployment
	sameStore := mayKeepDeployment && next.MayManageObject(claim.ObjectIDs)
	switch {
	case next.IsZero(), claim.AcceptedFingerprint == "":
		return nil
	case op.state.hasSpentConsent(decided.Spends):
		assignment := fmt.Sprintf("%s = %q", decided.Spends.Attribute, decided.Spends)
		return refusalError{spentConsentDiagnostic(assignment)}
	case decided.Deployment == claim.SecretOrDeployment && (sameStore || decided.FromHost) &&
		decided.ReplaceableKeys != nil &&
		!slices.Contains(decided.ReplaceableKeys, claim.AcceptedFingerprint):
		return &claims.ConflictError{Reason: claims.ChangesAuthorityWithoutConsent, First: claim,
			Second: claims.Claim{PlannedFingerprint: decided.Fingerprint}}
	case !sameStore:
		return nil
	}
	_, observed, err := op.observeHostAndStore(ctx)
	sameHost := next.SecretOrDeployment == claim.SecretOrDeployment && next.StateDir == claim.StateDir
	switch {
	case err != nil:
		return err
	case observed.Empty() && (sameHost || planned == nil || planned.Local.State != wireshare.Whole):
		return lifecycle.WouldRegenerateKeyError(claim)
	case planned == nil:
		return nil
	case !sameHost:
		observed.Local = planned.Local
	}
	return planned.CheckUnchanged(observed)
}

// hasSpentConsent reports whether the state shows that the consent allowed the last replacement.
// Without a refresh, Terraform never passes a tainted instance's private state to the provider.
func (m *model) hasSpentConsent(use *consent.Use) bool {
	if use == nil || !use.Names(attrs.Fingerprint(m.ReplacedFingerprint)) {
		return false
	}
	given := m.AllowReplacingPublished
	if use.Attribute == wireshare.AllowReplacingLocal {
		given = m.AllowReplacingLocal
	}
	last, err := consent.Parse(given.ValueString())
	return err == nil && last.Names(use.Fingerprint) && use.Number <= last.Number
}
