package memberlist

import (
	"context"
	"encoding/base64"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral"
	"github.com/hashicorp/terraform-plugin-framework/ephemeral/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

var (
	_ ephemeral.EphemeralResourceWithConfigure      = (*ephemeralKeys)(nil)
	_ ephemeral.EphemeralResourceWithValidateConfig = (*ephemeralKeys)(nil)
)

func NewEphemeral() ephemeral.EphemeralResource { return &ephemeralKeys{} }

type ephemeralKeys struct{ connection.Ephemeral }

type ephemeralModel struct {
	readArguments
	Keys                  types.List   `tfsdk:"keys"`
	PrimaryKey            types.String `tfsdk:"primary_key"`
	KeysFileText          types.String `tfsdk:"text"`
	Fingerprints          types.List   `tfsdk:"fingerprints"`
	PrimaryKeyFingerprint types.String `tfsdk:"primary_key_fingerprint"`
}

func (e *ephemeralKeys) Metadata(
	_ context.Context, req ephemeral.MetadataRequest, resp *ephemeral.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_memberlist_keys"
}

func (e *ephemeralKeys) Schema(
	_ context.Context, _ ephemeral.SchemaRequest, resp *ephemeral.SchemaResponse,
) {
	attributes := attrs.With(readArgumentFields("A timeout is an error.", ""), map[string]attrs.Field{
		"keys": {Kind: attrs.Texts, Computed: true, Sensitive: true,
			Description: "The keys in file order, each in base64 with padding."},
		"primary_key": {Computed: true, Sensitive: true,
			Description: "The first key, which agents use."},
		"text": {Computed: true, Sensitive: true,
			Description: "The keys in Antrea's format, one per line."},
		"fingerprints": {Kind: attrs.Texts, Computed: true,
			Description: "Fingerprints of the keys in file order."},
		"primary_key_fingerprint": attrs.Computed(primaryFingerprintDescription + "."),
	})
	resp.Schema = schema.Schema{
		MarkdownDescription: "Reads Antrea's gossip keys without storing them in state or plan. A " +
			"missing or invalid Secret is an error. Needs Terraform 1.10 or OpenTofu 1.11, and `get` " +
			"on the Secret.",
		Attributes: attrs.Build(attributes, attrs.EphemeralAttribute),
	}
}

// ValidateConfig checks the resource's own connection.
func (e *ephemeralKeys) ValidateConfig(
	ctx context.Context, req ephemeral.ValidateConfigRequest, resp *ephemeral.ValidateConfigResponse,
) {
	var config ephemeralModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &config)...)
	resp.Diagnostics.Append(config.validate()...)
}

// Open only reads. Terraform skips Open while an argument is unknown, but calls Open while a
// provider setting is unknown. Open then returns unknown values, and runs again at apply.
func (e *ephemeralKeys) Open(
	ctx context.Context, req ephemeral.OpenRequest, resp *ephemeral.OpenResponse,
) {
	var model ephemeralModel
	resp.Diagnostics.Append(req.Config.Get(ctx, &model)...)
	if resp.Diagnostics.HasError() {
		return
	}
	model.setDefaults()
	if unknown := e.Connections.UnknownCluster(model.Kubernetes); len(unknown) > 0 {
		model.markKeysUnknown()
		resp.Diagnostics.Append(connection.OpenedAtApply("kubernetes", unknown))
		resp.Diagnostics.Append(resp.Result.Set(ctx, &model)...)
		return
	}
	live, found, err := readOrAwaitKeys(ctx, e.Connections, model.readArguments)
	msgCtx := model.messageContext(e.Connections)
	if live.Terminating() {
		resp.Diagnostics.Append(beingDeletedWarning(msgCtx, live))
	}
	switch {
	case err != nil:
		resp.Diagnostics.Append(secretErrorDiagnostics(msgCtx, err)...)
	case len(found) == 0:
		resp.Diagnostics.Append(noKeysDiagnostic(msgCtx, live))
	default:
		resp.Diagnostics.Append(model.setKeys(ctx, live, found)...)
		resp.Diagnostics.Append(resp.Result.Set(ctx, &model)...)
	}
}

func (m *ephemeralModel) markKeysUnknown() {
	m.Keys, m.Fingerprints = types.ListUnknown(types.StringType), types.ListUnknown(types.StringType)
	m.PrimaryKey, m.KeysFileText = types.StringUnknown(), types.StringUnknown()
	m.PrimaryKeyFingerprint = types.StringUnknown()
}

func (m *ephemeralModel) setKeys(
	ctx context.Context, live keys.Observation, found [][]byte,
) diag.Diagnostics {
	encoded := make([]string, len(found))
	for i, key := range found {
		encoded[i] = base64.StdEncoding.EncodeToString(key)
	}
	m.PrimaryKey = types.StringValue(encoded[0])
	m.KeysFileText = types.StringValue(string(keys.FormatKeys(found)))
	m.PrimaryKeyFingerprint = types.StringValue(live.Primary())
	var diags, more diag.Diagnostics
	m.Keys, diags = types.ListValueFrom(ctx, types.StringType, encoded)
	m.Fingerprints, more = types.ListValueFrom(ctx, types.StringType, live.Fingerprints)
	return append(diags, more...)
}
