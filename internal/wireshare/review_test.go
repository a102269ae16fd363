package wireshare_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// scenario is the state of both sides at plan and at apply.
type scenario struct {
	local, published *wirecert.Authority
	settings         settings
	// laterLocal and laterPublished are the authorities at apply, or nil.
	laterLocal, laterPublished *wirecert.Authority
	// outcome is the expected outcome if the apply succeeds. stops is the expected error if the apply
	// is refused.
	outcome wireshare.Outcome
	stops   error
}

func scenarios(t *testing.T) map[string]scenario {
	old := newPair(t, wirecerttest.Options{})
	f, g := whole(t, old, nil), newAuthority(t, wirecerttest.Options{}, nil)
	again := newAuthority(t, wirecerttest.Options{Key: old.Key}, nil)
	next := newPair(t, wirecerttest.Options{Replaces: old.Fingerprint})
	n, retired := whole(t, next, &old), whole(t, next, nil)
	forward := settings{AllowReplacingPublished: old.Fingerprint}
	back := settings{AllowReplacingLocal: old.Fingerprint}
	mint, retires := mintSettings(), settings{PriorLocalPrevious: old.Fingerprint}
	const adopted, held = wireshare.OutcomeAdopted, wireshare.OutcomeAlreadyHeld
	changed := wireshare.ErrPlanChanged
	return map[string]scenario{
		// These changes are allowed: an earlier run, or another new controller, has already done what
		// was planned.
		"mint, and another host published":           {nil, nil, mint, nil, f, adopted, nil},
		"mint, and it is on both sides":              {nil, nil, mint, f, f, held, nil},
		"publish, and it is published":               {f, nil, settings{}, f, f, held, nil},
		"publish a rotation, and it is published":    {n, f, forward, n, n, held, nil},
		"adopt, and it is adopted":                   {nil, f, settings{}, f, f, held, nil},
		"adopt a rotation, and it is adopted":        {f, n, back, n, n, held, nil},
		"adopt a rotation, and the old one is aside": {f, n, back, nil, n, adopted, nil},
		// Every other change since the plan makes the apply fail.
		"mint, and this host has one":               {nil, nil, mint, f, nil, "", changed},
		"mint, and both sides have others":          {nil, nil, mint, f, g, "", wireshare.ErrDiffer},
		"publish, and another is published":         {f, nil, settings{}, f, g, "", wireshare.ErrDiffer},
		"publish, and this host has another":        {f, nil, settings{}, g, nil, "", changed},
		"publish, and this host has none":           {f, nil, mint, nil, nil, "", changed},
		"publish, and it was re-issued":             {f, nil, settings{}, again, nil, "", changed},
		"publish, and this host rotated":            {f, nil, settings{}, n, nil, "", changed},
		"publish, and both sides have another":      {f, nil, settings{}, g, g, "", changed},
		"publish, and both were re-issued":          {f, nil, settings{}, again, again, "", changed},
		"adopt, and both were re-issued":            {nil, f, settings{}, again, again, "", changed},
		"publish a rotation, and it was retired":    {n, f, forward, retired, f, "", changed},
		"publish a rotation, and the copy went":     {n, f, forward, n, nil, "", changed},
		"publish a rotation over a re-issued one":   {n, f, forward, n, again, "", changed},
		"adopt, and another is published":           {nil, f, settings{}, nil, g, "", changed},
		"adopt, and nothing is published":           {nil, f, mint, nil, nil, "", changed},
		"adopt, and it was re-issued":               {nil, f, settings{}, nil, again, "", changed},
		"adopt, and it was rotated":                 {nil, f, settings{}, nil, n, "", changed},
		"adopt, and this host has another":          {nil, f, settings{}, g, f, "", wireshare.ErrDiffer},
		"adopt a rotation, and it was retired":      {f, n, back, f, retired, "", changed},
		"hold, and both sides have another":         {f, f, settings{}, g, g, "", changed},
		"hold, and both were re-issued":             {f, f, settings{}, again, again, "", changed},
		"hold, and the copy went":                   {f, f, settings{}, f, nil, "", changed},
		"hold, and this host has none":              {f, f, settings{}, nil, f, "", changed},
		"hold, and the host retired":                {n, n, settings{}, retired, n, "", wireshare.ErrPublishedPresents},
		"hold, and it retired, as this state knows": {n, n, retires, retired, n, "", changed},
	}
}

// Apply observes again under the lock. If the observation differs from the reviewed plan, apply
// writes nothing and names both fingerprints.
func TestReview_RefusesChangesSincePlan(t *testing.T) {
	for name, s := range scenarios(t) {
		t.Run(name, func(t *testing.T) {
			dir, store := install(t, s.local), &memory{}
			if s.published != nil {
				store.body = encode(t, s.published)
			}
			request := plan(t, store, dir, "", s.settings)
			s.changeSides(t, dir, store)
			before, puts := tree(t, dir), store.puts
			res, err := apply(t, store, dir, request)
			if s.stops == nil {
				must(t, err)
				if res.Outcome != s.outcome {
					t.Errorf("outcome %s, want %s", res.Outcome, s.outcome)
				}
			} else {
				refusal(t, err, s.stops, s.laterLocal, s.laterPublished)
			}
			if r, _ := errors.AsType[*wireshare.Refusal](err); errors.Is(err, wireshare.ErrPlanChanged) &&
				request.Reviewed.Fingerprint != "" && !strings.Contains(r.Detail, " for "+request.Reviewed.Fingerprint) {
				t.Errorf("the refusal does not name the planned authority: %s", r.Detail)
			}
			if s.stops != nil || s.outcome == wireshare.OutcomeAlreadyHeld {
				sameTree(t, before, tree(t, dir))
			}
			if store.puts != puts {
				t.Error("the store was written")
			}
		})
	}
}

