package filestore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Form of a copy's name, which is no longer than a temporary name. Every store that can be replaced
// can therefore be copied, however long its own name is.
const (
	copyInfix = ".superseded-"
	copyTime  = "20060102T150405Z"
)

// SwapKeepingCopy implements wireshare.CopyKeeper. The copy is durable before the file is replaced.
func (s *Store) SwapKeepingCopy(
	ctx context.Context, body []byte, read wireshare.Version, now time.Time,
) (string, error) {
	var kept atomic.Value // the write outlives this call if a share stops responding
	err := s.publish(ctx, func(outcome *failure.Outcome) error {
		old, err := s.readUnchanged(read)
		if err != nil {
			return err
		}
		path, err := s.writeCopy(ctx, old, now)
		if err != nil {
			return fmt.Errorf("keep a copy of the published authority: %w", err)
		}
		kept.Store(path)
		err = s.replace(ctx, body, safefile.Replace, outcome)
		// A share may delete the old file and then fail to rename, so only a read shows that the copy
		// is not the last one.
		if *outcome == failure.NotSent && s.verify(old) == nil {
			kept.Store("")
			return errors.Join(err, removeOwn(path))
		}
		return err
	})
	path, _ := kept.Load().(string)
	return path, err
}

// writeCopy writes the copy in the same way as the store's own file, so the copy is as private and
// works on the same shares. A hard link would keep an exposed mode, and some shares have no links.
func (s *Store) writeCopy(ctx context.Context, body []byte, now time.Time) (string, error) {
	temp, err := s.writeTemporary(ctx, body)
	if err != nil {
		return "", err
	}
	step := safefile.StepOf(ctx)
	path, err := s.unusedCopyName(now)
	if err := errors.Join(err, step.Before("rename copy"), ctx.Err()); err != nil {
		return "", errors.Join(err, removeOwn(temp))
	}
	if err = safefile.Replace(temp, path); err == nil {
		err = New(path).syncAndVerify(step, body)
	}
	if err != nil {
		return "", errors.Join(err, removeOwn(temp), removeOwn(path))
	}
	return path, nil
}

// unusedCopyName takes the first second that no copy has, because a counter would lengthen the name.
// The caller holds the lock.
func (s *Store) unusedCopyName(now time.Time) (string, error) {
	for ; ; now = now.Add(time.Second) {
		path := s.path + copyInfix + now.UTC().Format(copyTime)
		if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
			return path, nil
		} else if err != nil {
			return "", err
		}
	}
}

// Copies implements wireshare.CopyKeeper.
func (s *Store) Copies(ctx context.Context) ([]string, error) {
	return await(ctx, s.path, func() ([]string, error) { return s.siblings(s.isCopy) })
}

// ReadCopy implements wireshare.CopyReader, with the same checks as a read of the store.
func (s *Store) ReadCopy(ctx context.Context, path string) ([]byte, error) {
	body, _, err := New(path).WithRedactor(s.redactor).ReadAuthority(ctx)
	return body, err
}

// Modified implements wireshare.CopyReader.
func (s *Store) Modified(ctx context.Context) (time.Time, error) {
	return await(ctx, s.path, func() (time.Time, error) {
		info, err := os.Lstat(s.path)
		if err != nil {
			return time.Time{}, err
		}
		return info.ModTime(), nil
	})
}

func (s *Store) isCopy(name string) bool {
	stamp, prefixed := strings.CutPrefix(name, filepath.Base(s.path)+copyInfix)
	_, err := time.Parse(copyTime, stamp)
	return prefixed && err == nil
}
