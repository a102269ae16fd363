package wireshare

import (
	"context"
	"errors"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

func (t *transfer) publishLocal(ctx context.Context, found snapshot) (Result, error) {
	if err := t.writeStore(ctx, &found, found.local, keepIfDropped); err != nil {
		return Result{}, err
	}
	return t.resultAfterWrite(found, OutcomePublished)
}

func (t *transfer) adoptPublished(ctx context.Context, found snapshot, d Decision) (Result, error) {
	err := t.writeHost(ctx, func(w *wirecert.Writer) error {
		if d.ReplacesLocal != "" {
			return w.Replace(found.stored.authority, d.ReplacesLocal)
		}
		return w.Install(found.stored.authority)
	})
	if err != nil {
		return Result{}, err
	}
	return t.resultAfterWrite(found, OutcomeAdopted)
}

func (t *transfer) restoreDeploymentID(ctx context.Context, found snapshot) (Result, error) {
	if err := t.writeHost(ctx, (*wirecert.Writer).Identify); err != nil {
		return Result{}, err
	}
	return t.resultAfterWrite(found, OutcomeAlreadyHeld)
}

// mint publishes a new authority before installing it, so that no host installs the loser of a race.
func (t *transfer) mint(ctx context.Context, found snapshot) (Result, error) {
	authority, err := wirecert.Mint(t.deployment, t.now())
	if err != nil {
		return Result{}, err
	}
	if err := t.writeHost(ctx, (*wirecert.Writer).Identify); err != nil {
		return Result{}, err
	}
	if err := t.writeStore(ctx, &found, authority, keepIfDropped); err != nil {
		if t.stateDir != "" && mayBePublished(err) {
			err = &HalfMinted{err}
		}
		return Result{}, err
	}
	err = t.writeHost(ctx, func(w *wirecert.Writer) error { return w.Install(authority) })
	if err != nil {
		return Result{}, &HalfMinted{err}
	}
	result, err := t.resultAfterWrite(found, OutcomeMinted)
	if err != nil {
		return Result{}, &HalfMinted{err}
	}
	return result, nil
}

// keeping says when a write keeps the document that it replaces.
type keeping int

const (
	keepIfDropped keeping = iota
	keepAlways
)

// writeStore replaces what was read from the store, and updates found. SwapAuthority confirms the
// write itself, so nothing is read back here.
func (t *transfer) writeStore(ctx context.Context, found *snapshot, a *wirecert.Authority, keep keeping) error {
	publishedAt := t.now().UTC().Truncate(time.Second) // as precise as the document
	body, err := EncodeDocument(a, t.deployment, publishedAt)
	if err != nil {
		return err
	}
	if err := safefile.StepOf(ctx).Before("put"); err != nil {
		return err
	}
	dropped := droppedBy(a.Info(), found.stored.side.Info)
	if dropped != (Dropped{}) || keep == keepAlways && found.stored.version != "" {
		t.kept, err = swapKeeping(ctx, t.store, body, found.stored.version, dropped, publishedAt)
	} else {
		err = swap(ctx, t.store, body, found.stored.version)
	}
	if err != nil {
		t.writes = append(t.writes, failure.WritesOf(err)...)
		return err
	}
	t.writes = append(t.writes, failure.Write{What: Publication, Outcome: failure.Written})
	found.Published = Side{State: Whole, Info: a.Info(), PublishedAt: publishedAt}
	return nil
}

// writeHost calls write and records all its changes on disk as a single write. It does nothing in
// store-only mode. The changes ignore cancellation, because they take milliseconds and a partial
// installation is unusable.
func (t *transfer) writeHost(ctx context.Context, write func(*wirecert.Writer) error) error {
	if t.stateDir == "" {
		return nil
	}
	steps := 0
	writer := wirecert.NewWriter(t.stateDir, t.deployment, wirecert.WithClock(t.now),
		wirecert.WithSteps(func(name string) error {
			steps++
			return safefile.StepOf(ctx).Before(name)
		}))
	err := write(writer)
	t.movedAside = append(t.movedAside, writer.Moved()...)
	what := "write to " + t.stateDir
	if err != nil { // the failed step wrote nothing
		what, steps = "first part of the "+what, steps-1
	}
	if steps > 0 {
		t.writes = append(t.writes, failure.Write{What: what, Outcome: failure.Written})
	}
	return err
}

// resultAfterWrite reads the host again.
func (t *transfer) resultAfterWrite(found snapshot, outcome Outcome) (Result, error) {
	if t.stateDir != "" {
		state, err := wirecert.Read(t.stateDir, t.deployment)
		if err != nil {
			return Result{}, err
		}
		found.Local, found.Earlier = localSide(state, t.deployment, nil), wirecert.Info{}
	}
	return found.result(outcome), nil
}

// mayBePublished reports whether the store holds, or may hold, the document of a failed swap.
func mayBePublished(err error) bool {
	return errors.Is(err, ErrPublishUnknown) || errors.Is(err, ErrNotConfirmed) ||
		errors.Is(err, ErrOverwritten)
}
