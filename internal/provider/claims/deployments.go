package claims

import "sync"

// DeploymentTracker finds the deployments that a new resource instance shares with a second
// instance.
//
// Terraform sends no addresses, so two identical instances look like two plans of one instance.
// Counting is therefore correct only in a provider that serves a single plan or a single apply.
// Every other provider has a nil *DeploymentTracker, which finds nothing.
//
// A refused plan counts too. An instance whose refresh is refused is never planned, and so is
// not counted.
//
// DeploymentTracker is safe for concurrent use.
type DeploymentTracker struct {
	mu sync.Mutex
	// hasNewInstance has an entry for each planned deployment, which is true if any of its instances
	// is new.
	hasNewInstance map[string]bool
}

// NewDeploymentTracker returns a tracker that has seen no instance.
func NewDeploymentTracker() *DeploymentTracker {
	return &DeploymentTracker{hasNewInstance: map[string]bool{}}
}

// AddInstance counts an instance that the plan keeps or creates. AddInstance reports whether the
// deployment now has several instances, of which at least one is new.
func (d *DeploymentTracker) AddInstance(deployment string, intent Intent) (shared bool) {
	if d == nil {
		return false
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	hadNew, seen := d.hasNewInstance[deployment]
	d.hasNewInstance[deployment] = hadNew || intent == IntentCreate
	return seen && d.hasNewInstance[deployment]
}
