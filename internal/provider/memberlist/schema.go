package memberlist

import (
	"context"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/booldefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/mapdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/planmodifier"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringdefault"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema/stringplanmodifier"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// liveAttributeDoc ends the description of each attribute that reports the last refresh.
const liveAttributeDoc = " One of the " + attrs.LiveAttributes + "."

func resourceSchema(ctx context.Context) schema.Schema {
	replace := []planmodifier.String{requiresReplaceIfKnown()}
	none := mapdefault.StaticValue(types.MapValueMust(types.StringType, map[string]attr.Value{}))
	return schema.Schema{
		MarkdownDescription: "Creates or adopts the Secret that holds Antrea's gossip keys. Agents " +
			"with different primary keys cannot communicate, so a key is replaced only on request.",
		Attributes: map[string]schema.Attribute{
			"namespace": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(keys.DefaultNamespace),
				PlanModifiers: replace, Validators: []validator.String{namespaceValidator()},
				MarkdownDescription: "Namespace that Antrea runs in. Default `kube-system`. Changing " +
					"`namespace` or `name` replaces the resource and does not copy the key.",
			},
			"name": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(keys.DefaultName),
				PlanModifiers: replace, Validators: []validator.String{secretNameValidator()},
				MarkdownDescription: "Name of the Secret. Default `antrea-memberlist-keys`, which agents " +
					"read.",
			},
			"labels": schema.MapAttribute{
				Optional: true, Computed: true, Default: none, ElementType: types.StringType,
				Validators: []validator.Map{metadataValidator{forLabels: true}},
				MarkdownDescription: "Labels to manage. Other labels are preserved. A new Secret also " +
					"gets `app = \"antrea\"`.",
			},
			"annotations": schema.MapAttribute{
				Optional: true, Computed: true, Default: none, ElementType: types.StringType,
				Validators: []validator.Map{metadataValidator{}},
				MarkdownDescription: "Annotations to manage, for example to prevent GitOps pruning. " +
					"Other annotations are preserved.",
			},
			"keys_wo": schema.ListAttribute{
				Optional: true, WriteOnly: true, ElementType: types.StringType,
				MarkdownDescription: "Keys to write when the Secret is created, filled, restored or " +
					"rotated. Default: one generated key. Each key is 16, 24 or 32 bytes in padded base64, " +
					"primary first; an element may hold several lines. Must be equal in plan and apply. " +
					"Declare source variables `ephemeral`, or a saved plan holds them.",
			},
			"keys_wo_version": schema.Int64Attribute{
				Optional: true,
				MarkdownDescription: "Change this number with `keys_wo` to get a warning if the Secret " +
					"differs. Writes no key.",
			},
			"rotate_when_changed": schema.MapAttribute{
				Optional: true, Computed: true, Default: none, ElementType: types.StringType,
				MarkdownDescription: "Arbitrary values whose change rotates to `keys_wo` or a generated " +
					"key. Setting the map for the first time, or removing it, does not rotate. A change " +
					"together with a replacement of the resource is an error. If another " +
					"writer has already rotated, apply accepts that key instead. An agent that misses " +
					"the new key cannot communicate with the other agents; see `require_healthy_agents`.",
			},
			"hold_for": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(defaultHoldFor),
				Validators: []validator.String{attrs.Duration()},
				MarkdownDescription: "How long a create or an update watches the Secret and restores pruned " +
					"keys, such as `30s`. Default `0s`. Needs `list` and `watch` on the Secret.",
			},
			"deletion_policy": schema.StringAttribute{
				Optional: true, Computed: true,
				Default: stringdefault.StaticString(lifecycle.DeletionPolicyRetain),
				Validators: []validator.String{
					attrs.OneOf(lifecycle.DeletionPolicyRetain, deletionPolicyDelete)},
				MarkdownDescription: "`retain` (default) leaves the Secret on destroy. `delete` deletes " +
					"it if `origin` is `created` and it was not recreated since. A running " +
					"antrea-controller restores a deleted Secret; a restarted controller generates a new " +
					"key. A policy counts only once it has been applied.",
			},
			"allow_replacing_key": schema.StringAttribute{
				Optional: true, Validators: []validator.String{attrs.IsConsent()},
				MarkdownDescription: "Fingerprint of a lost key that apply may replace. Works once: " +
					"after a second loss, the error prints a value ending in `#2`.",
			},
			"allow_new_cluster": schema.BoolAttribute{
				Optional: true, Computed: true, Default: booldefault.StaticBool(false),
				MarkdownDescription: "Whether to create or adopt the Secret in a rebuilt cluster without " +
					"consent. Default `false`. Each apply records the UID of the namespace `kube-system`, " +
					"which needs `get` on that namespace, so apply this argument before the rebuild. A key " +
					"that is lost in the same cluster still needs `allow_replacing_key`.",
			},
			"keep_previous_key": schema.BoolAttribute{
				Optional: true, Computed: true, Default: booldefault.StaticBool(false),
				MarkdownDescription: "Whether rotation keeps the old key as a secondary key, for " +
					"`promote_key`. Default `false`. Changing to `false` removes only the keys that this " +
					"state recorded as kept. Does not protect an agent that misses the rotation, because " +
					"agents use only the primary key.",
			},
			"promote_key": schema.StringAttribute{
				Optional: true, Validators: []validator.String{attrs.IsConsent()},
				MarkdownDescription: "Fingerprint of a secondary key to make primary. As in a " +
					"rotation, every agent must receive the change. Naming the current primary key makes " +
					"the next rotation with `keep_previous_key` append its key instead. Works once, like " +
					"`allow_replacing_key`.",
			},
			"require_healthy_agents": schema.BoolAttribute{
				Optional: true, Computed: true, Default: booldefault.StaticBool(false),
				MarkdownDescription: "Whether to refuse a rotation, or the promotion of an appended key, " +
					"while a gossiping agent is silent, and to wait afterwards until every agent has " +
					"reported again. Default `false`. An undo is never checked. Needs `list` on " +
					"`antreaagentinfos.crd.antrea.io` and `nodes`.",
			},
			"primary_key_fingerprint": schema.StringAttribute{
				Optional: true, Computed: true, Validators: []validator.String{attrs.IsFingerprint()},
				MarkdownDescription: "Fingerprint of the accepted primary key: `SHA256:` and the unpadded " +
					"base64 of SHA-256 over the decoded key. Set it to refuse any other primary key. A " +
					"refresh never changes it, so use it in checksums and other dependents.",
			},
			"kubernetes": attrs.ResourceAttribute(connection.KubernetesField("Replaces the provider's " +
				"`kubernetes` settings, so `for_each` can span clusters. " + inheritedClusterUIDs +
				"`token`, `password`, `client_key`, `proxy_url` and `exec.env` are write-only: with any " +
				"of them, `-refresh-only` does not read the Secret.")),
			"timeouts": attrs.TimeoutsOrNone(ctx),
			"id":       attrs.ComputedText("`namespace/name`."),
			"uid": attrs.ComputedText("UID of the Secret. Null if it is missing or could not be read." +
				liveAttributeDoc),
			"origin": attrs.ComputedText("How the Secret got its keys: `created` or `filled` by this " +
				"resource; `adopted` or `imported` if they were there before."),
			"live_key_fingerprints": schema.ListAttribute{
				Computed: true, ElementType: types.StringType,
				MarkdownDescription: "Fingerprints of the keys, primary first. Empty if there is no key, " +
					"and null if the Secret could not be read." + liveAttributeDoc,
			},
			"primary_key_bits": schema.Int64Attribute{
				Computed: true,
				MarkdownDescription: "Length of the primary key in bits: 128, 192 or 256. Null if there " +
					"is no key or the Secret could not be read." + liveAttributeDoc,
			},
			"refresh_failed_at": attrs.ComputedText("Time of the last refresh (RFC 3339) if that " +
				"refresh could not read the Secret, otherwise null. The " + attrs.LiveAttributes +
				" are then null. Each such refresh changes the value, so that every refresh-only " +
				"plan reports drift."),
		},
	}
}

