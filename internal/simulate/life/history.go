package life

import (
	"encoding/base64"
	"maps"
	"slices"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
)

// history is what the rules remember across the steps of a scenario.
type history struct {
	parsed
	// redactor has every key that has existed in the environment.
	redactor *redact.Redactor
	// inUse is the primary key that agents use, by cluster/namespace. It is the Secret's last
	// primary key, until an accepted deletion clears the entry.
	inUse map[string]string
	// primaries lists the primary keys so far in their order, by cluster/namespace.
	primaries map[string][]string
	// spent are the consents that have authorised a step already.
	spent map[spent]bool
	// retiring has "directory fingerprint" for each previous authority that an apply left on a
	// host.
	retiring map[string]bool
}

// spent identifies a consent of one resource instance in one person's state.
type spent struct{ who, address, attribute, consent string }

func newHistory() *history {
	return &history{parsed: parsed{documents: map[string]authoritySnapshot{}, keys: map[string]string{},
		verdicts: map[string]hostsim.Verdict{}},
		redactor: redact.New(), inUse: map[string]string{}, primaries: map[string][]string{}, spent: map[spent]bool{},
		retiring: map[string]bool{}}
}

// recordInUse records the key that agents use at a cluster/namespace.
func (m *history) recordInUse(at, key string) {
	m.inUse[at] = key
	m.primaries[at] = slices.Compact(append(m.primaries[at], key))
}

// wasPrimary reports whether the consent names a key that has been primary at a cluster/namespace.
func (m *history) wasPrimary(at, consent string) bool {
	named, _, _ := strings.Cut(consent, "#")
	return named != "" && slices.Contains(m.primaries[at], named)
}

// registerKey registers a gossip key for the leak check.
func (m *history) registerKey(key string) {
	m.redactor.Add(key)
}

// registerPrivateKey registers the private key in a PEM text for the leak check. It returns the
// key's fingerprint, or "" if the text has no key.
func (m *history) registerPrivateKey(text string) string {
	if found, ok := m.keys[text]; ok {
		return found
	}
	fingerprint, secret := privateKey(text)
	m.keys[text] = fingerprint
	if len(secret) > 0 {
		m.redactor.Add(string(secret), base64.StdEncoding.EncodeToString(secret))
	}
	return fingerprint
}

func (m *history) decoded(body, deployment string) authoritySnapshot {
	if found, ok := m.documents[body]; ok {
		return found
	}
	found := decodeDocument(body, deployment)
	m.documents[body] = found
	return found
}

// verdict returns billet's verdict on dir, cached by the directory's files.
func (m *history) verdict(files, dir string) hostsim.Verdict {
	found, ok := m.verdicts[files]
	if !ok {
		found = hostsim.Judge(dir)
		m.verdicts[files] = found
	}
	return found
}

// forgetSpent drops the spent consents of instances that have left the state, because the
// provider's record of a spent consent is deleted with the instance.
func (m *history) forgetSpent(r *run) {
	maps.DeleteFunc(m.spent, func(one spent, _ bool) bool {
		_, there := r.before.Instances[one.address]
		return one.who == r.who.name && !there
	})
}

// deletionScheduled reports whether the Secrets Manager secret is in its recovery window.
func (m *history) deletionScheduled(writes []awssim.Write) bool {
	for i := len(writes) - 1; i >= 0; i-- {
		switch writes[i].Operation {
		case "DeleteSecret":
			return true
		case "RestoreSecret", "CreateSecret":
			return false
		}
	}
	return false
}
