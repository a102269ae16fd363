package authority

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// refreshStoreSettings reads the settings that the state manages, and shows any drift in the store
// argument and tags_all. A denial only warns, because a plan requires no more than reading the
// authority.
func (op *operation) refreshStoreSettings(ctx context.Context, opened wireshare.Deleter) error {
	s, record := op.state.store(), op.storeSettings
	store, hasSettings := opened.(awssettings.Store)
	watched := record.tagKeysToRefresh(op.configuredSettings(s).Tags, s.tags)
	watchesKey := s.kind == kindSecretsManager && s.kmsKeyID != "" // refreshKMSKey covers a parameter
	if !hasSettings || len(watched) == 0 && s.description == "" && !watchesKey {
		return nil
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	found, err := store.ReadSettings(ctx)
	if awscall.IsDenied(err) {
		op.diags.Append(settingsNotReadWarning(s, err))
		return nil
	}
	if err != nil {
		return err
	}
	live := record.LastKnown
	// A KMS key that cannot be compared counts as unchanged.
	if watchesKey && awssettings.DifferentKey ==
		awssettings.CompareKeys(s.kmsKeyID, found.KMSKeyID, secretsmanagerstore.DefaultKey) {
		live.KMSKeyID = found.KMSKeyID
	}
	if s.description != "" {
		live.Description = op.redactIfSecret(found.Description, s.description)
	}
	live.Tags = awstags.Merge(live.Tags, nil)
	for _, key := range watched {
		if value, present := found.Tags[key]; present {
			live.Tags[key] = op.redactIfSecret(value, live.Tags[key])
		} else {
			delete(live.Tags, key)
		}
	}
	if !live.Equal(record.LastKnown) {
		op.recordSettingsDrift(ctx, live)
	}
	return nil
}

// redactIfSecret hides a value in which someone has pasted a secret. known is already in the state.
func (op *operation) redactIfSecret(value, known string) string {
	if value != known && op.connections.HoldsSecret(value) {
		return "(redacted)"
	}
	return value
}

// recordSettingsDrift makes the live settings those from which the next apply starts.
func (op *operation) recordSettingsDrift(ctx context.Context, live awssettings.Settings) {
	record := op.storeSettings
	record.LastKnown = live
	op.saveSettingsRecord(record)
	op.state.setTagsAll(record)
	op.copyLastKnownSettingsTo(ctx, &op.state)
}

// refreshKMSKey looks up a parameter's KMS key once for each new version, because each version has
// its own key. A different key goes into the state, so that the plan shows the change to
// kms_key_id.
func (op *operation) refreshKMSKey(
	ctx context.Context, opened wireshare.Deleter, published wireshare.Side,
) {
	store, hasSettings := opened.(awssettings.Store)
	applied := op.state.store()
	if !hasSettings || applied.kmsKeyID == "" || published.State != wireshare.Whole ||
		store.KeyVersion() == "" || store.KeyVersion() == op.private.VersionWithKnownKMSKey {
		return
	}
	// Earlier releases recorded no version. If their document is unchanged, only a different key may
	// change the state, because -refresh-only would report the new record as drift.
	last := op.private.Observation
	upgraded := op.private.VersionWithKnownKMSKey == "" && last != nil &&
		last.Published.PublishedAt.Equal(published.PublishedAt) &&
		last.Published.Info.TrustBundlePEM == published.Info.TrustBundlePEM
	if upgraded && op.state.lastChangeWroteStore() {
		return
	}
	doubt := store.CheckKey(ctx)
	switch mismatch := awssettings.Mismatch(doubt); {
	case mismatch != nil:
		live := op.storeSettings.LastKnown
		live.KMSKeyID = mismatch.Actual
		op.recordSettingsDrift(ctx, live)
		op.diags.Append(kmsKeyDriftWarning(resolveStoreID(ctx, op.connections, applied), mismatch))
	case upgraded:
		return
	default:
		op.diags.Append(kmsKeyCheckWarning(applied, doubt)...)
	}
	if awssettings.IsFinal(doubt) {
		op.private.VersionWithKnownKMSKey = store.KeyVersion()
	}
}
