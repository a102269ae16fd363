package authority

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// planReplacement plans the destroy half. Terraform then plans the create with a null state.
func (op *operation) planReplacement(ctx context.Context) error {
	op.private.PlannedLocationText = op.config.locationText()
	op.normalizePlan(ctx)
	op.claims.RecordPredecessor(claims.ObjectIDs{op.plan.hostLookupKey()}, op.asPredecessor())
	claim := op.claimFromState(ctx, claims.IntentForget)
	claim.PartOfReplacement = true
	change := op.deploymentOrStateDirChange()
	err := op.sharedSteps().CheckReplacementPlan(claim, change, op.plan.DeletionPolicy)
	if err != nil {
		return err
	}
	destroy, err := op.registerDestroy(ctx, claim)
	if err != nil {
		return err
	}
	// Preview the create here: Terraform drops the warnings of the create's own plan, and that plan
	// has no state from which to take an unknown deployment.
	create := op.previewCreate(ctx)
	if op.plan.Deployment.IsUnknown() {
		if len(create.candidates) > 0 && create.candidates[0].decision.Action == wireshare.ActionMint &&
			claim.AcceptedFingerprint != "" {
			return lifecycle.WouldRegenerateKeyError(claim)
		}
		create = previewOfCreate{} // the preview has assumed the deployment in state
	}
	if destroy != nil {
		op.diags.Append(replacementWarning(change.Argument, *destroy, op.assumedPlan, create))
	}
	others := withoutWarning(create.candidates, wireshare.WarnMint) // replacementWarning includes it
	op.diags.Append(decisionWarnings(op.assumedPlan, create.destination, others,
		create.unknownArguments)...)
	op.diags.Append(billetHasNotRunWarning(op.assumedPlan, others, create.unknownArguments)...)
	op.diags.Append(kmsKeyRegionWarning(create.destination.storeID, create.destination.kmsKey)...)
	return nil
}

// previewOfCreate is the plan of a replacement's create. It is zero if the checks must wait for
// apply.
type previewOfCreate struct {
	candidates       []possibleDecision
	unknownArguments []string
	destination      publishDestination
}

// previewCreate predicts what the replacement's create will decide. It reports no error, because
// the create's own plan does.
func (op *operation) previewCreate(ctx context.Context) previewOfCreate {
	resolved := op.resolveConfig(ctx, op.assumedPlan, model{})
	if resolved.locationUnknown || op.plan.StateDir.IsUnknown() || !op.plan.store().locationKnown {
		return previewOfCreate{}
	}
	resolved.decisionSettings.Used = op.findPredecessor().SpentConsents
	store := openStore(ctx, op.connections, resolved.store, resolved.stateDir)
	observed, err := resolved.observe(ctx, store, nil)
	if err != nil {
		return previewOfCreate{}
	}
	candidates, undecided := resolved.possibleDecisions(&op.plan, observed,
		func(wireshare.Decision) error { return nil })
	destination, _ := resolved.previewDestination(ctx, store, observed, allowedDecisions(candidates))
	return previewOfCreate{candidates, undecided, destination}
}

// withoutWarning drops a warning that the caller reports in a different way.
func withoutWarning(candidates []possibleDecision, kind wireshare.WarningKind) []possibleDecision {
	candidates = slices.Clone(candidates)
	for i := range candidates {
		candidates[i].decision.Warnings = slices.DeleteFunc(slices.Clone(candidates[i].decision.Warnings),
			func(w wireshare.Warning) bool { return w.Kind == kind })
	}
	return candidates
}

// replacementWarning describes both halves of a replacement in one warning. Another workspace's
// state or variables cause such a replacement, and each half alone looks like an ordinary destroy
// or create.
func replacementWarning(
	argument string, destroy plannedDestroy, planned model, create previewOfCreate,
) diag.Diagnostic {
	summary := "Replacement changes " + argument
	if destroy.deletesPublished() {
		summary += ", and deletes the published authority"
	}
	old := attrs.Fingerprint(destroy.state.Fingerprint)
	return diag.NewWarningDiagnostic(summary, fmt.Sprintf(
		"The state names %s, but this run names %s. %s%s%s\n\n%s",
		destroy.state.displayName(), planned.displayName(), lifecycle.CheckWorkspaceAdvice,
		paste.Block("Old authority: "+old, "New authority: "+create.describeAuthority()),
		destroy.describeEffect(), create.describeEffect(planned, old)))
}

// describeAuthority names the authority that the create would accept.
func (p previewOfCreate) describeAuthority() string {
	switch decisions := allowedDecisions(p.candidates); {
	case len(p.candidates) == 0, len(p.unknownArguments) > 0:
		return "unknown until apply"
	case len(decisions) == 0:
		return "none, because the create is refused"
	case anyMints(p.candidates):
		return "not minted until apply"
	default:
		return decisions[0].Fingerprint
	}
}

// describeEffect says where the create's authority comes from. old is the replaced fingerprint.
func (p previewOfCreate) describeEffect(planned model, old string) string {
	var sentences []string
	if len(p.unknownArguments) > 0 {
		sentences = append(sentences,
			"Not known before apply: "+strings.Join(p.unknownArguments, ", ")+". Possible outcomes:")
	}
	if anyMints(p.candidates) {
		sentences = append(sentences, fmt.Sprintf("Applying mints a new authority, which no existing "+
			"node trusts, and publishes it at %s.%s%s", p.destination,
			p.destination.kmsKeyAndAccountSentences(), unmountedShareHint(planned)))
	}
	candidates := withoutWarning(p.candidates, wireshare.WarnFirstRun)
	for _, warning := range existingAuthorityWarnings(planned, p.destination, old, candidates, nil) {
		sentences = append(sentences, warning.Detail())
	}
	return strings.Join(sentences, " ")
}
