package livebillet

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const repairHeading = "Repair the authority"

// target holds placeholders, such as OLD. previous is empty outside an overlap.
type target struct{ current, previous string }

// repair restores the target, and restarts billet. The first host is the active controller.
func (o *operator) repair(to target, hosts ...host) {
	o.t.Helper()
	o.restore(to, hosts...)
	o.restart(manual.Guide(o.t, "ca-repair").Section(repairHeading), hosts, func() {})
}

// restore restores the target on each host with the consents that the command prints. No step may take
// the last copy of a key from a host.
func (o *operator) restore(to target, hosts ...host) {
	o.t.Helper()
	o.values["CURRENT"], o.values["PREVIOUS"] = o.values[to.current], cmp.Or(o.values[to.previous], "none")
	restore := strings.TrimSpace(guideBlock(o.t, repairHeading, "authority restore"))
	for _, h := range hosts {
		before := keysOn(o.t, h)
		output, err := o.command(h, restore).CombinedOutput()
		outcome := string(output)
		if err != nil {
			outcome = o.run(h, restore+" "+printed.Parse(outcome).Line(o.t, "--allow-replacing"))
		}
		o.find("Outcome: +(restored|already_held)", outcome)
		after := keysOn(o.t, h)
		if slices.ContainsFunc(before, func(key string) bool { return !slices.Contains(after, key) }) {
			o.t.Fatalf("the repair deleted a key from %s", h.stateDir)
		}
	}
	stage := "steady"
	if to.previous != "" {
		stage = "rotating from " + regexp.QuoteMeta(o.values[to.previous])
	}
	for _, h := range hosts {
		o.find("This host: .*"+stage, o.run(h, "authority status --fingerprint CURRENT"))
	}
}

func keysOn(t *testing.T, h host) (keys []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(h.stateDir, "ca*", "*.key"))
	must(t, err)
	for _, path := range paths {
		key, err := os.ReadFile(path)
		must(t, err)
		keys = append(keys, string(key))
	}
	return keys
}

func TestUndo_ReconnectsEveryNode(t *testing.T) {
	for name, test := range map[string]struct {
		controllers int
		retired     bool
	}{
		"one controller":                  {controllers: 1},
		"two controllers":                 {controllers: 2},
		"two controllers, after retiring": {controllers: 2, retired: true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSite(t, test.controllers)
			renewed, idle := s.controllers[0].Issue("renewed"), s.controllers[0].Issue("idle")
			s.rotateByHand(idle)
			renewed.Renew()
			if test.retired {
				s.retireByHand(renewed)
			}
			s.repair(target{current: "OLD"}, s.hosts...)
			s.wantConnected(idle)
			s.wantCutOff(renewed)
			s.issueByGuide(renewed)
			s.wantConnectedToEach(renewed, idle)
		})
	}
}

func TestEarlyRetirement_RepairReconnectsEveryNode(t *testing.T) {
	s := newSite(t, 2)
	s.useTerraform()
	renewed, idle := s.controllers[0].Issue("renewed"), s.controllers[0].Issue("idle")
	s.rotateByHand(idle)
	renewed.Renew()
	s.retireByHand(renewed)
	// These nodes trust only NEW.
	late, unmended := s.controllers[0].Issue("late"), s.controllers[0].Issue("unmended")
	s.wantCutOff(idle)

	s.useAnsible(renewed, idle, late)
	look := guideBlock(t, repairHeading, "billetdev.authority.status")
	report := s.run(host{}, look)
	s.find(regexp.QuoteMeta("Signed by "+s.values["NEW"]+" (2): late, renewed."), report)
	s.find(regexp.QuoteMeta("Signed by "+s.values["OLD"]+" (1): idle."), report)
	s.find(`Cannot connect to controller0, controller1 .* lacks the node's signer \(1\): idle\.`, report)
	s.wantConnected(renewed, late)

	for _, h := range s.hosts {
		s.restore(target{current: "NEW", previous: "OLD"}, h)
		s.wantConnected(renewed, late)
	}
	s.find(`Cannot connect to controller0, controller1 .* ca.crt lacks .*`+
		regexp.QuoteMeta(s.values["OLD"]+" (1): late."), s.run(host{}, look))
	s.run(s.hosts[0], guideBlock(t, repairHeading, ">target-ca.crt"))
	// Go cannot read two certificates that meet on one line, so the step must not rely on a final newline.
	s.run(late.host(), "truncate -s -1 /etc/billet/tls/ca.crt")
	s.run(late.host(), guideBlock(t, repairHeading, "billet-node"))
	s.wantConnected(renewed, late)
	report = s.run(host{}, look)
	s.find("Checked .* 3 nodes against controller0, controller1,", report)
	if strings.Contains(report, "Cannot connect") {
		t.Errorf("the report still has a finding:\n%s", report)
	}

	s.restartFrom(manual.Guide(t, "ca-repair").Section(repairHeading), renewed, late)
	s.wantConnectedToEach(renewed, idle, late)
	s.wantCutOff(unmended)
}

// The reader takes the target from the side that is still whole. This test needs no billet binary.
func TestDamage_StatusShowsTheTargetAndRestoreMendsTheOtherSide(t *testing.T) {
	t.Parallel()
	for damage, wholeSide := range map[string]string{
		": >STORE_FILE":              "This host",
		"truncate -s 900 STORE_FILE": "This host",
		"rm -r ca":                   "Published",
		"rm -r ./*":                  "Published",
		": >ca/ca.key":               "Published",
		"echo x >ca/ca.crt":          "Published",
		"rm ca/ca-previous.key":      "Published",
	} {
		t.Run(damage, func(t *testing.T) {
			o, h := newOperator(t, t.TempDir()), host{stateDir: t.TempDir()}
			o.provision(h)
			_, next, err := wirecerttest.Rotate(t.Context(), h.stateDir, wirecerttest.Deployment)
			must(t, err)
			o.values["NEW"] = next
			o.run(h, "authority publish && cd /var/lib/billet/server && "+damage)

			o.find("(?s)"+wholeSide+": +"+regexp.QuoteMeta(next)+".*"+regexp.QuoteMeta(o.values["OLD"]),
				o.wantFailure(h, "authority status"))
			o.repair(target{current: "NEW", previous: "OLD"}, h)
		})
	}
}
