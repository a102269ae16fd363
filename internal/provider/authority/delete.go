package authority

import (
	"context"
	"errors"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/resource"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
	"github.com/billetdev/terraform-provider-billet/internal/provider/run"
	"github.com/billetdev/terraform-provider-billet/internal/provider/tf"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Delete forgets, and deletes the published copy if that is wanted and this resource published it.
// It deletes only what was accepted, and nothing that another address of this run holds. Nothing on
// the host is ever deleted by it.
func (r *authority) Delete(
	ctx context.Context, req resource.DeleteRequest, resp *resource.DeleteResponse,
) {
	var state model
	resp.Diagnostics.Append(tf.Get(ctx, req.State, &state)...)
	resp.Diagnostics.Append(tf.NotedValue(ctx, req.Private, homeNote, &state.home)...)
	timeout, diags := state.Timeouts.Delete(ctx, tf.DefaultTimeout)
	resp.Diagnostics.Append(diags...)
	used, diags := tf.ConsentsIn(ctx, req.Private)
	resp.Diagnostics.Append(diags...)
	alone := r.leave(state, used.Ledger)
	resp.Diagnostics.Append(r.checkReplaced(ctx, req.Private, state)...)
	if !alone && !resp.Diagnostics.HasError() && r.isLost(ctx, state) {
		// A create came first, and Terraform has stopped it: nobody else knows of the authority.
		resp.Diagnostics.Append(madeAnew(state))
	}
	if resp.Diagnostics.HasError() || !state.withdraws() {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	store := state.in()
	resp.Diagnostics.Append(tf.NotedValue(ctx, req.Private, ownerNote, &store.owner)...)
	names, thisRun := placeOf(ctx, r.Connections, store).names(), r.Connections.ThisRun()
	defer thisRun.Turn(names)()
	spared, diags := tf.Spares(ctx, req.Private, names, state.itself(),
		"What is published at "+store.String())
	resp.Diagnostics.Append(diags...)
	if spared {
		thisRun.Forget(deploymentOf(state.Deployment.ValueString()), tf.Fingerprint(state.Fingerprint))
		return
	}
	if thisRun.IsHeld(state.itself()) && !thisRun.IsHeld(names) {
		resp.Diagnostics.Append(tf.KeptWhereItWas("What is published at " + store.String()))
		return
	}
	if thisRun.IsHeld(names) {
		resp.Diagnostics.Append(run.KeptForAnother("What is published at " + store.String()))
		return
	}
	own := placeOf(ctx, r.Connections, store).own()
	if r.isGone(own, state) {
		return // with another host of this run, which had published the same
	}
	withdrawn, err := wireshare.Withdraw(ctx, open(ctx, r.Connections, store, state.dir()),
		state.Deployment.ValueString(), tf.Fingerprint(state.Fingerprint))
	if err == nil {
		if body := withdrawn.Body; len(body.Bytes()) > 0 {
			thisRun.Deleted(own, body)
		} else {
			resp.Diagnostics.Append(nothingThere(state)...)
		}
		return
	}
	resp.Diagnostics.Append(notDeleted(state, len(withdrawn.Sent) > 0, err)...)
	resp.Diagnostics.Append(tf.TimeIsOver(ctx, timeout)...)
}

// isGone says that this run has deleted the published copy of this very authority.
func (r *authority) isGone(names run.Names, state model) bool {
	gone, ok := r.Connections.ThisRun().Gone(names).(wireshare.Body)
	if !ok {
		return false
	}
	held, err := wireshare.DecodeDocument(gone.Bytes(), state.Deployment.ValueString())
	return err == nil && held.Authority.Info().Fingerprint == tf.Fingerprint(state.Fingerprint)
}

// leave notes that the object leaves the state: a create of this run that follows is no first day,
// and takes up no other authority. It answers false if one came before, and found none.
func (r *authority) leave(state model, used consent.Ledger) (alone bool) {
	thisRun, deployment := r.Connections.ThisRun(), deploymentOf(state.Deployment.ValueString())
	defer thisRun.Turn(deployment)()
	r.note(state, used)
	accepted := tf.Fingerprint(state.Fingerprint)
	switch {
	case accepted == "":
		return true
	case state.withdraws():
		thisRun.PlanEnd(kindOfPlace, deployment, accepted)
		thisRun.InState(deployment)
		return true
	}
	return thisRun.Forget(deployment, accepted)
}

// isLost says that there positively is no authority any more, on either side.
func (r *authority) isLost(ctx context.Context, state model) bool {
	ctx, cancel := tf.Looking(ctx, state.Timeouts)
	defer cancel()
	seen, err := wireshare.Observe(ctx, open(ctx, r.Connections, state.in(), state.dir()),
		state.dir(), state.Deployment.ValueString())
	return err == nil && seen.Empty()
}

// checkReplaced keeps the object in the state where its replacement would be refused, which comes
// when this one is gone. Without the state the next plan would take a lost authority for a first
// day, and count the consents anew.
func (r *authority) checkReplaced(
	ctx context.Context, private tf.PrivateReader, state model,
) diag.Diagnostics {
	var (
		replacement run.Replacement
		adopted     takes
	)
	diags := tf.NotedValue(ctx, private, tf.ReplacementNote, &replacement)
	diags.Append(tf.NotedValue(ctx, private, takesNote, &adopted)...)
	planned, more := kept(ctx, private)
	diags.Append(more...)
	store, deployment := state.in(), state.Deployment.ValueString()
	accepted := tf.Fingerprint(state.Fingerprint)
	if diags.HasError() || replacement.IsZero() || accepted == "" {
		return diags
	}
	another := adopted.Deployment == deployment && adopted.Fingerprint != accepted &&
		!slices.Contains(adopted.Instead, accepted)
	here := !state.isOther(replacement) &&
		replacement.Keeps(placeOf(ctx, r.Connections, store).names())
	switch fromHost := len(adopted.Instead) > 0; { // and so to any store
	case state.hasSpent(adopted.Spends):
		return append(diags, spentBefore(*adopted.Spends))
	case another && (here || fromHost):
		return append(diags, takesAnother(state, accepted, adopted.Fingerprint, false))
	case !here:
		return diags
	}
	ctx, cancel := tf.Looking(ctx, state.Timeouts)
	defer cancel()
	seen, err := wireshare.Observe(ctx, open(ctx, r.Connections, store, state.dir()), state.dir(),
		deployment)
	itself := replacement.Is(state.itself())
	switch {
	case err != nil: // the time is over, and nobody has looked
		diags.Append(diagnostics(state, err)...)
	case seen.Empty() &&
		(itself || planned == nil || planned.Local.State != wireshare.Whole): // else that is published
		diags.Append(madeAnew(state))
	case planned != nil:
		if !itself {
			seen.Local = planned.Local // of another directory
		}
		if err := planned.Still(seen); err != nil {
			diags.Append(diagnostics(state, err)...)
		}
	}
	return diags
}

// putBack publishes what this run deleted, if the store positively holds nothing. What else it
// holds, or that it cannot be read, is for the engine to judge.
func putBack(
	ctx context.Context, store wireshare.ConditionalStore, gone wireshare.Body,
) (bool, error) {
	_, _, err := store.ReadAuthority(ctx)
	if !errors.Is(err, wireshare.ErrNoAuthority) {
		return false, nil
	}
	_, err = wireshare.Publish(ctx, store, gone.Bytes(), "")
	return err == nil, err
}
