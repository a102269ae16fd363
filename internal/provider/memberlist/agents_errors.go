package memberlist

import (
	"context"
	"errors"
	"fmt"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/advice"
	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// unreadableHeartbeatsDiagnostic explains heartbeats that could not be read. It returns nil for
// other errors.
func (inst instance) unreadableHeartbeatsDiagnostic(err error) diag.Diagnostic {
	switch written := errorAs[*unconfirmedKeyChangeError](err); {
	case hasErrorType[*agents.SilentError](err):
	case written != nil:
		return errorDiagnosticAt(healthyAgentsAttribute,
			"Antrea agents were not checked after the key change",
			"%s and the state have key %s in place of %s. When %s, the agents' heartbeats could not be "+
				"read.%s\n\nCheck that every agent has reported since the change:%sTo undo the change: %s",
			inst.messageContext().secretAndCluster(), written.change.After, written.change.Before,
			written.whyWaitEnded, explainUnreadableHeartbeats(err),
			paste.Block("kubectl get antreaagentinfos"), undoRotationGuideSection)
	case hasErrorType[*agentCheckError](err):
		return errorDiagnosticAt(healthyAgentsAttribute, "Antrea agents cannot be checked",
			"Before the primary key of %s changes, require_healthy_agents must read the agents' "+
				"heartbeats. %s%s\n\nSteps: %s", inst.messageContext(), writeOutcomeSentence(err),
			explainUnreadableHeartbeats(err),
			advice.Section("key-rotation.md#grant-access-to-the-heartbeats"))
	}
	return nil
}

// silentAgentRows describes the silent agents. The rows name only two nodes, because a cloud's node
// names take half a line each.
func (f refusalFacts) silentAgentRows() []advice.Fact {
	silent := errorAs[*agents.SilentError](f.err)
	named := silent.Silent
	named.Names = named.Names[:min(2, len(named.Names))]
	rows := []advice.Fact{
		factRow("Silent",
			fmt.Sprintf("%d of %d gossiping agents: %s", named.Count, silent.Agents, &named))}
	if written := errorAs[*unconfirmedKeyChangeError](f.err); written != nil {
		return append(rows, factRow("Waited until", written.whyWaitEnded),
			factRow("Old key", written.change.Before), factRow("New key", written.change.After))
	}
	return rows
}

func (f refusalFacts) heartbeatsCommand() string {
	nodes := errorAs[*agents.SilentError](f.err).Silent.Names
	return "kubectl get nodes,antreaagentinfos " + paste.Command(nodes...)
}

func nodesSwitchedOffWarning(msgCtx messageContext, nodes agents.Nodes) diag.Diagnostic {
	return warningAt(healthyAgentsAttribute, "Nodes are skipped as switched off",
		"Before the key change of %s, these Nodes were not ready and had the taint shutdown or "+
			"out-of-service, so require_healthy_agents skips them: %s.\n\nAn agent that still runs on "+
			"such a Node may keep the old key. If the machine is not off, remove the taint.",
		msgCtx.secretAndCluster(), nodes.String())
}

// missingAgentInfoWarning does not stop the change, because antrea-controller may not be installed
// yet, or may not have seen a new Node yet.
func missingAgentInfoWarning(msgCtx messageContext, nodes agents.Nodes) diag.Diagnostic {
	return warningAt(healthyAgentsAttribute, "Nodes have no AntreaAgentInfo",
		"These Linux Nodes had no AntreaAgentInfo before the key change of %s: %s. Their agents cannot "+
			"report, so require_healthy_agents does not notice if such an agent is cut off and keeps "+
			"the old key.\n\nRestart antrea-controller, which then creates the missing objects. A "+
			"healthy agent fills its object within a minute.", msgCtx.secretAndCluster(), nodes.String())
}

// shortTimeoutWarning warns if timeouts.update is too short for a heartbeat. The check needs only
// the configuration, so that the warning comes long before an unattended apply rotates.
func shortTimeoutWarning(ctx context.Context, config model) diag.Diagnostic {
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

// explainUnreadableHeartbeats returns the remedy and the cause for heartbeats that could not be
// read.
func explainUnreadableHeartbeats(err error) string {
	remedy := ""
	if request, ok := errors.AsType[*kube.RequestError](err); ok {
		remedy = requestRemedy(err, request,
			"Grant this role to "+request.Identity+":"+agents.RoleManifest())
	}
	return fmt.Sprintf("%s\n\nCause: %s", remedy, err)
}
