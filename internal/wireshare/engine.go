package wireshare

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Engine moves the authority of one deployment between one state directory and one store.
type Engine struct {
	store      Store
	stateDir   string
	deployment string
	lockWait   time.Duration
	now        func() time.Time

	// sent is what the present Apply has written so far, and step is called before it writes more.
	sent failure.Writes
	step safefile.Step
}

// NewEngine returns an engine. It does nothing yet.
func NewEngine(store Store, stateDir, deployment string) *Engine {
	return &Engine{
		store: store, stateDir: stateDir, deployment: deployment,
		lockWait: wirecert.DefaultLockWait, now: time.Now,
	}
}

// Request is what Apply carries out.
type Request struct {
	// Prior is the accepted fingerprint, empty without prior state.
	Prior    string
	Settings Settings
	// Reviewed is what the plan showed; nil when nothing could be known then.
	Reviewed *Reviewed

	// command, which Run sets, takes the place of Prior and Settings.
	command *Command
}

func (r Request) decide(o Observation, now time.Time) (Decision, error) {
	if r.command != nil {
		return r.command.decide(o, now)
	}
	return Decide(o, r.Prior, r.Settings, now)
}

// Result is what Apply did and what both sides hold now.
type Result struct {
	Outcome Outcome
	// Fingerprint is the accepted authority.
	Fingerprint string
	Observation Observation
	// Decision that was carried out, with its warnings.
	Decision Decision
	// Sent is what was written, on the host and in the store, in order. A failure carries its own, see
	// failure.WritesOf.
	Sent failure.Writes
	// MovedAside are the paths to which a replaced authority, or what was in the way, went, also when
	// Apply failed after that.
	MovedAside []string
}

// rounds bounds how often a lost race is decided again.
const rounds = 3

// Apply takes the lock, looks again, decides again, and stops with a *Refusal unless the decision
// is the reviewed one (see review for the exceptions); only then it writes. A store that another
// writer changed in between is looked at and decided again under the same rules. The lock is
// released on every path.
func (e *Engine) Apply(ctx context.Context, req Request) (res Result, err error) {
	if err := wirecert.CheckDeployment(e.deployment); err != nil {
		return Result{}, err
	}
	e.sent, e.step = nil, safefile.StepOf(ctx)
	if e.stateDir == "" {
		res, err = e.converge(ctx, req)
		res.Sent = e.sent
		return res, failure.SetWrites(err, e.sent)
	}
	_, missing := os.Stat(e.stateDir)
	lock, err := wirecert.Lock(ctx, e.stateDir, e.lockWait)
	_, there := os.Stat(e.stateDir)
	made := errors.Is(missing, fs.ErrNotExist) && there == nil // also where the lock in it failed
	if made {
		e.sent = failure.Writes{{What: "creation of " + e.stateDir, Outcome: failure.Written}}
	}
	defer func() { res.Decision.warn(ownerWarnings(e.stateDir, made, res.Outcome)...) }()
	if err != nil {
		return Result{}, failure.AppendWrites(err, e.sent)
	}
	defer func() {
		res.Sent = e.sent
		// A failed unlock after a write is no write that failed: the record says so.
		err = failure.SetWrites(errors.Join(err, lock.Release()), e.sent)
	}()
	return e.converge(ctx, req)
}

// converge observes, decides and writes, and starts again if another writer changed the store.
func (e *Engine) converge(ctx context.Context, req Request) (Result, error) {
	reviewed := req.Reviewed
	for round := 1; ; round++ {
		sight := e.look(ctx)
		if err := over(ctx, sight.seen.Published); err != nil {
			return Result{}, err
		}
		sight.seen = req.Reviewed.since(sight.seen)
		d, err := req.decide(sight.seen, e.now())
		if err != nil {
			return Result{Observation: sight.seen, Decision: d}, err
		}
		if err := review(reviewed, sight.seen, d); err != nil {
			d.Spends = nil // this round has written nothing
			return Result{Observation: sight.seen, Decision: d}, err
		}
		res, err := e.execute(ctx, req, sight, d)
		if errors.Is(err, ErrNotPublished) ||
			err != nil && d.Action == ActionAdopt && e.lacks(sight.published.doc.Authority) {
			d.Spends = nil // it allowed what did not happen
		}
		res.Decision = d
		if err == nil || !errors.Is(err, ErrChanged) || round == rounds {
			return res, err
		}
		// Whatever comes now must still be what this round set out to do.
		if reviewed == nil {
			reviewed = &Reviewed{Action: d.Action, Fingerprint: d.Fingerprint,
				Observation: &sight.seen}
		}
	}
}

// lacks says that the directory positively does not hold the authority that was to be installed.
func (e *Engine) lacks(authority *wirecert.Authority) bool {
	state, err := wirecert.Read(e.stateDir, e.deployment)
	return err == nil && (state.Authority == nil || !state.Authority.Files().Equal(authority.Files()))
}

// sight is one look under the lock, secrets included.
type sight struct {
	seen      Observation
	local     *wirecert.Authority
	published published
}

func (e *Engine) look(ctx context.Context) sight {
	if e.stateDir == "" {
		p := readPublished(ctx, e.store, e.deployment)
		return sight{published: p,
			seen: Observation{Deployment: e.deployment, Local: Side{State: NoHost}, Published: p.side}}
	}
	state, err := wirecert.Read(e.stateDir, e.deployment)
	p := readPublished(ctx, e.store, e.deployment)
	return sight{
		seen: Observation{
			Deployment: e.deployment, Local: localSide(state, e.deployment, err), Published: p.side,
		},
		local: state.Authority, published: p,
	}
}

