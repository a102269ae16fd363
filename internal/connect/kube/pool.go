package kube

import (
	"reflect"
	"slices"
	"sync"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Pool opens each distinct configuration once, so that a fleet of resources shares its connections
// and runs each credential program once. It is safe for concurrent use.
type Pool struct {
	process setting.Process

	mu   sync.Mutex
	open []pooled // the one that was used last at the end
}

// mostIdle is how many clusters keep connections that they do not use. A run with hundreds of them
// would otherwise need as many descriptors: 128 are all that some systems give.
const mostIdle = 32

type pooled struct {
	settings kubeconfig.Settings
	cluster  *Cluster
	files    kubeconfig.Snapshot
}

// NewPool returns a Pool that opens for the process.
func NewPool(process setting.Process) *Pool { return &Pool{process: process} }

// Open returns the Cluster of equal settings, or opens one. Errors are not kept: the next call
// tries again. A rewritten kubeconfig is opened again, because an apply that rebuilds a cluster
// leaves the settings equal.
func (p *Pool) Open(k kubeconfig.Settings) (*Cluster, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	i := slices.IndexFunc(p.open, func(o pooled) bool { return reflect.DeepEqual(o.settings, k) })
	if i >= 0 && p.open[i].files.Rewritten() {
		p.open[i].cluster.rest.Client.CloseIdleConnections()
		p.open, i = slices.Delete(p.open, i, i+1), -1
	}
	if i >= 0 {
		found := p.open[i]
		p.open = append(slices.Delete(p.open, i, i+1), found)
	} else {
		files := k.Snapshot(p.process.Env) // before the read, so that no write is missed
		cluster, err := Open(k, p.process)
		if err != nil {
			return nil, err
		}
		p.open = append(p.open, pooled{settings: k, cluster: cluster, files: files})
	}
	if longest := len(p.open) - mostIdle - 1; longest >= 0 {
		p.open[longest].cluster.rest.Client.CloseIdleConnections()
	}
	return p.open[len(p.open)-1].cluster, nil
}
