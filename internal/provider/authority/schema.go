package authority

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
	"github.com/hashicorp/terraform-plugin-framework/types/basetypes"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

const deploymentDescription = "billet deployment ID: 32 lowercase hex characters. " +
	"A deployment that already runs has its ID in the file `deployment-id` of the controller's " +
	"state directory, by default `/var/lib/billet/server`."

func resourceSchema(ctx context.Context) schema.Schema {
	attributes := computedAttributeSchemas()
	replace := []planmodifier.String{stringplanmodifier.RequiresReplaceIf(requiresReplaceIfChanged,
		"Changing it replaces the resource.", "Changing it replaces the resource.")}
	consents := []validator.String{attrs.IsConsent()}
	for name, attribute := range map[string]schema.Attribute{
		"refresh_failed_at": attrs.ComputedText("Time of the last refresh (RFC 3339) if that refresh " +
			"could not read the host or the store, otherwise null. That side's " + attrs.LiveAttributes +
			" are then null. Each such refresh changes the value, so that every refresh-only plan " +
			"reports drift."),
		"tags_all": schema.MapAttribute{
			Computed: true, ElementType: types.StringType,
			MarkdownDescription: "The store's managed tags as last read, including `default_tags`. Null " +
				"for a file, and in an upgraded state until the first drift or update.",
		},
		"deployment": schema.StringAttribute{
			Required: true, PlanModifiers: replace, Validators: []validator.String{deploymentValidator()},
			MarkdownDescription: deploymentDescription,
		},
		"state_dir": schema.StringAttribute{
			Optional: true, PlanModifiers: replace, Validators: []validator.String{attrs.AbsolutePath()},
			MarkdownDescription: "billet's `server.state_dir` or `server.identity_dir`, absolute or " +
				"starting with `~/`. With it, a plan compares this host with the store. Without it, as " +
				"in CI, a plan checks only the store. Adding or removing it keeps the accepted " +
				"authority; changing it replaces the resource.",
		},
		"store": resourceStoreAttribute(
			storeSchemaField("Where the authority is published. Set exactly one kind. " +
				"After a change, the old store keeps its copy; without `state_dir`, the new store must " +
				"already hold the authority.")),
		"mint_if_absent": schema.BoolAttribute{
			Optional: true, Computed: true, Default: booldefault.StaticBool(true),
			MarkdownDescription: "Mint an authority on create if none exists. Default `true`.",
		},
		"allow_replacing_published": schema.StringAttribute{
			Optional: true, Validators: consents,
			MarkdownDescription: "Single-use consent to overwrite the published authority with this " +
				"fingerprint. To consent again, append `#2`, then `#3`. Needs `state_dir`.",
		},
		"allow_replacing_local": schema.StringAttribute{
			Optional: true, Validators: consents,
			MarkdownDescription: "Single-use consent to adopt the published authority in place of this " +
				"fingerprint. With `state_dir`, name the host's authority, which is then moved aside. " +
				"Without `state_dir`, name the accepted authority.",
		},
		"publish_rotations": schema.BoolAttribute{
			Optional: true, Computed: true, Default: booldefault.StaticBool(false),
			MarkdownDescription: "Publish this host's rotations of the published authority without " +
				"consent. Needs `state_dir`. Default `false`.",
		},
		"deletion_policy": schema.StringAttribute{
			Optional: true, Computed: true,
			Default: stringdefault.StaticString(lifecycle.DeletionPolicyRetain),
			Validators: []validator.String{
				attrs.OneOf(lifecycle.DeletionPolicyRetain, deletionPolicyDeletePublished),
			},
			MarkdownDescription: "`retain` (default) deletes nothing. `delete_published` deletes the " +
				"published copy on destroy if it is the accepted authority and `outcome` is `minted` or " +
				"`published`. The whole secret is deleted, whoever created it, with 30 days to recover; a " +
				"parameter or file is deleted immediately. Host files are never deleted. A policy " +
				"counts only once it has been applied.",
		},
		"timeouts": attrs.Timeouts(ctx),
	} {
		attributes[name] = attribute
	}
	return schema.Schema{
		MarkdownDescription: "Mints, publishes or adopts the certificate authority that billet nodes " +
			"use to verify their controllers. If two authorities conflict, the plan fails and names both " +
			"fingerprints. Private keys never reach state, plans or logs.",
		Attributes: attributes,
	}
}

func requiresReplaceIfChanged(
	_ context.Context, req planmodifier.StringRequest,
	resp *stringplanmodifier.RequiresReplaceIfFuncResponse,
) {
	resp.RequiresReplace = changeRequiresReplace(req.StateValue, req.PlanValue)
}

// The kinds of store. Each value is the name of a nested object in the store argument.
const (
	kindSecretsManager = "secrets_manager"
	kindSSMParameter   = "ssm_parameter"
	kindFile           = "file"
)

// nameAttributeByStoreKind maps each kind of store to the attribute that holds the store's
// location.
var nameAttributeByStoreKind = map[string]string{
	kindSecretsManager: "secret_id", kindSSMParameter: "prefix", kindFile: "path",
}

const parameterPermissionsURL = advice.Guides + "permissions.md#parameter-store"

const aliasIsIncomparable = "An alias [cannot be compared](" + advice.Guides +
	"stores.md#how-keys-are-compared) with a key's ID or ARN."

