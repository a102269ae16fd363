package playbooks_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// vault is a file that ansible-vault has encrypted. No test passes its password.
const vault = `$ANSIBLE_VAULT;1.1;AES256
62346465373238313361363732386262303963613862386337363761663866633936636237633530
3433386334633436653864393536656235363333623561300a373365306538616466343562303166
62373030383461376436313962326465323930393461373166303136613136323965643263613563
3966393430646265650a616139303966336563663336653039393831396465373332376136323163
3130
`

// addGroupWithVariables adds a group of one host, with a file in group_vars.
func (f *fleet) addGroupWithVariables(groupName, host, content string) {
	f.t.Helper()
	f.inventory.add(groupName, host, &hostVariables{})
	f.writeFile("group_vars/"+groupName+"/vault.yml", content)
}

// writeFile writes a file below the inventory's directory, and returns the file's path.
func (f *fleet) writeFile(name, content string) string {
	f.t.Helper()
	path := filepath.Join(f.ansible.Home, name)
	must(f.t, errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(content), 0o644)))
	return path
}

func TestPlaybooks_PassOverUnrelatedHosts(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	n := f.addNode("gpu", "n1")
	// The inventory is sorted by group, so these groups come before and after billet's groups.
	f.addGroupWithVariables("archive", "db1", vault)
	f.addGroupWithVariables("broken", "db2", "password: [hunter2\n")
	f.addGroupWithVariables("workstation", "localhost", vault)
	f.inventory.add("web", "web1", &hostVariables{})
	// Unless its entry is cleared, a machine that is gone could be any of these hosts.
	f.controllers[0].issue("gone")
	f.controllers[0].deny("gone")

	f.changesNothing("adopt", "--check")
	f.play("rotate", "--limit", "!localhost")
	f.wantRestarts("a")
	n.renew()

	restore := f.makeUnreachable("n1")
	f.refuses("retire", "is unreachable (1): n1", "--check")
	restore()

	output := f.play("retire")
	f.wantRestarts("a")
	wantsAll(t, output, "1 of 1 nodes are ready.", "cannot be loaded (3): db1, db2, localhost.", "was retired")
	if got := strings.Count(output, "[WARNING]: These hosts"); got != 1 {
		t.Errorf("%d warnings, want 1:\n%s", got, output)
	}
	harness.WantsNot(t, output, "web1")
	harness.WantsNot(t, output, "hunter2")
}

func TestRetire_InspectsHostsWhoseNamesLookLikePatterns(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	n := f.addNode("linux", "n1")
	for _, name := range []string{"Build Node 1", "fd00::1", "a,b", "x:y", "!n1", "~t", "007", "节点"} {
		f.inventory.add("linux", name, f.inventory.host("n1"))
	}
	// The run ends if a name also selects this group.
	f.addGroupWithVariables("db", "db1", vault)
	f.rotateByHand()
	n.renew()
	harness.Wants(t, f.changesNothing("retire", "--check"), "9 of 9 nodes are ready.")
}

func TestRetire_StopsIfANodesVariablesCannotBeLoaded(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	f.addGroupWithVariables("linux", "n1", vault)
	f.rotateByHand()
	defer f.untouched()()
	result := f.ansible.Play(f.arguments("retire", "-e", "authority_no_nodes=true")...)
	if result.Status == 0 {
		t.Errorf("the playbook succeeded:\n%s", result.Output)
	}
	harness.Wants(t, result.Output, "Attempting to decrypt")
}
