//go:build linux

package hostcmd_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// site is one controller, one node and a file store, on which the repair guide's commands run as printed.
type site struct {
	*hosts
	fleet            *harness.Fleet
	controller, node string
	// first is the fingerprint of the deployment's first authority.
	first string
}

func newSite(t *testing.T) *site {
	t.Parallel()
	s := &site{fleet: harness.NewFleet(t), node: t.TempDir()}
	s.hosts = &hosts{t: t, store: "file=" + s.fleet.Store}
	s.controller, s.first = s.fleet.Publisher()
	s.run(changed, "adopt", s.controller) // writes deployment-id
	return s
}

// shell returns a script of the guide, with the guide's function and the given placeholders filled in.
func (s *site) shell(script string, placeholders ...string) *exec.Cmd {
	script = programs.UserUmask + manual.Guide(s.t, "ca-repair").CodeWith("authority() {") + "\n" + script
	shell := programs.Command(s.t, "sh", "-c", strings.NewReplacer(append(placeholders,
		"/usr/local/bin/terraform-provider-billet", paste.Quote(harness.Binary(s.t)), "DEPLOYMENT_ID", wirecerttest.Deployment,
		`"secrets_manager=billet/$id/node-wire-authority"`, paste.Quote(s.store),
		"/var/lib/billet/server", paste.Quote(s.controller), "/etc/billet/tls", paste.Quote(s.node))...).Replace(script))
	shell.Dir = s.node
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "AWS_EC2_METADATA_DISABLED=true", wirecert.HostRootVariable + "=" + s.node}
	return shell
}

func (s *site) do(script string, placeholders ...string) string {
	s.t.Helper()
	return strings.TrimSpace(exitsWith(s.t, 0, s.shell(script, placeholders...)))
}

// issue gives the node a certificate from the controller's current authority. As after billet's renewal,
// the bundle keeps the former authorities, which all have one subject.
func (s *site) issue() {
	s.do(`openssl req -new ` + newP256Key + `-nodes -keyout node.key -subj /CN=node |
  openssl x509 -req -CA /var/lib/billet/server/ca/ca.crt -CAkey /var/lib/billet/server/ca/ca.key -set_serial 1 -out node.crt &&
  cat /var/lib/billet/server/ca/ca*.crt >>ca.crt`)
}

func (s *site) nodeCommand() string {
	return manual.Guide(s.t, "ca-repair").Section("Ask a node").Code("shell")[0]
}

func TestRepairGuide_NodeCommandPrintsOnlyTheSigner(t *testing.T) {
	programs.RequireOpenSSL(t)
	s := newSite(t)
	wantSigner := func(when, want string) {
		if got := s.do(s.nodeCommand()); got != want {
			t.Errorf("%s: got %q, want %s", when, got, want)
		}
	}
	s.issue()
	wantSigner("one authority", s.first)
	_, next := s.fleet.Rotate(s.controller)
	s.do("mv ca.crt old.crt && cat /var/lib/billet/server/ca/ca.crt old.crt >ca.crt")
	wantSigner("before the renewal", s.first)
	s.do("cp old.crt ca.crt")
	s.issue()
	wantSigner("after the renewal", next)
	bundle := filepath.Join(s.node, "ca.crt")
	text, err := os.ReadFile(bundle)
	must(t, err)
	must(t, os.WriteFile(bundle, []byte("# bundle\n"+connecttest.CRLF(string(text))), 0o644))
	wantSigner("a comment and CRLF", next)
	s.do("openssl x509 -in /var/lib/billet/server/ca/ca.crt -trustout | cat old.crt - >ca.crt")
	wantSigner("a TRUSTED CERTIFICATE block", next)

	for _, damage := range []string{"cp old.crt ca.crt", ": >ca.crt", "rm ca.crt", "echo x >node.crt", "rm node.crt",
		"openssl() { return 127; }", "cp old.crt ca.crt; export SSL_CERT_FILE=/var/lib/billet/server/ca/ca.crt"} {
		s.issue()
		output := exitsWith(t, 1, s.shell(damage+"\n"+s.nodeCommand()))
		harness.Wants(t, output, "Cannot tell")
		harness.WantsNot(t, output, "SHA256:")
	}
}

