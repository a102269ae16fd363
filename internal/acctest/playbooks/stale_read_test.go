package playbooks_test

import (
	"maps"
	"os"
	"path/filepath"
	"sync/atomic"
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

func TestStaleReads_RefusedRetirementFinishesWhenRepeated(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p := c.Secret()
	f := fleetOnAWS(t, c, p)
	n := f.addNode("linux", "n1")
	var beforeRotation atomic.Pointer[moto.Response]
	c.Proxy.Inject(moto.Fault{Operation: p.Read, Times: 1, Act: func(x *moto.Exchange) moto.Response {
		response := x.Forward()
		beforeRotation.Store(&response)
		return response
	}})
	f.play("rotate")
	f.wantRestarts("b", "a")
	n.renew()
	// A rotation by hand leaves no record, so the playbook cannot tell that the read is stale.
	for _, controller := range f.controllers {
		must(t, os.Remove(filepath.Join(controller.stateDir, "authority-overlap")))
	}

	c.Proxy.Inject(moto.Fault{Operation: p.Read, Times: 1,
		Act: func(*moto.Exchange) moto.Response { return *beforeRotation.Load() }})
	f.refuses("retire", "in the store. AWS may be lagging behind a recent publish, so first repeat the same command.")
	harness.Wants(t, f.play("retire"), "was retired", "old document as version ")
}
