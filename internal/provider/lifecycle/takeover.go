package lifecycle

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	rschema "github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/defaults"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
)

// SetStateWithDefaults builds the state of an existing object that is imported, moved or listed.
// Attributes that are not in values get their defaults, so that a configuration that omits them
// plans no change.
func SetStateWithDefaults(
	ctx context.Context, state *tfsdk.State, values map[string]any,
) diag.Diagnostics {
	var diags diag.Diagnostics
	for name, attribute := range state.Schema.GetAttributes() {
		value, ok := values[name]
		if !ok {
			value = DefaultOf(ctx, attribute)
		}
		if value != nil {
			diags.Append(state.SetAttribute(ctx, path.Root(name), value)...)
		}
	}
	return diags
}

// DefaultOf returns the attribute's default, or nil if the attribute has no default.
func DefaultOf(ctx context.Context, attribute rschema.Attribute) attr.Value {
	switch typed := attribute.(type) {
	case rschema.StringAttribute:
		if typed.Default != nil {
			var resp defaults.StringResponse
			typed.Default.DefaultString(ctx, defaults.StringRequest{}, &resp)
			return resp.PlanValue
		}
	case rschema.BoolAttribute:
		if typed.Default != nil {
			var resp defaults.BoolResponse
			typed.Default.DefaultBool(ctx, defaults.BoolRequest{}, &resp)
			return resp.PlanValue
		}
	case rschema.MapAttribute:
		if typed.Default != nil {
			var resp defaults.MapResponse
			typed.Default.DefaultMap(ctx, defaults.MapRequest{}, &resp)
			return resp.PlanValue
		}
	case rschema.SingleNestedAttribute:
		if typed.Default != nil {
			var resp defaults.ObjectResponse
			typed.Default.DefaultObject(ctx, defaults.ObjectRequest{}, &resp)
			return resp.PlanValue
		}
	}
	return nil
}

// SetIdentity sets the resource identity. identity is nil if the caller did not request it.
func SetIdentity(
	ctx context.Context, identity *tfsdk.ResourceIdentity, value any,
) diag.Diagnostics {
	if identity == nil {
		return nil
	}
	return identity.Set(ctx, value)
}
