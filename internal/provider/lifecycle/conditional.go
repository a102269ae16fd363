package lifecycle

import (
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
)

// RewordWillAsMay rewords a warning from "will" to "may", because the outcome depends on the
// unknown arguments. Without unknown arguments, it returns the warning unchanged.
func RewordWillAsMay(warning diag.Diagnostic, unknown ...string) diag.Diagnostic {
	if warning == nil || len(unknown) == 0 {
		return warning
	}
	possible := diag.NewWarningDiagnostic(strings.Replace(warning.Summary(), " will ", " may ", 1),
		fmt.Sprintf("Not known before apply: %s. This is one possible outcome:\n\n%s",
			strings.Join(unknown, ", "), warning.Detail()))
	if located, ok := warning.(diag.DiagnosticWithPath); ok {
		return diag.WithPath(located.Path(), possible)
	}
	return possible
}
