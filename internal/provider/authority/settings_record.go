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
	// Applied lags behind the configuration after a failure, so that the next update sends the change
	// again. Its tags include the default tags.
	Applied awssettings.Settings `json:"applied"`
	// DefaultTags are the provider's default_tags as of that apply, which the state does not show.
	DefaultTags map[string]string `json:"default_tags,omitempty"`
	// Unremoved lists the tags that were removed from the tags argument but are still on the store.
	// Applied alone cannot distinguish those tags from default tags whose removal was denied.
	Unremoved []string `json:"unremoved,omitempty"`
	// Retry makes the next plan an update even if no argument differs. A denial does not set it,
	// because a role that may not apply default_tags would never see an empty plan.
	Retry bool `json:"retry,omitempty"`
	// TagsWritten means that an apply has put the tags of Applied on the store.
	TagsWritten bool `json:"tags_written,omitempty"`
	// Drift is what the last lookup found in place of Applied.
	Drift settingsDrift `json:"drift,omitzero"`
}

// current returns the settings that the store is known to have.
func (r *settingsRecord) current() awssettings.Settings { return r.Drift.over(r.Applied) }

// currentDefaults returns the default tags that the store is known to have, or was meant to have.
func (r *settingsRecord) currentDefaults(s store) map[string]string {
	drift := settingsDrift{Tags: maps.Clone(r.Drift.Tags)}
	for _, key := range r.ownTags(s) {
		delete(drift.Tags, key)
	}
	return drift.over(awssettings.Settings{Tags: r.DefaultTags}).Tags
}

// before returns the settings from which an apply goes to the wanted settings. A drifted setting
// that is no longer wanted is left out, because its value is someone else's.
func (r *settingsRecord) before(wanted awssettings.Settings) awssettings.Settings {
	before := r.current()
	if r.Drift.KMSKeyID != nil && wanted.KMSKeyID == "" {
		before.KMSKeyID = ""
	}
	if r.Drift.Description != nil && wanted.Description == "" {
		before.Description = ""
	}
	for key := range r.Drift.Tags {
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
	record := &settingsRecord{Applied: applied, DefaultTags: op.defaultTags(),
		TagsWritten: !t.newStore && op.settingsInState().TagsWritten}
	wanted := op.configuredSettings(t.store).Tags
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

// unapplied returns the store's value of each argument that has a different value in s.
func (r *settingsRecord) unapplied(s store) map[string]attr.Value {
	if r == nil {
		return nil
	}
	return r.differences(s, r.ownTags(s))
}

// differences is unapplied, for the given keys of the tags argument.
func (r *settingsRecord) differences(s store, ownTags []string) map[string]attr.Value {
	arguments, current := map[string]attr.Value{}, r.current()
	if current.KMSKeyID != s.kmsKeyID {
		arguments["kms_key_id"] = attrs.OrNull(current.KMSKeyID)
	}
	if current.Description != s.description {
		arguments["description"] = attrs.OrNull(current.Description)
	}
	tags := map[string]attr.Value{}
	for key, value := range current.Tags {
		if slices.Contains(ownTags, key) {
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
	m.showSettings(ctx, record.unapplied(m.store()))
}

func (m *model) showSettings(ctx context.Context, unapplied map[string]attr.Value) {
	s := m.store()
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
