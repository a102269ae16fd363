package authority

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// choice is what the plan would do if the arguments that are not known yet came out one way.
type choice struct {
	decision wireshare.Decision
	err      error
}

// sameAs says that both do the same. Why one is refused makes no difference: nothing is done then.
func (c choice) sameAs(other choice) bool {
	if c.err != nil || other.err != nil {
		return c.err != nil && other.err != nil
	}
	a, b := c.decision, other.decision
	return a.Action == b.Action && a.Fingerprint == b.Fingerprint &&
		a.ReplacesLocal == b.ReplacesLocal && a.ReplacesPublished == b.ReplacesPublished
}

// leave is an argument that allows something, and what it allows at most.
type leave struct {
	name    string
	unknown bool
	grant   func(*wireshare.Settings)
}

// leaves are the arguments that a decision may hang on. A consent counts only for what the refusal
// without it offers: any other value of it is as good as none.
func (t target) leaves(m *model, seen wireshare.Observation) []leave {
	offered := map[string]string{}
	var refusal *wireshare.Refusal
	_, err := wireshare.Decide(seen, t.accepted, t.settings, time.Now())
	if errors.As(err, &refusal) {
		for _, one := range refusal.Consents {
			offered[one.Attribute] = one.Value
		}
	}
	return []leave{
		{"mint_if_absent", m.MintIfAbsent.IsUnknown() && t.creates,
			func(s *wireshare.Settings) { s.MintIfAbsent = true }},
		{wireshare.PublishRotations, m.PublishRotations.IsUnknown(),
			func(s *wireshare.Settings) { s.PublishRotations = true }},
		{wireshare.AllowReplacingPublished, m.AllowReplacingPublished.IsUnknown(),
			func(s *wireshare.Settings) {
				s.AllowReplacingPublished = offered[wireshare.AllowReplacingPublished]
			}},
		{wireshare.AllowReplacingLocal, m.AllowReplacingLocal.IsUnknown(),
			func(s *wireshare.Settings) { s.AllowReplacingLocal = offered[wireshare.AllowReplacingLocal] }},
	}
}

// choose decides for every way in which the arguments that are not known yet can come out; first
// for none of them set, for unknown can still become null. undecided names those that make a
// difference.
func (t target) choose(
	m *model, seen wireshare.Observation, takes func(wireshare.Decision) error,
) (choices []choice, undecided []string) {
	ways := []wireshare.Settings{t.settings}
	var names []string
	for _, one := range t.leaves(m, seen) {
		if !one.unknown {
			continue
		}
		names = append(names, one.name)
		for _, settings := range ways {
			one.grant(&settings)
			ways = append(ways, settings)
		}
	}
	now := time.Now()
	for _, settings := range ways {
		decision, err := wireshare.Decide(seen, t.accepted, settings, now)
		if err == nil {
			err = takes(decision)
		}
		choices = append(choices, choice{decision, err})
	}
	for bit, name := range names { // ways doubled with each name, so that its bit tells the half
		for i := range choices {
			if !choices[i].sameAs(choices[i^1<<bit]) {
				undecided = append(undecided, name)
				break
			}
		}
	}
	return choices, undecided
}

// mints says that a choice makes a new authority.
func mints(choices []choice) bool {
	return slices.ContainsFunc(choices, func(one choice) bool {
		return one.err == nil && one.decision.Action == wireshare.ActionMint
	})
}

func publishes(decision wireshare.Decision) bool {
	return decision.Action == wireshare.ActionPublish || decision.Action == wireshare.ActionMint
}

// allowed returns the decisions of the choices that are not refused.
func allowed(choices []choice) (decisions []wireshare.Decision) {
	for _, c := range choices {
		if c.err == nil {
			decisions = append(decisions, c.decision)
		}
	}
	return decisions
}

func (op *operation) logDecision(
	ctx context.Context, step string, t target, seen wireshare.Observation, d wireshare.Decision,
	err error,
) {
	local, published := seen.Local.Info, seen.Published.Info
	op.connections.Decided(ctx, step, "authority of deployment "+t.deployment+" in "+t.store.String(),
		string(d.Action), err, map[string]string{
			"accepted": t.accepted, "planned": d.Fingerprint,
			"local": local.Fingerprint, "local_previous": local.PreviousFingerprint,
			"published": published.Fingerprint, "published_previous": published.PreviousFingerprint,
		})
}
