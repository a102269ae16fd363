// Package claims detects conflicts between the resource instances of one Terraform run.
//
// "The Terraform layer" in DESIGN.md defines the terms that this package uses.
//
// Terraform plans and applies each instance alone. A rename or a taint reaches the provider as a
// create beside a delete, in either order. Each half is correct by itself, but together they can
// delete or regenerate a key that is in use. Each instance therefore registers a Claim, and
// FindConflict compares the claims in pairs.
//
// [ConflictReason] lists the conflicts, [Predecessor] is what a create inherits, and
// [Registry.BeginCall] says when a run ends.
//
// A plan cannot tell the replacement of a tainted Secret resource from a second resource, so apply
// checks that case. The tainted instance's delete keeps a Secret that the replacement adopts, and
// refuses if the key is missing.
package claims

import "slices"

// ObjectIDs are the aliases of one remote object, such as a Secret's address and its UID.
type ObjectIDs []string

// Overlap reports whether both lists are known to identify the same remote object.
func (ids ObjectIDs) Overlap(other ObjectIDs) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return slices.Contains(other, id) })
}

// KeyKind is the key material that a resource manages, as diagnostics name it.
type KeyKind string

// There is one gossip key per Secret, and one authority per deployment across all its stores.
const (
	KindGossipKey KeyKind = "key"
	KindAuthority KeyKind = "authority"
)

// Intent is what the run does with a resource instance.
type Intent int

const (
	// IntentRefresh is an instance in state whose plan is not known. A tainted instance has no other
	// claim.
	IntentRefresh Intent = iota
	// IntentKeep leaves the instance in state.
	IntentKeep
	// IntentCreate adds the instance to state.
	IntentCreate
	// IntentForget removes the instance from state and leaves the remote object.
	IntentForget
	// IntentDelete removes the instance from state and deletes the remote object.
	IntentDelete
)

// KeySource is where an instance obtains its key. The zero KeySource means that it obtains none.
type KeySource int

const (
	// KeyFromRemoteObject takes the key that the Secret or the store holds.
	KeyFromRemoteObject KeySource = iota + 1
	// KeyFromHost publishes the authority in the state directory.
	KeyFromHost
	// KeyIsNew writes a first key, generated or supplied.
	KeyIsNew
	// KeyMayBeNew means that the plan could not read and that the configuration allows minting.
	KeyMayBeNew
)

// RequiredValue is a value that a plan needs a location to hold. A location holds only one value,
// so two claims that need different values there conflict.
type RequiredValue struct{ Location, Value string }

// Claim states what a run intends for one resource instance. It holds no key material.
type Claim struct {
	Kind   KeyKind
	Intent Intent
	// ObjectIDs identify the Secret or the store, and DisplayName names that object in diagnostics.
	ObjectIDs   ObjectIDs
	DisplayName string
	// SecretOrDeployment is the Secret's namespace/name or the deployment; empty if unknown.
	SecretOrDeployment string
	// ClusterUID is the UID of a Secret's cluster; empty without allow_new_cluster.
	ClusterUID string
	// StateDir is an authority's resolved state directory, if any.
	StateDir string
	// ObjectUnknown marks a create whose remote object or host is not fully known until apply.
	ObjectUnknown bool
	// PartOfReplacement marks either half of a replacement.
	PartOfReplacement bool
	// InstanceIDIfDestroyDeletes identifies the instance, whatever its Intent. The ID is empty if a
	// destroy would leave the remote object.
	InstanceIDIfDestroyDeletes string

	// AcceptedFingerprint is the fingerprint in state. AcceptedKeyMissing means that the last read did
	// not find that key.
	AcceptedFingerprint string
	AcceptedKeyMissing  bool

	// KeySource and PlannedFingerprint describe the key that the instance obtains. PlannedFingerprint
	// is empty if unknown.
	KeySource          KeySource
	PlannedFingerprint string
	// ReplaceableKeys lists the accepted keys that PlannedFingerprint may replace. Nil allows any key.
	ReplaceableKeys []string
	RequiredValues  []RequiredValue
	// RotationTrigger is a new Secret resource's rotate_when_changed, as text. The replaced instance
	// compares that text with its own value, to report a rotation that does not happen.
	RotationTrigger string
}

// IsDestroy reports whether the instance leaves the state, with or without its remote object.
func (c *Claim) IsDestroy() bool { return c.Intent == IntentForget || c.Intent == IntentDelete }

// MustShareKey reports whether both instances must agree on one key.
func (c *Claim) MustShareKey(other *Claim) bool {
	if c.Kind == KindAuthority {
		return c.SecretOrDeployment != "" && c.SecretOrDeployment == other.SecretOrDeployment
	}
	return c.ObjectIDs.Overlap(other.ObjectIDs) && !DifferentClusters(c.ClusterUID, other.ClusterUID)
}

// DifferentClusters reports whether both cluster UIDs are known and differ.
func DifferentClusters(a, b string) bool { return a != "" && b != "" && a != b }

// SharesStoreOrHost reports whether both instances use the same store or the same host.
func (c *Claim) SharesStoreOrHost(other *Claim) bool {
	return c.ObjectIDs.Overlap(other.ObjectIDs) || c.sameHost(other)
}

func (c *Claim) sameHost(other *Claim) bool {
	return c.StateDir != "" && c.StateDir == other.StateDir
}

// plansChange reports whether the claim plans a change. Two claims cannot conflict if neither plans
// a change.
func (c *Claim) plansChange() bool {
	return c.Intent == IntentCreate || c.IsDestroy() || c.KeySource != 0 || len(c.RequiredValues) > 0
}
