package memberlist

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/identityschema"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// resourceIdentity identifies a Secret within its cluster.
type resourceIdentity struct {
	Namespace types.String `tfsdk:"namespace"`
	Name      types.String `tfsdk:"name"`
}

func secretIdentity(namespace, name string) resourceIdentity {
	return resourceIdentity{types.StringValue(namespace), types.StringValue(name)}
}

func (m *model) identity() resourceIdentity {
	return resourceIdentity{m.Namespace, m.Name}
}

func (r *secretResource) IdentitySchema(
	_ context.Context, _ resource.IdentitySchemaRequest, resp *resource.IdentitySchemaResponse,
) {
	resp.IdentitySchema = identityschema.Schema{Attributes: map[string]identityschema.Attribute{
		"namespace": identityschema.StringAttribute{
			RequiredForImport: true, Description: "Namespace of the Secret.",
		},
		"name": identityschema.StringAttribute{
			OptionalForImport: true, Description: "Name of the Secret. Default " + keys.DefaultName + ".",
		},
	}}
}

// ImportState takes an identity, namespace/name, or a namespace alone for Antrea's own Secret.
func (r *secretResource) ImportState(
	ctx context.Context, req resource.ImportStateRequest, resp *resource.ImportStateResponse,
) {
	namespace, name, diags := parseImportRequest(ctx, req)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append((&privateState{UnappliedImport: true}).Save(ctx, resp.Private)...)
	resp.Diagnostics.Append(
		lifecycle.SetIdentity(ctx, resp.Identity, secretIdentity(namespace, name))...)
	resp.Diagnostics.Append(lifecycle.SetStateWithDefaults(ctx, &resp.State, map[string]any{
		"namespace": namespace, "name": name, "origin": originImported,
	})...)
}

func parseImportRequest(
	ctx context.Context, req resource.ImportStateRequest,
) (namespace, name string, diags diag.Diagnostics) {
	invalid := badImportIDDiagnostic
	if req.ID == "" && req.Identity != nil && !req.Identity.Raw.IsFullyNull() {
		var identity resourceIdentity
		diags = req.Identity.Get(ctx, &identity)
		namespace, name = identity.Namespace.ValueString(), identity.Name.ValueString()
		if identity.Name.IsNull() {
			name = keys.DefaultName
		}
		invalid = badImportIdentityDiagnostic
	} else {
		var named bool
		if namespace, name, named = strings.Cut(req.ID, "/"); !named {
			name = keys.DefaultName
		}
	}
	if problems := validateSecretName(namespace, name); len(problems) > 0 {
		diags.Append(invalid(problems))
	}
	return namespace, name, diags
}

func validateSecretName(namespace, name string) []string {
	return slices.Concat(validation.IsDNS1123Label(namespace), validation.IsDNS1123Subdomain(name))
}

const importIDGuideSection advice.Section = "import.md#import-by-id-or-identity"

func badImportIDDiagnostic(problems []string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Invalid import ID", fmt.Sprintf(
		"The ID must be namespace/name, such as kube-system/%s, or a namespace alone: %s\n\nSteps: %s",
		keys.DefaultName, strings.Join(problems, "; "), importIDGuideSection))
}

func badImportIdentityDiagnostic(problems []string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("Invalid import identity", fmt.Sprintf(
		"The identity must be a namespace and a name, such as kube-system and %s, or a "+
			"namespace alone: %s\n\nSteps: %s",
		keys.DefaultName, strings.Join(problems, "; "), importIDGuideSection))
}

// nothingToImportWarning names the cluster, which Terraform's own error for a missing import does
// not.
func nothingToImportWarning(msgCtx messageContext) diag.Diagnostic {
	return warningf("Provider's cluster has no such Secret",
		"%s does not exist. An import reads only the provider's cluster. If the resource has its "+
			"own kubernetes argument, leave the import out: apply adopts an existing Secret.",
		msgCtx.secretAndCluster())
}
