package authority

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// ModifyPlan shows what apply would do, or refuses it with both fingerprints. It reads and never
// writes, takes no lock and creates nothing. A new resource, and one whose store changes, is
// planned from what is there now; any other from what the refresh saw.
func (r *authority) ModifyPlan(
	ctx context.Context, req resource.ModifyPlanRequest, resp *resource.ModifyPlanResponse,
) {
	var plan, state, config model
	existing := !req.State.Raw.IsNull()
	if existing {
		resp.Diagnostics.Append(tf.Get(ctx, req.State, &state)...)
		resp.Diagnostics.Append(tf.NotedValue(ctx, req.Private, homeNote, &state.home)...)
	}
	times := state.Timeouts
	if !req.Plan.Raw.IsNull() {
		resp.Diagnostics.Append(tf.Get(ctx, req.Plan, &plan)...)
		times = plan.Timeouts
	}
	ctx, cancel := tf.Looking(ctx, times)
	defer cancel()
	if req.Plan.Raw.IsNull() {
		resp.Diagnostics.Append(r.planDestroy(ctx, state, true)...)
		resp.Diagnostics.Append(resp.Private.SetKey(ctx, tf.ReplacementNote, nil)...)
		return
	}
	resp.Diagnostics.Append(tf.Get(ctx, req.Config, &config)...)
	resp.Diagnostics.Append(config.isWhole()...)
	resp.Diagnostics.Append(tf.ComparePlaces(ctx, req.Private, resp.Private, existing,
		config.Deployment, config.StateDir, config.Store)...)
	before := plan
	known, diags := remember(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	if existing {
		r.note(state, known.used)
	} else {
		// Terraform hands the memory of what is replaced to this plan and not to the one at apply.
		known = memory{used: r.spent(plan, nil)}
	}
	plan.respell(ctx, r.Connections, config, state)
	if existing && (replaces(state.Deployment, plan.Deployment) ||
		replaces(state.StateDir, plan.StateDir)) {
		resp.Diagnostics.Append(r.planReplacement(ctx, plan, state)...)
		r.Connections.ThisRun().Was(plan.unnamed(), func(any) any { return state })
		if !resp.Diagnostics.HasError() {
			resp.Diagnostics.Append(r.foretell(ctx, plan, state)...)
		}
		return // Terraform asks for the create of a replacement with a null state
	}
	resp.Diagnostics.Append(
		r.planOne(ctx, req.Private, resp.Private, known, state, existing, &plan)...)
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(tf.Set(ctx, &resp.Plan, before, plan)...)
	}
	if existing && !resp.Plan.Raw.Equal(req.State.Raw) && !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(lockable(ctx, resp.Private, plan)...)
	}
}

// isWhole refuses a configuration that was valid, until ignore_changes took something out of it.
func (m *model) isWhole() diag.Diagnostics {
	missing := tf.Missing(map[string]attr.Value{"deployment": m.Deployment, "store": m.Store})
	if missing != "" {
		return tf.One(tf.IgnoresTooMuch(
			"The state has no " + missing + ", and the plan is not given any"))
	}
	if set, unknown := storesIn(m.Store); set > 1 || set+unknown == 0 {
		return tf.One(tf.IgnoresTooMuch(fmt.Sprintf("The plan is given %d stores, and not one", set)))
	}
	return nil
}

// lockable refuses an update where the lock of the host cannot be taken. Every apply takes it, also
// one that changes nothing but an argument.
func lockable(ctx context.Context, private tf.PrivateReader, plan model) diag.Diagnostics {
	seen, diags := kept(ctx, private)
	if seen == nil || seen.Local.Unlockable == "" {
		return diags
	}
	return append(diags, diagnostics(plan, &wireshare.Refusal{
		Err: wirecert.ErrLock, Detail: seen.Local.Unlockable,
		Local: seen.Local.Info.Fingerprint, Published: seen.Published.Info.Fingerprint,
	})...)
}

// foretell warns of what the create of a replacement is going to do, such as to make an authority.
// Terraform asks for two plans then, and shows the warnings of the first one alone. Only that one
// knows the state: it refuses another authority of what may be the same deployment, for a create
// that comes before its destroy would make one as if there had never been any.
func (r *authority) foretell(ctx context.Context, plan, state model) diag.Diagnostics {
	terms, unknown := plan.under(state)
	a := r.aimOf(ctx, terms, model{}, memory{used: r.spent(terms, nil)})
	sameDeployment := slices.Equal(unknown, []string{"deployment"})
	if len(unknown) > 0 && !sameDeployment || len(unknownFor(r.Connections, a.store)) > 0 {
		return nil
	}
	seen, err := wireshare.Observe(ctx, open(ctx, r.Connections, a.store, a.dir), a.dir, a.deployment)
	if err != nil {
		return nil // the second plan tells, for errors are shown
	}
	decision, err := wireshare.Decide(seen, "", a.settings, time.Now())
	switch {
	case err != nil:
		return nil
	case sameDeployment && decision.Action == wireshare.ActionMint && !state.Fingerprint.IsNull():
		return tf.One(madeAnew(state))
	case sameDeployment:
		return nil // the second plan warns of that
	}
	return warnings(terms, a.place, decision.Warnings)
}

