package memberlist

import (
	"cmp"
	"context"
	"errors"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// A changed namespace or name replaces the resource. Terraform plans the old instance, then plans
// the create with a null state, and drops the warnings of that second plan. Only the first plan can
// warn, so the first plan reads the new Secret and hands the result to the second plan.

// replacementTarget is the Secret to which a replacement changes.
type replacementTarget struct {
	// oldSecretName is the namespace/name of the old Secret.
	oldSecretName string
	// newSecretRead is nil if the first plan could not try to read the new Secret.
	newSecretRead *secretReadResult
}

// secretReadResult is what one call of readSecret returned.
type secretReadResult struct {
	// connection is the kubernetes argument that the read used, with its write-only credentials.
	connection types.Object
	live       keys.Observation
	err        error
}

func replacementTargetLookupKey(locationText string) string { return "destination:" + locationText }

// planReplacement plans the destroy of the old instance, and warns for the whole replacement.
func (op *operation) planReplacement(ctx context.Context) error {
	op.instance = op.beforeReplacementPlan()
	err := op.sharedSteps().CheckReplacementPlan(op.claimFromState(claims.IntentForget),
		op.namespaceOrNameChange(), op.plan.DeletionPolicy)
	if err != nil {
		return err
	}
	target := replacementTarget{oldSecretName: op.state.id().ValueString()}
	if _, err = op.registerDestroy(); err == nil && op.canReadReplacementTarget() {
		live, err := op.readSecret(ctx)
		target.newSecretRead = &secretReadResult{op.config.Kubernetes, live, err}
	}
	op.claims.RecordPredecessor(claims.ObjectIDs{replacementTargetLookupKey(op.plan.locationText())},
		predecessorRecord{ResourceData: PredecessorData{replacementTarget: &target}})
	op.diags.Append(op.replacementWarning(target, op.connections.Target(op.state.Kubernetes)))
	return err
}

// canReadReplacementTarget reports whether the plan knows the namespace, the name, the cluster and
// the credentials. ignore_changes can hide write-only credentials from the first plan.
func (op *operation) canReadReplacementTarget() bool {
	if op.refreshStatus() == lifecycle.WriteOnlyCredentials && !op.config.hasWriteOnlyCredentials() {
		return false
	}
	_, unknown := op.plan.withAssumedName(model{})
	return len(unknown) == 0 && len(op.connections.UnknownCluster(op.config.Kubernetes)) == 0
}

// popReplacementTarget returns what planReplacement has left for this create, or the zero value.
// It removes the record, so that no later plan decides from an old read.
func (op *operation) popReplacementTarget() replacementTarget {
	id := replacementTargetLookupKey(op.private.PlannedLocationText)
	left := op.claims.Predecessor(id).ResourceData.replacementTarget
	if left == nil {
		return replacementTarget{}
	}
	op.claims.RecordPredecessor(claims.ObjectIDs{id}, predecessorRecord{})
	return *left
}

// readSecretUnlessCached reads the Secret, unless planReplacement has just read it.
func (op *operation) readSecretUnlessCached(
	ctx context.Context, target replacementTarget,
) (keys.Observation, error) {
	if target.newSecretRead != nil && target.newSecretRead.connection.Equal(op.config.Kubernetes) {
		return target.newSecretRead.live, target.newSecretRead.err
	}
	return op.readSecret(ctx)
}

// replacementWarning is the only warning of such a replacement. oldCluster describes the old
// Secret's cluster. A deletion has its own summary, because Terraform prints one warning of each
// summary.
func (inst instance) replacementWarning(
	target replacementTarget, oldCluster string,
) diag.Diagnostic {
	old := messageContext{clusterDescription: oldCluster}
	old.namespace, old.name = inst.state.namespaceAndName()
	next := inst.messageContext().secretAndCluster()
	if _, unknown := inst.plan.withAssumedName(model{}); len(unknown) > 0 {
		next = "a Secret whose " + unknown[0] + " is unknown until apply"
	}
	oldKey := "key " + inst.state.acceptedFingerprint()
	if inst.state.acceptedFingerprint() == "" {
		oldKey = "no recorded key"
	}
	summary := "Replacement changes the Secret"
	fate := "Terraform removes the old Secret from state, and deletes nothing."
	switch {
	case inst.state.wasMissingAtLastRead():
		fate = "The old Secret did not exist when last read, so check the context too."
	case destroyDeletesSecret(inst.state):
		summary += ", and deletes the old Secret"
		fate = "The last applied deletion_policy deletes the old Secret with its key, which agents may " +
			`be using. Only an earlier apply of deletion_policy = "retain" alone keeps that Secret.`
	}
	outcome, afterwards := inst.describeReplacementOutcome(target)
	return warningf(summary,
		"The resource changes from %s, with %s, to %s. %s\n\n%s\n\n%s Apply does not copy the key, and "+
			"agents with different keys cannot communicate.%s",
		old.secretAndCluster(), oldKey, next, outcome, lifecycle.CheckWorkspaceAdvice, fate, afterwards)
}

// describeReplacementOutcome says which key the new Secret holds or gets. afterwards is a paragraph
// with the steps that remain after a write, or "".
func (inst instance) describeReplacementOutcome(
	target replacementTarget,
) (outcome, afterwards string) {
	read, supplied := cmp.Or(target.newSecretRead, &secretReadResult{}), suppliedKeysOf(inst.config)
	_, refused := supplied.decide(read.live, inst.withoutAcceptedKey().decisionInput())
	var effect string
	switch {
	case hasErrorType[*keys.PinnedError](refused) &&
		inst.config.acceptedFingerprint() == inst.state.acceptedFingerprint():
		// ignore_changes gives this plan the state's key as the pin, and does not apply to the create.
		effect = "the replacement is refused if the old key is pinned. Otherwise the resource gets a " +
			"different key"
	case refused != nil:
		effect = "the replacement is refused"
	case read.live.Primary() != "":
		effect = "apply adopts that key"
	case supplied.primaryFingerprint() != generatedKeyPlaceholder:
		effect, afterwards = "apply writes keys_wo", "\n\n"+removeBackupAdvice
	default:
		effect, afterwards = "apply generates a new key", "\n\n"+backUpAndPinAdvice
	}
	switch {
	case errors.Is(read.err, keys.ErrInvalidSecret):
		return "The new Secret has invalid keys, so the replacement is refused.", ""
	case target.newSecretRead == nil || read.err != nil:
		outcome = "This plan could not read the new Secret. If it has no key, " + effect + "."
	case read.live.Primary() == "":
		outcome = "This plan found no key in the new Secret, so " + effect + "." +
			otherDataEntriesSentence(read.live)
	default:
		outcome = "The new Secret holds key " + read.live.Primary() + ", and " + effect + "."
	}
	return outcome, afterwards
}
