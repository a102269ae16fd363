package authority

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/run"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// decide fills in the plan from what the refresh saw, or from another look.
func (r *authority) decide(
	ctx context.Context, before tf.PrivateReader, after tf.PrivateWriter, existing bool, a aim,
	terms model, plan *model,
) diag.Diagnostics {
	unknown := unknownFor(r.Connections, a.store)
	seen, unread, diags := seenBefore(ctx, before, existing)
	unread = unread && !a.newStore // of another store the refresh knows nothing, looked or not
	nameless := terms.Deployment.IsUnknown() || terms.StateDir.IsUnknown()
	switch {
	case existing && plan.ID.IsNull() && nameless:
		plan.ID = types.StringUnknown() // what it is made of is not known yet
	case existing && plan.ID.IsNull():
		plan.ID = terms.id() // an import that could not look has none
	}
	switch {
	case nameless, !a.store.placed, unread, len(unknown) > 0:
		if replaced, _ := remember(ctx, before); nameless && !existing && replaced.owner != "" &&
			!r.Connections.ThisRun().Refreshes() {
			return append(diags, run.ReplacesUnseen("An authority", "authority"))
		}
		if refused := r.planBlind(ctx, terms, a, existing, plan); refused != nil {
			return append(diags, refused...)
		}
		if !unread {
			diags.Append(storeNotKnown(unknown)...)
		}
		for _, argument := range a.settings.Standing() {
			diags.Append(replacesPerhaps(terms, argument[0], argument[1]))
		}
		return diags
	case diags.HasError():
		return diags
	case existing && seen == nil && !a.moved:
		// Apply would look once more, and Terraform takes another finding for a fault of the provider.
		return append(diags, neverRefreshed(terms))
	}
	store := open(ctx, r.Connections, a.store, a.dir)
	if seen == nil || a.newStore || a.renamed && seen.Published.State == wireshare.Unreadable {
		now, err := r.observe(ctx, store, a, seen)
		if err != nil {
			return append(diags, r.unlessForgotten(diagnostics(terms, err), terms, existing, plan)...)
		}
		seen = now
	}
	if a.newMode {
		var err error
		if seen.Local, err = wireshare.ObserveLocal(ctx, a.dir, a.deployment); err != nil {
			return append(diags, diagnostics(terms, err)...)
		}
	}
	if plan.ID.IsNull() || plan.ID.IsUnknown() { // another spelling of state_dir leaves it as it is
		plan.ID = terms.id()
	}
	return append(diags, r.planSeen(ctx, after, existing, a, terms, store, *seen, plan)...)
}

// planBlind is for a plan that can compare nothing: apply makes every check.
func (r *authority) planBlind(
	ctx context.Context, terms model, a aim, existing bool, plan *model,
) diag.Diagnostics {
	plan.unknown()
	if existing {
		return nil
	}
	accepted, beside := r.promised(ctx, terms, a)
	if beside != "" {
		return tf.One(mayMakeBeside(terms, beside))
	}
	plan.Fingerprint = accepted
	return nil
}

// observe is another look than that of the refresh, with what that one has seen.
func (r *authority) observe(
	ctx context.Context, store wireshare.ConditionalStore, a aim, seen *wireshare.Observation,
) (*wireshare.Observation, error) {
	now, err := wireshare.Observe(ctx, store, a.dir, a.deployment)
	if err != nil {
		return nil, err
	}
	if seen != nil {
		now.Local = seen.Local // apply plans again, and has to come to the same
		now = now.Since(*seen, a.newStore)
	}
	r.awaitPutBack(a, &now)
	return &now, nil
}

// unlessForgotten are the refusals of a plan. Where this run has taken the object out of the state
// that the new one replaces, there are none: the create refuses, and keeps what was accepted.
func (r *authority) unlessForgotten(
	refused diag.Diagnostics, terms model, existing bool, plan *model,
) diag.Diagnostics {
	accepted := r.forgotten(terms)
	if existing || accepted == "" {
		return refused
	}
	plan.ID = terms.id()
	plan.asBefore(r.formerOf(terms), accepted)
	return nil
}

