package memberlist

import (
	"context"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
)

// mayChangeCluster reports whether a different cluster would be recognised and allowed.
func (in instance) mayChangeCluster() bool {
	allow := in.plan.AllowNewCluster
	return in.private.ClusterUID != "" && (allow.ValueBool() || allow.IsUnknown())
}

// identifyCluster sets op.clusterUID if allow_new_cluster needs the UID and the connection is
// known.
func (op *operation) identifyCluster(ctx context.Context) error {
	needed := op.plan.AllowNewCluster.ValueBool() || op.mayChangeCluster()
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

// inNewCluster reports whether identifyCluster found a different cluster than the last apply.
func (in instance) inNewCluster() bool {
	return claims.DifferentClusters(in.private.ClusterUID, in.clusterUID)
}

// planNewCluster plans an update even if the new cluster already holds the accepted key. Only an
// apply records the new UID, and with the old UID a lost key would be regenerated.
func (op *operation) planNewCluster(ctx context.Context) (proposal, error) {
	live, err := op.observe(ctx)
	if err != nil {
		return proposal{}, err
	}
	claim := op.configClaim(claims.Keep, live)
	if err := op.claims.Register(claim); err != nil {
		return proposal{}, err
	}
	p, err := op.planFirstApply(ctx, op.asFirstApply(), claim, priorRecord{}, live)
	if err != nil {
		return p, err
	}
	p.plan.ID = op.state.id()
	p.plan.markLiveUnknown()
	warning := newClusterWarning(op.subject(), op.private.ClusterUID, op.clusterUID, p.change)
	if op.plan.AllowNewCluster.IsUnknown() {
		warning = lifecycle.Conditional(warning, "allow_new_cluster")
	}
	return proposal{plan: p.plan, warnings: append(p.warnings, warning)}, nil
}

func (op *operation) applyNewCluster(ctx context.Context, timeout time.Duration) error {
	before := op.instance
	op.instance = before.asFirstApply()
	err := op.create(ctx, timeout)
	if err != nil {
		op.instance = before // the state keeps guarding the old cluster's key
	}
	return err
}

// whyNotRebuilt says why a configured allow_new_cluster does not cover a missing key.
func (in instance) whyNotRebuilt() string {
	switch {
	case in.mayChangeCluster():
		return "does not apply, because this is the same cluster"
	case in.plan.AllowNewCluster.ValueBool():
		return "has recorded no cluster identity yet"
	}
	return ""
}
