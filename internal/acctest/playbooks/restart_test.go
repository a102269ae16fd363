package playbooks_test

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// hideAppKey makes the controller's server exit after its next start.
func (f *fleet) hideAppKey(c *controller) (restore func()) {
	must(f.t, os.Rename(c.appKey, c.appKey+".hidden"))
	return func() { must(f.t, os.Rename(c.appKey+".hidden", c.appKey)) }
}

func (c *controller) overlapFile() string { return filepath.Join(c.stateDir, "authority-overlap") }

func (f *fleet) wantNoRestartRecorded(c *controller) {
	f.t.Helper()
	if _, err := os.Stat(c.overlapFile()); !os.IsNotExist(err) {
		f.t.Errorf("the restart of %s was recorded: %v", c.name, err)
	}
}

func TestRestart_StopsAtAStandbyThatDiesAfterItsRestart(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b", "c")
	f.addNode("linux", "n1")
	b := f.controllers[1]
	restore := f.hideAppKey(b)
	wantsAll(t, f.fails("rotate", "billet-server.service on b exited"),
		"journalctl -u billet-server.service", "Not restarted: c, a.")
	f.wantRestarts("b")
	f.wantNoRestartRecorded(b)
	f.wantNodesConnect()

	restore()
	f.systemd.start("b")
	f.systemd.end("c", stopped)
	wantsAll(t, f.play("rotate"), "On the standby b, billet-server.service stayed up",
		"On the standby c, billet-server.service was stopped and stays stopped")
	f.wantRestarts("b", "a")
}

func TestRestart_FailsIfTheServerComesBackWithTheWrongAuthority(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	a := f.controllers[0]
	f.addNode("linux", "n1")
	// The unit starts billet with a different state directory.
	stray := f.billet.addStray(a)
	f.hostCommand(stray, "adopt")
	f.mintUnrelated(stray)
	f.systemd.change("a", func(u *unit) { u.server = stray })
	harness.Wants(t, f.fails("rotate", "on a presents a certificate that "+f.variables.Fingerprint+" did not issue"),
		"journalctl -u billet-server.service")
	f.wantRestarts("a")
	f.wantNoRestartRecorded(a)
}

// The server still runs with the overlap that it loaded, so only a restart would cut the node off.
func TestRestart_IsNotAdvisedBeforeTheStatusOfAnEarlyRetirement(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	f.addNode("linux", "n1")
	a, old := f.controllers[0], f.variables.Fingerprint
	f.rotateByHand()
	rotated := hostsim.Judge(a.stateDir).Fingerprint
	a.ca("retire", "--force")
	f.hostCommand(a, "publish", "--allow-replacing-published", old)

	harness.Wants(t, f.refuses("retire", "that "+rotated+" did not issue"), "first run billetdev.authority.status",
		"Cannot connect", "in place of a restart", "ca-repair.md#repair-the-authority")
	harness.Wants(t, shownReport(f.changesNothing("status")), "Cannot connect to a after billet's next start")

	f.hostCommand(a, "restore", "--fingerprint", rotated, "--previous", old,
		"--allow-replacing-local", rotated, "--allow-replacing-published", rotated)
	f.systemd.serve("a")
	f.wantNodesConnect()
}

// The real billet's controllers share one address in these tests, so both would answer.
func TestRestart_FindsTheActiveControllerAndFollowsAPromotion(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newStandIn(t, laterStandIn), "a", "b")
	f.addNode("linux", "n1")
	f.systemd.serve("b")
	f.variables.ActiveController = ""
	f.systemd.successor = f.systemd.units["a"]
	harness.Wants(t, f.play("rotate"), "On the active controller b", "Answering on the node port: a.")
	f.wantRestarts("a", "b")
	f.wantAuthority(hostsim.Judge(f.controllers[0].stateDir).Fingerprint, f.variables.Fingerprint)
}

func TestRestart_ChecksACustomCommand(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	a, host := f.controllers[0], f.inventory.host("a")
	const withoutUnit = "-eauthority_service_unit=other.service"

	// Without a unit to watch, only the node port shows that billet is gone.
	host.RestartCommand = "systemctl try-restart billet-server.service && echo restarted"
	restore := f.hideAppKey(a)
	f.fails("rotate", "No controller answers", withoutUnit)
	f.wantNoRestartRecorded(a)
	restore()
	f.systemd.start("a")
	wantsAll(t, f.play("rotate", withoutUnit), "there is no other.service to watch",
		"[WARNING]: systemd has no unit other.service on a")
	f.wantRestarts("a")
}

func TestRestart_OutlastsBilletsRetriesByDefault(t *testing.T) {
	t.Parallel()
	livebillet.Require(t)
	for unitName, reason := range map[string]string{
		"billet-server.service": "exited within 60 seconds", "missing.service": "No controller answers",
	} {
		t.Run(unitName, func(t *testing.T) {
			t.Parallel()
			f := runningFleet(t, realBillet{livebillet.New(t)}, "a")
			a, unitVariable := f.controllers[0], "-eauthority_service_unit="+unitName
			f.addNode("linux", "n1")
			f.inventory.host("a").RestartCommand = "systemctl try-restart billet-server.service"
			restore := a.cutOffFromGitHub()
			f.variables.SettleSeconds = nil
			f.fails("rotate", reason, unitVariable)
			f.wantNoRestartRecorded(a)

			restore()
			f.systemd.start("a")
			f.variables.SettleSeconds = new(0)
			f.play("rotate", unitVariable)
		})
	}
}

func TestRestart_WaitsForTheNodePort(t *testing.T) {
	t.Parallel()
	standIn := newStandIn(t, augustStandIn)
	f := runningFleet(t, standIn, "a")
	standIn.beforeListening.Store(&slowStart{connections: math.MaxInt, reply: "HTTP/1.1 400 Bad Request\r\n\r\n"})
	wantsAll(t, f.fails("rotate", "Cannot tell whether billet answers"),
		"journalctl -u billet-server.service", "No other restart was due")
	f.wantNoRestartRecorded(f.controllers[0])

	f.systemd.start("a")
	f.variables.StartSeconds = 600
	standIn.beforeListening.Store(&slowStart{connections: 3})
	harness.Wants(t, f.play("rotate"), "Answering on the node port: a.")
}
