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

// Delete removes the file if it is still at the version read, and otherwise returns ErrChanged. A
// missing file is a success. The lock file and the copies stay. An error after the removal lists
// the removal as written.
func (s *Store) Delete(ctx context.Context, read wireshare.Version) (wireshare.Deleted, error) {
	deleted, err := await(ctx, s.path, func() (wireshare.Deleted, error) { return s.remove(ctx, read) })
	if errors.Is(err, ErrNotResponding) {
		err = failure.AppendWrites(err, failure.Writes{{What: "removal of " + s.path, Outcome: failure.Unknown}})
	}
	return deleted, err
}

func (s *Store) remove(
	ctx context.Context, read wireshare.Version,
) (deleted wireshare.Deleted, err error) {
	err = s.locked(ctx, func() error {
		if err := s.clearStale(); err != nil { // temporary files of killed runs hold private keys
			return err
		}
		if _, err := os.Lstat(s.path); errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if _, err := s.readUnchanged(read); err != nil {
			return err
		}
		if err := errors.Join(safefile.StepOf(ctx).Before("remove"), ctx.Err()); err != nil {
			return err
		}
		if err := os.Remove(s.path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			if _, err := os.Lstat(s.path); err != nil { // a share can fail after it has removed the file
				deleted.Sent = failure.Writes{{What: "removal of " + s.path, Outcome: failure.Unknown}}
			}
			return fmt.Errorf("remove the published authority: %w", err)
		}
		deleted.Sent = failure.Writes{{What: "removal of " + s.path, Outcome: failure.Written}}
		if err := safefile.StepOf(ctx).Before("sync directory"); err != nil {
			return err
		}
		return safefile.SyncDir(filepath.Dir(s.path))
	})
	return deleted, failure.AppendWrites(s.explainMount(err), deleted.Sent)
}
