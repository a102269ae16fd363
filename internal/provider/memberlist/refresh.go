package memberlist

import (
	"context"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/diag"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// withheld stands for a value in which there is key text.
const withheld = "(withheld)"

// refresh records the Secret as it was read. What an import or a move has brought accepts the first
// key that is seen, whenever that is. withholds says which values no state may show.
func (m *model) refresh(
	ctx context.Context, live keys.Live, fresh bool, withholds func(string) bool,
) diag.Diagnostics {
	// Another UID, or one after none, is a Secret that somebody else made.
	if live.Exists && m.Origin.ValueString() != originImported &&
		m.UID.ValueString() != string(live.UID) {
		m.Origin = types.StringValue(originAdopted)
	}
	if fresh {
		m.ID = m.id()
	}
	if (fresh || m.PrimaryKeyFingerprint.IsNull()) && live.Primary() != "" {
		m.PrimaryKeyFingerprint = types.StringValue(live.Primary())
	}
	m.Labels = managedIn(m.Labels, live.Labels, withholds)
	m.Annotations = managedIn(m.Annotations, live.Annotations, withholds)
	return m.setLive(ctx, live)
}

// managedIn are the live values of the managed names; all others belong to somebody else. One that
// holds key text is withheld, and so shows as a change, unless the configuration has given just
// that.
func managedIn(managed types.Map, live map[string]string, withholds func(string) bool) types.Map {
	if managed.IsNull() {
		return managed
	}
	values := map[string]attr.Value{}
	for name, before := range managed.Elements() {
		value, ok := live[name]
		if ok && !before.Equal(types.StringValue(value)) && withholds(value) {
			value = withheld
		}
		if ok {
			values[name] = types.StringValue(value)
		}
	}
	return types.MapValueMust(types.StringType, values)
}

// setLive records what was read, in every attribute that is only ever read.
func (m *model) setLive(ctx context.Context, live keys.Live) diag.Diagnostics {
	list, diags := types.ListValueFrom(ctx, types.StringType, live.Fingerprints)
	if live.Fingerprints == nil {
		list, diags = types.ListValueFrom(ctx, types.StringType, []string{})
	}
	m.LiveKeyFingerprints = list
	m.UID = types.StringNull()
	if live.Exists {
		m.UID = types.StringValue(string(live.UID))
	}
	m.PrimaryKeyBits = types.Int64Null()
	if live.PrimaryBits > 0 {
		m.PrimaryKeyBits = types.Int64Value(int64(live.PrimaryBits))
	}
	return diags
}
