package playbooks_test

import (
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// startGuide is the next step after a first adoption.
const startGuide = "controllers.md#4-start-billet"

// installFromDirectory makes adopt install the binary, from a relative path.
func (f *fleet) installFromDirectory() {
	must(f.t, os.Mkdir(filepath.Join(f.ansible.Home, "built"), 0o755))
	must(f.t, os.Symlink(f.variables.Binary,
		filepath.Join(f.ansible.Home, "built", "terraform-provider-billet_linux_"+runtime.GOARCH)))
	f.variables.Binary, f.variables.BinaryDir = filepath.Join(f.t.TempDir(), "installed"), "built"
}

func TestAdopt_FinishesAfterAnInterruptionAtEachChange(t *testing.T) {
	t.Parallel()
	f := newFleet(t, newBillet(t, augustStandIn), "a")
	a := f.controllers[0]
	f.installFromDirectory()
	must(t, os.Remove(a.stateDir))
	untouched := harness.Untouched(t, a.stateDir, f.variables.Binary)
	harness.Wants(t, f.play("adopt", "--check"), "Would adopt", "changed=3")
	untouched()

	changes, output := f.playInterrupted("adopt", func() {})
	wantChanges(t, changes, "a: Copy the binary", "a: Create the state directory for billet's account",
		"a: Adopt the authority")
	harness.WantsNot(t, output, "changed=1")
	harness.WantsNot(t, output, startGuide)
	f.wantAuthority(f.variables.Fingerprint, "")
	f.wantRestarts()
	f.systemd.serve("a")
	f.addNode("linux", "n1")
	harness.WantsNot(t, f.changesNothing("adopt", "--check"), "changed=1")
}

func TestAdopt_ShowsANewPreviousAuthorityOnceEvenIfOKHostsAreHidden(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "active", "empty", "lost-ca")
	f.rotateByHand()
	warning := f.variables.Fingerprint + ", which this host did not hold"
	f.variables.Fingerprint = harness.NewFleet(t).Local(f.controllers[0].stateDir)
	must(t, os.RemoveAll(f.controllers[1].stateDir))
	must(t, os.RemoveAll(filepath.Join(f.controllers[2].stateDir, "ca")))
	f.ansible.Environment = append(f.ansible.Environment, "ANSIBLE_DISPLAY_OK_HOSTS=false")

	// -v would print the warning as a part of the module's result.
	output := f.succeeded(f.ansible.Play(f.arguments("adopt")[1:]...))
	advice, closing, _ := strings.Cut(output, "Show the next step")
	for _, text := range []string{warning, "ca-repair.md#repair-the-authority", "Resolve the warning"} {
		if strings.Count(advice, text) != 2 {
			t.Errorf("want %q once for each host that has adopted:\n%s", text, output)
		}
	}
	harness.Wants(t, closing, "resolve the warning", startGuide)
	output = f.changesNothing("adopt")
	harness.WantsNot(t, output, warning)
	harness.WantsNot(t, output, "changed: ")
}

const lfsPointer = "version https://git-lfs.github.com/spec/v1\noid sha256:4d7a2146\nsize 52428800\n"

func TestAdopt_KeepsTheBinaryIfItsSourceDoesNotRun(t *testing.T) {
	t.Parallel()
	working, err := harness.BuiltProvider()
	must(t, err)
	working = acctest.ProviderBinary(working)
	binary, err := os.ReadFile(working)
	must(t, err)
	sources := map[string]string{
		"pointer": lfsPointer, "empty": "", "truncated": string(binary[:1<<16]),
		"unrelated": "#!/bin/sh\necho billet v0.3.24\n",
	}
	f := newFleet(t, newBillet(t, augustStandIn), slices.Sorted(maps.Keys(sources))...)
	installed, downloads := t.TempDir(), t.TempDir()
	f.variables.Binary = filepath.Join(installed, "{{ inventory_hostname }}")
	f.variables.BinaryDir = filepath.Join(downloads, "{{ inventory_hostname }}")
	var named []string
	for host, content := range sources {
		source := filepath.Join(host, "terraform-provider-billet_linux_"+runtime.GOARCH)
		must(t, os.Mkdir(filepath.Join(downloads, host), 0o755))
		must(t, os.WriteFile(filepath.Join(downloads, source), []byte(content), 0o644))
		must(t, os.Symlink(working, filepath.Join(installed, host)))
		named = append(named, source+" does not run on "+host)
	}
	wantsAll(t, f.refuses("adopt", downloads), named...)
	left, err := filepath.Glob(filepath.Join(installed, "*"))
	if err != nil || len(left) != len(sources) {
		t.Fatalf("the directory holds %v: %v", left, err)
	}
	for _, path := range left {
		if target, err := os.Readlink(path); target != working {
			t.Errorf("%s was replaced: %v", path, err)
		}
	}
}

func TestAdopt_RepairsTheBinaryWithANoexecTemporaryDirectory(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	if output, err := exec.Command("unshare", "--mount", "true").CombinedOutput(); err != nil {
		programs.Missing(t, "root, to mount a directory noexec: %v: %s", err, output)
	}
	temporary := t.TempDir()
	f.ansible.Wrapper = []string{"unshare", "--mount", "sh", "-ec",
		`mount -t tmpfs -o noexec tmpfs "$0"; exec "$@"`, temporary}
	f.ansible.Environment = []string{"ANSIBLE_REMOTE_TEMP=" + temporary}
	f.installFromDirectory()
	must(t, os.WriteFile(f.variables.Binary, []byte(lfsPointer), 0o755))

	untouched := harness.Untouched(t, filepath.Dir(f.variables.Binary))
	f.changesNothing("adopt", "--check")
	untouched()

	harness.Wants(t, f.play("adopt"), "changed=1")
	f.wantAuthority(f.variables.Fingerprint, "")
}

