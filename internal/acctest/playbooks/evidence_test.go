package playbooks_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// serverTemplate stands for the billet.yaml that billet's package installs on every host.
const serverTemplate = "server:\n  listen: 127.0.0.1:7717\n"

// verdict is how the report names a host and the files that were read on the host.
func verdict(host string, paths ...string) string {
	return host + " (" + strings.Join(paths, ", ") + ")"
}

func (n *node) verdict() string { return verdict(n.name, n.config, n.certificate) }

func TestRetire_PrefersTheRunningNodeAndTheNamedFileToThePackagedFile(t *testing.T) {
	t.Parallel()
	withTemplate := ansible.PythonWithPackagedConfig(t, []byte(serverTemplate))
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	issue := f.controllers[0].issue
	lazy, moved, idle := issue("lazy"), issue("moved"), issue("idle")
	former, err := os.ReadFile(issue("former").config)
	must(t, err)
	withLeftover := ansible.PythonWithPackagedConfig(t, former)
	f.inventory.add("linux", "lazy", &hostVariables{Python: withTemplate, BilletBinary: lazy.program})
	for _, n := range []*node{moved, idle} {
		f.inventory.add("linux", n.name,
			&hostVariables{Python: withLeftover, BilletBinary: n.program, BilletConfigFile: n.config})
	}
	// This host shows that the playbook can see the file that the other hosts have left behind.
	f.inventory.add("linux", "former", &hostVariables{Python: withLeftover})
	f.rotateByHand()
	moved.renew()
	idle.renew()
	lazy.start()
	moved.start()

	wantsAll(t, f.refuses("retire", "The retirement would disconnect"),
		"has not renewed (2): former (/etc/billet/billet.yaml, ", lazy.verdict()+". Wait",
		"ready (2): "+idle.verdict()+", "+moved.verdict()+".", "not a node (1): "+verdict("a", f.controllers[0].config))
}

func TestRetire_AccountsForEveryNodeThatAHostOrAControllerShows(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	renewed, lazy, rekeyed := f.addNode("gpu", "renewed"), f.addNode("gpu", "lazy"), f.addNode("linux", "rekeyed")
	f.addNode("gpu", "away")
	f.makeUnreachable("away")
	f.inventory.add("databases", "unrelated", &hostVariables{})
	f.makeUnreachable("unrelated")
	f.controllers[0].issue("by-hand")
	// Only the process shows that this host is a node.
	hidden, template := f.controllers[0].issue("hidden"), filepath.Join(t.TempDir(), "billet.yaml")
	must(t, os.WriteFile(template, []byte(serverTemplate), 0o644))
	f.inventory.add("linux", "hidden", &hostVariables{BilletBinary: hidden.program, BilletConfigFile: template})
	oldKey, err := os.ReadFile(rekeyed.key)
	must(t, err)
	f.rotateByHand()
	renewed.renew()
	rekeyed.renew()
	must(t, os.WriteFile(rekeyed.key, oldKey, 0o600))
	hidden.start()
	f.nodes = []*node{renewed}

	output := f.refuses("retire", "The retirement would disconnect", "--limit", "!away")
	wantsAll(t, output, "has not renewed (2): "+hidden.verdict()+", "+lazy.verdict()+".",
		"does not match its certificate (1): rekeyed ("+rekeyed.key+" is not the certificate's private key",
		"was not checked (1): away. Remove --limit", "ready (1): "+renewed.verdict()+".",
		"no host showed a certificate (2): away, by-hand.")
	harness.WantsNot(t, output, "could not be read")
	harness.WantsNot(t, output, strings.Split(string(oldKey), "\n")[1])

	// Neither an admitted node outside the inventory nor an unreadable list stops the run.
	f.variables.Abandoned = []string{"away", "hidden", "lazy", "rekeyed"}
	f.inventory.host("b").BilletBinary = "false"
	wantsAll(t, f.changesNothing("retire", "--check"), "Would retire", "given up (4): away, hidden, lazy, rekeyed.",
		"no host showed a certificate (5): away, by-hand, ", "could not be read (b: billet exited with status 1)")
	for _, name := range []string{"away", "unrelated"} {
		if f.wasDialled(name) {
			t.Errorf("the playbook connected to %s", name)
		}
	}

	f.addSecondName("a", "twin")
	f.refuses("retire", "The controllers a and twin are the same machine and state directory")
}
