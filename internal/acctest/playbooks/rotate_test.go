package playbooks_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

func TestRotate_FinishesAfterAnInterruptionAtEachChange(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, augustStandIn, "a", "b")
	n := f.addNode("linux", "n1")
	old := f.variables.Fingerprint
	harness.Wants(t, f.changesNothing("rotate", "--check"), "Would rotate", "Would adopt", "changed=1")

	var rotated string
	changes, output := f.playInterrupted("rotate", func() {
		if rotated == "" {
			rotated = hostsim.Judge(f.controllers[0].stateDir).Fingerprint
		}
	})
	wantChanges(t, changes, "a: Run billet ca rotate", "a: Publish the new authority",
		"b: Adopt the new authority", "b: Restart billet", "b: Record the overlap",
		"a: Restart billet", "a: Record the overlap")
	// The last run found nothing left to do.
	harness.Wants(t, output, rotated, "terraform apply")
	harness.WantsNot(t, output, "changed=1")
	f.wantAuthority(rotated, old)
	f.wantRestarts("b", "a")

	n.renew()
	f.controllers[1].serve()
	f.wantNodesConnect()
	f.applyTerraform()
	f.refuses("rotate", "was not retired yet")
}

func TestRotate_ContinuesTheRotationOfAFormerlyActiveController(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, laterStandIn, "a", "b")
	f.addNode("linux", "n1")
	f.controllers[1].ca("rotate")
	rotated := hostsim.Judge(f.controllers[1].stateDir).Fingerprint
	f.play("rotate")
	f.wantAuthority(rotated, f.variables.Fingerprint)
	f.wantRestarts("b", "a")
}

func TestRotate_KeepsTheActiveControllerRunningIfTheStandbyFailsToRestart(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, augustStandIn, "a", "b")
	f.inventory.host("b").RestartCommand = "false"
	if result := f.ansible.Play(f.arguments("rotate")...); result.Status == 0 {
		t.Errorf("the playbook succeeded:\n%s", result.Output)
	}
	f.wantRestarts()
}

func TestRotate_Refusals(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, augustStandIn, "a", "b")
	a, b := f.controllers[0], f.controllers[1]

	restore := f.makeUnreachable("b")
	f.refuses("rotate", "The controller b is unreachable")
	restore()
	f.refuses("rotate", "--limit excludes b", "--limit", "a")
	f.refuses("rotate", "Set authority_active_controller", "-e", "authority_active_controller=c")
	f.variables.ActiveController = ""
	f.refuses("rotate", "Set authority_active_controller")
	f.variables.ActiveController = "a"
	f.refuses("rotate", "not to other", "-e", "billet_service_user=other")

	a.ca("rotate")
	b.ca("rotate")
	f.refuses("rotate", "or the same rotation away")

	must(t, os.RemoveAll(filepath.Join(b.stateDir, "ca")))
	f.refuses("rotate", "b holds no authority")
	f.refuses("rotate", "b holds "+f.mintUnrelated(b))
}
