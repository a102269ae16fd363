package filestore

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// Form of the temporary names.
const (
	tempInfix  = ".billet-"
	tempSuffix = ".tmp"
	tempRandom = 8 // bytes
)

// temporary returns a new temporary name.
func (s *Store) temporary() string {
	random := make([]byte, tempRandom)
	_, _ = rand.Read(random) // rand.Read never fails
	return s.path + tempInfix + hex.EncodeToString(random) + tempSuffix
}

// writeTemporary writes a new temporary file, and returns its path. The caller holds the lock.
func (s *Store) writeTemporary(ctx context.Context, body []byte) (string, error) {
	if err := s.clearStale(); err != nil {
		return "", err
	}
	temp := s.temporary()
	if err := safefile.CreateFile(temp, body, 0o600, safefile.StepOf(ctx)); err != nil {
		if errors.Is(err, fs.ErrExist) {
			return "", err // the file belongs to another writer, so it must stay
		}
		return "", errors.Join(err, removeOwn(temp))
	}
	// Check the new file's owner: a share with root squashing gives root's files to the user nobody,
	// and every reader would refuse such a file.
	if err := checkWriters(temp); err != nil {
		return "", errors.Join(err, removeOwn(temp))
	}
	return temp, nil
}

// isTemporary reports whether a file name has the form that temporary returns.
func (s *Store) isTemporary(name string) bool {
	random, prefixed := strings.CutPrefix(name, filepath.Base(s.path)+tempInfix)
	random, suffixed := strings.CutSuffix(random, tempSuffix)
	return prefixed && suffixed && len(random) == 2*tempRandom &&
		strings.Trim(random, "0123456789abcdef") == ""
}

// Leftovers returns the paths of the temporary files of killed runs. It takes no lock, so the list
// may include the file of a running publish. An unreadable directory is left for the publish to
// report.
func (s *Store) Leftovers(ctx context.Context) []string {
	paths, _ := await(ctx, s.path, s.temporaries)
	return paths
}

func (s *Store) temporaries() ([]string, error) { return s.siblings(s.isTemporary) }

// siblings returns the sorted paths of the regular files in the store's directory whose names match.
func (s *Store) siblings(matches func(name string) bool) ([]string, error) {
	dir := filepath.Dir(s.path)
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("list the store's directory: %w", err)
	}
	var paths []string
	for _, entry := range entries {
		if matches(entry.Name()) && entry.Type().IsRegular() {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	return paths, nil
}

// clearStale removes the temporary files of killed runs. The caller holds the lock, so none of them
// is in use.
func (s *Store) clearStale() error {
	paths, err := s.temporaries()
	if err != nil {
		return err
	}
	for _, path := range paths {
		info, err := safefile.CheckRegular(path)
		if err != nil || !ownFile(info, filepath.Dir(path)) {
			continue // the file belongs to a different user
		}
		if err := removeOwn(path); err != nil {
			return err
		}
	}
	return nil
}

// removeOwn removes a file that this store created and no longer needs.
func removeOwn(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("remove a temporary file: %w", err)
	}
	return nil
}
