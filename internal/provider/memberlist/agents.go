package memberlist

import (
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// needsAgents reports whether require_healthy_agents covers the change.
func (in instance) needsAgents(c keys.PrimaryChange) bool {
	return in.plan.RequireHealthyAgents.ValueBool() && in.history().NeedsEveryAgent(c)
}

// checkAgents refuses a change that needs every agent while an agent is silent.
func (r *secret) checkAgents(
	ctx context.Context, in instance, warnings *diag.Diagnostics, c keys.PrimaryChange,
) error {
	if !in.needsAgents(c) {
		return nil
	}
	cluster, err := r.connections.Cluster(in.config.Kubernetes)
	if err != nil {
		return err
	}
	unchecked, err := agents.Check(ctx, cluster)
	if unchecked.Off.Count > 0 {
		warnings.Append(agentsOff(in.subject(), unchecked.Off))
	}
	if unchecked.Unmonitored.Count > 0 {
		warnings.Append(agentsUnmonitored(in.subject(), unchecked.Unmonitored))
	}
	if err != nil {
		return &agentsRefusal{error: err}
	}
	return nil
}

// awaitAgents waits for every agent after a change that needs every agent.
func (op *operation) awaitAgents(ctx context.Context, in instance, c keys.PrimaryChange) error {
	if !in.needsAgents(c) {
		return nil
	}
	cluster, err := op.connections.Cluster(in.config.Kubernetes)
	if err == nil {
		err = agents.Await(ctx, cluster)
	}
	if err == nil {
		return nil
	}
	ending := "timeouts.update ran out"
	if errors.Is(ctx.Err(), context.Canceled) {
		ending = "the apply was interrupted"
	}
	return &unconfirmedError{err, c, slices.Contains(op.plan.liveKeys(), c.Before), ending}
}

// agentsRefusal stops a change before its write, because an agent is silent or may be silent.
type agentsRefusal struct{ error }

func (e *agentsRefusal) Unwrap() error { return e.error }

// unconfirmedError means that the new key is written, but not every agent has reported since. The
// state must record the new key despite the error, or the trigger would ask for a rotation again.
type unconfirmedError struct {
	error
	change     keys.PrimaryChange
	keptOldKey bool
	// ending says what ended the wait.
	ending string
}

func (e *unconfirmedError) Unwrap() error { return e.error }
