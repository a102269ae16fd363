package authority

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/report"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// A store's settings are kms_key_id, description and tags. They are sent when the configuration has
// changed or a refresh has found drift. Each store's own rules are behind awssettings.Store.
//
//	settings_record.go       the rules, as pure methods of settingsRecord; start here
//	settings_drift.go        the refresh, which reads only what the configuration manages
//	settings_plan.go         the plan
//	settings.go              the apply
//	settings_state.go        the record in private state, and its view in store and tags_all
//	settings_upgrade.go      the record of earlier releases
//	settings_diagnostics.go  the texts

// storeSettingsError says that an update succeeded except for the settings, so its state must be
// saved.
type storeSettingsError struct{ error }

// Unwrap returns the failures.
func (e *storeSettingsError) Unwrap() error { return e.error }

// kmsKeyChangeError says that a change of kms_key_id was not applied. This error always fails the
// apply, because the old key still encrypts the store.
type kmsKeyChangeError struct {
	error
	oldKey string
}

var errSettingsPostponed = errors.New("a different resource has just published to the store")

// startingSettingsRecord returns the record from which an apply starts. The KMS key of a store
// that is new to this resource counts as unchanged, because no plan has shown a change of that key.
func (resolved resolvedConfig) startingSettingsRecord(done awssettings.Intent) settingsRecord {
	switch {
	case resolved.sameStoreAsPrior:
		return resolved.priorSettings
	case done == awssettings.Adopt && resolved.adoptionWritesNoTags():
		return settingsRecord{LastKnown: resolved.wantedSettings}
	}
	return settingsRecord{LastKnown: awssettings.Settings{KMSKeyID: resolved.wantedSettings.KMSKeyID}}
}

// adoptionWritesNoTags reports whether the store is new to this resource, and would get no tags
// from an adoption. After a move, the tags that were managed stay managed.
func (resolved resolvedConfig) adoptionWritesNoTags() bool {
	return !resolved.sameStoreAsPrior && !resolved.store.hasDescriptionOrTags() &&
		len(resolved.priorSettings.LastWritten.Tags) == 0
}

// needsKMSKeyChange reports whether the store must move to a different KMS key. Removing a
// parameter's kms_key_id moves nothing.
func (resolved resolvedConfig) needsKMSKeyChange() bool {
	old := resolved.priorSettings.diffBaseFor(resolved.wantedSettings).KMSKeyID
	wanted := resolved.wantedSettings.KMSKeyID
	return resolved.sameStoreAsPrior && old != wanted &&
		(wanted != "" || resolved.store.kind == kindSecretsManager)
}

// changesKMSKeyInThisApply reports whether this apply moves the store to a different KMS key. A
// replacement does not, because a failure would taint the new instance.
func (resolved resolvedConfig) changesKMSKeyInThisApply() bool {
	return resolved.needsKMSKeyChange() && !resolved.isCreate
}

// settingsDiffBaseFrom returns the settings from which this apply goes to the wanted settings.
func (resolved resolvedConfig) settingsDiffBaseFrom(start settingsRecord) awssettings.Settings {
	before := start.diffBaseFor(resolved.wantedSettings)
	if !resolved.changesKMSKeyInThisApply() {
		before.KMSKeyID = resolved.wantedSettings.KMSKeyID
	}
	return before
}

// verifiedDiffBaseFrom is settingsDiffBaseFrom without the tags that an adoption or an import has
// wrongly assumed. A store that finds any difference compares every tag itself, so the read is
// needed only if the tags become managed and nothing else differs. After a failed read, the next
// refresh shows the missing tags.
func (resolved resolvedConfig) verifiedDiffBaseFrom(
	ctx context.Context, start settingsRecord, store awssettings.Store,
) awssettings.Settings {
	before, wanted := resolved.settingsDiffBaseFrom(start), resolved.wantedSettings
	assumed := len(before.Tags) > 0 && len(start.LastWritten.Tags) == 0
	if !assumed || !before.Equal(wanted) || start.leavesStoreUntagged(wanted, resolved.store.tags) {
		return before
	}
	if found, err := store.ReadSettings(ctx); err == nil {
		maps.DeleteFunc(before.Tags, func(key, value string) bool {
			return !hasTag(found.Tags, key, value)
		})
	}
	return before
}

// settingsDiffBase is settingsDiffBaseFrom for an apply that writes the store's settings.
func (resolved resolvedConfig) settingsDiffBase() awssettings.Settings {
	return resolved.settingsDiffBaseFrom(resolved.startingSettingsRecord(awssettings.Keep))
}

// openPlannedStore opens the planned store, and lets a publish apply a changed kms_key_id first.
func (op *operation) openPlannedStore(
	ctx context.Context, resolved resolvedConfig,
) wireshare.Deleter {
	opened := openStore(ctx, op.connections, resolved.store, resolved.stateDir)
	if store, ok := opened.(awssettings.Store); ok && resolved.changesKMSKeyInThisApply() {
		store.AllowKeyChange()
	}
	return opened
}

