package scenarios_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

const (
	previousBack      = "Retired authority is published again"
	previousInstalled = "Previous authority will be installed"
)

// controller is one resource with its state. Each run checks which warnings name a previous authority.
type controller struct {
	*environment
	fleet    *harness.Fleet
	dir      string
	resource terraform.Resource
	imports  []terraform.Import
	state    terraform.State
}

// newController returns a resource without state, whose host is empty.
func newController(t *testing.T, f *harness.Fleet) *controller {
	dir := f.Host()
	return &controller{environment: newEnvironment(t, t.TempDir()), fleet: f, dir: dir,
		resource: authorityAt("a", dir, f.Store)}
}

func (c *controller) config() terraform.Config {
	return c.withProvider(terraform.Config{Resources: []terraform.Resource{c.resource}, Imports: c.imports})
}

// applyQuietly applies a plan that must give neither warning.
func (c *controller) applyQuietly() {
	c.t.Helper()
	c.applyWithWarning("", "")
}

// applyWithWarning applies a plan that must give only this warning, about the previous authority.
// The next plan must be empty, and give neither warning.
func (c *controller) applyWithWarning(summary, previous string) {
	c.t.Helper()
	var diags terraform.Diagnostics
	c.state, diags = c.core.Apply(c.t.Context(), c.plan(summary, previous), c.state)
	c.requireNoErrors(diags)
	if c.imports = nil; !c.plan("", "").Empty() {
		c.t.Error("the next plan is not empty")
	}
}

func (c *controller) plan(summary, previous string) *terraform.Plan {
	c.t.Helper()
	plan, diags := c.core.Plan(c.t.Context(), c.config(), c.state, terraform.Options{})
	c.requireNoErrors(diags)
	var summaries []string
	for _, one := range diags {
		if one.Summary == previousBack || one.Summary == previousInstalled {
			summaries = append(summaries, one.Summary)
			harness.Wants(c.t, one.Detail, "previous authority "+previous)
			harness.Wants(c.t, one.Detail, c.dir)
		}
	}
	// A replacement is planned twice, and the simulated core keeps the warnings of both plans.
	if got := strings.Join(slices.Compact(summaries), ", "); got != summary {
		c.t.Errorf("the plan warns %q, want %q:\n%s", got, summary, diags)
	}
	return plan
}

func (c *controller) refreshOnly() {
	c.t.Helper()
	var diags terraform.Diagnostics
	c.state, diags = c.core.Run(c.t.Context(), c.config(), c.state, terraform.Options{RefreshOnly: true})
	c.requireNoErrors(diags)
}

// snapshot returns a function that restores the host's present files, and publishes them.
func (c *controller) snapshot() (restore func()) {
	image, err := hostsim.Take(c.dir)
	c.requireNoError(err)
	return func() {
		c.requireNoError(image.Restore(c.dir))
		c.fleet.Publish(c.dir)
	}
}

func (c *controller) requireNoError(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

func TestAuthority_RestoredOverlapWarnsUntilAnApplyAcceptsIt(t *testing.T) {
	t.Parallel()
	for _, store := range []string{"restored too", "empty"} {
		t.Run(store, func(t *testing.T) {
			c := newController(t, harness.NewFleet(t))
			c.resource.Values["publish_rotations"] = true
			c.applyQuietly()
			old, _ := c.fleet.Rotate(c.dir)
			c.applyQuietly()
			restore := c.snapshot()
			c.fleet.Retire(c.dir)
			c.applyQuietly()

			restore()
			if store == "empty" {
				c.requireNoError(os.Remove(c.fleet.Store))
			}
			c.plan(previousBack, old)
			c.refreshOnly()
			c.applyWithWarning(previousBack, old)
		})
	}
}

// The refresh of the rollback forgets the recorded previous authority, but keeps the trust bundle.
func TestAuthority_EmptyPlanDoesNotWarnOfOverlapThatStateStillTrusts(t *testing.T) {
	t.Parallel()
	c := newController(t, harness.NewFleet(t))
	c.resource.Values["publish_rotations"] = true
	c.applyQuietly()
	rollBack := c.snapshot()
	c.fleet.Rotate(c.dir)
	c.applyQuietly()
	restoreOverlap := c.snapshot()
	rollBack()
	c.refreshOnly()
	restoreOverlap()
	if !c.plan("", "").Empty() {
		t.Error("the plan is not empty")
	}
}

func TestAuthority_StandbyIsWarnedOnlyOfPreviousAuthorityThatItNeverHeld(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	active, first := f.Publisher()
	current, late := newController(t, f), newController(t, f)
	for _, c := range []*controller{current, late} {
		c.applyQuietly()
		c.resource.Values["allow_replacing_local"] = first
	}
	_, second := f.Rotate(active)
	f.Publish(active)
	current.applyQuietly()

	f.Retire(active)
	f.Rotate(active)
	f.Publish(active)
	late.applyWithWarning(previousInstalled, second)
}

func TestAuthority_PlanDuringOverlapWarnsOnlyIfHostLacksPreviousAuthority(t *testing.T) {
	t.Parallel()
	// Each route leads to the plan that is checked. The host's files are set afterwards.
	for name, route := range map[string]func(c *controller, old string){
		"create": func(*controller, string) {},
		"import": func(c *controller, _ string) {
			c.imports = []terraform.Import{{To: c.resource.Address, ID: importID(c.resource)}}
		},
		"state_dir added": func(c *controller, _ string) {
			delete(c.resource.Values, "state_dir")
			c.applyQuietly()
			c.resource.Values["state_dir"] = c.dir
		},
		"update": func(c *controller, old string) { c.applyWithWarning(previousInstalled, old) },
		"taint": func(c *controller, old string) {
			c.applyWithWarning(previousInstalled, old)
			c.state = c.state.Taint(c.resource.Address)
		},
		"state_dir changed": func(c *controller, old string) {
			c.applyWithWarning(previousInstalled, old)
			c.dir = filepath.Join(c.root, "moved")
			c.resource.Values["state_dir"] = c.dir
		},
	} {
		for host, warning := range map[string]string{"empty": previousInstalled, "rotating": ""} {
			t.Run(name+", "+host, func(t *testing.T) {
				f := harness.NewFleet(t)
				active, _ := f.Publisher()
				old, _ := f.Rotate(active)
				f.Publish(active)
				c := newController(t, f)
				route(c, old)
				c.requireNoError(os.RemoveAll(c.dir))
				if host == "rotating" {
					image, err := hostsim.Take(active)
					c.requireNoError(err)
					c.requireNoError(image.Restore(c.dir))
				}
				c.applyWithWarning(warning, old)
			})
		}
	}
}
