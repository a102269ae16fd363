package attrs

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	rschema "github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/objectdefault"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// DefaultTimeout limits an operation for which timeouts sets no limit.
const DefaultTimeout = 5 * time.Minute

// Timeout returns one operation's limit, given a method of timeouts.Value such as Create. A limit
// that is not positive would fail the operation before it starts, so the default applies instead.
func Timeout(
	ctx context.Context,
	configured func(context.Context, time.Duration) (time.Duration, diag.Diagnostics),
) (time.Duration, diag.Diagnostics) {
	timeout, diags := configured(ctx, DefaultTimeout)
	if timeout <= 0 {
		timeout = DefaultTimeout
	}
	return timeout, diags
}

// WithReadTimeout limits a refresh or a plan to timeouts.read, which is already validated.
func WithReadTimeout(ctx context.Context, of timeouts.Value) (context.Context, context.CancelFunc) {
	timeout, _ := Timeout(ctx, of.Read)
	return context.WithTimeout(ctx, timeout)
}

// positiveTimeout warns of a limit that Timeout replaces. An error would break configurations that
// plan successfully because they never reach the operation.
type positiveTimeout struct{}

func (positiveTimeout) Description(context.Context) string { return "a positive duration" }

func (v positiveTimeout) MarkdownDescription(ctx context.Context) string {
	return v.Description(ctx)
}

func (positiveTimeout) ValidateString(
	_ context.Context, req validator.StringRequest, resp *validator.StringResponse,
) {
	if timeout, err := time.ParseDuration(req.ConfigValue.ValueString()); err == nil && timeout <= 0 {
		resp.Diagnostics.AddAttributeWarning(req.Path, "Timeout is not positive", fmt.Sprintf(
			"%s is zero or negative, so the default of %g minutes is used instead. Set a positive "+
				"duration such as 10m, or remove the argument.", req.Path, DefaultTimeout.Minutes()))
	}
}

// Timeouts returns a computed timeouts attribute without a default. The resource's ModifyPlan must
// set the planned value.
func Timeouts(ctx context.Context) rschema.SingleNestedAttribute {
	attribute := timeouts.Attributes(ctx, timeouts.Opts{
		Create: true, Read: true, Update: true, Delete: true,
		CreateDescription: "Time limit for create.", ReadDescription: "Time limit for refresh and plan.",
		UpdateDescription: "Time limit for update.", DeleteDescription: "Time limit for destroy.",
	}).(rschema.SingleNestedAttribute)
	for name, nested := range attribute.Attributes {
		limit := nested.(rschema.StringAttribute)
		limit.Validators = append(limit.Validators, positiveTimeout{})
		attribute.Attributes[name] = limit
	}
	attribute.Computed = true
	attribute.MarkdownDescription = "Time limits, such as `10m`. Default `5m` each, which also " +
		"replaces a zero or negative value."
	return attribute
}

// TimeoutsOrNone is Timeouts with an empty object as the default. An omitted argument and an empty
// object then have the same state, so the plan after an import is empty for both.
func TimeoutsOrNone(ctx context.Context) rschema.Attribute {
	attribute := Timeouts(ctx)
	of := map[string]attr.Type{}
	none := map[string]attr.Value{}
	for name := range attribute.Attributes {
		of[name], none[name] = types.StringType, types.StringNull()
	}
	attribute.Default = objectdefault.StaticValue(types.ObjectValueMust(of, none))
	return attribute
}
