package livebillet

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// printed returns the first quoted command in Ansible's JSON output that contains text.
func (s *site) printed(text, output string) string {
	s.t.Helper()
	return s.find(`\\"([^"\n]*`+text+`[^"\n]*)\\"`, output)
}

// startOverlap rotates, and returns the guide's command that reports the nodes' progress.
func (s *site) startOverlap(nodes ...*Node) (progress string) {
	s.t.Helper()
	s.useTerraform()
	s.useAnsible(nodes...)
	s.env = append(s.env, "TF_CLI_ARGS_apply=-auto-approve")
	s.rotateByHand()
	return strings.TrimSpace(blockOf(s.t, "ca-rotation", "Retire", "retire --check"))
}

func TestRetire_PrintsBilletCommandsThatRunAsPrinted(t *testing.T) {
	s := newSite(t, 1)
	controller := s.controllers[0]
	// The path of this configuration needs quotes.
	moved := filepath.Join(filepath.Dir(controller.Config), "my $billet.yaml")
	must(t, os.Link(controller.Config, moved))
	controller.Config = moved
	kept := controller.Issue("kept")
	controller.Issue("gone")
	controller.Issue("sold")
	progress := s.startOverlap(kept) + " -i others.yaml"
	s.issueByGuide(kept)
	s.run(host{}, `echo 'databases: {hosts: {db: {ansible_connection: local}}}' >others.yaml &&
		mkdir host_vars && echo 'invalid: [' >host_vars/db.yml`)

	output := s.wantFailure(host{}, progress)
	for name, message := range map[string]string{"gone": "Warning: billet has.*", "sold": `"msg": "These hosts may be.*`} {
		s.clearEntry(name, s.find(message, output))
	}
	s.values["INVENTORY"], s.values["NAME"] = "others.yaml", "db"
	s.find("YAML", s.wantFailure(host{}, s.printed("ansible-inventory", output)))
	s.find(`"1 of 1 nodes are ready\."`, s.run(host{}, progress))

	controller.Stop()
	advice := s.find("Warning: The list of admitted nodes could not be read.*", s.wantFailure(host{}, progress))
	s.find(`kept +SHA256:\S+ +approved`, s.run(host{}, s.printed("nodes pending", advice)))
}

func TestRetire_AdviceWorksForNodesThatDoNotRenew(t *testing.T) {
	s := newSite(t, 1)
	controller := s.controllers[0]
	reinstalled, stopped, former := controller.Issue("reinstalled"), controller.Issue("stopped"), controller.Issue("former")
	progress := s.startOverlap(reinstalled, stopped, former)
	s.run(reinstalled.host(), "rm /etc/billet/tls/*")
	s.wantCutOff(reinstalled)
	must(t, os.Remove(former.Config))

	output := s.wantFailure(host{}, progress)
	s.find(`has no certificate \(1\): reinstalled \S+ Issue a new certificate`, output)
	s.find(`has not renewed \(2\): former \S+ stopped \S+ No running node uses .* Enable and start the node.*`+
		`no longer a node, add its name to authority_abandoned_nodes`, output)

	s.find(`To give a node up, .*ca-repair\.md#revoke-a-node`, output)

	s.find(`ca-repair\.md#issue-a-node-certificate`, output)
	s.issueByGuide(reinstalled)
	stopped.Renew()
	s.find("2 of 2 nodes are ready", s.run(host{},
		strings.TrimSuffix(progress, "--check")+"-e authority_abandoned_nodes=former"))
	s.wantConnected(reinstalled, stopped)
	s.wantCutOff(former)
}

func TestAdopt_AdviceReplacesStaleVariables(t *testing.T) {
	s := newSite(t, 1)
	added := s.deployment.AddController("added")
	s.controllers = append(s.controllers, added)
	s.startOverlap()

	const adopt = "ansible-playbook -i inventory.yaml -e @authority.json billetdev.authority.adopt --limit added"
	output := s.wantFailure(host{}, adopt)
	finding := fmt.Sprintf("The store holds %s. authority_fingerprint is %s", s.values["NEW"], s.values["OLD"])
	if !strings.Contains(output, finding) || strings.Contains(output, "--fingerprint") {
		t.Errorf("the refusal is not in terms of the playbook's variable:\n%s", output)
	}
	s.run(host{}, s.printed("terraform apply", output)+" && "+s.printed("terraform output", output))
	s.run(host{}, adopt)
	s.run(added.host(), "authority status --fingerprint NEW")
}

func TestStatus_OneRoundOfCommandsStartsACopiedController(t *testing.T) {
	s := newSite(t, 1)
	controller, h := s.controllers[0], s.hosts[0]
	node := controller.Issue("node")
	copyAndMend := func() {
		t.Helper()
		controller.Stop()
		s.run(h, `cd /var/lib/billet/server && set -- ca ca.lock authority-created deployment-id &&
			chown -R 0:0 "$@" && chmod -R u=rwX,go=rX "$@"`)
		for _, line := range printed.Parse(s.wantFailure(h, "authority status")).Lines {
			s.run(h, line)
		}
		controller.Serve()
		s.wantConnected(node)
	}
	copyAndMend()
	s.rotateByHand(node)
	copyAndMend()
	node.Renew()
	s.retireByHand(node)
}

func TestExpiredAuthority_NodesConnectAgainAfterTheRetirement(t *testing.T) {
	s := newSite(t, 1)
	controller, h := s.controllers[0], s.hosts[0]
	node := controller.Issue("node")
	must(t, wirecerttest.Reissue(t.Context(), h.stateDir, wirecerttest.Options{NotAfter: time.Now().Add(-time.Minute)}))
	// publish refuses an expired authority, so the test writes the store.
	state, err := wirecert.Read(h.stateDir, s.deployment.ID)
	must(t, err)
	document, err := wireshare.EncodeDocument(state.Authority, s.deployment.ID, time.Now())
	must(t, err)
	must(t, os.WriteFile(s.values["STORE_FILE"], document, 0o600))
	controller.Serve()
	s.useTerraform()
	s.useAnsible(node)
	s.wantCutOff(node)
	s.find("Rotate, issue .* retire at once", s.run(h, "authority status"))

	s.run(host{}, s.rotationBlock("Prepare", "retire --check"))
	s.find("retire at once", s.run(host{}, s.rotationBlock("Rotate", "billetdev.authority.rotate")))
	s.issueFrom("ca-rotation", "Shorten the overlap", node)
	s.wantCutOff(node)
	s.run(host{}, s.rotationBlock("Retire", "billetdev.authority.retire\n"))
	s.wantConnected(node)
}

func TestRetire_AdviceKeepsARevokedNodeOut(t *testing.T) {
	s := newSite(t, 1)
	controller := s.controllers[0]
	kept, revoked := controller.Issue("kept"), controller.Issue("stolen")
	controller.MustRun("nodes", "revoke", revoked.Name)
	progress := s.startOverlap(kept)
	s.issueByGuide(kept)

	s.clearEntry(revoked.Name, s.find("Warning: billet has.*", s.run(host{}, progress)))
	s.find(`"1 of 1 nodes are ready\."`, s.run(host{}, progress))
	s.wantCutOff(revoked)

	// A deliberate reissue admits the node, which stays in the list.
	s.issueByGuide(revoked)
	s.wantConnected(revoked)
	s.find("stolen", s.run(s.hosts[0], guideBlock(t, "Issue a node certificate", "ca revocations")))
}
