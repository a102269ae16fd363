package memberlist

import (
	"context"
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// primaryChange is what an action does to the primary key. after is "" for a generated key.
type primaryChange struct {
	action        keys.Action
	before, after string
}

// isUndo reports whether the key is the accepted key or the key before it, which a silent agent
// probably still uses.
func (op *operation) isUndo(key string) bool {
	return key != "" && (key == op.subject.accepted || key == op.private.PreviousKey)
}

// needsAgents reports whether require_healthy_agents covers the change. An undo is exempt, because
// it is the remedy for a silent agent.
func (op *operation) needsAgents(c primaryChange) bool {
	return op.plan.RequireHealthyAgents.ValueBool() &&
		(c.action == keys.Rotate || c.action == keys.Promote) &&
		c.after != c.before && !op.isUndo(c.after)
}

// previousKeyAfter returns the key to which an undo returns once primary is the accepted key. After
// an undo there is no such key, because promoting the newer key again is a rotation.
func (op *operation) previousKeyAfter(accepted, primary string) string {
	switch primary {
	case accepted:
		return op.private.PreviousKey
	case op.private.PreviousKey:
		return ""
	}
	return accepted
}

// checkAgents refuses a change that needs every agent while an agent is silent.
func (op *operation) checkAgents(ctx context.Context, c primaryChange) error {
	if !op.needsAgents(c) {
		return nil
	}
	cluster, err := op.connections.Cluster(op.config.Kubernetes)
	if err != nil {
		return err
	}
	unmonitored, err := agents.Check(ctx, cluster)
	if unmonitored.Count > 0 {
		op.diags.Append(agentsUnmonitored(op.subject, unmonitored))
	}
	if err != nil {
		return &agentsRefusal{error: err, change: c}
	}
	return nil
}

// awaitAgents waits for every agent after a change that needs every agent.
func (op *operation) awaitAgents(ctx context.Context, c primaryChange) error {
	if !op.needsAgents(c) {
		return nil
	}
	cluster, err := op.connections.Cluster(op.config.Kubernetes)
	if err == nil {
		err = agents.Await(ctx, cluster)
	}
	if err != nil {
		return &unconfirmedError{
			error: err, change: c, interrupted: errors.Is(ctx.Err(), context.Canceled)}
	}
	return nil
}

// agentsRefusal stops a change before its write, because an agent is silent or may be silent.
type agentsRefusal struct {
	error
	change primaryChange
}

func (e *agentsRefusal) Unwrap() error { return e.error }

// unconfirmedError means that the new key is written, but not every agent has reported since. The
// state must record the new key despite the error, or the trigger would ask for a rotation again.
type unconfirmedError struct {
	error
	change      primaryChange
	interrupted bool
}

func (e *unconfirmedError) Unwrap() error { return e.error }
