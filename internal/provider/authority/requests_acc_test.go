package authority_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// requests names the AWS calls of one step, in order, for each kind of store.
type requests struct{ secret, parameter string }

func TestAccWireAuthority_SendsOnlyTheseAWSRequests(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		t.Parallel()
		// sent expects the step's requests after the GetCallerIdentity of the provider's start.
		sent := func(step string, want requests) {
			t.Helper()
			t.Log(step)
			calls := want.secret
			if p.Kind == harness.InParameterStore {
				calls = want.parameter
			}
			c.Asked(slices.Insert(strings.Fields(calls), 0, "GetCallerIdentity")...)
		}
		active, passive := c.Host(), c.Host()
		c.Mint(active, wirecerttest.Options{})
		s := harness.NewSession(t, c.Provider("")+c.Authority(p, active, "publish_rotations = true"))
		s.Run(0, "validate")
		c.Asked()

		s.Plan(harness.Changes)
		sent("plan of a first publish", requests{"GetSecretValue DescribeSecret", "GetParameter"})
		s.ApplySaved(0)
		sent("apply of a first publish", requests{
			"GetSecretValue DescribeSecret GetSecretValue DescribeSecret CreateSecret GetSecretValue",
			"GetParameter GetParameter PutParameter GetParameter"})
		s.Plan(harness.Empty)
		sent("refresh, or plan without a change", requests{"GetSecretValue", "GetParameter"})

		c.Rotate(active)
		s.Plan(harness.Changes)
		sent("plan of a later publish", requests{"GetSecretValue DescribeSecret", "GetParameter DescribeParameters"})
		s.ApplySaved(0)
		sent("apply of a later publish", requests{
			"DescribeSecret GetSecretValue PutSecretValue UpdateSecretVersionStage UpdateSecretVersionStage GetSecretValue",
			"DescribeParameters GetParameter DescribeParameters GetParameter PutParameter GetParameter GetParameter"})

		other := harness.NewSession(t, c.Provider("")+c.Authority(p, passive, ""))
		other.Plan(harness.Changes)
		sent("plan of an adoption", requests{"GetSecretValue", "GetParameter"})
		other.ApplySaved(0)
		sent("apply of an adoption", requests{"GetSecretValue GetSecretValue", "GetParameter GetParameter"})
		other.Run(0, "destroy", "-auto-approve", "-refresh=false")
		c.Asked()

		s.Configure(c.Provider("") + c.Authority(p, active, `deletion_policy = "delete_published"`))
		s.Apply(0)
		c.Proxy.Forget()
		s.Plan(harness.Changes, "-destroy", "-refresh=false")
		sent("plan of a destroy with delete_published", requests{secret: "DescribeSecret"})
		s.ApplySaved(0)
		sent("apply of a destroy with delete_published", requests{
			"GetSecretValue DescribeSecret UpdateSecretVersionStage DescribeSecret DeleteSecret DescribeSecret",
			"GetParameter GetParameter DeleteParameter"})
	})
}
