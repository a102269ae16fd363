package authority

import (
	"context"
	"maps"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// defaultTags returns the provider's default_tags, or nil while any of them is unknown.
func (op *operation) defaultTags() map[string]string {
	if op.connections == nil || op.connections.AWSOptions.DefaultTagsUnknown {
		return nil
	}
	return op.connections.AWS.DefaultTags()
}

// hasUnknownDefaultTags reports whether the store gets default tags that are unknown until apply.
func (op *operation) hasUnknownDefaultTags(s storeArgument) bool {
	return s.takesDefaultTags() &&
		(op.connections == nil || op.connections.AWSOptions.DefaultTagsUnknown)
}

func (s storeArgument) takesDefaultTags() bool { return s.config(nil).TakesDefaultTags() }

// configuredSettings returns the settings that the store has once the configuration is fully
// applied.
func (op *operation) configuredSettings(s storeArgument) awssettings.Settings {
	return s.config(op.defaultTags()).Settings()
}

// loadSettingsRecord returns the record of the instance in state. A state without a record counts
// as fully applied.
func (op *operation) loadSettingsRecord() settingsRecord {
	s := op.state.store()
	switch legacy := op.private.LegacySettings; {
	case op.private.Settings != nil && legacy != nil:
		return legacy.mergeInto(*op.private.Settings, op.state, op.defaultTags())
	case op.private.Settings != nil:
		return *op.private.Settings
	case legacy != nil:
		return legacy.upgrade(op.state, op.defaultTags())
	}
	configured := op.configuredSettings(s)
	record := settingsRecord{LastKnown: configured, LastWritten: configured}
	// Without a refresh, the delete of a tainted instance has tags_all but no record.
	if tags := attrs.TextsOf(op.state.TagsAll); len(tags) > 0 {
		record.LastKnown.Tags, record.LastWritten.Tags = tags, tags
	} else if !s.hasDescriptionOrTags() {
		record.LastWritten.Tags = nil
	}
	return record
}

// hasDescriptionOrTags reports whether the store argument itself sets either. Default tags alone do
// not make an adoption write to someone else's secret.
func (s storeArgument) hasDescriptionOrTags() bool { return s.description != "" || len(s.tags) > 0 }

// saveSettingsRecord replaces the record in private state. A refresh may do so only for a new
// finding, because -refresh-only reports any change of private state.
func (op *operation) saveSettingsRecord(record settingsRecord) {
	op.storeSettings, op.private.Settings, op.private.LegacySettings = record, &record, nil
}

// recordInitialSettings records the current default_tags for an import or an earlier release's
// state, so that later plans can detect a change.
func (op *operation) recordInitialSettings() {
	if s := op.state.store(); op.private.Settings == nil && op.private.LegacySettings == nil &&
		s.takesDefaultTags() && !op.hasUnknownDefaultTags(s) {
		op.saveSettingsRecord(op.storeSettings)
	}
}

// copyLastKnownSettingsTo puts the last known settings into the store argument and tags_all, so
// that Terraform plans the unapplied settings as an ordinary change. An apply that only warns must
// return the planned values, so in that case the next refresh calls copyLastKnownSettingsTo.
//
// A null tags_all stays null, because filling it in would be drift in every upgraded state.
func (op *operation) copyLastKnownSettingsTo(ctx context.Context, m *model) {
	s, record := m.store(), op.storeSettings
	nested, ok := m.Store.Attributes()[s.kind].(types.Object)
	if !ok || s.kind == kindFile {
		return
	}
	storeTags, claimed := record.managedTags(s.tags), attrs.TextsOf(m.TagsAll)
	maps.DeleteFunc(storeTags, func(key, _ string) bool {
		// A tag whose removal failed returns to the argument, so that a revert plans empty.
		unremoved := !m.TagsAll.IsNull() && !hasKey(claimed, key) && !hasKey(op.defaultTags(), key)
		return !hasKey(s.tags, key) && !unremoved
	})
	if !m.TagsAll.IsNull() {
		m.setTagsAll(record)
	}
	kinds, arguments := m.Store.Attributes(), nested.Attributes() // copies
	if record.LastKnown.KMSKeyID != s.kmsKeyID {
		arguments["kms_key_id"] = attrs.OrNull(record.LastKnown.KMSKeyID)
	}
	if record.LastKnown.Description != s.description {
		arguments["description"] = attrs.OrNull(record.LastKnown.Description)
	}
	if !maps.Equal(storeTags, s.tags) {
		arguments["tags"] = tagsValue(storeTags)
	}
	kinds[s.kind] = types.ObjectValueMust(nested.AttributeTypes(ctx), arguments)
	m.Store = types.ObjectValueMust(storeAttributeTypes, kinds)
}

func (m *model) setTagsAll(record settingsRecord) {
	m.TagsAll = types.MapNull(types.StringType)
	if s := m.store(); s.kind != kindFile {
		m.TagsAll = tagsValue(record.managedTags(s.tags))
	}
}

// setTagsAllIfUnknown sets tags_all after an apply, if the plan left it unknown.
func (m *model) setTagsAllIfUnknown(record settingsRecord) {
	if m.TagsAll.IsUnknown() {
		m.setTagsAll(record)
	}
}

func tagsValue(tags map[string]string) types.Map {
	values := map[string]attr.Value{}
	for key, value := range tags {
		values[key] = types.StringValue(value)
	}
	return types.MapValueMust(types.StringType, values)
}
