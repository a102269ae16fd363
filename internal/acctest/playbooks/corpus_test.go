package playbooks_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// corpusFleet is a directory in testdata/healthy or testdata/unhealthy. Its inventory.yml is laid over
// an inventory of the controller a and the renewed node n1. Its a.yaml and n1.yaml, if any, replace the
// hosts' billet.yaml, and its packaged.yaml is /etc/billet/billet.yaml on n1.
type corpusFleet struct {
	name, playbook string
	flags          []string
	// unitConfig is the --config of a disabled billet-node.service on n1. Without it, n1 has no unit.
	unitConfig string
	// unlisted names the nodes that billet's list of admitted nodes lacks.
	unlisted []string
	// today is a part of what today's collection prints.
	today string
}

// corpus is keyed by directory. Today's collection accepts every healthy fleet, and no other fleet.
var corpus = map[string][]corpusFleet{
	"healthy": {
		{name: "role", playbook: "retire"},
		{name: "loopback", playbook: "retire"},
		{name: "tls-router", playbook: "retire"},
		{name: "handwritten", playbook: "retire"},
		{name: "unused-by-adopt", playbook: "adopt"},
		{name: "unused-by-rotate", playbook: "rotate"},
		{name: "vault", playbook: "retire"},
		{name: "fact", playbook: "retire"},
		{name: "combined-fact", playbook: "retire"},
		{name: "leftover-config", playbook: "retire"},
		{name: "packaged-unit", playbook: "retire", unitConfig: packagedConfig, today: "ready (1): n1"},
		{name: "packaged-sample", playbook: "retire", unitConfig: packagedConfig, today: "ready (1): n1"},
		{name: "mac", playbook: "retire", today: "2 of 2 nodes are ready."},
		{name: "outsiders", playbook: "retire", today: "no host showed a certificate (1): lazy."},
		{name: "unreadable-list", playbook: "retire", today: "The list of admitted nodes could not be read"},
		{name: "abandoned-gpu", playbook: "retire", today: "given up (1): n2."},
		{name: "unlisted-loopback", playbook: "retire", unlisted: []string{"lazy"}, today: "cannot be loaded (1): db1."},
	},
	"unhealthy": {
		{name: "drop-in", playbook: "retire", today: "has not renewed (1): n2"},
		{name: "gpu", playbook: "retire", today: "has not renewed (1): n2"},
		{name: "gpu", playbook: "retire", flags: []string{"--limit", "!n2"}, today: "was not checked (1): n2"},
		{name: "old-key", playbook: "retire", today: "does not match its certificate (1): n1"},
		{name: "two-names", playbook: "rotate", today: "are the same machine and state directory"},
		{name: "two-names", playbook: "retire", today: "are the same machine and state directory"},
		{name: "unit-variable", playbook: "retire", unitConfig: "${CONFIG}", today: "its files disagree (1): n1"},
		{name: "disabled-unit", playbook: "retire", unitConfig: packagedConfig, today: "its files disagree (1): n1"},
		{name: "locked-vault", playbook: "retire", today: "or cannot be computed, for n2."},
		{name: "invalid-host-vars", playbook: "retire", today: "These hosts may be nodes"},
		{name: "lost-ledger", playbook: "retire", unlisted: []string{"n1", "lazy"},
			today: "lacks nodes that retire inspected (1): n1."},
	},
}

func TestCorpus_TodayAcceptsOnlyTheHealthyFleets(t *testing.T) {
	t.Parallel()
	f := newCorpusBase(t)
	for health, fleets := range corpus {
		for _, c := range fleets {
			t.Run(strings.Join(append([]string{c.name, c.playbook}, c.flags...), " "), func(t *testing.T) {
				result := f.check(t, health, c)
				if (health == "healthy") != (result.Status == 0) {
					t.Errorf("exited with status %d:\n%s", result.Status, result.Output)
				}
				harness.Wants(t, result.Output, c.today)
			})
		}
	}
}

// corpusBase is a fleet in an overlap. Both of its nodes run, but the node lazy has not renewed and
// is in no inventory.
type corpusBase struct {
	*fleet
	placeholders *strings.Replacer
}

func newCorpusBase(t *testing.T) corpusBase {
	t.Helper()
	if os.Getenv("BILLET_TEST_COMPAT") == "" {
		t.Skip("run make test-compat")
	}
	f := runningFleet(t, newStandIn(t, augustStandIn), "a")
	a := f.controllers[0]
	n, lazy := f.addNode("linux", "n1"), a.issue("lazy")
	oldKey := filepath.Join(t.TempDir(), "node.key")
	must(t, os.Rename(n.key, oldKey))
	f.rotateByHand()
	n.renew()
	n.start()
	lazy.start()
	return corpusBase{f, strings.NewReplacer("STATE_DIR", a.stateDir, "PORT", a.port,
		"CERT", n.certificate, "BUNDLE", n.trustBundle, "PROGRAM", n.program, "OLD_KEY", oldKey,
		"LAZY_CERT", lazy.certificate, "LAZY_BUNDLE", lazy.trustBundle, "LAZY_PROGRAM", lazy.program)}
}

// check runs the fleet's playbook in check mode, which makes every check of a real run.
func (f corpusBase) check(t *testing.T, health string, c corpusFleet) ansible.Result {
	a, n := f.controllers[0], f.nodes[0]
	dir := t.TempDir()
	must(t, os.CopyFS(dir, os.DirFS(filepath.Join("testdata", health, c.name))))
	fill := func(name, fallback string) string {
		path := filepath.Join(dir, name)
		text, err := os.ReadFile(path)
		if os.IsNotExist(err) {
			return fallback
		}
		must(t, errors.Join(err, os.WriteFile(path, []byte(f.placeholders.Replace(string(text))), 0o644)))
		return path
	}
	for name, config := range map[string]string{a.name: a.config, n.name: n.config} {
		f.inventory.host(name).BilletConfigFile = fill(name+".yaml", config)
	}
	f.inventory.host(n.name).Python = ""
	if path := fill("packaged.yaml", ""); path != "" {
		packaged, err := os.ReadFile(path)
		must(t, err)
		f.inventory.host(n.name).Python = ansible.PythonWithPackagedConfig(t, packaged)
	}
	if c.unitConfig != "" {
		host := f.inventory.host(n.name)
		host.Python = pythonWithDisabledUnit(t, host.Python, c.unitConfig)
	}
	for _, name := range c.unlisted {
		row := filepath.Join(admittedDir(a.stateDir), name)
		must(t, os.Remove(row))
		t.Cleanup(func() { must(t, os.WriteFile(row, nil, 0o644)) })
	}
	variables := f.variables
	if c.playbook == "adopt" {
		variables.Fingerprint = hostsim.Judge(a.stateDir).Fingerprint
	}
	// With -e, the variables would outrank those of the fleet's own inventory.
	shared := map[string]map[string]extraVariables{"all": {"vars": variables}}
	return f.ansible.Play(append([]string{
		"--check", "--vault-password-file", ansible.WriteJSON(f.ansible, "password", 1234),
		"-i", ansible.WriteJSON(f.ansible, "inventory.json", f.inventory),
		"-i", ansible.WriteJSON(f.ansible, "variables.json", shared),
		"-i", fill("inventory.yml", ""), "billetdev.authority." + c.playbook,
	}, c.flags...)...)
}
