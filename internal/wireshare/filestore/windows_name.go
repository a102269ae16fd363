package filestore

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// checkNewName refuses to create a file whose name is a whole Windows path. Other systems take such
// a path for one name, so the private keys would land in the working directory. An existing file
// stays usable, because the file may hold the only copy of the authority.
func (s *Store) checkNewName() error {
	if !namedAfterWindowsPath(s.path) {
		return nil
	}
	if _, err := os.Lstat(s.path); !errors.Is(err, fs.ErrNotExist) {
		return nil // the read reports any error
	}
	return &safefile.PathError{Path: s.path, Err: ErrWindowsName}
}

// namedAfterWindowsPath needs both signs of a Windows path in a directory that the user has chosen,
// where a name such as a:prod.json is intended. In the working directory, either sign is enough.
func namedAfterWindowsPath(path string) bool {
	name := filepath.Base(path)
	starts, separates := pathname.IsWindows(name), strings.Contains(name, `\`)
	if here, err := filepath.Abs(name); path == name || err == nil && path == here {
		return starts || separates
	}
	return starts && separates
}
