// Package provider assembles the Terraform provider from its functions and from one subpackage for
// each kind of object. The rules for handling secrets are in packages that do not import Terraform.
package provider

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	"github.com/hashicorp/terraform-plugin-framework/function"
	"github.com/hashicorp/terraform-plugin-framework/list"
	"github.com/hashicorp/terraform-plugin-framework/provider"
	"github.com/hashicorp/terraform-plugin-framework/provider/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/authority"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/memberlist"
)

var (
	_ provider.ProviderWithValidateConfig     = (*billetProvider)(nil)
	_ provider.ProviderWithEphemeralResources = (*billetProvider)(nil)
	_ provider.ProviderWithFunctions          = (*billetProvider)(nil)
	_ provider.ProviderWithListResources      = (*billetProvider)(nil)

	_ memberlist.ProviderData = resourceData{}
	_ authority.ProviderData  = resourceData{}
)

const providerTypeName = "billet"

// billetProvider is one provider instance.
type billetProvider struct {
	version string
	// configured holds the callbacks that each Configure runs.
	configured []func()
	// process holds the environment, redactor and transport that the connections use.
	process setting.Process
	// validated means that Terraform has validated the provider block with this instance.
	validated atomic.Bool
}

type providerModel struct {
	Kubernetes types.Object `tfsdk:"kubernetes"`
	AWS        types.Object `tfsdk:"aws"`
}

func (p *billetProvider) Metadata(
	_ context.Context, _ provider.MetadataRequest, resp *provider.MetadataResponse,
) {
	resp.TypeName = providerTypeName
	resp.Version = p.version
}

func (p *billetProvider) Schema(
	_ context.Context, _ provider.SchemaRequest, resp *provider.SchemaResponse,
) {
	resp.Schema = schema.Schema{
		MarkdownDescription: "Manages Antrea's gossip keys and billet's certificate authority. Key " +
			"material stays out of state, plans, logs and diagnostics. Plan never writes, and nothing " +
			"in use is replaced without consent.",
		Attributes: attrs.Build(map[string]attrs.Field{
			"kubernetes": connection.KubernetesField("Cluster connection, opened only when needed. " +
				"Arguments override their environment variables, which override `KUBECONFIG`. There is " +
				"no default cluster."),
			"aws": connection.AWSField(),
		}, attrs.ProviderAttribute),
	}
}

// settingsOf converts the provider configuration to Kubernetes and AWS connection settings.
func settingsOf(
	ctx context.Context, config tfsdk.Config,
) (kubeconfig.Settings, awsclient.Settings, diag.Diagnostics) {
	var model providerModel
	diags := attrs.Get(ctx, config, &model)
	if diags.HasError() {
		return kubeconfig.Settings{}, awsclient.Settings{}, diags
	}
	kubernetes, found := connection.KubernetesSettings(model.Kubernetes)
	diags.Append(connection.SettingDiagnostics("kubernetes", found)...)
	aws, found := connection.AWSSettings(model.AWS)
	diags.Append(connection.SettingDiagnostics("aws", found)...)
	return kubernetes, aws, diags
}

func (p *billetProvider) ValidateConfig(
	ctx context.Context, req provider.ValidateConfigRequest, resp *provider.ValidateConfigResponse,
) {
	p.validated.Store(true)
	kubernetes, aws, diags := settingsOf(ctx, req.Config)
	resp.Diagnostics.Append(diags...)
	resp.Diagnostics.Append(connection.SettingDiagnostics("kubernetes", kubernetes.Validate())...)
	resp.Diagnostics.Append(connection.SettingDiagnostics("aws", aws.Validate())...)
}

func (p *billetProvider) Configure(
	ctx context.Context, req provider.ConfigureRequest, resp *provider.ConfigureResponse,
) {
	for _, do := range p.configured {
		do()
	}
	kubernetes, aws, diags := settingsOf(ctx, req.Config)
	resp.Diagnostics.Append(diags...)
	var model providerModel
	resp.Diagnostics.Append(attrs.Get(ctx, req.Config, &model)...)
	process := p.process
	options, invalid := connection.AWSOptionsOf(model.AWS, process.Env)
	resp.Diagnostics.Append(connection.SettingDiagnostics("aws", invalid)...)
	if resp.Diagnostics.HasError() {
		return
	}
	if aws.HTTPProxyUnused(process.Env) {
		// The warning has no attribute path: Terraform would quote the line, which may hold a password.
		resp.Diagnostics.AddWarning("aws.http_proxy is not used for HTTPS",
			"Requests to AWS use HTTPS, so they bypass this proxy. Unlike hashicorp/aws, this provider "+
				"uses http_proxy only for http:// endpoints. Set aws.https_proxy, or remove http_proxy.")
	}
	process.UserAgent = fmt.Sprintf("%s/%s Terraform/%s", setting.Product, p.version,
		req.TerraformVersion)
	empty := model.Kubernetes.IsNull() && model.AWS.IsNull()
	if empty {
		aws.Note = connection.EmptyConfiguration
	}
	connections := &connection.Connections{
		Redactor: process.Redactor, Empty: empty,
		Kubernetes: kubernetes, Clusters: kube.NewPool(process),
		AWS: awsclient.NewLazy(aws, process), AWSOptions: options,
	}
	data := resourceData{
		connections: connections,
		secrets:     claims.NewRegistry[memberlist.PredecessorData](),
		authorities: claims.NewRegistry[authority.PredecessorData](),
	}
	// A plan or an apply validates the provider that it configures for itself. terraform test does
	// not validate a provider that it configures for several runs.
	if p.validated.Load() {
		data.deployments = claims.NewDeploymentTracker()
	}
	resp.ResourceData, resp.ListResourceData = data, data
	resp.DataSourceData, resp.EphemeralResourceData = connections, connections
}

// resourceData is what the resources of one configured provider share.
type resourceData struct {
	connections *connection.Connections
	secrets     *claims.Registry[memberlist.PredecessorData]
	authorities *claims.Registry[authority.PredecessorData]
	deployments *claims.DeploymentTracker
}

func (d resourceData) Connections() *connection.Connections { return d.connections }

func (d resourceData) SecretClaims() *claims.Registry[memberlist.PredecessorData] {
	return d.secrets
}

func (d resourceData) AuthorityClaims() *claims.Registry[authority.PredecessorData] {
	return d.authorities
}

func (d resourceData) Deployments() *claims.DeploymentTracker { return d.deployments }

func (p *billetProvider) Resources(context.Context) []func() resource.Resource {
	return []func() resource.Resource{memberlist.NewResource, authority.NewResource}
}

func (p *billetProvider) DataSources(context.Context) []func() datasource.DataSource {
	return []func() datasource.DataSource{memberlist.NewDataSource, authority.NewDataSource}
}

func (p *billetProvider) EphemeralResources(context.Context) []func() ephemeral.EphemeralResource {
	return []func() ephemeral.EphemeralResource{memberlist.NewEphemeral, authority.NewEphemeral}
}

func (p *billetProvider) Functions(context.Context) []func() function.Function {
	return []func() function.Function{
		newMemberlistKeyFingerprints, newCAFingerprint, newSameFingerprint,
	}
}

// ListResources returns the types that terraform query can list. Authorities are not listed,
// because a store does not record the hosts and directories that an import would need.
func (p *billetProvider) ListResources(context.Context) []func() list.ListResource {
	return []func() list.ListResource{memberlist.NewList}
}
