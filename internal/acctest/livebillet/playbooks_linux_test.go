package livebillet

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

const terraformConfig = `
variable "pin" {}
variable "consent" { default = null }
module "billet_authority" {
  source                = %q
  deployment            = %q
  store                 = { file = { path = %q } }
  fingerprint           = var.pin
  allow_replacing_local = var.consent
}
output "ansible_vars" { value = module.billet_authority.ansible_vars }
`

// pin sets the module's fingerprint to the value of a placeholder, such as OLD.
func (s *site) pin(placeholder string) {
	s.t.Helper()
	must(s.t, os.WriteFile(filepath.Join(s.dir, "terraform.tfvars"), fmt.Appendf(nil, "pin = %q", s.values[placeholder]), 0o644))
}

// useTerraform pins and accepts OLD in a new state. It returns a function that applies.
func (s *site) useTerraform() (apply func(flags ...string) string) {
	s.t.Helper()
	mirror, err := providerMirror()
	must(s.t, err)
	terraform, err := acctest.NewTerraform(s.dir, mirror)
	must(s.t, err)
	must(s.t, os.WriteFile(filepath.Join(s.dir, "main.tf"),
		fmt.Appendf(nil, terraformConfig, filepath.Join(acctest.Root(), "modules", "authority"),
			s.deployment.ID, s.values["STORE_FILE"]), 0o644))
	run := func(arguments ...string) string {
		s.t.Helper()
		result, err := terraform.Run(s.t.Context(), arguments...)
		if err != nil || result.ExitCode != 0 {
			s.t.Fatalf("terraform %v: %v\n%s%s", arguments, err, result.Stdout, result.Stderr)
		}
		return string(result.Stdout)
	}
	apply = func(flags ...string) string {
		s.t.Helper()
		return run(append([]string{"apply", "-auto-approve", "-no-color"}, flags...)...)
	}
	s.pin("OLD")
	run("init")
	apply()
	must(s.t, os.WriteFile(filepath.Join(s.dir, "authority.json"), []byte(run("output", "-json", "ansible_vars")), 0o644))
	return apply
}

// useAnsible installs the collection and writes the file that the guide calls inventory.yaml.
func (s *site) useAnsible(nodes ...*Node) {
	s.t.Helper()
	runner := ansible.New(s.t)
	playbook, err := programs.Provide(s.t.Context(), "ansible-core", s.t.Output())
	must(s.t, err)
	s.env = append(s.env, "HOME="+runner.Home, "LC_ALL=C.UTF-8", "CHECKPOINT_DISABLE=1",
		"PATH="+filepath.Dir(playbook)+":"+os.Getenv("PATH"),
		"ANSIBLE_REMOTE_TEMP="+runner.Home, "ANSIBLE_PIPELINING=true")
	// The guides' commands must show their reports under this common setting.
	s.run(host{}, "echo 'display_ok_hosts = false' >>~/.ansible.cfg")

	d, inventory := s.deployment, &strings.Builder{}
	fmt.Fprintf(inventory, `all:
  vars:
    ansible_connection: local
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    billet_service_user: %q
    billet_service_group: %q
    authority_binary: %q
    authority_billet_binary: %q
    authority_active_controller: %q
    authority_settle_seconds: 1
control_plane:
  hosts:
`, d.Account.User, d.Account.Group, s.provider, d.Billet, s.controllers[0].Name)
	for _, c := range s.controllers {
		fmt.Fprintf(inventory, "    %s: {billet_config: {server: {state_dir: %q}}, "+
			"authority_billet_config: %q, authority_restart_command: %q}\n",
			c.Name, c.StateDir, c.Config, c.RestartCommand())
	}
	fmt.Fprint(inventory, "linux:\n  hosts:\n")
	for _, n := range nodes {
		fmt.Fprintf(inventory, "    %s: {billet_config: {node: {tls: {cert: %q, key: %q, ca: %q}}}, authority_billet_binary: %q}\n",
			n.Name, n.Cert, n.Key, n.CA, n.Program)
	}
	must(s.t, os.WriteFile(filepath.Join(s.dir, "inventory.yaml"), []byte(inventory.String()), 0o644))
}

