package playbooks_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// releases holds the commit of each release that has the collection.
var releases = []string{"37d996a", "f886c25"}

// healthyFleet is a directory in testdata/healthy. Its inventory.yml is laid over an inventory of the
// controller a and the renewed node n1. Its a.yaml and n1.yaml, if any, replace the hosts' billet.yaml.
type healthyFleet struct {
	name, playbook string
	// refusedBy names the releases that refuse the fleet, and refusedOn216By those that do so only on
	// ansible-core 2.16. Checking these shows that the fleet still has the trait for which it is kept.
	refusedBy, refusedOn216By []string
}

var corpus = []healthyFleet{
	{name: "role", playbook: "retire"},
	{name: "loopback", playbook: "retire"},
	{name: "tls-router", playbook: "retire"},
	{name: "handwritten", playbook: "retire", refusedBy: []string{"f886c25"}},
	{name: "unused-by-adopt", playbook: "adopt", refusedBy: []string{"f886c25"}},
	{name: "unused-by-rotate", playbook: "rotate", refusedBy: []string{"f886c25"}},
	{name: "vault", playbook: "retire", refusedOn216By: []string{"f886c25"}},
	{name: "fact", playbook: "retire", refusedOn216By: releases},
	{name: "combined-fact", playbook: "retire", refusedBy: []string{"f886c25"}, refusedOn216By: releases},
}

func TestCorpus_TodayAcceptsWhatAReleaseAccepted(t *testing.T) {
	if os.Getenv("BILLET_TEST_COMPAT") == "" {
		t.Skip("run make test-compat")
	}
	t.Parallel()
	for _, release := range append([]string{"today"}, releases...) {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			f := runningFleet(t, newStandIn(t, augustStandIn), "a")
			if release != "today" {
				f.ansible = ansible.NewFrom(t, releasedCollection(t, release))
			}
			n := f.addNode("linux", "n1")
			f.rotateByHand()
			n.renew()
			is216 := strings.Contains(f.ansible.Play("--version").Output, "[core 2.16.")
			for _, healthy := range corpus {
				result := f.check(healthy)
				refused := slices.Contains(healthy.refusedBy, release) ||
					is216 && slices.Contains(healthy.refusedOn216By, release)
				if refused != (result.Status != 0) {
					t.Errorf("%s: %s exited with status %d:\n%s", healthy.name, healthy.playbook, result.Status, result.Output)
				}
			}
		})
	}
}

func releasedCollection(t *testing.T, commit string) string {
	t.Helper()
	dir := t.TempDir()
	output, err := programs.Command(t, "bash", "-o", "pipefail", "-c", `git -C "$0" archive "$1" ansible | tar -xC "$2"`,
		programs.Root(), commit, dir).CombinedOutput()
	if err != nil {
		t.Fatalf("%s must be in the history; in a shallow clone, run git fetch --unshallow: %v\n%s", commit, err, output)
	}
	return filepath.Join(dir, "ansible")
}

// check runs the healthy fleet's playbook in check mode, which makes every check of a real run.
func (f *fleet) check(healthy healthyFleet) ansible.Result {
	a, n := f.controllers[0], f.nodes[0]
	placeholders := strings.NewReplacer("STATE_DIR", a.stateDir, "PORT", a.port, "CERT", n.certificate, "BUNDLE", n.trustBundle)
	dir := f.t.TempDir()
	must(f.t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", "healthy", healthy.name))))
	fill := func(name, fallback string) string {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		if os.IsNotExist(err) {
			return fallback
		}
		must(f.t, errors.Join(err, os.WriteFile(path, []byte(placeholders.Replace(string(text))), 0o644)))
		return path
	}
	for name, config := range map[string]string{a.name: a.config, n.name: n.config} {
		f.inventory.host(name).BilletConfigFile = fill(name+".yaml", config)
	}
	variables := f.variables
	if healthy.playbook == "adopt" {
		variables.Fingerprint = hostsim.Judge(a.stateDir).Fingerprint
	}
	// With -e, the variables would outrank those of the fleet's own inventory.
	shared := map[string]map[string]extraVariables{"all": {"vars": variables}}
	return f.ansible.Play("--check", "--vault-password-file", ansible.WriteJSON(f.ansible, "password", 1234),
		"-i", ansible.WriteJSON(f.ansible, "inventory.json", f.inventory),
		"-i", ansible.WriteJSON(f.ansible, "variables.json", shared),
		"-i", fill("inventory.yml", ""), "billetdev.authority."+healthy.playbook)
}
