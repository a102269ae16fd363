package memberlist

import (
	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// targetWarning names the cluster in which a plan creates or adopts a Secret. Terraform drops a
// misspelt key of the kubernetes argument before the provider sees it, so only the effect can be
// shown. The summary is constant, because Terraform folds warnings by their summary.
// decided is nil if the plan does not know what the Secret holds.
func targetWarning(secret, target string, decided *change) diag.Diagnostic {
	if target == "" {
		return nil // another diagnostic says why the cluster is not known
	}
	verb, key := "creates or adopts", ""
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
	return warningf("Check the target cluster",
		"This plan %s %s through %s.%s", verb, secret, target, key)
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

// warnOfTarget names the cluster of the configured Secret.
func (op *operation) warnOfTarget(decided *change) {
	secret := op.subject.String()
	if _, unknown := op.config.withKnownName(model{}); len(unknown) > 0 {
		secret = "a Secret"
	}
	op.diags.Append(targetWarning(secret, op.subject.target, decided))
}

// createsOrAdopts reports whether the update of an existing instance takes on a Secret: in the
// plan of an import, when an import's own connection is first used, or by restoring a lost Secret.
func (op *operation) createsOrAdopts(c change) bool {
	return op.private.FirstRefresh && op.claims.Refreshed() ||
		op.private.Imported && !op.plan.Kubernetes.Equal(op.state.Kubernetes) ||
		c.action == keys.Provide || c.action == keys.Restore
}
