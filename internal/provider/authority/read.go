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
	switch unknown := unknownAWSSettings(op.connections, op.state.store()); {
	case op.state.isUnappliedMove(): // only the configuration names the host, so the plan reads
	case len(unknown) > 0:
		op.diags.Append(refreshDeferredWarning(unknown))
		op.private.RefreshStatus = lifecycle.ConnectionUnknown
	default:
		if err := op.refresh(ctx); err != nil {
			return err
		}
	}
	claim := op.claimFromState(ctx, claims.IntentRefresh)
	op.claims.RecordPredecessor(op.state.predecessorLookupKeys(), op.asPredecessor())
	// Terraform 1.9 to 1.11 plan a delete before the refresh. An error would stop -refresh-only too.
	destroy, _ := op.sharedSteps().FindPlannedDestroy(claim)
	if destroy.Intent == claims.IntentDelete &&
		op.state.storeHoldsUnacceptedAuthority() {
		op.diags.Append(report.AsWarning(deleteUnacceptedAuthorityDiagnostic(op.state)))
	}
	return op.sharedSteps().RegisterRefresh(claim)
}

// storeInState is the store that the state names.
func (op *operation) storeInState() storeArgument {
	applied := op.state.store()
	applied.instanceID = op.private.InstanceID
	return applied
}

func (op *operation) openStoreInState(ctx context.Context) wireshare.Deleter {
	return openStore(ctx, op.connections, op.storeInState(), op.state.expandedStateDir())
}

// observeHostAndStore reads the host and the store of the instance in state, and returns the opened
// store.
func (op *operation) observeHostAndStore(
	ctx context.Context,
) (wireshare.Deleter, wireshare.Observation, error) {
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	if isMetadataOnly(op.connections, op.state.store()) && op.state.supportsMetadataOnly() &&
		!op.state.ID.IsNull() {
		return op.observeMetadataOnly(ctx)
	}
	store := op.openStoreInState(ctx)
	observed, err := wireshare.Observe(ctx, store, op.state.expandedStateDir(),
		op.state.Deployment.ValueString())
	return store, observed, err
}

// refresh records both sides in state and private state.
func (op *operation) refresh(ctx context.Context) error {
	state, private := &op.state, &op.private
	store, observed, err := op.observeHostAndStore(ctx)
	defer op.warnOfAutomaticRotation(store)
	if err == nil && observed.Published.State == wireshare.Whole {
		if unread := op.refreshStoreSettings(ctx, store); unread != nil {
			observed.Published = wireshare.UnreadableSide(unread) // the plan fails, as for any failed read
		}
	}
	switch imported := state.ID.IsNull(); {
	case err != nil:
		return err
	case !imported:
		op.diags.Append(notRefreshedWarnings(state.expandedStateDir(),
			resolveStoreID(ctx, op.connections, state.store()), observed)...)
	case observed.Local.Err() != nil, observed.Published.Err() != nil:
		_, err := wireshare.Decide(observed, "", wireshare.Settings{}, time.Now())
		if state.store().explicitRegion() == "" && isRegionError(observed.Published.Err()) {
			return refusalError{importNeedsRegionDiagnostic(observed.Published.Err())}
		}
		return err
	case observed.Empty() && private.RefreshStatus == lifecycle.Refreshed:
		return errNotFound
	default:
		state.fillImportDefaults(ctx, op.connections)
		state.acceptImportedAuthority(observed)
		state.setTagsAll(op.storeSettings)
	}

	// Fill in PreviousAuthorityAtApply and AppliedAWSScope, which an import and the first release's
	// state both lack.
	wasRotating := !state.LocalPreviousFingerprint.IsNull() ||
		!state.PublishedPreviousFingerprint.IsNull()
	switch {
	case wasRotating && observed.AgreeWithoutPrevious():
		private.PreviousAuthorityAtApply = new("")
	case private.PreviousAuthorityAtApply != nil:
	case state.LocalFingerprint.IsNull():
		private.PreviousAuthorityAtApply = new(observed.InUse().Info.PreviousFingerprint)
	default:
		private.PreviousAuthorityAtApply = new(attrs.Fingerprint(state.LocalPreviousFingerprint))
	}
	if private.AppliedAWSScope == (awsScope{}) && observed.Published.State == wireshare.Whole &&
		observed.Published.Info.Fingerprint == attrs.Fingerprint(state.Fingerprint) {
		op.recordAWSScope(ctx, state.store(), store)
	}
	// Record only a version that can be used, because -refresh-only reports a new record as a change.
	if state.supportsMetadataOnly() {
		op.recordAcceptedVersion(*state, store, observed.Published)
	}
	op.recordInitialSettings()
	op.recordRemovedDefaultTagsAsDrift(ctx)
	op.refreshKMSKey(ctx, store, observed.Published)
	observed.Local = op.reportMissingNewline(observed.Local)
	if private.Observation != nil {
		observed = observed.Since(*private.Observation, false)
	}
	private.Observation, private.ReadFailure = &observed, readFailureOf(observed)
	if state.supportsMetadataOnly() && awscall.IsValueDenied(observed.Published.Err()) {
		private.ReadFailure.Advice = metadataOnlyAdvice + private.ReadFailure.Advice
	}
	private.RefreshStatus = lifecycle.Refreshed
	private.DeletionScheduled = state.destroyDeletesPublished() &&
		wireshare.IsOwnDeletion(observed.Published.Err())
	state.setFromObservation(observed)
	return nil
}

// reportMissingNewline warns if billet cannot join the host's certificates. The returned side has
// no trace of that newline, because -refresh-only reports any change of private state.
func (op *operation) reportMissingNewline(local wireshare.Side) wireshare.Side {
	if local.Unjoined {
		warning := wireshare.Warning{Kind: wireshare.WarnUnjoined}
		op.diags.AddWarning(warningText(op.state, publishDestination{}, warning))
		local.Unjoined = false
	}
	// Earlier releases measured the document without the newline, which can begin a group of base64.
	const base64Group = 4
	if last := op.private.Observation; last != nil &&
		last.Local.Info.TrustBundlePEM == local.Info.TrustBundlePEM &&
		last.Local.DocumentSize+base64Group == local.DocumentSize {
		local.DocumentSize = last.Local.DocumentSize
	}
	return local
}

// acceptImportedAuthority accepts the authority in use. For a rotation that is not published yet,
// the previous authority is accepted, so that the plan shows the rotation.
func (m *model) acceptImportedAuthority(observed wireshare.Observation) {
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
