package playbooks_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// fleet is one deployment: a published authority, the hosts and their inventory.
type fleet struct {
	t         *testing.T
	billet    billet
	systemd   *systemd
	ansible   *ansible.Runner
	inventory inventory
	variables extraVariables
	// controllers starts with the active controller.
	controllers []*controller
	// nodes must connect after every step.
	nodes []*node

	store string
}

// emptyFleet returns controllers whose store holds no authority yet.
func emptyFleet(t *testing.T, b billet, controllers ...string) *fleet {
	t.Helper()
	f := &fleet{t: t, ansible: ansible.New(t), billet: b, inventory: inventory{},
		systemd: &systemd{t: t, units: map[string]*unit{}}, store: filepath.Join(t.TempDir(), "authority.json")}
	mirror, err := harness.BuiltProvider()
	must(t, err)
	f.variables = extraVariables{Deployment: wirecerttest.Deployment, Store: "file=" + f.store,
		Binary: acctest.ProviderBinary(mirror), SettleSeconds: new(0)}
	if len(controllers) > 1 {
		f.variables.ActiveController = controllers[0]
	}
	for _, name := range controllers {
		c := f.billet.addController(name)
		f.controllers = append(f.controllers, c)
		f.inventory.add("control_plane", name, &hostVariables{
			Config: billetConfig{Server: serverConfig{StateDir: c.stateDir}}, BilletConfigFile: c.config,
			User: f.billet.account().User, Group: f.billet.account().Group,
			BilletBinary: f.billet.binary(), Environment: map[string]string{"PATH": f.systemd.add(c)},
		})
	}
	return f
}

// newFleet returns controllers that have not adopted the published authority.
func newFleet(t *testing.T, b billet, controllers ...string) *fleet {
	t.Helper()
	f := emptyFleet(t, b, controllers...)
	minter := &controller{name: "minter", stateDir: t.TempDir()}
	pair, err := wirecerttest.Mint(minter.stateDir, wirecerttest.Options{})
	must(t, err)
	f.hostCommand(minter, "publish")
	f.variables.Fingerprint, err = wirecert.CertificateFingerprint(pair.CertificatePEM)
	must(t, err)
	return f
}

// runningFleet returns a fleet whose first controller serves, and whose other controllers stand by.
func runningFleet(t *testing.T, b billet, controllers ...string) *fleet {
	t.Helper()
	f := newFleet(t, b, controllers...)
	f.adoptAndStart()
	return f
}

func (f *fleet) adoptAndStart() {
	f.t.Helper()
	for _, c := range f.controllers {
		f.hostCommand(c, "adopt")
	}
	f.systemd.serve(f.controllers[0].name)
	for _, c := range f.controllers[1:] {
		f.systemd.start(c.name)
	}
}

func (f *fleet) addNode(groupName, name string) *node {
	n := f.controllers[0].issue(name)
	f.nodes = append(f.nodes, n)
	f.inventory.add(groupName, name, &hostVariables{
		Config: billetConfig{Node: nodeConfig{TLS: nodeTLS{n.certificate, n.trustBundle}}}, BilletConfigFile: n.config,
	})
	return n
}

// addColocatedNode adds a node to the controller's own billet.yaml, and not to the inventory.
func (f *fleet) addColocatedNode(c *controller) *node {
	n := c.issue("colocated")
	f.nodes = append(f.nodes, n)
	serverSection, serverErr := os.ReadFile(c.config)
	nodeSection, nodeErr := os.ReadFile(n.config)
	must(f.t, errors.Join(serverErr, nodeErr, os.WriteFile(c.config, append(serverSection, nodeSection...), 0o644)))
	return n
}

func (f *fleet) hostCommand(c *controller, arguments ...string) {
	f.t.Helper()
	output, err := exec.Command(f.variables.Binary, append(arguments, "--deployment", f.variables.Deployment,
		"--state-dir", c.stateDir, "--store", f.variables.Store)...).CombinedOutput()
	if err != nil {
		f.t.Fatalf("%v on %s: %v\n%s", arguments, c.name, err, output)
	}
}

// revocationAdvice is what retire prints for an admitted node whose machine is gone.
func (f *fleet) revocationAdvice() string {
	return "revoke its node on " + f.controllers[0].name + ". Then clear"
}

// rotateByHand performs the steps of a manual rotation, as far as the controller restart.
func (f *fleet) rotateByHand() {
	f.t.Helper()
	f.controllers[0].ca("rotate")
	f.hostCommand(f.controllers[0], "publish")
	for _, c := range f.controllers[1:] {
		f.hostCommand(c, "adopt", "--allow-replacing-local", f.variables.Fingerprint)
	}
	f.systemd.serve(f.controllers[0].name)
}

// mintUnrelated gives the controller an authority of its own, as billet would on an early start.
func (f *fleet) mintUnrelated(c *controller) {
	f.t.Helper()
	_, err := wirecerttest.Mint(c.stateDir, wirecerttest.Options{})
	must(f.t, err)
	must(f.t, exec.Command("chown", "-R", f.billet.account().User, c.stateDir).Run())
}

// makeUnreachable replaces the host's connection by an ssh that fails without dialling.
func (f *fleet) makeUnreachable(name string) (restore func()) {
	host := f.inventory.host(name)
	host.Connection, host.SSHExecutable = "ssh", filepath.Join(f.t.TempDir(), "ssh")
	script := "#!/bin/sh\n: >\"$0.ran\"\necho 'No route to host' >&2\nexit 255\n"
	must(f.t, os.WriteFile(host.SSHExecutable, []byte(script), 0o755))
	return func() { host.Connection = "local" }
}

