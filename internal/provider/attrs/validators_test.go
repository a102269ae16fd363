package attrs

import (
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/path"
	"github.com/hashicorp/terraform-plugin-framework/schema/validator"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

// The diagnostic must not quote a pasted key, or repeat "not a fingerprint".
func TestFingerprintValidators_RefuseWithoutQuotingValue(t *testing.T) {
	const key = "YWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWFhYWE="
	for name, check := range map[string]validator.String{"print": IsFingerprint(), "consent": IsConsent()} {
		for _, value := range []string{key, key + "#2", "SHA256:" + key, key + "#x"} {
			var resp validator.StringResponse
			check.ValidateString(t.Context(), validator.StringRequest{
				Path: path.Root("an_attribute"), ConfigValue: types.StringValue(value),
			}, &resp)
			if len(resp.Diagnostics) != 1 {
				t.Fatalf("%s %s: %v", name, value, resp.Diagnostics)
			}
			detail := resp.Diagnostics[0].Detail()
			if leaktest.Shows(detail, key) || strings.Count(detail, "not a fingerprint") > 1 ||
				!strings.Contains(detail, "an_attribute") {
				t.Errorf("%s: %s", name, detail)
			}
			if _, attached := resp.Diagnostics[0].(interface{ Path() path.Path }); attached {
				t.Errorf("%s: Terraform would quote the line", name)
			}
		}
	}
	good := "SHA256:QpWri9D6wF5dlXjeWr3++mgdZ0ml2w3rNYj8X0ygsio"
	for _, value := range []string{good, good + "#2", " " + good + "#12\n", ""} {
		var resp validator.StringResponse
		IsConsent().ValidateString(t.Context(), validator.StringRequest{ConfigValue: types.StringValue(value)}, &resp)
		if resp.Diagnostics.HasError() {
			t.Errorf("%s: %v", value, resp.Diagnostics)
		}
	}
}

func TestNoNulls_NamesTheAttributeAndOnlyAHarmlessEntry(t *testing.T) {
	const key = "q83vEjRWeJq83vEjRWeJqw=="
	for name, want := range map[string]string{
		"org:cost-center": `aws.default_tags["org:cost-center"] is null`, key: "An entry of aws.default_tags,",
	} {
		var resp validator.MapResponse
		NoNulls()[0].ValidateMap(t.Context(), validator.MapRequest{
			Path:        path.Root("aws").AtName("default_tags"),
			ConfigValue: types.MapValueMust(types.StringType, map[string]attr.Value{name: types.StringNull()}),
		}, &resp)
		if len(resp.Diagnostics) != 1 {
			t.Fatalf("%s: %v", name, resp.Diagnostics)
		}
		if detail := resp.Diagnostics[0].Detail(); !strings.HasPrefix(detail, want) || leaktest.Shows(detail, key) {
			t.Errorf("got %q, want %q", detail, want)
		}
		if _, attached := resp.Diagnostics[0].(interface{ Path() path.Path }); attached {
			t.Errorf("%s: Terraform would quote the line", name)
		}
	}
}
