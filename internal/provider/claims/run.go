package claims

import (
	"crypto/rand"
	"slices"
)

// FrameworkCall is a kind of call from Terraform. BeginCall uses the kind to detect a new run.
type FrameworkCall int

const (
	// CallRead is the refresh of an instance.
	CallRead FrameworkCall = iota + 1
	// CallPlanCreate is the plan of an instance that has no state.
	CallPlanCreate
	// CallPlanExisting is the plan of an update, a replacement or a destroy.
	CallPlanExisting
	// CallCreate is the apply of an instance that has no state.
	CallCreate
)

// RunID identifies the run that last applied an instance. Private state carries the ID.
type RunID string

// runRecord is what a Registry knows of one run.
type runRecord[S any] struct {
	id RunID
	// plannedChanges is the subset of allClaims whose claims plan a change. A claim that plans no
	// change is compared only with this subset, so that an empty plan takes linear time.
	allClaims, plannedChanges, appliedChanges []*Claim
	intentByInstanceID                        map[string]Intent
	predecessors                              map[string]Predecessor[S]
	refreshed                                 bool
	callCounts                                map[FrameworkCall]int
}

func newRunRecord[S any]() *runRecord[S] {
	return &runRecord[S]{
		id:                 RunID(rand.Text()),
		intentByInstanceID: map[string]Intent{},
		predecessors:       map[string]Predecessor[S]{},
		callCounts:         map[FrameworkCall]int{},
	}
}

// BeginCall starts a new run if the call cannot follow an apply of the current run.
//
// Claims, applied records and predecessors last for one run. Terraform normally configures a
// provider for each plan and each apply. Stacks, and terraform test with the provider block in the
// test file, send several runs to one provider, and do not announce them. A new run therefore
// starts at the first call that cannot belong to the current run:
//
//   - A refresh after an apply, because only a plan refreshes.
//   - The plan of an instance that this run has applied, because the apply is an instance's last
//     call. The apply leaves the run's RunID under the private-state key "run", which tells a
//     teardown from create_before_destroy.
//   - The plan of a create after every create of a refreshed plan was applied, because an apply
//     creates only what its plan showed.
//   - The deletion of an instance that the plan keeps, or the reverse, because a plan has one
//     action for each instance. Register detects this case.
//
// The new run inherits whatever arrived after the last apply, because the create of a rename can
// arrive before any of these calls. A run that applies nothing usually gives no signal, so its
// claims stay, and can refuse a later run.
func (r *Registry[S]) BeginCall(call FrameworkCall, runID RunID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.possibleNextRun != nil && r.currentRun.isCallFromLaterRun(call, runID) {
		r.currentRun, r.possibleNextRun = r.possibleNextRun, nil
	}
	r.updateCurrentAndNextRun(func(run *runRecord[S]) { run.callCounts[call]++ })
}

// isCallFromLaterRun reports whether the call is impossible in this run, once the run has begun to
// apply.
func (r *runRecord[S]) isCallFromLaterRun(call FrameworkCall, runID RunID) bool {
	switch call {
	case CallRead:
		return true
	case CallPlanCreate:
		// A provider that has refreshed has seen the whole plan. Terraform plans each create there and
		// again before applying it, so the counts show whether any create is still to come.
		return r.refreshed && r.callCounts[CallPlanCreate] == 2*r.callCounts[CallCreate]
	case CallPlanExisting:
		return runID == r.id
	default:
		return false
	}
}

// RecordInstanceApplied marks the end of a create, update or delete, and returns the run's ID.
func (r *Registry[S]) RecordInstanceApplied() RunID {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.possibleNextRun, r.hasApplied = newRunRecord[S](), true
	return r.currentRun.id
}

// startNewRunIfIntentChanged starts a new run if the claim contradicts the current plan: one plan
// never keeps and deletes the same instance.
func (r *Registry[S]) startNewRunIfIntentChanged(claim *Claim) {
	earlier, found := r.currentRun.intentByInstanceID[claim.InstanceIDIfDestroyDeletes]
	switch {
	case !found || earlier == claim.Intent || claim.Intent == IntentRefresh:
	case r.possibleNextRun != nil && r.currentRun.refreshed:
		r.currentRun, r.possibleNextRun = r.possibleNextRun, nil
	default:
		// No apply marks the end of the earlier plan. A create may be the first half of a rename, so
		// creates stay, except under Stacks, which applies elsewhere and only follows with a destroy.
		creates := slices.DeleteFunc(r.currentRun.plannedChanges, func(c *Claim) bool {
			return c.Intent != IntentCreate || !r.hasApplied
		})
		r.currentRun.allClaims, r.currentRun.plannedChanges = slices.Clone(creates), creates
		clear(r.currentRun.intentByInstanceID)
	}
}

// updateCurrentAndNextRun changes the current run, and also the run that may have begun since the
// last apply.
func (r *Registry[S]) updateCurrentAndNextRun(change func(*runRecord[S])) {
	change(r.currentRun)
	if r.possibleNextRun != nil {
		change(r.possibleNextRun)
	}
}

func (r *runRecord[S]) addClaim(claim *Claim) {
	r.refreshed = r.refreshed || claim.Intent == IntentRefresh
	if claim.InstanceIDIfDestroyDeletes != "" && claim.Intent != IntentRefresh {
		r.intentByInstanceID[claim.InstanceIDIfDestroyDeletes] = claim.Intent
	}
	if claim.plansChange() {
		r.plannedChanges = append(r.plannedChanges, claim)
	}
	r.allClaims = append(r.allClaims, claim)
}

func (r *runRecord[S]) addPredecessor(ids ObjectIDs, predecessor Predecessor[S]) {
	for _, id := range ids {
		record, earlier := predecessor, r.predecessors[id]
		if earlier.Destroyed && !predecessor.Destroyed {
			record = earlier
		}
		record.SpentConsents = predecessor.SpentConsents.With(earlier.SpentConsents)
		r.predecessors[id] = record
	}
}
