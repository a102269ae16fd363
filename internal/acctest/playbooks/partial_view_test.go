package playbooks_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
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

	// As with PostgreSQL, the list of admitted nodes cannot be read.
	const noList = "-eauthority_billet_binary=false"
	f.refuses("retire", mayBeNodes+"(2): db1, db2. The list", noList)
	f.writeFile("group_vars/control_plane.yml", manual.Guide(t, "ca-rotation").Find(`authority_abandoned_nodes: .*`))
	harness.Wants(t, f.changesNothing("retire", "--check", noList), "given up (2): db1, db2.")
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
