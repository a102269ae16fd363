package memberlist

import (
	"cmp"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

// targetWarnings name the cluster in which a plan creates or adopts a Secret. Terraform drops a
// misspelt key of the kubernetes argument before the provider sees it, so only the effect can be
// shown. decided is nil if the plan does not know what the Secret holds.
//
// Scripts list a fleet's clusters by the first warning's summary. Any second warning repeats a
// write.
func (in instance) targetWarnings(decided *change) diag.Diagnostics {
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
		// If the key vanishes before the apply, Terraform folds the apply's warning into this warning.
		key = " Its primary key is " + decided.live.Primary() + ", which agents may be using. " +
			"If apply fails and the key is gone, restore that key before you apply again."
	case decided.live.UID != "":
		verb, key = "adds a key to the existing", firstKey(*decided)
	default:
		verb, key = "creates", firstKey(*decided)
	}
	alias := ""
	if strings.HasSuffix(in.target, connection.FromEnvironment) {
		alias = "\n\nNo allowed_cluster_uids guards this resource. " + connection.PassAlias + "."
	}
	warnings := diag.Diagnostics{warningf("Check the target cluster",
		"This plan %s %s through %s.%s%s", verb, secret, in.target, key, alias)}
	if decided != nil && decided.live.Primary() == "" {
		summary := "A key will be written from keys_wo"
		if decided.supply.primary() == generated {
			summary = "A key will be generated"
		}
		warnings.Append(warningf(summary,
			"This plan found no key in %s.%s", in.subject().inCluster(), key))
	}
	return warnings
}

func firstKey(c change) string {
	if c.supply.primary() == generated {
		return " Apply generates a new key. If agents already use a key, check the context, the " +
			"namespace and the name, or restore that key." + ifMisnamed(c.live)
	}
	return " Apply writes key " + cmp.Or(keys.Primary(c.after()), "(not known before apply)") +
		" from keys_wo." + ifMisnamed(c.live)
}

// ifMisnamed returns a sentence if a Secret without keys has other entries.
func ifMisnamed(live keys.Observation) string {
	if entries := otherEntries(live); entries != "" {
		return " The Secret has other entries: " + entries + "."
	}
	return ""
}

// announceCreate gives a lone new instance one warning. Terraform prints only the first warning of
// each summary, so among several new instances an adoption could hide a write. The second instance
// therefore releases the warning that the first instance has held back.
func (op *operation) announceCreate(decided *change) {
	warnings, ids := op.targetWarnings(decided), claims.IDs{"new instances"}
	if len(warnings) == 0 {
		return
	}
	defer op.claims.Lock(ids)()
	var heldBack diag.Diagnostics
	if earlier := op.claims.Prior(ids...).State.heldBack; earlier != nil {
		for _, warning := range *earlier {
			warnings.Append(forOtherInstance(warning))
		}
	} else {
		warnings, heldBack = warnings[:1], warnings[1:]
	}
	op.claims.RecordPrior(ids, priorRecord{State: PriorState{heldBack: &heldBack}})
	op.diags.Append(warnings...)
}

// forOtherInstance marks a released warning, because Terraform prints the address of the instance
// that releases the warning.
func forOtherInstance(warning diag.Diagnostic) diag.Diagnostic {
	return warningf(warning.Summary(),
		"This warning is about a different instance than Terraform shows above. %s", warning.Detail())
}
