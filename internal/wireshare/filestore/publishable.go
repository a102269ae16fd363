package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// CheckPublish reports, without writing, why a publish would fail: the name is refused, the
// directory is not writable, the file cannot be replaced, or the lock cannot be opened. It does not
// check the size.
func (s *Store) CheckPublish(ctx context.Context, _ int) error {
	_, err := await(ctx, s.path, func() (struct{}, error) { return struct{}{}, s.publishable() })
	return err
}

func (s *Store) publishable() error {
	if err := s.checkNewName(); err != nil {
		return fmt.Errorf("cannot publish to %w", err)
	}
	if safefile.IsMountPoint(s.path) {
		return fmt.Errorf("cannot publish to %s: %w", s.path, ErrMountPoint)
	}
	dir := filepath.Dir(s.path)
	if err := safefile.CheckWritable(dir); err != nil {
		return fmt.Errorf("cannot publish to %s: %w", dir, err)
	}
	err := safefile.CheckLock(s.path + ".lock")
	if errors.Is(err, safefile.ErrSymlink) || errors.Is(err, safefile.ErrNotRegular) {
		err = fmt.Errorf("%w; move it away", err)
	}
	if err != nil {
		return fmt.Errorf("open the store's lock file: %w", err)
	}
	return nil
}

// explainMount names the cause of a failed write to a file that is mounted alone. The directory
// around such a file is often not writable, so the lock can fail before the rename does. The check
// follows the write, because on an old kernel a file in an overlay looks like a mount point too.
func (s *Store) explainMount(err error) error {
	blocked := errors.Is(err, syscall.EBUSY) || errors.Is(err, syscall.EROFS) || errors.Is(err, fs.ErrPermission)
	if blocked && safefile.IsMountPoint(s.path) {
		return &safefile.PathError{Path: s.path, Err: ErrMountPoint}
	}
	return err
}
