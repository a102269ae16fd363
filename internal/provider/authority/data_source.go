package authority

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

var (
	_ datasource.DataSourceWithConfigure      = (*dataSource)(nil)
	_ datasource.DataSourceWithValidateConfig = (*dataSource)(nil)
)

func NewDataSource() datasource.DataSource { return &dataSource{} }

type dataSource struct{ connection.DataSource }

type dataSourceModel struct {
	readArguments
	Exists              types.Bool   `tfsdk:"exists"`
	Fingerprint         types.String `tfsdk:"fingerprint"`
	PreviousFingerprint types.String `tfsdk:"previous_fingerprint"`
	ReplacedFingerprint types.String `tfsdk:"replaces"`
	CertificatePEM      types.String `tfsdk:"certificate_pem"`
	TrustBundlePEM      types.String `tfsdk:"trust_bundle_pem"`
	NotAfter            types.String `tfsdk:"not_after"`
	PublishedAt         types.String `tfsdk:"published_at"`
	LeftoverFiles       types.List   `tfsdk:"leftovers"`
}

func (d *dataSource) Metadata(
	_ context.Context, req datasource.MetadataRequest, resp *datasource.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_wire_authority"
}

func (d *dataSource) Schema(
	_ context.Context, _ datasource.SchemaRequest, resp *datasource.SchemaResponse,
) {
	attributes := attrs.With(readArgumentFields(), map[string]attrs.Field{
		"exists": {Kind: attrs.Flag, Computed: true, Description: "Whether an authority " +
			"exists. If `false`, all other results except `leftovers` are null."},
		"fingerprint":          attrs.Computed(fingerprintDescription),
		"previous_fingerprint": attrs.Computed(previousFingerprintDescription),
		"replaces": attrs.Computed("Fingerprint of the predecessor named in the " +
			"certificate, or null."),
		"certificate_pem": attrs.Computed("CA certificate."),
		"trust_bundle_pem": attrs.Computed("Current and, during a rotation, previous CA " +
			"certificates."),
		"not_after": attrs.Computed("Expiry time (RFC 3339, UTC), possibly in the past."),
		"published_at": attrs.Computed("Time of the last publish (RFC 3339, UTC). Null with " +
			"`local`."),
		"leftovers": {Kind: attrs.Texts, Computed: true, Description: "Stray files, such " +
			"as `ca.crt.new`, which are never published. Empty with `published`."},
	})
	resp.Schema = schema.Schema{
		MarkdownDescription: "Reads the public parts of a billet certificate authority from a host or " +
			"a store. A missing authority gives `exists = false`; an unreadable or incomplete authority " +
			"is an error.",
		Attributes: attrs.Build(attributes, attrs.DataSourceAttribute),
	}
}

func (d *dataSource) ValidateConfig(
	ctx context.Context, req datasource.ValidateConfigRequest, resp *datasource.ValidateConfigResponse,
) {
	var config dataSourceModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(config.validate()...)
}

func (d *dataSource) Read(
	ctx context.Context, req datasource.ReadRequest, resp *datasource.ReadResponse,
) {
	var model dataSourceModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &model)...)
	if unknown := unknownAWSSettingsForRead(d.Connections, model.readArguments); len(unknown) > 0 {
		resp.Diagnostics.Append(connection.CannotReadYet("aws", unknown))
	}
	if resp.Diagnostics.HasError() {
		return
	}
	side, err := readAuthorityWithoutKeys(ctx, d.Connections, model.readArguments)
	if err != nil {
		resp.Diagnostics.Append(readFailedDiagnostic(model.readArguments, err))
		return
	}
	resp.Diagnostics.Append(model.setComputedFrom(ctx, side)...)
	resp.Diagnostics.Append(resp.State.Set(ctx, &model)...)
}

func (m *dataSourceModel) setComputedFrom(
	ctx context.Context, side wireshare.Side,
) diag.Diagnostics {
	info := side.Info
	m.Exists = types.BoolValue(side.State == wireshare.Whole)
	m.Fingerprint = attrs.OrNull(info.Fingerprint)
	m.PreviousFingerprint = attrs.OrNull(info.PreviousFingerprint)
	m.ReplacedFingerprint = attrs.OrNull(info.Replaces)
	m.CertificatePEM = attrs.OrNull(info.CertificatePEM)
	m.TrustBundlePEM = attrs.OrNull(info.TrustBundlePEM)
	m.NotAfter, m.PublishedAt = types.StringNull(), types.StringNull()
	if !info.NotAfter.IsZero() {
		m.NotAfter = types.StringValue(formatTimestamp(info.NotAfter))
	}
	if !side.PublishedAt.IsZero() {
		m.PublishedAt = types.StringValue(formatTimestamp(side.PublishedAt))
	}
	var diags diag.Diagnostics
	m.LeftoverFiles, diags = types.ListValueFrom(ctx, types.StringType,
		append([]string{}, side.Leftovers...))
	return diags
}
