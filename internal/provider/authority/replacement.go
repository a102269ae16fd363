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
	op.private.PlannedLocation = op.config.location()
	op.normalize(ctx)
	op.claims.RecordPrior(claims.IDs{op.plan.hostID()}, op.asPrior())
	claim := op.stateClaim(ctx, claims.Forget)
	claim.Replacement = true
	change := op.identityChange()
	if err := op.steps().PlanReplacement(claim, change, op.plan.DeletionPolicy); err != nil {
		return err
	}
	destroy, err := op.checkDestroy(ctx, claim)
	if err != nil {
		return err
	}
	// Preview the create here: Terraform drops the warnings of the create's own plan, and that plan
	// has no state from which to take an unknown deployment.
	create := op.previewCreate(ctx)
	if op.plan.Deployment.IsUnknown() {
		if len(create.choices) > 0 && create.choices[0].decision.Action == wireshare.ActionMint &&
			claim.Accepted != "" {
			return lifecycle.MissingKey(claim)
		}
		create = preview{} // the preview has assumed the deployment in state
	}
	if destroy != nil {
		op.diags.Append(replacementWarning(change.Argument, *destroy, op.assumed, create))
	}
	others := withoutWarning(create.choices, wireshare.WarnMint) // replacementWarning includes it
	op.diags.Append(choiceWarnings(op.assumed, create.to, others, create.undecided)...)
	op.diags.Append(firstRunWarning(op.assumed, others, create.undecided)...)
	op.diags.Append(keyInOtherRegion(create.to.storeID, create.to.key)...)
	return nil
}

// preview is the plan of a replacement's create. It is zero if the checks must wait for apply.
type preview struct {
	choices   []choice
	undecided []string
	to        destination
}

// previewCreate reports no error, because the create's own plan does.
func (op *operation) previewCreate(ctx context.Context) preview {
	t := op.resolve(ctx, op.assumed, model{})
	if t.unknown || op.plan.StateDir.IsUnknown() || !op.plan.store().locationKnown {
		return preview{}
	}
	t.settings.Used = op.prior().Consents
	store := open(ctx, op.connections, t.store, t.dir)
	observed, err := t.observe(ctx, store, nil)
	if err != nil {
		return preview{}
	}
	choices, undecided := t.choose(&op.plan, observed, func(wireshare.Decision) error { return nil })
	to, _ := t.destination(ctx, store, observed, allowed(choices))
	return preview{choices, undecided, to}
}

// withoutWarning drops a warning that the caller reports in a different way.
func withoutWarning(choices []choice, kind wireshare.WarningKind) []choice {
	choices = slices.Clone(choices)
	for i := range choices {
		choices[i].decision.Warnings = slices.DeleteFunc(slices.Clone(choices[i].decision.Warnings),
			func(w wireshare.Warning) bool { return w.Kind == kind })
	}
	return choices
}

// replacementWarning describes both halves of a replacement in one warning. Another workspace's
// state or variables cause such a replacement, and each half alone looks like an ordinary destroy
// or create.
func replacementWarning(
	argument string, destroy destruction, planned model, create preview,
) diag.Diagnostic {
	summary := "Replacement changes " + argument
	if destroy.deletes() {
		summary += ", and deletes the published authority"
	}
	old := attrs.Fingerprint(destroy.state.Fingerprint)
	return diag.NewWarningDiagnostic(summary, fmt.Sprintf(
		"The state names %s, but this run names %s. %s%s%s\n\n%s",
		destroy.state.subject(), planned.subject(), lifecycle.AskAboutWorkspace,
		paste.Block("Old authority: "+old, "New authority: "+create.authority()),
		destroy.effectText(), create.effectText(planned, old)))
}

// authority names the authority that the create would accept.
func (p preview) authority() string {
	switch decisions := allowed(p.choices); {
	case len(p.choices) == 0, len(p.undecided) > 0:
		return "unknown until apply"
	case len(decisions) == 0:
		return "none, because the create is refused"
	case mints(p.choices):
		return "not minted until apply"
	default:
		return decisions[0].Fingerprint
	}
}

// effectText says where the create's authority comes from. old is the replaced fingerprint.
func (p preview) effectText(planned model, old string) string {
	var sentences []string
	if len(p.undecided) > 0 {
		sentences = append(sentences,
			"Not known before apply: "+strings.Join(p.undecided, ", ")+". Possible outcomes:")
	}
	if mints(p.choices) {
		sentences = append(sentences, fmt.Sprintf("Applying mints a new authority, which no existing "+
			"node trusts, and publishes it at %s.%s%s", p.to, p.to.inEffectSentences(), mountHint(planned)))
	}
	choices := withoutWarning(p.choices, wireshare.WarnFirstRun)
	for _, warning := range createWarning(planned, p.to, old, choices, nil) {
		sentences = append(sentences, warning.Detail())
	}
	return strings.Join(sentences, " ")
}
