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
