package livebillet

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const (
	manualHeading = "Rotate by hand"
	retireHeading = "Retire by hand"
	enrollHeading = "Enroll a node again"
)

// site is a running deployment on which a test follows the guide as an operator would. It starts
// with the authority that the guide calls OLD, and with the first controller serving.
type site struct {
	*operator
	deployment  *Deployment
	controllers []*Controller
	hosts       []host
}

func newSite(t *testing.T, controllers int) *site {
	t.Parallel()
	d := New(t)
	s := &site{operator: newOperator(t, d.Dir), deployment: d}
	// The guide also starts a node, which the hosts of other tests must not see.
	program := filepath.Join(d.Dir, NodeProgram)
	must(t, os.Link(d.Billet, program))
	// Nodes run as the service account here, so that account stands in for root on a node. Every other
	// command must name billet's account: as the guides spell it, or as the inventory does.
	s.prelude = fmt.Sprintf(`
as_service() { setpriv --reuid %d --regid %d --clear-groups "$@"; }
billet() { [ "$1" = node ] && as_service %[3]s "$@"; }
sudo() {
  case "$1 $2 $3" in
    "-u billet billet") shift 3 && as_service %[3]s "$@" ;;
    "-u billet grep" | "-u %[4]s "*) shift 2 && as_service "$@" ;;
    "billet "* | "systemctl "*) "$@" ;;
    *) false ;;
  esac
}
`, d.Account.UID, d.Account.GID, paste.Command(program), d.Account.User)
	s.env = append(s.env, "SSL_CERT_FILE="+shared.githubCA)
	for i := range controllers {
		c := d.AddController(fmt.Sprint("controller", i))
		s.controllers, s.hosts = append(s.controllers, c), append(s.hosts, c.host())
	}
	s.provision(s.hosts...)
	s.controllers[0].Serve()
	return s
}

// inBashAndZsh runs the test once for each shell, each time on a new site.
func inBashAndZsh(t *testing.T, controllers int, test func(t *testing.T, s *site)) {
	t.Parallel()
	Require(t)
	for _, shell := range []string{"bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			programs.Require(t, shell)
			s := newSite(t, controllers)
			s.shell = shell
			test(t, s)
		})
	}
}

func (s *site) wantConnected(nodes ...*Node) {
	s.t.Helper()
	for _, n := range nodes {
		must(s.t, n.Probe())
	}
}

// wantConnectedToEach makes each controller serve in turn, and checks that the nodes connect. The
// first controller serves again at the end.
func (s *site) wantConnectedToEach(nodes ...*Node) {
	s.t.Helper()
	for _, c := range slices.Backward(s.controllers) {
		if s.deployment.Active() != c {
			c.Serve()
		}
		s.wantConnected(nodes...)
	}
}

func (s *site) wantCutOff(n *Node) {
	s.t.Helper()
	if n.Probe() == nil {
		s.t.Fatalf("node %s still connects", n.Name)
	}
}

func (s *site) restartByHand(heading string, connected ...*Node) {
	s.t.Helper()
	s.restartFrom(manual.Guide(s.t, "ca-rotation").Section(heading), connected...)
}

// restartFrom restarts the controllers by the page's link, which ends with the check of the address.
func (s *site) restartFrom(page manual.Page, connected ...*Node) {
	s.t.Helper()
	s.restart(page, s.hosts, func() { s.wantConnected(connected...) })
	s.find("notAfter=", s.run(host{}, s.addressCheck()))
}

func (s *site) addressCheck() string {
	s.t.Helper()
	s.values["SERVER_ADDR"] = s.deployment.address
	return manual.Guide(s.t, "controllers").At(restartAnchor).CodeWith("s_client")
}

// rotateByHand rotates the authority manually, which starts the period in which both authorities
// are trusted. It checks the nodes' connections after each step.
func (s *site) rotateByHand(connected ...*Node) {
	s.t.Helper()
	s.run(s.hosts[0], s.rotationBlock(manualHeading, "ca rotate"))
	s.values["NEW"] = s.fingerprint(s.hosts[0])
	s.wantConnected(connected...)
	for _, h := range s.hosts[1:] {
		s.run(h, s.rotationBlock(manualHeading, "authority adopt"))
		s.wantConnected(connected...)
	}
	s.restartByHand(manualHeading, connected...)
}