// These plans cannot come from an observation of the same host and store.
func TestReview_HoldsApplyToWhatElseThePlanKnew(t *testing.T) {
	keys := newKeyring(t)
	old, latest := keys["OLD"].Fingerprint, keys["NEW"].Fingerprint
	for name, c := range map[string]struct {
		dir     string
		request wireshare.Plan
		want    error
	}{
		"a create showed a different authority": {install(t, keys.authority(t, "OLD")),
			wireshare.Plan{Reviewed: &wireshare.Reviewed{Fingerprint: latest}}, wireshare.ErrPlanChanged},
		"a mint without a host finds the accepted authority": {"",
			wireshare.Plan{Accepted: old, Reviewed: &wireshare.Reviewed{Action: wireshare.ActionMint}}, wireshare.ErrPlanChanged},
		"the former store was rolled back": {install(t, keys.authority(t, overlap)), wireshare.Plan{
			Accepted: latest, Settings: settings{NewStore: true, PublishRotations: true},
			Reviewed: &wireshare.Reviewed{Observation: &wireshare.Observation{Earlier: wirecert.Info{Fingerprint: old}}},
		}, wireshare.ErrLocalAhead},
	} {
		store := &memory{body: encode(t, keys.authority(t, "OLD"))}
		if _, err := wireshare.Publish(t.Context(), store, c.dir, deployment, c.request); !errors.Is(err, c.want) || store.puts != 0 {
			t.Errorf("%s: %v after %d writes, want %v", name, err, store.puts, c.want)
		}
	}
}

// A first round would publish over each of the other writer's documents.
func TestReview_LetsARetryOnlyRepeatTheFirstRoundsDecision(t *testing.T) {
	keys := newKeyring(t)
	keys["NEW"] = newPair(t, wirecerttest.Options{Replaces: keys["OLD"].Fingerprint})
	for name, c := range map[string]struct {
		host      string
		firstRead []byte
		theirs    string
		want      error
	}{
		"filling an empty store does not become an overwrite":      {overlap, nil, "OLD", wireshare.ErrPlanChanged},
		"a retirement had read a version from before the rotation": {"NEW", encode(t, keys.authority(t, "OLD")), overlap, nil},
	} {
		theirs := encode(t, keys.authority(t, c.theirs))
		store := &memory{body: c.firstRead, beforeSwap: func(m *memory, _ int) {
			m.beforeSwap = nil
			m.set(theirs)
		}}
		_, err := wireshare.Publish(t.Context(), store, install(t, keys.authority(t, c.host)), deployment,
			wireshare.Command{Consent: keys["OLD"].Fingerprint})
		if !errors.Is(err, c.want) || bytes.Equal(store.body, theirs) != (c.want != nil) {
			t.Errorf("%s: %v after %d writes, want %v", name, err, store.puts, c.want)
		}
	}
}

// changeSides puts both sides into their state at apply.
func (s scenario) changeSides(t *testing.T, dir string, store *memory) {
	t.Helper()
	must(t, os.RemoveAll(filepath.Join(dir, "ca")))
	must(t, os.RemoveAll(wirecert.Path(dir, wirecert.MarkerName)))
	if s.laterLocal != nil {
		must(t, wirecerttest.Write(dir, s.laterLocal.Files()))
	}
	var body []byte
	if s.laterPublished != nil {
		body = encode(t, s.laterPublished)
	}
	store.set(body)
}

// The refusal carries the read error.
func TestPublish_RefusesIfHostOrStoreBecameUnreadable(t *testing.T) {
	f := newAuthority(t, wirecerttest.Options{}, nil)
	dir, store := install(t, f), &memory{}
	request := plan(t, store, dir, "", settings{})
	store.body = []byte("{}")
	result, err := apply(t, store, dir, request)
	refusal(t, err, wireshare.ErrPublishedUnreadable, nil, nil)
	refusal(t, request.Reviewed.Observation.CheckUnchanged(result.Observation), wireshare.ErrPublishedUnreadable, nil, nil)
	if !errors.Is(err, wireshare.ErrDocument) {
		t.Errorf("%v does not carry the reader's reason", err)
	}
	store.body = nil
	must(t, os.Remove(wirecert.Path(dir, wirecert.KeyName)))
	_, err = apply(t, store, dir, request)
	refusal(t, err, wireshare.ErrLocalUnreadable, nil, nil)
	if !errors.Is(err, wirecert.ErrIncomplete) || store.puts != 0 {
		t.Errorf("%d puts, error %v", store.puts, err)
	}
}

// If the plan could not read the host and the store, apply makes the whole decision itself.
func TestPublish_WithoutReviewedPlanRefusesDifferentAuthorities(t *testing.T) {
	a, b := newAuthority(t, wirecerttest.Options{}, nil), newAuthority(t,
		wirecerttest.Options{}, nil)
	dir, store := install(t, a), &memory{body: encode(t, b)}
	before := tree(t, dir)
	_, err := apply(t, store, dir, wireshare.Plan{Settings: mintSettings()})
	refusal(t, err, wireshare.ErrDiffer, a, b)
	sameTree(t, before, tree(t, dir))
	if store.puts != 0 {
		t.Error("the store was written")
	}
}
