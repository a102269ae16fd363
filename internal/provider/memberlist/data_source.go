package memberlist

import (
	"context"
	"errors"

	"github.com/hashicorp/terraform-plugin-framework/datasource"
	"github.com/hashicorp/terraform-plugin-framework/datasource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

var (
	_ datasource.DataSourceWithConfigure      = (*dataSource)(nil)
	_ datasource.DataSourceWithValidateConfig = (*dataSource)(nil)
)

func NewDataSource() datasource.DataSource { return &dataSource{} }

type dataSource struct{ connection.DataSource }

type dataSourceModel struct {
	readArguments
	ID                    types.String `tfsdk:"id"`
	Exists                types.Bool   `tfsdk:"exists"`
	Valid                 types.Bool   `tfsdk:"valid"`
	WhyInvalid            types.String `tfsdk:"problem"`
	UID                   types.String `tfsdk:"uid"`
	Fingerprints          types.List   `tfsdk:"fingerprints"`
	PrimaryKeyFingerprint types.String `tfsdk:"primary_key_fingerprint"`
	KeyCount              types.Int64  `tfsdk:"key_count"`
	PrimaryKeyBits        types.Int64  `tfsdk:"primary_key_bits"`
}

func (d *dataSource) Metadata(
	_ context.Context, req datasource.MetadataRequest, resp *datasource.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_memberlist_secret"
}

func (d *dataSource) Schema(
	_ context.Context, _ datasource.SchemaRequest, resp *datasource.SchemaResponse,
) {
	attributes := attrs.With(readArgumentFields(
		"A timeout is a warning.",
		"`token`, `password`, `client_key`, `proxy_url` and `exec.env` are null in state, but a "+
			"saved plan may hold them. To avoid that, use `config_path`, or `exec` without `env`.",
	), map[string]attrs.Field{
		"id": attrs.Computed("`namespace/name`."),
		"exists": {Kind: attrs.Flag, Computed: true, Description: "Whether the Secret exists. A " +
			"failed read is an error, never `false`."},
		"valid": {Kind: attrs.Flag, Computed: true,
			Description: "Whether the Secret holds valid keys and is not being deleted."},
		"problem": attrs.Computed("Why the Secret is invalid, or null."),
		"uid":     attrs.Computed("UID of the Secret; null when it does not exist."),
		"fingerprints": {Kind: attrs.Texts, Computed: true, Description: "Fingerprints of the " +
			"keys, primary first. Empty without valid keys."},
		"primary_key_fingerprint": attrs.Computed(primaryFingerprintDescription +
			"; null when there is none."),
		"key_count": {Kind: attrs.Number, Computed: true,
			Description: "Number of valid keys."},
		"primary_key_bits": {Kind: attrs.Number, Computed: true, Description: "Length of the primary " +
			"key in bits: 128, 192 or 256; null when there is none."},
	})
	resp.Schema = schema.Schema{
		MarkdownDescription: "Reads the fingerprints of Antrea's gossip keys. A missing or invalid " +
			"Secret is not an error, so `check` blocks can test for it. Needs `get` on the Secret.",
		Attributes: attrs.Build(attributes, attrs.DataSourceAttribute),
	}
}

// ValidateConfig checks the data source's own connection.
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
	if unknown := d.Connections.UnknownCluster(model.Kubernetes); len(unknown) > 0 {
		resp.Diagnostics.Append(connection.CannotReadYet("kubernetes", unknown))
	}
	if resp.Diagnostics.HasError() {
		return
	}
	model.setDefaults()
	live, _, err := readOrAwaitKeys(ctx, d.Connections, model.readArguments)
	msgCtx := model.messageContext(d.Connections)
	if err != nil && !errors.Is(err, keys.ErrInvalidSecret) {
		resp.Diagnostics.Append(secretErrorDiagnostics(msgCtx, err)...)
		return
	}
	if live.Terminating() {
		resp.Diagnostics.Append(beingDeletedWarning(msgCtx, live))
	}
	model.setFromObservation(live, err)
	if live.Primary() == "" && model.waitDuration() > 0 {
		resp.Diagnostics.Append(waitExpiredWarning(
			model.ID.ValueString(), model.WaitFor.ValueString(), model.WhyInvalid.ValueString(), live))
	}
	resp.Diagnostics.Append(resp.State.Set(ctx, &model)...)
}

// setFromObservation fills the model from the read, and removes what must not reach the state.
func (m *dataSourceModel) setFromObservation(live keys.Observation, invalid error) {
	namespace, name := m.namespaceAndName()
	m.ID = types.StringValue(namespace + "/" + name)
	m.Exists = types.BoolValue(live.Exists)
	m.Valid = types.BoolValue(live.Primary() != "" && live.Deleting.IsZero())
	m.WhyInvalid = attrs.OrNull(whySecretIsInvalid(live, invalid))
	m.UID = attrs.OrNull(string(live.UID))
	m.PrimaryKeyFingerprint = attrs.OrNull(live.Primary())
	m.KeyCount = types.Int64Value(int64(len(live.Fingerprints)))
	m.PrimaryKeyBits = bitsOrNull(int64(live.PrimaryBits))
	m.Kubernetes = attrs.WithoutSecrets(connection.KubernetesField(""), m.Kubernetes).(types.Object)
	m.Fingerprints = stringList(live.Fingerprints)
}