func (e *Engine) execute(ctx context.Context, req Request, s sight, d Decision) (Result, error) {
	switch d.Action {
	case ActionHold:
		if req.command != nil && req.command.Action == ActionAdopt { // deployment-id may be missing
			return e.install(s.published.doc.Authority, s.published.side, d, OutcomeAdopted)
		}
		s.seen.Earlier = wirecert.Info{} // both sides agree, and the next refresh finds no more
		return Result{
			Outcome: OutcomeAlreadyHeld, Fingerprint: d.Fingerprint, Observation: s.seen, Decision: d,
		}, nil
	case ActionMint:
		return e.mint(ctx, s, d)
	case ActionPublish:
		side, err := e.put(ctx, s.published, s.local)
		if err != nil {
			return Result{}, err
		}
		return e.result(side, d, OutcomePublished)
	case ActionAdopt:
		if e.stateDir == "" {
			return Result{Outcome: OutcomeAdopted, Fingerprint: d.Fingerprint, Observation: s.seen}, nil
		}
		return e.install(s.published.doc.Authority, s.published.side, d, OutcomeAdopted)
	}
	return Result{}, fmt.Errorf("no such action %q", d.Action)
}

// install writes the authority on the host. From its first byte on it is not cancelled: it takes
// milliseconds, and half of it helps nobody.
func (e *Engine) install(
	a *wirecert.Authority, side Side, d Decision, outcome Outcome,
) (Result, error) {
	var w *wirecert.Writer
	err := e.onDisk(func(writer *wirecert.Writer) error {
		w = writer
		adopted, err := Adopt(w, a, d)
		if adopted == AdoptedAlreadyHeld {
			outcome = OutcomeAlreadyHeld
		}
		return err
	})
	if err != nil {
		return Result{MovedAside: w.Moved()}, err
	}
	res, err := e.result(side, d, outcome)
	res.MovedAside = w.Moved()
	return res, err
}

// onDisk has a writer do its steps, and records them as one write unless not one was carried out.
func (e *Engine) onDisk(do func(*wirecert.Writer) error) error {
	begun := 0
	err := do(wirecert.NewWriter(e.stateDir, e.deployment, wirecert.WithClock(e.now),
		wirecert.WithSteps(func(name string) error {
			begun++
			return e.step.Before(name)
		})))
	// The step at which it failed, if it did, left nothing.
	what := "write to " + e.stateDir
	if err != nil {
		what = "first part of the " + what
	}
	if begun > 1 || begun == 1 && err == nil {
		e.sent = append(e.sent, failure.Write{What: what, Outcome: failure.Written})
	}
	return err
}

// result reads the host once more; side is what the store is known to hold.
func (e *Engine) result(side Side, d Decision, outcome Outcome) (Result, error) {
	state, err := wirecert.Read(e.stateDir, e.deployment)
	if err != nil {
		return Result{}, err
	}
	local := localSide(state, e.deployment, nil)
	return Result{
		Outcome: outcome, Fingerprint: local.Info.Fingerprint, Decision: d,
		Observation: Observation{Deployment: e.deployment, Local: local, Published: side},
	}, nil
}

// put publishes a in place of what was read. That the store shows it is the store's own promise, so
// nothing is read back here.
func (e *Engine) put(ctx context.Context, read published, a *wirecert.Authority) (Side, error) {
	at := e.now().UTC().Truncate(time.Second) // as precise as the document
	body, err := EncodeDocument(a, e.deployment, at)
	if err != nil {
		return Side{}, err
	}
	if err := e.step.Before("put"); err != nil {
		return Side{}, err
	}
	record, err := Publish(ctx, e.store, body, read.version)
	e.sent = append(e.sent, record...)
	if err != nil {
		return Side{}, err
	}
	return Side{State: Whole, Info: a.Info(), PublishedAt: at}, nil
}

// mint makes an authority, publishes it and installs it.
func (e *Engine) mint(ctx context.Context, s sight, d Decision) (Result, error) {
	a, err := wirecert.Mint(e.deployment, e.now())
	if err != nil {
		return Result{}, err
	}
	if e.stateDir == "" {
		if s.seen.Published, err = e.put(ctx, s.published, a); err != nil {
			return Result{}, err
		}
		return Result{Outcome: OutcomeMinted, Fingerprint: a.Info().Fingerprint, Observation: s.seen}, nil
	}
	err = e.onDisk(func(w *wirecert.Writer) error { return w.Identify() })
	if err != nil {
		return Result{}, err
	}
	// Into the store first: what is installed is then known to be the only one.
	side, err := e.put(ctx, s.published, a)
	switch {
	case errors.Is(err, ErrPublishUnknown), errors.Is(err, ErrNotConfirmed),
		errors.Is(err, ErrOverwritten):
		return Result{}, &HalfMinted{err}
	case err != nil:
		return Result{}, err
	}
	res, err := e.install(a, side, d, OutcomeMinted)
	if err != nil {
		err = &HalfMinted{err}
	}
	return res, err
}

// notPublished says of a publish that failed whether it can be there nevertheless.
func notPublished(err error) error {
	if errors.Is(err, ErrNotPublished) {
		return err
	}
	reason := ErrPublishUnknown
	if !swapped(err).MayHaveWritten() {
		reason = ErrNotPublished
	}
	return fmt.Errorf("%w: %w", reason, err)
}

// swapped is the record of one conditional put: the store's own, if it keeps one.
func swapped(err error) failure.Writes {
	if record := failure.WritesOf(err); record != nil {
		return record
	}
	state := failure.OutcomeOf(err)
	switch {
	case errors.Is(err, ErrChanged):
		state = failure.Refused
	case errors.Is(err, ErrNotConfirmed), errors.Is(err, ErrOverwritten):
		state = failure.Written
	}
	if state == failure.NotSent {
		return nil
	}
	return failure.Writes{{What: "publication of the authority", Outcome: state}}
}
