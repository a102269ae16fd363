package authority_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestAccWireAuthority_MintsImportsRotatesAndDestroys(t *testing.T) {
	t.Parallel()
	t.Run("file", func(t *testing.T) {
		f := harness.NewFleet(t)
		harness.RunLifecycle(t, f, harness.LifecycleStore{
			Config: f.Config, ImportID: "file=" + f.Store,
			IsEmpty: func() bool { return harness.Tree(t, f.Store) == "" },
		})
	})
	// An import records the region in the store, so the configuration names the region too.
	region := fmt.Sprintf("region = %q", harness.TestRegion)
	t.Run(harness.InSecretsManager, func(t *testing.T) {
		c := harness.NewCloud(t)
		p := c.Secret(region)
		harness.RunLifecycle(t, c.Fleet, harness.LifecycleStore{
			Config:   func(dir, arguments string) string { return c.In(p, dir, arguments) },
			ImportID: p.Kind + "=" + c.Name,
			IsEmpty:  func() bool { return c.Described().DeletedDate != nil },
		})
	})
	t.Run(harness.InParameterStore, func(t *testing.T) {
		c := harness.NewCloud(t)
		p := c.Parameter(region)
		harness.RunLifecycle(t, c.Fleet, harness.LifecycleStore{
			Config:   func(dir, arguments string) string { return c.In(p, dir, arguments) },
			ImportID: p.Kind + "=" + c.Prefix,
			IsEmpty:  func() bool { return c.PublishedDocument(p) == "" },
		})
	})
}
