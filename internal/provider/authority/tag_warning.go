package authority

import (
	"context"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/path"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// warnOfTags warns of the tags that apply would send to a secret, if AWS is likely to reject them.
// AWS does not document that rule for secrets, so the plan does not refuse.
func (op *operation) warnOfTags(ctx context.Context, t target) {
	if t.store.kind != secretsManager {
		return
	}
	keys := awstags.Suspects(t.settingsBefore().Tags, t.wanted.Tags)
	if len(keys) > 0 && !op.adoptsWithoutTagging(ctx, t) {
		op.diags.Append(tagsSuspect(t.storeID, keys))
	}
}

// adoptsWithoutTagging reports whether the secret is new to this resource, has a value already, and
// would get only default tags, which an adoption does not send.
func (op *operation) adoptsWithoutTagging(ctx context.Context, t target) bool {
	if !t.adoptionLeavesAlone() {
		return false
	}
	secret, opened := open(ctx, op.connections, t.store, t.dir).(*secretsmanagerstore.Store)
	if !opened {
		return false
	}
	_, err := secret.CurrentVersion(ctx)
	return err == nil
}

func tagsSuspect(at storeID, keys []string) diag.Diagnostic {
	return diag.NewAttributeWarningDiagnostic(path.Root("store"),
		"Secrets Manager may reject these tags",
		fmt.Sprintf("Applying sends tags to %s, and AWS is known to reject characters such as a comma "+
			"or & in a secret's tag.\n\n%s.", at, awscall.TagRemedy(keys)))
}
