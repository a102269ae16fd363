package keys

import (
	"cmp"
	"errors"
	"slices"

	"k8s.io/apimachinery/pkg/types"
)

// History is what one resource knows about the keys of its Secret, and answers the question of
// which key the agents use. Keys are named by their fingerprints, and "" means no key. The zero
// value is a resource without state.
//
// Agents load whatever primary key the Secret holds, and keep that key if the Secret is lost. The
// key in use is therefore the primary key that was seen last, whether or not an apply accepted it.
// A plan does not save the state, so a key that only a plan has read is forgotten.
//
// AfterRead and AfterApply record what was seen. A read that fails has seen nothing, so it has no
// transition. Starting with the accepted key A:
//
//	events                                                  InUse  Accepted  Previous
//	a read finds B (a foreign rotation)                     B      A
//	a read finds B, a read finds no Secret                  B      A
//	a read fails, a read finds no Secret                    A      A
//	a read finds B, a read fails, a read finds no Secret    B      A
//	an apply rotates to B                                   B      B         A
//	an apply rotates to B, an apply promotes A (an undo)    A      A
//	an apply rotates to B, a read finds A (a foreign undo)  A      B         A
type History struct {
	// Accepted is the primary key that the last apply accepted.
	Accepted string
	// AcceptedUID is the UID of the last Secret that held Accepted.
	AcceptedUID types.UID
	// Found is the primary key at the last successful read or apply, or "" if the Secret held none.
	Found string
	// Sighted is the key in use, if Found and Accepted do not name it. That happens when a foreign
	// key is lost, and when an apply stops because it finds a different key than the plan showed.
	Sighted string
	// Previous is the key that was accepted before Accepted, and to which an undo returns.
	Previous string
	// Kept lists the keys that the Secret holds only because of Settings.KeepPrevious.
	Kept []string
	// NeverRead is true if the state was imported or moved, and no key has been read since. Agents
	// may use a key that the History cannot name, so an empty Secret must not get a new key.
	NeverRead bool
}

// InUse returns the key that the agents use.
func (h History) InUse() string { return cmp.Or(h.Sighted, h.Found, h.Accepted) }

// AfterRead records what a successful read found. A History without an accepted key, as after an
// import, accepts the first key found.
func (h History) AfterRead(observed Observation) History {
	inUse := h.InUse()
	h.Found, h.Sighted = observed.Primary(), ""
	if h.Found == "" {
		if inUse != h.Accepted {
			h.Sighted = inUse
		}
		return h
	}
	h.Accepted, h.NeverRead = cmp.Or(h.Accepted, h.Found), false
	if h.Found == h.Accepted {
		h.AcceptedUID = observed.UID
	}
	return h
}

// AfterApply records what EnsureSecret returned for the request. A success accepts the Secret's
// primary key. A failure accepts nothing, but may have stopped at a key that no read has found.
func (h History) AfterApply(request Request, result Result, err error) History {
	if err != nil {
		changed, stopped := errors.AsType[*ChangedError](err)
		if stopped && request.Prior.Accepted != "" && changed.Live != "" && changed.Live != h.InUse() {
			h.Sighted = changed.Live
		}
		return h
	}
	primary := result.Observation.Primary()
	return History{
		Accepted: primary, AcceptedUID: result.Observation.UID, Found: primary,
		Previous: h.previousAfter(request.Prior.Accepted, primary), Kept: h.keptAfter(request, result),
	}
}

// previousAfter returns the key to which an undo returns once primary has replaced accepted.
func (h History) previousAfter(accepted, primary string) string {
	switch primary {
	case accepted:
		return h.Previous
	case h.Previous:
		return "" // after an undo, a return to the newer key counts as a rotation
	}
	return accepted
}

