package memberlist

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// agentsDiagnostic explains an error of require_healthy_agents. It returns nil for other errors.
func (in instance) agentsDiagnostic(err error) diag.Diagnostic {
	if unconfirmed, ok := errors.AsType[*unconfirmedError](err); ok {
		return in.agentsUnconfirmed(unconfirmed)
	}
	if _, refused := errors.AsType[*agentsRefusal](err); !refused {
		return nil
	}
	a := in.subject()
	if silent, ok := errors.AsType[*agents.SilentError](err); ok {
		return errorAt(agentsAttribute, "Antrea agents are silent",
			"No heartbeat for more than %g seconds from %s. An agent that cannot reach the API server "+
				"would keep the old key of %s, and Egress IPs could have two owners. %s The change "+
				"stays pending.\n\n%sTo postpone the change, or to leave out an agent that is stopped, see "+
				`"If an agent is silent" in the provider's guide "Rotate the gossip key".`,
			agents.MaxSilence.Seconds(), silentAgents(silent), a.inCluster(), outcome(err),
			howToInspect(silent))
	}
	return errorAt(agentsAttribute, "Antrea agents cannot be checked",
		"Before the primary key of %s changes, require_healthy_agents must read the agents' "+
			"heartbeats. %s%s", a, outcome(err), whyUnchecked(err))
}

func (in instance) agentsUnconfirmed(err *unconfirmedError) diag.Diagnostic {
	a := in.subject()
	written := fmt.Sprintf("The primary key of %s is now %s. The state records that key, so the "+
		"next apply neither rotates nor waits again.", a.inCluster(), err.change.After)
	ending := "timeouts.update ran out"
	if err.interrupted {
		ending = "the apply was interrupted"
	}
	undo := in.howToUndo(err.change.Before)
	if silent, ok := errors.AsType[*agents.SilentError](err); ok {
		return errorAt(agentsAttribute, "Antrea agents did not report after the key change",
			"%s When %s, there was no new heartbeat from %s. While an agent keeps the old key, Egress "+
				"IPs can have two owners.\n\n%sIf the agents stay silent, undo the change, unless the old "+
				`key was disclosed; see the provider's guide "Rotate the gossip key". %s`,
			written, ending, silentAgents(silent), howToInspect(silent), undo)
	}
	return errorAt(agentsAttribute, "Antrea agents were not checked after the key change",
		"%s\n\nWhen %s, the agents' heartbeats could not be read.%s\n\nAn agent that is cut off "+
			"keeps the old key. Check that every agent has reported since the change:%s%s",
		written, ending, whyUnchecked(err), paste.Block("kubectl get antreaagentinfos"), undo)
}

func agentsOff(a subject, nodes agents.Nodes) diag.Diagnostic {
	return warningAt(agentsAttribute, "Nodes are skipped as switched off",
		"Before the key change of %s, these Nodes were not ready and had the taint shutdown or "+
			"out-of-service, so require_healthy_agents skips them: %s.\n\nAn agent that still runs on "+
			"such a Node may keep the old key. If the machine is not off, remove the taint.",
		a.inCluster(), nodes.String())
}

// agentsUnmonitored is only a warning, because antrea-controller may not be installed yet, or may
// not have seen a new Node yet.
func agentsUnmonitored(a subject, nodes agents.Nodes) diag.Diagnostic {
	return warningAt(agentsAttribute, "Nodes have no AntreaAgentInfo",
		"These Linux Nodes had no AntreaAgentInfo before the key change of %s: %s. Their agents cannot "+
			"report, so require_healthy_agents does not notice if such an agent is cut off and keeps "+
			"the old key.\n\nRestart antrea-controller, which then creates the missing objects. A "+
			"healthy agent fills its object within a minute.", a.inCluster(), nodes.String())
}

// warnOfShortTimeout looks at the configuration alone, so that the warning comes long before an
// unattended apply rotates.
func warnOfShortTimeout(ctx context.Context, config model) diag.Diagnostic {
	timeout, _ := attrs.Timeout(ctx, config.Timeouts.Update) // the schema reports an invalid duration
	if !config.RequireHealthyAgents.ValueBool() || timeout >= agents.MaxSilence {
		return nil
	}
	return warningAt("timeouts", "timeouts.update is too short for a heartbeat",
		"After a rotation, require_healthy_agents waits for a new heartbeat of every agent, and agents "+
			"report once a minute. With a limit of %s, a rotation can write the key and then fail "+
			"although every agent is healthy. Set timeouts.update to 2m or more, or remove that limit.",
		timeout)
}

// silentAgents completes the sentence "no heartbeat from ...". The sentence names only two nodes,
// because a cloud's node names take half a line each. The command of howToInspect names more.
func silentAgents(silent *agents.SilentError) string {
	named := silent.Silent
	named.Names = named.Names[:min(2, len(named.Names))]
	return fmt.Sprintf("%d of %d gossiping agents: %s", named.Count, silent.Agents, &named)
}

func howToInspect(silent *agents.SilentError) string {
	kinds := []string{"kubectl", "get", "nodes,antreaagentinfos"}
	return "Point kubectl at this cluster, and list the nodes and their last heartbeats:" +
		paste.Block(paste.Command(append(kinds, silent.Silent.Names...)...))
}

// whyUnchecked returns the remedy and the cause for heartbeats that could not be read.
func whyUnchecked(err error) string {
	remedy := ""
	if request, ok := errors.AsType[*kube.RequestError](err); ok {
		remedy = requestRemedy(err, request, "Grant this role to "+request.Identity+":"+agents.Role())
	}
	return fmt.Sprintf("%s\n\nCause: %s", remedy, err)
}

// howToUndo returns the way back to the old key, from the state that the apply leaves.
func (in instance) howToUndo(old string) string {
	if !slices.Contains(in.plan.liveKeys(), old) {
		return "The old key, " + old + ", was not kept, so an undo needs a backup; " + seeRestoreGuide
	}
	var pin []string
	if !in.config.PrimaryKeyFingerprint.IsNull() {
		pin = []string{fmt.Sprintf("primary_key_fingerprint = %q", old)}
	}
	return "To undo the change, leave rotate_when_changed as it is, set this and apply:" +
		paste.Block(append(pin, in.promoteKey().Assignment(old))...)
}
