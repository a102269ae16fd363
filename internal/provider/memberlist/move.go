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
	kubernetesSecret = lifecycle.MoveSource{
		Provider: "hashicorp/kubernetes", Types: []string{"kubernetes_secret_v1", "kubernetes_secret"},
	}
	terraformData = lifecycle.MoveSource{
		Provider: "builtin/terraform", Types: []string{"terraform_data"},
	}
)

// movedSecret describes the Secret in the source resource's state, without the keys.
type movedSecret struct{ namespace, name, uid, primary string }

// MoveState takes over a Secret from a different resource type, and sends no request. The
// accepted fingerprint comes from the source's state, so that the plan shows any difference.
func (r *secret) MoveState(context.Context) []resource.StateMover {
	return lifecycle.Movers(
		lifecycle.Movable[movedSecret]{MoveSource: kubernetesSecret, Read: secretOfKubernetes},
		lifecycle.Movable[movedSecret]{MoveSource: terraformData, Read: secretOfData},
	)
}

// Into fills the state. Without a fingerprint the id stays null, so that the first Read accepts the
// key that it finds. A Secret without a key is then refused.
func (m movedSecret) Into(
	ctx context.Context, source string, resp *resource.MoveStateResponse,
) diag.Diagnostics {
	if problems := secretProblems(m.namespace, m.name); len(problems) > 0 {
		return report.One(notMovable(source, problems))
	}
	values := map[string]any{"namespace": m.namespace, "name": m.name, "origin": originAdopted}
	if m.uid != "" {
		values["uid"] = m.uid
	}
	if m.primary != "" {
		values["primary_key_fingerprint"] = m.primary
		values["id"] = m.namespace + "/" + m.name
		values["live_key_fingerprints"] = []string{m.primary}
	}
	diags := lifecycle.TakeOver(ctx, &resp.TargetState, values)
	if m.primary == "" { // the first key must be read through the resource's own connection
		diags.Append((&privateState{Imported: true}).Save(ctx, resp.TargetPrivate)...)
	}
	diags.Append(lifecycle.Identify(ctx, resp.TargetIdentity, secretIdentity(m.namespace, m.name))...)
	return diags
}

// secretOfKubernetes reads a state of hashicorp/kubernetes. There, data is plain text, binary_data
// is base64, and write-only data is absent.
func secretOfKubernetes(state lifecycle.RawObject) movedSecret {
	metadata := state.Block("metadata")
	moved := movedSecret{
		namespace: metadata.Text("namespace"), name: metadata.Text("name"), uid: metadata.Text("uid"),
		primary: primaryIn([]byte(state.Block("data").Text("keys"))),
	}
	if moved.primary == "" {
		binary, err := base64.StdEncoding.DecodeString(state.Block("binary_data").Text("keys"))
		if err == nil {
			moved.primary = primaryIn(binary)
		}
	}
	if moved.name == "" {
		moved.namespace, moved.name, _ = strings.Cut(state.Text("id"), "/")
	}
	return moved
}

// primaryIn returns the fingerprint of the first key, or "" if the value is not a list of keys.
func primaryIn(data []byte) string {
	if parsed, err := keys.ParseKeys(data); err == nil && len(parsed) > 0 {
		return keys.Fingerprint(parsed[0])
	}
	return ""
}

// secretOfData takes namespace and name, or namespace/name, from a terraform_data's input.
func secretOfData(state lifecycle.RawObject) movedSecret {
	for _, attribute := range []string{"input", "triggers_replace"} {
		// Terraform stores a dynamic value together with its type.
		value := lifecycle.ObjectIn(state[attribute])["value"]
		if moved := secretOfValue(value); moved.name != "" {
			return moved
		}
	}
	return movedSecret{}
}

func secretOfValue(value json.RawMessage) movedSecret {
	if object := lifecycle.ObjectIn(value); object != nil {
		return movedSecret{namespace: object.Text("namespace"), name: object.Text("name")}
	}
	namespace, name, _ := strings.Cut(lifecycle.TextIn(value), "/")
	return movedSecret{namespace: namespace, name: name}
}

func notMovable(source string, problems []string) diag.Diagnostic {
	return errorf("Moved resource names no Secret",
		"The state of the %s has no valid namespace and name: %s. %s\n\nRemove the moved block and "+
			"import the Secret. To move a terraform_data, first apply namespace/name as its input."+
			"\n\nSteps: %s",
		source, strings.Join(problems, "; "), failure.NothingWritten,
		advice.Section("import.md#migrate-with-a-moved-block"))
}
