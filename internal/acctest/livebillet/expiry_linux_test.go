package livebillet

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// withAuthorityUntil runs step while the first controller's ca.crt ends at notAfter.
func (s *site) withAuthorityUntil(notAfter time.Time, step func(certificate []byte)) {
	s.t.Helper()
	path := wirecert.Path(s.hosts[0].stateDir, wirecert.CertificateName)
	original, err := os.ReadFile(path)
	must(s.t, err)
	must(s.t, wirecerttest.Reissue(s.t.Context(), s.hosts[0].stateDir, wirecerttest.Options{NotAfter: notAfter}))
	shortened, err := os.ReadFile(path)
	must(s.t, err)
	step(shortened)
	must(s.t, os.WriteFile(path, original, 0o644))
}

// serveUntil starts a server whose own certificate ends at notAfter, as after long uptime. billet
// ends that certificate with the authority's certificate, which is healthy again afterwards.
func (s *site) serveUntil(notAfter time.Time) {
	s.t.Helper()
	s.withAuthorityUntil(notAfter, func([]byte) { s.controllers[0].Serve() })
}

func TestExpiredServer_AlarmFailsAndRestartReconnectsNodes(t *testing.T) {
	inBashAndZsh(t, 1, func(t *testing.T, s *site) {
		programs.Require(t, "openssl")
		node := s.controllers[0].Issue("node")
		s.values["ADDRESS"] = s.deployment.address
		alarm := blockOf(t, "host-commands", "Alert on drift and expiry", "s_client")
		s.run(host{}, alarm)
		s.serveUntil(time.Now().AddDate(0, 0, 25))
		s.find("will expire", s.wantFailure(host{}, alarm))
		s.wantConnected(node)

		s.serveUntil(time.Now().Add(-time.Minute))
		s.find("will expire", s.wantFailure(host{}, alarm))
		refusal := node.Probe()
		if refusal == nil {
			t.Fatal("the node connects to a server whose certificate has expired")
		}
		guide := manual.Guide(t, "ca-repair")
		row := guide.Find(`\| No node can connect\..*`)
		s.find(s.find(`"(.*?)"`, row)+".*"+s.find(`.*"(.*?)"`, row), refusal.Error())
		if status := s.run(s.hosts[0], "authority status"); strings.Contains(status, "expired") {
			t.Errorf("status sends the reader to a rotation:\n%s", status)
		}

		s.restartFrom(guide.At(s.find(`\(#(.*?)\)`, row)), node)
		s.find("will not expire", s.run(host{}, alarm))

		s.controllers[0].Stop()
		s.wantFailure(host{}, alarm)
	})
}

func TestTwoCertificates_NodeOutlastsItsOwnCopyWithTheExtendedCertificate(t *testing.T) {
	s := newSite(t, 1)
	node := s.controllers[0].Issue("node")
	s.withAuthorityUntil(time.Now().Add(-time.Minute), func(expired []byte) {
		must(t, os.WriteFile(node.CA, expired, 0o644))
	})
	s.wantCutOff(node)

	manual.Guide(t, "ca-repair").Section("If one key has two certificates").Find(`every node.*\(#repair-the-authority\)`)
	s.run(s.hosts[0], guideBlock(t, repairHeading, ">target-ca.crt"))
	s.run(node.host(), guideBlock(t, repairHeading, "cat target-ca.crt"))
	s.wantConnected(node)
}
