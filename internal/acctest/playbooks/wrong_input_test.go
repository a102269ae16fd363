package playbooks_test

import (
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// A host that adopt refuses does not stop the other hosts, so one run shows every refusal.
func TestAdopt_NamesEachHostsWrongInputAndOffersNoOverwrite(t *testing.T) {
	t.Parallel()
	// The two deployments share an ID, so only the fingerprints tell them apart.
	staging := runningFleet(t, newStandIn(t, augustStandIn), "a")
	defer staging.untouched()()
	hosts := map[string]struct {
		variable, value string
		refusal         []string
	}{
		"undefined":  {"billet_ledger_volume_id", "{{ outputs.volume }}", []string{"billet_ledger_volume_id cannot be computed"}},
		"unmounted":  {"billet_ledger_volume_id", "vol-12345678", []string{"is not mounted", `controllers.md#with-a-ledger-volume"`}},
		"binary":     {"authority_binary", "/nowhere", []string{"/nowhere does not exist on binary"}},
		"source":     {"authority_binary_dir", ".", []string{"_linux_" + runtime.GOARCH + " does not exist"}},
		"deployment": {"authority_deployment", strings.Repeat("f", 32), []string{"authority_deployment"}},
		"store":      {"authority_store", staging.variables.Store, []string{"authority_store"}},
		"fingerprint": {"authority_fingerprint", staging.variables.Fingerprint, []string{
			"authority_fingerprint is " + staging.variables.Fingerprint, "terraform output -json ansible_vars >authority.json",
			"edit authority.json instead"}},
		// adopt sees a wrong inventory in the same way.
		"directory": {"authority_dir", staging.controllers[0].stateDir, []string{"hold different authorities", "authority_dir"}},
		"damaged":   {refusal: []string{"run the command restore", "ca-repair.md#repair-the-authority"}},
	}
	f := runningFleet(t, newStandIn(t, augustStandIn), slices.Sorted(maps.Keys(hosts))...)
	must(t, os.Truncate(wirecert.Path(f.inventory.host("damaged").Config.Server.StateDir, wirecert.CertificateName), 0))
	// With -e, the right values would outrank each host's wrong value.
	ansible.WriteJSON(f.ansible, "group_vars/all.json", f.variables)
	f.variables = extraVariables{}
	for name, host := range hosts {
		if host.variable != "" {
			ansible.WriteJSON(f.ansible, filepath.Join("host_vars", name+".json"), map[string]string{host.variable: host.value})
		}
	}

	for _, flags := range [][]string{nil, {"--check"}} {
		output := f.refuses("adopt", "FAILED!", flags...)
		harness.WantsNot(t, output, "allow-replacing-published")
		harness.WantsNot(t, output, "-extra-vars") // Ansible would escape the quotes of that flag's value
		for name, host := range hosts {
			_, refusal, _ := strings.Cut(output, "\nfatal: ["+name+"]")
			refusal, _, _ = strings.Cut(refusal, "\n")
			wantsAll(t, refusal, host.refusal...)
			// staging's host looks like a restored controller, and an adoption keeps the old files.
			if name != "directory" {
				harness.WantsNot(t, refusal, "allow-replacing-local")
			}
		}
	}
}
