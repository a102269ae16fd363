// Package report holds the building blocks that all diagnostics share.
package report

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
)

// The summary of a diagnostic is constant; its detail says what was found, what was left untouched
// and what to do. Whatever makes one never sees key material.

// TimeIsOver says that a failure came when the time of the resource's own timeouts was over.
func TimeIsOver(ctx context.Context, timeout time.Duration) diag.Diagnostics {
	if !errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return nil
	}
	return One(diag.NewAttributeWarningDiagnostic(path.Root("timeouts"), "Operation timed out",
		fmt.Sprintf("The limit for this operation is %s. To allow longer, set timeouts.", timeout)))
}

// One is for the callers that have a single diagnostic where several can be.
func One(diagnostic diag.Diagnostic) diag.Diagnostics { return diag.Diagnostics{diagnostic} }

// InTheSameRun is what Terraform's users meet first: depends_on does not put the opening off. The
// attribute is one that every write leaves unknown in the plan, also where the fingerprint is
// known.
func InTheSameRun(attribute string) string {
	return "Terraform also opens ephemeral resources during plan. If this apply creates the " +
		"object, make an argument depend on the " + attribute + "."
}

// AsWarning is the warning, in a plan which can no longer refuse, of what apply will refuse.
func AsWarning(refusal diag.Diagnostic) diag.Diagnostic {
	return diag.NewWarningDiagnostic(refusal.Summary(), refusal.Detail())
}
