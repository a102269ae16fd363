package keys

import (
	"fmt"
	"slices"
)

// Keyring holds keys and never prints them. The keys are behind a function, because fmt prints the
// unexported fields of an enclosing struct without calling their Format methods. The nil Keyring is
// empty.
type Keyring struct{ reveal func() [][]byte }

// NewKeyring copies the keys, so that the caller cannot change them afterwards.
func NewKeyring(keys [][]byte) *Keyring {
	held := make([][]byte, len(keys))
	for i, key := range keys {
		held[i] = slices.Clone(key)
	}
	return &Keyring{reveal: func() [][]byte { return held }}
}

// Format prints only the primary key's fingerprint, for every verb.
func (k *Keyring) Format(state fmt.State, _ rune) {
	_, _ = fmt.Fprintf(state, "keys(%s)", k.Primary())
}

// Empty reports whether the Keyring holds no key.
func (k *Keyring) Empty() bool { return k == nil || len(k.reveal()) == 0 }

// Fingerprints returns the keys' fingerprints in order.
func (k *Keyring) Fingerprints() []string {
	if k.Empty() {
		return nil
	}
	return Fingerprints(k.reveal())
}

// Primary returns the fingerprint of the primary key, or "".
func (k *Keyring) Primary() string { return Primary(k.Fingerprints()) }

// all returns the key material.
func (k *Keyring) all() [][]byte {
	if k.Empty() {
		return nil
	}
	return k.reveal()
}

// pick returns the keys that the fingerprints name, in that order.
func pick(fingerprints []string, rings ...*Keyring) [][]byte {
	named := map[string][]byte{}
	for _, ring := range rings {
		for _, key := range ring.all() {
			named[Fingerprint(key)] = key
		}
	}
	picked := make([][]byte, 0, len(fingerprints))
	for _, fingerprint := range fingerprints {
		picked = append(picked, named[fingerprint])
	}
	return picked
}
