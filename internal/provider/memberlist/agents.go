package memberlist

import (
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// needsHealthyAgents reports whether require_healthy_agents covers the change.
func (inst instance) needsHealthyAgents(change keys.PrimaryChange) bool {
	return inst.plan.RequireHealthyAgents.ValueBool() && inst.keyHistory().NeedsEveryAgent(change)
}

// checkAgents refuses a change that needs every agent while an agent is silent.
func (r *secretResource) checkAgents(
	ctx context.Context, inst instance, warnings *diag.Diagnostics, change keys.PrimaryChange,
) error {
	if !inst.needsHealthyAgents(change) {
		return nil
	}
	cluster, err := r.connections.Cluster(inst.config.Kubernetes)
	if err != nil {
		return err
	}
	unchecked, err := agents.Check(ctx, cluster)
	if unchecked.Off.Count > 0 {
		warnings.Append(nodesSwitchedOffWarning(inst.messageContext(), unchecked.Off))
	}
	if unchecked.Unmonitored.Count > 0 {
		warnings.Append(missingAgentInfoWarning(inst.messageContext(), unchecked.Unmonitored))
	}
	if err != nil {
		return &agentCheckError{error: err}
	}
	return nil
}

// awaitAgents waits for every agent after a change that needs every agent.
func (op *operation) awaitAgents(
	ctx context.Context, inst instance, change keys.PrimaryChange,
) error {
	if !inst.needsHealthyAgents(change) {
		return nil
	}
	cluster, err := op.connections.Cluster(inst.config.Kubernetes)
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
	return &unconfirmedKeyChangeError{err, change,
		slices.Contains(op.plan.liveKeys(), change.Before), ending}
}

// agentCheckError stops a change before its write, because an agent is silent or may be silent.
type agentCheckError struct{ error }

func (e *agentCheckError) Unwrap() error { return e.error }

// unconfirmedKeyChangeError means that the new key is written, but not every agent has reported
// since. The state must record the new key despite the error, or the trigger would ask for a
// rotation again.
type unconfirmedKeyChangeError struct {
	error
	change     keys.PrimaryChange
	keptOldKey bool
	// whyWaitEnded says what ended the wait.
	whyWaitEnded string
}

func (e *unconfirmedKeyChangeError) Unwrap() error { return e.error }
