package livebillet

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	restartAnchor = "restart-the-controllers"
	issueAnchor   = "issue-a-node-certificate"
)

var providerMirror = sync.OnceValues(func() (string, error) {
	return acctest.BuildProvider(context.Background())
})

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// guideBlock returns the only shell block under a heading of the repair guide that contains text.
func guideBlock(t *testing.T, heading, text string) string {
	t.Helper()
	return blockOf(t, "ca-repair", heading, text)
}

// blockOf is guideBlock for the named guide.
func blockOf(t *testing.T, guide, heading, text string) string {
	t.Helper()
	return manual.Guide(t, guide).Section(heading).CodeWith(text, "shell")
}

// linkedFrom returns the section that the page's link to the anchor leads to.
func linkedFrom(t *testing.T, page manual.Page, anchor string) manual.Page {
	t.Helper()
	return manual.Guide(t, page.Find(`\]\(([\w-]+)\.md#`+anchor+`\)`)).At(anchor)
}

// host is the machine on which a block runs. Its fields replace the guide's paths and systemctl.
type host struct {
	stateDir, config, tlsDir string
	// systemctl is a command that takes systemctl's arguments. Empty means that no service runs.
	systemctl string
}

func (c *Controller) host() host {
	return host{stateDir: c.StateDir, config: c.Config, systemctl: c.SystemctlCommand()}
}

func (n *Node) host() host { return host{config: n.Config, tlsDir: n.TLSDir} }

// operator follows the guide. It changes only paths and placeholders in the blocks.
type operator struct {
	t                    *testing.T
	dir, provider, store string
	// values holds the value of each placeholder, such as OLD.
	values map[string]string
	env    []string
	// prelude defines the commands that need a live deployment.
	prelude string
	shell   string
}

// newOperator returns an operator with an empty file store in dir.
func newOperator(t *testing.T, dir string) *operator {
	programs.SkipUnlessAcceptance(t)
	mirror, err := providerMirror()
	must(t, err)
	storeFile := filepath.Join(dir, "store", "authority.json")
	must(t, os.Mkdir(filepath.Dir(storeFile), 0o700))
	return &operator{
		t: t, dir: dir, provider: acctest.ProviderBinary(mirror), store: "file=" + storeFile, shell: "bash",
		values: map[string]string{"STORE_FILE": storeFile},
		env: []string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir, "AWS_EC2_METADATA_DISABLED=true",
			wirecert.HostRootVariable + "=" + t.TempDir()},
	}
}

func (o *operator) command(h host, script string) *exec.Cmd {
	script = regexp.MustCompile(`\b[A-Z_]{3,}\b`).ReplaceAllStringFunc(script, func(word string) string {
		if value, known := o.values[word]; known {
			return value
		}
		return word
	})
	// A path that the host lacks must not become empty, which would point a command elsewhere.
	missing := filepath.Join(o.dir, "missing")
	script = strings.NewReplacer("/var/lib/billet/server", cmp.Or(h.stateDir, missing),
		"/etc/billet/billet.yaml", cmp.Or(h.config, missing),
		"/etc/billet/tls", cmp.Or(h.tlsDir, missing)).Replace(script)
	functions := fmt.Sprintf(`
terraform-provider-billet() { %s "$@"; }
authority() { terraform-provider-billet "$@" %s; }
systemctl() { %s "$@"; }
sudo() { "$@"; }
`, paste.Command(o.provider),
		paste.Command("--deployment", wirecerttest.Deployment, "--state-dir", h.stateDir, "--store", o.store),
		cmp.Or(h.systemctl, "true"))
	command := exec.CommandContext(o.t.Context(), o.shell, "-c", programs.UserUmask+functions+o.prelude+script)
	command.Dir, command.Env = o.dir, o.env
	return command
}

// run runs a script that must succeed, and returns its output.
func (o *operator) run(h host, script string) string {
	o.t.Helper()
	output, err := o.command(h, script).CombinedOutput()
	if err != nil {
		o.t.Fatalf("%s\n%v:\n%s", script, err, output)
	}
	return string(output)
}

// wantFailure runs a script that must fail, and returns its output.
func (o *operator) wantFailure(h host, script string) string {
	o.t.Helper()
	output, err := o.command(h, script).CombinedOutput()
	if err == nil {
		o.t.Fatalf("%s\nsucceeded:\n%s", script, output)
	}
	return string(output)
}

// find returns the last group of the pattern's first match, or the match if there is no group.
func (o *operator) find(pattern, text string) string {
	o.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(text)
	if match == nil {
		o.t.Fatalf("no match for %q in:\n%s", pattern, text)
	}
	return match[len(match)-1]
}

// restart follows the page's link to the controllers' restart, and calls check after each restart of a
// running server. The first host is the active controller.
func (o *operator) restart(page manual.Page, hosts []host, check func()) {
	o.t.Helper()
	steps := linkedFrom(o.t, page, restartAnchor)
	for _, h := range slices.Backward(hosts) {
		o.run(h, steps.CodeWith("try-restart"))
		check()
	}
	for _, h := range hosts {
		o.run(h, steps.CodeWith("enable --now"))
	}
}

// provision publishes a new authority as OLD, and adopts it on the hosts.
func (o *operator) provision(hosts ...host) {
	o.t.Helper()
	origin := host{stateDir: o.t.TempDir()}
	pair, err := wirecerttest.Mint(origin.stateDir, wirecerttest.Options{})
	must(o.t, err)
	o.values["OLD"] = pair.Fingerprint
	o.run(origin, "authority publish")
	for _, h := range hosts {
		o.run(h, "authority adopt --fingerprint OLD")
	}
}

func (o *operator) fingerprint(h host) string {
	o.t.Helper()
	certificate, err := os.ReadFile(wirecert.Path(h.stateDir, wirecert.CertificateName))
	must(o.t, err)
	fingerprint, err := wirecert.CertificateFingerprint(certificate)
	must(o.t, err)
	return fingerprint
}
