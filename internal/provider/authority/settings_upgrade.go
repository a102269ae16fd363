package authority

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// earlierSettings is the record that releases without tags_all stored. It is only read.
type earlierSettings struct {
	Applied awssettings.Settings `json:"applied"`
	// DefaultTags are the default tags that the last apply tried to write.
	DefaultTags map[string]string `json:"default_tags,omitempty"`
	// Unremoved lists the tags that were removed from the tags argument but are still on the store.
	Unremoved []string `json:"unremoved,omitempty"`
	// Retry means that the last apply failed for a reason other than a denial.
	Retry       bool `json:"retry,omitempty"`
	TagsWritten bool `json:"tags_written,omitempty"`
	// Foreign holds the values in Applied that a refresh found, and that no apply has set.
	Foreign awssettings.Settings `json:"foreign,omitzero"`
}

// upgrade returns the equivalent record for the state and the provider's current default tags.
func (e *earlierSettings) upgrade(state model, defaultTags map[string]string) settingsRecord {
	s, written := state.store(), awssettings.Settings{Tags: map[string]string{}}
	if e.Foreign.KMSKeyID == "" {
		written.KMSKeyID = e.Applied.KMSKeyID
	}
	if e.Foreign.Description == "" {
		written.Description = e.Applied.Description
	}
	// Not every release recorded TagsWritten, but each wrote the tags when it minted.
	if e.TagsWritten || s.hasOwnSettings() || len(e.Unremoved) > 0 ||
		state.Outcome.ValueString() == string(wireshare.OutcomeMinted) {
		for key, value := range e.Applied.Tags {
			switch {
			case !hasKey(e.Foreign.Tags, key):
				written.Tags[key] = value
			case hasKey(defaultTags, key): // the value that the drift replaced was not recorded
				written.Tags[key] = defaultTags[key]
			}
		}
	}
	record := settingsRecord{Applied: e.Applied, Written: written}
	if !e.Retry {
		record.Denied = record.unwrittenDefaults(e.DefaultTags, s.tags)
	}
	return record
}

// supersede returns the record of a state that an earlier release has used after this release. Only
// that order leaves both records, because saveSettings removes the earlier release's record.
// The older record still holds for the settings that the earlier release has not changed.
func (e *earlierSettings) supersede(
	record settingsRecord, state model, defaultTags map[string]string,
) settingsRecord {
	newer := e.upgrade(state, defaultTags)
	if newer.Applied.KMSKeyID != record.Applied.KMSKeyID {
		record.Applied.KMSKeyID, record.Written.KMSKeyID = newer.Applied.KMSKeyID, newer.Written.KMSKeyID
	}
	if newer.Applied.Description != record.Applied.Description {
		record.Applied.Description = newer.Applied.Description
		record.Written.Description = newer.Written.Description
	}
	if e.TagsWritten {
		// The earlier release cannot have removed a default tag that only the older record names.
		record.Applied.Tags = awstags.Merge(record.Applied.Tags, newer.Applied.Tags)
		record.Written.Tags = awstags.Merge(record.Written.Tags, newer.Written.Tags)
		record.Denied = newer.Denied
	}
	return record
}

// showRemovedDefaults fills in an earlier release's null tags_all once a default tag has left the
// configuration, so that the plan shows the removal.
func (op *operation) showRemovedDefaults(ctx context.Context) {
	if s := op.state.store(); op.state.TagsAll.IsNull() && !op.awaitsDefaultTags(s) &&
		len(op.settings.removedTags(op.configuredSettings(s))) > 0 {
		op.showDrift(ctx, op.settings.Applied)
	}
}