// planSeen decides on what was seen.
func (r *authority) planSeen(
	ctx context.Context, after tf.PrivateWriter, existing bool, a aim, terms model,
	store wireshare.Withdrawer, seen wireshare.Observation, plan *model,
) diag.Diagnostics {
	choices, undecided := a.choose(plan, seen, func(decision wireshare.Decision) error {
		return checkPublish(ctx, store, seen, decision)
	})
	first := choices[0]
	r.decided(ctx, connection.InPlan, a, seen, first.decision, first.err)
	diags := warnings(terms, a.place, first.decision.Warnings)
	diags.Append(leftInStore(ctx, store, choices)...)
	diags.Append(a.ineffective(seen, first)...)
	var refused diag.Diagnostics
	if plan.foreseeAll(seen, choices, a.newStore) {
		known := existing && a.store.owner != "" // an import may rename another object
		if refused = r.planPublish(a, terms, known, first, seen); !refused.HasError() {
			refused = r.planTake(ctx, after, terms, known, choices, seen, plan)
		}
	} else if found, comes := r.comes(a); comes && !existing &&
		errors.Is(first.err, wireshare.ErrNothingToAdopt) {
		plan.unknown()
		return append(diags, comesAfter(terms, found))
	} else {
		refused = diagnostics(terms, first.err) // no value of any argument lifts it
	}
	if refused.HasError() {
		return append(diags, r.unlessForgotten(refused, terms, existing, plan)...)
	} else if len(refused) > 0 {
		return refused // it takes that of another resource, and what was decided is not done
	}
	if !existing {
		diags.Append(notePublished(ctx, after, a, first, seen.Local.Info)...)
	}
	if !existing || a.newStore {
		plan.PublishedAt = types.StringUnknown() // another host may publish the same once more
	}
	if a.newStore { // whatever is there at apply, or is not: what is accepted has to be there then
		plan.PublishedFingerprint, plan.PublishedPreviousFingerprint = types.StringUnknown(),
			types.StringUnknown()
	}
	if len(undecided) > 0 {
		plan.Outcome = types.StringUnknown()
		diags.Append(decidedAtApply(terms, undecided, choices))
	}
	return append(diags, keep(ctx, after, seen)...)
}

// ineffective warns of arguments that changed, and that what is done leaves without effect.
func (a aim) ineffective(seen wireshare.Observation, first choice) diag.Diagnostics {
	stays := !publishes(first.decision)
	if a.store.kind == secretsManager {
		stays = seen.Published.State != wireshare.Absent
	}
	if !a.newArguments || first.err != nil || !stays {
		return nil
	}
	return tf.One(otherArguments(a.store))
}

// promised is what a new object is going to accept wherever it publishes, if it replaces another
// one: the authority of its host, or else that of the other object. Apply plans a create without
// any memory of this plan, and Terraform holds it to the values that were shown: so nothing that
// came meanwhile is taken up. beside is what another object of the state has accepted, where this
// one may make an authority: Terraform plans the two in any order, so that it cannot be promised
// that one.
func (r *authority) promised(
	ctx context.Context, terms model, a aim,
) (promise types.String, beside string) {
	former := r.formerOf(terms)
	deployment := cmp.Or(terms.Deployment.ValueString(), former.Deployment.ValueString())
	if deployment == "" {
		return types.StringUnknown(), ""
	}
	accepted := cmp.Or(r.Connections.ThisRun().Ended(deploymentOf(deployment)),
		tf.Fingerprint(former.Fingerprint))
	known := accepted != ""
	if a.dir != "" {
		held, err := wireshare.ReadLocal(ctx, a.dir, deployment)
		if err != nil {
			return types.StringUnknown(), ""
		}
		if held != nil {
			if known && accepted != held.Info().Fingerprint {
				return types.StringUnknown(), "" // apply takes it, or keeps what was accepted
			}
			accepted = held.Info().Fingerprint
		}
	}
	switch {
	case known && !terms.StateDir.IsUnknown() && !terms.AllowReplacingLocal.IsUnknown() &&
		terms.AllowReplacingLocal.ValueString() == "":
		return types.StringValue(accepted), ""
	case accepted == "" && (a.settings.MintIfAbsent || terms.MintIfAbsent.IsUnknown()):
		beside = r.Connections.ThisRun().PlanPerhaps(deploymentOf(deployment), a.place.names())
	}
	return types.StringUnknown(), beside
}

