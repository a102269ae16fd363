package filestore

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// ErrInside says that the store's file would lie in the state directory, among the files of the
// authority itself.
var ErrInside = errors.New("the store's file is inside state_dir")

// CheckPlaces refuses a path that is stateDir or inside it, by name or through links. It creates
// nothing, and neither has to exist.
func CheckPlaces(stateDir, path string) error {
	for _, form := range []func(string) string{filepath.Clean, safefile.Resolve} {
		if pathname.Inside(form(stateDir), form(path)) {
			return fmt.Errorf("%w: %s is inside %s; choose a path outside state_dir, on a disk that the "+
				"hosts share",
				ErrInside, path, stateDir)
		}
	}
	return nil
}

// PathWarning explains a path that is written like a directory, and returns "" for any other path.
func PathWarning(path string) string {
	if directory, name := filepath.Split(path); directory == "" || name != "" && name != "." {
		return ""
	}
	return fmt.Sprintf("The store's path is written like a directory, but %s itself is used as the "+
		"file that holds the private keys. Remove the trailing slash to keep that file, or add a "+
		"file name such as authority.json.", filepath.Clean(path))
}
