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

// destination is the Secret to which a replacement changes.
type destination struct {
	// from is the namespace/name of the old Secret.
	from string
	// read is nil if the first plan could not try to read the new Secret.
	read *readResult
}

// readResult is what one call of observe returned.
type readResult struct {
	// connection is the kubernetes argument that the read used, with its write-only credentials.
	connection types.Object
	live       keys.Observation
	err        error
}

func destinationID(location string) string { return "destination:" + location }

// planReplacement plans the destroy half.
func (op *operation) planReplacement(ctx context.Context) error {
	op.instance = op.beforeReplacement()
	err := op.steps().PlanReplacement(op.stateClaim(claims.Forget), op.identityChange(),
		op.plan.DeletionPolicy)
	if err != nil {
		return err
	}
	to := destination{from: op.state.id().ValueString()}
	if _, err = op.planEnd(); err == nil && op.canReadDestination() {
		live, err := op.observe(ctx)
		to.read = &readResult{op.config.Kubernetes, live, err}
	}
	op.claims.RecordPrior(claims.IDs{destinationID(op.plan.location())},
		priorRecord{State: PriorState{destination: &to}})
	op.diags.Append(op.secretChanges(to, op.connections.Target(op.state.Kubernetes)))
	return err
}

// canReadDestination reports whether the plan knows the namespace, the name, the cluster and the
// credentials. ignore_changes can hide write-only credentials from the first plan.
func (op *operation) canReadDestination() bool {
	if op.refresh() == lifecycle.NoCredentials && !op.config.hasWriteOnlyCredentials() {
		return false
	}
	_, unknown := op.plan.withKnownName(model{})
	return len(unknown) == 0 && len(op.connections.UnknownCluster(op.config.Kubernetes)) == 0
}

// takeDestination returns what planReplacement has left for this create, or the zero destination.
// It removes the record, so that no later plan decides from an old read.
func (op *operation) takeDestination() destination {
	id := destinationID(op.private.PlannedLocation)
	left := op.claims.Prior(id).State.destination
	if left == nil {
		return destination{}
	}
	op.claims.RecordPrior(claims.IDs{id}, priorRecord{})
	return *left
}

// observeDestination reads the Secret, unless planReplacement has just read it.
func (op *operation) observeDestination(
	ctx context.Context, to destination,
) (keys.Observation, error) {
	if to.read != nil && to.read.connection.Equal(op.config.Kubernetes) {
		return to.read.live, to.read.err
	}
	return op.observe(ctx)
}

// secretChanges is the only warning of such a replacement. oldTarget describes the old Secret's
// cluster. A deletion has its own summary, because Terraform prints one warning of each summary.
func (in instance) secretChanges(to destination, oldTarget string) diag.Diagnostic {
	old := subject{target: oldTarget}
	old.namespace, old.name = in.state.where()
	next := in.subject().inCluster()
	if _, unknown := in.plan.withKnownName(model{}); len(unknown) > 0 {
		next = "a Secret whose " + unknown[0] + " is unknown until apply"
	}
	oldKey := "key " + in.state.accepted()
	if in.state.accepted() == "" {
		oldKey = "no recorded key"
	}
	summary := "Replacement changes the Secret"
	fate := "Terraform removes the old Secret from state, and deletes nothing."
	switch {
	case in.state.foundMissing():
		fate = "The old Secret did not exist when last read, so check the context too."
	case deletes(in.state):
		summary += ", and deletes the old Secret"
		fate = "The last applied deletion_policy deletes the old Secret with its key, which agents may " +
			`be using. Only an earlier apply of deletion_policy = "retain" alone keeps that Secret.`
	}
	outcome, afterwards := in.outcomeAt(to)
	return warningf(summary,
		"The resource changes from %s, with %s, to %s. %s\n\n%s\n\n%s Apply does not copy the key, and "+
			"agents with different keys cannot communicate.%s",
		old.inCluster(), oldKey, next, outcome, lifecycle.AskAboutWorkspace, fate, afterwards)
}

// outcomeAt says which key the new Secret holds or gets. afterwards is a paragraph with the steps
// that remain after a write, or "".
func (in instance) outcomeAt(to destination) (outcome, afterwards string) {
	read, offered := cmp.Or(to.read, &readResult{}), supplyOf(in.config)
	_, refused := offered.decide(read.live, in.asFirstApply().input())
	var effect string
	switch {
	case is[*keys.PinnedError](refused) && in.config.accepted() == in.state.accepted():
		// ignore_changes gives this plan the state's key as the pin, and does not apply to the create.
		effect = "the replacement is refused if the old key is pinned. Otherwise the resource gets a " +
			"different key"
	case refused != nil:
		effect = "the replacement is refused"
	case read.live.Primary() != "":
		effect = "apply adopts that key"
	case offered.primary() != generated:
		effect, afterwards = "apply writes keys_wo", "\n\n"+withdrawBackup
	default:
		effect, afterwards = "apply generates a new key", "\n\n"+protectNewKey
	}
	switch {
	case errors.Is(read.err, keys.ErrInvalidSecret):
		return "The new Secret has invalid keys, so the replacement is refused.", ""
	case to.read == nil || read.err != nil:
		outcome = "This plan could not read the new Secret. If it has no key, " + effect + "."
	case read.live.Primary() == "":
		outcome = "This plan found no key in the new Secret, so " + effect + "." +
			otherEntriesSentence(read.live)
	default:
		outcome = "The new Secret holds key " + read.live.Primary() + ", and " + effect + "."
	}
	return outcome, afterwards
}