// asBefore is the plan of an object that is out of the state, and of which nothing is left: as the
// one that was reviewed, which Terraform holds it to. The create refuses, and keeps what was
// accepted.
func (m *model) asBefore(was model, accepted string) {
	m.unknown()
	if !was.Fingerprint.IsNull() {
		id := m.ID
		m.carry(was)
		m.ID, m.Outcome, m.PublishedAt = id, types.StringUnknown(), types.StringUnknown()
		m.ReplacedFingerprint = types.StringNull()
	}
	m.Fingerprint = types.StringValue(accepted)
}

// decided logs what the decision table said.
func (r *authority) decided(
	ctx context.Context, step string, a aim, seen wireshare.Observation, d wireshare.Decision,
	err error,
) {
	r.Connections.Decided(ctx, step, "authority of deployment "+a.deployment+" in "+a.store.String(),
		string(d.Action), err, map[string]string{
			"accepted": a.accepted, "local": seen.Local.Info.Fingerprint,
			"local_previous": seen.Local.Info.PreviousFingerprint,
			"published":      seen.Published.Info.Fingerprint, "planned": d.Fingerprint,
			"published_previous": seen.Published.Info.PreviousFingerprint,
		})
}

// seenBefore is what the refresh saw, if the plan is to be made from it. unread says that the
// refresh could not look, since settings were not known: apply does then, and plans as this plan
// did.
func seenBefore(
	ctx context.Context, private tf.PrivateReader, refreshed bool,
) (seen *wireshare.Observation, unread bool, diags diag.Diagnostics) {
	if !refreshed {
		return nil, false, nil
	}
	unread, diags = tf.IsNoted(ctx, private, tf.UnreadNote)
	seen, more := kept(ctx, private)
	return seen, unread, append(diags, more...)
}

// checkPublish asks, when something would be published, whether the store would take it.
func checkPublish(
	ctx context.Context, store wireshare.ConditionalStore, seen wireshare.Observation,
	decision wireshare.Decision,
) error {
	if checker, ok := store.(publishChecker); ok && publishes(decision) {
		return checker.CheckPublish(ctx, seen.Local.DocumentSize)
	}
	return nil
}

// leftInStore warns, when something is published, of what earlier publishes left there.
func leftInStore(
	ctx context.Context, store wireshare.ConditionalStore, choices []choice,
) diag.Diagnostics {
	reporter, ok := store.(wireshare.LeftoverReporter)
	if !ok || !slices.ContainsFunc(choices, func(one choice) bool {
		return one.err == nil && publishes(one.decision)
	}) {
		return nil
	}
	names := reporter.Leftovers(ctx)
	if len(names) == 0 {
		return nil
	}
	return tf.One(leftByPublish(names))
}

// awaitPutBack takes what this run has deleted for published: apply puts it back before anything
// else.
func (r *authority) awaitPutBack(a aim, seen *wireshare.Observation) {
	gone, ok := r.Connections.ThisRun().Gone(a.place.own()).(wireshare.Body)
	if !ok || seen.Published.State != wireshare.Absent {
		return
	}
	if held, err := wireshare.DecodeDocument(gone.Bytes(), a.deployment); err == nil {
		seen.Published = wireshare.Side{State: wireshare.Whole, Info: held.Authority.Info(),
			PublishedAt: held.PublishedAt}
	}
}
