package authority

import (
	"context"
	"maps"
	"path/filepath"

	"github.com/hashicorp/terraform-plugin-framework-timeouts/resource/timeouts"
	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/resource/schema"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
	"github.com/billetdev/terraform-provider-billet/internal/provider/connection"
)

// An import cannot know how the configuration spells a value: an empty map or null, an explicit or
// inherited region. Terraform lets a provider plan the state's value for an omitted argument only
// if the argument is computed. These arguments are therefore computed, and an import fills them in,
// so that the first plan is empty.

// resourceStoreAttribute returns the resource's store attribute, with tags and region marked
// computed.
func resourceStoreAttribute(field attrs.Field) schema.Attribute {
	whole := attrs.ResourceAttribute(field).(schema.SingleNestedAttribute)
	for kind, attribute := range whole.Attributes {
		nested := attribute.(schema.SingleNestedAttribute)
		if tags, ok := nested.Attributes["tags"].(schema.MapAttribute); ok {
			tags.Computed = true
			nested.Attributes["tags"] = tags
		}
		if region, ok := nested.Attributes["region"].(schema.StringAttribute); ok {
			region.Computed = true
			nested.Attributes["region"] = region
		}
		whole.Attributes[kind] = nested
	}
	return whole
}

// suppressEquivalentDiffs plans the value in state for each argument whose configured value means
// the same but is written differently. A path through a symbolic link does not count as the same,
// because the link may be removed.
func (m *model) suppressEquivalentDiffs(
	ctx context.Context, connections *connection.Connections, config, state model,
) {
	if equalPaths(state.StateDir, m.StateDir, filepath.Clean) {
		m.StateDir = state.StateDir
	}
	if config.Timeouts.IsNull() {
		m.Timeouts = timeouts.Value{Object: types.ObjectNull(config.Timeouts.AttributeTypes(ctx))}
		if !state.Timeouts.IsNull() && allNull(state.Timeouts.Attributes()) {
			m.Timeouts = state.Timeouts
		}
	}
	m.Store = suppressEquivalentStoreDiff(ctx, connections, config.Store, m.Store, state)
}

// suppressEquivalentStoreDiff returns the planned store, with the state's values where equivalent.
func suppressEquivalentStoreDiff(
	ctx context.Context, connections *connection.Connections, config, plan types.Object, state model,
) types.Object {
	planned := parseStoreArgument(config)
	nested, ok := plan.Attributes()[planned.kind].(types.Object)
	if !ok || nested.IsUnknown() || nested.IsNull() {
		return plan
	}
	given, _ := config.Attributes()[planned.kind].(types.Object)
	values := maps.Clone(nested.Attributes())
	for name, value := range given.Attributes() {
		if value.IsNull() && planned.locationKnown { // otherwise the state's value may still apply
			values[name] = value
		}
	}
	before, _ := state.Store.Attributes()[planned.kind].(types.Object)
	old := state.store()
	now := parseStoreArgument(state.Store) // resolved with the current region and account
	if !before.IsNull() &&
		resolveStoreID(ctx, connections, planned).mayBeSameStore(resolveStoreID(ctx, connections, old)) &&
		resolveStoreID(ctx, connections, planned).mayBeSameStore(resolveStoreID(ctx, connections, now)) &&
		(planned.kind != kindFile || filepath.Clean(planned.name) == filepath.Clean(old.name)) {
		stored := before.Attributes()
		values[nameAttributeByStoreKind[planned.kind]] = stored[nameAttributeByStoreKind[planned.kind]]
		if region, ok := stored["region"].(types.String); ok && !region.IsNull() {
			values["region"] = region
		}
		if tags, ok := stored["tags"].(types.Map); ok && !tags.IsNull() && len(tags.Elements()) == 0 &&
			given.Attributes()["tags"].IsNull() {
			values["tags"] = tags
		}
	}
	all := maps.Clone(plan.Attributes())
	all[planned.kind] = types.ObjectValueMust(nested.AttributeTypes(ctx), values)
	return types.ObjectValueMust(plan.AttributeTypes(ctx), all)
}

func allNull(values map[string]attr.Value) bool {
	for _, value := range values {
		if !value.IsNull() {
			return false
		}
	}
	return true
}

// fillImportDefaults sets the values in an imported state that suppressEquivalentDiffs then keeps.
func (m *model) fillImportDefaults(ctx context.Context, connections *connection.Connections) {
	if m.Timeouts.IsNull() {
		empty := map[string]attr.Value{}
		for name := range m.Timeouts.AttributeTypes(ctx) {
			empty[name] = types.StringNull()
		}
		m.Timeouts = timeouts.Value{
			Object: types.ObjectValueMust(m.Timeouts.AttributeTypes(ctx), empty),
		}
	}
	s := parseStoreArgument(m.Store)
	nested, ok := m.Store.Attributes()[s.kind].(types.Object)
	if !ok {
		return
	}
	values := maps.Clone(nested.Attributes())
	if region, ok := values["region"].(types.String); ok && region.IsNull() {
		values["region"] = attrs.OrNull(resolveStoreID(ctx, connections, s).region)
	}
	if tags, ok := values["tags"].(types.Map); ok && tags.IsNull() {
		values["tags"] = types.MapValueMust(types.StringType, map[string]attr.Value{})
	}
	all := maps.Clone(m.Store.Attributes())
	all[s.kind] = types.ObjectValueMust(nested.AttributeTypes(ctx), values)
	m.Store = types.ObjectValueMust(m.Store.AttributeTypes(ctx), all)
}
