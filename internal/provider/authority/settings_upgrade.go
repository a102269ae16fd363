package authority

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// legacySettingsRecord is the record that releases without tags_all stored. It is only read.
type legacySettingsRecord struct {
	LastKnown awssettings.Settings `json:"applied"`
	// DefaultTags are the default tags that the last apply tried to write.
	DefaultTags map[string]string `json:"default_tags,omitempty"`
	// UnremovedTags lists the tags that were removed from the tags argument but are still on the
	// store.
	UnremovedTags []string `json:"unremoved,omitempty"`
	// NeedsRetry means that the last apply failed for a reason other than a denial.
	NeedsRetry  bool `json:"retry,omitempty"`
	TagsWritten bool `json:"tags_written,omitempty"`
	// SetExternally holds the values in LastKnown that a refresh found, and that no apply has set.
	SetExternally awssettings.Settings `json:"foreign,omitzero"`
}

// upgrade returns the equivalent record for the state and the provider's current default tags.
func (legacy *legacySettingsRecord) upgrade(
	state model, defaultTags map[string]string,
) settingsRecord {
	s, written := state.store(), awssettings.Settings{Tags: map[string]string{}}
	if legacy.SetExternally.KMSKeyID == "" {
		written.KMSKeyID = legacy.LastKnown.KMSKeyID
	}
	if legacy.SetExternally.Description == "" {
		written.Description = legacy.LastKnown.Description
	}
	// Not every release recorded TagsWritten, but each wrote the tags when it minted.
	if legacy.TagsWritten || s.hasDescriptionOrTags() || len(legacy.UnremovedTags) > 0 ||
		state.Outcome.ValueString() == string(wireshare.OutcomeMinted) {
		for key, value := range legacy.LastKnown.Tags {
			switch {
			case !hasKey(legacy.SetExternally.Tags, key):
				written.Tags[key] = value
			case hasKey(defaultTags, key): // the value that the drift replaced was not recorded
				written.Tags[key] = defaultTags[key]
			}
		}
	}
	record := settingsRecord{LastKnown: legacy.LastKnown, LastWritten: written}
	if !legacy.NeedsRetry {
		record.DeniedDefaultTags = record.unwrittenDefaultTags(legacy.DefaultTags, s.tags)
	}
	return record
}

// mergeInto returns the record of a state that an earlier release has used after this release. Only
// that order leaves both records, because saveSettingsRecord removes the earlier release's record.
// The older record still holds for the settings that the earlier release has not changed.
func (legacy *legacySettingsRecord) mergeInto(
	record settingsRecord, state model, defaultTags map[string]string,
) settingsRecord {
	newer := legacy.upgrade(state, defaultTags)
	if newer.LastKnown.KMSKeyID != record.LastKnown.KMSKeyID {
		record.LastKnown.KMSKeyID = newer.LastKnown.KMSKeyID
		record.LastWritten.KMSKeyID = newer.LastWritten.KMSKeyID
	}
	if newer.LastKnown.Description != record.LastKnown.Description {
		record.LastKnown.Description = newer.LastKnown.Description
		record.LastWritten.Description = newer.LastWritten.Description
	}
	if legacy.TagsWritten {
		// The earlier release cannot have removed a default tag that only the older record names.
		record.LastKnown.Tags = awstags.Merge(record.LastKnown.Tags, newer.LastKnown.Tags)
		record.LastWritten.Tags = awstags.Merge(record.LastWritten.Tags, newer.LastWritten.Tags)
		record.DeniedDefaultTags = newer.DeniedDefaultTags
	}
	return record
}

// recordRemovedDefaultTagsAsDrift fills in an earlier release's null tags_all once a default tag
// has left the configuration, so that the plan shows the removal.
func (op *operation) recordRemovedDefaultTagsAsDrift(ctx context.Context) {
	if s := op.state.store(); op.state.TagsAll.IsNull() && !op.hasUnknownDefaultTags(s) &&
		len(op.storeSettings.removedTags(op.configuredSettings(s))) > 0 {
		op.recordSettingsDrift(ctx, op.storeSettings.LastKnown)
	}
}
