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
	case op.refresh() == lifecycle.NoCredentials:
	case len(unknown) > 0:
		op.diags.Append(refreshDeferred(unknown))
		op.instance = op.afterFailedRefresh(lifecycle.ConnectionUnknown, "")
	default:
		if live, err = op.observe(ctx); err != nil {
			err = op.deferRead(err)
		} else {
			err = op.record(live)
		}
	}
	if err != nil {
		return err
	}
	claim := op.stateClaim(claims.Refresh)
	op.claims.RecordPrior(claim.IDs, op.asPrior())
	for _, other := range op.claims.Planned(claim) {
		if other.Intent == claims.Create && live.Primary() != "" {
			op.diags.Append(adoptionWarnings(op.subject(), op.asPrior(), other, live)...)
		}
	}
	return op.steps().Refresh(claim)
}

// observe reads the Secret with one GET. The keys go only to the redactor.
func (op *operation) observe(ctx context.Context) (keys.Observation, error) {
	ctx, cancel := attrs.WithReadTimeout(ctx, op.plan.Timeouts)
	defer cancel()
	namespace, name := op.where()
	client, err := op.connections.Secrets(ctx, op.config.Kubernetes, namespace)
	if err != nil {
		return keys.Observation{}, err
	}
	live, found, err := keys.Reveal(ctx, client, namespace, name)
	op.connections.RegisterKeys(found)
	return live, err
}

// record stores a successful read.
func (op *operation) record(live keys.Observation) error {
	state, deleted := op.state, op.private.DeletedUID
	switch {
	case !live.Exists && op.private.FirstRefresh && op.refresh() != lifecycle.ConnectionUnknown:
		op.diags.Append(notToImport(op.subject()))
		return errNotFound
	case !live.Exists && deleted != "" && deleted == state.UID.ValueString():
		return errNotFound // an interrupted destroy did delete the Secret
	case live.Terminating():
		op.diags.Append(beingDeleted(op.subject(), live))
	case live.Exists && deletes(state) &&
		(live.Primary() != state.accepted() || live.UID != state.uid()):
		// Terraform 1.9 to 1.11 plan a delete before the refresh. An error here would also stop a
		// -refresh-only run.
		if end, _ := op.steps().PlannedEnd(op.stateClaim(claims.Refresh)); end.Intent == claims.Delete {
			op.diags.Append(asWarnings(op.explain(changedBeforeDestroy(state, live)))...)
		}
	}
	op.instance = op.afterRefresh(live, op.connections.HoldsSecret)
	return nil
}

// deferRead leaves a failed read to the plan, or returns the error. A refresh uses the connection
// in state, and only the plan can see whether the configuration has corrected that connection. A
// resource that is only removed from state needs no connection.
func (op *operation) deferRead(err error) error {
	ownConnection, imported := !op.state.Kubernetes.IsNull(), op.private.Imported
	unconfigured := errors.Is(err, kubeconfig.ErrNotConfigured)
	unusable := !imported && connection.IsSettingsError(err) && (ownConnection || unconfigured)
	correctable := !errors.Is(err, keys.ErrInvalidSecret) && failure.CauseOf(err) != failure.Cancelled
	end, ends := op.steps().PlannedEnd(op.stateClaim(claims.Refresh))
	why, failureID := lifecycle.ConnectionUnusable, ""
	switch {
	case unconfigured && (imported || op.state.moved() && op.refresh() != lifecycle.ConnectionFailed):
	case unusable && !ends, end.Intent == claims.Forget:
		op.diags.Append(refreshSkipped(err))
	case ownConnection && !ends && !imported && correctable:
		op.diags.Append(refreshFailed(op.subject(), err))
		why, failureID = lifecycle.ConnectionFailed, op.connections.FailedRefreshes.Record(err)
	default:
		return err
	}
	op.instance = op.afterFailedRefresh(why, failureID)
	return nil
}
