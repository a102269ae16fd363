// Package filestore publishes an authority in one file, for hosts that share a disk.
//
// The file is private to its owner from its first byte, whatever the umask. It is replaced
// atomically under the lock PATH.lock, which is never removed, and only if it has not changed since
// the writer read it. Reading takes no lock and creates nothing. A symbolic link, or anything else
// but a regular file, is refused. So is a file or directory that other users can write. A file that
// other users can only read is accepted and reported by Exposed, and the next publish makes it
// private again. Publishing never writes into the existing file, so a hard link keeps the old
// content.
//
// The temporary file is NAME.billet-<16 random hexadecimal digits>.tmp, and is created exclusively.
// The next publish removes, under the lock, the temporary files of killed runs: regular files with
// such a name that belong to this user or to the directory's owner. No other file is ever removed.
//
// A file has no history, so SwapKeepingCopy keeps the old document as NAME.superseded-<UTC time>. No
// later publish or deletion removes such a copy.
package filestore

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// DefaultLockWait is how long a writer waits for the lock.
const DefaultLockWait = 30 * time.Second

// Store publishes to one file.
type Store struct {
	path     string
	lockWait time.Duration
	redactor *redact.Redactor // may be nil
}

var (
	_ wireshare.CopyReader       = (*Store)(nil)
	_ wireshare.Deleter          = (*Store)(nil)
	_ wireshare.LeftoverReporter = (*Store)(nil)
)

// New returns the store for the file at path, without accessing the file.
func New(path string) *Store {
	return &Store{path: filepath.Clean(path), lockWait: DefaultLockWait}
}

// WithRedactor makes the store register the private keys that it reads for redaction.
func (s *Store) WithRedactor(redactor *redact.Redactor) *Store {
	s.redactor = redactor
	return s
}

// Exposed returns the path if users other than the owner can access the file, or "".
func (s *Store) Exposed() string {
	info, err := os.Lstat(s.path)
	if err != nil || !safefile.IsExposed(info) {
		return ""
	}
	return s.path
}

// ReadAuthority returns the file's content, at most 1 MiB, with its hash as the Version. It returns
// ErrNoAuthority if the directory exists and the file does not, and an *EmptyError for a blank file.
func (s *Store) ReadAuthority(ctx context.Context) ([]byte, wireshare.Version, error) {
	if err := ctx.Err(); err != nil {
		return nil, "", err
	}
	type content struct {
		body    []byte
		version wireshare.Version
	}
	found, err := await(ctx, s.path, func() (one content, err error) {
		one.body, one.version, err = s.read()
		if err == nil && len(bytes.TrimSpace(bytes.TrimPrefix(one.body, []byte("\uFEFF")))) == 0 {
			err = &EmptyError{Path: s.path, Mounted: safefile.IsMountPoint(s.path)}
		}
		return one, err
	})
	return found.body, found.version, err
}

func (s *Store) read() ([]byte, wireshare.Version, error) {
	if err := checkWriters(s.path); err != nil {
		return nil, "", err
	}
	body, _, err := safefile.ReadFile(s.path)
	for i := 0; errors.Is(err, safefile.ErrReplaced) && i < 10; i++ {
		// A writer replaced the file during the read. Read the new file.
		body, _, err = safefile.ReadFile(s.path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, "", s.absenceError()
	}
	if errors.Is(err, safefile.ErrSymlink) {
		err = &linkError{s.path}
	}
	if err != nil {
		return nil, "", fmt.Errorf("read the published authority: %w", err)
	}
	s.redactor.AddStoreValue(string(body))
	return body, versionOf(body), nil
}

// absenceError returns the error for a missing file: ErrNoAuthority only if the directory exists.
func (s *Store) absenceError() error {
	dir := filepath.Dir(s.path)
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return &safefile.PathError{Path: s.path, Err: ErrNoParent}
	case err != nil:
		return fmt.Errorf("read the published authority: %w", err)
	case !info.IsDir():
		return &safefile.PathError{Path: dir, Err: errors.New("it is not a directory")}
	}
	return wireshare.ErrNoAuthority
}

func versionOf(body []byte) wireshare.Version {
	sum := sha256.Sum256(body)
	return wireshare.Version(hex.EncodeToString(sum[:]))
}
