package authority

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/cause"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Read looks at both sides, takes no lock and creates nothing. A side that cannot be read is a
// warning here and an error in the plan. That of a destroy is none, but Terraform makes an ordinary
// one before it, unless it is told not to refresh.
func (r *authority) Read(
	ctx context.Context, req resource.ReadRequest, resp *resource.ReadResponse,
) {
	var state model
	resp.Diagnostics.Append(tf.Get(ctx, req.State, &state)...)
	ctx, cancel := tf.Looking(ctx, state.Timeouts)
	defer cancel()
	resp.Diagnostics.Append(tf.NotedValue(ctx, req.Private, homeNote, &state.home)...)
	before, store := state, state.in()
	resp.Diagnostics.Append(tf.NotedValue(ctx, req.Private, ownerNote, &store.owner)...)
	names := placeOf(ctx, r.Connections, store).names()
	r.Connections.ThisRun().Read(names, state.withdraws())
	r.inState(state)
	used, diags := tf.ConsentsIn(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	defer func() { r.note(state, used.Ledger) }()
	if resp.Diagnostics.HasError() {
		return
	}
	resp.Diagnostics.Append(tf.Identify(ctx, resp.Identity, state.identity())...)
	if state.moved() {
		return // the plan looks: only the configuration says on which host
	}
	if unknown := unknownFor(r.Connections, store); len(unknown) > 0 {
		resp.Diagnostics.Append(stateKept(unknown))
		resp.Diagnostics.Append(tf.Note(ctx, resp.Private, tf.UnreadNote, true)...)
		return
	}
	opened := open(ctx, r.Connections, store, state.dir())
	seen, err := wireshare.Observe(ctx, opened, state.dir(),
		state.Deployment.ValueString())
	if err != nil {
		resp.Diagnostics.Append(diagnostics(state, err)...)
		return
	}
	// Where an apply could look, and refused to make one for it, the object stays.
	unread, diags := tf.IsNoted(ctx, req.Private, tf.UnreadNote)
	resp.Diagnostics.Append(diags...)
	unreadable := seen.Local.State == wireshare.Unreadable ||
		seen.Published.State == wireshare.Unreadable
	switch imported := state.ID.IsNull(); {
	case imported && unreadable:
		_, err := wireshare.Decide(seen, "", wireshare.Settings{}, time.Now())
		resp.Diagnostics.Append(diagnostics(state, err)...)
		return
	case imported && !unread && seen.Empty():
		resp.State.RemoveResource(ctx)
		return
	case imported:
		state.accept(ctx, r.Connections, seen)
	case unreadable:
		resp.Diagnostics.Append(notRefreshed(state, seen)...)
	}
	if !r.inState(state) { // also of an object that Terraform only forgets
		resp.Diagnostics.Append(madeAnew(state))
		return
	}
	resp.Diagnostics.Append(r.checkLost(state, seen)...)
	resp.Diagnostics.Append(r.noteRead(ctx, req.Private, resp.Private, state, seen, opened)...)
	state.observe(seen)
	if state.withdraws() && state.publishesAnother() && r.Connections.ThisRun().PlansDelete(names) {
		resp.Diagnostics.Append(tf.Foretold(notTheAccepted(state)))
	}
	resp.Diagnostics.Append(tf.Set(ctx, &resp.State, before, state)...)
}

// accept fills in an imported state, which has accepted what the host holds. Of a rotation that
// was not published yet that is the old one.
func (m *model) accept(
	ctx context.Context, c *connection.Connections, seen wireshare.Observation,
) {
	m.ID = m.id()
	m.spelt(ctx, c)
	local, published := seen.InUse(), seen.Published
	if local.State == wireshare.Whole {
		m.Fingerprint = types.StringValue(local.Info.Fingerprint)
		if published.State == wireshare.Whole &&
			published.Info.Fingerprint == local.Info.PreviousFingerprint {
			m.Fingerprint = types.StringValue(published.Info.Fingerprint)
		}
		m.Outcome = types.StringValue(string(wireshare.OutcomeAlreadyHeld))
	}
}

// noteRead keeps what a plan, and the refresh after this one, have to know of it.
func (r *authority) noteRead(
	ctx context.Context, before tf.PrivateReader, after tf.PrivateWriter, state model,
	seen wireshare.Observation, opened wireshare.ConditionalStore,
) diag.Diagnostics {
	// For a host that only adopted it is somebody else's deletion, and an error.
	diags := tf.Note(ctx, after, scheduledNote,
		state.withdraws() && wireshare.IsWithdrawn(seen.Published.Err()))
	diags.Append(r.notePrevious(ctx, before, after, state, seen)...)
	// A state of an earlier version has none, nor has an import.
	home, more := before.GetKey(ctx, homeNote)
	diags.Append(more...)
	if len(home) == 0 && seen.Published.State == wireshare.Whole &&
		seen.Published.Info.Fingerprint == tf.Fingerprint(state.Fingerprint) {
		diags.Append(noteHome(ctx, r.Connections, after, state.in(), opened)...)
	}
	diags.Append(tf.Note(ctx, after, tf.UnreadNote, false)...)
	earlier, more := kept(ctx, before)
	diags.Append(more...)
	if earlier != nil {
		seen = seen.Since(*earlier, false)
	}
	return append(diags, keep(ctx, after, seen)...)
}

// notePrevious keeps what this host presented when the state was applied, where no apply has noted
// it: in a state of an earlier version, and in an import.
func (r *authority) notePrevious(
	ctx context.Context, before tf.PrivateReader, after tf.PrivateWriter, state model,
	seen wireshare.Observation,
) diag.Diagnostics {
	raw, diags := before.GetKey(ctx, previousNote)
	if seen.Settled() && !(state.LocalPreviousFingerprint.IsNull() &&
		state.PublishedPreviousFingerprint.IsNull()) {
		return append(diags, tf.NoteValue(ctx, after, previousNote, "")...) // retired on both sides
	}
	if len(raw) > 0 || diags.HasError() {
		return diags
	}
	previous := tf.Fingerprint(state.LocalPreviousFingerprint)
	if state.LocalFingerprint.IsNull() {
		previous = seen.InUse().Info.PreviousFingerprint
	}
	return append(diags, tf.NoteValue(ctx, after, previousNote, previous)...)
}

// unread explains why the copy could not be read, or may not be handed on.
func unread(source source, err error) diag.Diagnostic {
	return diag.NewErrorDiagnostic(summaryOf(err), fmt.Sprintf(
		"Deployment %s, %s.%s A failure to read is not an absence, and nothing was written.\n\n"+
			"Original error: %s", source.Deployment.ValueString(), source.place(),
		cause.Why(err, theStore), err))
}

func noAuthority(source source) diag.Diagnostic {
	return diag.NewErrorDiagnostic("There is no authority to read", fmt.Sprintf(
		"Deployment %s, %s holds none, and none is made here. %s",
		source.Deployment.ValueString(), source.place(), tf.InTheSameRun("outcome of the "+
			"billet_wire_authority")))
}
