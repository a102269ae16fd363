package filestore

import (
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

var (
	// ErrNotResponding says that a call did not return, as on a network share whose server is gone.
	// The outcome of a write is then unknown.
	ErrNotResponding = errors.New("the file system is not responding; for a network share, check the server")
	// ErrNoParent says that the file's directory does not exist. The store neither creates the
	// directory nor counts as empty, because a disk may not be mounted.
	ErrNoParent = errors.New("its directory does not exist; mount the directory, or create it with mode 0700")
	// ErrWritable says that group or others may write the file or its directory.
	ErrWritable = errors.New("writable by other users")
	// ErrWindowsName says that a new file would be named after a whole Windows path.
	ErrWindowsName = errors.New("the file's name is a Windows path; give the path at which this " +
		"host mounts the store")
	// ErrMountPoint says that the file is mounted alone, as is common in containers.
	ErrMountPoint = errors.New("it is a mount point and cannot be replaced; mount its directory instead")
	// ErrReadBackDiffers says that the file does not hold what was just written.
	ErrReadBackDiffers = errors.New("the file's content differs from what was written")
)

// linkError says that the store's file is a symbolic link, as every file in the volume of a
// Kubernetes Secret is. The link cannot be replaced there, and its target changes with each update.
type linkError struct{ path string }

func (e *linkError) Error() string {
	return e.path + ": it is a symbolic link; give the path of its target. For a mounted Kubernetes " +
		"Secret, run adopt or status with:" + paste.Block("--store file=- < "+paste.Quote(e.path))
}

func (e *linkError) Unwrap() error {
	return &safefile.PathError{Path: e.path, Err: safefile.ErrSymlink}
}

// EmptyError says that the file has no content, as after touch or a failed redirection. The file may
// have held an authority, so the store does not count as empty.
type EmptyError struct {
	Path string
	// Mounted says that the file is a mount point. Docker mounts only a file that exists, so people
	// create an empty file first.
	Mounted bool
}

func (e *EmptyError) Error() string {
	text := e.Path + ": the file is empty"
	if e.Mounted {
		text += ". The file is also a mount point; mount its directory instead"
	}
	return text
}

// Unwrap returns wireshare.ErrDocument.
func (e *EmptyError) Unwrap() error { return wireshare.ErrDocument }
