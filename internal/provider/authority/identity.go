package authority

import (
	"context"
	"errors"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/identityschema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// resourceIdentity holds the values that an import needs. An update can change the store, so the
// identity is mutable.
type resourceIdentity struct {
	Deployment      types.String `tfsdk:"deployment"`
	StateDir        types.String `tfsdk:"state_dir"`
	SecretID        types.String `tfsdk:"secrets_manager"`
	ParameterPrefix types.String `tfsdk:"ssm_parameter"`
	FilePath        types.String `tfsdk:"file"`
	Region          types.String `tfsdk:"region"`
}

// fieldsByStoreKind maps each kind of store to the identity's field for that kind.
func (i *resourceIdentity) fieldsByStoreKind() map[string]*types.String {
	return map[string]*types.String{
		kindSecretsManager: &i.SecretID, kindSSMParameter: &i.ParameterPrefix, kindFile: &i.FilePath,
	}
}

func (m *model) identity() resourceIdentity {
	identity := resourceIdentity{Deployment: m.Deployment, StateDir: m.StateDir}
	for kind, place := range identity.fieldsByStoreKind() {
		if one, ok := m.Store.Attributes()[kind].(types.Object); ok && !one.IsNull() {
			*place, _ = one.Attributes()[nameAttributeByStoreKind[kind]].(types.String)
			identity.Region, _ = one.Attributes()["region"].(types.String)
		}
	}
	return identity
}

// refreshIdentity sets the identity from the state, but adds no region to a stored identity. An
// import puts the provider's region into the state alone, and -refresh-only would report its
// addition to the identity as a change.
func (m *model) refreshIdentity(
	ctx context.Context, stored *tfsdk.ResourceIdentity,
) diag.Diagnostics {
	refreshed := m.identity()
	if stored != nil && !stored.Raw.IsFullyNull() {
		var before resourceIdentity
		if diags := stored.Get(ctx, &before); diags.HasError() {
			return diags
		}
		if before.Region.IsNull() {
			refreshed.Region = before.Region
		}
	}
	return lifecycle.SetIdentity(ctx, stored, refreshed)
}

func (r *authorityResource) IdentitySchema(
	_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse,
) {
	optional := func(description string) identityschema.StringAttribute {
		return identityschema.StringAttribute{OptionalForImport: true, Description: description}
	}
	resp.IdentitySchema = identityschema.Schema{Attributes: map[string]identityschema.Attribute{
		"deployment": identityschema.StringAttribute{
			RequiredForImport: true, Description: "billet deployment ID.",
		},
		"state_dir": identityschema.StringAttribute{
			OptionalForImport: true, Description: "billet's state directory, if the resource has one.",
		},
		kindSecretsManager: optional("Secret name or full ARN. Set exactly one store."),
		kindSSMParameter:   optional("Parameter path prefix."),
		kindFile:           optional("Path of the file."),
		"region":           optional("Overrides the provider's region."),
	}}
}

var importIDPattern = regexp.MustCompile(`^deployment=([^,]*)(?:,state_dir=(.+))??,(` +
	strings.Join(slices.Sorted(maps.Keys(nameAttributeByStoreKind)), "|") + `)=(.*)$`)

// importRegionPattern splits the optional region from the name of an AWS store. Such a name has no
// comma.
var importRegionPattern = regexp.MustCompile(`^([^,]*),region=([^,]*)$`)

// ImportState accepts an identity, or an ID such as deployment=ID,state_dir=PATH,file=PATH. The ID
// of an AWS store ends with the region if that region differs from the provider's region.
func (r *authorityResource) ImportState(
	ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse,
) {
	var identity resourceIdentity
	refusal := badImportIDDiagnostic
	if req.ID == "" && req.Identity != nil && !req.Identity.Raw.IsFullyNull() {
		refusal = badImportIdentityDiagnostic
		resp.Diagnostics.Append(req.Identity.Get(ctx, &identity)...)
	} else if parts := importIDPattern.FindStringSubmatch(req.ID); parts != nil {
		identity.Deployment, identity.StateDir = types.StringValue(parts[1]), attrs.OrNull(parts[2])
		place := parts[4]
		if in := importRegionPattern.FindStringSubmatch(place); in != nil && parts[3] != kindFile {
			place, identity.Region = in[1], types.StringValue(in[2])
		}
		*identity.fieldsByStoreKind()[parts[3]] = types.StringValue(place)
	}
	kind, problems := identity.validate(ctx)
	for _, problem := range problems {
		resp.Diagnostics.Append(refusal(problem))
	}
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(lifecycle.SetIdentity(ctx, resp.Identity, identity)...)
	resp.Diagnostics.Append(lifecycle.SetStateWithDefaults(ctx, &resp.State, map[string]any{
		"deployment": identity.Deployment, "state_dir": identity.StateDir,
		"store": newStoreObject(kind, identity.fieldsByStoreKind()[kind].ValueString(), identity.Region),
	})...)
}

var regionPattern = regexp.MustCompile(`^[a-z0-9-]+$`)

// validate returns the kind of the identity's store, and any problems.
func (i *resourceIdentity) validate(ctx context.Context) (kind string, problems []string) {
	places := i.fieldsByStoreKind()
	for name, place := range places {
		if place.IsNull() {
			continue
		}
		if kind != "" {
			return "", []string{"The identity names more than one store."}
		}
		kind = name
	}
	if kind == "" {
		return "", []string{""}
	}
	if !i.Region.IsNull() && (kind == kindFile || !regionPattern.MatchString(i.Region.ValueString())) {
		problems = append(problems, "region must be a name such as eu-west-1, and needs an AWS store.")
	}
	for _, one := range []struct {
		name  string
		value types.String
		valid validator.String
	}{
		{"deployment", i.Deployment, deploymentValidator()},
		{"state_dir", i.StateDir, attrs.AbsolutePath()},
		{kind, *places[kind], storeNameValidator(kind)},
	} {
		if one.value.IsNull() && one.name != "state_dir" {
			problems = append(problems, one.name+" is missing.")
		}
		var found validator.StringResponse
		request := validator.StringRequest{Path: path.Root(one.name), ConfigValue: one.value}
		one.valid.ValidateString(ctx, request, &found)
		for _, problem := range found.Diagnostics {
			problems = append(problems, problem.Detail())
		}
	}
	return kind, problems
}

func badImportIdentityDiagnostic(problem string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Invalid import identity", strings.TrimSpace(
		"Set deployment (32 lowercase hex characters) and exactly one of secrets_manager, "+
			"ssm_parameter and file. state_dir and region are optional. Paths must be absolute. "+problem))
}

func badImportIDDiagnostic(problem string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Invalid import ID", "Use one of these forms:"+paste.Block(
		"deployment=ID,state_dir=PATH,secrets_manager=NAME[,region=REGION]",
		"deployment=ID,state_dir=PATH,ssm_parameter=PREFIX[,region=REGION]",
		"deployment=ID,state_dir=PATH,file=PATH",
	)+"ID has 32 lowercase hex characters, and paths are absolute. Omit state_dir if the resource "+
		"has none. "+problem)
}

// isRegionError reports whether the provider's region is missing or invalid.
func isRegionError(err error) bool {
	invalid, ok := errors.AsType[*setting.Error](err)
	return ok && invalid.Attribute == "region"
}

// importNeedsRegionDiagnostic asks for the region in the import ID, because Terraform does not pass
// the configuration to an import.
func importNeedsRegionDiagnostic(cause error) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Invalid connection setting",
		"Nothing was imported. An import cannot see the resource's store argument. If the region is set "+
			"there, end the import ID with ,region=REGION or add region to the identity."+
			"\n\nCause: "+cause.Error())
}
