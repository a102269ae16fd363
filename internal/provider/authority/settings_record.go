package authority

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// settingsRecord holds what a refresh cannot learn from the store: which settings are this
// resource's own, and what became of the last change if the role may not read the settings.
type settingsRecord struct {
	// Applied differs from the configuration after a failure or drift, so that the next update sends
	// the change. Its tags include the default tags.
	Applied awssettings.Settings `json:"applied"`
	// DefaultTags are the provider's default_tags as of the last apply, which the state does not
	// show. A refresh puts a drifted value here, so that the plan finds a difference.
	DefaultTags map[string]string `json:"default_tags,omitempty"`
	// Unremoved lists the tags that were removed from the tags argument but are still on the store.
	// Applied alone cannot distinguish those tags from default tags whose removal was denied.
	Unremoved []string `json:"unremoved,omitempty"`
	// Retry makes the next plan an update even if no argument differs. A denial does not set it,
	// because a role that may not apply default_tags would never see an empty plan.
	Retry bool `json:"retry,omitempty"`
	// TagsWritten means that an apply has put the tags of Applied on the store.
	TagsWritten bool `json:"tags_written,omitempty"`
	// Foreign holds the values in Applied that a refresh found, and that no apply has set.
	Foreign awssettings.Settings `json:"foreign,omitzero"`
}

// before returns the settings from which an apply goes to the wanted settings. A foreign value of
// a setting that is no longer wanted is left out, so that the value stays on the store.
func (r *settingsRecord) before(wanted awssettings.Settings) awssettings.Settings {
	before := r.Applied
	if r.Foreign.KMSKeyID != "" && wanted.KMSKeyID == "" {
		before.KMSKeyID = ""
	}
	if r.Foreign.Description != "" && wanted.Description == "" {
		before.Description = ""
	}
	before.Tags = maps.Clone(before.Tags)
	for key := range r.Foreign.Tags {
		if _, kept := wanted.Tags[key]; !kept {
			delete(before.Tags, key)
		}
	}
	return before
}

func (op *operation) defaultTags() map[string]string {
	if op.connections == nil {
		return nil
	}
	return op.connections.AWS.DefaultTags()
}

func (s store) takesDefaultTags() bool { return s.config(nil).TakesDefaultTags() }

// configuredSettings returns the settings that the store has once the configuration is fully
// applied.
func (op *operation) configuredSettings(s store) awssettings.Settings {
	return s.config(op.defaultTags()).Settings()
}

// settingsInState returns the record. A state without a record counts as fully applied.
func (op *operation) settingsInState() *settingsRecord {
	return cmp.Or(op.private.Settings, &settingsRecord{
		Applied: op.configuredSettings(op.state.store()), DefaultTags: op.defaultTags()})
}

// recordInitialSettings records the current default_tags for an import or an earlier release's
// state, so that later plans can detect a change.
func (op *operation) recordInitialSettings() {
	if op.state.store().takesDefaultTags() && op.connections != nil &&
		!op.connections.AWSOptions.DefaultTagsUnknown {
		op.private.Settings = op.settingsInState()
	}
}

// recordSettings records what an apply leaves on the planned store.
func (op *operation) recordSettings(
	t target, applied awssettings.Settings,
) *settingsRecord {
	record := &settingsRecord{Applied: applied, DefaultTags: op.defaultTags()}
	configured := op.configuredSettings(t.store)
	if last := op.settingsInState(); !t.newStore {
		record.TagsWritten = last.TagsWritten
		if !applied.Equal(configured) { // a failed change has left the foreign values in place
			record.Foreign = last.Foreign.Common(applied)
		}
	}
	wanted := configured.Tags
	for _, key := range slices.Sorted(maps.Keys(op.state.store().tags)) {
		_, kept := t.store.tags[key]
		value, isApplied := applied.Tags[key]
		if fallback, isDefault := wanted[key]; isApplied && !kept && (!isDefault || value != fallback) {
			record.Unremoved = append(record.Unremoved, key)
		}
	}
	op.private.Settings = record
	return record
}

// unapplied returns the applied value of each argument whose value in s was not applied.
func (r *settingsRecord) unapplied(s store) map[string]attr.Value {
	if r == nil {
		return nil
	}
	arguments := map[string]attr.Value{}
	if r.Applied.KMSKeyID != s.kmsKeyID {
		arguments["kms_key_id"] = attrs.OrNull(r.Applied.KMSKeyID)
	}
	if r.Applied.Description != s.description {
		arguments["description"] = attrs.OrNull(r.Applied.Description)
	}
	tags := map[string]attr.Value{}
	for key, value := range r.Applied.Tags {
		if _, own := s.tags[key]; own || slices.Contains(r.Unremoved, key) {
			tags[key] = types.StringValue(value)
		}
	}
	applied := types.MapValueMust(types.StringType, tags)
	if !maps.Equal(attrs.TextsOf(applied), s.tags) {
		arguments["tags"] = applied
	}
	return arguments
}

// showApplied puts the applied settings into the store argument, so that Terraform plans the
// unapplied settings as an ordinary change. An apply that only warns must return the planned
// values, so in that case the next refresh calls showApplied.
func (m *model) showApplied(ctx context.Context, record *settingsRecord) {
	s := m.store()
	unapplied := record.unapplied(s)
	nested, ok := m.Store.Attributes()[s.kind].(types.Object)
	if !ok || len(unapplied) == 0 {
		return
	}
	kinds, arguments := m.Store.Attributes(), nested.Attributes() // copies
	for name := range arguments {
		if value, differs := unapplied[name]; differs {
			arguments[name] = value
		}
	}
	kinds[s.kind] = types.ObjectValueMust(nested.AttributeTypes(ctx), arguments)
	m.Store = types.ObjectValueMust(storeTypes, kinds)
}
