package playbooks_test

import (
	"bufio"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// serverTemplate stands for the billet.yaml that billet's package installs on every host.
const serverTemplate = "server:\n  listen: 127.0.0.1:7717\n"

const packagedConfig = "/etc/billet/billet.yaml"

// verdict is how the report names a host and the files that were read on the host.
func verdict(host string, paths ...string) string {
	return host + " (" + strings.Join(paths, ", ") + ")"
}

func (n *node) verdict() string { return verdict(n.name, n.config, n.certificate) }

func TestRetire_TrustsARunningNodeAndNoSingleFileOfAStoppedNode(t *testing.T) {
	t.Parallel()
	withTemplate := ansible.PythonWithPackagedConfig(t, []byte(serverTemplate))
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	issue := f.controllers[0].issue
	lazy, moved, idle := issue("lazy"), issue("moved"), issue("idle")
	stale := issue("former")
	former, err := os.ReadFile(stale.config)
	must(t, err)
	withLeftover := ansible.PythonWithPackagedConfig(t, former)
	f.inventory.add("linux", "lazy", &hostVariables{Python: withTemplate, BilletBinary: lazy.program})
	f.inventory.add("linux", "moved",
		&hostVariables{Python: withLeftover, BilletBinary: moved.program, BilletConfigFile: moved.config})
	f.inventory.add("linux", "idle", &hostVariables{
		Python: pythonWithDisabledUnit(t, withLeftover, packagedConfig), BilletConfigFile: idle.config})
	variable := issue("variable")
	withLoopback := ansible.PythonWithPackagedConfig(t, []byte("node:\n  server_addr: 127.0.0.1:7717\n"))
	f.inventory.add("linux", "variable", &hostVariables{Python: pythonWithDisabledUnit(t, withLoopback, "${CONFIG}"),
		Config: billetConfig{Node: nodeConfig{TLS: nodeTLS{variable.certificate, variable.trustBundle}}}})
	// This host shows that the playbook can see the file that the other hosts have left behind.
	f.inventory.add("linux", "former", &hostVariables{Python: withLeftover})
	f.rotateByHand()
	moved.renew()
	idle.renew()
	lazy.start()
	moved.start()

	wantsAll(t, f.refuses("retire", "The retirement would disconnect"),
		"has not renewed (2): former (/etc/billet/billet.yaml, ", lazy.verdict()+". Wait for the renewal on lazy,",
		"No running node uses the certificate on former,",
		"its files disagree (2): idle ("+verdict("has not renewed", packagedConfig, stale.certificate)+"; "+
			verdict("ready", idle.config, idle.certificate)+"), variable (",
		"ready (needs no certificate; "+packagedConfig+"); "+verdict("has not renewed", variable.certificate)+
			"). Start the node, or delete the stale file.",
		"ready (1): "+moved.verdict()+".", "not a node (1): "+verdict("a", f.controllers[0].config))
}

// startWithMounts runs a stand-in for the node n that sees the files of other in place of its own
// certificate, key and bundle, as it would under BindPaths=.
func startWithMounts(t *testing.T, n, other *node) {
	t.Helper()
	if output, err := exec.Command("unshare", "--mount", "true").CombinedOutput(); err != nil {
		programs.Missing(t, "root, to give a node its own mounts: %v: %s", err, output)
	}
	// billet starts only under the name in the certificate that it sees.
	config, err := os.ReadFile(n.config)
	must(t, err)
	renamed := strings.Replace(string(config), `name: "`+n.name+`"`, `name: "`+other.name+`"`, 1)
	must(t, os.WriteFile(n.config, []byte(renamed), 0o644))
	// The shell takes its first argument, "node", for a script. That script waits for the end of the test.
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "node"), []byte("echo started; cat\n"), 0o644))
	process := exec.Command("unshare", "--mount", "bash", "-ec",
		`mount --bind "$2" "$3"; mount --bind "$4" "$5"; mount --bind "$6" "$7"; exec -a "$0" sh node --config "$1"`,
		n.program, n.config, other.certificate, n.certificate, other.key, n.key, other.trustBundle, n.trustBundle)
	process.Dir = dir
	input, inputErr := process.StdinPipe()
	output, outputErr := process.StdoutPipe()
	must(t, errors.Join(inputErr, outputErr, process.Start()))
	t.Cleanup(func() { must(t, errors.Join(input.Close(), process.Wait())) })
	_, err = bufio.NewReader(output).ReadString('\n')
	must(t, err)
}

func TestRetire_ReadsARunningNodesFilesThroughItsMounts(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	issue := f.controllers[0].issue
	healthy, masked, renewed, lazy := issue("healthy"), issue("masked"), issue("renewed"), issue("lazy")
	for _, n := range []*node{healthy, masked} {
		f.inventory.add("linux", n.name, &hostVariables{BilletBinary: n.program, BilletConfigFile: n.config})
	}
	f.rotateByHand()
	masked.renew()
	renewed.renew()
	startWithMounts(t, healthy, renewed)
	startWithMounts(t, masked, lazy)

	wantsAll(t, f.refuses("retire", "The retirement would disconnect"),
		"has not renewed (1): masked ("+masked.config+", /proc/", "ready (1): healthy ("+healthy.config+", /proc/")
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
	wantsAll(t, f.changesNothing("retire", "--check"), "Would retire", "changed=1", "given up (4): away, hidden, lazy, rekeyed.",
		"no host showed a certificate (5): away, by-hand, ", "could not be read (b: billet exited with status 1)")
	for _, name := range []string{"away", "unrelated"} {
		if f.wasDialled(name) {
			t.Errorf("the playbook connected to %s", name)
		}
	}
}
