package authority

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-framework/types/basetypes"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsaccount"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

func resourceSchema(ctx context.Context) schema.Schema {
	attributes := computedAttributes()
	replace := []planmodifier.String{stringplanmodifier.RequiresReplaceIf(replacesIfOther,
		"Changing it replaces the resource.", "Changing it replaces the resource.")}
	consents := []validator.String{attrs.IsConsent()}
	for name, attribute := range map[string]schema.Attribute{
		"deployment": schema.StringAttribute{
			Required: true, PlanModifiers: replace, Validators: []validator.String{isDeployment()},
			MarkdownDescription: "Id of the billet deployment: 32 lower-case hex characters.",
		},
		"state_dir": schema.StringAttribute{
			Optional: true, PlanModifiers: replace, Validators: []validator.String{attrs.AbsolutePath()},
			MarkdownDescription: "billet's `server.state_dir` or `server.identity_dir`, if Terraform runs " +
				"on a controller: an absolute path, or a path that begins with `~/`. Omit it to manage " +
				"only the published authority, for example from CI. Adding or removing it keeps the " +
				"accepted authority; changing it replaces the resource.",
		},
		"store": ownStore(storeField("Where the authority is published: exactly one of the " +
			"three. Changing it publishes to the new store and leaves the old one as it is.")),
		"mint_if_absent": schema.BoolAttribute{
			Optional: true, Computed: true, Default: booldefault.StaticBool(true),
			MarkdownDescription: "Whether to make a new authority if this host has none, none is " +
				"published, and none was ever accepted here. Default `true`.",
		},
		"allow_replacing_published": schema.StringAttribute{
			Optional: true, Validators: consents,
			MarkdownDescription: "Consent to publish over the authority with this fingerprint. It " +
				"allows one step: for another time, `#2` follows the fingerprint, then `#3`.",
		},
		"allow_replacing_local": schema.StringAttribute{
			Optional: true, Validators: consents,
			MarkdownDescription: "Consent to adopt the published authority in place of the authority with " +
				"this fingerprint: the host's authority, which is moved aside and never deleted, or " +
				"without `state_dir` the accepted authority. A consent allows one step.",
		},
		"publish_rotations": schema.BoolAttribute{
			Optional: true, Computed: true, Default: booldefault.StaticBool(false),
			MarkdownDescription: "Whether to publish, without further consent, an authority of this " +
				"host that provably replaced the published one. Default `false`.",
		},
		"deletion_policy": schema.StringAttribute{
			Optional: true, Computed: true, Default: stringdefault.StaticString(lifecycle.PolicyRetain),
			Validators: []validator.String{attrs.OneOf(lifecycle.PolicyRetain, policyDeletePublished)},
			MarkdownDescription: "What destroy does: `retain` (the default) forgets the authority and " +
				"deletes nothing; `delete_published` deletes the published copy, but only if this " +
				"resource published it (`outcome` is `minted` or `published`) and it still is the " +
				"accepted one. A secret gets a recovery window of 30 days, and goes as a whole, also if " +
				"another resource made it; a parameter or a file is gone at once. Nothing on the host " +
				"is ever deleted.",
		},
		"timeouts": attrs.Timeouts(ctx),
	} {
		attributes[name] = attribute
	}
	return schema.Schema{
		MarkdownDescription: "The certificate authority by which a fleet of billet nodes recognises " +
			"its control plane. A host that has it publishes it; a host that has none adopts it. If the " +
			"two disagree, the plan refuses and names both fingerprints, since a wrong overwrite cuts " +
			"off every node. Private keys travel between the host and the store, and never reach " +
			"Terraform's state, plan or logs.",
		Attributes: attributes,
	}
}

func replacesIfOther(
	_ context.Context, req planmodifier.StringRequest,
	resp *stringplanmodifier.RequiresReplaceIfFuncResponse,
) {
	resp.RequiresReplace = replaces(req.StateValue, req.PlanValue)
}

// The kinds of store, by the names of their objects.
const (
	secretsManager = "secrets_manager"
	ssmParameter   = "ssm_parameter"
	inFile         = "file"
)

// storePlaces names the attribute of each kind that says where.
var storePlaces = map[string]string{
	secretsManager: "secret_id", ssmParameter: "prefix", inFile: "path",
}

