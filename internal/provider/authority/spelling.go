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

// An import cannot know how the configuration spells what it leaves to a default: an empty map or
// none, a region or the provider's, another spelling of a path. Terraform lets a provider keep the
// value of the state for such an argument, if there is one. So these arguments are computed as
// well, though nothing is ever computed for them, and an import fills them in.

// ownStore is the store of the resource, where tags and region may be kept as the state has them.
func ownStore(field attrs.Field) schema.Attribute {
	whole := attrs.ResourceAttribute(field).(schema.SingleNestedAttribute)
	for kind, attribute := range whole.Attributes {
		one := attribute.(schema.SingleNestedAttribute)
		if tags, ok := one.Attributes["tags"].(schema.MapAttribute); ok {
			tags.Computed = true
			one.Attributes["tags"] = tags
		}
		if region, ok := one.Attributes["region"].(schema.StringAttribute); ok {
			region.Computed = true
			one.Attributes["region"] = region
		}
		whole.Attributes[kind] = one
	}
	return whole
}

// respell keeps what the state says in place of another spelling of the same, and what an import
// filled in where the configuration says nothing. A path through a link is no other spelling: the
// link may go, and then the state has to have the path of the configuration.
func (m *model) respell(
	ctx context.Context, c *connection.Connections, config, state model,
) {
	if bothAre(state.StateDir, m.StateDir, filepath.Clean) {
		m.StateDir = state.StateDir
	}
	if config.Timeouts.IsNull() {
		m.Timeouts = timeouts.Value{Object: types.ObjectNull(config.Timeouts.AttributeTypes(ctx))}
		if !state.Timeouts.IsNull() && allNull(state.Timeouts.Attributes()) {
			m.Timeouts = state.Timeouts
		}
	}
	m.Store = respelt(ctx, c, config.Store, m.Store, state)
}

// respelt is the planned store in the words of the state where they mean the same.
func respelt(
	ctx context.Context, c *connection.Connections, config, plan types.Object, state model,
) types.Object {
	planned := storeOf(config)
	one, ok := plan.Attributes()[planned.kind].(types.Object)
	if !ok || one.IsUnknown() || one.IsNull() {
		return plan
	}
	given, _ := config.Attributes()[planned.kind].(types.Object)
	values := maps.Clone(one.Attributes())
	for name, value := range given.Attributes() {
		if value.IsNull() && planned.placed { // else what the state has may still come out to be meant
			values[name] = value
		}
	}
	before, _ := state.Store.Attributes()[planned.kind].(types.Object)
	old := state.in()
	now := storeOf(state.Store) // what its words mean with the present region and account
	if !before.IsNull() && placeOf(ctx, c, planned).same(placeOf(ctx, c, old)) &&
		placeOf(ctx, c, planned).same(placeOf(ctx, c, now)) &&
		(planned.kind != inFile || filepath.Clean(planned.place) == filepath.Clean(old.place)) {
		had := before.Attributes()
		values[storePlaces[planned.kind]] = had[storePlaces[planned.kind]]
		if region, ok := had["region"].(types.String); ok && !region.IsNull() {
			values["region"] = region
		}
		if tags, ok := had["tags"].(types.Map); ok && !tags.IsNull() && len(tags.Elements()) == 0 &&
			given.Attributes()["tags"].IsNull() {
			values["tags"] = tags
		}
	}
	all := maps.Clone(plan.Attributes())
	all[planned.kind] = types.ObjectValueMust(one.AttributeTypes(ctx), values)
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

// spelt fills in, in an imported state, what respell then keeps.
func (m *model) spelt(ctx context.Context, c *connection.Connections) {
	if m.Timeouts.IsNull() {
		empty := map[string]attr.Value{}
		for name := range m.Timeouts.AttributeTypes(ctx) {
			empty[name] = types.StringNull()
		}
		m.Timeouts = timeouts.Value{
			Object: types.ObjectValueMust(m.Timeouts.AttributeTypes(ctx), empty),
		}
	}
	s := storeOf(m.Store)
	one, ok := m.Store.Attributes()[s.kind].(types.Object)
	if !ok {
		return
	}
	values := maps.Clone(one.Attributes())
	if region, ok := values["region"].(types.String); ok && region.IsNull() {
		values["region"] = attrs.OrNull(placeOf(ctx, c, s).region)
	}
	if tags, ok := values["tags"].(types.Map); ok && tags.IsNull() {
		values["tags"] = types.MapValueMust(types.StringType, map[string]attr.Value{})
	}
	all := maps.Clone(m.Store.Attributes())
	all[s.kind] = types.ObjectValueMust(one.AttributeTypes(ctx), values)
	m.Store = types.ObjectValueMust(m.Store.AttributeTypes(ctx), all)
}
