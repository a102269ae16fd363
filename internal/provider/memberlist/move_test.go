package memberlist_test

import (
	"encoding/base64"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

const (
	fromKubernetes = "registry.terraform.io/hashicorp/kubernetes"
	fromTerraform  = "terraform.io/builtin/terraform"
)

// expandState replaces the placeholders METADATA, KEY-A, KEY-B and A64 (key A in base64).
func expandState(state string) string {
	return strings.NewReplacer(
		"METADATA", `"metadata":[{"name":"s","namespace":"ns","uid":"u1","labels":null}]`,
		"A64", base64.StdEncoding.EncodeToString([]byte(harness.KeyLine("a"))),
		"KEY-A", strings.TrimSpace(harness.KeyLine("a")), "KEY-B", strings.TrimSpace(harness.KeyLine("b")),
	).Replace(state)
}

// Source schemas differ between versions. A field with an unexpected shape is treated as absent.
func TestMemberlistSecret_MoveReadsEverySourceSchema(t *testing.T) {
	t.Parallel()
	p := harness.NewProtocol(t, "")
	const v1, old, data = "kubernetes_secret_v1", "kubernetes_secret", "terraform_data"
	for name, test := range map[string]struct{ provider, source, state, want string }{
		"data":         {fromKubernetes, v1, `{METADATA,"data":{"keys":"KEY-A\n"}}`, harness.Fingerprint("a")},
		"several keys": {fromKubernetes, v1, `{METADATA,"data":{"keys":"KEY-B\nKEY-A"}}`, harness.Fingerprint("b")},
		"binary_data":  {fromKubernetes, old, `{METADATA,"data":{},"binary_data":{"keys":"A64"}}`, harness.Fingerprint("a")},
		"OpenTofu's registry": {"registry.opentofu.org/hashicorp/kubernetes", old,
			`{METADATA,"data":{"keys":"KEY-A"}}`, harness.Fingerprint("a")},
		"a mirror": {"mirror.example:8443/hashicorp/kubernetes", old,
			`{METADATA,"data":{"keys":"KEY-A"}}`, harness.Fingerprint("a")},
		"metadata as an object": {fromKubernetes, v1,
			`{"metadata":{"name":"s","namespace":"ns"},"data":{"keys":"KEY-A"}}`, harness.Fingerprint("a")},
		"no metadata":           {fromKubernetes, v1, `{"id":"ns/s","metadata":[],"data":{"keys":"KEY-A"}}`, harness.Fingerprint("a")},
		"write-only data":       {fromKubernetes, v1, `{METADATA,"data":null,"data_wo":null,"data_wo_revision":1}`, ""},
		"data of another shape": {fromKubernetes, v1, `{METADATA,"data":["KEY-A"]}`, ""},
		"keys that are no keys": {fromKubernetes, v1, `{METADATA,"data":{"keys":"AAAA"}}`, ""},
		"an object": {fromTerraform, data, `{"id":"x","output":null,"input":{"value":{"name":"s","namespace":"ns","n":1},
			"type":["object",{"name":"string","namespace":"string","n":"number"}]}}`, ""},
		"a text": {fromTerraform, data, `{"id":"x","input":{"value":"ns/s","type":"string"}}`, ""},
		"a trigger beside inputs": {fromTerraform, data, `{"id":"x","input":{"value":1,"type":"number"},
			"triggers_replace":{"value":"ns/s","type":"string"}}`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			resp, diagnostics := p.Move(test.provider, test.source, harness.SecretResource, expandState(test.state))
			p.RequireNoErrors(diagnostics)
			state := p.Texts(p.StateType(harness.SecretResource), resp.TargetState)
			if state["namespace"] != "ns" || state["name"] != "s" || state["primary_key_fingerprint"] != test.want {
				t.Errorf("moved to %v", state)
			}
			if (state["id"] == "ns/s") != (test.want != "") {
				t.Errorf("id %q", state["id"])
			}
			if strings.Contains(string(resp.TargetPrivate), "imported") != (test.want == "") {
				t.Error("a key that is read in the provider's cluster would count as accepted")
			}
			for _, secret := range []string{strings.TrimSpace(harness.KeyLine("a")), "AAAA"} {
				if leaktest.Shows(string(resp.TargetState.MsgPack)+string(resp.TargetPrivate), secret) {
					t.Error("there is key material in the moved state")
				}
			}
		})
	}
}

// The error must not quote the source state.
func TestMemberlistSecret_MoveRejectsUnsupportedSource(t *testing.T) {
	t.Parallel()
	p := harness.NewProtocol(t, "")
	secret := strings.TrimSpace(harness.KeyLine("a"))
	const v1, good = "kubernetes_secret_v1", `{METADATA,"data":{"keys":"KEY-A"}}`
	for name, test := range map[string]struct{ provider, source, state, want string }{
		"another type":         {fromKubernetes, "kubernetes_config_map_v1", good, "Unable to Move"},
		"another provider":     {"registry.terraform.io/gavinbunney/kubernetes", v1, good, "Unable to Move"},
		"a provider like it":   {"registry.terraform.io/nothashicorp/kubernetes", v1, good, "Unable to Move"},
		"a name like the type": {"x.io/x/terraform", "terraform_data", `{"input":{"value":"ns/s"}}`, "Unable to Move"},
		"no name":              {fromKubernetes, v1, `{"data":{"keys":"KEY-A"}}`, "names no Secret"},
		"not JSON":             {fromKubernetes, v1, "KEY-A", "names no Secret"},
		"a secret for a name":  {fromTerraform, "terraform_data", `{"input":{"value":"KEY-A"}}`, "names no Secret"},
		"nothing":              {fromTerraform, "terraform_data", `{"input":null,"output":null}`, "names no Secret"},
	} {
		t.Run(name, func(t *testing.T) {
			resp, diagnostics := p.Move(test.provider, test.source, harness.SecretResource, expandState(test.state))
			if len(diagnostics) != 1 || !strings.Contains(diagnostics[0].Summary, test.want) {
				t.Fatalf("%d diagnostics, state %t", len(diagnostics), resp.TargetState != nil)
			}
			if leaktest.Shows(diagnostics[0].Summary+diagnostics[0].Detail, secret) {
				t.Error("the error quotes the source")
			}
		})
	}
}
