package playbooks_test

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// releases holds the commit of each release that has the collection.
var releases = []string{"37d996a", "f886c25", "9670126", "d3a6a3a", "3507f558", "41eed184", "12a38c30", "78ca4f4b"}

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
	// refusedBy names the releases that refuse the fleet, and refusedOn216By those that do so only on
	// ansible-core 2.16. Checking these shows that the fleet still has the trait for which it is kept.
	refusedBy, refusedOn216By []string
}

// corpus is keyed by directory. Today's collection accepts every healthy fleet, and no other fleet.
var corpus = map[string][]corpusFleet{
	"healthy": {
		{name: "role", playbook: "retire"},
		{name: "loopback", playbook: "retire"},
		{name: "tls-router", playbook: "retire"},
		{name: "handwritten", playbook: "retire", refusedBy: []string{"f886c25"}},
		{name: "unused-by-adopt", playbook: "adopt", refusedBy: []string{"f886c25"}},
		{name: "unused-by-rotate", playbook: "rotate", refusedBy: []string{"f886c25"}},
		{name: "vault", playbook: "retire", refusedOn216By: []string{"f886c25"}},
		{name: "fact", playbook: "retire", refusedOn216By: []string{"37d996a", "f886c25"}},
		{name: "combined-fact", playbook: "retire", refusedBy: []string{"f886c25"}, refusedOn216By: []string{"37d996a"}},
		{name: "leftover-config", playbook: "retire", refusedBy: []string{"9670126"}},
		{name: "packaged-unit", playbook: "retire", unitConfig: packagedConfig, today: "ready (1): n1"},
		{name: "packaged-sample", playbook: "retire", unitConfig: packagedConfig, today: "ready (1): n1"},
		{name: "mac", playbook: "retire", today: "2 of 2 nodes are ready."},
		{name: "outsiders", playbook: "retire", today: "no host showed a certificate (1): lazy."},
		{name: "unreadable-list", playbook: "retire", today: "The list of admitted nodes could not be read"},
		{name: "abandoned-gpu", playbook: "retire", today: "given up (1): n2.", refusedBy: releases[:3]},
		{name: "unlisted-loopback", playbook: "retire", unlisted: []string{"lazy"}, today: "cannot be loaded (1): db1.",
			refusedBy: []string{"d3a6a3a", "41eed184"}, refusedOn216By: releases[:3]},
	},
	"unhealthy": {
		{name: "drop-in", playbook: "retire", today: "has not renewed (1): n2",
			refusedBy: []string{"37d996a", "f886c25", "d3a6a3a", "3507f558", "41eed184", "12a38c30", "78ca4f4b"}},
		{name: "gpu", playbook: "retire", today: "has not renewed (1): n2", refusedBy: releases[3:]},
		{name: "gpu", playbook: "retire", flags: []string{"--limit", "!n2"}, today: "was not checked (1): n2",
			refusedBy: releases[3:]},
		{name: "old-key", playbook: "retire", today: "does not match its certificate (1): n1", refusedBy: releases[3:]},
		{name: "two-names", playbook: "rotate", today: "are the same machine and state directory", refusedBy: releases[3:]},
		{name: "two-names", playbook: "retire", today: "are the same machine and state directory", refusedBy: releases[3:]},
		{name: "unit-variable", playbook: "retire", unitConfig: "${CONFIG}", today: "its files disagree (1): n1",
			refusedBy: []string{"37d996a", "f886c25", "9670126", "3507f558", "41eed184", "12a38c30", "78ca4f4b"}},
		{name: "disabled-unit", playbook: "retire", unitConfig: packagedConfig, today: "its files disagree (1): n1",
			refusedBy: []string{"9670126", "3507f558", "41eed184", "12a38c30", "78ca4f4b"}},
		{name: "locked-vault", playbook: "retire", today: "or cannot be computed, for n2.",
			refusedBy: []string{"d3a6a3a", "41eed184", "12a38c30", "78ca4f4b"}, refusedOn216By: releases[:3]},
		{name: "invalid-host-vars", playbook: "retire", today: "These hosts may be nodes",
			refusedBy: []string{"d3a6a3a", "41eed184", "12a38c30", "78ca4f4b"}, refusedOn216By: releases[:3]},
		{name: "lost-ledger", playbook: "retire", unlisted: []string{"n1", "lazy"},
			today:     "lacks nodes that retire inspected (1): n1.",
			refusedBy: []string{"d3a6a3a", "41eed184", "78ca4f4b"}, refusedOn216By: releases[:3]},
	},
}

func TestCorpus_TodayAcceptsOnlyTheHealthyFleets(t *testing.T) {
	t.Parallel()
	f := newCorpusBase(t)
	forEachFleet(t, func(t *testing.T, health string, c corpusFleet) {
		result := f.check(t, health, c)
		if (health == "healthy") != (result.Status == 0) {
			t.Errorf("exited with status %d:\n%s", result.Status, result.Output)
		}
		harness.Wants(t, result.Output, c.today)
	})
}

func TestCorpus_EachReleaseRefusesWhatIsRecorded(t *testing.T) {
	t.Parallel()
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			f := newCorpusBase(t)
			f.ansible = ansible.NewFrom(t, releasedCollection(t, release))
			is216 := strings.Contains(f.ansible.Play("--version").Output, "[core 2.16.")
			forEachFleet(t, func(t *testing.T, health string, c corpusFleet) {
				refused := slices.Contains(c.refusedBy, release) || is216 && slices.Contains(c.refusedOn216By, release)
				if result := f.check(t, health, c); refused != (result.Status != 0) {
					t.Errorf("exited with status %d:\n%s", result.Status, result.Output)
				}
			})
		})
	}
}

func forEachFleet(t *testing.T, test func(t *testing.T, health string, c corpusFleet)) {
	for health, fleets := range corpus {
		for _, c := range fleets {
			name := strings.Join(append([]string{c.name, c.playbook}, c.flags...), " ")
			t.Run(name, func(t *testing.T) { test(t, health, c) })
		}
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
	if host := f.inventory.host(n.name); c.unitConfig != "" {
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
