package connection

import (
	"context"

	"github.com/hashicorp/terraform-plugin-log/tflog"
)

// The steps of a run in which something is decided.
const (
	InPlan  = "plan"
	InApply = "apply"
)

// Decided writes one line of the log at INFO, so that a night's log answers why something was done:
// the action, or the reason to refuse one, and the fingerprints that it was decided by. Those that
// are "" are left out.
func (c *Connections) Decided(
	ctx context.Context, step, object, action string, refusal error, by map[string]string,
) {
	if c == nil {
		return
	}
	fields := map[string]any{"step": step, "object": c.Redactor.Text(object), "action": action}
	if refusal != nil {
		fields["action"], fields["reason"] = "refuse", c.Redactor.Text(refusal.Error())
	}
	for name, text := range by {
		if text != "" {
			fields[name] = c.Redactor.Text(text)
		}
	}
	tflog.Info(ctx, "Decided", fields)
}
