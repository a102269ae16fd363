package life

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/terraform-plugin-go/tfprotov6"

	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

var errDied = errors.New("the provider died")

// death ends a provider at one of its requests or changes on disk: from then on nothing of it reaches anybody, neither
// a service, nor the disk, nor Terraform.
type death struct {
	world *world
	next  http.RoundTripper

	mu    sync.Mutex
	at    int // the request or change on disk to die at, from 1; 0 for none
	after bool
	count int
	full  int // the change on disk from which on the disk is full, from 1; 0 for never
	steps int
	dead  bool
	was   bool // dead since the last arm
	// disk is what the host held when it happened.
	disk  hostsim.Image
	make  func() tfprotov6.ProviderServer
	known *answers
}

// arm lets the faults happen to the next provider that comes so far.
func (d *death) arm(f faults) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.at, d.after, d.count, d.full, d.steps, d.was = f.dieAt, f.dieAfter, 0, f.fullAt, 0, false
}

// happened says that a provider has died since the last arm.
func (d *death) happened() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.was
}

// step is called before every change on disk.
func (d *death) step(string) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.count++
	d.steps++
	switch {
	case d.dead, d.at > 0 && d.count == d.at:
		d.die()
		return errDied
	case d.full > 0 && d.steps >= d.full:
		return syscall.ENOSPC
	}
	return nil
}

// patience is how long a request may go unanswered before the life ends it by itself. No run takes
// that long: a request without an end would hold a person's terminal for ever.
const patience = 2 * time.Hour

// RoundTrip implements http.RoundTripper.
func (d *death) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	context.AfterFunc(d.world.ctx, cancel)
	r = r.WithContext(ctx)
	d.mu.Lock()
	d.count++
	now := d.at > 0 && d.count == d.at
	if d.dead || now && !d.after {
		d.die()
		d.mu.Unlock()
		return nil, errDied
	}
	d.mu.Unlock()
	response, err := d.next.RoundTrip(r)
	if now {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.die()
		if err == nil {
			_ = response.Body.Close()
		}
		return nil, errDied
	}
	return response, err
}

// die is called with the lock held.
func (d *death) die() {
	if d.dead {
		return
	}
	d.dead, d.was, d.at = true, true, 0
	var err error
	if d.disk, err = hostsim.Take(d.world.root); err != nil {
		d.world.readErr.Store(&err)
	}
}

func (d *death) newProvider() tfprotov6.ProviderServer {
	if d.make == nil {
		d.make = provider.NewForTest(provider.Options{
			Lookup: func(string) (string, bool) { return "", false }, Transport: d,
		})
	}
	return &mortal{d.make(), d, d.known}
}

func (d *death) stopped(tfprotov6.ProviderServer) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dead, d.count = false, 0
}

// buried undoes what a dead provider still did to the disk, and says that it is dead.
func (d *death) buried() bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.dead {
		_ = d.disk.Restore(d.world.root)
	}
	return d.dead
}

// mortal is a provider that no longer answers once it is dead.
type mortal struct {
	tfprotov6.ProviderServer
	death *death
	known *answers
}

func answered[Q, R any](
	ctx context.Context, d *death, q Q, call func(context.Context, Q) (R, error),
) (R, error) {
	var none R
	if d.buried() {
		return none, errDied
	}
	r, err := call(safefile.WithStep(ctx, d.step), q)
	if d.buried() {
		return none, errDied
	}
	return r, err
}

// ReadResource implements tfprotov6.ProviderServer.
func (m *mortal) ReadResource(
	ctx context.Context, q *tfprotov6.ReadResourceRequest,
) (*tfprotov6.ReadResourceResponse, error) {
	return answered(ctx, m.death, q, m.ProviderServer.ReadResource)
}

// PlanResourceChange implements tfprotov6.ProviderServer.
func (m *mortal) PlanResourceChange(
	ctx context.Context, q *tfprotov6.PlanResourceChangeRequest,
) (*tfprotov6.PlanResourceChangeResponse, error) {
	return answered(ctx, m.death, q, m.ProviderServer.PlanResourceChange)
}

// ApplyResourceChange implements tfprotov6.ProviderServer.
func (m *mortal) ApplyResourceChange(
	ctx context.Context, q *tfprotov6.ApplyResourceChangeRequest,
) (*tfprotov6.ApplyResourceChangeResponse, error) {
	return answered(ctx, m.death, q, m.ProviderServer.ApplyResourceChange)
}

// answers are what pure calls of the provider came to: one that looks at nothing but its request is
// asked once for each request. They are kept over all lives of a worker, and are half of the time.
type answers struct {
	providers map[string]*tfprotov6.ValidateProviderConfigResponse
	resources map[string]*tfprotov6.ValidateResourceConfigResponse
	upgrades  map[string]*tfprotov6.UpgradeResourceStateResponse
}

func newAnswers() *answers {
	return &answers{
		providers: map[string]*tfprotov6.ValidateProviderConfigResponse{},
		resources: map[string]*tfprotov6.ValidateResourceConfigResponse{},
		upgrades:  map[string]*tfprotov6.UpgradeResourceStateResponse{},
	}
}
