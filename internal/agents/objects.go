package agents

import (
	"slices"
	"time"
)

// offTaints mark a machine that is off. The cloud controller sets the first taint, and an operator
// sets the second.
var offTaints = []string{"node.cloudprovider.kubernetes.io/shutdown", "node.kubernetes.io/out-of-service"}

type taint struct {
	Key string `json:"key"`
}

type condition struct {
	Type   string `json:"type"`
	Status string `json:"status"`
}

// node is the decoded part of a Node.
type node struct {
	Metadata struct {
		Name string `json:"name"`
	} `json:"metadata"`
	Spec struct {
		Taints []taint `json:"taints"`
	} `json:"spec"`
	Status struct {
		Conditions []condition `json:"conditions"`
	} `json:"status"`
}

// isOff reports whether the cloud or an operator has declared the machine off. Its agent reads the
// current key when the machine starts. A Node that is only not ready, unreachable or being deleted
// may still run an agent that keeps the old key.
//
// A ready Node is running, whatever its taints say: people must remove the out-of-service taint by
// hand, and antrea-agent tolerates both taints.
func (n node) isOff() bool {
	return !slices.Contains(n.Status.Conditions, condition{Type: "Ready", Status: "True"}) &&
		slices.ContainsFunc(n.Spec.Taints, func(t taint) bool { return slices.Contains(offTaints, t.Key) })
}

// agentInfo is the decoded part of an AntreaAgentInfo, which has the name of its node.
type agentInfo struct {
	Metadata struct {
		Name          string `json:"name"`
		ManagedFields []struct {
			Time   time.Time `json:"time"`
			Fields struct {
				Conditions *struct{} `json:"f:agentConditions"`
			} `json:"fieldsV1"`
		} `json:"managedFields"`
	} `json:"metadata"`
	// The content of a condition is of no use: AgentHealthy is always true, and lastHeartbeatTime is
	// the node's clock.
	Conditions []struct{} `json:"agentConditions"`
}

// hasAgent is false for an object that no agent has filled, or that an operator has emptied to say
// that its agent is stopped.
func (i agentInfo) hasAgent() bool { return len(i.Conditions) > 0 }

// storedAt returns when the API server stored the last heartbeat, or zero if that is not recorded.
// Each heartbeat changes the conditions, so the server renews the time of their field manager. A new
// resourceVersion would prove less, because a label or a storage migration also changes that.
func (i agentInfo) storedAt() (last time.Time) {
	for _, entry := range i.Metadata.ManagedFields {
		if entry.Fields.Conditions != nil && entry.Time.After(last) {
			last = entry.Time
		}
	}
	return last
}
