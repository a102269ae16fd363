package keys

import "slices"

// generatedKey stands for the fingerprint of a key that is generated only when it is written.
const generatedKey = ""

// Arrange returns the fingerprints of the keys that the Secret holds after the action, the primary
// key first. current holds the Secret's keys now, and supplied the keys that are available to write.
// If no key is supplied, "" stands for the key that will be generated.
//
// KeepPrevious and Promote allow an undo, and a rotation in stages:
//
//   - Rotate with KeepPrevious leaves [new, old]. Only the old primary key is kept, so the list does
//     not grow with each rotation.
//   - Promote of old then leaves [old, new]. That undoes the rotation, and nobody has to know the
//     old key. The other keys keep their order.
//   - A staged rotation starts with Append, which leaves [old, new]: agents learn the new key and
//     still encrypt with the old key. Promote of new leaves [new, old], and Drop leaves [new].
func Arrange(action Action, current, supplied []string, in Input) []string {
	if len(supplied) == 0 {
		supplied = []string{generatedKey}
	}
	switch action {
	case Provide, Replace:
		return supplied
	case Restore:
		// After an undone rotation, the supplied keys may still begin with the newer key.
		if lost := in.Prior.InUse(); slices.Contains(supplied, lost) {
			return append([]string{lost}, Without(supplied, []string{lost})...)
		}
		return supplied
	case Rotate:
		old := Primary(current)
		if in.Settings.KeepPrevious && old != "" && !slices.Contains(supplied, old) {
			return append(slices.Clone(supplied), old)
		}
		return supplied
	case Append:
		return append(slices.Clone(current), Without(supplied, current)...)
	case Promote:
		rest := slices.Clone(current)
		if at := slices.Index(rest, in.Settings.Promote); at >= 0 {
			rest = slices.Delete(rest, at, at+1)
		}
		return append([]string{in.Settings.Promote}, rest...)
	case Drop: // Decide chooses Drop only for a Secret that holds keys.
		droppable := Without(in.Prior.Drop, current[:1]) // a second copy of the primary key stays too
		return append([]string{current[0]}, Without(current[1:], droppable)...)
	}
	return current
}

// Primary returns the key that agents encrypt with, or "" for an empty list.
func Primary(fingerprints []string) string {
	if len(fingerprints) == 0 {
		return ""
	}
	return fingerprints[0]
}

// Without returns the fingerprints that are not in excluded.
func Without(fingerprints, excluded []string) []string {
	var rest []string
	for _, fingerprint := range fingerprints {
		if !slices.Contains(excluded, fingerprint) {
			rest = append(rest, fingerprint)
		}
	}
	return rest
}