// storeField is the object that says where the authority is published.
func storeField(description string) attrs.Field {
	region := attrs.Field{Description: "Region, instead of the provider's.",
		Checks: []validator.String{isRegion()}}
	return attrs.Field{
		Kind: attrs.Object, Required: true, Description: description,
		ObjectChecks: []validator.Object{exactlyOneStore{}},
		Fields: map[string]attrs.Field{
			secretsManager: {Kind: attrs.Object, Description: "A secret of AWS Secrets Manager.",
				Fields: map[string]attrs.Field{
					"secret_id": {Required: true, Checks: []validator.String{isSecretID()},
						Description: "Name or full ARN of the secret. One that is named is created if it is " +
							"missing. The region is that of the ARN, unless `region` is set."},
					"kms_key_id": {Description: "KMS key, if the secret is created here. The default is the " +
						"account's own key for Secrets Manager."},
					"description": {Description: "Description, if the secret is created here."},
					"tags": {Kind: attrs.TextMap, MapChecks: attrs.NoNulls(),
						Description: "Tags, if the secret is created here, in addition to the provider's " +
							"`default_tags`."},
					"region": region,
				}},
			ssmParameter: {Kind: attrs.Object, Description: "The parameter PREFIX/node-wire-authority of " +
				"AWS Systems Manager, a SecureString.",
				Fields: map[string]attrs.Field{
					"prefix": {Required: true, Checks: []validator.String{isPrefix()},
						Description: "Path above the parameter, such as `/billet`."},
					"kms_key_id": {Description: "KMS key for each publish. The default is the account's own " +
						"key for the Parameter Store, also for a parameter that had another one."},
					"region": region,
				}},
			inFile: {Kind: attrs.Object, Description: "A file that the hosts share.",
				Fields: map[string]attrs.Field{
					"path": {Required: true, Checks: []validator.String{attrs.AbsolutePath(), namesFile{}},
						Description: "An absolute path, or one that begins with `~/`. The file holds private keys: " +
							"it is written with mode 0600."},
				}},
		},
	}
}

// isStorePlace is the check of the place of this kind of store.
func isStorePlace(kind string) validator.String {
	return storeField("").Fields[kind].Fields[storePlaces[kind]].Checks[0]
}

// namesFile warns about a trailing slash. An error would break stores that are in use.
type namesFile struct{}

func (namesFile) Description(context.Context) string { return "the path of a file" }

func (v namesFile) MarkdownDescription(ctx context.Context) string { return v.Description(ctx) }

func (namesFile) ValidateString(
	_ context.Context, req validator.StringRequest, resp *validator.StringResponse,
) {
	path := req.ConfigValue.ValueString()
	// A value that is not a path may be a pasted key, and must not be quoted.
	if warning := filestore.PathWarning(path); warning != "" && pathname.Check(path) == nil {
		resp.Diagnostics.AddAttributeWarning(req.Path, "File store path ends with a slash", warning)
	}
}

// exactlyOneStore counts a store that is not known yet neither as set nor as left out: a variable
// may choose between two.
type exactlyOneStore struct{}

func (v exactlyOneStore) MarkdownDescription(
	ctx context.Context,
) string {
	return v.Description(ctx)
}

func (v exactlyOneStore) ValidateObject(
	ctx context.Context, req validator.ObjectRequest, resp *validator.ObjectResponse,
) {
	if req.ConfigValue.IsNull() {
		return
	}
	set, unknown := storesIn(req.ConfigValue)
	if set > 1 || set+unknown == 0 {
		resp.Diagnostics.AddAttributeError(req.Path, "Exactly one store has to be set",
			fmt.Sprintf("%d are set. Set %s.", set, v.Description(ctx)))
	}
}

// storesIn counts the stores that are set, and those that may be.
func storesIn(value types.Object) (set, unknown int) {
	if value.IsUnknown() {
		return 0, 1
	}
	for kind := range storePlaces {
		one, ok := value.Attributes()[kind].(basetypes.ObjectValue)
		switch {
		case !ok, one.IsNull():
		case one.IsUnknown():
			unknown++
		default:
			set++
		}
	}
	return set, unknown
}

func (exactlyOneStore) Description(context.Context) string {
	return "exactly one of secrets_manager, ssm_parameter and file"
}

func isDeployment() validator.String {
	return attrs.Valid("a deployment id", wirecert.CheckDeployment)
}

func isSecretID() validator.String {
	return attrs.Valid("the name or full ARN of a secret", func(id string) error {
		return secretsmanagerstore.Config{SecretID: id}.Validate()
	})
}

func isRegion() validator.String {
	return attrs.TextCheck("the name of a region", func(text string) []string {
		if text != "" && !awsaccount.IsRegion(text) {
			return []string{awsaccount.RegionCure}
		}
		return nil
	})
}

func isPrefix() validator.String {
	return attrs.Valid("the path above a parameter", func(prefix string) error {
		return parameterstore.Config{Prefix: prefix}.Validate()
	})
}
