package authority

import (
	"context"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/claims"
	"github.com/billetdev/terraform-provider-billet/internal/provider/lifecycle"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// read refreshes the state and registers the instance. It returns errNotFound if an import finds
// no authority.
func (op *operation) read(ctx context.Context) error {
	switch unknown := unknownSettings(op.connections, op.state.store()); {
	case op.state.moved(): // only the configuration names the host, so the plan reads
	case len(unknown) > 0:
		op.diags.Append(refreshDeferred(unknown))
		op.private.Refresh = lifecycle.ConnectionUnknown
	default:
		if err := op.refresh(ctx); err != nil {
			return err
		}
	}
	claim := op.stateClaim(ctx, claims.Refresh)
	op.claims.RecordPrior(op.state.priorIDs(), op.asPrior())
	// Terraform 1.9 to 1.11 plan a delete before the refresh. An error would stop -refresh-only too.
	if end, _ := op.steps().PlannedEnd(claim); end.Intent == claims.Delete &&
		op.state.publishedDiffers() {
		op.diags.Append(report.AsWarning(deletesUnaccepted(op.state)))
	}
	return op.steps().Refresh(claim)
}

// appliedStore is the store that the state names.
func (op *operation) appliedStore() store {
	applied := op.state.store()
	applied.owner = op.private.Owner
	return applied
}

func (op *operation) openApplied(ctx context.Context) wireshare.Deleter {
	return open(ctx, op.connections, op.appliedStore(), op.state.dir())
}

// observe reads the host and the store of the instance in state, and returns the opened store.
func (op *operation) observe(
	ctx context.Context,
) (wireshare.Deleter, wireshare.Observation, error) {
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	if metadataOnly(op.connections, op.state.store()) && op.state.comparesVersions() &&
		!op.state.ID.IsNull() {
		return op.observeVersion(ctx)
	}
	store := op.openApplied(ctx)
	observed, err := wireshare.Observe(ctx, store, op.state.dir(), op.state.Deployment.ValueString())
	return store, observed, err
}

// refresh records both sides in state and private state.
func (op *operation) refresh(ctx context.Context) error {
	state, private := &op.state, &op.private
	store, observed, err := op.observe(ctx)
	defer op.warnOfRotation(store)
	if err == nil && observed.Published.State == wireshare.Whole {
		if unread := op.refreshSettings(ctx, store); unread != nil {
			observed.Published = wireshare.UnreadableSide(unread) // the plan fails, as for any failed read
		}
	}
	switch imported := state.ID.IsNull(); {
	case err != nil:
		return err
	case !imported:
		op.diags.Append(notRefreshed(state.dir(), resolveStoreID(ctx, op.connections, state.store()),
			observed)...)
	case observed.Local.Err() != nil, observed.Published.Err() != nil:
		_, err := wireshare.Decide(observed, "", wireshare.Settings{}, time.Now())
		if state.store().ownRegion() == "" && concernsRegion(observed.Published.Err()) {
			return refusedError{importNeedsRegion(observed.Published.Err())}
		}
		return err
	case observed.Empty() && private.Refresh == lifecycle.Refreshed:
		return errNotFound
	default:
		state.fillImportDefaults(ctx, op.connections)
		state.acceptImported(observed)
		state.setTagsAll(op.settings)
	}

	// Fill in AppliedPrevious and Home, which an import and the first release's state both lack.
	wasRotating := !state.LocalPreviousFingerprint.IsNull() ||
		!state.PublishedPreviousFingerprint.IsNull()
	switch {
	case wasRotating && observed.AgreeWithoutPrevious():
		private.AppliedPrevious = new("")
	case private.AppliedPrevious != nil:
	case state.LocalFingerprint.IsNull():
		private.AppliedPrevious = new(observed.InUse().Info.PreviousFingerprint)
	default:
		private.AppliedPrevious = new(attrs.Fingerprint(state.LocalPreviousFingerprint))
	}
	if private.Home == (awsScope{}) && observed.Published.State == wireshare.Whole &&
		observed.Published.Info.Fingerprint == attrs.Fingerprint(state.Fingerprint) {
		op.recordScope(ctx, state.store(), store)
	}
	if state.comparesVersions() { // -refresh-only would report a version that nothing uses as a change
		op.recordVersion(*state, store, observed.Published)
	}
	op.recordInitialSettings()
	op.showRemovedDefaults(ctx)
	op.refreshKey(ctx, store, observed.Published)
	if private.Observation != nil {
		observed = observed.Since(*private.Observation, false)
	}
	private.Observation, private.ReadFailure = &observed, readFailureOf(observed)
	if state.comparesVersions() && awscall.IsValueDenied(observed.Published.Err()) {
		private.ReadFailure.Advice = ifMetadataOnlyRole + private.ReadFailure.Advice
	}
	private.Refresh = lifecycle.Refreshed
	private.DeletionScheduled = state.deletesPublished() &&
		wireshare.IsOwnDeletion(observed.Published.Err())
	state.observe(observed)
	return nil
}

// acceptImported accepts the authority in use. For a rotation that is not published yet, the
// previous authority is accepted, so that the plan shows the rotation.
func (m *model) acceptImported(observed wireshare.Observation) {
	m.ID = m.id()
	if inUse := observed.InUse(); inUse.State == wireshare.Whole {
		m.Fingerprint = types.StringValue(inUse.Info.Fingerprint)
		old := inUse.Info.PreviousFingerprint
		if old != "" && old == observed.Published.Info.Fingerprint {
			m.Fingerprint = types.StringValue(old)
		}
		m.Outcome = types.StringValue(string(wireshare.OutcomeAlreadyHeld))
	}
}
