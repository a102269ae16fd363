package memberlist

import (
	"context"
	"fmt"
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

func resourceSchema(ctx context.Context) schema.Schema {
	replace := []planmodifier.String{replaceIfKnown()}
	none := mapdefault.StaticValue(types.MapValueMust(types.StringType, map[string]attr.Value{}))
	return schema.Schema{
		MarkdownDescription: "The Secret with the gossip keys of an Antrea cluster. It is made if it " +
			"is missing, adopted if it is there, and its keys are never changed while agents may be using " +
			"them: two nodes with different primary keys cannot hear each other, and the cluster " +
			"partitions.\n\nReading needs `get` on this one Secret and nothing else.",
		Attributes: map[string]schema.Attribute{
			"namespace": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(keys.DefaultNamespace),
				PlanModifiers: replace, Validators: []validator.String{isNamespace()},
				MarkdownDescription: "Namespace that Antrea runs in. Default `kube-system`. Changing it " +
					"replaces the resource: another Secret, with a key of its own. `deletion_policy` " +
					"says what becomes of the old one.",
			},
			"name": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(keys.DefaultName),
				PlanModifiers: replace, Validators: []validator.String{isSecretName()},
				MarkdownDescription: "Name of the Secret. Default `antrea-memberlist-keys`, which is the " +
					"one that agents read.",
			},
			"labels": schema.MapAttribute{
				Optional: true, Computed: true, Default: none, ElementType: types.StringType,
				Validators: []validator.Map{metadataValidator{values: true}},
				MarkdownDescription: "Labels to keep on the Secret. All others are left alone. A Secret " +
					"created here also gets `app = \"antrea\"`.",
			},
			"annotations": schema.MapAttribute{
				Optional: true, Computed: true, Default: none, ElementType: types.StringType,
				Validators: []validator.Map{metadataValidator{}},
				MarkdownDescription: "Annotations to keep on the Secret, such as one that stops a GitOps " +
					"tool from pruning it. All others are left alone.",
			},
			"keys_wo": schema.ListAttribute{
				Optional: true, WriteOnly: true, ElementType: types.StringType,
				MarkdownDescription: "Keys to write, the primary key first: each of 16, 24 or 32 bytes, in " +
					"base64 with padding. An element may hold several lines, as Antrea's `keys` file does. " +
					"They are used when the Secret is created, filled, restored or " +
					"rotated, and never replace other keys on their own. Without them, one key is generated. " +
					"The state and the plan do not have them, but a saved plan has the variables that they come " +
					"from, unless those have `ephemeral = true`. They have to be the same in plan and apply.",
			},
			"keys_wo_version": schema.Int64Attribute{
				Optional: true,
				MarkdownDescription: "A number to change whenever `keys_wo` changes, since Terraform " +
					"cannot see that. Changing it writes nothing; it warns if `keys_wo` are not the keys in " +
					"the Secret.",
			},
			"rotate_when_changed": schema.MapAttribute{
				Optional: true, Computed: true, Default: none, ElementType: types.StringType,
				MarkdownDescription: "Any values. When they change, the next apply rotates the accepted " +
					"key: it writes `keys_wo`, or one new key, in its place. Setting them for the first " +
					"time rotates nothing, and neither does removing them. If somebody else has rotated the " +
					"key since, that key is accepted and nothing is rotated. Every rotation cuts agents off " +
					"from each other until the last one has the new key.",
			},
			"hold_for": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(noHold),
				Validators: []validator.String{attrs.Duration()},
				MarkdownDescription: "How long apply keeps watching the Secret once the keys are in " +
					"place, such as `30s`. If something prunes them, it puts the same keys back, with a " +
					"warning. Default `0s`. It needs `list` and `watch` on this one Secret.",
			},
			"deletion_policy": schema.StringAttribute{
				Optional: true, Computed: true, Default: stringdefault.StaticString(lifecycle.PolicyRetain),
				Validators: []validator.String{attrs.OneOf(lifecycle.PolicyRetain, policyDelete)},
				MarkdownDescription: "What destroy does: `retain` (the default) forgets the Secret and " +
					"leaves it; `delete` deletes it, but only if this resource created it (`origin` is " +
					"`created`) and nobody has recreated it since. A running antrea-controller puts a " +
					"deleted Secret back; one that restarts makes a new key.",
			},
			"allow_replacing_key": schema.StringAttribute{
				Optional: true, Validators: []validator.String{attrs.IsConsent()},
				MarkdownDescription: "Consent to write a new key where the one with this fingerprint is " +
					"gone. It allows one step: if the same key comes back and is lost again, the refusal " +
					"prints the value for another time, which ends in `#2`.",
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
				MarkdownDescription: "Whether a rotation keeps the old key in the Secret, behind the new " +
					"one, so that `promote_key` can undo it and nobody has to know the old key. Default " +
					"`false`. Setting it back to `false` removes the keys that were kept, never the primary " +
					"one. It does not make a rotation free of disruption: today's agents use only the first " +
					"key.",
			},
			"promote_key": schema.StringAttribute{
				Optional: true, Validators: []validator.String{attrs.IsConsent()},
				MarkdownDescription: "Fingerprint of a key in the Secret that is to become the primary " +
					"one; the others stay behind it. It undoes a rotation that was made with " +
					"`keep_previous_key`, and costs the same disruption. If it names the key that is the " +
					"primary one already, the next rotation with `keep_previous_key` puts the new key behind " +
					"it: the first of the stages append, promote, drop. It allows one step, as " +
					"`allow_replacing_key` does.",
			},
			"primary_key_fingerprint": schema.StringAttribute{
				Optional: true, Computed: true, Validators: []validator.String{attrs.IsFingerprint()},
				MarkdownDescription: "Fingerprint of the accepted primary key: `SHA256:` and the unpadded " +
					"base64 of SHA-256 over the decoded key. Set it to refuse any other primary key.",
			},
			"kubernetes": attrs.ResourceAttribute(connection.KubernetesField("How to reach the cluster of " +
				"this Secret, instead of the provider's `kubernetes`, so that one `for_each` serves many " +
				"clusters. It replaces that object as a whole, except for `allowed_cluster_uids`. " +
				"`token`, `password`, `client_key`, `proxy_url` and `exec.env` are write-only here, so " +
				"that no credential is in the state. With one of them, the plan reads the Secret, but " +
				"`-refresh-only` does not.")),
			"timeouts": attrs.TimeoutsOrNone(ctx),
			"id":       attrs.ComputedText("`namespace/name`."),
			"uid": attrs.ComputedText("UID of the Secret as last read; null when it does not exist. " +
				"Another UID means that somebody deleted and recreated it."),
			"origin": attrs.ComputedText("How the Secret got its keys: `created` or `filled` by this " +
				"resource; `adopted` or `imported` if they were there before."),
			"live_key_fingerprints": schema.ListAttribute{
				Computed: true, ElementType: types.StringType,
				MarkdownDescription: "Fingerprints of the keys in the Secret as last read, in file order: " +
					"the first is the primary key. Empty when there is none.",
			},
			"primary_key_bits": schema.Int64Attribute{
				Computed: true,
				MarkdownDescription: "Length of the primary key as last read, in bits: 128, 192 or 256; null " +
					"when there is none.",
			},
		},
	}
}

