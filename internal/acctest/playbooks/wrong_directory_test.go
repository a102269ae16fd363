package playbooks_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

func TestAdopt_LeavesAMistypedDirectoryToItsOwner(t *testing.T) {
	t.Parallel()
	f := newFleet(t, newBillet(t, augustStandIn), "a")
	a, host := f.controllers[0], f.inventory.host("a")
	must(t, os.MkdirAll(filepath.Join(a.stateDir, "postgresql"), 0o755))
	must(t, os.Chown(a.stateDir, os.Getuid(), os.Getgid()))
	// Only root can own a directory in place of billet's account, so other users name a different account.
	if os.Getuid() != 0 {
		host.User = "nobody"
	}
	untouched := harness.Untouched(t, a.stateDir)
	for _, flags := range [][]string{nil, {"--check"}} {
		harness.Wants(t, f.refuses("adopt", "the unrelated directory postgresql", flags...), "without chown -R")
	}
	untouched()

	account := f.billet.account()
	host.User = account.User
	must(t, os.Chown(a.stateDir, account.UID, account.GID))
	f.play("adopt")
	f.wantAuthority(f.variables.Fingerprint, "")
}

// nameStateDir writes a copy of the controller's billet.yaml that names a different state directory.
func (f *fleet) nameStateDir(c *controller, dir string) {
	f.t.Helper()
	text, err := os.ReadFile(c.config)
	must(f.t, err)
	config := c.config + ".copy"
	must(f.t, os.WriteFile(config, []byte(strings.ReplaceAll(string(text), c.stateDir, dir)), 0o644))
	f.inventory.host(c.name).BilletConfigFile = config
}

func TestPlaybooks_LeaveADifferentDeploymentOnTheSameHostAlone(t *testing.T) {
	t.Parallel()
	production := runningFleet(t, newStandIn(t, augustStandIn), "a")
	f := runningFleet(t, newStandIn(t, augustStandIn), "a")
	a, n := f.controllers[0], f.addNode("linux", "n1")
	link := filepath.Join(filepath.Dir(a.stateDir), "link")
	must(t, os.Symlink(a.stateDir, link))
	for _, playbook := range []string{"rotate", "retire"} {
		other := production.controllers[0]
		f.inventory.host("a").BilletConfigFile = other.config
		untouched := production.untouched()
		for _, flags := range [][]string{nil, {"--check"}} {
			harness.Wants(t, f.refuses(playbook, "names "+other.stateDir, flags...), other.stateDir, a.stateDir,
				"authority_billet_config and authority_service_unit")
		}
		untouched()

		f.nameStateDir(a, link)
		f.play(playbook)
		f.wantRestarts("a")
		if playbook == "rotate" {
			n.renew()
			production.rotateByHand()
		}
	}
}

// billet starts in the root directory, so a relative path reaches a directory that the inspection cannot know.
func TestRotate_SaysAfterwardsThatBilletMayHaveChangedADifferentDirectory(t *testing.T) {
	t.Parallel()
	other := runningFleet(t, newStandIn(t, augustStandIn), "a").controllers[0]
	f := runningFleet(t, newStandIn(t, augustStandIn), "a")
	f.nameStateDir(f.controllers[0], strings.TrimPrefix(other.stateDir, "/"))
	f.refuses("rotate", "billet may have changed a different directory")
	if got := hostsim.Judge(other.stateDir); got.Previous == "" {
		t.Errorf("the other directory holds %+v, so the test did not reach the later check", got)
	}
}
