package wireshare

import (
	"github.com/billetdev/terraform-provider-billet/internal/consent"
)

// Action is what a decision does.
type Action string

const (
	// ActionHold writes nothing and accepts the authority both sides hold.
	ActionHold Action = "hold"
	// ActionMint makes a new authority, publishes it and installs it.
	ActionMint Action = "mint"
	// ActionPublish puts the local authority into the store.
	ActionPublish Action = "publish"
	// ActionAdopt installs the published authority on the host. In store-only mode, the authority is
	// only accepted.
	ActionAdopt Action = "adopt"
	// actionNone is for a command that finds nothing to adopt. Decide never returns actionNone.
	actionNone Action = "none"
)

// Settings is what the configuration allows.
type Settings struct {
	MintIfAbsent     bool
	PublishRotations bool
	// AllowReplacingPublished and AllowReplacingLocal name the one fingerprint that may go, and with
	// # and a number which time this is (package consent).
	AllowReplacingPublished string
	AllowReplacingLocal     string
	// Used is which consents were spent before: each does nothing a second time.
	Used consent.Ledger
	// PriorLocalPrevious is the previous authority that this host presented when the prior state was
	// applied. Only that one is known to have been retired here when it is gone. In store-only mode it
	// is the previous authority that was published at the last apply.
	PriorLocalPrevious string
	// Remembers says that the prior state is that of this very object, so that PriorLocalPrevious tells
	// what this host had. A new object knows of the one that it replaces only what was accepted.
	Remembers bool
	// PriorReplaced is what the last apply that changed something has let go.
	PriorReplaced string
	// NewStore says that the configuration names another store than before, so that an empty one
	// is no lost copy.
	NewStore bool
	// Moved says that the prior state came from the resource that published: what it has accepted was
	// never seen on this host.
	Moved bool
}

// Decision is the one action for an observation.
type Decision struct {
	Action Action `json:"action"`
	// Fingerprint is the authority that will be accepted; empty for Mint.
	Fingerprint string `json:"fingerprint,omitempty"`
	// ReplacesLocal and ReplacesPublished are the fingerprints that go, by consent or, for the
	// published one, by PublishRotations.
	ReplacesLocal     string `json:"replaces_local,omitempty"`
	ReplacesPublished string `json:"replaces_published,omitempty"`
	// Spends is the consent that this step uses up; nil if it needs none.
	Spends   *consent.Use `json:"spends,omitempty"`
	Warnings []Warning    `json:"warnings,omitempty"`
}

// publication puts what the host holds in the place of what is published.
func publication(o Observation) Decision {
	return Decision{Action: ActionPublish, Fingerprint: o.Local.Info.Fingerprint,
		ReplacesPublished: o.Published.Info.Fingerprint}
}

// adoption puts what is published in the place of what the host holds.
func adoption(o Observation) Decision {
	return Decision{Action: ActionAdopt, Fingerprint: o.Published.Info.Fingerprint,
		ReplacesLocal: o.Local.Info.Fingerprint}
}

func (d *Decision) warn(w ...Warning) { d.Warnings = append(d.Warnings, w...) }
