package attrs

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	rschema "github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/objectdefault"
	"github.com/hashicorp/terraform-plugin-framework/types"
)

// DefaultTimeout limits an operation for which timeouts sets no limit.
const DefaultTimeout = 5 * time.Minute

// WithReadTimeout limits a refresh or a plan to timeouts.read, which is already validated.
func WithReadTimeout(ctx context.Context, of timeouts.Value) (context.Context, context.CancelFunc) {
	timeout, _ := of.Read(ctx, DefaultTimeout)
	return context.WithTimeout(ctx, timeout)
}

// Timeouts is the attribute of a resource that plans for itself what the state keeps of it.
func Timeouts(ctx context.Context) rschema.SingleNestedAttribute {
	attribute := timeouts.Attributes(ctx, timeouts.Opts{
		Create: true, Read: true, Update: true, Delete: true,
		CreateDescription: "Time limit for create.", ReadDescription: "Time limit for refresh and plan.",
		UpdateDescription: "Time limit for update.", DeleteDescription: "Time limit for destroy.",
	}).(rschema.SingleNestedAttribute)
	attribute.Computed = true
	attribute.MarkdownDescription = "Time limits, such as `30s`. Default `5m` each."
	return attribute
}

// TimeoutsOrNone are the same with a default. An empty object and none are the same in the state,
// so that the plan after an import is empty for both.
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
