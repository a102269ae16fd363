package authority

import (
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// warnOfTags warns of the tags that apply would send to a secret, if AWS is likely to reject them.
// AWS does not document that rule for secrets, so the plan does not refuse.
func (op *operation) warnOfTags(t target) {
	if t.store.kind != secretsManager {
		return
	}
	keys := awstags.Suspects(op.appliedSettings(t).Tags, op.configuredSettings(t.store).Tags)
	if len(keys) > 0 {
		op.diags.Append(tagsSuspect(t.storeID, keys))
	}
}

func tagsSuspect(at storeID, keys []string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"Secrets Manager may reject these tags",
		fmt.Sprintf("Applying sends tags to %s, and AWS is known to reject characters such as a comma "+
			"or & in a secret's tag.\n\n%s.", at, awscall.TagRemedy(keys)))
}
