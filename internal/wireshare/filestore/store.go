// Package filestore publishes an authority in one file, for hosts that share a disk.
//
// The file is private to its owner from its first byte on, whatever the umask. It is replaced in
// one step under a lock beside it (PATH.lock, never removed), and only if it still holds what the
// writer read. Reading takes no lock and creates nothing. A destination that is a link, or
// anything but a regular file, is refused. A file that others may access is read, is reported by
// Exposed so that the plan can warn, and is private again after the next publish; one that others
// may write, or whose directory they may write, is refused. A hard link is a regular file:
// publishing never writes into it, so its other name keeps the bytes it had.
//
// The temporary file beside it is NAME.billet-<16 hexadecimal digits>.tmp, random and exclusively
// created. One that a killed run left is removed by the next publish, under the lock, if it has
// that form, is a regular file and belongs to this user or to the directory's owner. No other file
// is ever removed.
package filestore

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// DefaultLockWait is how long a writer waits for another one.
const DefaultLockWait = 30 * time.Second

// Store is one file.
type Store struct {
	path     string
	lockWait time.Duration
	redactor *redact.Redactor // may be nil
}

var (
	_ wireshare.Withdrawer       = (*Store)(nil)
	_ wireshare.LeftoverReporter = (*Store)(nil)
)

// New returns the store in the file at path. It does nothing yet.
func New(path string) *Store {
	return &Store{path: filepath.Clean(path), lockWait: DefaultLockWait}
}

// WithRedactor makes the store register the private keys that it reads for redaction.
func (s *Store) WithRedactor(redactor *redact.Redactor) *Store {
	s.redactor = redactor
	return s
}

// Exposed returns the path if others than the owner may access the file, and nothing otherwise.
func (s *Store) Exposed() string {
	info, err := os.Lstat(s.path)
	if err != nil || runtime.GOOS == "windows" || info.Mode().Perm()&0o077 == 0 {
		return ""
	}
	return s.path
}

// ReadAuthority returns the file's bytes, at most 1 MiB, or ErrNoAuthority when the directory is
// there and the file is not.
// The Version is a hash of the bytes.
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
		return one, err
	})
	return found.body, found.version, err
}

func (s *Store) read() ([]byte, wireshare.Version, error) {
	if err := guarded(s.path); err != nil {
		return nil, "", err
	}
	body, _, err := safefile.ReadFile(s.path)
	for i := 0; errors.Is(err, safefile.ErrReplaced) && i < 10; i++ {
		// A writer renamed a new file here between two calls. The new one is as good.
		body, _, err = safefile.ReadFile(s.path)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, "", s.nothing()
	}
	if err != nil {
		return nil, "", fmt.Errorf("read the published authority: %w", err)
	}
	s.redactor.AddStoreValue(string(body))
	return body, versionOf(body), nil
}

// nothing says that the file is absent, unless its directory is, too.
func (s *Store) nothing() error {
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
