// Package awssettings describes the KMS key, description and tags of an AWS store, and the interface
// through which callers check and change them.
package awssettings

import (
	"context"
	"maps"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Store is a store that has settings. The store knows its configured settings.
type Store interface {
	wireshare.Deleter
	// AllowKeyChange lets a publish first move the store to the configured KMS key. Call it before
	// any operation, and only if the user has asked for that change.
	AllowKeyChange()
	// ReadSettings returns the settings that the store has now, whoever set them, with at most one
	// request. It leaves out a KMS key that belongs to a version; see CheckKey.
	ReadSettings(ctx context.Context) (Settings, error)
	// Preview says, without writing, what an apply would do about the KMS key.
	Preview(ctx context.Context, intent Intent) Preview
	// ApplySettings sends the settings that have changed. The settings are independent, so that one
	// missing permission does not hold back the other changes.
	ApplySettings(ctx context.Context, change Change) Result
	// CheckKey returns nil if the store is known to use the configured KMS key, or if any key will
	// do. Otherwise it returns a *KeyError, ErrDefaultKeyUsed, or the error of the lookup.
	CheckKey(ctx context.Context) error
	// KeyVersion returns the version that was read last, if each version has its own KMS key. It
	// returns the zero Version if a publish cannot change the key.
	KeyVersion() wireshare.Version
}

// Settings are the properties of a store other than its value. An empty field is not managed. The
// JSON names are a stored format.
type Settings struct {
	KMSKeyID    string            `json:"kms_key_id,omitempty"`
	Description string            `json:"description,omitempty"`
	Tags        map[string]string `json:"tags,omitempty"`
}

// Equal reports whether both have the same key, description and tags.
func (s Settings) Equal(other Settings) bool {
	return s.KMSKeyID == other.KMSKeyID && s.Description == other.Description &&
		maps.Equal(s.Tags, other.Tags)
}

// Intent is what an apply does with the authority in a store.
type Intent int

const (
	// Keep leaves the authority in a store that the caller already manages.
	Keep Intent = iota
	// Adopt leaves the authority in a store that is new to the caller.
	Adopt
	// Fill publishes to a store that holds no authority.
	Fill
	// Overwrite publishes to a store that holds an authority.
	Overwrite
)

// Publishes reports whether the apply writes the authority.
func (i Intent) Publishes() bool { return i == Fill || i == Overwrite }

// Preview is the expected effect of an apply on the KMS key.
type Preview struct {
	// Key will encrypt the published version. It is empty if nothing will be published, or if the
	// lookup failed.
	Key string
	// KeyDoubt is the result of CheckKey, if the apply will not resolve it.
	KeyDoubt error
}

// Change asks a store to go from the settings that were applied before to the configured settings.
// A dropped setting is removed only while the store still has the value that was applied, because
// any other value is someone else's.
type Change struct {
	Before Settings
	// Done is what the caller has just done with the authority.
	Done Intent
	// Deployment and Fingerprint identify the authority, for a store that must write it again.
	Deployment, Fingerprint string
}

// Result is the effect of a Change.
type Result struct {
	// Applied leaves out the changes that failed.
	Applied  Settings
	Failures []error
	// Created means that this apply has created the store, with all of its settings.
	Created bool
	// KeyDoubt is the result of CheckKey, if the store had a reason to check.
	KeyDoubt error
	// KeyVersion is the version whose KMS key needs no further lookup, or the zero Version.
	KeyVersion wireshare.Version
}
