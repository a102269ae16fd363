package filestore

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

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
	dir := filepath.Dir(s.path)
	if err := safefile.CheckWritable(dir); err != nil {
		return fmt.Errorf("cannot publish to %s: %w", dir, err)
	}
	if safefile.IsMountPoint(s.path) {
		return fmt.Errorf("cannot publish to %s: it is a mount point and cannot be replaced; mount "+
			"its directory instead", s.path)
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
