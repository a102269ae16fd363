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

// rotationTriggerState says whether rotate_when_changed requests a rotation.
type rotationTriggerState int

const (
	triggerUnchanged rotationTriggerState = iota
	triggerChanged
	triggerUnknown
)

// compareTriggers ignores null elements. A first value, as after an import, is not a change, and
// neither is removing all values.
func compareTriggers(plan, state model) rotationTriggerState {
	before, after := nonNullElements(state.RotateWhenChanged), nonNullElements(plan.RotateWhenChanged)
	switch {
	case len(before) == 0, plan.RotateWhenChanged.IsNull():
	case !attrs.Known(plan.RotateWhenChanged):
		return triggerUnknown
	case len(after) > 0 && !maps.EqualFunc(before, after, attr.Value.Equal):
		return triggerChanged
	}
	return triggerUnchanged
}

// nonNullElements returns the elements that are not null.
func nonNullElements(value types.Map) map[string]attr.Value {
	all := value.Elements() // a copy
	maps.DeleteFunc(all, func(_ string, element attr.Value) bool { return element.IsNull() })
	return all
}

// rotationTriggerText is rotate_when_changed as comparable text, or "" if no value is set.
func (m *model) rotationTriggerText() string {
	values := nonNullElements(m.RotateWhenChanged)
	if len(values) > 0 || m.RotateWhenChanged.IsUnknown() {
		return fmt.Sprint(values)
	}
	return ""
}

// maxTriggerEntriesInMessage keeps a warning readable when a whole map changes.
const maxTriggerEntriesInMessage = 8

// triggerChange describes a change of rotate_when_changed by the names of its entries. It never
// holds a value, because Terraform does not tell a provider which values are sensitive.
type triggerChange struct {
	entryDescriptions []string
	hasRenamedEntry   bool
}

// describeTriggerChange returns the zero triggerChange unless the change is known to request a
// rotation.
func describeTriggerChange(plan, state model) (result triggerChange) {
	if compareTriggers(plan, state) != triggerChanged {
		return result
	}
	before, after := nonNullElements(state.RotateWhenChanged), nonNullElements(plan.RotateWhenChanged)
	names := slices.Sorted(maps.Keys(before))
	added := keys.Without(slices.Sorted(maps.Keys(after)), names)
	for _, name := range names {
		value, kept := after[name]
		successor := slices.IndexFunc(added,
			func(other string) bool { return after[other].Equal(before[name]) })
		switch {
		case kept && value.Equal(before[name]):
		case kept:
			result.entryDescriptions = append(result.entryDescriptions,
				fmt.Sprintf("%q has a new value", name))
		case successor >= 0:
			result.entryDescriptions = append(result.entryDescriptions,
				fmt.Sprintf("%q was renamed to %q", name, added[successor]))
			result.hasRenamedEntry, added = true, slices.Delete(added, successor, successor+1)
		default:
			result.entryDescriptions = append(result.entryDescriptions, fmt.Sprintf("%q was removed", name))
		}
	}
	for _, name := range added {
		result.entryDescriptions = append(result.entryDescriptions, fmt.Sprintf("%q was added", name))
	}
	return result
}

// String returns a clause, such as: rotate_when_changed changed ("day" has a new value).
func (c triggerChange) String() string {
	const changed = rotateAttribute + " changed"
	switch more := len(c.entryDescriptions) - maxTriggerEntriesInMessage; {
	case len(c.entryDescriptions) == 0:
		return changed
	case more > 0:
		return fmt.Sprintf("%s (%s, and %d more)",
			changed, strings.Join(c.entryDescriptions[:maxTriggerEntriesInMessage], ", "), more)
	}
	return changed + " (" + strings.Join(c.entryDescriptions, ", ") + ")"
}
