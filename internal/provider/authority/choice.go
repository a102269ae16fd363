package authority

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/run"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"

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
func (a aim) leaves(m *model, seen wireshare.Observation) []leave {
	offered := map[string]string{}
	var refusal *wireshare.Refusal
	_, err := wireshare.Decide(seen, a.accepted, a.settings, time.Now())
	if errors.As(err, &refusal) {
		for _, one := range refusal.Consents {
			offered[one.Attribute] = one.Value
		}
	}
	return []leave{
		{"mint_if_absent", m.MintIfAbsent.IsUnknown() && a.first,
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
func (a aim) choose(
	m *model, seen wireshare.Observation, takes func(wireshare.Decision) error,
) (choices []choice, undecided []string) {
	ways := []wireshare.Settings{a.settings}
	var names []string
	for _, one := range a.leaves(m, seen) {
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
		decision, err := wireshare.Decide(seen, a.accepted, settings, now)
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

// aim is what one call is about, read from the configuration and the state once.
type aim struct {
	deployment, dir string
	store           store
	place           place
	// accepted is the fingerprint in the state, "" without one.
	accepted string
	// newStore says that the store is another than that of the state.
	newStore bool
	// newMode is set when state_dir was added or removed.
	newMode bool
	// renamed says that the same store is named in other words: the refresh went by the old ones.
	renamed bool
	// newArguments says that the same store has another KMS key, description or tags in the
	// configuration.
	newArguments bool
	// moved says that a moved block brought the state: it tells of an authority that exists.
	moved bool
	// first says that there is no prior state: only then an authority may be made.
	first    bool
	settings wireshare.Settings
}

// memory is what private state adds to the prior state.
type memory struct {
	// used are the consents that were spent.
	used consent.Ledger
	// localPrevious is the previous authority of this host as last applied.
	localPrevious string
	// owner is what its deletions are known by; "" before the first apply.
	owner string
}

// aimOf is the aim of the model; prior is the state before, the zero model without one.
func (r *authority) aimOf(ctx context.Context, m, prior model, known memory) aim {
	a := aim{
		deployment: m.Deployment.ValueString(), dir: m.dir(),
		store: m.in(), accepted: tf.Fingerprint(prior.Fingerprint),
		moved: prior.moved(), first: prior.Store.IsNull(),
	}
	a.newMode = !a.first && m.storeOnly() != prior.storeOnly()
	if a.newMode && prior.storeOnly() {
		known.localPrevious = "" // recorded from the store, so it says nothing about this host
	}
	r.Connections.Show(a.deployment)
	a.store.owner = known.owner
	a.place = placeOf(ctx, r.Connections, a.store)
	a.newStore = !prior.Store.IsNull() &&
		!a.place.same(placeOf(ctx, r.Connections, prior.in()))
	if before := prior.in(); !prior.Store.IsNull() && !a.newStore {
		a.renamed = !a.store.named(before)
		a.newArguments = a.store.kmsKeyID != before.kmsKeyID || a.store.kind == secretsManager &&
			(a.store.description != before.description || !maps.Equal(a.store.tags, before.tags))
	}
	a.settings = wireshare.Settings{
		MintIfAbsent:            m.MintIfAbsent.ValueBool() && a.first,
		PublishRotations:        m.PublishRotations.ValueBool(),
		AllowReplacingPublished: tf.Fingerprint(m.AllowReplacingPublished),
		AllowReplacingLocal:     tf.Fingerprint(m.AllowReplacingLocal),
		NewStore:                a.newStore,
		Moved:                   !a.first && prior.storeOnly(),
		Used:                    known.used,
		PriorLocalPrevious:      known.localPrevious,
		Remembers:               !prior.Store.IsNull(),
		PriorReplaced:           tf.Fingerprint(prior.ReplacedFingerprint),
	}
	return a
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

// foundAt is where a new host finds what the object of the state has accepted; nil if that may be
// nowhere.
func (r *authority) foundAt(a aim, state model) run.Names {
	published := state.PublishedFingerprint.Equal(state.Fingerprint)
	if len(unknownFor(r.Connections, a.store)) > 0 && !published {
		return nil
	}
	return a.place.names()
}

// isInOtherAccount says that the store is named as before, and the credentials are of another
// account than that of the place where it was.
func (a aim) isInOtherAccount(was place, before store) bool {
	return was.account != "" && a.place.account != "" && was.account != a.place.account &&
		a.store.kind == before.kind && a.store.place == before.place
}
