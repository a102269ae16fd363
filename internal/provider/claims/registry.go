package claims

import (
	"slices"
	"sync"

	"github.com/billetdev/terraform-provider-billet/internal/consent"
)

// Predecessor is what a create inherits from an instance in state that manages the same object.
// Terraform itself passes nothing from the old instance to the new instance.
type Predecessor[S any] struct {
	AcceptedFingerprint string
	SpentConsents       consent.Ledger
	// Destroyed means that this apply has begun to remove the instance from state. A create that
	// fails must then keep AcceptedFingerprint and the key in use, or the next run would generate a
	// new key.
	Destroyed    bool
	ResourceData S
}

// Registry holds the claims on one resource type for a configured provider's current run. S is the
// resource's own part of a Predecessor. A Registry is safe for concurrent use.
type Registry[S any] struct {
	mu         sync.Mutex
	currentRun *runRecord[S]
	// possibleNextRun holds what has arrived since the current run's last apply, and is nil before the
	// first apply. A new run inherits these records, because its first calls may look like calls of
	// the current run.
	possibleNextRun *runRecord[S]
	hasApplied      bool
	locksByObjectID map[string]*sync.Mutex
}

// NewRegistry returns an empty registry.
func NewRegistry[S any]() *Registry[S] {
	return &Registry[S]{currentRun: newRunRecord[S](), locksByObjectID: map[string]*sync.Mutex{}}
}

// Register adds a claim and returns its most serious conflict as a *ConflictError. Every pair of
// claims is compared when the later claim arrives, so the order of arrival does not matter.
func (r *Registry[S]) Register(claim Claim) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.startNewRunIfIntentChanged(&claim)
	candidates := r.currentRun.plannedChanges
	if claim.plansChange() {
		candidates = r.currentRun.allClaims
	}
	r.updateCurrentAndNextRun(func(run *runRecord[S]) { run.addClaim(&claim) })
	var worst *ConflictError
	for _, other := range candidates {
		found := FindConflict(other, &claim)
		if found != nil && (worst == nil || found.Reason <= worst.Reason) {
			worst = found
		}
	}
	if worst == nil {
		return nil
	}
	return worst
}

// PlannedChanges returns the changes registered so far that concern the claim's key.
func (r *Registry[S]) PlannedChanges(claim Claim) []Claim {
	r.mu.Lock()
	defer r.mu.Unlock()
	return filterClaims(r.currentRun.plannedChanges, claim.MustShareKey)
}

// AnyInstanceRefreshed reports whether any instance was refreshed. It is false in a plan with
// -refresh=false, and during apply unless the same provider made the plan.
func (r *Registry[S]) AnyInstanceRefreshed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.currentRun.refreshed
}

// RecordApplied records a successful create or update. The claim's PlannedFingerprint is the
// resulting fingerprint.
func (r *Registry[S]) RecordApplied(claim Claim) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.currentRun.appliedChanges = append(r.currentRun.appliedChanges, &claim)
}

// AppliedChanges returns the creates and updates of the claim's key or remote object, oldest first.
func (r *Registry[S]) AppliedChanges(claim Claim) []Claim {
	r.mu.Lock()
	defer r.mu.Unlock()
	return filterClaims(r.currentRun.appliedChanges, func(other *Claim) bool {
		return claim.MustShareKey(other) || claim.ObjectIDs.Overlap(other.ObjectIDs)
	})
}

// RecordPredecessor stores the record under each ID. Spent consents and Destroyed accumulate.
func (r *Registry[S]) RecordPredecessor(ids ObjectIDs, predecessor Predecessor[S]) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.updateCurrentAndNextRun(func(run *runRecord[S]) { run.addPredecessor(ids, predecessor) })
}

// Predecessor returns the record under the first ID that has a record, or the zero Predecessor.
func (r *Registry[S]) Predecessor(ids ...string) Predecessor[S] {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, id := range ids {
		if predecessor, found := r.currentRun.predecessors[id]; found {
			return predecessor
		}
	}
	return Predecessor[S]{}
}

// Lock waits until no other create, update or delete holds any of the IDs.
func (r *Registry[S]) Lock(ids ObjectIDs) (unlock func()) {
	var held []*sync.Mutex
	for _, id := range slices.Compact(slices.Sorted(slices.Values(ids))) { // sorting avoids deadlock
		r.mu.Lock()
		if r.locksByObjectID[id] == nil {
			r.locksByObjectID[id] = new(sync.Mutex)
		}
		lock := r.locksByObjectID[id]
		r.mu.Unlock()
		lock.Lock()
		held = append(held, lock)
	}
	return func() {
		for _, lock := range held {
			lock.Unlock()
		}
	}
}

func filterClaims(list []*Claim, match func(*Claim) bool) (found []Claim) {
	for _, claim := range list {
		if match(claim) {
			found = append(found, *claim)
		}
	}
	return found
}
