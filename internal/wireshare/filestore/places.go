package filestore

import (
	"fmt"
	"path/filepath"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/pathname"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// InsideError says that the store's file is inside the state directory, among billet's own files.
type InsideError struct{ Path, StateDir string }

func (e *InsideError) Error() string { return e.Path + " is inside " + e.StateDir }

// CheckPlaces refuses a path that is stateDir or inside it, by name or through links. It creates
// nothing, and neither path has to exist.
func CheckPlaces(stateDir, path string) error {
	for _, form := range []func(string) string{filepath.Clean, safefile.Resolve} {
		if pathname.Inside(form(stateDir), form(path)) {
			return failure.WithRemedy(&InsideError{path, stateDir}, failure.MoveStore)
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
		"file name such as store.json.", filepath.Clean(path))
}
