package authority

import (
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// statesOutcome reports whether a warning says what apply does, rather than what the plan found.
func statesOutcome(kind wireshare.WarningKind) bool {
	return slices.Contains([]wireshare.WarningKind{
		wireshare.WarnMint, wireshare.WarnCopyGone, wireshare.WarnReplaces, wireshare.WarnDirectoryGone,
		wireshare.WarnFirstRun, wireshare.WarnAcceptedChanged, wireshare.WarnRotated,
		wireshare.WarnPreviousRetired, wireshare.WarnPreviousBack,
	}, kind)
}

// choiceWarnings returns the findings of the first choice, and the outcomes of every choice that
// is allowed. An outcome is conditional if any argument in unknown can change it.
func choiceWarnings(
	m model, at storeID, choices []choice, unknown []string,
) (diags diag.Diagnostics) {
	for i, candidate := range choices {
		for _, warning := range candidate.decision.Warnings {
			text := diag.NewWarningDiagnostic(warningText(m, at, warning))
			switch outcome := statesOutcome(warning.Kind); {
			case outcome && candidate.err == nil:
				diags.Append(lifecycle.Conditional(text, unknown...)) // Append drops duplicates
			case !outcome && i == 0:
				diags.Append(text)
			}
		}
	}
	return diags
}

// assumedArguments names the unknown arguments for which the plan assumes the value in state.
func (op *operation) assumedArguments() []string {
	_, unknown := op.plan.withKnownLocation(op.state)
	return unknown
}
