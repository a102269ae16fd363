package scenarios_test

import (
	"cmp"
	"maps"
	"slices"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
)

// settings maps a tag's key, description or kmsKey to its value. An absent setting has no entry.
type settings map[string]string

const description, kmsKey = "description", "kms_key_id"

func isTag(name string) bool { return name != description && name != kmsKey }

func (s settings) set(name, value string) {
	s[name] = value
	if value == "" {
		delete(s, name)
	}
}

func (s settings) tags() settings {
	tags := settings{}
	for name, value := range s {
		if isTag(name) {
			tags.set(name, value)
		}
	}
	return tags
}

// wish is a configuration: the store's own arguments, and all settings including the default tags.
type wish struct{ own, all settings }

func (s awsStore) wish(own, defaults settings) wish {
	all := settings{}
	if s.service == awssim.SecretsManager || len(own.tags()) > 0 {
		maps.Copy(all, defaults)
	}
	maps.Copy(all, own)
	return wish{own: own, all: all}
}

// settingsModel states the rules of "Key, description and tags" in the stores guide, and what
// the provider can know of the store between refreshes.
type settingsModel struct {
	store     settings // what AWS holds
	arguments settings // the store's arguments in the state
	known     settings // the values that were last written or read, or that an adoption assumed
	ours      settings // the values that an apply last wrote, or found or assumed to agree
	excused   settings // the default tags whose first write was denied, which no plan shows
	unremoved settings // the settings that the last apply could not remove, until the arguments show them
}

// assuming returns the model of a store that is new to the resource.
func assuming(store, assumed settings) settingsModel {
	return settingsModel{store: store, arguments: settings{}, known: maps.Clone(assumed), ours: settings{}}
}

// adopted assumes the configured key, so only a refresh shows a different key. It also assumes the
// default tags, unless the resource has a reason to write. oldTags are the tags written before a move.
func adopted(store settings, w wish, oldTags settings) settingsModel {
	m := assuming(store, w.all)
	if len(w.own.tags()) > 0 || w.own[description] != "" || len(oldTags) > 0 {
		maps.DeleteFunc(m.known, func(name, _ string) bool { return name != kmsKey })
	}
	return m
}

// managed returns the known settings without the assumed default tags.
func (m settingsModel) managed() settings {
	managed := maps.Clone(m.known)
	maps.DeleteFunc(managed, func(name, _ string) bool {
		return isTag(name) && m.arguments[name] == "" && m.ours[name] == ""
	})
	return managed
}

// showDenials corrects the arguments, which claim the planned values after an apply that only warns.
func (m *settingsModel) showDenials(defaults settings) {
	for _, name := range settingNames {
		if !isTag(name) || m.arguments[name] != "" || m.unremoved[name] != "" && defaults[name] == "" {
			m.arguments.set(name, m.known[name])
		}
	}
	m.unremoved = nil
}

// refreshed reads the settings in the arguments, and the written tags that are still known or wanted.
func (m settingsModel) refreshed(store awsStore, defaults settings) settingsModel {
	m.arguments, m.known = maps.Clone(m.arguments), maps.Clone(m.known)
	m.showDenials(defaults)
	found, wanted := maps.Clone(m.store), store.wish(m.arguments, defaults).all
	found[kmsKey] = cmp.Or(found[kmsKey], "the default key")
	for _, name := range settingNames {
		switch {
		case m.arguments[name] != "":
			m.arguments.set(name, found[name])
			m.known.set(name, found[name])
		case m.ours[name] != "" && (m.known[name] != "" || wanted[name] != ""):
			m.known.set(name, found[name])
		}
	}
	return m
}

func (m settingsModel) plansChange(w wish) bool {
	return !maps.Equal(m.arguments, w.own) || slices.ContainsFunc(settingNames, func(name string) bool {
		want := w.all[name]
		if want == "" {
			return m.managed()[name] != ""
		}
		return m.known[name] != want && m.excused[name] != want
	})
}

// apply returns the settings whose write was refused. allowed is asked once for each write.
func (m *settingsModel) apply(w wish, allowed func(name, value string) bool) (refused []string) {
	if len(w.own.tags()) > 0 {
		m.verifyAssumedTags(w)
	}
	m.arguments, m.excused, m.unremoved = maps.Clone(w.own), settings{}, settings{}
	maps.DeleteFunc(m.known, func(name, value string) bool { // not ours to remove
		return w.all[name] == "" && value != m.ours[name]
	})
	readsStore := !maps.Equal(m.known, w.all)
	managesTags := readsStore || len(m.ours.tags()) > 0 || len(w.own.tags()) > 0
	for _, name := range settingNames {
		want := w.all[name]
		if readsStore && m.needsWrite(name, want) {
			if !allowed(name, want) {
				m.refuse(w, name)
				refused = append(refused, name)
				continue
			}
			m.store.set(name, want)
		}
		m.known.set(name, want)
		if managesTags || !isTag(name) {
			m.ours.set(name, want)
		}
	}
	return refused
}

// verifyAssumedTags forgets each assumed tag that the store lacks, before the tags first become managed.
func (m *settingsModel) verifyAssumedTags(w wish) {
	for name, value := range w.all.tags() {
		if len(m.ours.tags()) == 0 && m.known[name] == value && m.store[name] != value {
			delete(m.known, name)
		}
	}
}

// replace is apply for a replacement, which leaves a change of the key to the next plan.
func (m *settingsModel) replace(w wish, allowed func(name, value string) bool) (refused []string) {
	known, ours, want := m.known[kmsKey], m.ours[kmsKey], w.all[kmsKey]
	if known == want || want == "" && known != ours {
		return m.apply(w, allowed)
	}
	m.known.set(kmsKey, want)
	m.verifyAssumedTags(w)
	refused = m.apply(w, allowed)
	m.known.set(kmsKey, known)
	m.ours.set(kmsKey, ours)
	for name, value := range w.all.tags() { // Even a postponed change makes the assumed tags managed.
		if m.known[name] == value {
			m.ours[name] = value
		}
	}
	return append(refused, kmsKey)
}

func (m settingsModel) needsWrite(name, want string) bool {
	switch found := m.store[name]; {
	case found == want:
		return false
	case want == "": // Someone else's value stays.
		return found == m.known[name]
	}
	return name != kmsKey || m.known[name] != want // The key changes only if the plan has shown the change.
}

// refuse records a denied write.
func (m *settingsModel) refuse(w wish, name string) {
	want := w.all[name]
	if isTag(name) && m.known[name] == want { // The apply has found drift that no refresh has seen.
		delete(m.known, name)
	}
	switch {
	case want == "":
		m.unremoved[name] = m.known[name]
	case w.own[name] == "" && m.ours[name] == "":
		m.excused[name] = want
	}
}