// planOne plans an object that is new, or that stays.
func (r *authority) planOne(
	ctx context.Context, before tf.PrivateReader, after tf.PrivateWriter, known memory, state model,
	existing bool, plan *model,
) diag.Diagnostics {
	terms, unknown := plan.under(state)
	a := r.aimOf(ctx, terms, state, known)
	if existing && a.newStore && !a.store.placed {
		unknown = slices.DeleteFunc(unknown, isStore) // it is planned like a first one
	}
	diags := notKnownYet(state, terms, unknown)
	unread, _ := tf.IsNoted(ctx, before, tf.UnreadNote)
	settings := unknownFor(r.Connections, state.in())
	if existing && !unread && !a.moved && len(settings) > 0 {
		return append(diags, unguarded(terms, settings))
	}
	if existing {
		plan.carry(state)
		if a.newMode {
			plan.ID = types.StringNull()
		}
		if a.newStore {
			was := placeOf(ctx, r.Connections, state.in())
			now := storeOf(plan.Store)
			if unread && now.named(state.in()) {
				return append(diags, tf.KnownNow("the store", was.String(), a.place.String()))
			}
			if a.isInOtherAccount(was, state.in()) {
				return append(diags, otherAccount(was, a.place))
			}
			diags.Append(otherStore(was, a.place))
			if terms.storeOnly() && !a.store.placed {
				diags.Append(onlyCopyAtStake(state))
			}
		}
		if scheduled, _ := tf.IsNoted(ctx, before, scheduledNote); scheduled && !a.newStore &&
			plan.withdraws() {
			plan.PublishedAt = types.StringUnknown() // an apply stops, and a destroy goes through
			return append(diags, deletionGoesOn(state))
		}
		diags.Append(r.planKeep(a, state)...)
	} else {
		// What an apply takes out of the state at the same moment is known whole, or not at all.
		defer r.Connections.ThisRun().Plans(deploymentOf(terms.Deployment.ValueString()))()
		// Also where Terraform plans a tainted object as if there had never been one.
		former := r.formerOf(terms)
		a.accepted = tf.Fingerprint(former.Fingerprint)
		if was := placeOf(ctx, r.Connections, former.in()); a.isInOtherAccount(was, former.in()) {
			return append(diags, otherAccount(was, a.place))
		}
		diags.Append(r.planCreate(ctx, after, a, terms)...)
	}
	diags.Append(checkPlaces(a.dir, a.store)...)
	if diags.HasError() {
		return diags
	}
	diags.Append(r.decide(ctx, before, after, existing, a, terms, plan)...)
	if existing && slices.ContainsFunc(unknown, isStore) {
		// The store may turn out to be a new store, to which apply then publishes.
		plan.PublishedFingerprint, plan.PublishedAt = types.StringUnknown(), types.StringUnknown()
		plan.PublishedPreviousFingerprint = types.StringUnknown()
		plan.Outcome, plan.ReplacedFingerprint = types.StringUnknown(), types.StringUnknown()
		for _, argument := range a.settings.Standing() {
			diags.Append(replacesPerhaps(terms, argument[0], argument[1]))
		}
	}
	return diags
}

// under is the plan under the terms of the prior state: what of the identity is not known yet is
// not another one. unknown names it.
func (m *model) under(state model) (terms model, unknown []string) {
	terms = *m
	// A destroy goes by both, and is refused like an apply.
	terms.Outcome = state.Outcome
	if !state.DeletionPolicy.IsNull() {
		terms.DeletionPolicy = state.DeletionPolicy
	}
	for _, one := range []struct {
		name      string
		now, then *types.String
	}{{"deployment", &terms.Deployment, &state.Deployment}, {"state_dir", &terms.StateDir,
		&state.StateDir}} {
		if one.now.IsUnknown() {
			unknown = append(unknown, one.name)
			if !one.then.IsNull() {
				*one.now = *one.then
			}
		}
	}
	if !storeOf(m.Store).placed {
		unknown = append(unknown, "store")
		kind := storeOf(m.Store).kind // another one is another store, wherever it is
		if !state.Store.IsNull() && (kind == "" || kind == state.in().kind) {
			terms.Store, terms.home = state.Store, state.home
		}
	}
	return terms, unknown
}

// ValidateConfig refuses a file store inside state_dir, where it would take the place of billet's
// own files, as soon as both paths are known.
func (r *authority) ValidateConfig(
	ctx context.Context, req resource.ValidateConfigRequest, resp *resource.ValidateConfigResponse,
) {
	var config model
	resp.Diagnostics.Append(tf.Get(ctx, req.Config, &config)...)
	if !resp.Diagnostics.HasError() && !config.StateDir.IsNull() && !config.StateDir.IsUnknown() {
		resp.Diagnostics.Append(
			checkPlaces(tf.ExpandHome(config.StateDir.ValueString()), storeOf(config.Store))...)
	}
}

// checkPlaces holds the two paths apart.
func checkPlaces(dir string, s store) diag.Diagnostics {
	if s.kind != inFile || !s.placed || s.place == "" || dir == "" {
		return nil
	}
	if err := filestore.CheckPlaces(dir, s.place); err != nil {
		return tf.One(storeInside(err))
	}
	return nil
}