// storeSchemaField describes the store argument, which selects where the authority is published.
func storeSchemaField(description string) attrs.Field {
	region := attrs.Field{Description: "Overrides the provider's region.",
		Checks: []validator.String{regionValidator()}}
	return attrs.Field{
		Kind: attrs.Object, Required: true, Description: description,
		ObjectChecks: []validator.Object{exactlyOneStoreValidator{}},
		Fields: map[string]attrs.Field{
			kindSecretsManager: {Kind: attrs.Object, Description: "An AWS Secrets Manager secret.",
				Fields: map[string]attrs.Field{
					"secret_id": {Required: true, Checks: []validator.String{secretIDValidator()},
						Description: "Secret name (created if missing) or full ARN (sets the default region)."},
					"kms_key_id": {Description: "KMS key of the secret. Default `alias/aws/secretsmanager` " +
						"for a new secret. A change is applied; nothing is published to a secret with a " +
						"different key. " + aliasIsIncomparable},
					"description": {Description: "Description of the secret."},
					"tags": {Kind: attrs.TextMap, MapChecks: attrs.NoNulls(),
						Description: "Tags of the secret, added to `default_tags`. Other tags are preserved."},
					"region": region,
				}},
			kindSSMParameter: {Kind: attrs.Object, Description: "The SSM SecureString " +
				"`PREFIX/node-wire-authority`. Unless the parameter has your own KMS key, " +
				"[runner hosts may be able to read the private key](" + parameterPermissionsURL + ").",
				Fields: map[string]attrs.Field{
					"prefix": {Required: true, Checks: []validator.String{parameterPrefixValidator()},
						Description: "Path prefix, such as `/billet`. If billet has `identity.backend: aws-ssm`, " +
							"this prefix must equal billet's own prefix."},
					"kms_key_id": {Description: "KMS key of the parameter; a change rewrites the parameter, " +
						"and a version under a different key shows in the plan. If unset, a publish keeps " +
						"the parameter's key, provided that the role may " +
						"[look up that key](" + parameterPermissionsURL + "), and otherwise may use " +
						"`alias/aws/ssm`. " + aliasIsIncomparable},
					"tags": {Kind: attrs.TextMap, MapChecks: attrs.NoNulls(),
						Description: "Tags of the parameter. `default_tags` are added only if at least one tag " +
							"is set here. Other tags are preserved."},
					"region": region,
				}},
			kindFile: {Kind: attrs.Object, Description: "A shared file, written with mode 0600 on Unix.",
				Fields: map[string]attrs.Field{
					"path": {Required: true, Checks: []validator.String{attrs.AbsolutePath(), filePathValidator{}},
						Description: "Absolute, or starting with `~/`."},
				}},
		},
	}
}

// storeNameValidator returns the validator for the location of this kind of store.
func storeNameValidator(kind string) validator.String {
	return storeSchemaField("").Fields[kind].Fields[nameAttributeByStoreKind[kind]].Checks[0]
}

// filePathValidator warns about a trailing slash. An error would break stores that are in use.
type filePathValidator struct{}

func (filePathValidator) Description(context.Context) string { return "the path of a file" }

func (v filePathValidator) MarkdownDescription(ctx context.Context) string {
	return v.Description(ctx)
}

func (filePathValidator) ValidateString(
	_ context.Context, req validator.StringRequest, resp *validator.StringResponse,
) {
	path := req.ConfigValue.ValueString()
	// A value that is not a path may be a pasted key, and must not be quoted.
	if warning := filestore.PathWarning(path); warning != "" && pathname.Check(path) == nil {
		resp.Diagnostics.AddAttributeWarning(req.Path, "File store path ends with a slash", warning)
	}
}

// exactlyOneStoreValidator requires exactly one kind of store. An unknown store counts as neither
// set nor omitted, because a variable may choose between two kinds.
type exactlyOneStoreValidator struct{}

func (v exactlyOneStoreValidator) MarkdownDescription(ctx context.Context) string {
	return v.Description(ctx)
}

func (v exactlyOneStoreValidator) ValidateObject(
	ctx context.Context, req validator.ObjectRequest, resp *validator.ObjectResponse,
) {
	if req.ConfigValue.IsNull() {
		return
	}
	set, unknown := countStores(req.ConfigValue)
	if set > 1 || set+unknown == 0 {
		resp.Diagnostics.AddAttributeError(req.Path, "Exactly one store must be set",
			fmt.Sprintf("%d are set. Set %s.", set, v.Description(ctx)))
	}
}

// countStores counts the kinds of store that are set, and the kinds that are unknown.
func countStores(value types.Object) (set, unknown int) {
	if value.IsUnknown() {
		return 0, 1
	}
	for kind := range nameAttributeByStoreKind {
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

func (exactlyOneStoreValidator) Description(context.Context) string {
	return "exactly one of secrets_manager, ssm_parameter and file"
}

func deploymentValidator() validator.String {
	return attrs.TextCheck("valid", func(id string) []string {
		if err := wirecert.CheckDeployment(id); err != nil {
			finding := strings.TrimPrefix(err.Error(), wirecert.ErrDeployment.Error()+": ")
			return []string{finding + report.Remedy(err)}
		}
		return nil
	})
}

func secretIDValidator() validator.String {
	return attrs.Valid("the name or full ARN of a secret", func(id string) error {
		return withoutArgumentName(secretsmanagerstore.Config{SecretID: id}.Validate())
	})
}

func regionValidator() validator.String {
	return attrs.TextCheck("the name of a region", func(text string) []string {
		if text != "" && !awsclient.IsRegion(text) {
			return []string{"use a value such as eu-central-1"}
		}
		return nil
	})
}

func parameterPrefixValidator() validator.String {
	return attrs.Valid("a parameter path prefix", func(prefix string) error {
		return withoutArgumentName(parameterstore.Config{Prefix: prefix}.Validate())
	})
}

// withoutArgumentName drops the name from a store's error, because a validator prints the path.
func withoutArgumentName(err error) error {
	if invalid, ok := errors.AsType[*awscall.ConfigError](err); ok {
		return errors.New(invalid.Problem + ". " + invalid.Remedy)
	}
	return err
}
