package authority_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccAuthority_WarnsOfInstancesWithOneDeployment(t *testing.T) {
	t.Parallel()
	const warning = "Two resources will share one authority"
	f := harness.NewFleet(t)
	instances := func(count int) string {
		return fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  count      = %d
  deployment = %q
  store      = { file = { path = %q } }
}`, count, wirecerttest.Deployment, f.Store)
	}
	s := harness.NewSession(t, instances(2))
	harness.Wants(t, s.Plan(harness.Changes), warning)
	s.Configure(instances(1))
	harness.WantsNot(t, s.Apply(0)+s.Apply(0, "-replace="+harness.Authority+"[0]"), warning)
	s.Configure(instances(2))
	harness.Wants(t, s.Apply(0), warning)
	harness.WantsNot(t, s.Plan(harness.Empty), warning)
	s.Configure(instances(2) + fmt.Sprintf(`
resource "billet_wire_authority" "staging" {
  depends_on = [billet_wire_authority.test]
  deployment = %q
  store      = { file = { path = %q } }
}`, wirecerttest.Deployment, f.Store+".staging"))
	harness.Wants(t, s.Plan(harness.Refused), warning)
}