// retireByHand retires the previous authority manually, and checks the nodes' connections after
// each step.
func (s *site) retireByHand(connected ...*Node) {
	s.t.Helper()
	for _, h := range s.hosts {
		s.run(h, s.rotationBlock(retireHeading, "ca retire"))
		s.wantConnected(connected...)
	}
	s.run(s.hosts[0], s.rotationBlock(retireHeading, "--allow-replacing-published"))
	s.restartByHand(retireHeading, connected...)
}

// issueByGuide gives the node a new bundle from the active controller.
func (s *site) issueByGuide(n *Node) {
	s.t.Helper()
	s.issueWith(manual.Guide(s.t, "ca-repair").At(issueAnchor), n)
}

// issueFrom is issueByGuide for a reader who follows the link under the guide's heading.
func (s *site) issueFrom(guide, heading string, n *Node) {
	s.t.Helper()
	s.issueWith(linkedFrom(s.t, manual.Guide(s.t, guide).Section(heading), issueAnchor), n)
}

func (s *site) issueWith(steps manual.Page, n *Node) {
	s.t.Helper()
	s.values["NODE"] = n.Name
	s.run(s.hosts[0], steps.CodeWith("ca issue"))
	s.run(host{stateDir: s.hosts[0].stateDir, tlsDir: n.TLSDir},
		"cp -p /var/lib/billet/server/NODE-tls/* /etc/billet/tls && rm -r /var/lib/billet/server/NODE-tls")
}

// copyNewCertificate copies new-ca.crt to the directory in which the guide's commands for a node
// run.
func (s *site) copyNewCertificate() {
	s.t.Helper()
	s.run(s.hosts[0], "cp /var/lib/billet/server/ca/ca.crt new-ca.crt")
}

func TestManualRotation_DisconnectsOnlyUnrenewedNode(t *testing.T) {
	for _, controllers := range []int{1, 2} {
		t.Run(fmt.Sprint(controllers, " controllers"), func(t *testing.T) {
			s := newSite(t, controllers)
			renewed, idle := s.controllers[0].Issue("renewed"), s.controllers[0].Issue("idle")
			s.rotateByHand(renewed, idle)
			renewed.Renew()
			s.wantConnectedToEach(renewed, idle)

			s.copyNewCertificate()
			check := s.rotationBlock(retireHeading, "openssl verify")
			s.run(renewed.host(), check)
			s.wantFailure(idle.host(), check)

			s.retireByHand(renewed)
			s.wantConnectedToEach(renewed)
			s.wantCutOff(idle)
			for _, h := range s.hosts {
				s.run(h, "authority status --fingerprint NEW")
			}
		})
	}
}

func TestRestart_AddressCheckFailsWhileStatusPasses(t *testing.T) {
	inBashAndZsh(t, 2, func(t *testing.T, s *site) {
		node := s.controllers[0].Issue("node")
		s.controllers[0].Stop()
		s.run(s.hosts[0], "authority status")
		s.wantFailure(host{}, s.addressCheck())

		s.restartFrom(manual.Guide(t, "ca-repair").Section(repairHeading))
		s.wantConnected(node)
		if s.deployment.Active() != s.controllers[0] {
			t.Error("the standby serves")
		}
	})
}

func TestIssue_BundleNeedsBothAuthoritiesDuringRotation(t *testing.T) {
	s := newSite(t, 1)
	s.rotateByHand()
	s.wantCutOff(s.controllers[0].Issue("plain"))
	node := s.deployment.AddNode("guided")
	s.issueByGuide(node)
	s.wantConnected(node)
	s.retireByHand(node)
}

