// Package claims detects conflicts between the resource instances of one Terraform run.
//
// Terraform plans and applies each instance alone. A rename or a taint reaches the provider as a
// create beside a delete, in either order. Each half is correct by itself, but together they can
// delete or regenerate a key that is in use. Each instance therefore registers a Claim, and
// Conflict compares the claims in pairs.
//
// [Reason] lists the conflicts, [Prior] is what a create inherits, and [Registry.BeginCall] says
// when a run ends.
//
// Apply decides what a plan cannot tell. A tainted Secret resource looks like a second address, so
// its delete skips a Secret that the replacement adopts, and refuses if the key is missing.
package claims

import "slices"

// IDs are the aliases of one remote object, such as a Secret's address and its UID.
type IDs []string

// Overlap reports whether both lists are known to identify the same remote object.
func (ids IDs) Overlap(other IDs) bool {
	return slices.ContainsFunc(ids, func(id string) bool { return slices.Contains(other, id) })
}

// Kind is the key material that a resource manages, as diagnostics name it.
type Kind string

// There is one GossipKey per Secret, and one Authority per deployment across all its stores.
const (
	GossipKey Kind = "key"
	Authority Kind = "authority"
)

// Intent is what the run does with a resource instance.
type Intent int

const (
	// Refresh is an instance in state whose plan is not known. A tainted instance has no other claim.
	Refresh Intent = iota
	// Keep leaves the instance in state.
	Keep
	// Create adds the instance to state.
	Create
	// Forget removes the instance from state and leaves the remote object.
	Forget
	// Delete removes the instance from state and deletes the remote object.
	Delete
)

// Source is where an instance obtains its key. The zero Source means that it obtains none.
type Source int

const (
	// Remote takes the key that the Secret or the store holds.
	Remote Source = iota + 1
	// Host publishes the authority in the state directory.
	Host
	// Generate writes a first key, generated or supplied.
	Generate
	// MayGenerate means that the plan could not read and that the configuration allows minting.
	MayGenerate
)

// Content is a value that a plan needs a location to hold. A location holds only one value, so two
// claims that need different values there conflict.
type Content struct{ Location, Value string }

// Claim states what a run intends for one resource instance. It holds no key material.
type Claim struct {
	Kind   Kind
	Intent Intent
	// IDs identify the Secret or the store, and Label names that object in diagnostics.
	IDs   IDs
	Label string
	// Name is the Secret's namespace/name or the deployment; empty if unknown.
	Name string
	// Cluster is the UID of a Secret's cluster; empty without allow_new_cluster.
	Cluster string
	// StateDir is an authority's resolved state directory, if any.
	StateDir string
	// Unknown marks a create whose remote object or host is not fully known until apply.
	Unknown bool
	// Replacement marks either half of a replacement.
	Replacement bool
	// Owner identifies an instance whose destruction deletes the remote object; otherwise empty.
	Owner string

	// Accepted is the fingerprint in state. Missing means that the last read did not find that key.
	Accepted string
	Missing  bool

	// Source and Planned describe the key that the instance obtains. Planned is empty if unknown.
	Source  Source
	Planned string
	// Succeeds lists the accepted keys that Planned may replace. Nil allows any key.
	Succeeds []string
	Contents []Content
	// Trigger passes a new Secret resource's rotate_when_changed to the instance that it replaces.
	Trigger string
}

// Ends reports whether the instance leaves the state.
func (c *Claim) Ends() bool { return c.Intent == Forget || c.Intent == Delete }

// SharesKey reports whether both instances must agree on one key.
func (c *Claim) SharesKey(other *Claim) bool {
	if c.Kind == Authority {
		return c.Name != "" && c.Name == other.Name
	}
	return c.IDs.Overlap(other.IDs) && !DifferentClusters(c.Cluster, other.Cluster)
}

// DifferentClusters reports whether both cluster UIDs are known and differ.
func DifferentClusters(a, b string) bool { return a != "" && b != "" && a != b }

// Reaches reports whether both instances use the same store or the same host.
func (c *Claim) Reaches(other *Claim) bool { return c.IDs.Overlap(other.IDs) || c.sameHost(other) }

func (c *Claim) sameHost(other *Claim) bool {
	return c.StateDir != "" && c.StateDir == other.StateDir
}

// changes reports whether the claim plans a change. Two claims cannot conflict if neither plans a
// change.
func (c *Claim) changes() bool {
	return c.Intent == Create || c.Ends() || c.Source != 0 || len(c.Contents) > 0
}
