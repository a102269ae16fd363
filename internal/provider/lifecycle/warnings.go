package lifecycle

import (
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
)

// deletionSkipReason completes the sentence "... was not deleted because".
type deletionSkipReason string

const (
	usedByOtherResource deletionSkipReason = "another resource created, adopted or updated it " +
		"during this apply"
	usedByReplacement      deletionSkipReason = "the replacement adopts it"
	mayBeUsedByReplacement deletionSkipReason = "the replacement may adopt it"
	replacedByOtherObject  deletionSkipReason = "the resource continues with a different object"
)

func deletionSkippedWarning(displayName string, reason deletionSkipReason) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Deletion skipped", fmt.Sprintf("Terraform did not delete %s "+
		"because %s. Only the old state entry is removed.", displayName, reason))
}

func otherKeyAdoptedWarning(old claims.Claim, adopted string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Replacement adopted a different key", fmt.Sprintf(
		"The accepted key of %s was %s, and the replacement found %s. Agents with different primary "+
			"keys cannot communicate.", old.DisplayName, old.AcceptedFingerprint, adopted))
}

// AssumedLocationWarning warns that the plan assumes the object in state for unknown arguments.
func AssumedLocationWarning(displayName string, arguments ...string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Managed object is unknown until apply", fmt.Sprintf(
		"Not known before apply: %s. The plan assumes %s. If apply finds a different object, it stops "+
			"without writing, and the next plan shows the replacement.",
		strings.Join(arguments, ", "), displayName))
}

// ChecksDeferredWarning warns that the plan of a create could not read anything.
func ChecksDeferredWarning(arguments ...string) diag.Diagnostic {
	return diag.NewWarningDiagnostic("Managed object is unknown until apply", fmt.Sprintf(
		"Not known before apply: %s. Checks are deferred until apply, and so is the effect of any "+
			"consent.", strings.Join(arguments, ", ")))
}
