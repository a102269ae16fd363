package provider

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/providerserver"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

type frameworkServer = tfprotov6.ProviderServerWithListResource //nolint:staticcheck // for lists

// defaultingServer sets null arguments in stored state to their schema defaults. Otherwise state
// written before a default existed plans an update from null to that default.
//
// Read cannot do this, because -refresh=false skips Read. The framework's UpgradeState runs only
// after a schema version increase, which every new default would need and which prevents a
// downgrade.
type defaultingServer struct {
	frameworkServer

	provider provider.Provider
}

func newDefaultingServer(p provider.Provider) defaultingServer {
	return defaultingServer{providerserver.NewProtocol6(p)().(frameworkServer), p}
}

func (s defaultingServer) UpgradeResourceState(
	ctx context.Context, req *tfprotov6.UpgradeResourceStateRequest,
) (*tfprotov6.UpgradeResourceStateResponse, error) {
	resp, err := s.frameworkServer.UpgradeResourceState(ctx, req)
	if err != nil || resp.UpgradedState == nil {
		return resp, err
	}
	state, err := withDefaults(ctx, s.resourceSchema(ctx, req.TypeName), resp.UpgradedState)
	if err != nil {
		return nil, fmt.Errorf("setting defaults in the state of %s: %w", req.TypeName, err)
	}
	resp.UpgradedState = &state
	return resp, nil
}

func (s defaultingServer) resourceSchema(ctx context.Context, name string) schema.Schema {
	var resp resource.SchemaResponse
	for _, newResource := range s.provider.Resources(ctx) {
		var metadata resource.MetadataResponse
		r := newResource()
		r.Metadata(ctx, resource.MetadataRequest{ProviderTypeName: providerTypeName}, &metadata)
		if metadata.TypeName == name {
			r.Schema(ctx, resource.SchemaRequest{}, &resp)
		}
	}
	return resp.Schema
}

func withDefaults(
	ctx context.Context, s schema.Schema, stored *tfprotov6.DynamicValue,
) (tfprotov6.DynamicValue, error) {
	stateType := s.Type().TerraformType(ctx)
	state, err := stored.Unmarshal(stateType)
	if err != nil {
		return tfprotov6.DynamicValue{}, err
	}
	state, err = tftypes.Transform(state,
		func(path *tftypes.AttributePath, value tftypes.Value) (tftypes.Value, error) {
			if !value.IsNull() {
				return value, nil
			}
			// The lookup fails for what is not an attribute, such as a map element.
			if attribute, err := s.AttributeAtTerraformPath(ctx, path); err == nil {
				if fallback := lifecycle.DefaultOf(ctx, attribute); fallback != nil {
					return fallback.ToTerraformValue(ctx)
				}
			}
			return value, nil
		})
	if err != nil {
		return tfprotov6.DynamicValue{}, err
	}
	return tfprotov6.NewDynamicValue(stateType, state)
}
