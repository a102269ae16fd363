package keys

import (
	"encoding/json"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// blame finds, from managedFields, the field manager that changed the Secret last.
type blame struct {
	// ownManager is this program, which is never blamed.
	ownManager string

	mu sync.Mutex
	// known are the entries of the last version that held keys.
	known  []metav1.ManagedFieldsEntry
	latest string
}

// manager returns the last manager that changed the Secret since reset, or "".
func (b *blame) manager() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.latest
}

// reset excuses every change up to this version of the Secret, which may be nil.
func (b *blame) reset(secret *corev1.Secret) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.known, b.latest = managedFields(secret), ""
}

// observe blames the manager of the newest managedFields entry that has changed since reset. The
// Secret may be nil.
func (b *blame) observe(secret *corev1.Secret) {
	b.mu.Lock()
	defer b.mu.Unlock()
	var newest *metav1.Time
	for _, entry := range managedFields(secret) {
		// The API server also gives a new time to a manager that only lost a field to a different manager.
		isKnown := slices.ContainsFunc(b.known, func(known metav1.ManagedFieldsEntry) bool {
			return known.Manager == entry.Manager && (known.Time.Equal(entry.Time) || onlyLostFields(known, entry))
		})
		if entry.Time != nil && !entry.Time.Before(newest) && entry.Manager != b.ownManager && !isKnown {
			newest, b.latest = entry.Time, entry.Manager
		}
	}
}

func managedFields(secret *corev1.Secret) []metav1.ManagedFieldsEntry {
	if secret == nil {
		return nil
	}
	return secret.ManagedFields
}

// fieldSet is the tree of fields in an entry of managedFields.
type fieldSet map[string]fieldSet

func fieldsOf(entry metav1.ManagedFieldsEntry) fieldSet {
	var fields fieldSet
	if entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil {
		return nil
	}
	return fields
}

func (f fieldSet) contains(other fieldSet) bool {
	for name, inner := range other {
		if own, ok := f[name]; !ok || !own.contains(inner) {
			return false
		}
	}
	return true
}

// onlyLostFields reports whether a manager's later entry has lost fields and gained none.
func onlyLostFields(earlier, later metav1.ManagedFieldsEntry) bool {
	before, after := fieldsOf(earlier), fieldsOf(later)
	return before.contains(after) && !after.contains(before)
}

// keyOwner returns the entry of the field manager that wrote the keys last, or the zero entry.
func keyOwner(secret *corev1.Secret) metav1.ManagedFieldsEntry {
	var owner metav1.ManagedFieldsEntry
	for _, entry := range secret.ManagedFields {
		_, owns := fieldsOf(entry)["f:data"]["f:"+dataEntry]
		if owns && (owner.Time == nil || !entry.Time.Before(owner.Time)) {
			owner = entry
		}
	}
	return owner
}
