package playbooks_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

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

	flag := manual.Guide(t, "ca-rotation").CodeWith("authority_abandoned_nodes", "shell")
	wantsAll(t, f.play("retire", shellWords(t, strings.Replace(flag, "HOST", "away", 1))...),
		"given up (3): away, db1, db2.", "was retired")
}

func TestPartialView_PrintedSettingIgnoresOnlyFilesThatAreNoInventory(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	f.addNode("linux", "n1")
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
	f.writeFile("site/placeholder.yml", "---\n")
	f.writeFile("site/files/motd", "Welcome to the fleet.\n")
	f.writeFile("site/README", "Our hosts, by site.\n")
	stopsAt("README")

	setting := strings.TrimPrefix(guide.CodeWith("IGNORE_REGEX", "shell"), "export ")
	f.ansible.Environment = append(f.ansible.Environment, shellWords(t, setting)...)
	harness.Wants(t, f.changesNothing("retire", "-i", "site", "--check"), "There is nothing to retire.")
	for _, content := range []string{"linux: [", vault} {
		f.writeFile("site/files-eu.yml", content)
		stopsAt("files-eu.yml")
	}
}

func TestPartialView_OldAnsibleReadsAnINIFileOnlyByItsName(t *testing.T) {
	t.Parallel()
	f := renewedFleet(t)
	f.writeFile("site/hosts.yml", "databases: {hosts: {}}")
	// --list-hosts runs no task, and must not load an unrelated host's variables either.
	f.addGroupWithVariables("archive", "db1", vault)
	file := f.writeFile("site/runners.ini", "[linux]\nfrom-ini\n")
	isOld := regexp.MustCompile(`\[core 2\.1[678]\.`).MatchString(f.ansible.Play("--version").Output)
	if output := f.play("retire", "--list-hosts", "-i", "site"); strings.Contains(output, "from-ini") == isOld {
		t.Errorf("ansible-core is older than 2.19: %t, and it lists:\n%s", isOld, output)
	}
	harness.Wants(t, f.play("retire", "--list-hosts", "-i", "site", "-i", file), "Inspect the nodes", "from-ini")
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

func TestPrintedCommands_OverrideDisplayOKHosts(t *testing.T) {
	t.Parallel()
	withLineBefore := regexp.MustCompile(`.*\n.*ansible-playbook .*authority\.(status|rotate|retire)`)
	for _, path := range []string{"docs/guides/ca-repair.md", "docs/guides/ca-rotation.md", "ansible/playbooks/rotate.yml"} {
		commands := withLineBefore.FindAllString(manual.Read(t, path).Text, -1)
		if len(commands) == 0 {
			t.Errorf("%s prints no command", path)
		}
		for _, command := range commands {
			harness.Wants(t, command, "ANSIBLE_DISPLAY_OK_HOSTS=true")
		}
	}
}