// wasDialled reports whether Ansible has tried to connect to a host after makeUnreachable.
func (f *fleet) wasDialled(name string) bool {
	_, err := os.Stat(f.inventory.host(name).SSHExecutable + ".ran")
	return err == nil
}

func (f *fleet) arguments(playbook string, more ...string) []string {
	return append([]string{"-v", "-i", ansible.WriteJSON(f.ansible, "inventory.json", f.inventory),
		"-e", "@" + ansible.WriteJSON(f.ansible, "authority.json", f.variables),
		"billetdev.authority." + playbook}, more...)
}

// play runs a playbook that must succeed, and returns its output.
func (f *fleet) play(playbook string, more ...string) string {
	f.t.Helper()
	return f.succeeded(f.ansible.Play(f.arguments(playbook, more...)...))
}

func (f *fleet) succeeded(result ansible.Result) string {
	f.t.Helper()
	if result.Status != 0 {
		f.t.Fatalf("ansible-playbook exited with status %d:\n%s", result.Status, result.Output)
	}
	f.wantNoKeyIn(result.Output)
	f.wantNodesConnect()
	return result.Output
}

// playInterrupted kills and repeats a playbook until it finishes, and returns the changes after
// which it was killed. check runs after each kill.
func (f *fleet) playInterrupted(playbook string, check func()) (changes []string, output string) {
	f.t.Helper()
	result := f.ansible.PlayInterrupted(func(change string) {
		changes = append(changes, change)
		f.wantNodesConnect()
		check()
	}, f.arguments(playbook)...)
	return changes, f.succeeded(result)
}

// changesNothing runs a playbook that must succeed without a change, and returns its output.
func (f *fleet) changesNothing(playbook string, more ...string) string {
	f.t.Helper()
	defer f.untouched()()
	return f.play(playbook, more...)
}

// refuses runs a playbook that must fail without a change, and returns its output.
func (f *fleet) refuses(playbook, reason string, more ...string) string {
	f.t.Helper()
	defer f.untouched()()
	return f.fails(playbook, reason, more...)
}

// fails runs a playbook that must fail, and returns its output.
func (f *fleet) fails(playbook, reason string, more ...string) string {
	f.t.Helper()
	result := f.ansible.Play(f.arguments(playbook, more...)...)
	_, failure, _ := strings.Cut(result.Output, "\nfatal: ")
	if result.Status == 0 || !strings.Contains(failure, reason) {
		f.t.Errorf("%s %v exited with status %d, want a failure with %q:\n%s",
			playbook, more, result.Status, reason, result.Output)
	}
	f.wantNoKeyIn(result.Output)
	return result.Output
}

// authorityPaths returns the paths to compare before and after a run. It omits the database,
// because a running server writes to the database.
func (f *fleet) authorityPaths() []string {
	paths := []string{f.store}
	for _, c := range f.controllers {
		for _, name := range []string{"ca", "deployment-id", "authority-overlap"} {
			paths = append(paths, filepath.Join(c.stateDir, name))
		}
	}
	return paths
}

func (f *fleet) untouched() func() {
	filesUntouched := harness.Untouched(f.t, f.authorityPaths()...)
	return func() {
		f.t.Helper()
		filesUntouched()
		f.wantRestarts()
	}
}

func (f *fleet) wantNodesConnect() {
	f.t.Helper()
	for _, n := range f.nodes {
		if err := n.connect(); err != nil {
			f.t.Errorf("node %s is cut off: %v", n.name, err)
		}
	}
}

func (f *fleet) wantNoKeyIn(output string) {
	f.t.Helper()
	log := f.t.TempDir()
	must(f.t, os.WriteFile(filepath.Join(log, "ansible.log"), []byte(output), 0o600))
	for _, c := range f.controllers {
		if _, err := os.Stat(filepath.Join(c.stateDir, "ca", "ca.key")); !errors.Is(err, os.ErrNotExist) {
			_, err := acctest.Leaks(log, harness.KeyOf(f.t, c.stateDir))
			must(f.t, err)
		}
	}
}

// wantAuthority checks every controller, and that the store agrees with each controller.
func (f *fleet) wantAuthority(current, previous string) {
	f.t.Helper()
	for _, c := range f.controllers {
		if got := hostsim.Judge(c.stateDir); got.Fingerprint != current || got.Previous != previous {
			f.t.Errorf("%s holds %+v, want %s with previous %q", c.name, got, current, previous)
		}
		f.hostCommand(c, "status")
	}
}

// wantRestarts checks the order of the restarts since the last call. An interruption may repeat a
// restart.
func (f *fleet) wantRestarts(want ...string) {
	f.t.Helper()
	if got := slices.Compact(f.systemd.takeRestarts()); !slices.Equal(got, want) {
		f.t.Errorf("restarted %v, want %v", got, want)
	}
}

// wantChanges checks the reported changes. It ignores their order, because the hosts of one task
// report in any order.
func wantChanges(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		t.Errorf("interrupted after:\n%s\nwant:\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

// wantsAll checks that the output contains every part. It ignores their order, because the hosts of
// one task report in any order.
func wantsAll(t *testing.T, output string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		harness.Wants(t, output, part)
	}
}
