package playbooks_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

const yamlOutput = "ANSIBLE_CALLBACK_RESULT_FORMAT=yaml"

// screenLines returns each whole line of the output that begins with the text, apart from its indentation.
func screenLines(t *testing.T, output, text string) []string {
	t.Helper()
	lines := regexp.MustCompile(`(?m)^ +`+regexp.QuoteMeta(text)+`.*$`).FindAllString(output, -1)
	if len(lines) == 0 {
		t.Fatalf("no line begins with %q:\n%s", text, output)
	}
	return lines
}

func TestPlaybooks_PrintCommandsThatMendTheControllerWhenPasted(t *testing.T) {
	t.Parallel()
	for command, damage := range map[string]func(t *testing.T, stateDir string){
		"echo": func(t *testing.T, stateDir string) {
			path := wirecert.Path(stateDir, wirecert.CertificateName)
			text, err := os.ReadFile(path)
			must(t, err)
			must(t, os.WriteFile(path, []byte(strings.TrimSpace(string(text))), 0o644))
		},
		"chown": func(t *testing.T, stateDir string) {
			programs.RequireRoot(t)
			must(t, os.Chown(wirecert.Path(stateDir, wirecert.KeyName), 0, 0))
		},
	} {
		t.Run(command, func(t *testing.T) {
			t.Parallel()
			f := runningFleet(t, newBillet(t, augustStandIn), "a")
			// Before ansible-core 2.19, only the YAML output shows a message's lines. Later versions
			// also show those lines in an error above the result, whatever the format.
			f.ansible.Environment = append(f.ansible.Environment, yamlOutput)
			f.addNode("linux", "n1")
			f.rotateByHand()
			a := f.controllers[0]
			old, rotated := f.variables.Fingerprint, hostsim.Judge(a.stateDir).Fingerprint
			for playbook, pin := range map[string]string{"adopt": rotated, "rotate": old, "retire": rotated} {
				f.variables.Fingerprint = pin
				damage(t, a.stateDir)
				for _, line := range screenLines(t, f.refuses(playbook, "a was not restarted"), command+" ") {
					damage(t, a.stateDir)
					shell := programs.Command(t, "sh", "-c", line)
					shell.Dir = t.TempDir()
					if output, err := shell.CombinedOutput(); err != nil {
						t.Fatalf("%s printed %q: %v\n%s", playbook, line, err, output)
					}
					f.wantAuthority(rotated, old)
				}
				f.systemd.serve("a")
				f.wantNodesConnect()
			}
		})
	}
}

func TestRotate_KeepsItsClosingCommandOnOneLineOfYAML(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newStandIn(t, augustStandIn), "a")
	f.ansible.Environment = append(f.ansible.Environment, yamlOutput)
	line := screenLines(t, f.play("rotate"), "ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED=true")[0]
	if !strings.HasSuffix(line, " billetdev.authority.retire --check") {
		t.Errorf("the line does not end with the check: %s", line)
	}
}
