package memberlist

import (
	"context"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// allowsNewCluster reports whether a different cluster would be recognised and allowed.
func (inst instance) allowsNewCluster() bool {
	allow := inst.plan.AllowNewCluster
	return inst.private.ClusterUID != "" && (allow.ValueBool() || allow.IsUnknown())
}

// readClusterUID sets op.clusterUID if allow_new_cluster needs the UID and the connection is
// known.
func (op *operation) readClusterUID(ctx context.Context) error {
	needed := op.plan.AllowNewCluster.ValueBool() || op.allowsNewCluster()
	if !needed || op.clusterUID != "" || len(op.connections.UnknownCluster(op.config.Kubernetes)) > 0 {
		return nil
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.plan.Timeouts)
	defer cancel()
	cluster, err := op.connections.Cluster(op.config.Kubernetes)
	if err != nil {
		return err
	}
	if op.clusterUID, err = cluster.UID(ctx); err != nil {
		return fmt.Errorf("%w: %w", errClusterUnidentified, err)
	}
	return nil
}

// inNewCluster reports whether readClusterUID found a different cluster than the last apply.
func (inst instance) inNewCluster() bool {
	return claims.DifferentClusters(inst.private.ClusterUID, inst.clusterUID)
}

// planInNewCluster plans an update even if the new cluster already holds the accepted key. Only an
// apply records the new UID, and with the old UID a lost key would be regenerated.
func (op *operation) planInNewCluster(ctx context.Context) (planResult, error) {
	live, err := op.readSecret(ctx)
	if err != nil {
		return planResult{}, err
	}
	claim := op.claimFromConfig(claims.IntentKeep, live)
	if err := op.claims.Register(claim); err != nil {
		return planResult{}, err
	}
	result, err := op.planAdoptionOrFirstKey(ctx, op.withoutAcceptedKey(), claim,
		predecessorRecord{}, live)
	if err != nil {
		return result, err
	}
	result.plan.ID = op.state.id()
	result.plan.markLiveUnknown()
	warning := newClusterWarning(op.messageContext(), op.private.ClusterUID, op.clusterUID,
		result.decision)
	if op.plan.AllowNewCluster.IsUnknown() {
		warning = lifecycle.RewordWillAsMay(warning, "allow_new_cluster")
	}
	return planResult{plan: result.plan, warnings: append(result.warnings, warning)}, nil
}

func (op *operation) applyInNewCluster(ctx context.Context, timeout time.Duration) error {
	before := op.instance
	op.instance = before.withoutAcceptedKey()
	err := op.create(ctx, timeout)
	if err != nil {
		op.instance = before // the state keeps guarding the old cluster's key
	}
	return err
}

// whyNewClusterNotAllowed says why a configured allow_new_cluster does not cover a missing key.
func (inst instance) whyNewClusterNotAllowed() string {
	switch {
	case inst.allowsNewCluster():
		return "does not apply, because this is the same cluster"
	case inst.plan.AllowNewCluster.ValueBool():
		return "has recorded no cluster identity yet"
	}
	return ""
}
