package authority

import (
	"context"
	"maps"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// refreshSettings reads the settings that the state manages, and shows any drift in the store
// argument. A denial only warns, because a plan requires no more than reading the authority.
func (op *operation) refreshSettings(ctx context.Context, opened wireshare.Deleter) error {
	applied, record := op.state.store(), op.settingsInState()
	store, hasSettings := opened.(awssettings.Store)
	managed := record.managed(applied)
	if !hasSettings || managed.Equal(awssettings.Settings{}) {
		return nil
	}
	ctx, cancel := attrs.WithReadTimeout(ctx, op.state.Timeouts)
	defer cancel()
	found, err := store.ReadSettings(ctx)
	if awscall.IsDenied(err) {
		op.diags.Append(settingsNotRead(applied, err))
		return nil
	}
	if err != nil {
		return err
	}
	// Only drift may change the record, because -refresh-only reports any change of private state.
	if live := liveValues(managed, found, op.connections.HoldsSecret); !live.Equal(managed) {
		record.follow(managed, live, applied.tags)
		op.private.Settings = record
		op.state.showApplied(ctx, record)
	}
	return nil
}

// managed returns the settings that a refresh compares with the store: those in the state, and the
// default tags that were applied. Every other tag is someone else's.
func (r *settingsRecord) managed(s store) awssettings.Settings {
	managed := awssettings.Settings{Description: s.description, Tags: map[string]string{}}
	if s.kind == secretsManager { // a parameter's key is left to refreshKey
		managed.KMSKeyID = s.kmsKeyID
	}
	// An adoption or an import that has only default_tags records those tags and writes nothing.
	if r.TagsWritten || s.description != "" || len(s.tags) > 0 {
		for key, value := range r.DefaultTags {
			if applied, present := r.Applied.Tags[key]; present && applied == value {
				managed.Tags[key] = value
			}
		}
	}
	maps.Copy(managed.Tags, s.tags)
	return managed
}

// liveValues returns the values that were found for the managed settings. A KMS key that cannot be
// compared counts as unchanged.
func liveValues(
	managed, found awssettings.Settings, holdsSecret func(string) bool,
) awssettings.Settings {
	forState := func(known, value string) string {
		if value != known && holdsSecret(value) {
			return "(redacted)"
		}
		return value
	}
	live := awssettings.Settings{KMSKeyID: managed.KMSKeyID, Tags: map[string]string{}}
	if managed.KMSKeyID != "" && awssettings.DifferentKey ==
		awssettings.CompareKeys(managed.KMSKeyID, found.KMSKeyID, secretsmanagerstore.DefaultKey) {
		live.KMSKeyID = found.KMSKeyID
	}
	if managed.Description != "" {
		live.Description = forState(managed.Description, found.Description)
	}
	for key, known := range managed.Tags {
		if value, present := found.Tags[key]; present {
			live.Tags[key] = forState(known, value)
		}
	}
	return live
}

// follow makes the live values those from which the next apply starts.
func (r *settingsRecord) follow(managed, live awssettings.Settings, ownTags map[string]string) {
	if live.KMSKeyID != managed.KMSKeyID {
		r.Applied.KMSKeyID, r.Foreign.KMSKeyID = live.KMSKeyID, live.KMSKeyID
	}
	if live.Description != managed.Description {
		r.Applied.Description, r.Foreign.Description = live.Description, live.Description
	}
	for key, known := range managed.Tags {
		value, present := live.Tags[key]
		if present && value == known {
			continue
		}
		followers := []*map[string]string{&r.Applied.Tags, &r.Foreign.Tags}
		if _, own := ownTags[key]; !own {
			followers = append(followers, &r.DefaultTags) // the plan compares these with default_tags
		}
		for _, tags := range followers {
			// The copy protects the provider's own map of default tags.
			if *tags = awstags.Merge(*tags, map[string]string{key: value}); !present {
				delete(*tags, key)
			}
		}
	}
}

// refreshKey looks up the KMS key of a version that this resource has not seen. A different key
// goes into the state, so that the plan shows the change back to kms_key_id.
func (op *operation) refreshKey(
	ctx context.Context, opened wireshare.Deleter, published wireshare.Side,
) {
	store, hasSettings := opened.(awssettings.Store)
	applied := op.state.store()
	if !hasSettings || applied.kmsKeyID == "" || published.State != wireshare.Whole ||
		store.KeyVersion() == "" || store.KeyVersion() == op.private.KeyVersion {
		return
	}
	// Earlier releases recorded no version. If their document is unchanged, only a different key may
	// change the state, because -refresh-only would report the new record as drift.
	last := op.private.Observation
	upgraded := op.private.KeyVersion == "" && last != nil &&
		last.Published.PublishedAt.Equal(published.PublishedAt) &&
		last.Published.Info.TrustBundlePEM == published.Info.TrustBundlePEM
	if upgraded && op.state.published() {
		return
	}
	doubt := store.CheckKey(ctx)
	switch mismatch := awssettings.Mismatch(doubt); {
	case mismatch != nil:
		op.private.Settings = op.settingsInState()
		op.private.Settings.Applied.KMSKeyID = mismatch.Actual
		op.state.showApplied(ctx, op.private.Settings)
		op.diags.Append(keyDrifted(resolveStoreID(ctx, op.connections, applied), mismatch))
	case upgraded:
		return
	default:
		op.diags.Append(keyWarning(applied, doubt)...)
	}
	if awssettings.IsFinal(doubt) {
		op.private.KeyVersion = store.KeyVersion()
	}
}
