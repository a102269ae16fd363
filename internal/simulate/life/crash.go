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

var errCrashed = errors.New("the provider died")

// crashInjector simulates a provider crash at the Nth request or disk write. After the crash,
// nothing from the provider reaches a service, the disk or Terraform.
type crashInjector struct {
	env  *environment
	next http.RoundTripper

	mu       sync.Mutex
	at       int // the request or disk write to crash at, counted from 1; 0 for none
	after    bool
	count    int
	full     int // the first disk write that finds the disk full, counted from 1; 0 for none
	steps    int
	crashed  bool
	didCrash bool // a provider has crashed since the last call of arm
	// disk is the disk's content at the moment of the crash.
	disk  hostsim.Image
	make  func() tfprotov6.ProviderServer
	cache *responseCache
}

// arm schedules the failures for the next provider that makes enough requests or disk writes.
func (c *crashInjector) arm(f injectedFailures) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.at, c.after, c.count, c.full, c.steps, c.didCrash = f.crashAt, f.crashAfter, 0, f.diskFullAt, 0, false
}

// hasCrashed reports whether a provider has crashed since the last call of arm.
func (c *crashInjector) hasCrashed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.didCrash
}

// step is called before every disk write.
func (c *crashInjector) step(string) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count++
	c.steps++
	switch {
	case c.crashed, c.at > 0 && c.count == c.at:
		c.crash()
		return errCrashed
	case c.full > 0 && c.steps >= c.full:
		return syscall.ENOSPC
	}
	return nil
}

// requestTimeLimit is how long the simulation lets a request wait for its response. A run that
// takes this long violates a rule, because a request without a timeout would block the user's
// terminal forever.
const requestTimeLimit = 2 * time.Hour

// RoundTrip implements http.RoundTripper.
func (c *crashInjector) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithTimeout(r.Context(), requestTimeLimit)
	context.AfterFunc(c.env.ctx, cancel)
	r = r.WithContext(ctx)
	c.mu.Lock()
	c.count++
	now := c.at > 0 && c.count == c.at
	if c.crashed || now && !c.after {
		c.crash()
		c.mu.Unlock()
		return nil, errCrashed
	}
	c.mu.Unlock()
	response, err := c.next.RoundTrip(r)
	if now {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.crash()
		if err == nil {
			_ = response.Body.Close()
		}
		return nil, errCrashed
	}
	return response, err
}

// crash must be called with the lock held.
func (c *crashInjector) crash() {
	if c.crashed {
		return
	}
	c.crashed, c.didCrash, c.at = true, true, 0
	var err error
	if c.disk, err = hostsim.Take(c.env.root); err != nil {
		c.env.readErr.Store(&err)
	}
}

func (c *crashInjector) newProvider() tfprotov6.ProviderServer {
	if c.make == nil {
		c.make = provider.NewForTest(provider.Options{Lookup: c.env.lookup, Transport: c})
	}
	return &crashableProvider{c.make(), c, c.cache}
}

func (c *crashInjector) stopped(tfprotov6.ProviderServer) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.crashed, c.count = false, 0
}

// rollBackIfCrashed reports whether the provider has crashed, and undoes any disk writes that
// followed the crash.
func (c *crashInjector) rollBackIfCrashed() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.crashed {
		_ = c.disk.Restore(c.env.root)
	}
	return c.crashed
}

// crashableProvider is a provider server that stops responding after a simulated crash.
type crashableProvider struct {
	tfprotov6.ProviderServer
	injector *crashInjector
	cache    *responseCache
}

func callUnlessCrashed[Q, R any](
	ctx context.Context, c *crashInjector, q Q, call func(context.Context, Q) (R, error),
) (R, error) {
	var none R
	if c.rollBackIfCrashed() {
		return none, errCrashed
	}
	r, err := call(safefile.WithStep(ctx, c.step), q)
	if c.rollBackIfCrashed() {
		return none, errCrashed
	}
	return r, err
}

// ReadResource implements tfprotov6.ProviderServer.
func (m *crashableProvider) ReadResource(
	ctx context.Context, q *tfprotov6.ReadResourceRequest,
) (*tfprotov6.ReadResourceResponse, error) {
	return callUnlessCrashed(ctx, m.injector, q, m.ProviderServer.ReadResource)
}

// PlanResourceChange implements tfprotov6.ProviderServer.
func (m *crashableProvider) PlanResourceChange(
	ctx context.Context, q *tfprotov6.PlanResourceChangeRequest,
) (*tfprotov6.PlanResourceChangeResponse, error) {
	return callUnlessCrashed(ctx, m.injector, q, m.ProviderServer.PlanResourceChange)
}

// ApplyResourceChange implements tfprotov6.ProviderServer.
func (m *crashableProvider) ApplyResourceChange(
	ctx context.Context, q *tfprotov6.ApplyResourceChangeRequest,
) (*tfprotov6.ApplyResourceChangeResponse, error) {
	return callUnlessCrashed(ctx, m.injector, q, m.ProviderServer.ApplyResourceChange)
}

// responseCache holds the responses of provider calls that depend only on their request. A worker
// shares the cache among all its scenarios, because these calls would take half of the run time.
type responseCache struct {
	providers map[string]*tfprotov6.ValidateProviderConfigResponse
	resources map[string]*tfprotov6.ValidateResourceConfigResponse
	upgrades  map[string]*tfprotov6.UpgradeResourceStateResponse
}

func newResponseCache() *responseCache {
	return &responseCache{
		providers: map[string]*tfprotov6.ValidateProviderConfigResponse{},
		resources: map[string]*tfprotov6.ValidateResourceConfigResponse{},
		upgrades:  map[string]*tfprotov6.UpgradeResourceStateResponse{},
	}
}
