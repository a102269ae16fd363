package livebillet

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
)

// editedNodes issues a node for each row of the collection's table, and returns whether the table calls
// the node ready.
func (s *site) editedNodes() map[*Node]bool {
	s.t.Helper()
	table, err := os.ReadFile(filepath.Join(acctest.Root(), "ansible", "tests", "unit", "node_files.txt"))
	must(s.t, err)
	ready := map[*Node]bool{}
	for _, row := range regexp.MustCompile(`(?m)^(\S+) +\| (\S+) +\| (.+)$`).FindAllStringSubmatch(string(table), -1) {
		name, verdict, edit := row[1], row[2], row[3]
		n := s.controllers[0].Issue(name)
		must(s.t, os.WriteFile(filepath.Join(n.TLSDir, "expired.crt"), n.expiringAt(time.Now().Add(-time.Hour)), 0o644))
		s.run(host{stateDir: s.controllers[0].StateDir, tlsDir: n.TLSDir}, `set -e; cd /etc/billet/tls
			cp /var/lib/billet/server/ca/ca.crt new.crt; cp /var/lib/billet/server/ca/ca-previous.crt old.crt
			cat new.crt old.crt >ca.crt; `+edit)
		// The playbooks take a node's name only from the node's own billet.yaml.
		s.run(n.host(), "mkdir -p host_vars && echo 'authority_billet_config: /etc/billet/billet.yaml' >host_vars/"+name)
		ready[n] = verdict == "READY"
	}
	return ready
}

func TestNodeFiles_ARealNodeStartsExactlyWhereBothPlaybooksSaySo(t *testing.T) {
	s := newSite(t, 1)
	s.useTerraform()
	s.rotateByHand()
	ready := s.editedNodes()
	s.useAnsible(slices.Collect(maps.Keys(ready))...)
	status := s.run(host{}, guideBlock(t, repairHeading, "billetdev.authority.status"))
	retire := s.wantFailure(host{}, strings.TrimSpace(s.rotationBlock("Prepare", "retire --check"))+" -v")

	var stopped []string
	for _, line := range regexp.MustCompile(`Cannot start \(\d+\): (.+?)\.`).FindAllStringSubmatch(status, -1) {
		stopped = append(stopped, strings.Split(line[1], ", ")...)
	}
	for n, want := range ready {
		if err := n.Probe(); (err == nil) != want {
			t.Errorf("%s: ready = %t, but billet says: %v", n.Name, want, err)
		}
		if verdict := s.find(`ok: \[`+n.Name+`\].*"state": "(.+?)"`, retire); (verdict == "ready") != want {
			t.Errorf("%s: ready = %t, but retire says: %s", n.Name, want, verdict)
		}
		if slices.Contains(stopped, n.Name) == want {
			t.Errorf("%s: ready = %t, but status says that these nodes cannot start: %v", n.Name, want, stopped)
		}
	}
}