func TestRepairGuide_KeepsTheAuthorityThatSignedTheNode(t *testing.T) {
	programs.RequireOpenSSL(t)
	for name, damage := range map[string]func(*site){
		"controller restored from a snapshot": func(s *site) {
			s.do("rm -r /var/lib/billet/server && cp -a snapshot /var/lib/billet/server")
		},
		"controller minted its own authority": func(s *site) {
			s.do("rm -r /var/lib/billet/server/ca /var/lib/billet/server/authority-created")
			s.fleet.Mint(s.controller, wirecerttest.Options{})
		},
		"store overwritten": func(s *site) { s.fleet.Publisher() },
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t)
			s.do("cp -a /var/lib/billet/server snapshot")
			s.fleet.Rotate(s.controller)
			s.run(changed, "publish", s.controller)
			s.issue()
			s.fleet.Retire(s.controller)
			s.run(changed, "publish", s.controller)
			damage(s)

			section := printed.Parse(exitsWith(t, 2, s.shell("authority status"))).Section(t)
			restore := strings.NewReplacer("CURRENT", s.do(s.nodeCommand()), "PREVIOUS", "none", "\n", " ").
				Replace(section.CodeWith("authority restore"))
			s.do(restore + printed.Parse(exitsWith(t, 1, s.shell(restore))).Line(t, "--allow-replacing"))
			s.do("authority status && openssl verify -trusted /var/lib/billet/server/ca/ca.crt node.crt")
		})
	}
}

func TestRepairGuide_AdoptsAfterAnEarlyStartAndKeepsTheFiles(t *testing.T) {
	const generated = "ffffffffffffffffffffffffffffffff"
	s := newSite(t)
	s.controller = s.fleet.Host()
	s.fleet.Mint(s.controller, wirecerttest.Options{Deployment: generated})
	writeDeploymentID(t, s.controller, generated+"\n")
	s.omitDeployment = true
	section := printed.Parse(exitsWith(t, 1, s.command("status", s.controller))).Section(t)
	moveAside := section.CodeWith("superseded-early")
	repair := moveAside + section.CodeWith("authority adopt")
	// A rebuilt host stops here, because billet restores its archive only on a host without an identity.
	s.do(moveAside + "test ! -e deployment-id")

	must(t, os.Rename(s.fleet.Store, s.fleet.Store+".away"))
	exitsWith(t, 1, s.shell(repair))
	must(t, os.Rename(s.fleet.Store+".away", s.fleet.Store))
	harness.Wants(t, s.do(repair), section.Find("`(Outcome: .*?)`"))
	s.do("authority status --fingerprint " + s.first + " && ls /var/lib/billet/server/ca.superseded-early-*/server/ca/ca.key")
}

func TestAdopt_GivesTheSameAdviceAfterWaiting(t *testing.T) {
	h, dir := &hosts{t: t, store: "file=" + harness.NewFleet(t).Store}, t.TempDir()
	refusal := exitsWith(t, 1, h.command("adopt", dir))
	golden.CheckShape(t, refusal)
	waited := exitsWith(t, 1, h.command("adopt", dir, "--wait", "--timeout=2s"))
	if !strings.HasSuffix(waited, strings.TrimPrefix(refusal, "Error:")) {
		t.Errorf("got:\n%s\nwant the ending:\n%s", waited, refusal)
	}
}

func TestCommands_EndAFailureWithALink(t *testing.T) {
	h := &hosts{t: t, store: "file=" + harness.NewFleet(t).Store}
	golden.CheckShape(t, exitsWith(t, 1, h.command("adopt", t.TempDir()+"/missing")))
}

func TestStatus_PrintsAnAdoptionThatWorksWithoutTheDeploymentFlag(t *testing.T) {
	s := newSite(t)
	standby := t.TempDir()
	s.run(changed, "adopt", standby)
	s.fleet.Rotate(s.controller)
	s.run(changed, "publish", s.controller)
	s.omitDeployment = true
	words := strings.Fields(printed.Parse(exitsWith(t, 2, s.command("status", standby))).Lines[0])
	exitsWith(t, 0, s.command(words[0], standby, words[1:]...))
	exitsWith(t, 0, s.command("status", standby))
}

func TestCommands_PrintNoLineThatOverridesAnUnknownFingerprint(t *testing.T) {
	s := newSite(t)
	standby := t.TempDir()
	s.run(changed, "adopt", standby)
	unknown := s.fleet.Mint(t.TempDir(), wirecerttest.Options{})
	wantNoLine := func(status int, command, dir string) {
		t.Helper()
		if lines := printed.Parse(exitsWith(t, status, s.command(command, dir, "--fingerprint", unknown))).Lines; len(lines) > 0 {
			t.Errorf("%s printed %q", command, lines)
		}
	}
	s.fleet.Rotate(s.controller)
	wantNoLine(1, "publish", s.controller)
	wantNoLine(2, "status", s.controller)
	s.run(changed, "publish", s.controller)
	wantNoLine(1, "adopt", standby)
	wantNoLine(2, "status", standby)
}
