package claims

import "sync"

// Deployments finds the deployments that a new resource instance shares with a second instance.
//
// Terraform sends no addresses, so two identical instances look like two plans of one instance.
// Counting is therefore correct only in a provider that serves a single plan or a single apply.
// Every other provider has a nil *Deployments, which finds nothing.
//
// A refused plan counts too. An instance whose refresh is refused is never planned, and so is
// not counted.
//
// Deployments is safe for concurrent use.
type Deployments struct {
	mu sync.Mutex
	// hasNew has an entry for each planned deployment, which is true if any of its instances is new.
	hasNew map[string]bool
}

// NewDeployments returns a Deployments that has seen no instance.
func NewDeployments() *Deployments { return &Deployments{hasNew: map[string]bool{}} }

// Add counts an instance that the plan keeps or creates. Add reports whether the deployment now has
// several instances, of which at least one is new.
func (d *Deployments) Add(deployment string, intent Intent) (shared bool) {
	if d == nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	hadNew, seen := d.hasNew[deployment]
	d.hasNew[deployment] = hadNew || intent == Create
	return seen && d.hasNew[deployment]
}
