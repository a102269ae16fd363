package memberlist

import (
	"context"
	"errors"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/list/schema"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

var (
	_ list.ListResourceWithConfigure = (*secretListResource)(nil)
)

func NewList() list.ListResource { return &secretListResource{} }

// secretListResource lists the Secrets that may be imported. It shares type name and connections
// with the resource.
type secretListResource struct{ secretResource }

type listModel struct {
	Namespace types.String `tfsdk:"namespace"`
	Name      types.String `tfsdk:"name"`
}

func (l *secretListResource) ListResourceConfigSchema(
	_ context.Context, _ list.ListResourceSchemaRequest, resp *list.ListResourceSchemaResponse,
) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Finds memberlist Secrets to import. Reads only metadata, and needs " +
			"`list` on Secrets of this name, which `resourceNames` can grant.",
		Attributes: map[string]schema.Attribute{
			"namespace": schema.StringAttribute{
				Optional: true, Validators: []validator.String{namespaceValidator()},
				MarkdownDescription: "Namespace to search. Default: all namespaces, which needs a " +
					"ClusterRole.",
			},
			"name": schema.StringAttribute{
				Optional: true, Validators: []validator.String{secretNameValidator()},
				MarkdownDescription: "Name of the Secrets. Default `" + keys.DefaultName + "`.",
			},
		},
	}
}

// List sends a LIST of metadata and reads no key.
func (l *secretListResource) List(
	ctx context.Context, req list.ListRequest, stream *list.ListResultsStream,
) {
	var config listModel
	// Without a config block there is no object to read.
	if !req.Config.Raw.IsNull() {
		if diags := req.Config.Get(ctx, &config); diags.HasError() {
			stream.Results = list.ListResultsStreamDiagnostics(diags)
			return
		}
	}
	if config.Name.IsNull() {
		config.Name = types.StringValue(keys.DefaultName)
	}
	found, err := l.findSecrets(ctx, config, req.Limit)
	if err != nil {
		model := model{Namespace: config.Namespace, Name: config.Name}
		stream.Results = list.ListResultsStreamDiagnostics(listFailedDiagnostics(model, err))
		return
	}
	stream.Results = func(push func(list.ListResult) bool) {
		for _, secret := range found {
			if !push(newListResult(ctx, req, secret)) {
				return
			}
		}
	}
}

func (l *secretListResource) findSecrets(
	ctx context.Context, config listModel, limit int64,
) ([]kube.SecretName, error) {
	ctx, cancel := context.WithTimeout(ctx, attrs.DefaultTimeout)
	defer cancel()
	cluster, err := l.connections.Cluster(types.ObjectNull(nil))
	if err != nil {
		return nil, err
	}
	return cluster.SecretsNamed(ctx, config.Namespace.ValueString(), config.Name.ValueString(), limit)
}

// newListResult describes one Secret for an import. The keys are not read, so there are no
// fingerprints.
func newListResult(
	ctx context.Context, req list.ListRequest, secret kube.SecretName,
) list.ListResult {
	result := req.NewListResult(ctx)
	result.DisplayName = secret.Namespace + "/" + secret.Name
	result.Diagnostics.Append(
		lifecycle.SetIdentity(ctx, result.Identity, secretIdentity(secret.Namespace, secret.Name))...)
	if req.IncludeResource {
		result.Diagnostics.Append(setListedResourceState(ctx, result.Resource, secret)...)
	}
	return result
}

func setListedResourceState(
	ctx context.Context, into *tfsdk.Resource, secret kube.SecretName,
) diag.Diagnostics {
	state := tfsdk.State{Raw: into.Raw, Schema: into.Schema}
	diags := lifecycle.SetStateWithDefaults(ctx, &state, map[string]any{
		"namespace": secret.Namespace, "name": secret.Name, "uid": secret.UID,
		"id": secret.Namespace + "/" + secret.Name, "origin": originImported,
	})
	into.Raw = state.Raw
	return diags
}

// listFailedDiagnostics explains why no Secrets could be listed.
func listFailedDiagnostics(model model, err error) diag.Diagnostics {
	var request *kube.RequestError
	if !errors.As(err, &request) || request.PluginFailed() {
		return secretErrorDiagnostics(messageContext{
			namespace:          model.Namespace.ValueString(),
			name:               model.Name.ValueString(),
			resourceConnection: model.Kubernetes,
		}, err)
	}
	where, grant := "namespace "+model.Namespace.ValueString(), "This role grants the denied access:"
	if model.Namespace.IsNull() {
		where, grant = "all namespaces", "To avoid a ClusterRole, set namespace. "+grant
	}
	remedy := requestRemedy(err, request, grant+request.RoleManifest())
	return report.One(errorDiagnostic("Secrets could not be listed",
		"Cannot list Secrets named %s in %s as %s.%s\n\nCause: %s",
		model.Name.ValueString(), where, request.Identity, remedy, request))
}
