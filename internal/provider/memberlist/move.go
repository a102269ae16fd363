package memberlist

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

var (
	kubernetesSecretMoveSource = lifecycle.MoveSource{
		Provider:      "hashicorp/kubernetes",
		ResourceTypes: []string{"kubernetes_secret_v1", "kubernetes_secret"},
	}
	terraformDataMoveSource = lifecycle.MoveSource{
		Provider: "builtin/terraform", ResourceTypes: []string{"terraform_data"},
	}
)

// movedSecret describes the Secret in the source resource's state, without the keys.
type movedSecret struct{ namespace, name, uid, primaryFingerprint string }

// MoveState takes over a Secret from a different resource type, and sends no request. The
// accepted fingerprint comes from the source's state, so that the plan shows any difference.
func (r *secretResource) MoveState(context.Context) []resource.StateMover {
	return lifecycle.StateMovers(
		lifecycle.MoveDecoder[movedSecret]{
			MoveSource: kubernetesSecretMoveSource, Decode: decodeKubernetesSecretState,
		},
		lifecycle.MoveDecoder[movedSecret]{
			MoveSource: terraformDataMoveSource, Decode: decodeTerraformDataState,
		},
	)
}

// WriteTargetState fills the state. Without a fingerprint the id stays null, so that the first Read
// accepts the key that it finds. A Secret without a key is then refused.
func (m movedSecret) WriteTargetState(
	ctx context.Context, source string, resp *resource.MoveStateResponse,
) diag.Diagnostics {
	if problems := validateSecretName(m.namespace, m.name); len(problems) > 0 {
		return report.One(notMovableDiagnostic(source, problems))
	}
	values := map[string]any{"namespace": m.namespace, "name": m.name, "origin": originAdopted}
	if m.uid != "" {
		values["uid"] = m.uid
	}
	if m.primaryFingerprint != "" {
		values["primary_key_fingerprint"] = m.primaryFingerprint
		values["id"] = m.namespace + "/" + m.name
		values["live_key_fingerprints"] = []string{m.primaryFingerprint}
	}
	diags := lifecycle.SetStateWithDefaults(ctx, &resp.TargetState, values)
	if m.primaryFingerprint == "" { // the first key must be read through the resource's own connection
		diags.Append((&privateState{UnappliedImport: true}).Save(ctx, resp.TargetPrivate)...)
	}
	diags.Append(lifecycle.SetIdentity(ctx, resp.TargetIdentity,
		secretIdentity(m.namespace, m.name))...)
	return diags
}

// decodeKubernetesSecretState reads a state of hashicorp/kubernetes. There, data is plain text,
// binary_data is base64, and write-only data is absent.
func decodeKubernetesSecretState(state lifecycle.RawObject) movedSecret {
	metadata, data := state.NestedBlock("metadata"), state.NestedBlock("data")
	moved := movedSecret{
		namespace:          metadata.StringAttribute("namespace"),
		name:               metadata.StringAttribute("name"),
		uid:                metadata.StringAttribute("uid"),
		primaryFingerprint: primaryFingerprintOf([]byte(data.StringAttribute("keys"))),
	}
	if moved.primaryFingerprint == "" {
		encoded := state.NestedBlock("binary_data").StringAttribute("keys")
		binary, err := base64.StdEncoding.DecodeString(encoded)
		if err == nil {
			moved.primaryFingerprint = primaryFingerprintOf(binary)
		}
	}
	if moved.name == "" {
		moved.namespace, moved.name, _ = strings.Cut(state.StringAttribute("id"), "/")
	}
	return moved
}

// primaryFingerprintOf returns the fingerprint of the first key, or "" if the value is not a list
// of keys.
func primaryFingerprintOf(data []byte) string {
	if parsed, err := keys.ParseKeys(data); err == nil && len(parsed) > 0 {
		return keys.Fingerprint(parsed[0])
	}
	return ""
}

// decodeTerraformDataState takes namespace and name, or namespace/name, from a terraform_data's
// input.
func decodeTerraformDataState(state lifecycle.RawObject) movedSecret {
	for _, attribute := range []string{"input", "triggers_replace"} {
		// Terraform stores a dynamic value together with its type.
		value := lifecycle.DecodeObject(state[attribute])["value"]
		if moved := decodeSecretName(value); moved.name != "" {
			return moved
		}
	}
	return movedSecret{}
}

func decodeSecretName(value json.RawMessage) movedSecret {
	if object := lifecycle.DecodeObject(value); object != nil {
		return movedSecret{
			namespace: object.StringAttribute("namespace"), name: object.StringAttribute("name"),
		}
	}
	namespace, name, _ := strings.Cut(lifecycle.DecodeString(value), "/")
	return movedSecret{namespace: namespace, name: name}
}

func notMovableDiagnostic(source string, problems []string) diag.Diagnostic {
	return errorDiagnostic("Moved resource names no Secret",
		"The state of the %s has no valid namespace and name: %s. %s\n\nReplace the moved block with a "+
			"removed block (destroy = false), and import the Secret. To move a terraform_data, first apply "+
			"namespace/name as its input.\n\nSteps: %s",
		source, strings.Join(problems, "; "), failure.NothingWritten,
		advice.Section("import.md#migrate-with-a-moved-block"))
}
