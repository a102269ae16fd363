package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// publish replaces the file under the lock if may says so. A failure tells whether the file was
// replaced all the same: nobody sees the new file before the rename, and everybody after it.
func (s *Store) publish(
	ctx context.Context, body []byte, name func(temp, path string) error, may func() error,
) error {
	became, err := await(ctx, s.path, func() (became failure.Outcome, _ error) {
		err := s.locked(ctx, func() error {
			if err := may(); err != nil {
				return err
			}
			return s.replace(ctx, body, name, &became)
		})
		return became, err
	})
	if errors.Is(err, ErrSilent) {
		became = failure.Unknown
	}
	switch {
	case err == nil:
		return nil
	case became != failure.NotSent:
		return failure.AppendWrites(err, failure.Writes{{What: "replacement of " + s.path, Outcome: became}})
	}
	return unsent{err}
}

// unsent is a failure before the rename.
type unsent struct{ error }

// Sent implements failure.OutcomeReporter.
func (unsent) Sent() failure.Outcome { return failure.NotSent }

// Unwrap gives the failure.
func (u unsent) Unwrap() error { return u.error }

// SwapAuthority replaces the file only if it still is what was read; ErrChanged otherwise. The first
// one does not rely on the lock, which a shared file system may not have for more than one host, nor on
// a look that may be some seconds old there.
func (s *Store) SwapAuthority(
	ctx context.Context, body []byte, read wireshare.Version,
) error {
	name := safefile.Replace
	if read == "" {
		name = safefile.RenameNew
	}
	return s.publish(ctx, body, name, func() error { return s.unchanged(read) })
}

// unchanged compares what is there with what the caller read.
func (s *Store) unchanged(read wireshare.Version) error {
	_, now, err := s.read()
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		return err
	}
	if now != read {
		return fmt.Errorf("%s: %w", s.path, wireshare.ErrChanged)
	}
	return nil
}

// locked runs do under the lock beside the file.
func (s *Store) locked(ctx context.Context, do func() error) (err error) {
	if err := s.nothing(); !errors.Is(err, wireshare.ErrNoAuthority) {
		return err
	}
	if err := errors.Join(s.destination(), guarded(s.path)); err != nil {
		return err
	}
	lock, err := safefile.LockFile(ctx, s.path+".lock", s.lockWait)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Release()) }()
	if err := ctx.Err(); err != nil {
		return err
	}
	return do()
}

// destination refuses to write where something other than a regular file is.
func (s *Store) destination() error {
	_, err := safefile.CheckRegular(s.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// replace writes a new file beside the old one and gives it the name in one step. became is what is
// known of that step.
func (s *Store) replace(
	ctx context.Context, body []byte, name func(temp, path string) error, became *failure.Outcome,
) error {
	step := safefile.StepOf(ctx)
	if len(body) > safefile.MaxSize {
		return &safefile.PathError{Path: s.path, Err: safefile.ErrTooLarge}
	}
	if err := s.destination(); err != nil {
		return err
	}
	if err := s.clearStale(); err != nil {
		return err
	}
	temp := s.temporary()
	if err := safefile.CreateFile(temp, body, 0o600, step); err != nil {
		if errors.Is(err, fs.ErrExist) {
			return err // it is somebody else's
		}
		return errors.Join(err, removeOwn(temp))
	}
	// Who made it shows now: a share may give what root makes to nobody, whose files no reader takes.
	if err := errors.Join(guarded(temp), step.Before("rename"), ctx.Err()); err != nil {
		return errors.Join(err, removeOwn(temp))
	}
	*became = failure.Written
	if err := name(temp, s.path); err != nil {
		*became = s.became(body)
		if errors.Is(err, fs.ErrExist) && *became == failure.NotSent {
			err = fmt.Errorf("%s: %w", s.path, wireshare.ErrChanged)
		}
		if *became != failure.Written {
			return errors.Join(err, removeOwn(temp))
		}
	}
	if err := step.Before("sync directory"); err != nil {
		return err
	}
	if err := safefile.SyncDir(filepath.Dir(s.path)); err != nil {
		return err
	}
	return s.verify(body)
}

// became looks what became of a step that failed: the server of a share may have carried out what it
// gave no answer to.
func (s *Store) became(body []byte) failure.Outcome {
	got, _, err := safefile.ReadFile(s.path)
	switch {
	case err == nil && versionOf(got) == versionOf(body):
		return failure.Written
	case err == nil, errors.Is(err, fs.ErrNotExist):
		return failure.NotSent
	}
	return failure.Unknown
}

func (s *Store) verify(body []byte) error {
	got, _, err := safefile.ReadFile(s.path)
	if err != nil {
		return err
	}
	if versionOf(got) != versionOf(body) {
		return &safefile.PathError{Path: s.path, Err: ErrNotWritten}
	}
	return nil
}
