package memberlist

import (
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

// targetWarning names the cluster in which a plan creates or adopts a Secret. Terraform drops a
// misspelt key of the kubernetes argument before the provider sees it, so only the effect can be
// shown. The summary is constant, because Terraform folds warnings by their summary.
// decided is nil if the plan does not know what the Secret holds.
func (in instance) targetWarning(decided *change) diag.Diagnostic {
	if in.target == "" {
		return nil // another diagnostic says why the cluster is not known
	}
	secret, verb, key := in.subject().String(), "creates or adopts", ""
	if _, unknown := in.config.withKnownName(model{}); len(unknown) > 0 {
		secret = "a Secret"
	}
	switch {
	case decided == nil:
	case decided.live.Primary() != "":
		verb = "adopts the existing"
		key = " Its primary key is " + decided.live.Primary() + ", which agents may be using."
	case decided.live.UID != "":
		verb, key = "fills the empty", keyToWrite(*decided)
	default:
		verb, key = "creates", keyToWrite(*decided)
	}
	alias := ""
	if strings.HasSuffix(in.target, connection.FromEnvironment) {
		alias = "\n\nNo allowed_cluster_uids guards this resource. " + connection.PassAlias + "."
	}
	return warningf("Check the target cluster",
		"This plan %s %s through %s.%s%s", verb, secret, in.target, key, alias)
}

func keyToWrite(c change) string {
	switch c.supply.primary() {
	case "":
		return " Apply writes keys_wo, which is not known before apply."
	case generated:
		return " Apply generates a new key."
	}
	return " Apply writes key " + c.supply.primary() + " from keys_wo."
}
