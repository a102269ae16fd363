// Package agents tells whether the Antrea agents that gossip can reach the API server, from which
// they receive the gossip key.
//
// Each agent updates its AntreaAgentInfo once a minute. That heartbeat proves that the agent reached
// the API server. It does not prove which key the agent holds, because no agent reports its key.
//
// Check finds the agents that have gone silent, and Await waits for a new heartbeat of every agent.
// Both compare only times of the API server's clock: when the server stored a heartbeat, and the
// Date header of its response. A node's or a runner's clock could hide a silent agent.
//
// A check lists the Linux Nodes and the AntreaAgentInfos, in pages of 500, and after a 404 asks
// /apis whether Antrea is installed. Await repeats that check.
package agents

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
)

const (
	// MaxSilence is the age beyond which a heartbeat is overdue: the agents' period, and half a period
	// for a slow agent or API server.
	MaxSilence = 90 * time.Second
	// inFlight is how long after a write a heartbeat must be stored to count. An earlier heartbeat may
	// have been sent before the write, and both times are rounded down to seconds.
	inFlight = 3 * time.Second
	// Await pauses for one second, and one more second for this many agents, so that a large cluster
	// is listed less often.
	agentsPerSecond = 250
	// maxNamed is how many names Nodes holds.
	maxNamed = 5
)

// Check returns a *SilentError if a gossiping agent has not reported for MaxSilence. Any other error
// means that the heartbeats could not be read. A cluster without Antrea passes, and a node that is
// off does not count.
func Check(ctx context.Context, cluster *kube.Cluster) (Unchecked, error) {
	found, err := takeSurvey(ctx, cluster, func(now time.Time) time.Time { return now.Add(-MaxSilence) })
	if err != nil {
		return Unchecked{}, err
	}
	return found.unchecked, found.err()
}

// Await waits until every gossiping agent has reported after the call. A node that is deleted or
// switched off meanwhile is no longer awaited.
//
// Await reads again after a failed read, because the change that it follows is already written. When
// ctx ends, Await returns the result of the last read: a *SilentError, or the error of that read.
func Await(ctx context.Context, cluster *kube.Cluster) error {
	var due time.Time
	cutoff := func(now time.Time) time.Time {
		if due.IsZero() {
			due = now.Add(inFlight)
		}
		return due
	}
	var last error
	for {
		found, err := takeSurvey(ctx, cluster, cutoff)
		switch {
		case err == nil:
			last = found.err()
		case ctx.Err() == nil || last == nil: // a read that ctx cut short has found nothing new
			last = err
		}
		pause := time.Duration(1+found.overdue.Agents/agentsPerSecond) * time.Second
		if last == nil || wait.Sleep(ctx, pause) != nil {
			return last
		}
	}
}

// Unchecked holds the gossiping nodes whose agents neither Check nor Await covers.
type Unchecked struct {
	// Off holds the nodes that are tainted as switched off, and are not ready.
	Off Nodes
	// Unmonitored holds the other nodes without an AntreaAgentInfo. An agent never creates that
	// object, so nothing shows whether such a node's agent is cut off.
	Unmonitored Nodes
}

// SilentError lists the gossiping agents whose heartbeat is overdue.
type SilentError struct {
	// Agents counts all gossiping agents.
	Agents int
	Silent Nodes
}

func (e *SilentError) Error() string {
	return fmt.Sprintf("%d of %d Antrea agents have not reported", e.Silent.Count, e.Agents)
}

// Nodes counts a set of nodes, and names the first few.
type Nodes struct {
	Count int
	Names []string
}

func (n *Nodes) add(name string) {
	n.Count++
	if len(n.Names) < maxNamed {
		n.Names = append(n.Names, name)
	}
}

// String lists the nodes for a message.
func (n *Nodes) String() string {
	names := strings.Join(n.Names, ", ")
	if more := n.Count - len(n.Names); more > 0 {
		return fmt.Sprintf("%s and %d more", names, more)
	}
	return names
}