// replaceIfKnown does not replace for an unknown value, as RequiresReplace would. The plan assumes
// the value in state, and apply compares.
func replaceIfKnown() planmodifier.String {
	const description = "A different known value replaces the resource."
	return stringplanmodifier.RequiresReplaceIf(func(
		_ context.Context, req planmodifier.StringRequest,
		resp *stringplanmodifier.RequiresReplaceIfFuncResponse,
	) {
		resp.RequiresReplace = !req.PlanValue.IsUnknown()
	}, description, description)
}

func isNamespace() validator.String {
	return attrs.TextCheck("the name of a namespace", validation.IsDNS1123Label)
}

func isSecretName() validator.String {
	return attrs.TextCheck("the name of a Secret", validation.IsDNS1123Subdomain)
}

// metadataValidator checks labels or annotations.
type metadataValidator struct{ values bool }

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
			resp.Diagnostics.Append(notManaged(req.Path.String()))
			continue
		}
		// Annotation names are checked by the API server in lower case, label names as they are.
		checked := name
		if !v.values {
			checked = strings.ToLower(name)
		}
		problems := validation.IsQualifiedName(checked)
		text, ok := value.(types.String)
		switch {
		case !ok || text.IsUnknown():
		case text.IsNull():
			problems = append(problems, "a null value; leave the name out instead")
		case v.values:
			problems = append(problems, validation.IsValidLabelValue(text.ValueString())...)
		}
		if len(problems) > 0 {
			// Not on the attribute, of which Terraform would quote the line: a key may have been pasted.
			which := "An element of " + req.Path.String()
			if len(validation.IsQualifiedName(checked)) == 0 {
				which = req.Path.AtMapKey(name).String()
			}
			resp.Diagnostics.AddError("Invalid value", which+" is not as Kubernetes allows it: "+
				strings.Join(problems, "; "))
		}
	}
}

// notManaged is for the annotation in which kubectl keeps a copy of the whole Secret.
func notManaged(attribute string) diag.Diagnostic {
	return diag.NewErrorDiagnostic("This annotation cannot be managed", fmt.Sprintf(
		"kubectl writes the whole Secret, with its keys, into the annotation "+
			"kubectl.kubernetes.io/last-applied-configuration: what %s shows of it would be in plan and "+
			"state. Take it out. To remove the annotation from the Secret: kubectl annotate secret NAME "+
			"kubectl.kubernetes.io/last-applied-configuration-", attribute))
}
