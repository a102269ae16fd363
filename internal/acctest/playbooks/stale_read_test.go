package playbooks_test

import (
	"maps"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// fleetOnAWS returns a running pair whose playbooks use the store behind the cloud's proxy.
func fleetOnAWS(t *testing.T, c *harness.Cloud, p harness.Place) *fleet {
	t.Helper()
	f := runningFleet(t, newStandIn(t, augustStandIn), "a", "b")
	c.PublishTo(p, f.controllers[0].stateDir)
	f.variables.Store = p.Kind + "=" + map[string]string{
		harness.InSecretsManager: c.Name, harness.InParameterStore: c.Prefix}[p.Kind]
	for _, controller := range f.controllers {
		maps.Copy(f.inventory.host(controller.name).Environment, map[string]string{
			"AWS_ENDPOINT_URL": c.Proxy.URL, "AWS_EC2_METADATA_DISABLED": "true", "AWS_REGION": harness.TestRegion,
			"AWS_ACCESS_KEY_ID": "AKIDEXAMPLE", "AWS_SECRET_ACCESS_KEY": harness.TestSecretKey,
		})
	}
	return f
}

func TestStaleReads_RotationAndRetirementFinish(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		f := fleetOnAWS(t, c, p)
		n := f.addNode("linux", "n1")
		c.Proxy.Inject(moto.AlternateStale(p.Read))
		f.play("rotate")
		f.wantRestarts("b", "a")
		n.renew()
		f.play("retire")
		f.wantRestarts("b", "a")

		harness.Wants(t, f.changesNothing("retire", "--check"),
			"hold only "+hostsim.Judge(f.controllers[0].stateDir).Fingerprint)
	})
}