func TestAdopt_RestoresAnAuthorityWhoseFilesWereMovedAside(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	dir := f.controllers[0].stateDir
	f.inventory.host("a").Config.Server = serverConfig{IdentityDir: dir}
	must(t, os.Rename(filepath.Join(dir, "ca"), filepath.Join(dir, "ca.damaged")))
	harness.Wants(t, f.changesNothing("adopt", "--check"), "Would adopt", "changed=1")
	harness.Wants(t, f.play("adopt"), "Restart billet-server", "changed=1")
	f.wantAuthority(f.variables.Fingerprint, "")
}

func TestAdopt_NamesTheNextStepAfterAFirstAdoption(t *testing.T) {
	t.Parallel()
	f := newFleet(t, newBillet(t, augustStandIn), "a")
	output := f.play("adopt")
	harness.Wants(t, output, startGuide)
	harness.WantsNot(t, output, "#with-a-ledger-volume")
}

func TestAdopt_CreatesTheAccountAndUsesAMountedVolume(t *testing.T) {
	t.Parallel()
	f := newFleet(t, newBillet(t, augustStandIn), "a", "b")
	if output, err := exec.Command("unshare", "--mount", "true").CombinedOutput(); err != nil {
		programs.Missing(t, "root, to create an account in a private copy of /etc: %v: %s", err, output)
	}
	root, volume := t.TempDir(), t.TempDir()
	must(t, exec.Command("cp", "-a", "/etc", root).Run())
	f.ansible.Wrapper = []string{"unshare", "--mount", "sh", "-ec",
		`mount --bind "$0/etc" /etc; mount --bind "$1" "$2"; shift 2; exec "$@"`,
		root, volume, f.controllers[0].stateDir}
	// The controllers share one /etc.
	f.ansible.Environment = []string{"ANSIBLE_FORKS=1"}
	fresh := filepath.Join(root, "lib", "billet", "server")
	f.inventory.host("a").LedgerVolume = "vol-12345678"
	f.inventory.host("b").Config.Server.StateDir = fresh
	for _, name := range []string{"a", "b"} {
		f.inventory.host(name).User, f.inventory.host(name).Group = "billet-test", "billet-tests"
	}

	untouched := harness.Untouched(t, volume, filepath.Join(root, "etc", "passwd"), filepath.Join(root, "etc", "group"))
	if output := f.play("adopt", "--check"); strings.Count(output, "Would adopt") != 2 {
		t.Errorf("want a predicted adoption for each host:\n%s", output)
	}
	untouched()

	changes, _ := f.playInterrupted("adopt", func() {})
	wantChanges(t, changes, "a: Create billet's group", "a: Create billet's user",
		"b: Create the state directory's parents", "a: Create the state directory for billet's account",
		"b: Create the state directory for billet's account", "a: Adopt the authority", "b: Adopt the authority")
	for _, dir := range []string{volume, fresh} {
		if got := hostsim.Judge(dir); got.Fingerprint != f.variables.Fingerprint {
			t.Errorf("billet would load %+v from %s", got, dir)
		}
	}
	output, err := exec.Command("unshare", "--mount", "sh", "-ec", `mount --bind "$0/etc" /etc
		getent passwd billet-test; stat -c '%n %U:%G %a' "$1/ca/ca.key" "$2" "${2%/*}"`,
		root, volume, fresh).CombinedOutput()
	must(t, err)
	harness.Wants(t, string(output), ":/var/lib/billet:/usr/sbin/nologin", "ca.key billet-test:billet-tests 600",
		"server billet-test:billet-tests 700", "billet root:root 755")
}

func TestPlaybooks_FailIfNoControllerMatches(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	f.addNode("linux", "n1")
	f.refuses("rotate", "No controller matches", "--limit", "n1")
	f.inventory["servers"] = f.inventory["control_plane"]
	delete(f.inventory, "control_plane")
	f.refuses("retire", "No controller matches")
}

func TestCollection_InstallsFromAGitURLWithoutItsTests(t *testing.T) {
	t.Parallel()
	programs.Require(t, "git")
	repository := t.TempDir()
	output, err := programs.Command(t, "sh", "-ec", `cp -R "$0/ansible" "$1"; cd "$1"; git init -q; git add .
		git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm test`,
		programs.Root(), repository).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, output)
	}
	runner := ansible.NewFrom(t, "git+file://"+repository+"#/ansible/")
	entries, err := os.ReadDir(runner.Collection())
	must(t, err)
	shipped := []string{"FILES.json", "MANIFEST.json", "README.md", "meta", "playbooks", "plugins"}
	for _, entry := range entries {
		if !slices.Contains(shipped, entry.Name()) {
			t.Errorf("the collection holds %s", entry.Name())
		}
	}
	// Without an inventory, only localhost exists.
	result := runner.Play("billetdev.authority.adopt")
	if result.Status == 0 {
		t.Error("the playbook succeeded without an inventory")
	}
	harness.Wants(t, result.Output, "No controller matches")
}
