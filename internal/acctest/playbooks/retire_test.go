package playbooks_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

func TestRetire_FinishesAfterAnInterruptionAtEachChange(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	n := f.addNode("linux", "n1")
	f.rotateByHand()
	n.renew()
	// authority_fingerprint stays the old fingerprint, which no host records after the retirement.
	rotated := hostsim.Judge(f.controllers[0].stateDir).Fingerprint

	changes, output := f.playInterrupted("retire", func() {})
	wantChanges(t, changes, "a: Record the overlap", "b: Record the overlap",
		"a: Run billet ca retire", "b: Run billet ca retire", "a: Publish the retirement",
		"b: Restart the standby", "b: Record that the server has dropped the old authority",
		"a: Restart the active controller", "a: Record that the server has dropped the old authority")
	harness.Wants(t, output, "There is nothing to retire")
	f.wantAuthority(rotated, "")
	f.wantRestarts("b", "a")
	f.systemd.serve("b")
	f.wantNodesConnect()
}

func TestRetire_FailsIfTheStoreCannotKeepACopyAndFinishesWhenRepeated(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, laterStandIn), "a")
	n := f.addNode("linux", "n1")
	f.rotateByHand()
	n.renew()
	f.variables.Fingerprint = hostsim.Judge(f.controllers[0].stateDir).Fingerprint
	overlap, err := os.ReadFile(f.store)
	must(t, err)

	// The limit leaves room for a document with one authority, but not for the copy, which has two.
	const blockSize = 512
	binary := f.variables.Binary
	f.variables.Binary = filepath.Join(t.TempDir(), "limited")
	must(t, os.WriteFile(f.variables.Binary, fmt.Appendf(nil, "#!/bin/sh\nulimit -f %d\nexec %s \"$@\"\n",
		(len(overlap)-1)/blockSize, paste.Quote(binary)), 0o755))
	storeUntouched := harness.Untouched(t, f.store)
	f.fails("retire", "keep a copy of the published authority")
	storeUntouched()
	f.wantRestarts()
	f.wantNodesConnect()

	f.variables.Binary = binary
	output := f.play("retire")
	f.wantAuthority(f.variables.Fingerprint, "")
	f.wantRestarts("a")
	copies, err := filepath.Glob(f.store + ".*-*")
	if err != nil || len(copies) != 1 {
		t.Fatalf("the files beside the store are %v, want one copy: %v", copies, err)
	}
	harness.Wants(t, output, "old document as "+copies[0]+",", "once every node has reconnected")
	if kept, err := os.ReadFile(copies[0]); err != nil || !bytes.Equal(kept, overlap) {
		t.Errorf("the copy is not the document of the overlap: %v", err)
	}
}

