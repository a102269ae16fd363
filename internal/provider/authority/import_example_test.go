package authority

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/tfsdk"
	"github.com/hashicorp/terraform-plugin-go/tftypes"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// Every ID in the import example must be valid, and the example must cover every kind of store.
func TestImportExample_CoversEveryKindOfStore(t *testing.T) {
	t.Parallel()
	r := &authorityResource{}
	var schema resource.SchemaResponse
	r.Schema(t.Context(), resource.SchemaRequest{}, &schema)
	seen := map[string]bool{}
	text := acctest.ExampleText(t, "resources/billet_wire_authority/import.sh")
	for line := range strings.Lines(strings.ReplaceAll(text, "\\\n", "")) {
		id, found := strings.CutPrefix(strings.TrimSpace(line), "terraform import billet_wire_authority.this ")
		if !found {
			continue
		}
		resp := resource.ImportStateResponse{State: tfsdk.State{Schema: schema.Schema,
			Raw: tftypes.NewValue(schema.Schema.Type().TerraformType(t.Context()), nil)}}
		r.ImportState(t.Context(), resource.ImportStateRequest{ID: id}, &resp)
		if resp.Diagnostics.HasError() {
			t.Errorf("%s: %v", id, resp.Diagnostics)
		}
		var model model
		resp.Diagnostics.Append(resp.State.Get(t.Context(), &model)...)
		s := parseStoreArgument(model.Store)
		seen[s.kind] = s.locationKnown && strings.Contains(id, s.kind+"="+s.name) &&
			strings.HasSuffix(id, s.region)
	}
	if got := fmt.Sprint(seen); got != "map[file:true secrets_manager:true ssm_parameter:true]" {
		t.Errorf("lines for %s", got)
	}
}
