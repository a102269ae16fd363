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
		"no host showed a certificate (1): unlisted.", "ca-repair.md#repair-the-authority")
	harness.WantsNot(t, report, "changed=1")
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
		"fatal:", "The report above is incomplete. Unknown: a, b, n2.")
}