// requiresReplaceIfKnown forces a replacement only if the new value is known, unlike
// RequiresReplace. For an unknown value, the plan assumes the value in state, and apply checks that
// assumption.
func requiresReplaceIfKnown() planmodifier.String {
	const description = "A different known value replaces the resource."
	return stringplanmodifier.RequiresReplaceIf(func(
		_ context.Context, req planmodifier.StringRequest,
		resp *stringplanmodifier.RequiresReplaceIfFuncResponse,
	) {
		resp.RequiresReplace = !req.PlanValue.IsUnknown()
	}, description, description)
}

func namespaceValidator() validator.String {
	return attrs.TextCheck("a valid namespace name", validation.IsDNS1123Label)
}

func secretNameValidator() validator.String {
	return attrs.TextCheck("a valid Secret name", validation.IsDNS1123Subdomain)
}

// metadataValidator checks labels or annotations.
type metadataValidator struct{ forLabels bool }

func (v metadataValidator) Description(context.Context) string {
	return "names and values as Kubernetes allows them"
}

func (v metadataValidator) MarkdownDescription(ctx context.Context) string {
	return v.Description(ctx)
}

func (v metadataValidator) ValidateMap(
	_ context.Context, req validator.MapRequest, resp *validator.MapResponse,
) {
	for name, value := range req.ConfigValue.Elements() {
		if name == corev1.LastAppliedConfigAnnotation {
			resp.Diagnostics.Append(lastAppliedAnnotationDiagnostic(req.Path.String()))
			continue
		}
		// The API server lowercases annotation names before it checks them, but not label names.
		checked := name
		if !v.forLabels {
			checked = strings.ToLower(name)
		}
		problems := validation.IsQualifiedName(checked)
		text, ok := value.(types.String)
		switch {
		case !ok || text.IsUnknown():
		case text.IsNull():
			problems = append(problems, "the value is null; remove the entry")
		case v.forLabels:
			problems = append(problems, validation.IsValidLabelValue(text.ValueString())...)
		}
		if len(problems) > 0 {
			resp.Diagnostics.Append(attrs.InvalidEntry(req.Path, name,
				"is not valid in Kubernetes: "+strings.Join(problems, "; ")))
		}
	}
}

// lastAppliedAnnotationDiagnostic is for the annotation in which kubectl keeps a copy of the whole
// Secret.
func lastAppliedAnnotationDiagnostic(attribute string) diag.Diagnostic {
	return errorDiagnostic("Annotation last-applied-configuration cannot be managed",
		"kubectl copies the whole Secret into kubectl.kubernetes.io/last-applied-configuration, so "+
			"managing that annotation would put the keys in state. Remove it from %s.", attribute)
}
