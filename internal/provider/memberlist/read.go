package memberlist

import (
	"context"
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// read refreshes the state and registers the instance. It returns errNotFound if the instance
// must leave the state.
func (op *operation) read(ctx context.Context) (err error) {
	op.instance = op.beforeRefresh()
	var live keys.Observation
	switch unknown := op.connections.UnknownCluster(op.state.Kubernetes); {
	case op.refreshStatus() == lifecycle.WriteOnlyCredentials:
	case len(unknown) > 0:
		op.diags.Append(refreshDeferredWarning(unknown))
		op.instance = op.afterFailedRefresh(lifecycle.ConnectionUnknown, "")
	default:
		if live, err = op.readSecret(ctx); err != nil {
			err = op.deferReadErrorToPlan(err)
		} else {
			err = op.recordRefresh(live)
		}
	}
	if err != nil {
		return err
	}
	claim := op.claimFromState(claims.IntentRefresh)
	op.claims.RecordPredecessor(claim.ObjectIDs, op.asPredecessor())
	for _, other := range op.claims.PlannedChanges(claim) {
		if other.Intent == claims.IntentCreate && live.Primary() != "" {
			op.diags.Append(adoptionWarnings(op.messageContext(), op.asPredecessor(), other, live)...)
		}
	}
	return op.sharedSteps().RegisterRefresh(claim)
}

// readSecret reads the Secret with one GET. The keys go only to the redactor.
func (op *operation) readSecret(ctx context.Context) (keys.Observation, error) {
	ctx, cancel := attrs.WithReadTimeout(ctx, op.plan.Timeouts)
	defer cancel()
	namespace, name := op.namespaceAndName()
	client, err := op.connections.Secrets(ctx, op.config.Kubernetes, namespace)
	if err != nil {
		return keys.Observation{}, err
	}
	live, found, err := keys.Reveal(ctx, client, namespace, name)
	op.connections.RegisterKeys(found)
	return live, err
}

// recordRefresh stores a successful read.
func (op *operation) recordRefresh(live keys.Observation) error {
	state, deleted := op.state, op.private.PossiblyDeletedUID
	switch {
	case !live.Exists && op.private.JustImported && op.refreshStatus() != lifecycle.ConnectionUnknown:
		op.diags.Append(nothingToImportWarning(op.messageContext()))
		return errNotFound
	case !live.Exists && deleted != "" && deleted == state.UID.ValueString():
		return errNotFound // an interrupted destroy did delete the Secret
	case live.Terminating():
		op.diags.Append(beingDeletedWarning(op.messageContext(), live))
	case live.Exists && destroyDeletesSecret(state) &&
		(live.Primary() != state.acceptedFingerprint() || live.UID != state.uid()):
		// Terraform 1.9 to 1.11 plan a delete before the refresh. An error here would also stop a
		// -refresh-only run.
		destroy, _ := op.sharedSteps().FindPlannedDestroy(op.claimFromState(claims.IntentRefresh))
		if destroy.Intent == claims.IntentDelete {
			op.diags.Append(asWarnings(op.errorDiagnostics(changedBeforeDestroyError(state, live)))...)
		}
	}
	op.instance = op.afterRefresh(live, op.connections.HoldsSecret)
	return nil
}

// deferReadErrorToPlan leaves a failed read to the plan, or returns the error. A refresh uses the
// connection in state, and only the plan can see whether the configuration has corrected that
// connection. A resource that is only removed from state needs no connection.
func (op *operation) deferReadErrorToPlan(err error) error {
	ownConnection, imported := !op.state.Kubernetes.IsNull(), op.private.UnappliedImport
	unconfigured := errors.Is(err, kubeconfig.ErrNotConfigured)
	unusable := !imported && connection.IsSettingsError(err) && (ownConnection || unconfigured)
	correctable := !errors.Is(err, keys.ErrInvalidSecret) && failure.CauseOf(err) != failure.Cancelled
	destroy, destroys := op.sharedSteps().FindPlannedDestroy(op.claimFromState(claims.IntentRefresh))
	why, failureID := lifecycle.ConnectionUnusable, ""
	switch {
	case unconfigured &&
		(imported || op.state.isUnrefreshedMove() && op.refreshStatus() != lifecycle.ConnectionFailed):
	case unusable && !destroys, destroy.Intent == claims.IntentForget:
		op.diags.Append(unusableConnectionWarning(err))
	case ownConnection && !destroys && !imported && correctable:
		op.diags.Append(refreshFailedWarning(op.messageContext(), err))
		why, failureID = lifecycle.ConnectionFailed, op.connections.FailedRefreshes.Record(err)
	default:
		return err
	}
	op.instance = op.afterFailedRefresh(why, failureID)
	return nil
}