func TestManualRotation_NewNodesJoinOnlyAfterControllerRestart(t *testing.T) {
	s := newSite(t, 1)
	s.run(s.hosts[0], s.rotationBlock(manualHeading, "ca rotate"))
	next := s.fingerprint(s.hosts[0])
	for name, fingerprint := range map[string]string{"old": s.values["OLD"], "new": next} {
		if n := s.deployment.AddNode(name); n.Enroll(fingerprint) == nil {
			s.wantCutOff(n)
		}
	}
	issued := s.deployment.AddNode("issued")
	s.issueByGuide(issued)
	s.wantCutOff(issued)

	s.restartByHand(manualHeading)
	enrolled := s.deployment.AddNode("enrolled")
	must(t, enrolled.Enroll(next))
	s.wantConnected(enrolled, issued)
}

func TestEnrollingAgain_SucceedsAfterOperatorDeniesNodesOldKey(t *testing.T) {
	newSite(t, 1).enrollTwice()
}

// enrollTwice enrolls a new node, and then enrolls the node again as the guide says.
func (s *site) enrollTwice() {
	node := s.deployment.AddNode("node")
	must(s.t, node.Enroll(s.values["OLD"]))
	s.enrollAgain(node)
}

func (s *site) enrollAgain(node *Node) {
	t := s.t
	s.values["NODE"] = node.Name
	s.values["FORMER_KEY"] = s.find(node.Name+` +(SHA256:\S+)`,
		s.run(s.hosts[0], guideBlock(t, enrollHeading, "nodes pending")))
	s.run(s.hosts[0], guideBlock(t, enrollHeading, "nodes deny"))
	s.run(node.host(), guideBlock(t, enrollHeading, "mv "))
	s.enrollByGuide(node)
	s.run(node.host(), guideBlock(t, enrollHeading, "rm "))
	if left, err := filepath.Glob(node.TLSDir + "?*"); err != nil || len(left) > 0 {
		t.Errorf("the node keeps its former files in %v: %v", left, err)
	}
}

func TestWithDSN_GivesEachRepairCommandTheExactDSN(t *testing.T) {
	Require(t)
	if _, err := os.Stat("/run/systemd/system"); err != nil {
		programs.Missing(t, "a running systemd")
	}
	const dsn = `postgres://billet:a$HOME$(id)'b";c #d*%40@db/billet?sslmode=verify-full&search_path=billet`
	s := newSite(t, 1)
	account, bin := s.deployment.Account, filepath.Join(s.dir, "bin")
	s.deployment.makeOwnedDir(bin)
	environment, log := filepath.Join(s.dir, "server.env"), filepath.Join(bin, "log")
	// billet's role writes a comment and unquoted values, readable by root and billet's group.
	must(t, os.WriteFile(environment, []byte("# billet's environment\nBILLET_STATE_DSN="+dsn+"\n"), 0o640))
	must(t, os.Chown(environment, 0, account.GID))
	// v0.3.24 ignores the DSN, so a wrapper records what billet receives.
	must(t, os.WriteFile(filepath.Join(bin, "billet"), fmt.Appendf(nil, `#!/bin/sh
printf '%%s\n' "$(id -u) $1 $2 $BILLET_STATE_DSN" >>%s
exec %s "$@"
`, paste.Command(log), paste.Command(s.deployment.Billet)), 0o755))
	s.prelude += strings.NewReplacer("/etc/billet/server.env", environment, "--uid=billet", "--uid="+account.User,
		"/var/lib/billet/server", s.controllers[0].StateDir).
		Replace(blockOf(t, "controllers", "Load the PostgreSQL DSN", "with_dsn")) +
		"PATH=" + paste.Command(bin) + `:$PATH; sudo() { if [ "$1" = -u ]; then with_dsn "${@:3}"; else "$@"; fi; }` + "\n"

	node := s.deployment.AddNode("issued")
	s.issueByGuide(node)
	s.wantConnected(node)
	// A failure must reach the shell, because the guide joins commands with &&.
	s.wantFailure(s.hosts[0], guideBlock(t, enrollHeading, "nodes deny"))
	s.enrollTwice()

	var want strings.Builder
	for _, command := range []string{"ca issue", "nodes deny", "nodes pending", "nodes deny", "ca token", "nodes approve"} {
		fmt.Fprintln(&want, account.UID, command, dsn)
	}
	got, err := os.ReadFile(log)
	must(t, err)
	if string(got) != want.String() {
		t.Errorf("billet received:\n%swant:\n%s", got, &want)
	}
}
