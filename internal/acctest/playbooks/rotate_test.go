package playbooks_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

func TestRotate_FinishesAfterAnInterruptionAtEachChange(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	n := f.addNode("linux", "n1")
	old := f.variables.Fingerprint
	wantsAll(t, f.changesNothing("rotate", "--check"), "Would rotate", "Would adopt", "changed=1")

	var rotated string
	changes, output := f.playInterrupted("rotate", func() {
		if rotated == "" {
			rotated = hostsim.Judge(f.controllers[0].stateDir).Fingerprint
		}
	})
	wantChanges(t, changes, "a: Run billet ca rotate", "a: Publish the new authority",
		"b: Adopt the new authority", "b: Restart the standby", "b: Record the overlap",
		"a: Restart the active controller", "a: Record the overlap")
	// The last run found nothing left to do.
	harness.Wants(t, output, rotated, "terraform apply")
	harness.WantsNot(t, output, "changed=1")
	f.wantAuthority(rotated, old)
	f.wantRestarts("b", "a")

	n.renew()
	f.systemd.serve("b")
	f.wantNodesConnect()
}

func TestRotate_ContinuesTheRotationOfAFormerlyActiveController(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, laterStandIn), "a", "b")
	f.addNode("linux", "n1")
	f.controllers[1].ca("rotate")
	rotated := hostsim.Judge(f.controllers[1].stateDir).Fingerprint
	harness.Wants(t, f.play("rotate"), "this run makes no new key", "terraform apply")
	f.wantAuthority(rotated, f.variables.Fingerprint)
	f.wantRestarts("b", "a")
}

// The variables still name the old authority, like the authority.json of a colleague who missed the rotation.
func TestRotate_SaysThatARepeatedRunMakesNoNewKey(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newStandIn(t, laterStandIn), "a")
	const noNewKey = "this run makes no new key"
	old := f.variables.Fingerprint
	harness.WantsNot(t, f.changesNothing("rotate", "--check"), noNewKey)
	harness.WantsNot(t, f.play("rotate"), noNewKey)
	f.wantRestarts("a")
	rotated := hostsim.Judge(f.controllers[0].stateDir).Fingerprint

	harness.Wants(t, f.changesNothing("rotate", "--check"), noNewKey, "changed=0")
	_, closing, _ := strings.Cut(f.changesNothing("rotate"), "Show the next steps")
	harness.Wants(t, closing, noNewKey, "If "+rotated+" has leaked", "ca-rotation.md#rotate-quickly-after-a-leak",
		"The authority was rotated from "+old+" to "+rotated, "terraform apply", "changed=0")
}

func TestRotate_SaysThatTheHostHasRotatedIfTheStoreDeniesTheWrite(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	f := runningFleet(t, newStandIn(t, augustStandIn), "a", "b")
	f.moveToParameter(c)
	n := f.addNode("linux", "n1")
	denial := moto.Deny("PutParameter")
	denial.Times = 1
	c.Proxy.Inject(denial)
	harness.Wants(t, f.fails("rotate", "a has already rotated"), "a has already rotated",
		"run this playbook again before billet restarts", "AccessDenied", "Nothing was written")
	rotated := hostsim.Judge(f.controllers[0].stateDir)
	if rotated.Previous != f.variables.Fingerprint {
		t.Fatalf("a holds %+v, want a rotation from %s", rotated, f.variables.Fingerprint)
	}
	f.wantRestarts()

	harness.Wants(t, f.play("rotate"), "to "+rotated.Fingerprint)
	n.renew()
	f.systemd.serve("b")
	f.wantNodesConnect()
}

func TestRotate_RefusesToRunBesideASecondRun(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	// The second run rotates after the first run has inspected the controller.
	second := "#!/bin/sh\n[ ! -e \"$0.ran\" ] || [ -e \"$0.rotated\" ] || { : >\"$0.rotated\"; " +
		f.rotateCommand(f.controllers[0]) + " >&2; }\n: >\"$0.ran\"\nexec " + paste.Command(f.variables.Binary) + " \"$@\"\n"
	f.variables.Binary = filepath.Join(t.TempDir(), "racing")
	must(t, os.WriteFile(f.variables.Binary, []byte(second), 0o755))
	harness.WantsNot(t, f.fails("rotate", "Another run may be active"), "ca retire")
	f.wantRestarts()
}

// rotateCommand returns the shell command with which an operator would rotate.
func (f *fleet) rotateCommand(c *controller) string {
	words := []string{f.billet.binary(), "ca", "rotate", "--config", c.config}
	if os.Getuid() == 0 {
		words = append([]string{"runuser", "-u", f.billet.account().User, "--"}, words...)
	}
	return paste.Command(words...)
}

func TestRotate_Refusals(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	restore := f.makeUnreachable("b")
	f.refuses("rotate", "The controller b is unreachable")
	restore()
	f.refuses("rotate", "--limit excludes b", "--limit", "a")

	must(t, os.RemoveAll(filepath.Join(f.controllers[1].stateDir, "ca")))
	f.refuses("rotate", "b holds no authority")
}

func TestRotate_WarnsOfAPoolBeforeAndAfterTheRotation(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newStandIn(t, laterStandIn), "a")
	const warning = "server.pool is set on a. The pool cannot add or replace a host"
	a := f.controllers[0]
	config, err := os.ReadFile(a.config)
	must(t, err)
	must(t, os.WriteFile(a.config, append(config, "  pool: {}\n"...), 0o644))
	harness.Wants(t, f.play("rotate"), "[WARNING]: "+warning, "Warning: "+warning)
}
