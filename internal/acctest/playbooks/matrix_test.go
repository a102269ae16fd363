package playbooks_test

import (
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// matrixVariable makes the test inject each failure at every step. make test-playbook-failures sets it.
const matrixVariable = "BILLET_TEST_PLAYBOOK_FAILURES"

// scenario is a run of a playbook with two controllers. The active controller is also a node.
type scenario struct {
	name, playbook string
	// prepare returns what an operator does between the failed run and the next run.
	prepare func(f *fleet) (beforeRerun func())
	// quick holds the few failures that make test-all injects, in place of every failure at every step.
	quick []ansible.Injection
}

var scenarios = []scenario{{
	name: "rotate", playbook: "rotate",
	prepare: func(*fleet) func() { return func() {} },
	quick:   []ansible.Injection{{Step: "b: Adopt the new authority", Failure: ansible.Unreachable}},
}, {
	name: "retire", playbook: "retire",
	prepare: func(f *fleet) func() {
		f.rotateByHand()
		for _, n := range f.nodes {
			n.renew()
		}
		return func() {}
	},
}, {
	name: "retire before a node has renewed", playbook: "retire",
	prepare: func(f *fleet) func() {
		f.rotateByHand()
		f.nodes[0].renew()
		untouched := f.untouched()
		return func() {
			untouched()
			f.nodes[1].renew()
		}
	},
	quick: []ansible.Injection{{Step: "a: Read the node's certificates", Failure: ansible.Failed}},
}}

func (s scenario) start(t *testing.T) (f *fleet, beforeRerun func()) {
	f = runningFleet(t, newBillet(t, augustStandIn), "a", "b")
	f.addColocatedNode(f.controllers[0])
	f.inventory.add("linux", "a", f.inventory.host("a"))
	f.addNode("linux", "n1")
	return f, s.prepare(f)
}

// steps returns the steps of a run without an injected failure.
func (s scenario) steps(t *testing.T) []string {
	f, _ := s.start(t)
	_, steps := f.ansible.PlayInjected(ansible.Injection{}, f.arguments(s.playbook)...)
	return steps
}

func TestPlaybooks_CutOffNoNodeWhenAHostFails(t *testing.T) {
	t.Parallel()
	for _, s := range scenarios {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			injections := s.quick
			if os.Getenv(matrixVariable) != "" {
				injections = nil
				for _, step := range s.steps(t) {
					// An unreadable list is only a warning.
					if !strings.HasSuffix(step, ": List the admitted nodes") {
						injections = append(injections, ansible.Injection{Step: step, Failure: ansible.Failed})
					}
					injections = append(injections, ansible.Injection{Step: step, Failure: ansible.Unreachable})
				}
			}
			if len(injections) == 0 {
				t.Skip("run make test-playbook-failures")
			}
			for len(injections) > 0 {
				injections = s.failUntilChanged(t, injections)
			}
		})
	}
}

// failUntilChanged runs the playbook with one injected failure after another. It reuses one fleet
// for as long as the failed runs change nothing, which saves building a new fleet. After the first
// run that changes something, it runs the playbook to completion, and returns the injections that
// it has not tried.
func (s scenario) failUntilChanged(t *testing.T, injections []ansible.Injection) []ansible.Injection {
	f, beforeRerun := s.start(t)
	files := func() string { return harness.Tree(t, f.authorityPaths()...) }
	for before := files(); len(injections) > 0 && files() == before; injections = injections[1:] {
		t.Logf("%s: %s", injections[0].Failure, injections[0].Step)
		result, _ := f.ansible.PlayInjected(injections[0], f.arguments(s.playbook)...)
		harness.Wants(t, result.Output, "injected failure")
		if result.Status == 0 {
			t.Errorf("the playbook succeeded:\n%s", result.Output)
		}
		f.wantNodesConnect()
	}
	beforeRerun()

	f.play(s.playbook)
	previous := ""
	if s.playbook == "rotate" {
		previous = f.variables.Fingerprint
	}
	f.wantAuthority(hostsim.Judge(f.controllers[0].stateDir).Fingerprint, previous)
	f.wantRestarts("b", "a")
	for _, c := range f.controllers {
		if _, err := os.Stat(c.overlapFile()); os.IsNotExist(err) != (previous == "") {
			t.Errorf("authority-overlap on %s: %v", c.name, err)
		}
	}
	f.systemd.serve("b")
	f.wantNodesConnect()
	return injections
}

func TestPlaybooks_ChangeNothingIfACheckIsSkipped(t *testing.T) {
	t.Parallel()
	f := runningFleet(t, newBillet(t, augustStandIn), "a")
	f.addNode("linux", "n1")
	f.rotateByHand()
	defer f.untouched()()
	for playbook, check := range map[string]string{
		"adopt": "a: Record that the checks passed", "rotate": "a: Check that the controllers and the store agree",
		"retire": "a: Check that every node has renewed",
	} {
		result, _ := f.ansible.PlayInjected(ansible.Injection{Step: check, Failure: ansible.Skipped}, f.arguments(playbook)...)
		if result.Status == 0 || !strings.Contains(result.Output, " did not run") {
			t.Errorf("%s exited with status %d:\n%s", playbook, result.Status, result.Output)
		}
	}
}
