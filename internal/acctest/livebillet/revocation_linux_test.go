package livebillet

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// revoke pastes the revocation, and reports whether billet printed the guide's sign of success.
func (s *site) revoke(name string) bool {
	s.t.Helper()
	section := manual.Guide(s.t, "ca-repair").At("revoke-a-node")
	s.values["NODE"] = name
	return strings.Contains(s.run(s.hosts[0], section.CodeWith("nodes revoke")), section.Find("must print `(.*?)`"))
}

// admissionSteps returns the section to which a playbook's message about admitted nodes links.
func (s *site) admissionSteps(message string) manual.Page {
	s.t.Helper()
	return manual.Guide(s.t, "ca-rotation").At(s.find(`docs/guides/ca-rotation\.md#([\w-]+)`, message))
}

// clearEntry follows the message's link, and takes that section's steps for a machine that is gone.
func (s *site) clearEntry(name, message string) {
	s.t.Helper()
	steps := s.admissionSteps(message)
	steps.Find(`\*\*1\. .*\(ca-repair\.md#revoke-a-node\)`)
	s.revoke(name)
	s.deny(name, steps)
}

func (s *site) deny(name string, steps manual.Page) {
	s.t.Helper()
	list := s.run(s.hosts[0], steps.CodeWith("nodes pending"))
	s.values["NODE"], s.values["NODE_KEY"] = name, s.find(name+` +(SHA256:\S+) +approved`, list)
	s.run(s.hosts[0], steps.CodeWith("nodes deny"))
}

// copyMachine returns a second machine with the node's name and its present files.
func (s *site) copyMachine(n *Node) *Node {
	s.t.Helper()
	copied := s.deployment.AddNode("copy-of-" + n.Name)
	s.run(copied.host(), "cp -p "+paste.Quote(n.TLSDir)+"/* /etc/billet/tls && "+
		"sed -i '/ name: /s/copy-of-//' /etc/billet/billet.yaml")
	return copied
}

func (s *site) wantRevoked(n *Node) {
	s.t.Helper()
	if err := n.Probe(); err == nil || !strings.Contains(err.Error(), "revoked") {
		s.t.Fatalf("node %s is not refused as revoked: %v", n.Name, err)
	}
}

func TestRevocation_RefusesTheFormerFilesAndAdmitsTheReplacement(t *testing.T) {
	t.Parallel()
	Require(t)
	for heading, replace := range map[string]func(*site, *Node){
		"Issue a node certificate": (*site).issueByGuide,
		enrollHeading:              (*site).enrollAgain,
	} {
		t.Run(heading, func(t *testing.T) {
			inBashAndZsh(t, 1, func(t *testing.T, s *site) {
				manual.Guide(t, "ca-repair").Section(heading).Find(`\(#revoke-a-node\)`)
				node, other := s.deployment.AddNode("node"), s.controllers[0].Issue("other")
				must(t, node.Enroll(s.values["OLD"]))
				lost := s.copyMachine(node)
				for _, wrong := range []string{"NODE", "ndoe", "nod"} {
					if s.revoke(wrong) {
						t.Errorf("the name %s looks like a success", wrong)
					}
				}
				s.wantConnected(lost)

				if !s.revoke(node.Name) {
					t.Error("the right name does not look like a success")
				}
				replace(s, node)
				s.wantRevoked(lost)
				s.wantConnected(node, other)

				s.controllers[0].Serve()
				s.wantRevoked(lost)
				s.wantConnected(node, other)
			})
		})
	}
}

func TestRevocation_LateInAnOverlapCutsOffRenewalAndReplacement(t *testing.T) {
	s := newSite(t, 1)
	node := s.controllers[0].Issue("node")
	s.rotateByHand()
	node.Renew()
	lost := s.copyMachine(node)
	s.issueByGuide(node)
	s.wantConnected(lost, node)

	s.revoke(node.Name)
	s.wantRevoked(lost)
	s.wantRevoked(node)

	s.issueByGuide(node)
	s.retireByHand(node)
	s.wantRevoked(lost)
}

func TestRevocation_IsLostAndRestoredWithTheDatabase(t *testing.T) {
	s := newSite(t, 2)
	node, admitted := s.controllers[0].Issue("node"), s.controllers[0].Issue("admitted")
	s.controllers[0].MustRun("nodes", "revoke", node.Name)
	s.wantCutOff(node)
	s.controllers[1].Serve()
	s.wantConnected(node)

	s.controllers[1].Stop()
	s.run(s.hosts[1], "cd /var/lib/billet/server && rm billet.db* && cp -p "+paste.Quote(s.hosts[0].stateDir)+"/billet.db* .")
	s.controllers[1].Serve()
	s.wantConnected(admitted)
	s.wantCutOff(node)
}

func TestRetire_WarningLeadsToRefusalOfLostNodeThatHasRenewed(t *testing.T) {
	inBashAndZsh(t, 1, func(t *testing.T, s *site) {
		kept, lost := s.controllers[0].Issue("kept"), s.controllers[0].Issue("lost")
		progress := s.startOverlap(kept)
		kept.Renew()
		lost.Renew()
		if lost.Issuer() != s.values["NEW"] {
			t.Fatal("the lost node has not renewed onto NEW")
		}

		output := s.run(host{}, progress)
		s.find(`1 of 1 nodes are ready\. billet has admitted nodes .* \(1\): lost\.`, output)
		s.clearEntry(lost.Name, s.find("Warning: billet has.*", output))
		s.wantRevoked(lost)
		if output := s.run(host{}, progress); strings.Contains(output, "Warning:") {
			t.Errorf("a warning remains:\n%s", output)
		}

		s.retireByHand(kept)
		s.wantRevoked(lost)
	})
}

func TestRevocation_CutsOffNodeThatWasOnlyDenied(t *testing.T) {
	s := newSite(t, 1)
	denied := s.controllers[0].Issue("lost")
	s.rotateByHand()
	denied.Renew()
	s.deny(denied.Name, manual.Guide(t, "ca-rotation").At("if-retire-warns-about-admitted-nodes"))
	s.retireByHand(denied)

	list := manual.Read(t, "UPGRADING.md").Find("`(billet nodes pending.*?)` lists the denied nodes")
	s.find(`lost +\S+ +denied`, s.run(s.hosts[0], "sudo -u billet "+list+" --config /etc/billet/billet.yaml"))
	if !s.revoke(denied.Name) {
		t.Error("the revocation of a denied node does not look like a success")
	}
	s.wantRevoked(denied)
}

func TestRetire_StillWarnsOfReplacementOutsideTheInventory(t *testing.T) {
	s := newSite(t, 1)
	kept, replaced := s.controllers[0].Issue("kept"), s.controllers[0].Issue("replaced")
	lost := s.copyMachine(replaced)
	progress := s.startOverlap(kept)
	kept.Renew()
	steps := s.admissionSteps(s.find("Warning: billet has.*", s.run(host{}, progress)))
	steps.Find(`replacement.*Do not clear the entry.*#revoke-a-node.*new certificate`)

	s.revoke(replaced.Name)
	s.issueByGuide(replaced)
	s.wantRevoked(lost)
	s.wantConnected(replaced)
	s.find(`Warning: billet has admitted .* \(1\): replaced\.`, s.run(host{}, progress))
}
