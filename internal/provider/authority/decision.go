package authority

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// possibleDecision is the decision for one combination of values of the unknown arguments.
type possibleDecision struct {
	decision wireshare.Decision
	err      error
}

// hasSameEffect reports whether two candidates have the same effect. All refusals count as the
// same, because a refusal changes nothing.
func (candidate possibleDecision) hasSameEffect(other possibleDecision) bool {
	if candidate.err != nil || other.err != nil {
		return candidate.err != nil && other.err != nil
	}
	a, b := candidate.decision, other.decision
	return a.Action == b.Action && a.Fingerprint == b.Fingerprint &&
		a.ReplacesLocal == b.ReplacesLocal && a.ReplacesPublished == b.ReplacesPublished
}

// writePermissionArgument is an argument that can allow a write. setMostPermissive gives the
// argument its most permissive value.
type writePermissionArgument struct {
	name              string
	unknown           bool
	setMostPermissive func(*wireshare.Settings)
}

// writePermissionArguments returns the arguments that a decision can depend on. For a consent
// argument, only one value can change the decision: the value that the refusal tells the user to
// set.
func (resolved resolvedConfig) writePermissionArguments(
	m *model, observed wireshare.Observation,
) []writePermissionArgument {
	offered := map[string]string{}
	var refusal *wireshare.Refusal
	_, err := wireshare.Decide(observed, resolved.acceptedFingerprint, resolved.decisionSettings,
		time.Now())
	if errors.As(err, &refusal) {
		for _, candidate := range refusal.Consents {
			offered[candidate.Attribute] = candidate.Value
		}
	}
	return []writePermissionArgument{
		{"mint_if_absent", m.MintIfAbsent.IsUnknown() && resolved.isCreate,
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

// possibleDecisions decides for every combination of the unknown arguments. The first candidate
// leaves all of them unset, because unknown can become null. undecided names the arguments that
// matter.
func (resolved resolvedConfig) possibleDecisions(
	m *model, observed wireshare.Observation, checkStore func(wireshare.Decision) error,
) (candidates []possibleDecision, undecided []string) {
	combinations := []wireshare.Settings{resolved.decisionSettings}
	var names []string
	for _, candidate := range resolved.writePermissionArguments(m, observed) {
		if !candidate.unknown {
			continue
		}
		names = append(names, candidate.name)
		for _, settings := range combinations {
			candidate.setMostPermissive(&settings)
			combinations = append(combinations, settings)
		}
	}
	now := time.Now()
	for _, settings := range combinations {
		plan := wireshare.Plan{Accepted: resolved.acceptedFingerprint, Settings: settings}
		decision, err := plan.Preview(observed, now)
		if err == nil {
			err = checkStore(decision)
		}
		candidates = append(candidates, possibleDecision{decision, err})
	}
	for bit, name := range names { // this bit of an index says whether the argument is set
		for i := range candidates {
			if !candidates[i].hasSameEffect(candidates[i^1<<bit]) {
				undecided = append(undecided, name)
				break
			}
		}
	}
	return candidates, undecided
}

// anyMints reports whether any candidate mints an authority.
func anyMints(candidates []possibleDecision) bool {
	return slices.ContainsFunc(candidates, func(candidate possibleDecision) bool {
		return candidate.err == nil && candidate.decision.Action == wireshare.ActionMint
	})
}

func writesStore(decision wireshare.Decision) bool {
	return decision.Action == wireshare.ActionPublish || decision.Action == wireshare.ActionMint
}

// allowedDecisions returns the decisions of the candidates that are not refused.
func allowedDecisions(candidates []possibleDecision) (decisions []wireshare.Decision) {
	for _, candidate := range candidates {
		if candidate.err == nil {
			decisions = append(decisions, candidate.decision)
		}
	}
	return decisions
}

func (op *operation) logDecision(
	ctx context.Context, step string, resolved resolvedConfig, observed wireshare.Observation,
	d wireshare.Decision, err error,
) {
	local, published := observed.Local.Info, observed.Published.Info
	op.connections.Decided(ctx, step,
		"authority of deployment "+resolved.deployment+" in "+resolved.store.String(),
		string(d.Action), err, map[string]string{
			"accepted": resolved.acceptedFingerprint, "planned": d.Fingerprint,
			"local": local.Fingerprint, "local_previous": local.PreviousFingerprint,
			"published": published.Fingerprint, "published_previous": published.PreviousFingerprint,
		})
}
