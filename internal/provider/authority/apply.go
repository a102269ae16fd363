package authority

import (
	"cmp"
	"context"
	"crypto/rand"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/sent"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Create mints, publishes or adopts. It looks again under the lock, and stops if the authority that
// the plan showed is no longer what would be accepted.
func (r *authority) Create(
	ctx context.Context, req resource.CreateRequest, resp *resource.CreateResponse,
) {
	var plan model
	resp.Diagnostics.Append(tf.Get(ctx, req.Plan, &plan)...)
	timeout, diags := plan.Timeouts.Create(ctx, tf.DefaultTimeout)
	resp.Diagnostics.Append(diags...)
	if resp.Diagnostics.HasError() {
		return
	}
	var before model
	switch accepted, was := r.forgotten(plan), r.formerOf(plan).Fingerprint; {
	case accepted != "" && accepted == tf.Fingerprint(was): // the plan went by that, too
		before.Fingerprint = was
	case accepted != "" && accepted == tf.Fingerprint(plan.Fingerprint):
		before.Fingerprint = plan.Fingerprint
	}
	// Also for an object that is kept only because the create failed.
	resp.Diagnostics.Append(tf.KeepConsents(ctx, resp.Private, r.spent(plan, nil))...)
	r.apply(ctx, timeout, step{plan: &plan, state: before, known: memory{used: r.spent(plan, nil)},
		reviewed: plan.reviewed(), private: resp.Private}, &resp.Diagnostics)
	if resp.Diagnostics.HasError() {
		if before.Fingerprint.IsNull() {
			return
		}
		// Without it the next run knows of no authority, and makes one.
		plan.ID, plan.Fingerprint = plan.id(), before.Fingerprint
		plan.fill(before)
	}
	resp.Diagnostics.Append(resp.State.Set(ctx, &plan)...)
	resp.Diagnostics.Append(tf.Identify(ctx, resp.Identity, plan.identity())...)
}

// Update does what was planned from the observation that the plan kept, or stops.
func (r *authority) Update(
	ctx context.Context, req resource.UpdateRequest, resp *resource.UpdateResponse,
) {
	var plan, state model
	resp.Diagnostics.Append(tf.Get(ctx, req.Plan, &plan)...)
	resp.Diagnostics.Append(tf.Get(ctx, req.State, &state)...)
	resp.Diagnostics.Append(tf.NotedValue(ctx, req.Private, homeNote, &state.home)...)
	timeout, diags := plan.Timeouts.Update(ctx, tf.DefaultTimeout)
	resp.Diagnostics.Append(diags...)
	seen, diags := kept(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	known, diags := remember(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	if !resp.Diagnostics.HasError() && (replaces(state.Deployment, plan.Deployment) ||
		replaces(state.StateDir, plan.StateDir)) {
		resp.Diagnostics.Append(tf.KnownNow("deployment and state_dir", state.subject(), plan.subject()))
	}
	if resp.Diagnostics.HasError() {
		return
	}
	a := r.aimOf(ctx, plan, state, known)
	reviewed, err := a.reviewed(seen, plan)
	if err != nil {
		resp.Diagnostics.Append(diagnostics(plan, err)...)
		return
	}
	r.apply(ctx, timeout, step{plan: &plan, state: state, known: known, reviewed: reviewed,
		private: resp.Private}, &resp.Diagnostics)
	if !resp.Diagnostics.HasError() {
		resp.Diagnostics.Append(resp.State.Set(ctx, &plan)...)
		resp.Diagnostics.Append(tf.Identify(ctx, resp.Identity, plan.identity())...)
	}
}

// reviewed is what the plan of an update showed; nil if it could show nothing.
func (a aim) reviewed(seen *wireshare.Observation, plan model) (*wireshare.Reviewed, error) {
	if seen == nil || plan.Fingerprint.IsUnknown() {
		return nil, nil
	}
	decision, err := wireshare.Decide(*seen, a.accepted, a.settings, time.Now())
	return &wireshare.Reviewed{Action: decision.Action, Observation: seen,
		Fingerprint: tf.Fingerprint(plan.Fingerprint)}, err
}

// step is what one apply carries out.
type step struct {
	plan     *model
	state    model
	known    memory
	reviewed *wireshare.Reviewed
	private  tf.PrivateWriter
}

// reviewed is what the plan of a create showed of the authority; nil if it could show nothing.
func (m *model) reviewed() *wireshare.Reviewed {
	accepted := tf.Fingerprint(m.Fingerprint)
	if accepted == "" {
		return nil
	}
	reviewed := &wireshare.Reviewed{Fingerprint: accepted}
	previous := m.LocalPreviousFingerprint
	if m.storeOnly() {
		previous = m.PublishedPreviousFingerprint
	}
	if !previous.IsUnknown() && !m.CertificatePEM.IsUnknown() &&
		!m.ReplacedFingerprint.IsUnknown() {
		reviewed.After = &wireshare.After{
			Previous:       tf.Fingerprint(previous),
			CertificatePEM: m.CertificatePEM.ValueString(),
			Replaced:       tf.Fingerprint(m.ReplacedFingerprint),
		}
	}
	return reviewed
}

// apply puts back what this run deleted at the same place, and carries out the step.
func (r *authority) apply(
	ctx context.Context, timeout time.Duration, s step, diags *diag.Diagnostics,
) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	a := r.aimOf(ctx, *s.plan, s.state, s.known)
	names, run := a.place.names(), r.Connections.ThisRun()
	defer run.Turn(names)()
	if diags.Append(checkPlaces(a.dir, a.store)...); diags.HasError() {
		return
	}
	if held := run.HeldAt(names); held != "" && s.reviewed != nil && !a.newStore &&
		s.reviewed.Action == wireshare.ActionHold && s.reviewed.Fingerprint != held {
		s.plan.fill(s.state) // another host of this run has published since; the next plan tells of it
		return
	}
	store := open(ctx, r.Connections, a.store, a.dir)
	if gone, ok := run.Gone(a.place.own()).(wireshare.Body); ok {
		back, err := putBack(ctx, store, gone)
		if err != nil {
			diags.Append(notPutBack(*s.plan, err))
			return
		}
		if back {
			diags.Append(wasPutBack(*s.plan))
		}
	}
	result, err := wireshare.NewEngine(store, a.dir, a.deployment).Apply(ctx, wireshare.Request{
		Prior: a.accepted, Settings: a.settings, Reviewed: s.reviewed,
	})
	r.decided(ctx, connection.InApply, a, result.Observation, result.Decision, err)
	diags.Append(remarksOf(*s.plan, result, err)...)
	if err != nil {
		if sent.Of(err).State() >= sent.Written && result.Decision.Spends != nil {
			diags.Append(spend(ctx, s.private, a, result.Decision.Spends, wireshare.Side{})...)
		}
		diags.Append(diagnostics(*s.plan, err)...)
		diags.Append(tf.TimeIsOver(ctx, timeout)...)
		return
	}
	run.Held(names, result.Fingerprint)
	run.Held(deploymentOf(a.deployment), result.Fingerprint)
	if a.first {
		run.Held(s.plan.itself(), result.Fingerprint) // for the old half of a replacement
	}
	if result.Outcome == wireshare.OutcomeAlreadyHeld && !a.newStore && !s.state.Outcome.IsNull() &&
		a.accepted == result.Fingerprint {
		s.plan.keepLast(s.state)
	}
	s.plan.settle(result)
	diags.Append(tf.Note(ctx, s.private, tf.UnreadNote, false)...)
	diags.Append(tf.Note(ctx, s.private, tf.ReplacementNote, false)...)
	diags.Append(tf.Note(ctx, s.private, takesNote, false)...)
	diags.Append(tf.NoteValue(ctx, s.private, ownerNote, cmp.Or(s.known.owner, rand.Text()))...)
	diags.Append(noteHome(ctx, r.Connections, s.private, a.store, store)...)
	diags.Append(tf.NoteValue(ctx, s.private, previousNote,
		result.Observation.InUse().Info.PreviousFingerprint)...)
	diags.Append(spend(ctx, s.private, a, result.Decision.Spends,
		result.Observation.InUse())...)
	diags.Append(keep(ctx, s.private, result.Observation)...)
}

// keepLast is for an apply that changed nothing: these tell of the last one that did.
func (m *model) keepLast(state model) {
	if m.Outcome.IsUnknown() {
		m.Outcome = state.Outcome
	}
	if m.ReplacedFingerprint.IsUnknown() {
		m.ReplacedFingerprint = state.ReplacedFingerprint
	}
}

// settle gives every unknown attribute its value. What was known in the plan was reviewed, and is
// what the engine found.
func (m *model) settle(result wireshare.Result) {
	var actual model
	actual.observe(result.Observation)
	actual.ID, actual.Fingerprint = m.id(), types.StringValue(result.Fingerprint)
	actual.Outcome = types.StringValue(string(result.Outcome))
	actual.ReplacedFingerprint = replaced(result.Decision)
	m.fill(actual)
}
