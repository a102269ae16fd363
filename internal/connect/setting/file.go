package setting

import (
	"fmt"
	"io"
	"io/fs"
	"os"
)

// MaxFileSize is the size limit, in bytes, of a configuration, certificate or token file.
const MaxFileSize = 10 << 20

// TooLargeError reports input that exceeds its size limit.
type TooLargeError struct {
	Limit int64 // in bytes
}

// Error names the limit.
func (e *TooLargeError) Error() string {
	return fmt.Sprintf("is larger than %g MiB", float64(e.Limit)/(1<<20))
}

// ReadLimited reads a file of at most limit bytes. Every error is an *fs.PathError, which wraps a
// *TooLargeError if the file is larger. The limit also holds for pipes and devices.
func ReadLimited(path string, limit int64) ([]byte, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = file.Close() }()
	data, err := io.ReadAll(io.LimitReader(file, limit+1))
	if err != nil {
		return nil, err
	}
	if int64(len(data)) > limit {
		return nil, &fs.PathError{Op: "read", Path: path, Err: &TooLargeError{Limit: limit}}
	}
	return data, nil
}
