package playbooks_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const computedConfig = `billet_config: "{{ role_config }}"` + "\n"

func TestPartialView_AdmittedNodeThatCannotBeAskedIsRefused(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t, "r1")
	f.inventory.host("r1").BilletConfigFile = f.nodes[1].config
	f.writeFile("host_vars/r1.yml",
		computedConfig+`ansible_become_password: !vault "`+strings.ReplaceAll(becomeVault, "\n", `\n`)+`"`)
	output := f.refuses("retire", "may be nodes, but could not be inspected (1): r1. billet has admitted")
	harness.Wants(t, output, "failed (1): r1")
	f.wantNodesConnect()

	f.nodes[1].renew()
	wantsAll(t, f.play("retire", "--vault-password-file="+f.writeFile("password", "runners")),
		"2 of 2 nodes are ready.", "was retired")
}

func TestPartialView_ConfigThatEveryHostInheritsSuggestsNoNode(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t)
	f.writeFile("group_vars/all.yml", computedConfig)
	f.addGroupWithVariables("databases", "db1", vault)
	f.addGroupWithVariables("databases", "db2", vault)
	harness.Wants(t, f.changesNothing("retire", "--check"), "cannot be loaded (2): db1, db2.")
}

func TestPartialView_ListOfALostLedgerVouchesForNoHost(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t, "r1")
	*f.inventory.host("r1") = hostVariables{Connection: "local", BilletConfigFile: f.nodes[1].config}
	f.writeFile("group_vars/all.yml", computedConfig)
	f.writeFile("group_vars/runners/vault.yml", becomeVault)
	f.controllers[0].loseLedger()
	f.systemd.serve("a")

	f.refuses("retire", mayBeNodes+"(1): r1. billet's list of admitted nodes lacks nodes that retire inspected (1): n1.")
	f.wantNodesConnect()
	password := "--vault-password-file=" + f.writeFile("password", "runners")
	f.refuses("retire", "has not renewed (1): r1", password)
	f.nodes[1].renew()
	wantsAll(t, f.play("retire", password), "2 of 2 nodes are ready.", "was retired")
}

// shellWords returns the words that a shell makes of a guide's text.
func shellWords(t *testing.T, text string) []string {
	t.Helper()
	output, err := programs.Command(t, "sh", "-c", `printf '%s\n' `+text).Output()
	must(t, err)
	return strings.Split(strings.TrimSpace(string(output)), "\n")
}

func TestPartialView_PrintedFlagGivesUpAGroupWhereverElseTheVariableIsSet(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t)
	f.addGroupWithVariables("databases", "db1", vault)
	f.addGroupWithVariables("databases", "db2", vault)
	f.inventory.add("linux", "away", &hostVariables{})
	f.makeUnreachable("away")
	f.writeFile("group_vars/control_plane/vars.yml", "authority_abandoned_nodes: []")
	f.variables.Abandoned = []string{"away"}
	// As with PostgreSQL, the list of admitted nodes cannot be read. billet's other commands work.
	billet := filepath.Join(filepath.Dir(f.billet.binary()), "without-dsn")
	must(t, os.WriteFile(billet, []byte("#!/bin/sh\n[ \"$1\" != nodes ] && exec "+paste.Command(f.billet.binary())+` "$@"`), 0o755))
	f.inventory.host("a").BilletBinary = billet
	f.refuses("retire", mayBeNodes+"(2): db1, db2. The list of admitted nodes could not be read")

	flag := manual.Guide(t, "ca-rotation").CodeWith("authority_abandoned_nodes", "shell")
	wantsAll(t, f.play("retire", shellWords(t, strings.Replace(flag, "HOST", "away", 1))...),
		"given up (3): away, db1, db2.", "was retired")
}

func TestPartialView_PrintedSettingIgnoresOnlyFilesThatAreNoInventory(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	n := f.addNode("linux", "n1")
	guide := manual.Guide(t, "ca-rotation")
	f.ansible.Environment = append(f.ansible.Environment, guide.Section("Prepare").Find(`ANSIBLE_INVENTORY_\w+=\w+`))
	stopsAt := func(file string) {
		t.Helper()
		result := f.ansible.Play(f.arguments("retire", "-i", "site", "--check")...)
		if result.Status == 0 {
			t.Fatalf("the playbook succeeded:\n%s", result.Output)
		}
		harness.Wants(t, result.Output, "Completely failed to parse inventory source", file)
	}
	f.writeFile("site/hosts.yml", "databases: {hosts: {}}")
	// Ansible stops at the first file in this order, so each new file comes before the others.
	for _, file := range [][2]string{
		{"placeholder.yml", "---\n"}, {"files/motd", "Welcome to the fleet.\n"}, {"README", "Our hosts, by site.\n"},
	} {
		f.writeFile("site/"+file[0], file[1])
		stopsAt(file[0])
	}

	setting := strings.TrimPrefix(guide.CodeWith("IGNORE_REGEX", "shell"), "export ")
	f.ansible.Environment = append(f.ansible.Environment, shellWords(t, setting)...)
	harness.Wants(t, f.changesNothing("retire", "-i", "site", "--check"), "There is nothing to retire.")
	f.play("rotate", "-i", "site")
	f.wantRestarts("a")
	n.renew()
	broken := f.writeFile("site/files-eu.yml", "linux: [")
	stopsAt("files-eu.yml")
	must(t, os.Remove(broken))
	harness.Wants(t, f.play("retire", "-i", "site"), "was retired")
}

func TestPartialView_OldAnsibleReadsAnINIFileOnlyByItsName(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t)
	f.writeFile("site/hosts.yml", "databases: {hosts: {}}")
	file := f.writeFile("site/runners.ini", "[linux]\nfrom-ini\n")
	isOld := regexp.MustCompile(`\[core 2\.1[678]\.`).MatchString(f.ansible.Play("--version").Output)
	if output := f.play("retire", "--list-hosts", "-i", "site"); strings.Contains(output, "from-ini") == isOld {
		t.Errorf("ansible-core is older than 2.19: %t, and it lists:\n%s", isOld, output)
	}
	harness.Wants(t, f.play("retire", "--list-hosts", "-i", "site", "-i", file), "from-ini")
}

func TestPartialView_PrintedCommandStopsAtAnUnparsedInventoryFile(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t)
	f.ansible.Environment = append(f.ansible.Environment, manual.Guide(t, "ca-rotation").Find(`ANSIBLE_INVENTORY_\w+=\w+`))
	f.writeFile("site/empty.yml", "databases: {hosts: {}}")
	untouched := f.untouched()
	for _, content := range []string{"linux:\n  hosts:\n    r1: [\n", vault} {
		f.writeFile("site/runners.yml", content)
		result := f.ansible.Play(f.arguments("retire", "-i", "site")...)
		if result.Status == 0 {
			t.Fatalf("the playbook succeeded:\n%s", result.Output)
		}
		harness.Wants(t, result.Output, "Completely failed to parse inventory source", "runners.yml")
	}
	untouched()
	f.writeFile("site/runners.yml", "linux: {hosts: {}}")
	harness.Wants(t, f.play("retire", "-i", "site"), "was retired")
}

func TestPartialView_EveryPrintedRetireCommandRequiresTheWholeInventory(t *testing.T) {
	t.Parallel()
	commands := regexp.MustCompile(`(.*\\\n)*.*ansible-playbook .*authority\.retire`).
		FindAllString(manual.Guide(t, "ca-rotation").Text, -1)
	if len(commands) < 2 {
		t.Fatalf("the guide has only the commands %q", commands)
	}
	for _, command := range commands {
		harness.Wants(t, command, "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true")
	}
}
