package memberlist

import (
	"context"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
)

func (op *operation) delete(ctx context.Context, timeout time.Duration) error {
	claim, next := op.stateClaim(claims.Forget), op.private.Replacement
	if next.MayManage(claim.IDs) {
		claim.IDs = append(claim.IDs, next.IDs...) // a tainted instance has lost its recorded IDs
	}
	defer op.claims.Lock(claim.IDs)()
	prior := op.asPrior()
	prior.Destroyed = prior.Accepted != ""
	op.claims.RecordPrior(claim.IDs, prior)
	if err := op.checkReplacement(ctx, claim); err != nil {
		return err
	}
	switch err := op.steps().BeforeDelete(claim, func() bool { return op.isMissing(ctx) }); {
	case err != nil, !deletes(op.state), op.steps().SkipsDeletion(claim):
		return err
	case op.refresh() == lifecycle.NoCredentials:
		return refusal{deleteLacksCredentials}
	}

	cluster, err := op.connections.Cluster(op.state.Kubernetes)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	namespace, name := op.state.where()
	deleted, err := keys.DeleteAccepted(ctx, cluster.Secrets(namespace), namespace, name,
		keys.Deletion{UID: op.state.uid(), Accepted: claim.Accepted})
	prior.State.deletedKeys = deleted.Keys
	op.claims.RecordPrior(claim.IDs, prior)
	if err == nil {
		op.diags.Append(deletionWarnings(op.subject(), deleted)...)
		return nil
	}
	op.instance = op.afterFailedDelete(err)
	op.diags.Append(report.TimedOut(ctx, timeout)...)
	return err
}

// isMissing reports whether the key is known to be gone or about to go. Without the resource's
// write-only credentials nothing is read: the environment's credentials are for a different
// cluster.
func (op *operation) isMissing(ctx context.Context) bool {
	if op.refresh() == lifecycle.NoCredentials {
		return false
	}
	live, err := op.observe(ctx)
	return err == nil && (live.Primary() == "" || live.Terminating()) &&
		(op.identifyCluster(ctx) != nil || !op.inNewCluster())
}

// checkReplacement keeps the instance in state if the create that follows would be refused or
// would generate a new key.
func (op *operation) checkReplacement(ctx context.Context, claim claims.Claim) error {
	next := op.private.Replacement
	switch {
	case next.IsZero(), claim.Accepted == "", op.refresh() == lifecycle.NoCredentials,
		op.connections.HasUnusableSettings(op.state.Kubernetes):
		return nil
	case !next.MayManage(claim.IDs): // two connections can still lead to one cluster
		if next.Name == claim.Name && next.Found == "" && op.isMissing(ctx) {
			return lifecycle.MissingKey(claim)
		}
		return nil
	}
	live, err := op.observe(ctx)
	switch {
	case err != nil && op.refresh() == lifecycle.ConnectionUnusable:
		return nil // the refresh failed too, and only the create has the corrected connection
	case err != nil && !next.IDs.Overlap(op.claimOn(op.state.Kubernetes, op.state, "").IDs):
		return nil // the cluster may be replaced too, or have a new address
	case err != nil:
		return err
	}
	switch err := op.identifyCluster(ctx); {
	case err != nil, op.inNewCluster():
		return err
	case live.Primary() == "":
		return lifecycle.MissingKey(claim)
	}
	_, err = keys.Decide(live, nil, keys.Input{Reviewed: keys.Reviewed{Primary: next.Found}})
	return err
}

// changedBeforeDestroy predicts the refusal that the delete would meet.
func changedBeforeDestroy(state model, found keys.Observation) error {
	return &keys.ObservedError{Found: found, Err: &keys.NotAcceptedError{
		Accepted: state.accepted(), Live: found.Primary(), Recreated: found.UID != state.uid()}}
}
