package wireshare

import (
	"github.com/billetdev/terraform-provider-billet/internal/consent"
)

// Action is what a decision does.
type Action string

const (
	// ActionHold writes nothing and accepts the authority both sides hold.
	ActionHold Action = "hold"
	// ActionMint generates a new authority, publishes it and installs it.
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
	// AllowReplacingPublished and AllowReplacingLocal name the fingerprint that may be replaced. A
	// suffix such as #2 consents again; see package consent.
	AllowReplacingPublished string
	AllowReplacingLocal     string
	// Used lists the spent consents, which have no further effect.
	Used consent.Ledger
	// PriorLocalPrevious is the previous authority that this host presented at the last apply. If the
	// host now lacks this authority, the host is known to have retired it. That conclusion holds for
	// no other previous authority. In store-only mode, the field is the previous authority that was
	// published at the last apply.
	PriorLocalPrevious string
	// PriorTrustBundlePEM is the trust bundle in the prior state.
	PriorTrustBundlePEM string
	// Remembers means that the prior state belongs to this resource instance, so PriorLocalPrevious
	// is reliable. A replacement instance inherits only the accepted fingerprint.
	Remembers bool
	// PriorReplaced is the fingerprint that the last change replaced.
	PriorReplaced string
	// NewStore means that the configuration names a different store than before, so an empty store
	// does not mean that the published copy was lost.
	NewStore bool
	// Moved means that a moved block brought the prior state from the resource that published. The
	// accepted authority was never observed on this host.
	Moved bool
}

// Decision is the action that Decide chose for an observation.
type Decision struct {
	Action Action `json:"action"`
	// Fingerprint is the authority that will be accepted; empty for Mint.
	Fingerprint string `json:"fingerprint,omitempty"`
	// ReplacesLocal and ReplacesPublished are the fingerprints that the action replaces, by consent
	// or, in the store, by PublishRotations.
	ReplacesLocal     string `json:"replaces_local,omitempty"`
	ReplacesPublished string `json:"replaces_published,omitempty"`
	// Spends is the consent that the action needs, or nil. Result.Spent says whether an attempt spent
	// it.
	Spends   *consent.Use `json:"spends,omitempty"`
	Warnings []Warning    `json:"warnings,omitempty"`
}

// publication replaces the published authority with the local authority.
func publication(o Observation) Decision {
	return Decision{Action: ActionPublish, Fingerprint: o.Local.Info.Fingerprint,
		ReplacesPublished: o.Published.Info.Fingerprint}
}

// adoption replaces the local authority with the published authority.
func adoption(o Observation) Decision {
	return Decision{Action: ActionAdopt, Fingerprint: o.Published.Info.Fingerprint,
		ReplacesLocal: o.Local.Info.Fingerprint}
}

func (d *Decision) warn(w ...Warning) { d.Warnings = append(d.Warnings, w...) }
