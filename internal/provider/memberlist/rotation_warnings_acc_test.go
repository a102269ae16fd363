package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

func TestAccRotationWarning_SuggestsRequireHealthyAgentsOnlyWhereItHelps(t *testing.T) {
	t.Parallel()
	const advice = "set require_healthy_agents = true"
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a") + harness.KeyLine("c"))
	s := harness.NewSession(t, w.Config(keepPrevious+rotateAt("1")))
	s.Apply(0)
	plan := func(arguments string) string {
		t.Helper()
		s.Configure(w.Config(keepPrevious+arguments) + harness.UnknownUntilApply(`"2"`))
		return s.Plan(harness.Changes)
	}
	// With an unknown trigger the plan reads no heartbeats, so other tests' agents do not matter.
	unknownTrigger := "rotate_when_changed = { at = " + harness.Unknown + " }\n"
	harness.Wants(t, plan(unknownTrigger), "Key may be rotated", advice)
	guardedPlan := plan(unknownTrigger + requireAgents)
	harness.Wants(t, guardedPlan, "Key may be rotated", "cut off from the API server")
	harness.WantsNot(t, guardedPlan, advice)
	harness.Wants(t, plan(rotateAt("1")+promoteKey("c")), "Key will be promoted", advice)
	harness.Wants(t, plan(rotateAt("2")), "Key will be rotated", advice)
	s.ApplySaved(0)
	for _, undo := range []string{rotateAt("2") + promoteKey("a"), rotateAt("3") + keysWO("a")} {
		output := plan(undo)
		harness.Wants(t, output, "This is an undo")
		harness.WantsNot(t, output, advice)
	}
}

func TestAccMemberlistSecret_RevertingTriggerWarnsOfKeyLoss(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	config := func(n int) string {
		return w.Config(fmt.Sprintf("keep_previous_key = true\nrotate_when_changed = { n = %d }", n))
	}
	s := harness.NewSession(t, config(1))
	s.Apply(0)
	s.Configure(config(2))
	s.Apply(0)
	s.Configure(config(1))
	harness.Wants(t, s.Plan(harness.Changes), "does not undo a rotation", "permanently",
		harness.Fingerprint("a"), "Only promote_key")
}

func TestAccOutdatedState_SaysToRequestRotationAgain(t *testing.T) {
	t.Parallel()
	const guide = "If the key does not change"
	manual.Guide(t, "key-rotation").Section(guide).Find("right cluster, and increase `generation` once more")
	for summary, test := range map[string]struct {
		recreates bool
		advice    []string
	}{
		"Key was already rotated": {advice: []string{"If the live key must go", "change rotate_when_changed again"}},
		// A different UID may be a healthy cluster behind a wrong context, so only the guide rotates again.
		"Secret was recreated": {recreates: true, advice: []string{"check the context", "rotation does not happen", manual.Anchor(guide)}},
	} {
		t.Run(summary, func(t *testing.T) {
			t.Parallel()
			i := newIncident(t, rotateAt("1"))
			outdated := i.State()
			i.apply(rotateAt("2") + keysWO("b"))
			if test.recreates {
				i.env.Remove()
				i.env.Put(harness.KeyLine("b"))
			}
			i.Write("terraform.tfstate", outdated)
			harness.Wants(t, i.apply(rotateAt("3")), append([]string{summary}, test.advice...)...)
			i.endsWith("b")
			i.apply(rotateAt("4"))
			if strings.Contains(stored(t, i.env), harness.KeyLine("b")) {
				t.Error("the leaked key has stayed")
			}
			i.Plan(harness.Empty)
		})
	}
}
