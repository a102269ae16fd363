package authority

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// statesOutcome reports whether a warning says what apply does, rather than what the plan found.
func statesOutcome(kind wireshare.WarningKind) bool {
	return slices.Contains([]wireshare.WarningKind{
		wireshare.WarnMint, wireshare.WarnCopyGone, wireshare.WarnReplaces, wireshare.WarnDirectoryGone,
		wireshare.WarnAcceptedChanged, wireshare.WarnRotated,
		wireshare.WarnPreviousRetired, wireshare.WarnPreviousBack,
	}, kind)
}

// choiceWarnings returns the findings of the first choice, and the outcomes of every choice that
// is allowed. An outcome is conditional if any argument in unknown can change it.
func choiceWarnings(
	m model, at destination, choices []choice, unknown []string,
) (diags diag.Diagnostics) {
	for i, candidate := range choices {
		for _, warning := range candidate.decision.Warnings {
			summary, detail := warningText(m, at, warning)
			if warning.Kind == wireshare.WarnMint {
				detail = firstRunNote(candidate.decision) + detail
			}
			text := diag.NewWarningDiagnostic(summary, detail)
			switch outcome := statesOutcome(warning.Kind); {
			case warning.Kind == wireshare.WarnFirstRun: // see firstRunNote and firstRunWarning
			case outcome && candidate.err == nil:
				diags.Append(lifecycle.Conditional(text, unknown...)) // Append drops duplicates
			case !outcome && i == 0:
				diags.Append(text)
			}
		}
	}
	return diags
}

// isFirstRun reports whether the decision installs an authority where billet has not run yet.
func isFirstRun(d wireshare.Decision) bool {
	return slices.ContainsFunc(d.Warnings,
		func(w wireshare.Warning) bool { return w.Kind == wireshare.WarnFirstRun })
}

// firstRunNote begins the warning of a mint or an adoption, so that a first create warns only once.
func firstRunNote(d wireshare.Decision) string {
	if !isFirstRun(d) {
		return ""
	}
	return "billet has not run on this host yet, so applying creates the file deployment-id. "
}

// firstRunWarning takes the place of firstRunNote if a replacement or a moved block reaches a new
// host.
func firstRunWarning(m model, choices []choice, unknown []string) (diags diag.Diagnostics) {
	if slices.ContainsFunc(allowed(choices), isFirstRun) {
		summary, detail := warningText(m, destination{}, wireshare.Warning{Kind: wireshare.WarnFirstRun})
		diags.Append(lifecycle.Conditional(diag.NewWarningDiagnostic(summary, detail), unknown...))
	}
	return diags
}

// createWarning says which existing authority a new instance will use. accepted is the fingerprint
// of the replaced instance, if any. A mint has a separate warning.
func createWarning(
	m model, at destination, accepted string, choices []choice, unknown []string,
) (diags diag.Diagnostics) {
	for _, decision := range allowed(choices) {
		var warning diag.Diagnostic
		deployment := m.Deployment.ValueString()
		switch {
		case decision.Action == wireshare.ActionMint:
			continue
		case decision.Fingerprint == accepted:
			warning = authorityStays(deployment, accepted)
		case decision.Action == wireshare.ActionPublish:
			warning = hostPublishes(m, at, decision.Fingerprint)
		default:
			warning = diag.NewWarningDiagnostic("An existing authority will be adopted", fmt.Sprintf(
				"%sNothing is minted. Applying adopts %s, which is published at %s. Any other workspace "+
					"that manages this store shares that authority.",
				firstRunNote(decision), decision.Fingerprint, at))
		}
		diags.Append(lifecycle.Conditional(warning, unknown...))
	}
	return diags
}

func hostPublishes(m model, to destination, fingerprint string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("This host's authority will be published", fmt.Sprintf(
		"Nothing is minted. Applying publishes %s from %s at %s.%s",
		fingerprint, m.dir(), to, to.inEffectSentences()))
}

// authorityStays warns an operator who replaces the resource to get rid of a leaked key. Terraform
// drops the warnings of a forced replacement's second plan, so -replace shows this warning only
// during apply.
func authorityStays(deployment, fingerprint string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Replacing the resource does not change the authority",
		fmt.Sprintf("Deployment %s keeps authority %s and its private key. To rotate, run the playbook "+
			"billetdev.authority.rotate. If the key has leaked: %s", deployment, fingerprint,
			advice.Guides+"ca-rotation.md#rotate-quickly-after-a-leak"))
}

// assumedArguments names the unknown arguments for which the plan assumes the value in state.
func (op *operation) assumedArguments() []string {
	_, unknown := op.plan.withKnownLocation(op.state)
	return unknown
}
