package memberlist

import (
	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// targetWarning names the cluster in which a plan creates or adopts a Secret. Terraform drops a
// misspelt key of the kubernetes argument before the provider sees it, so only the effect can be
// shown. The summary is constant, because Terraform folds warnings by their summary.
func targetWarning(secret, target string) diag.Diagnostic {
	if target == "" {
		return nil // another diagnostic says why the cluster is not known
	}
	return warningf("Check the target cluster",
		"This plan creates or adopts %s through %s.", secret, target)
}

// warnOfTarget names the cluster of the configured Secret.
func (op *operation) warnOfTarget() {
	secret := op.subject.String()
	if _, unknown := op.config.withKnownName(model{}); len(unknown) > 0 {
		secret = "a Secret"
	}
	op.diags.Append(targetWarning(secret, op.subject.target))
}

// createsOrAdopts reports whether the update of an existing instance takes on a Secret: in the
// plan of an import, when an import's own connection is first used, or by restoring a lost Secret.
func (op *operation) createsOrAdopts(c change) bool {
	return op.private.FirstRefresh && op.claims.Refreshed() ||
		op.private.Imported && !op.plan.Kubernetes.Equal(op.state.Kubernetes) ||
		c.action == keys.Provide || c.action == keys.Restore
}
