package authority

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// describesApplyOutcome reports whether a warning says what apply does, rather than what the plan
// found.
func describesApplyOutcome(kind wireshare.WarningKind) bool {
	return slices.Contains([]wireshare.WarningKind{
		wireshare.WarnMint, wireshare.WarnCopyGone, wireshare.WarnReplaces, wireshare.WarnDirectoryGone,
		wireshare.WarnAcceptedChanged, wireshare.WarnRotated,
		wireshare.WarnPreviousRetired, wireshare.WarnPreviousBack, wireshare.WarnPreviousUnchecked,
	}, kind)
}

// decisionWarnings returns the findings of the first candidate, and the outcomes of every candidate
// that is allowed. An outcome is conditional if any argument in unknown can change it.
func decisionWarnings(
	m model, destination publishDestination, candidates []possibleDecision, unknown []string,
) (diags diag.Diagnostics) {
	for i, candidate := range candidates {
		for _, warning := range candidate.decision.Warnings {
			summary, detail := warningText(m, destination, warning)
			if warning.Kind == wireshare.WarnMint {
				detail = billetHasNotRunSentence(m, candidate.decision) + detail
			}
			text := diag.NewWarningDiagnostic(summary, detail)
			switch outcome := describesApplyOutcome(warning.Kind); {
			case warning.Kind == wireshare.WarnFirstRun: // reported separately
			case outcome && candidate.err == nil:
				diags.Append(lifecycle.RewordWillAsMay(text, unknown...)) // Append drops duplicates
			case !outcome && i == 0:
				diags.Append(text)
			}
		}
	}
	return diags
}

// findFirstRun returns the warning of a decision that installs an authority where billet has not
// run yet.
func findFirstRun(d wireshare.Decision) (wireshare.Warning, bool) {
	for _, warning := range d.Warnings {
		if warning.Kind == wireshare.WarnFirstRun {
			return warning, true
		}
	}
	return wireshare.Warning{}, false
}

// billetHasNotRunSentence begins the warning of a mint or an adoption, so that a first create warns
// only once.
func billetHasNotRunSentence(m model, d wireshare.Decision) string {
	switch warning, found := findFirstRun(d); {
	case !found:
		return ""
	case warning.DirMissing:
		return stateDirMissingDetail(m.expandedStateDir()) + " "
	default:
		return "billet has not run on this host yet, so applying creates the file deployment-id. "
	}
}

func stateDirMissingDetail(dir string) string {
	return "The plan found that " + dir + " does not exist, which is normal only at a first " +
		"install. Check state_dir, because applying writes the private key there."
}

// billetHasNotRunWarning takes the place of billetHasNotRunSentence if a replacement or a moved
// block reaches a new host.
func billetHasNotRunWarning(
	m model, candidates []possibleDecision, unknown []string,
) (diags diag.Diagnostics) {
	for _, decision := range allowedDecisions(candidates) {
		if warning, found := findFirstRun(decision); found {
			text := diag.NewWarningDiagnostic(warningText(m, publishDestination{}, warning))
			diags.Append(lifecycle.RewordWillAsMay(text, unknown...)) // Append drops duplicates
		}
	}
	return diags
}

// existingAuthorityWarnings says which existing authority a new instance will use. accepted is the
// fingerprint of the replaced instance, if any. A mint has a separate warning.
func existingAuthorityWarnings(
	m model, destination publishDestination, accepted string, candidates []possibleDecision,
	unknown []string,
) (diags diag.Diagnostics) {
	for _, decision := range allowedDecisions(candidates) {
		var warning diag.Diagnostic
		deployment := m.Deployment.ValueString()
		switch {
		case decision.Action == wireshare.ActionMint:
			continue
		case decision.Fingerprint == accepted:
			warning = replacementKeepsAuthorityWarning(deployment, accepted)
		case decision.Action == wireshare.ActionPublish:
			warning = publishFromHostWarning(m, destination, decision.Fingerprint)
		default:
			warning = diag.NewWarningDiagnostic("An existing authority will be adopted", fmt.Sprintf(
				"%sNothing is minted. Applying adopts %s, which is published at %s. Any other workspace "+
					"that manages this store shares that authority.",
				billetHasNotRunSentence(m, decision), decision.Fingerprint, destination))
		}
		diags.Append(lifecycle.RewordWillAsMay(warning, unknown...))
	}
	return diags
}

func publishFromHostWarning(
	m model, destination publishDestination, fingerprint string,
) diag.Diagnostic {
	return diag.NewWarningDiagnostic("This host's authority will be published", fmt.Sprintf(
		"Nothing is minted. Applying publishes %s from %s at %s.%s",
		fingerprint, m.expandedStateDir(), destination, destination.kmsKeyAndAccountSentences()))
}

// replacementKeepsAuthorityWarning warns an operator who replaces the resource to get rid of a
// leaked key. Terraform drops the warnings of a forced replacement's second plan, so -replace shows
// this warning only during apply.
func replacementKeepsAuthorityWarning(deployment, fingerprint string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Replacing the resource does not change the authority",
		fmt.Sprintf("Deployment %s keeps authority %s and its private key. To rotate, run the playbook "+
			"billetdev.authority.rotate. If the key has leaked: %s", deployment, fingerprint,
			advice.Guides+"ca-rotation.md#rotate-quickly-after-a-leak"))
}

// unknownLocationArguments names the unknown arguments for which the plan assumes the value in
// state.
func (op *operation) unknownLocationArguments() []string {
	_, unknown := op.plan.withAssumedLocation(op.state)
	return unknown
}