// rotationBlock returns a shell block of the rotation guide.
func (s *site) rotationBlock(heading, text string) string {
	s.t.Helper()
	return blockOf(s.t, "ca-rotation", heading, text)
}

// wantPrinted runs a block of the rotation guide, whose output must hold the guide's line with text.
func (s *site) wantPrinted(block, text string) {
	s.t.Helper()
	line := strings.TrimSpace(manual.Guide(s.t, "ca-rotation").CodeWith(text, "text"))
	output := s.run(host{}, block)
	s.values["NEW"] = s.fingerprint(s.hosts[0])
	line = strings.NewReplacer("OLD", s.values["OLD"], "NEW", s.values["NEW"]).Replace(line)
	for part := range strings.SplitSeq(line, "...") {
		if !strings.Contains(strings.Join(strings.Fields(output), " "), strings.Join(strings.Fields(part), " ")) {
			s.t.Errorf("%s\nprinted no %q:\n%s", block, part, output)
		}
	}
}

// The test takes every command from the rotation guide. It skips the converge guard, which v0.3.24 lacks.
func TestQuickRotation_KeepsEveryNodeAndEndsAllTrustInTheLeakedKey(t *testing.T) {
	s := newSite(t, 2)
	nodes := []*Node{s.controllers[0].Issue("first"), s.controllers[0].Issue("second")}
	stolen := s.controllers[0].Issue("stolen")
	// The thief's controller has a copy of OLD.
	impostor := s.deployment.AddController("impostor")
	s.run(impostor.host(), "authority adopt --fingerprint OLD")
	apply := s.useTerraform()
	s.useAnsible(nodes...)
	s.env = append(s.env, "TF_CLI_ARGS_apply=-auto-approve -no-color")

	s.wantPrinted(s.rotationBlock("Prepare", "retire --check"), "nothing to retire")
	s.wantPrinted(s.rotationBlock("Rotate", "billetdev.authority.rotate"), "rotated from")
	s.wantConnected(nodes...)
	s.pin("NEW")
	s.wantPrinted(s.rotationBlock("Rotate", "terraform apply"), "Warning: Published")
	progress := s.rotationBlock("Retire", "retire --check")
	for i, n := range nodes {
		if i == len(nodes)-1 {
			s.wantFailure(host{}, progress)
		}
		s.issueFrom("ca-rotation", "Shorten the overlap", n)
		s.wantConnected(nodes...)
	}
	s.wantPrinted(progress, "nodes are ready")
	s.wantPrinted(s.rotationBlock("Retire", "billetdev.authority.retire\n"), "only NEW remains")
	s.wantConnected(nodes...)
	s.wantCutOff(stolen)

	// A node that still trusts OLD accepts the impostor's certificate, and only then is refused.
	distrustsImpostor := func(n *Node) bool {
		impostor.Serve()
		err := n.Probe()
		return err != nil && strings.Contains(err.Error(), "not issued by the authority")
	}
	s.copyNewCertificate()
	for _, n := range nodes {
		if distrustsImpostor(n) {
			t.Errorf("node %s distrusts OLD already, so the guide's last step is needless", n.Name)
		}
		s.run(n.host(), blockOf(t, "ca-rotation", "Remove a leaked authority", "new-ca.crt"))
		if !distrustsImpostor(n) {
			t.Errorf("node %s still trusts OLD", n.Name)
		}
	}
	s.wantConnectedToEach(nodes...)
	if output := apply(); !strings.Contains(output, s.fingerprint(s.hosts[0])) {
		t.Errorf("Terraform did not accept NEW:\n%s", output)
	}
}

func TestUndo_IsAcceptedByTerraformWithConsent(t *testing.T) {
	s := newSite(t, 1)
	apply := s.useTerraform()
	s.rotateByHand()
	s.pin("NEW")
	apply()
	s.repair(target{current: "OLD"}, s.hosts...)
	s.pin("OLD")
	apply("-var", "consent="+s.values["NEW"])
	if output := apply(); !strings.Contains(output, s.values["OLD"]) {
		t.Errorf("Terraform did not accept OLD:\n%s", output)
	}
}
