package authority

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

var (
	_ ephemeral.EphemeralResourceWithConfigure      = (*ephemeralAuthority)(nil)
	_ ephemeral.EphemeralResourceWithValidateConfig = (*ephemeralAuthority)(nil)
)

func NewEphemeral() ephemeral.EphemeralResource { return &ephemeralAuthority{} }

type ephemeralAuthority struct{ connection.Ephemeral }

type ephemeralModel struct {
	readArguments
	Files               types.Map    `tfsdk:"files"`
	Fingerprint         types.String `tfsdk:"fingerprint"`
	PreviousFingerprint types.String `tfsdk:"previous_fingerprint"`
}

func (e *ephemeralAuthority) Metadata(
	_ context.Context, req ephemeral.MetadataRequest, resp *ephemeral.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_wire_authority"
}

func (e *ephemeralAuthority) Schema(
	_ context.Context, _ ephemeral.SchemaRequest, resp *ephemeral.SchemaResponse,
) {
	attributes := attrs.With(readArgumentFields(), map[string]attrs.Field{
		"files": {Kind: attrs.TextMap, Computed: true, Sensitive: true,
			Description: "File contents by name. `ca.key`, `ca.crt` and, during a rotation, " +
				"`ca-previous.key` and `ca-previous.crt` belong in the state directory's `ca/`; " +
				"`authority-created` belongs beside `ca/`."},
		"fingerprint":          attrs.Computed(fingerprintDescription),
		"previous_fingerprint": attrs.Computed(previousFingerprintDescription),
	})
	resp.Schema = schema.Schema{
		MarkdownDescription: "Reads a billet certificate authority, including its private keys, " +
			"without storing it in state or plans. A missing or expired authority is an error. Requires " +
			"Terraform 1.10 or OpenTofu 1.11.",
		Attributes: attrs.Build(attributes, attrs.EphemeralAttribute),
	}
}

func (e *ephemeralAuthority) ValidateConfig(
	ctx context.Context, req ephemeral.ValidateConfigRequest, resp *ephemeral.ValidateConfigResponse,
) {
	var config ephemeralModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(config.validate()...)
}

// Open never writes. While a provider setting is unknown, Open returns unknown values and a
// warning, as billet_memberlist_keys does.
func (e *ephemeralAuthority) Open(
	ctx context.Context, req ephemeral.OpenRequest, resp *ephemeral.OpenResponse,
) {
	var model ephemeralModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &model)...)
	if resp.Diagnostics.HasError() {
		return
	}
	if unknown := unknownAWSSettingsForRead(e.Connections, model.readArguments); len(unknown) > 0 {
		model.Files = types.MapUnknown(types.StringType)
		model.Fingerprint, model.PreviousFingerprint = types.StringUnknown(), types.StringUnknown()
		resp.Diagnostics.Append(connection.OpenedAtApply("aws", unknown))
		resp.Diagnostics.Append(resp.Result.Set(ctx, &model)...)
		return
	}
	authority, err := readAuthorityWithKeys(ctx, e.Connections, model.readArguments)
	switch {
	case err != nil:
		resp.Diagnostics.Append(readFailedDiagnostic(model.readArguments, err))
	case authority == nil:
		resp.Diagnostics.Append(noAuthorityDiagnostic(model.readArguments))
	case time.Now().After(authority.Info().NotAfter):
		resp.Diagnostics.Append(authorityExpiredDiagnostic(model.readArguments, authority.Info()))
	default:
		resp.Diagnostics.Append(model.setFiles(ctx, authority)...)
		resp.Diagnostics.Append(resp.Result.Set(ctx, &model)...)
	}
}

func (m *ephemeralModel) setFiles(
	ctx context.Context, authority *wirecert.Authority,
) diag.Diagnostics {
	text := map[string]string{}
	for name, data := range authority.Files() {
		text[name] = string(data)
	}
	info := authority.Info()
	m.Fingerprint = attrs.OrNull(info.Fingerprint)
	m.PreviousFingerprint = attrs.OrNull(info.PreviousFingerprint)
	var diags diag.Diagnostics
	m.Files, diags = types.MapValueFrom(ctx, types.StringType, text)
	return diags
}