// This test also shows that the playbooks and Terraform accept each other's work.
func TestRetire_RefusesUntilEveryNodeIsRenewedOrListedAsAbandoned(t *testing.T) {
	t.Parallel()
	f := emptyFleet(t, newBillet(t, augustStandIn), "a")
	terraform := harness.NewSession(t, `
resource "billet_wire_authority" "this" {
  deployment = "`+f.variables.Deployment+`"
  store      = { file = { path = "`+f.store+`" } }
}
output "fingerprint" { value = billet_wire_authority.this.fingerprint }`, harness.StartedByTerraform)
	applyAndExport := func() {
		terraform.Apply(0)
		f.variables.Fingerprint = terraform.Run(0, "output", "-raw", "fingerprint")
	}
	applyAndExport()
	f.adoptAndStart()
	f.inventory["controllers"] = f.inventory["control_plane"]
	delete(f.inventory, "control_plane")
	renewed, lazy, away := f.addNode("linux", "n10"), f.addNode("macos", "n1"), f.addNode("linux", "away")
	// Only the hosts' own files show that these are nodes.
	colocated := f.addColocatedNode(f.controllers[0])
	f.inventory.host("n1").Config = billetConfig{Server: serverConfig{StateDir: "/srv"}}
	// This node's certificate paths point at the CA's private key by mistake. The playbook must not
	// send that key through Ansible.
	key := filepath.Join(f.controllers[0].stateDir, "ca", "ca.key")
	f.inventory.add("linux", "mistyped", &hostVariables{
		Config: billetConfig{Node: nodeConfig{TLS: nodeTLS{key, key}}},
	})
	f.addNode("linux", "no-sudo")

	f.play("rotate")
	f.wantRestarts("a")
	applyAndExport()
	renewed.renew()
	away.renew()
	f.breakSudo("no-sudo")
	restore := f.makeUnreachable("away")
	wantsAll(t, f.refuses("retire", "The retirement would disconnect"), "1 of 6 nodes",
		"has not renewed (2): "+verdict("a", f.controllers[0].config, colocated.certificate)+", "+lazy.verdict()+
			". No running node uses the certificate on a, n1,",
		"is unreachable (1): away (", "cannot be read (1): mistyped",
		"failed (1): no-sudo (", "sudo: account has expired). Correct")
	restore()

	colocated.renew()
	f.nodes = []*node{renewed, away, colocated}
	report, closing, _ := strings.Cut(f.play("retire", "-e", "authority_abandoned_nodes=mistyped,no-sudo,n1"),
		"TASK [Show the next steps]")
	const unseen = "billet has admitted nodes for which no host showed a certificate (2): n1, no-sudo."
	wantsAll(t, report, "3 of 3 nodes are ready. "+unseen, f.revocationAdvice())
	wantsAll(t, closing, "terraform apply", unseen, "is now cut off", f.revocationAdvice())
	f.wantAuthority(f.variables.Fingerprint, "")
	f.wantRestarts("a")
	if lazy.connect() == nil {
		t.Error("the server still accepts the retired authority")
	}
	terraform.Apply(0)
	terraform.Plan(harness.Empty)
}

func (f *fleet) breakSudo(name string) {
	host := f.inventory.host(name)
	host.Become, host.BecomeCommand = true, filepath.Join(f.t.TempDir(), "sudo")
	must(f.t, os.WriteFile(host.BecomeCommand, []byte("#!/bin/sh\necho 'sudo: account has expired' >&2\nexit 1\n"), 0o755))
	// Otherwise Ansible does not run sudo for root.
	f.ansible.Environment = append(f.ansible.Environment, "ANSIBLE_BECOME_ALLOW_SAME_USER=true")
}

// The test always uses the stand-in, because billet v0.3.24 rejects server.pool.
func TestRetire_CanBeImportedByAUsersPlaybook(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newStandIn(t, laterStandIn), "a")
	a := f.controllers[0]
	f.rotateByHand()
	config, err := os.ReadFile(a.config)
	must(t, errors.Join(err, os.WriteFile(a.config, append(config, "  pool: {}\n"...), 0o644)))
	f.addNode("linux", "away")
	f.makeUnreachable("away")
	playImporting := func(playbook string) ansible.Result {
		must(t, os.WriteFile(filepath.Join(f.ansible.Home, "site.yml"), []byte(playbook), 0o644))
		arguments := f.arguments("retire")
		arguments[len(arguments)-1] = "site.yml"
		return f.ansible.Play(arguments...)
	}

	untouched := f.untouched()
	refused := playImporting(`
- {hosts: all, gather_facts: false, tasks: [ping: ]}
- import_playbook: billetdev.authority.retire`)
	untouched()
	wantsAll(t, refused.Output, "unreachable in an earlier play (1): away", "server.pool is set on a")

	delete(f.inventory, "linux")
	f.succeeded(playImporting(`
- import_playbook: billetdev.authority.retire
  vars: {authority_active_controller: a, authority_no_nodes: true, authority_pool_ready: true}`))
	f.wantRestarts("a")
	f.wantAuthority(hostsim.Judge(a.stateDir).Fingerprint, "")
}
