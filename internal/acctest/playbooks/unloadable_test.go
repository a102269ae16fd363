package playbooks_test

import (
	_ "embed"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// becomeVault holds only the become password hunter2. Its vault password is "runners".
//
//go:embed testdata/unhealthy/locked-vault/group_vars/runners/vault.yml
var becomeVault string

const (
	mayBeNodes     = "These hosts may be nodes, but their variables cannot be loaded "
	nodeVariables  = "billet_config: {node: {}}\n"
	computedConfig = `billet_config: "{{ role_config }}"` + "\n"
)

// renewedFleet returns a fleet in an overlap, whose node n1 has renewed. Each runner is a node in the
// group runners that has not renewed.
func renewedFleet(t *testing.T, runners ...string) *fleet {
	t.Helper()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	n := f.addNode("linux", "n1")
	for _, name := range runners {
		f.addNode("runners", name)
	}
	f.rotateByHand()
	n.renew()
	return f
}

// inlineVault returns a YAML value that cannot be decrypted.
func inlineVault() string { return `!vault "` + strings.ReplaceAll(vault, "\n", `\n`) + `"` }

func TestUnloadable_NodeIsRefusedUntilThePasswordIsPassed(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t, "r1")
	f.writeFile("group_vars/runners/vault.yml", becomeVault)
	wantsAll(t, f.refuses("retire", mayBeNodes+"(1): r1. billet_config has a node section"),
		"Pass the vault password, or repair", "authority_abandoned_nodes", f.revocationAdvice(), "Nothing was changed.")
	f.wantNodesConnect()

	password := "--vault-password-file=" + f.writeFile("password", "runners")
	f.nodes[1].renew()
	wantsAll(t, f.play("retire", password), "2 of 2 nodes are ready.", "was retired")
}

// Ansible loads a file with inline vault values, and fails only when a value is used.
func TestUnloadable_InlineVaultFailsOnlyTheHostThatUsesTheValue(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t, "r1", "r2")
	f.writeFile("host_vars/r1.yml", computedConfig+"ansible_become_password: "+inlineVault())
	f.writeFile("host_vars/r2.yml", "billet_config: {node: {name: "+inlineVault()+"}}\n")
	wantsAll(t, f.refuses("retire", "may be nodes, but could not be inspected (1): r1. billet has admitted"),
		"failed (1): r1", "has not renewed (1): r2")
}

// sourcesInventory names each host after the source of its billet_config. billet has admitted none of them.
const sourcesInventory = `
locked:
  vars: {ansible_connection: local}
  hosts:
    inventory: {billet_config: {node: {}}}
    overridden: {billet_config: {node: {}}}
    host_file:
    inline:
    template:
    from_vault: {billet_config: "{{ vault_config }}"}
    plugin:
    not_a_node:
  children:
    beside: {hosts: {group_file: }}
    parent_a: {vars: {billet_config: {node: {}}}, children: {child_a: {hosts: {parent_inventory: }}}}
    parent_b: {children: {child_b: {hosts: {parent_file: }}}}
`

const varsPlugin = `
from ansible.plugins.vars import BaseVarsPlugin

class VarsModule(BaseVarsPlugin):
    def get_vars(self, loader, path, entities):
        return {"billet_config": {"node": {}}} if any(e.name == "plugin" for e in entities) else {}
`

func TestUnloadable_EveryReadableSourceCanShowANode(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t)
	const template = `billet_config: "{{ {'node': {}} if inventory_hostname == runner else {} }}"`
	for name, content := range map[string]string{
		"site/hosts.yml":                     sourcesInventory,
		"site/group_vars/all.yml":            computedConfig + "runner: not_a_node",
		"site/group_vars/locked/vault.yml":   vault,
		"site/group_vars/locked/vars.yml":    "runner: template",
		"site/group_vars/beside/secrets.yml": vault,
		"site/group_vars/beside/vars.yml":    nodeVariables,
		"group_vars/parent_b":                nodeVariables,
		"host_vars/host_file/a.yml":          "password: [hunter2",
		"host_vars/host_file/b.yml":          "[not, a, mapping]",
		"host_vars/host_file/c/vars.json":    `{"billet_config": {"node": {}}}`,
		"host_vars/overridden.yml":           "billet_config: {}",
		"host_vars/inline.yml":               "billet_config: {node: {name: " + inlineVault() + "}}",
		"host_vars/template/vars.yml":        template,
		"host_vars/template/vault.yml":       vault,
		"host_vars/not_a_node/vars.yml":      template,
		"host_vars/not_a_node/vault.yml":     vault,
		".ansible/plugins/vars/custom.py":    varsPlugin,
	} {
		f.writeFile(name, content)
	}
	harness.WantsNot(t, f.refuses("retire", mayBeNodes+"(10): ", "-i", "site"), "hunter2")

	f.variables.Abandoned = []string{"inventory", "overridden", "host_file", "inline", "template", "from_vault",
		"plugin", "group_file", "parent_inventory", "parent_file"}
	harness.Wants(t, f.changesNothing("retire", "--check", "-i", "site"), "cannot be loaded (1): not_a_node.")
	f.refuses("retire", mayBeNodes+"(1): not_a_node.", "-i", "site/hosts.yml", "-e", "runner=not_a_node")
}
