//go:build !windows

package provider_test

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-go/tfprotov6"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestGolden_ValidatorMessagesAreUnchanged(t *testing.T) {
	p := harness.NewProtocol(t, "")
	var diags []diag.Diagnostic
	validate := func(resource string, configs ...string) {
		for _, config := range configs {
			resp, err := p.Server.ValidateResourceConfig(t.Context(),
				&tfprotov6.ValidateResourceConfigRequest{
					TypeName: resource, Config: p.Value(p.StateType(resource), "{"+config+"}")})
			if err != nil || len(resp.Diagnostics) == 0 {
				t.Fatalf("no diagnostic for %s: %v", config, err)
			}
			for _, d := range resp.Diagnostics {
				if d.Severity == tfprotov6.DiagnosticSeverityWarning {
					diags = append(diags, diag.NewWarningDiagnostic(d.Summary, d.Detail))
				} else {
					diags = append(diags, diag.NewErrorDiagnostic(d.Summary, d.Detail))
				}
			}
		}
	}
	validate("billet_memberlist_secret", `"namespace": "a.b"`, `"name": "Keys"`, `"hold_for": "30"`,
		`"deletion_policy": "keep"`, `"primary_key_fingerprint": "abc"`, `"promote_key": "SHA256:abc"`,
		`"allow_replacing_key": "`+harness.Fingerprint("a")+`#0"`, `"labels": {"team": null}`,
		`"annotations": {"/team": "a"}`, `"timeouts": {"create": "-1m"}`,
		`"labels": {"org:cost-center": "a"}`, `"annotations": {"q83vEjRWeJq83vEjRWeJq83vEjRWeJq8": null}`)
	const store = `"deployment": "0123456789abcdef0123456789abcdef", "store": `
	const file = `{"file": {"path": "/mnt/ca.json"}}`
	validate("billet_wire_authority", `"deployment": "prod", "store": `+file, store+`{}`,
		store+file+`, "state_dir": "billet"`, store+file+`, "state_dir": "/"`,
		store+file+`, "state_dir": "/srv/billet\n"`, store+`{"file": {"path": "/mnt/share/"}}`,
		store+`{"ssm_parameter": {"prefix": "billet"}}`,
		store+`{"secrets_manager": {"secret_id": "billet ca"}}`,
		store+`{"secrets_manager": {"secret_id": "ca", "region": "EU West"}}`,
		store+`{"secrets_manager": {"secret_id": "ca", "tags": {"team": null}}}`)
	golden.Check(t, "validators", diags)
}

// Terraform supplies the summary of a function error. The headings here only name the function.
func TestGolden_FunctionErrorsAreUnchanged(t *testing.T) {
	p := harness.NewProtocol(t, "")
	var diags diag.Diagnostics
	for _, call := range [][]string{
		{"memberlist_key_fingerprints", ""}, {"memberlist_key_fingerprints", "not base64"},
		{"memberlist_key_fingerprints", "c2hvcnQ="},
		{"ca_fingerprint", ""}, {"ca_fingerprint", "ca.crt"},
		{"ca_fingerprint", `-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n`},
		{"same_fingerprint", "SHA256:abc", harness.Fingerprint("a")},
		{"same_fingerprint", harness.Fingerprint("a"), strings.Repeat("ab", 32)},
	} {
		req := &tfprotov6.CallFunctionRequest{Name: call[0]}
		for _, argument := range call[1:] {
			req.Arguments = append(req.Arguments, p.Value(tftypes.String, `"`+argument+`"`))
		}
		resp, err := p.Server.CallFunction(t.Context(), req)
		if err != nil || resp.Error == nil {
			t.Fatalf("no function error for %q: %v", call, err)
		}
		diags.AddError("("+call[0]+")", resp.Error.Text)
	}
	golden.Check(t, "functions", diags)
}
