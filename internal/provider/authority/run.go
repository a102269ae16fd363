package authority

import (
	"context"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/run"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// What one run keeps and deletes of published authorities.

// kindOfPlace is the kind of place that this resource holds.
const kindOfPlace = "published authority"

// planKeep notes, for the run, an object of the state that stays, and refuses a run that deletes
// what it keeps.
func (r *authority) planKeep(a aim, state model) diag.Diagnostics {
	thisRun, accepted := r.Connections.ThisRun(), tf.Fingerprint(state.Fingerprint)
	if !r.inState(state) {
		return tf.One(madeAnew(state))
	}
	if accepted != "" && !thisRun.Accept(deploymentOf(state.Deployment.ValueString()),
		r.foundAt(a, state), accepted) {
		return tf.One(mayMakeBeside(state, accepted))
	}
	clash := thisRun.PlanKeep(a.place.names(), state.withdraws() && !a.newStore)
	if clash == run.Replaced && !thisRun.IsCreated(state.itself()) {
		clash = "" // another host, which shares the store
	}
	return deletesWhatItKeeps(a.store, clash)
}

// planCreate notes a new object, for the run and for the destroy of what it replaces.
func (r *authority) planCreate(
	ctx context.Context, private tf.PrivateWriter, a aim, terms model,
) diag.Diagnostics {
	names, thisRun := a.place.names(), r.Connections.ThisRun()
	replacement := run.Replacement{Holds: names, Object: terms.itself(),
		Retains: terms.DeletionPolicy.ValueString() != policyDeletePublished}
	replacement.Unknown = names == nil || len(unknownFor(r.Connections, a.store)) > 0 ||
		terms.Deployment.IsUnknown() || terms.StateDir.IsUnknown()
	diags := tf.NoteValue(ctx, private, tf.ReplacementNote, replacement)
	if a.settings.Used != nil {
		diags.Append(tf.KeepConsents(ctx, private, a.settings.Used)...)
	}
	was := r.formerOf(terms)
	switch {
	case was.withdraws() && was.publishesAnother() &&
		!replacement.Keeps(placeOf(ctx, r.Connections, was.in()).names()):
		diags.Append(notTheAccepted(was))
	case replacement.Unknown && a.settings.UsedUp() != "":
		diags.Append(countedAnew(a.settings.UsedUp()))
	case replacement.Unknown && !terms.Deployment.IsUnknown() &&
		thisRun.PlanUnplaced(deploymentOf(terms.Deployment.ValueString())) != "":
		diags.Append(run.MayBeRenamed(ofDeployment(terms)))
	case terms.Deployment.IsUnknown() && thisRun.PlanUnnamed(kindOfPlace):
		diags.Append(run.MayBeRenamed("An authority"))
	case replacement.Unknown:
		switch deleted, lost := thisRun.PlanCreateSomewhere(kindOfPlace); {
		case deleted:
			diags.Append(mayDeleteWhatItKeeps("what a store holds"))
		case lost:
			diags.Append(run.MayMakeAnew("An authority", "authority"))
		}
	default:
		clash := thisRun.PlanCreate(names)
		if clash != run.Renamed && !was.withdraws() {
			clash = "" // with another host, which shares the store
		}
		diags.Append(deletesWhatItKeeps(a.store, clash)...)
	}
	thisRun.PlanCreate(terms.itself())
	return diags
}

// inState notes an object of the state that has accepted an authority, and says whether none is
// made anew.
func (r *authority) inState(state model) bool {
	return state.Fingerprint.IsNull() ||
		r.Connections.ThisRun().InState(deploymentOf(state.Deployment.ValueString()))
}

// planReplacement is the first half of a replacement. That it is one was to be known in a plan,
// which refreshes; an apply that finds it out stops.
func (r *authority) planReplacement(ctx context.Context, plan, state model) diag.Diagnostics {
	names := placeOf(ctx, r.Connections, state.in()).names()
	if r.Connections.ThisRun().WasRead(names) {
		if diags := run.RetainsTooLate("What is published at "+storeOf(state.Store).String(),
			state.withdraws(), plan.DeletionPolicy.ValueString() != policyDeletePublished,
			"deployment and state_dir"); diags != nil {
			return diags
		}
		return r.planDestroy(ctx, state, false)
	}
	if replaces(state.Deployment, plan.Deployment) {
		return tf.One(tf.KnownNow("deployment", state.Deployment.ValueString(),
			plan.Deployment.ValueString()))
	}
	return tf.One(tf.KnownNow("state_dir", state.StateDir.ValueString(), plan.StateDir.ValueString()))
}

// planDestroy says what a destroy leaves behind. It refuses to delete what another address of this
// run keeps, and what is no longer the accepted authority. forGood says that nothing replaces it.
func (r *authority) planDestroy(ctx context.Context, state model, forGood bool) diag.Diagnostics {
	accepted := tf.Fingerprint(state.Fingerprint)
	held := r.Connections.ThisRun().HeldAt(deploymentOf(state.Deployment.ValueString()))
	switch alone := r.inState(state); {
	case !alone && held != "" && held != accepted:
		return tf.One(run.MadeAnother("deployment "+state.Deployment.ValueString(), "authority", accepted,
			held))
	case !alone && held == "":
		return tf.One(madeAnew(state))
	}
	taken, ok := r.Connections.ThisRun().PlanEnd(kindOfPlace,
		deploymentOf(state.Deployment.ValueString()), accepted)
	switch {
	case taken != "":
		return tf.One(takesAnother(state, accepted, taken, held != ""))
	case !ok:
		return tf.One(mayMakeAnew(state))
	case forGood && !r.Connections.ThisRun().PlanEndForGood(kindOfPlace,
		deploymentOf(state.Deployment.ValueString())):
		return tf.One(run.MayBeRenamed(ofDeployment(state)))
	}
	diags := tf.One(destroyed(state))
	if !state.withdraws() {
		return diags
	}
	store := state.in()
	names := placeOf(ctx, r.Connections, store).names()
	if thisRun := r.Connections.ThisRun(); thisRun.IsHeld(names) || thisRun.IsHeld(state.itself()) {
		return nil // an apply that has replaced it just now: Delete leaves it to its replacement
	}
	switch clash := r.Connections.ThisRun().PlanDelete(names); {
	case clash != "":
		return deletesWhatItKeeps(store, clash)
	case !r.Connections.ThisRun().PlanDeleteOf(kindOfPlace):
		return tf.One(mayDeleteWhatItKeeps("what is published at " + store.String()))
	}
	if state.publishesAnother() {
		return tf.One(notTheAccepted(state))
	}
	if refused := r.checkReplication(ctx, state); refused.HasError() {
		return refused
	}
	return diags
}

// publishesAnother says that what is published is not the accepted authority.
func (m *model) publishesAnother() bool {
	published := tf.Fingerprint(m.PublishedFingerprint)
	return published != "" && published != tf.Fingerprint(m.Fingerprint)
}

const retainPolicy = `deletion_policy = "` + tf.PolicyRetain + `"`

func deletesWhatItKeeps(s store, clash run.Clash) diag.Diagnostics {
	return run.DeletesWhatItKeeps("What is published at "+s.String(), retainPolicy, "", clash)
}

// checkLost refuses a run that ends this object, whose authority is gone, and may make another or
// take one up.
func (r *authority) checkLost(state model, seen wireshare.Observation) diag.Diagnostics {
	if state.Fingerprint.IsNull() || seen.Local.State != wireshare.Absent && !state.storeOnly() ||
		seen.Published.State == wireshare.Unreadable ||
		seen.Published.Info.Fingerprint == tf.Fingerprint(state.Fingerprint) ||
		r.Connections.ThisRun().Lost(kindOfPlace, deploymentOf(state.Deployment.ValueString())) {
		return nil
	}
	return tf.One(mayMakeAnew(state))
}

func mayMakeAnew(state model) diag.Diagnostic {
	return run.MayMakeAnew(ofDeployment(state), "authority")
}

// planTake notes what is to be made, and what a new object finds, or adopts without a consent. It
// refuses that if the state has accepted another, also at an address that this run ends. One that
// finds nothing while another new object finds an authority is planned to adopt that.
func (r *authority) planTake(
	ctx context.Context, private tf.PrivateWriter, terms model, existing bool, choices []choice,
	seen wireshare.Observation, plan *model,
) diag.Diagnostics {
	deployment := deploymentOf(terms.Deployment.ValueString())
	at, host := placeOf(ctx, r.Connections, terms.in()).names(), hostOf(terms)
	reach := slices.Concat(host, at)
	found, comes := r.Connections.ThisRun().Found(deployment, reach)
	if comes && found != "" && !existing && mints(choices) {
		plan.unknown()
		plan.Fingerprint = types.StringValue(found)
		return tf.One(comesAfter(terms, found))
	}
	if mints(choices) {
		if !r.Connections.ThisRun().PlanMake(deployment) {
			return tf.One(madeAnew(terms))
		}
		if !r.Connections.ThisRun().PlanMakeAt(deployment, reach) {
			return tf.One(makesTwo(terms))
		}
		// Again, for others are planned at the same time.
		if found, _ := r.Connections.ThisRun().Found(deployment, reach); found != "" && !existing {
			return tf.One(makesBeside(terms, found))
		}
	}
	if existing {
		if one := choices[0]; one.err == nil && one.decision.Action == wireshare.ActionPublish {
			r.Connections.ThisRun().PlanFind(deployment, host, reach, one.decision.Fingerprint)
		}
		return nil
	}
	for _, one := range choices {
		found, where := one.decision.Fingerprint, at
		if one.decision.Action == wireshare.ActionPublish {
			where = host // as yet it is nowhere else
		}
		if one.err == nil && one.decision.Action != wireshare.ActionMint &&
			!r.Connections.ThisRun().PlanFind(deployment, where, reach, found) {
			return tf.One(makesBeside(terms, found))
		}
		if one.err != nil || one.decision.Action != wireshare.ActionAdopt || one.decision.Spends != nil {
			continue
		}
		var instead []string
		if terms.storeOnly() { // a successor needs no consent
			instead = []string{wireshare.Predecessor(seen.Published.Info)}
		}
		if ended := r.Connections.ThisRun().PlanTake(deployment, found, instead...); ended != "" {
			return tf.One(takesAnother(terms, ended, found, false))
		}
		return tf.NoteValue(ctx, private, takesNote, takes{
			Deployment: terms.Deployment.ValueString(), Fingerprint: found, Instead: instead,
		})
	}
	return nil
}

// comes says that another new object of this run brings an authority to the store of this one;
// found is its fingerprint, if it has one already.
func (r *authority) comes(a aim) (found string, comes bool) {
	deployment, at := deploymentOf(a.deployment), a.place.names()
	found, comes = r.Connections.ThisRun().Found(deployment, at)
	return found, comes && found != "" || r.Connections.ThisRun().MadeAt(deployment, at)
}

func mayDeleteWhatItKeeps(what string) diag.Diagnostic {
	return run.MayDeleteWhatItKeeps(what, retainPolicy)
}

// note notes an object of the state, with the consents that it has used, for what replaces it.
func (r *authority) note(state model, used consent.Ledger) {
	r.Connections.Show(state.Deployment.ValueString())
	for _, names := range []run.Names{state.itself(), state.unnamed()} {
		r.Connections.ThisRun().Was(names, func(any) any { return state })
	}
	r.spent(state, used)
}

// formerOf is what a new object replaces, if anything. One whose deployment is not known yet is
// known by its directory: unknown is not another.
func (r *authority) formerOf(m model) model {
	names := m.itself()
	if m.Deployment.IsUnknown() {
		names = m.unnamed()
	}
	was, _ := r.Connections.ThisRun().WasAt(names).(model)
	return was
}

// forgotten is what an object had accepted that this run has taken out of the state, and left. A
// renamed object comes after it then, and nothing else knows of it.
func (r *authority) forgotten(m model) string {
	deployment := deploymentOf(m.Deployment.ValueString())
	if !r.Connections.ThisRun().IsForgotten(deployment) {
		return ""
	}
	return r.Connections.ThisRun().Ended(deployment)
}

// spent notes consents, and returns all that objects of this deployment have used: what replaces
// one of them may be for another directory. While the deployment is not known, the directory tells.
func (r *authority) spent(m model, used consent.Ledger) consent.Ledger {
	thisRun := r.Connections.ThisRun()
	used = thisRun.Spent(m.unnamed(), used)
	if m.Deployment.IsUnknown() {
		return used
	}
	return thisRun.Spent(deploymentOf(m.Deployment.ValueString()), used)
}
