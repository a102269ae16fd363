package playbooks_test

import (
	"maps"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

// moveToParameter makes the cloud's parameter the fleet's store.
func (f *fleet) moveToParameter(c *harness.Cloud) {
	p := c.Parameter()
	c.PublishTo(p, f.controllers[0].stateDir)
	f.variables.Store = p.Kind + "=" + c.Prefix
	for _, controller := range f.controllers {
		maps.Copy(f.inventory.host(controller.name).Environment, map[string]string{
			"AWS_ENDPOINT_URL": c.Proxy.URL, "AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": harness.TestRegion,
			"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": harness.TestSecretKey,
		})
	}
}

// The guides' journey runs the playbooks with Secrets Manager.
func TestStaleReads_RotationAndRetirementFinish(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	f := runningFleet(t, newStandIn(t, augustStandIn), "a", "b")
	f.moveToParameter(c)
	n := f.addNode("linux", "n1")
	c.Proxy.Inject(moto.AlternateStale(c.Parameter().Read))
	f.play("rotate")
	f.wantRestarts("b", "a")
	n.renew()
	harness.Wants(t, f.play("retire"), "was retired", "old document as version ")
	f.wantRestarts("b", "a")
}
