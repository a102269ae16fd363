// Package report holds the building blocks that all diagnostics share.
package report

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
)

// A diagnostic's summary is constant. Its detail says what was found, whether anything was written,
// and what to do. Code that builds a diagnostic never receives key material.

// TimedOut returns a warning if the operation exceeded its limit in the timeouts argument.
func TimedOut(ctx context.Context, timeout time.Duration) diag.Diagnostics {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil
	}
	return One(diag.NewAttributeWarningDiagnostic(path.Root("timeouts"), "Operation timed out",
		fmt.Sprintf("The limit for this operation is %s. To allow longer, set timeouts.", timeout)))
}

// Refusal returns the error that prints the message.
func Refusal(summary string, message advice.Message) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summary, message.String())
}

// One wraps a single diagnostic in a list.
func One(diagnostic diag.Diagnostic) diag.Diagnostics { return diag.Diagnostics{diagnostic} }

// SameRunHint explains a common surprise: depends_on does not delay opening an ephemeral resource
// until apply. attribute must be unknown in every plan that writes, even if the fingerprint is
// known.
func SameRunHint(attribute string) string {
	return "Terraform also opens ephemeral resources during plan. If this apply creates the " +
		"object, make an argument depend on the " + attribute + "."
}

// AsWarning turns an error into a warning, for a step that must report a problem but cannot fail.
func AsWarning(refusal diag.Diagnostic) diag.Diagnostic {
	return diag.NewWarningDiagnostic(refusal.Summary(), refusal.Detail())
}
