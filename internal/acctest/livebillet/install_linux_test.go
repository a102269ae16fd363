package livebillet

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

const (
	installHeading     = "2. Install billet without starting it"
	startHeading       = "4. Start billet"
	firstEnrollHeading = "5. Enroll nodes"
	volumeHeading      = "With a ledger volume"
)

// laterSetting matches the keys that v0.3.24 rejects.
var laterSetting = regexp.MustCompile(`(?m)^ *bootstrap_(?:listen|addr): .*\n`)

// useGuideConfigs gives both hosts the guide's billet.yaml for v0.3.24.
func (s *site) useGuideConfigs(c *Controller, n *Node) {
	s.t.Helper()
	dir := filepath.Dir(n.Config)
	local := strings.NewReplacer("ADDRESS:7717", s.deployment.address, "NODE", n.Name,
		"/var/lib/billet/server", c.StateDir, "/etc/billet/app-private-key.pem", c.AppKey,
		"acme/app/.github/workflows/ci.yml@refs/heads/main", workflow, "label: small", "label: t",
		"/var/lib/billet/node", filepath.Join(dir, "state"), "/run/billet/locks", filepath.Join(dir, "lock"),
		"/etc/billet/tls", n.TLSDir)
	guide := manual.Guide(s.t, "controllers")
	// billet_config is the inventory's last variable, and YAML allows an indented document.
	_, server, _ := strings.Cut(guide.Section(installHeading).CodeWith("control_plane"), "billet_config:\n")
	for path, config := range map[string]string{c.Config: server, n.Config: guide.Section(firstEnrollHeading).CodeWith("tls:")} {
		must(s.t, os.WriteFile(path, []byte(local.Replace(laterSetting.ReplaceAllString(config, ""))), 0o644))
	}
}

// enrollByGuide enrolls the node under OLD, and checks that the node connects.
func (s *site) enrollByGuide(node *Node) {
	t := s.t
	block := func(text string) string { return blockOf(t, "controllers", firstEnrollHeading, text) }
	s.values["NODE"], s.values["FINGERPRINT"] = node.Name, s.values["OLD"]
	s.values["TOKEN"] = s.find(`--join-token (\S+)`, s.run(s.hosts[0], block("ca token")))

	enrolling, err := start(s.command(node.host(), block("--enroll")))
	must(t, err)
	defer enrolling.stop()
	key, err := enrolling.await(`this node's fingerprint +(\S+)\s`)
	must(t, err)
	must(t, s.controllers[0].awaitRequest(key[1], enrolling))
	s.values["NODE_KEY"] = key[1]
	s.run(s.hosts[0], block("nodes approve"))
	must(t, enrolling.wait())
	s.wantConnected(node)
}

func TestGuides_EnrollANodeAsPrinted(t *testing.T) {
	s := newSite(t, 1)
	node := s.deployment.AddNode("node")
	s.run(s.hosts[0], "systemctl stop billet-server")
	s.useGuideConfigs(s.controllers[0], node)
	s.run(s.hosts[0], blockOf(t, "controllers", startHeading, "billet-server"))
	must(t, os.Remove(node.TLSDir))
	s.enrollByGuide(node)
}

func TestGuides_IssueACertificateForANodeOfTheRoleDuringAnOverlap(t *testing.T) {
	s := newSite(t, 1)
	s.rotateByHand()
	node := s.deployment.AddNode("node")
	s.issueFrom("controllers", "Nodes that billet's role manages", node)
	s.wantConnected(node)
}

// The guide relies on this list to tell an early start from a different deployment's controller.
func TestGuides_ListTheNodesThatTrustAnInheritedController(t *testing.T) {
	s := newSite(t, 1)
	list := blockOf(t, "ca-repair", "If billet started before adopt ran", "nodes pending")
	if output := s.run(s.hosts[0], list); strings.Contains(output, "SHA256:") {
		t.Errorf("a controller without nodes lists a node:\n%s", output)
	}
	s.controllers[0].Issue("inherited")
	s.find(`inherited +SHA256:`, s.run(s.hosts[0], list))
}

// billet's role writes each value to server.env as it is, and sources that file in sh.
func TestGuides_QuotedDSNSurvivesTheShellOfTheRole(t *testing.T) {
	t.Parallel()
	const dsn = `postgres://billet:a$HOME;"#%27@db/billet?sslmode=verify-full&search_path=billet`
	var variables struct {
		Environment map[string]string `json:"billet_server_environment"`
	}
	must(t, yaml.Unmarshal([]byte(manual.Guide(t, "controllers").Section("With PostgreSQL").CodeWith("DSN")), &variables))
	value := regexp.MustCompile(`\{\{.*}}`).ReplaceAllLiteralString(variables.Environment["BILLET_STATE_DSN"], dsn)
	file := filepath.Join(t.TempDir(), "server.env")
	must(t, os.WriteFile(file, []byte("BILLET_STATE_DSN="+value+"\n"), 0o600))

	got, err := programs.Command(t, "sh", "-c", `set -a; . "$0"; printenv BILLET_STATE_DSN`, file).Output()
	if err != nil || string(got) != dsn+"\n" {
		t.Errorf("the shell read %q (%v), want %q", got, err, dsn)
	}
}

// billet takes an empty -limit for the whole fleet.
func TestGuides_ConvergeRunsOnlyWithAHost(t *testing.T) {
	t.Parallel()
	o := newOperator(t, t.TempDir())
	o.prelude = `billet() { echo "billet ran: $*"; }` + "\n"
	for _, heading := range []string{installHeading, startHeading, volumeHeading} {
		converge := blockOf(t, "controllers", heading, "fleet converge")
		for _, setting := range []string{"", "new_host=\n"} {
			o.find(`\A.*set new_host.*\n\z`, o.wantFailure(host{}, setting+converge))
		}
		o.find("billet ran: .* -limit b\\s", o.run(host{}, "new_host=b\n"+converge))
	}
}

func TestHeldHost_UndoesOnlyAnAdoptionThatTheStoreCanRepeat(t *testing.T) {
	t.Parallel()
	o, held := newOperator(t, t.TempDir()), host{stateDir: t.TempDir(), systemctl: "false"}
	o.provision(held)
	undo := blockOf(t, "ca-repair", "Retirement holds this host", "mv ")

	o.wantFailure(host{stateDir: held.stateDir}, undo) // billet is active there
	o.run(held, "mv STORE_FILE STORE_FILE.away")
	o.wantFailure(held, undo)
	o.run(held, "mv STORE_FILE.away STORE_FILE && authority status --fingerprint OLD")

	o.run(held, undo)
	// billet's role takes a host for new only if all three entries are absent.
	for _, name := range []string{"deployment-id", "ca", "authority-created"} {
		if _, err := os.Lstat(filepath.Join(held.stateDir, name)); !os.IsNotExist(err) {
			t.Errorf("%s is still there: %v", name, err)
		}
	}
	o.run(held, "authority adopt --fingerprint OLD && authority status")
}