// previewDestination is the planned store, with the KMS key under which the decisions would
// publish. keyDoubt is not nil if apply may leave the store with a different key than kms_key_id.
func (resolved resolvedConfig) previewDestination(
	ctx context.Context, opened wireshare.Deleter, observed wireshare.Observation,
	decisions []wireshare.Decision,
) (destination publishDestination, keyDoubt error) {
	destination = publishDestination{storeID: resolved.storeID}
	store, hasSettings := opened.(awssettings.Store)
	if !hasSettings || len(decisions) == 0 {
		return destination, nil
	}
	intent := resolved.settingsIntentWithoutPublish()
	if slices.ContainsFunc(decisions, writesStore) {
		intent = awssettings.Overwrite
		if observed.Published.State == wireshare.Absent {
			intent = awssettings.Fill
		}
	}
	preview := store.Preview(ctx, intent)
	destination.kmsKey = preview.Key
	destination.kmsKeySentence = describeEncryption(resolved.store, preview.Key)
	return destination, preview.KeyDoubt
}

func (resolved resolvedConfig) settingsIntentWithoutPublish() awssettings.Intent {
	if resolved.isCreate || resolved.storeChanged {
		return awssettings.Adopt
	}
	return awssettings.Keep
}

// settingsIntentOf returns what an apply with this outcome has done with the authority in the
// store.
func (resolved resolvedConfig) settingsIntentOf(outcome wireshare.Outcome) awssettings.Intent {
	switch outcome {
	case wireshare.OutcomeMinted:
		return awssettings.Fill
	case wireshare.OutcomePublished:
		return awssettings.Overwrite
	default:
		return resolved.settingsIntentWithoutPublish()
	}
}

// applyStoreSettings sends the changed settings after the authority is in place.
func (op *operation) applyStoreSettings(
	ctx context.Context, resolved resolvedConfig, opened wireshare.Deleter, done awssettings.Intent,
) error {
	store, hasSettings := opened.(awssettings.Store)
	if !hasSettings {
		op.private.Settings, op.private.LegacySettings = nil, nil
		return nil
	}
	start := resolved.startingSettingsRecord(done)
	result := store.ApplySettings(ctx, awssettings.Change{
		Before:      resolved.verifiedDiffBaseFrom(ctx, start, store),
		Done:        done,
		Deployment:  resolved.deployment,
		Fingerprint: attrs.Fingerprint(op.plan.Fingerprint),
	})
	op.private.VersionWithKnownKMSKey = cmp.Or(result.KeyVersion, op.private.VersionWithKnownKMSKey)
	if result.Created { // even an adopted store is no longer someone else's
		start = settingsRecord{}
	}
	record := start.afterApply(resolved.wantedSettings, result.Applied, resolved.store.tags)
	failed := slices.ContainsFunc(result.Failures,
		func(err error) bool { return !isPermanentDenial(err) })
	if !failed {
		record.DeniedDefaultTags = record.unwrittenDefaultTags(resolved.wantedSettings.Tags,
			resolved.store.tags)
	}
	unapplied := record.changedArguments(resolved.wantedSettings, resolved.store.tags)
	if resolved.isCreate && resolved.needsKMSKeyChange() && done != awssettings.Fill &&
		!result.Created {
		record.LastKnown.KMSKeyID = start.LastKnown.KMSKeyID
		record.LastWritten.KMSKeyID = start.LastWritten.KMSKeyID
		op.diags.Append(kmsKeyChangePostponedWarning(resolved))
	} else {
		op.diags.Append(kmsKeyCheckWarning(resolved.store, result.KeyDoubt)...)
	}
	op.saveSettingsRecord(record)
	switch err := errors.Join(result.Failures...); {
	case err == nil:
	case result.Applied.KMSKeyID != resolved.wantedSettings.KMSKeyID:
		// A create never gets here, because a create changes no KMS key.
		return &storeSettingsError{&kmsKeyChangeError{err, result.Applied.KMSKeyID}}
	case !failed:
		if len(unapplied) > 0 { // like the store argument, tags_all shows the denial at the next refresh
			attrs.SetIfUnknown(&op.plan.TagsAll, tagsValue(resolved.wantedSettings.Tags))
		}
		op.diags.Append(settingsDeniedWarning(resolved.store, unapplied, err))
	case resolved.isCreate: // an error would taint the new instance
		op.diags.Append(report.AsWarning(settingsFailedDiagnostic(resolved.store, err)))
	default:
		return &storeSettingsError{err}
	}
	return nil
}

// postponeStoreSettings leaves a change of settings to the next apply.
func (op *operation) postponeStoreSettings(resolved resolvedConfig) error {
	if resolved.store.kind != kindFile {
		op.saveSettingsRecord(resolved.priorSettings)
	}
	if resolved.changesKMSKeyInThisApply() {
		return &storeSettingsError{
			&kmsKeyChangeError{errSettingsPostponed, resolved.priorSettings.LastKnown.KMSKeyID}}
	}
	return nil
}

// isPermanentDenial reports whether a retry with the same role would fail again. No role may change
// a regional replica.
func isPermanentDenial(err error) bool {
	if _, isReplica := errors.AsType[*secretsmanagerstore.ReplicaError](err); isReplica {
		return true
	}
	return awscall.IsDenied(err)
}
