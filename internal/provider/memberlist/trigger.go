package memberlist

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/hashicorp/terraform-plugin-framework/attr"
	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

// triggerState says whether rotate_when_changed requests a rotation.
type triggerState int

const (
	triggerUnchanged triggerState = iota
	triggerChanged
	triggerUnknown
)

// compareTriggers ignores null elements. A first value, as after an import, is not a change, and
// neither is removing all values.
func compareTriggers(plan, state model) triggerState {
	before, after := nonNull(state.RotateWhenChanged), nonNull(plan.RotateWhenChanged)
	switch {
	case len(before) == 0, plan.RotateWhenChanged.IsNull():
	case !attrs.Known(plan.RotateWhenChanged):
		return triggerUnknown
	case len(after) > 0 && !maps.EqualFunc(before, after, attr.Value.Equal):
		return triggerChanged
	}
	return triggerUnchanged
}

// nonNull returns the elements that are not null.
func nonNull(value types.Map) map[string]attr.Value {
	all := value.Elements() // a copy
	maps.DeleteFunc(all, func(_ string, element attr.Value) bool { return element.IsNull() })
	return all
}

// trigger is rotate_when_changed as comparable text, or "" if no value is set.
func (m *model) trigger() string {
	if values := nonNull(m.RotateWhenChanged); len(values) > 0 || m.RotateWhenChanged.IsUnknown() {
		return fmt.Sprint(values)
	}
	return ""
}

// maxNamedEntries keeps a warning readable when a whole map changes.
const maxNamedEntries = 8

// triggerChange describes a change of rotate_when_changed by the names of its entries. It never
// holds a value, because Terraform does not tell a provider which values are sensitive.
type triggerChange struct {
	entries []string
	renamed bool
}

// compareEntries returns the zero triggerChange unless the change is known to request a rotation.
func compareEntries(plan, state model) (result triggerChange) {
	if compareTriggers(plan, state) != triggerChanged {
		return result
	}
	before, after := nonNull(state.RotateWhenChanged), nonNull(plan.RotateWhenChanged)
	names := slices.Sorted(maps.Keys(before))
	added := keys.Without(slices.Sorted(maps.Keys(after)), names)
	for _, name := range names {
		value, kept := after[name]
		successor := slices.IndexFunc(added,
			func(other string) bool { return after[other].Equal(before[name]) })
		switch {
		case kept && value.Equal(before[name]):
		case kept:
			result.entries = append(result.entries, fmt.Sprintf("%q has a new value", name))
		case successor >= 0:
			result.entries = append(result.entries,
				fmt.Sprintf("%q was renamed to %q", name, added[successor]))
			result.renamed, added = true, slices.Delete(added, successor, successor+1)
		default:
			result.entries = append(result.entries, fmt.Sprintf("%q was removed", name))
		}
	}
	for _, name := range added {
		result.entries = append(result.entries, fmt.Sprintf("%q was added", name))
	}
	return result
}

// String returns a clause, such as: rotate_when_changed changed ("day" has a new value).
func (c triggerChange) String() string {
	const changed = rotateAttribute + " changed"
	switch more := len(c.entries) - maxNamedEntries; {
	case len(c.entries) == 0:
		return changed
	case more > 0:
		return fmt.Sprintf("%s (%s, and %d more)",
			changed, strings.Join(c.entries[:maxNamedEntries], ", "), more)
	}
	return changed + " (" + strings.Join(c.entries, ", ") + ")"
}
