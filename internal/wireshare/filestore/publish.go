package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// publish calls write under the lock, and write sets the outcome of its rename. An error says whether
// the file was replaced, which is the case exactly if the rename took effect.
func (s *Store) publish(ctx context.Context, write func(*failure.Outcome) error) error {
	outcome, err := await(ctx, s.path, func() (outcome failure.Outcome, _ error) {
		if err := s.checkNewName(); err != nil {
			return outcome, err
		}
		if err := s.checkFirstWrite(); err != nil {
			return outcome, err
		}
		err := s.locked(ctx, func() error { return write(&outcome) })
		return outcome, s.explainMount(err)
	})
	if errors.Is(err, ErrNotResponding) {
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

// SwapAuthority replaces the file if it is still at the version read, and otherwise returns
// ErrChanged. The first publish uses a rename that cannot overwrite, because on a shared file
// system the lock may be local to one host and a read may be seconds old.
func (s *Store) SwapAuthority(
	ctx context.Context, body []byte, read wireshare.Version,
) error {
	rename := safefile.Replace
	if read == "" {
		rename = safefile.RenameNew
	}
	return s.publish(ctx, func(outcome *failure.Outcome) error {
		if _, err := s.readUnchanged(read); err != nil {
			return err
		}
		return s.replace(ctx, body, rename, outcome)
	})
}

// checkFirstWrite refuses to create the store where other users could read it. The check runs
// before locking, so that a refusal leaves no lock file behind. An existing store is not checked, so
// that a rotation can finish.
func (s *Store) checkFirstWrite() error {
	if _, err := os.Lstat(s.path); errors.Is(err, fs.ErrNotExist) && errors.Is(s.absenceError(), wireshare.ErrNoAuthority) {
		return safefile.CheckKeepsPrivate(filepath.Dir(s.path))
	}
	return nil
}

// readUnchanged returns the file's content, or ErrChanged unless the file is still at the version read.
func (s *Store) readUnchanged(read wireshare.Version) ([]byte, error) {
	body, now, err := s.read()
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		return nil, err
	}
	if now != read {
		return nil, fmt.Errorf("%s: %w", s.path, wireshare.ErrChanged)
	}
	return body, nil
}

// locked runs do under the lock beside the file.
func (s *Store) locked(ctx context.Context, do func() error) (err error) {
	if err := s.absenceError(); !errors.Is(err, wireshare.ErrNoAuthority) {
		return err
	}
	if err := errors.Join(s.checkDestination(), checkWriters(s.path)); err != nil {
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

// checkDestination refuses a path that exists and is not a regular file.
func (s *Store) checkDestination() error {
	_, err := safefile.CheckRegular(s.path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// replace writes a temporary file and renames it to the store's path. It sets outcome to the
// outcome of the rename.
func (s *Store) replace(
	ctx context.Context, body []byte, rename func(temp, path string) error, outcome *failure.Outcome,
) error {
	step := safefile.StepOf(ctx)
	if len(body) > safefile.MaxSize {
		return &safefile.PathError{Path: s.path, Err: safefile.ErrTooLarge}
	}
	if err := s.checkDestination(); err != nil {
		return err
	}
	temp, err := s.writeTemporary(ctx, body)
	if err != nil {
		return err
	}
	if err := errors.Join(step.Before("rename"), ctx.Err()); err != nil {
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
	return s.syncAndVerify(step, body)
}

// syncAndVerify makes the file's name durable, and reads the file back.
func (s *Store) syncAndVerify(step safefile.Step, body []byte) error {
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
		return &safefile.PathError{Path: s.path, Err: ErrReadBackDiffers}
	}
	return nil
}
