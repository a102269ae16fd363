package authority

import (
	"context"
	"maps"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// settingsDrift holds the values that someone else has given to applied settings. A nil field has
// not drifted. The JSON names are a stored format.
type settingsDrift struct {
	KMSKeyID    *string `json:"kms_key_id,omitempty"`
	Description *string `json:"description,omitempty"`
	// Tags has a nil value for a tag that was removed.
	Tags map[string]*string `json:"tags,omitempty"`
}

// over returns the settings with the drifted values in their place.
func (d settingsDrift) over(settings awssettings.Settings) awssettings.Settings {
	if d.KMSKeyID != nil {
		settings.KMSKeyID = *d.KMSKeyID
	}
	if d.Description != nil {
		settings.Description = *d.Description
	}
	tags := map[string]string{}
	for key, value := range settings.Tags {
		switch found, drifted := d.Tags[key]; {
		case !drifted:
			tags[key] = value
		case found != nil:
			tags[key] = *found
		}
	}
	settings.Tags = tags
	return settings
}

// driftOf compares the managed settings with the settings that were found. Every other tag is
// someone else's. A KMS key that cannot be compared is no drift.
func driftOf(managed, found awssettings.Settings, holdsSecret func(string) bool) settingsDrift {
	safe := func(value string) *string { // the value goes into the state
		if holdsSecret(value) {
			value = "(redacted)"
		}
		return &value
	}
	drift := settingsDrift{Tags: map[string]*string{}}
	if managed.KMSKeyID != "" && awssettings.DifferentKey ==
		awssettings.CompareKeys(managed.KMSKeyID, found.KMSKeyID, secretsmanagerstore.DefaultKey) {
		drift.KMSKeyID = &found.KMSKeyID
	}
	if managed.Description != "" && found.Description != managed.Description {
		drift.Description = safe(found.Description)
	}
	for key, applied := range managed.Tags {
		if value, present := found.Tags[key]; !present {
			drift.Tags[key] = nil
		} else if value != applied {
			drift.Tags[key] = safe(value)
		}
	}
	if len(drift.Tags) == 0 {
		drift.Tags = nil
	}
	return drift
}

// managed returns the applied settings that a refresh compares with the store.
func (r *settingsRecord) managed(s store) awssettings.Settings {
	managed := r.Applied
	if s.kind == ssmParameter {
		managed.KMSKeyID = "" // left to refreshKey
	}
	// An adoption or an import that has only default_tags records those tags and writes nothing.
	if !r.TagsWritten && managed.Description == "" && len(r.ownTags(s)) == 0 {
		managed.Tags = nil
	}
	return managed
}

// ownTags returns the keys of the applied tags that come from the tags argument. The state lacks
// such a tag once a refresh has found the tag removed.
func (r *settingsRecord) ownTags(s store) []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(r.Applied.Tags)), func(key string) bool {
		_, inState := s.tags[key]
		_, drifted := r.Drift.Tags[key]
		fallback, isDefault := r.DefaultTags[key]
		return !inState && !slices.Contains(r.Unremoved, key) &&
			(!drifted || isDefault && fallback == r.Applied.Tags[key])
	})
}

// refreshSettings reads the settings that the configuration manages, and shows any drift in the
// store argument. A denial only warns, because a plan requires no more than reading the authority.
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
	own := record.ownTags(applied) // includes a tag that someone has put back since the last refresh
	record.Drift = driftOf(managed, found, op.connections.HoldsSecret)
	if op.private.Settings != nil || !record.current().Equal(record.Applied) {
		op.private.Settings = record
		op.state.showSettings(ctx, record.differences(applied, own))
	}
	return nil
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
