package wireshare

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// maxRounds bounds how often a transfer decides again after losing a race for the store.
const maxRounds = 3

// transfer is one call of Publish, Adopt or Restore.
type transfer struct {
	// direction is ActionPublish or ActionAdopt. Restore has neither a direction nor a request.
	direction            Action
	store                Store
	stateDir, deployment string
	request              Request
	lockWait             time.Duration
	now                  func() time.Time

	// writes, movedAside and kept record what the transfer has done so far.
	writes     failure.Writes
	movedAside []string
	kept       Kept
}

func newTransfer(direction Action, store Store, stateDir, deployment string, r Request) *transfer {
	return &transfer{
		direction: direction, store: store, stateDir: stateDir, deployment: deployment, request: r,
		lockWait: wirecert.DefaultLockWait, now: time.Now,
	}
}

// writeFunc carries out a decision.
type writeFunc func(context.Context, snapshot, Decision) (Result, error)

// run locks, observes, decides and writes. The result and the error both list every write.
func (t *transfer) run(ctx context.Context, write writeFunc) (Result, error) {
	if err := wirecert.CheckDeployment(t.deployment); err != nil {
		return Result{}, err
	}
	// Locking creates ca.lock, which a command with nothing to do must not leave in a mistyped directory.
	if _, isCommand := t.request.(Command); isCommand && isMissing(wirecert.LockPath(t.stateDir)) {
		observed, err := Observe(ctx, t.store, t.stateDir, t.deployment)
		if err != nil {
			return Result{}, err
		}
		switch d, err := t.request.Decide(t.direction, observed, t.now()); {
		case err != nil:
			return Result{Observation: observed, Decision: d}, err
		case d.Action == actionNone:
			return write(ctx, snapshot{Observation: observed}, d)
		}
	}
	return t.locked(ctx, func() (Result, error) { return t.converge(ctx, write) })
}

// locked calls do under the host's lock, and adds every write to the result and the error.
func (t *transfer) locked(ctx context.Context, do func() (Result, error)) (Result, error) {
	result, err := t.withLock(ctx, do)
	if err != nil { // the unlock can fail after a success
		result.Outcome, result.Fingerprint = "", ""
	}
	result.Writes, result.MovedAside, result.Kept = t.writes, t.movedAside, t.kept
	return result, failure.SetWrites(err, t.writes)
}

// withLock calls locked while it holds the host's lock. Locking creates a missing state directory.
func (t *transfer) withLock(ctx context.Context, locked func() (Result, error)) (result Result, err error) {
	if t.stateDir == "" {
		return locked()
	}
	wasMissing, entries := isMissing(t.stateDir), wirecert.ListEntries(t.stateDir)
	lock, err := wirecert.Lock(ctx, t.stateDir, t.lockWait)
	_, statErr := os.Stat(t.stateDir)
	created := wasMissing && statErr == nil // even if the lock inside the directory failed
	if created {
		t.writes = failure.Writes{{What: "creation of " + t.stateDir, Outcome: failure.Written}}
	}
	if err == nil {
		defer func() { err = errors.Join(err, lock.Release()) }()
		result, err = locked()
	}
	if result.Outcome == OutcomeMinted || result.Outcome == OutcomeAdopted {
		result.Installed = result.Fingerprint
	}
	if created {
		result.Decision.warn(Warning{Kind: WarnStateDirCreated, Names: []string{t.stateDir}})
	} else {
		result.warnOfDirectory(t.stateDir, entries)
	}
	return result, err
}

// converge observes, decides and writes, and starts again if another writer changed the store. A
// decision that differs from the reviewed plan is refused; see review for the exceptions.
func (t *transfer) converge(ctx context.Context, write writeFunc) (Result, error) {
	plan, isPlan := t.request.(Plan)
	reviewed := plan.Reviewed
	for round := 1; ; round++ {
		found, err := t.observe(ctx)
		if err != nil {
			return Result{}, err
		}
		found.Observation = plan.Reviewed.since(found.Observation)
		if plan.Reviewed == nil && reviewed.restedOnStaleRead(found.Observation) {
			reviewed.Observation.Published = found.Published
		}
		d, err := t.request.Decide(t.direction, found.Observation, t.now())
		if err == nil {
			err = review(reviewed, found.Observation, d)
		}
		if err != nil {
			return Result{Observation: found.Observation, Decision: d}, err
		}
		result, err := write(ctx, found, d)
		// A failed write warns too, because the repeated command may find the files in place.
		if !isPlan && t.writes.MayHaveWritten() {
			d.Warnings = append(d.Warnings, uncheckedPreviousWarnings(found.Observation, d)...)
		}
		result.Decision = d
		if err == nil || !t.replacedNothing(found, d, err) {
			result.Spent = d.Spends
		}
		if !errors.Is(err, ErrChanged) || round == maxRounds {
			return result, err
		}
		// A retry may only repeat this round's decision.
		if reviewed == nil {
			reviewed = &Reviewed{Action: d.Action, Fingerprint: d.Fingerprint, Observation: &found.Observation}
		}
	}
}

// replacedNothing reports whether a failed write is known to have replaced no authority, which
// leaves the consent unspent. If the outcome is uncertain, the consent counts as spent, so that it
// cannot allow a second replacement.
func (t *transfer) replacedNothing(found snapshot, d Decision, failed error) bool {
	if !t.writes.MayHaveWritten() {
		return true
	}
	if d.Action != ActionAdopt {
		return errors.Is(failed, ErrNotPublished) || errors.Is(failed, ErrPlanChanged)
	}
	state, err := wirecert.Read(t.stateDir, t.deployment)
	return err == nil &&
		(state.Authority == nil || !state.Authority.Files().Equal(found.stored.authority.Files()))
}

// snapshot is an observation made under the lock, with the private keys of both sides.
type snapshot struct {
	Observation
	local  *wirecert.Authority
	stored storeContent
	// host is the read from which local and Local come.
	host wirecert.Contents
}

func (t *transfer) observe(ctx context.Context) (snapshot, error) {
	found := snapshot{Observation: Observation{Deployment: t.deployment, Local: Side{State: NoHost}}}
	if t.stateDir != "" {
		found.host = wirecert.ReadContents(t.stateDir, t.deployment)
		state, err := found.host.State()
		found.Local, found.local = localSide(state, t.deployment, err), state.Authority
	}
	found.stored = readPublished(ctx, t.store, t.deployment)
	found.Published = found.stored.side
	return found, contextError(ctx, found.Published)
}

func (s snapshot) result(outcome Outcome) Result {
	result := Result{Outcome: outcome, Observation: s.Observation}
	if outcome != OutcomeNothingPublished {
		result.Fingerprint = s.InUse().Info.Fingerprint
	}
	return result
}

func (s snapshot) alreadyHeld() Result {
	s.Earlier = wirecert.Info{} // both sides agree, so what was published before no longer matters
	return s.result(OutcomeAlreadyHeld)
}

func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}