// keptAfter returns the keys that a later apply without KeepPrevious removes. A key that a different
// writer appended is never among them.
func (h History) keptAfter(request Request, result Result) []string {
	live, kept := result.Observation.Fingerprints, slices.Clone(h.Kept)
	switch change, keeps := Completed(request.Input, result), request.Settings.KeepPrevious; {
	case keeps && change.Action.rotates():
		kept = append(kept, change.Before)
	case keeps && change.Action == Append:
		// The appended keys count as kept, so that a staged key is removed if it is never promoted.
		// Unless the plan listed the earlier keys, only the last key is certain to be new.
		kept = append(kept, live[len(live)-1])
		if found := request.Reviewed.Found; len(found) > 0 {
			kept = append(kept, Without(request.Supplied.Fingerprints(), found)...)
		}
	case keeps:
	case result.Action.rotates():
		return nil // any secondary key was supplied or demoted without KeepPrevious, and stays
	default:
		live = live[min(1, len(live)):] // the primary key is never dropped
	}
	var left []string
	for _, key := range live {
		if slices.Contains(kept, key) && !slices.Contains(left, key) {
			left = append(left, key)
		}
	}
	return left
}

// IsUndo reports whether making the key primary returns to a key that this resource accepted, which
// an agent that missed the last change still uses. The Secret itself cannot tell that: it looks the
// same before an undo as before the promotion of an appended key.
func (h History) IsUndo(key string) bool {
	return key != "" && (key == h.Accepted || key == h.Previous)
}

// NeedsEveryAgent reports whether the change is a rotation that cuts off an agent that misses it.
// An undo does not count, because an undo is the remedy for such an agent.
func (h History) NeedsEveryAgent(change PrimaryChange) bool {
	return change.Action.rotates() && change.After != change.Before && !h.IsUndo(change.After)
}

// ForOtherConnection returns the History for a connection that the last read did not use. A key
// that the read found in place of the accepted key may belong to a different cluster.
func (h History) ForOtherConnection() History {
	if h.Found != "" {
		h.Found = h.Accepted
	}
	return h
}

// Inherit adds what outlives a resource instance, from the instance that this instance succeeds.
func (h History) Inherit(predecessor History) History {
	h.Previous = cmp.Or(h.Previous, predecessor.Previous)
	h.AcceptedUID = cmp.Or(h.AcceptedUID, predecessor.AcceptedUID)
	if len(predecessor.Kept) > 0 {
		h.Kept = predecessor.Kept
	}
	return h
}

// Prior returns the History's part of a decision. Once a read has found the key lost, the key in
// use takes the accepted key's place: restoring the accepted key would be an unplanned rotation.
func (h History) Prior() Prior {
	prior := Prior{
		Accepted: h.Accepted, AcceptedUID: h.AcceptedUID, Previous: h.Previous, NeverRead: h.NeverRead, Drop: h.Kept,
	}
	switch inUse := h.InUse(); {
	case inUse == h.Accepted:
	case h.Found == "":
		prior.Accepted, prior.Previous = inUse, h.Accepted
	default:
		prior.LastSeen = inUse
	}
	return prior
}

// Prior is what a decision knows of the History. The zero value is a resource without state.
type Prior struct {
	// Accepted is the only key that a rotation may replace. It is History.Accepted, or the key in use
	// once a read has found the key lost.
	Accepted string
	// AcceptedUID affects no decision. It lets a message tell a changed key from a recreated Secret
	// or a different cluster.
	AcceptedUID types.UID
	// Previous is the primary key before Accepted. It affects no decision, only the message.
	Previous string
	// LastSeen is the key in use, if that key is not Accepted.
	LastSeen string
	// NeverRead is History.NeverRead.
	NeverRead bool
	// Drop lists the kept keys that are now to be removed. The primary key is never removed.
	Drop []string
}

// InUse is History.InUse. It is the key that a decision protects if the Secret holds no key.
func (p Prior) InUse() string { return cmp.Or(p.LastSeen, p.Accepted) }

// PrimaryChange is what an action does to the primary key.
type PrimaryChange struct {
	Action Action
	// After is "" for a key that is not generated yet.
	Before, After string
}

// Completed returns the change that an apply completed. If a requested rotation or promotion finds
// its work done, an earlier apply wrote the key and lost the response, so accepting that key
// completes the rotation.
func Completed(in Input, result Result) PrimaryChange {
	live := result.Observation.Fingerprints
	change := PrimaryChange{Action: result.Action, Before: in.Prior.Accepted, After: Primary(live)}
	switch {
	case result.Action == Accept && (in.Settings.Rotate || in.Settings.Promote == change.After):
		change.Action = Rotate
	case result.Action == Promote && len(live) > 1:
		change.Before = live[1] // the demoted key, which may never have been accepted
	}
	return change
}
