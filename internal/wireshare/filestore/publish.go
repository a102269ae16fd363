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

// publish replaces the file under the lock if the precondition holds. A failure tells whether the file was
// replaced all the same: nobody sees the new file before the rename, and everybody after it.
func (s *Store) publish(
	ctx context.Context, body []byte, rename func(temp, path string) error, precondition func() error,
) error {
	outcome, err := await(ctx, s.path, func() (outcome failure.Outcome, _ error) {
		err := s.locked(ctx, func() error {
			if err := precondition(); err != nil {
				return err
			}
			return s.replace(ctx, body, rename, &outcome)
		})
		return outcome, err
	})
	if errors.Is(err, ErrSilent) {
		outcome = failure.Unknown
	}
	switch {
	case outcome != failure.NotSent:
		return failure.AppendWrites(err, failure.Writes{{What: "replacement of " + s.path, Outcome: outcome}})
	case errors.Is(err, wireshare.ErrChanged):
		return failure.AppendWrites(err, failure.Writes{{What: wireshare.Publication, Outcome: failure.Refused}})
	}
	return err
}

// SwapAuthority replaces the file only if it still is what was read; ErrChanged otherwise. The first
// one does not rely on the lock, which a shared file system may not have for more than one host, nor on
// a read that may be some seconds old there.
func (s *Store) SwapAuthority(
	ctx context.Context, body []byte, read wireshare.Version,
) error {
	rename := safefile.Replace
	if read == "" {
		rename = safefile.RenameNew
	}
	return s.publish(ctx, body, rename, func() error { return s.unchanged(read) })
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

// replace writes a new file beside the old one and gives it the name in one step. outcome is what is
// known of that step.
func (s *Store) replace(
	ctx context.Context, body []byte, rename func(temp, path string) error, outcome *failure.Outcome,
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
	*outcome = failure.Written
	if err := rename(temp, s.path); err != nil {
		*outcome = s.renameOutcome(body)
		if errors.Is(err, fs.ErrExist) && *outcome == failure.NotSent {
			err = fmt.Errorf("%s: %w", s.path, wireshare.ErrChanged)
		}
		if *outcome != failure.Written {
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

// renameOutcome reads the file after a failed rename, which the server of a share may have carried
// out without responding.
func (s *Store) renameOutcome(body []byte) failure.Outcome {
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
