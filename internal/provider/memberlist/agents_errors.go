package memberlist

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/agents"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// agentsDiagnostic explains an error of require_healthy_agents. It returns nil for other errors.
func (in instance) agentsDiagnostic(err error) diag.Diagnostic {
	if unconfirmed, ok := errors.AsType[*unconfirmedError](err); ok {
		return in.agentsUnconfirmed(unconfirmed)
	}
	refusal, refused := errors.AsType[*agentsRefusal](err)
	if !refused {
		return nil
	}
	a := in.subject()
	if silent, ok := errors.AsType[*agents.SilentError](err); ok {
		return errorAt(agentsAttribute, "Antrea agents are silent",
			"No heartbeat for more than %g seconds from %s. An agent that cannot reach the API server "+
				"would keep the old key of %s, and Egress IPs could have two owners. %s The change "+
				"stays pending.\n\n%s%s%s",
			agents.MaxSilence.Seconds(), silentAgents(silent), a.inCluster(), outcome(err),
			howToInspect(silent), howToPostpone(refusal.change, in.config), howToExcuse(silent))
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
			"%s\n\nWhen %s, there was no new heartbeat from %s. While an agent keeps the old key, "+
				"Egress IPs can have two owners. A healthy agent reports once a minute, so a wait of "+
				"under two minutes can miss healthy agents.\n\n%sIf the agents stay silent, undo the "+
				"change, or restart the agents if the old key was disclosed.\n\n%s\n\n%s",
			written, ending, silentAgents(silent), howToInspect(silent), undo, a.howToRestart(silent))
	}
	return errorAt(agentsAttribute, "Antrea agents were not checked after the key change",
		"%s\n\nWhen %s, the agents' heartbeats could not be read.%s\n\nAn agent that is cut off "+
			"keeps the old key. Check that every agent has reported since the change:%s%s",
		written, ending, whyUnchecked(err), paste.Block("kubectl get antreaagentinfos"), undo)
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

// silentAgents completes the sentence "no heartbeat from ...".
func silentAgents(silent *agents.SilentError) string {
	return fmt.Sprintf("%d of %d gossiping agents: %s",
		silent.Silent.Count, silent.Agents, &silent.Silent)
}

func howToInspect(silent *agents.SilentError) string {
	kinds := []string{"kubectl", "get", "nodes,antreaagentinfos"}
	return "To see the nodes and their last heartbeats, point kubectl at this cluster and run:" +
		paste.Block(paste.Command(append(kinds, silent.Silent.Names...)...))
}

// howToPostpone ignores every argument that asks for the change. Terraform then keeps their applied
// values in state, so the change is pending again once the block is removed.
func howToPostpone(c keys.PrimaryChange, config model) string {
	ignored := rotateAttribute
	if c.Action == keys.Promote {
		ignored = promoteAttribute
	}
	if !config.PrimaryKeyFingerprint.IsNull() {
		ignored += ", primary_key_fingerprint"
	}
	return "To apply other changes meanwhile, such as the agent's repair, postpone this change. " +
		"Add this to the resource, and remove it when the agents are back:" +
		paste.Block("lifecycle {", "  ignore_changes = ["+ignored+"]", "}")
}

// howToExcuse names one node, because the reader must know of each agent that the agent is stopped.
// The command empties the object: an agent refills an empty object, but never creates an object.
func howToExcuse(silent *agents.SilentError) string {
	node := silent.Silent.Names[0]
	return "Only if you know that the agent on " + node + " is stopped, and not just cut off, " +
		"leave that agent out until it reports again:" + paste.Block(
		paste.Command("kubectl", "patch", "antreaagentinfo", node)+" --type json \\",
		`  -p '[{"op":"remove","path":"/agentConditions"}]'`)
}

// whyUnchecked returns the remedy and the cause for heartbeats that could not be read.
func whyUnchecked(err error) string {
	remedy := ""
	if request, ok := errors.AsType[*kube.RequestError](err); ok {
		remedy = requestRemedy(err, request, "Grant this role to "+request.Identity+":"+agents.Role())
	}
	return fmt.Sprintf("%s\n\nCause: %s", remedy, err)
}

// howToRestart does not let kubectl wait, which would last as long as the node is cut off.
func (a subject) howToRestart(silent *agents.SilentError) string {
	var commands []string
	for _, node := range silent.Silent.Names {
		commands = append(commands,
			paste.Command("kubectl", "-n", a.namespace)+" delete pod --wait=false \\",
			"  -l component=antrea-agent --field-selector "+paste.Quote("spec.nodeName="+node))
	}
	return "To restart the agents:" +
		paste.Block(commands...) +
		"If a node's kubelet is cut off too, restart the agent on the node itself."
}

// howToUndo returns the way back to the old key, from the state that the apply leaves.
func (in instance) howToUndo(old string) string {
	var pin []string
	if !in.config.PrimaryKeyFingerprint.IsNull() {
		pin = []string{fmt.Sprintf("primary_key_fingerprint = %q", old)}
	}
	if slices.Contains(in.plan.liveKeys(), old) {
		return "To undo the change, leave rotate_when_changed as it is, set this and apply:" +
			paste.Block(append(pin, in.promoteKey().Assignment(old))...)
	}
	undo := "The old key was not kept, so an undo needs a backup. To restore the old key, " +
		in.subject().restoreCommand(old, in.plan.uid())
	if pin != nil {
		undo += " Before that apply, set:" + paste.Block(pin...)
	}
	return undo
}
