package authority_test

import (
	"errors"
	"os"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

func TestAccWireAuthority_PlanNamesRetiredAuthorityOfRestoredSnapshot(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	old, next := f.Rotate(dir)
	snapshot, err := hostsim.Take(dir)
	if err != nil {
		t.Fatal(err)
	}
	f.Retire(dir)
	f.Publish(dir)
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Apply(0)

	if err := errors.Join(snapshot.Restore(dir), os.Remove(f.Store)); err != nil {
		t.Fatal(err)
	}
	s.Apply(0, "-refresh-only")
	const summary = "Warning: Retired authority is published again"
	harness.Wants(t, s.Plan(harness.Changes), summary, "already has the previous authority "+old, "beside "+next)
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), summary)
}

func TestAccWireAuthority_PlanNamesPreviousAuthorityThatItInstalls(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	active, _ := f.Publisher()
	old, _ := f.Rotate(active)
	f.Publish(active)
	const summary = "Warning: Previous authority will be installed"
	s := harness.NewSession(t, f.Config(f.Host(), ""))
	harness.Wants(t, s.Plan(harness.Changes), summary, "previous authority "+old)
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), summary)

	// Terraform drops the warnings of the create that a replacement plans.
	s.Configure(f.Config(f.Host(), ""))
	harness.Wants(t, s.Plan(harness.Changes), "must be replaced", summary, "previous authority "+old)
}
