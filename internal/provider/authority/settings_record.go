package authority

import (
	"maps"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// settingsRecord holds what a refresh cannot learn from the store. Its methods are the rules for a
// store's settings, and send no request. In their parameters, wanted is the configuration with the
// default tags merged in, and storeTags is the store's tags argument.
type settingsRecord struct {
	// LastKnown is what the last apply left or the last refresh found. The state cannot serve instead,
	// because an apply that only warns of a denial must return the planned values. LastKnown keeps a
	// denied change in the plan, even for a role that may not read the settings. An adoption counts
	// the default tags as applied without writing them.
	LastKnown awssettings.Settings `json:"applied"`
	// LastWritten holds the values that an apply last put on the store. Any other value is someone
	// else's, and is not removed with its argument.
	LastWritten awssettings.Settings `json:"written,omitzero"`
	// DeniedDefaultTags holds the default tags whose first write was denied. No plan shows those tags,
	// because a role that may not tag would never see an empty plan.
	DeniedDefaultTags map[string]string `json:"denied,omitempty"`
}

// managedTags returns the value of tags_all.
func (r settingsRecord) managedTags(storeTags map[string]string) map[string]string {
	managed := awstags.Merge(r.LastKnown.Tags, nil)
	maps.DeleteFunc(managed, func(key, _ string) bool {
		return !hasKey(storeTags, key) && !hasKey(r.LastWritten.Tags, key)
	})
	return managed
}

// changedArguments returns the sorted names of the arguments whose change a plan must show.
func (r settingsRecord) changedArguments(
	wanted awssettings.Settings, storeTags map[string]string,
) []string {
	var arguments []string
	if r.LastKnown.KMSKeyID != wanted.KMSKeyID {
		arguments = append(arguments, "kms_key_id")
	}
	if r.LastKnown.Description != wanted.Description {
		arguments = append(arguments, "description")
	}
	for key, value := range wanted.Tags {
		switch {
		case hasTag(r.LastKnown.Tags, key, value):
		case hasKey(storeTags, key):
			arguments = append(arguments, "tags")
		case !hasTag(r.DeniedDefaultTags, key, value):
			arguments = append(arguments, "default_tags")
		}
	}
	for key := range r.managedTags(storeTags) {
		if !hasKey(wanted.Tags, key) {
			arguments = append(arguments, "tags")
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(arguments)))
}

// diffBaseFor returns the settings from which an apply goes to the wanted settings. Someone else's
// value of a setting that is no longer wanted is left out, so that the value stays on the store.
func (r settingsRecord) diffBaseFor(wanted awssettings.Settings) awssettings.Settings {
	before := r.LastKnown
	ownKey := awssettings.CompareKeys(before.KMSKeyID, r.LastWritten.KMSKeyID, "") ==
		awssettings.SameKey
	if wanted.KMSKeyID == "" && !ownKey || awssettings.IsRespelled(before.KMSKeyID, wanted.KMSKeyID) {
		before.KMSKeyID = wanted.KMSKeyID
	}
	if wanted.Description == "" && before.Description != r.LastWritten.Description {
		before.Description = ""
	}
	before.Tags = maps.Clone(before.Tags)
	maps.DeleteFunc(before.Tags, func(key, value string) bool {
		return !hasKey(wanted.Tags, key) && !hasTag(r.LastWritten.Tags, key, value)
	})
	return before
}

// removedTags returns the sorted keys of the tags that an apply removes from the store.
func (r settingsRecord) removedTags(wanted awssettings.Settings) []string {
	keys := slices.Sorted(maps.Keys(r.diffBaseFor(wanted).Tags))
	return slices.DeleteFunc(keys, func(key string) bool {
		return hasKey(wanted.Tags, key)
	})
}

// leavesStoreUntagged reports whether the store has never been tagged by this resource, and an
// apply has no reason to begin.
func (r settingsRecord) leavesStoreUntagged(
	wanted awssettings.Settings, storeTags map[string]string,
) bool {
	return len(r.LastWritten.Tags) == 0 && len(storeTags) == 0 && r.diffBaseFor(wanted).Equal(wanted)
}

// afterApply returns the record of an apply that has left the applied settings on the store.
func (r settingsRecord) afterApply(
	wanted, applied awssettings.Settings, storeTags map[string]string,
) settingsRecord {
	next := settingsRecord{LastKnown: applied, LastWritten: r.LastWritten}
	if applied.KMSKeyID == wanted.KMSKeyID {
		next.LastWritten.KMSKeyID = wanted.KMSKeyID
	}
	if applied.Description == wanted.Description {
		next.LastWritten.Description = wanted.Description
	}
	if r.leavesStoreUntagged(wanted, storeTags) {
		return next
	}
	next.LastWritten.Tags = awstags.Merge(r.LastWritten.Tags, nil)
	maps.DeleteFunc(next.LastWritten.Tags, func(key, _ string) bool {
		return !hasKey(wanted.Tags, key) && !hasKey(applied.Tags, key)
	})
	for key, value := range wanted.Tags {
		if hasTag(applied.Tags, key, value) {
			next.LastWritten.Tags[key] = value
		}
	}
	return next
}

// unwrittenDefaultTags returns the default tags that are neither applied nor were ever written.
func (r settingsRecord) unwrittenDefaultTags(
	wanted, storeTags map[string]string,
) map[string]string {
	unwritten := maps.Clone(wanted)
	maps.DeleteFunc(unwritten, func(key, value string) bool {
		return hasKey(storeTags, key) || hasKey(r.LastWritten.Tags, key) ||
			hasTag(r.LastKnown.Tags, key, value)
	})
	return unwritten
}

// tagKeysToRefresh returns the keys of the tags that a refresh reads. A default tag that someone
// has deleted is among them, so that a repair by hand empties the plan.
func (r settingsRecord) tagKeysToRefresh(wanted, storeTags map[string]string) []string {
	keys := slices.Collect(maps.Keys(storeTags))
	for key := range r.LastWritten.Tags {
		if !hasKey(storeTags, key) && (hasKey(r.LastKnown.Tags, key) || hasKey(wanted, key)) {
			keys = append(keys, key)
		}
	}
	return keys
}

func hasKey(tags map[string]string, key string) bool {
	_, present := tags[key]
	return present
}

// hasTag distinguishes a tag with an empty value from a missing tag.
func hasTag(tags map[string]string, key, value string) bool {
	return hasKey(tags, key) && tags[key] == value
}
