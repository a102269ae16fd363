package playbooks_test

import (
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// shownReport returns what status prints without -v.
func shownReport(output string) string {
	_, report, _ := strings.Cut(output, "TASK [Show the deployment]")
	return report
}

func TestStatus_ShowsTheControllersAndTheSignersOfAnOverlap(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	renewed := f.addNode("linux", "n1")
	f.addNode("macos", "n2")
	f.controllers[0].issue("unlisted")
	f.rotateByHand()
	renewed.renew()
	overlap := hostsim.Judge(f.controllers[0].stateDir)

	report := shownReport(f.changesNothing("status", "--check"))
	harness.Wants(t, report, "Controller a, exit status 0:", "Outcome: agree", "rotating from "+overlap.Previous,
		"Controller b, exit status 0:", "Outcome: agree", "authority_fingerprint: "+overlap.Previous,
		"Signed by "+overlap.Fingerprint+" (1): n1.", "Signed by "+overlap.Previous+" (1): n2.",
		"Checked the files of 2 nodes against a, b,",
		"no host showed a certificate (1): unlisted.", "ca-repair.md#repair-the-authority")
	harness.WantsNot(t, report, "changed=1")
	harness.WantsNot(t, report, "Cannot connect")
}

func TestStatus_NamesACutOffNodeWithoutTheStoreAndSucceeds(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	f.addNode("linux", "n1")
	f.rotateByHand()
	f.controllers[0].ca("retire", "--force")
	f.inventory.host("b").Config.Server.StateDir = t.TempDir()
	// Without a region, the command fails before it reads the host or sends a request.
	f.variables.Store = "secrets_manager=authority"

	harness.Wants(t, shownReport(f.changesNothing("status")), "Controller a, exit status 1:", "AWS configuration",
		"Cannot connect to a after billet's next start, because the controller lacks the node's signer (1): n1.",
		"No node was checked against b, because the controller holds no authority.")
}

// Ansible drops the controller whose variables are refused, so the unreachable controller is the first
// host of every task that runs once.
func TestStatus_ReportsAllThatItCanSeeAndThenFails(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b", "c")
	f.addNode("linux", "n1")
	f.addNode("linux", "n2")
	f.writeFile("host_vars/a.yml", `authority_region: "{{ outputs.region }}"`)
	f.makeUnreachable("b")
	f.makeUnreachable("n2")
	must(t, os.Truncate(wirecert.Path(f.controllers[2].stateDir, wirecert.CertificateName), 0))
	must(t, os.Remove(f.store))
	signer := f.variables.Fingerprint
	f.variables.Fingerprint = ""

	report := shownReport(f.refuses("status", "authority_region cannot be computed"))
	harness.Wants(t, report, "Controller c, exit status 1:", "ca.crt", "Signed by "+signer+" (1): n1.",
		"Unknown: a failed", "Unknown: b is unreachable (", "Unknown: n2 is unreachable (",
		"No node was checked against c, because the controller's files are damaged",
		"fatal:", "The report above is incomplete. Unknown: a, b, n2.")
}
