// Package authority is all of billet_wire_authority: resource, data source and ephemeral resource,
// and what they tell the user. Which authority may go where is decided in package wireshare.
package authority

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"

	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
)

var (
	_ resource.ResourceWithConfigure   = (*authority)(nil)
	_ resource.ResourceWithModifyPlan  = (*authority)(nil)
	_ resource.ResourceWithImportState = (*authority)(nil)

	_ resource.ResourceWithValidateConfig = (*authority)(nil)
)

func NewResource() resource.Resource { return &authority{} }

type authority struct{ connection.Resource }

func (r *authority) Metadata(
	_ context.Context, req resource.MetadataRequest, resp *resource.MetadataResponse,
) {
	resp.TypeName = req.ProviderTypeName + "_wire_authority"
	resp.ResourceBehavior.MutableIdentity = true // its store may change in place
}

func (r *authority) Schema(
	ctx context.Context, _ resource.SchemaRequest, resp *resource.SchemaResponse,
) {
	attributes := computedAttributes()
	replace := []planmodifier.String{stringplanmodifier.RequiresReplaceIf(replacesIfOther,
		"Changing it replaces the resource.", "Changing it replaces the resource.")}
	consents := []validator.String{tf.IsConsent()}
	for name, attribute := range map[string]schema.Attribute{
		"deployment": schema.StringAttribute{
			Required: true, PlanModifiers: replace, Validators: []validator.String{isDeployment()},
			MarkdownDescription: "Id of the billet deployment: 32 lower-case hex characters.",
		},
		"state_dir": schema.StringAttribute{
			Optional: true, PlanModifiers: replace, Validators: []validator.String{tf.AbsolutePath()},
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
			Optional: true, Computed: true, Default: stringdefault.StaticString(tf.PolicyRetain),
			Validators: []validator.String{tf.OneOf(tf.PolicyRetain, policyDeletePublished)},
			MarkdownDescription: "What destroy does: `retain` (the default) forgets the authority and " +
				"deletes nothing; `delete_published` deletes the published copy, but only if this " +
				"resource published it (`outcome` is `minted` or `published`) and it still is the " +
				"accepted one. A secret gets a recovery window of 30 days, and goes as a whole, also if " +
				"another resource made it; a parameter or a file is gone at once. Nothing on the host " +
				"is ever deleted.",
		},
		"timeouts": tf.Timeouts(ctx),
	} {
		attributes[name] = attribute
	}
	resp.Schema = schema.Schema{
		MarkdownDescription: "The certificate authority by which a fleet of billet nodes recognises " +
			"its control plane. A host that has it publishes it; a host that has none adopts it. If the " +
			"two disagree, the plan refuses and names both fingerprints, since a wrong overwrite cuts " +
			"off every node. Private keys travel between the host and the store, and never reach " +
			"Terraform's state, plan or logs.",
		Attributes: attributes,
	}
}
