package scenarios_test

import (
	"maps"
	"slices"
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

// settingsModel states the rules of "Key, description and tags" in the stores guide.
type settingsModel struct {
	store     settings // what AWS holds
	arguments settings // the store's arguments in the state
	managed   settings // the settings that a refresh reads, as last read; "" if found absent
	ours      settings // the values that an apply last wrote or found in agreement
	excused   settings // the default tags that no plan shows: left alone, or a denied first write
	alone     bool
}

func imported(store settings, w wish) settingsModel {
	m := settingsModel{store, settings{}, settings{}, settings{}, settings{}, false}
	if len(w.own.tags()) == 0 && w.own[description] == "" {
		m.alone, m.excused = true, w.all.tags()
	}
	return m
}

// adopted takes the configured key for granted, so only a refresh shows a different key.
func adopted(store settings, w wish) settingsModel {
	m, key := imported(store, w), w.own[kmsKey]
	m.arguments.set(kmsKey, key)
	m.managed.set(kmsKey, key)
	if store[kmsKey] == key {
		m.ours.set(kmsKey, key)
	}
	return m
}

func (m settingsModel) refreshed() settingsModel {
	m.arguments, m.managed = maps.Clone(m.arguments), maps.Clone(m.managed)
	for name := range m.managed {
		m.managed[name] = m.store[name]
	}
	for name := range m.arguments { // An argument that is recorded as absent is no longer read.
		m.arguments.set(name, m.managed[name])
		m.managed.set(name, m.managed[name])
	}
	return m
}

func (m settingsModel) differs(w wish, name string) bool {
	excused := w.own[name] == "" && w.all[name] != "" && m.excused[name] == w.all[name]
	return m.managed[name] != w.all[name] && !excused
}

func (m settingsModel) agrees(w wish) bool {
	return !slices.ContainsFunc(settingNames, func(name string) bool { return m.managed[name] != w.all[name] })
}

func (m settingsModel) plansChange(w wish) bool {
	for _, name := range settingNames {
		if m.differs(w, name) || m.arguments[name] != w.own[name] {
			return true
		}
	}
	return false
}

// apply returns the settings whose write was refused. allowed is asked once for each write.
func (m *settingsModel) apply(w wish, allowed func(name, value string) bool) (refused []string) {
	m.alone = m.alone && !m.plansChange(w)
	m.arguments = maps.Clone(w.own)
	if m.alone {
		return nil
	}
	m.excused = settings{}
	for _, name := range settingNames {
		want, found := w.all[name], m.store[name]
		switch {
		case want == "" && (found != m.ours[name] || m.managed[name] == ""): // not ours to remove
			delete(m.managed, name)
			delete(m.ours, name)
		case want == found || allowed(name, want):
			m.store.set(name, want)
			m.managed.set(name, want)
			m.ours.set(name, want)
		case w.own[name] == "" && m.ours[name] == "":
			m.excused[name], refused = want, append(refused, name)
			delete(m.managed, name)
		case w.own[name] != "" && m.managed[name] == "": // a denied addition is recorded as absent
			refused = append(refused, name)
			delete(m.managed, name)
		default:
			m.managed[name], refused = found, append(refused, name)
		}
	}
	return refused
}
