package agents

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
)

var (
	agentInfos = kube.Collection{
		Group: "crd.antrea.io", Version: "v1beta1", Resource: "antreaagentinfos", Kind: "AntreaAgentInfo",
	}
	// gossipNodes has the selector by which Antrea chooses the members of the gossip cluster. Agents on
	// Windows Nodes and on ExternalNodes report too, and their objects do not say what they run on.
	gossipNodes = kube.Collection{
		Version: "v1", Resource: "nodes", Kind: "Node", LabelSelector: "kubernetes.io/os=linux",
	}
)

// RoleManifest returns the ClusterRole that Check and Await need, as a block to paste.
func RoleManifest() string {
	return kube.ListRoleManifest("billet-antrea-agents", agentInfos, gossipNodes)
}

// errNoDate means that the age of the heartbeats is unknown.
var errNoDate = errors.New("the API server's response has no Date header, which a proxy may have removed")

// maxSurveys limits how often a survey starts, if the server lets its continue tokens expire.
const maxSurveys = 3

// cutoffFunc returns the time of the oldest heartbeat that counts, given the API server's time.
type cutoffFunc func(now time.Time) time.Time

// survey is the result of reading every heartbeat once.
type survey struct {
	overdue   SilentError
	unchecked Unchecked
}

func (s survey) err() error {
	if s.overdue.Silent.Count == 0 {
		return nil
	}
	return &s.overdue
}

// takeSurvey holds one page and the names of the nodes in memory.
func takeSurvey(ctx context.Context, cluster *kube.Cluster, cutoff cutoffFunc) (survey, error) {
	for attempt := 1; ; attempt++ {
		found, err := trySurvey(ctx, cluster, cutoff)
		if !apierrors.IsResourceExpired(err) || attempt == maxSurveys {
			return found, err
		}
	}
}

func trySurvey(ctx context.Context, cluster *kube.Cluster, cutoff cutoffFunc) (survey, error) {
	var found survey
	gossips := map[string]bool{}
	err := kube.List(ctx, cluster, gossipNodes, func(page kube.Page[node]) {
		for _, node := range page.Items {
			if node.isOff() {
				found.unchecked.Off.add(node.Metadata.Name)
			} else {
				gossips[node.Metadata.Name] = true
			}
		}
	})
	if err != nil {
		return survey{}, err
	}
	var oldest time.Time
	undated := false
	err = kube.List(ctx, cluster, agentInfos, func(page kube.Page[agentInfo]) {
		if page.Date.IsZero() {
			undated = true
		} else if oldest.IsZero() { // later pages show the same moment as the first page
			oldest = cutoff(page.Date)
		}
		for _, info := range page.Items {
			if gossips[info.Metadata.Name] && info.hasAgent() {
				found.overdue.add(info, oldest)
			}
			delete(gossips, info.Metadata.Name)
		}
	})
	switch {
	case apierrors.IsNotFound(err):
		if installed, groupErr := cluster.ServesGroup(ctx, agentInfos.Group); !installed {
			return survey{}, groupErr
		}
	case err == nil && undated:
		err = errNoDate
	}
	for _, name := range slices.Sorted(maps.Keys(gossips)) {
		found.unchecked.Unmonitored.add(name)
	}
	return found, err
}

func (e *SilentError) add(info agentInfo, oldest time.Time) {
	e.Agents++
	if info.storedAt().Before(oldest) {
		e.Silent.add(info.Metadata.Name)
	}
}
