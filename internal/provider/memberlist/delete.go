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
	claim, next := op.claimFromState(claims.IntentForget), op.private.Replacement
	if next.MayManageObject(claim.ObjectIDs) {
		// A tainted instance has lost its recorded IDs.
		claim.ObjectIDs = append(claim.ObjectIDs, next.ObjectIDs...)
	}
	defer op.claims.Lock(claim.ObjectIDs)()
	predecessor := op.asPredecessor()
	predecessor.Destroyed = predecessor.AcceptedFingerprint != ""
	op.claims.RecordPredecessor(claim.ObjectIDs, predecessor)
	if err := op.checkReplacementKeepsKey(ctx, claim); err != nil {
		return err
	}
	isKeyMissing := func() bool { return op.isKeyMissing(ctx) }
	switch err := op.sharedSteps().CheckBeforeDelete(claim, isKeyMissing); {
	case err != nil, !destroyDeletesSecret(op.state), op.sharedSteps().SkipsDeletion(claim):
		return err
	case op.refreshStatus() == lifecycle.WriteOnlyCredentials:
		return refusalError{deleteLacksCredentials}
	}

	cluster, err := op.connections.Cluster(op.state.Kubernetes)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	namespace, name := op.state.namespaceAndName()
	deleted, err := keys.DeleteAccepted(ctx, cluster.Secrets(namespace), namespace, name,
		keys.Deletion{UID: op.state.uid(), Accepted: claim.AcceptedFingerprint})
	predecessor.ResourceData.deletedKeys = deleted.Keys
	op.claims.RecordPredecessor(claim.ObjectIDs, predecessor)
	if err == nil {
		op.diags.Append(deletionWarnings(op.messageContext(), deleted)...)
		return nil
	}
	op.instance = op.afterFailedDelete(err)
	op.diags.Append(report.TimedOut(ctx, timeout)...)
	return err
}

// isKeyMissing reports whether the key is known to be gone or about to go. Without the resource's
// write-only credentials nothing is read: the environment's credentials are for a different
// cluster.
func (op *operation) isKeyMissing(ctx context.Context) bool {
	if op.refreshStatus() == lifecycle.WriteOnlyCredentials {
		return false
	}
	live, err := op.readSecret(ctx)
	return err == nil && (live.Primary() == "" || live.Terminating()) &&
		(op.readClusterUID(ctx) != nil || !op.inNewCluster())
}

// checkReplacementKeepsKey keeps the instance in state if the create that follows would be refused
// or would generate a new key.
func (op *operation) checkReplacementKeepsKey(ctx context.Context, claim claims.Claim) error {
	next := op.private.Replacement
	switch {
	case next.IsZero(), claim.AcceptedFingerprint == "",
		op.refreshStatus() == lifecycle.WriteOnlyCredentials,
		op.connections.HasUnusableSettings(op.state.Kubernetes):
		return nil
	case !next.MayManageObject(claim.ObjectIDs): // two connections can still lead to one cluster
		if next.SecretOrDeployment == claim.SecretOrDeployment && next.PrimaryKeyAtPlan == "" &&
			op.isKeyMissing(ctx) {
			return lifecycle.WouldRegenerateKeyError(claim)
		}
		return nil
	}
	live, err := op.readSecret(ctx)
	switch {
	case err != nil && op.refreshStatus() == lifecycle.ConnectionUnusable:
		return nil // the refresh failed too, and only the create has the corrected connection
	case err != nil &&
		!next.ObjectIDs.Overlap(op.newClaim(op.state.Kubernetes, op.state, "").ObjectIDs):
		return nil // the cluster may be replaced too, or have a new address
	case err != nil:
		return err
	}
	switch err := op.readClusterUID(ctx); {
	case err != nil, op.inNewCluster():
		return err
	case live.Primary() == "":
		return lifecycle.WouldRegenerateKeyError(claim)
	}
	_, err = keys.Decide(live, nil,
		keys.Input{Reviewed: keys.Reviewed{Primary: next.PrimaryKeyAtPlan}})
	return err
}

// changedBeforeDestroyError predicts the refusal that the delete would meet.
func changedBeforeDestroyError(state model, found keys.Observation) error {
	return &keys.ObservedError{Found: found, Err: &keys.NotAcceptedError{
		Accepted:  state.acceptedFingerprint(),
		Live:      found.Primary(),
		Recreated: found.UID != state.uid(),
	}}
}
