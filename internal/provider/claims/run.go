package claims

import (
	"crypto/rand"
	"slices"
)

// Call is a framework call, as far as the start of a run depends on it.
type Call int

const (
	// Reading is the refresh of an instance.
	Reading Call = iota + 1
	// PlanningCreate is the plan of an instance that has no state.
	PlanningCreate
	// PlanningExisting is the plan of an update, a replacement or a destroy.
	PlanningExisting
	// Creating is the apply of an instance that has no state.
	Creating
)

// Stamp identifies the run that last applied an instance. Private state carries the stamp.
type Stamp string

// run is what a Registry knows of one run.
type run[S any] struct {
	stamp Stamp
	// changes is the subset of the field all whose claims plan a change. A claim that plans no
	// change is compared only with this subset, so that an empty plan takes linear time.
	all, changes, applied []*Claim
	owners                map[string]Intent
	priors                map[string]Prior[S]
	refreshed             bool
	calls                 map[Call]int
}

func newRun[S any]() *run[S] {
	return &run[S]{
		stamp: Stamp(rand.Text()), owners: map[string]Intent{}, priors: map[string]Prior[S]{},
		calls: map[Call]int{},
	}
}

// BeginCall starts a new run if the call cannot follow an apply of the current run.
//
// Claims, applied records and priors last for one run. Terraform normally configures a provider for
// each plan and each apply. Stacks, and terraform test with the provider block in the test file,
// send several runs to one provider, and do not announce them. A new run therefore starts at the
// first call that cannot belong to the current run:
//
//   - A refresh after an apply, because only a plan refreshes.
//   - The plan of an instance that this run has applied, because the apply is an instance's last
//     call. The apply leaves the run's Stamp under the private-state key "run", which tells a
//     teardown from create_before_destroy.
//   - The plan of a create after every create of a refreshed plan was applied, because an apply
//     creates only what its plan showed.
//   - The deletion of an instance that the plan keeps, or the reverse, because a plan has one
//     action for each instance. Register detects this case.
//
// The new run inherits whatever arrived after the last apply, because the create of a rename can
// arrive before any of these calls. A run that applies nothing usually gives no signal, so its
// claims stay, and can refuse a later run.
func (r *Registry[S]) BeginCall(call Call, stamp Stamp) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sinceApply != nil && r.current.excludes(call, stamp) {
		r.current, r.sinceApply = r.sinceApply, nil
	}
	r.record(func(in *run[S]) { in.calls[call]++ })
}

// excludes reports whether the call is impossible in this run, once the run has begun to apply.
func (r *run[S]) excludes(call Call, stamp Stamp) bool {
	switch call {
	case Reading:
		return true
	case PlanningCreate:
		// A provider that has refreshed has seen the whole plan. Terraform plans each create there and
		// again before applying it, so the counts show whether any create is still to come.
		return r.refreshed && r.calls[PlanningCreate] == 2*r.calls[Creating]
	case PlanningExisting:
		return stamp == r.stamp
	default:
		return false
	}
}

// EndApply marks the end of a create, update or delete, and returns the run's stamp.
func (r *Registry[S]) EndApply() Stamp {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.sinceApply, r.hasApplied = newRun[S](), true
	return r.current.stamp
}

// beginPlan starts a new run if the claim contradicts the current plan: one plan never keeps and
// deletes the same instance.
func (r *Registry[S]) beginPlan(claim *Claim) {
	earlier, found := r.current.owners[claim.Owner]
	switch {
	case !found || earlier == claim.Intent || claim.Intent == Refresh:
	case r.sinceApply != nil && r.current.refreshed:
		r.current, r.sinceApply = r.sinceApply, nil
	default:
		// No apply marks the end of the earlier plan. A create may be the first half of a rename, so
		// creates stay, except under Stacks, which applies elsewhere and only follows with a destroy.
		creates := slices.DeleteFunc(r.current.changes, func(c *Claim) bool {
			return c.Intent != Create || !r.hasApplied
		})
		r.current.all, r.current.changes = slices.Clone(creates), creates
		clear(r.current.owners)
	}
}

// record changes the current run, and also the run that may have begun since the last apply.
func (r *Registry[S]) record(change func(*run[S])) {
	change(r.current)
	if r.sinceApply != nil {
		change(r.sinceApply)
	}
}

func (r *run[S]) addClaim(claim *Claim) {
	r.refreshed = r.refreshed || claim.Intent == Refresh
	if claim.Owner != "" && claim.Intent != Refresh {
		r.owners[claim.Owner] = claim.Intent
	}
	if claim.changes() {
		r.changes = append(r.changes, claim)
	}
	r.all = append(r.all, claim)
}

func (r *run[S]) addPrior(ids IDs, prior Prior[S]) {
	for _, id := range ids {
		record, earlier := prior, r.priors[id]
		if earlier.Destroyed && !prior.Destroyed {
			record = earlier
		}
		record.Consents = prior.Consents.With(earlier.Consents)
		r.priors[id] = record
	}
}
