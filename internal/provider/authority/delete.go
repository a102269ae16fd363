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
	defer op.claims.Lock(claims.IDs{op.state.deploymentID()})()
	prior := op.asPrior()
	prior.Destroyed = prior.Accepted != ""
	prior.State.replaced = !op.private.Replacement.IsZero()
	op.claims.RecordPrior(op.state.priorIDs(), prior)
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	claim := op.stateClaim(ctx, claims.Forget)
	if err := op.checkReplacement(ctx, claim); err != nil {
		return err
	}
	err := op.steps().BeforeDelete(claim, func() bool {
		_, observed, err := op.observe(ctx)
		return err == nil && observed.Empty()
	})
	if err != nil || !op.state.deletesPublished() || op.steps().SkipsDeletion(claim) {
		return err
	}

	if metadataOnly(op.connections, op.state.store()) {
		return errValueNeeded
	}
	// If two hosts both published the same copy, only one of the hosts deletes it.
	copyID := claim.IDs[0] + " in account " + resolveStoreID(ctx, op.connections,
		op.state.store()).account
	if op.claims.Prior(copyID).Accepted == claim.Accepted {
		return nil
	}
	store := op.openApplied(ctx)
	deleted, err := wireshare.DeletePublished(ctx, store, claim.Name, claim.Accepted)
	switch {
	case err != nil:
		op.diags.Append(report.TimedOut(ctx, timeout)...)
		return &deleteError{err}
	case !deleted.Found:
		op.diags.Append(nothingToDelete(op.state)...)
	default:
		op.claims.RecordPrior(claims.IDs{copyID}, prior)
	}
	if keeper, ok := store.(wireshare.CopyKeeper); ok {
		op.diags.Append(copiesLeft(keeper.Copies(ctx))...)
	}
	return nil
}

// checkReplacement keeps the instance in state if the create that follows would be refused, would
// mint, or would adopt a different authority.
func (op *operation) checkReplacement(ctx context.Context, claim claims.Claim) error {
	next, decided, planned := op.private.Replacement, op.private.Successor, op.private.Observation
	sameStore := (next.Name == "" || next.Name == claim.Name) && next.MayManage(claim.IDs)
	switch {
	case next.IsZero(), claim.Accepted == "":
		return nil
	case op.state.hasSpent(decided.Spends):
		assignment := fmt.Sprintf("%s = %q", decided.Spends.Attribute, decided.Spends)
		return refusedError{spentConsent(assignment)}
	case decided.Deployment == claim.Name && (sameStore || decided.FromHost) &&
		decided.Succeeds != nil && !slices.Contains(decided.Succeeds, claim.Accepted):
		return &claims.ConflictError{Reason: claims.AdoptsDifferent, First: claim,
			Second: claims.Claim{Planned: decided.Fingerprint}}
	case !sameStore:
		return nil
	}
	_, observed, err := op.observe(ctx)
	sameHost := next.Name == claim.Name && next.StateDir == claim.StateDir
	switch {
	case err != nil:
		return err
	case observed.Empty() && (sameHost || planned == nil || planned.Local.State != wireshare.Whole):
		return lifecycle.MissingKey(claim)
	case planned == nil:
		return nil
	case !sameHost:
		observed.Local = planned.Local
	}
	return planned.CheckUnchanged(observed)
}

// hasSpent reports whether the state shows that the consent allowed the last replacement. Without
// a refresh, Terraform never passes a tainted instance's private state to the provider.
func (m *model) hasSpent(use *consent.Use) bool {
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
