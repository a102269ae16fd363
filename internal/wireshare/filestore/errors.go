package filestore

import (
	"errors"
)

var (
	// ErrSilent says that a call did not come back: the file is on a share whose server is gone, and what it
	// was about to write is not known.
	ErrSilent = errors.New("the file system is not responding; for a network share, check the server")
	// ErrNoParent says that the directory of the file does not exist. It is never made, and never
	// means that nothing is published: a disk may not be mounted.
	ErrNoParent = errors.New("its directory does not exist; create or mount the directory")
	// ErrWritable says that group or others may write the file or its directory.
	ErrWritable = errors.New("writable by other users")
	// ErrNotWritten says that the file does not hold what was just written.
	ErrNotWritten = errors.New("the file's content differs from what was written")
)
