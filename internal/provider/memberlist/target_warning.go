package memberlist

import (
	"fmt"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

// targetClusterWarnings name the cluster in which a plan creates or adopts a Secret. Terraform
// drops a misspelt key of the kubernetes argument before the provider sees it, so only the effect
// can be shown. decided is nil if the plan does not know what the Secret holds.
//
// Terraform prints only the first warning of each summary. Scripts list a fleet's clusters by the
// first summary here. A write has a second summary, so that an adoption cannot hide the write.
func (inst instance) targetClusterWarnings(decided *keyDecision) diag.Diagnostics {
	if inst.clusterDescription == "" {
		return nil // another diagnostic says why the cluster is not known
	}
	secret, verb, key := inst.messageContext().String(), "creates or adopts", ""
	if _, unknown := inst.config.withAssumedName(model{}); len(unknown) > 0 {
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
		verb = "adds a key to the existing"
	default:
		verb = "creates"
	}
	alias := ""
	if strings.HasSuffix(inst.clusterDescription, connection.FromEnvironment) {
		alias = "\n\nNo allowed_cluster_uids guards this resource. " + connection.PassAlias + "."
	}
	warnings := diag.Diagnostics{warningf("Check the target cluster",
		"This plan %s %s through %s.%s%s", verb, secret, inst.clusterDescription, key, alias)}
	if decided != nil && decided.live.Primary() == "" {
		warnings.Append(keyWriteWarning(inst.messageContext(), *decided))
	}
	return warnings
}

func keyWriteWarning(msgCtx messageContext, decision keyDecision) diag.Diagnostic {
	found := fmt.Sprintf("This plan found no key in %s, so apply %s.%s",
		msgCtx.secretAndCluster(),
		decision.supplied.describeWrite(keys.Primary(decision.fingerprintsAfter())),
		otherDataEntriesSentence(decision.live))
	if decision.supplied.primaryFingerprint() == generatedKeyPlaceholder {
		return warningf("A key will be generated",
			"%s\n\nA new key is wrong if agents already had a key. In that case, check the context, the "+
				"namespace and the name, or restore their key.\n\n%s", found, backUpAndPinAdvice)
	}
	return warningf("A key will be written from keys_wo", "%s\n\n%s", found, removeBackupAdvice)
}

// otherDataEntriesSentence returns a sentence if a Secret without keys has other entries.
func otherDataEntriesSentence(live keys.Observation) string {
	if entries := describeOtherDataEntries(live); entries != "" {
		return " The Secret has other entries: " + entries + "."
	}
	return ""
}
