package hostcmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// stdinPlace is the path of a file store that stands for standard input.
const stdinPlace = "-"

var (
	errStdinTerminal = errors.New("standard input is a terminal. Pipe the document into the " +
		"command, so that its private keys stay off the screen")
	// A failed decryption prints nothing, so empty input does not mean that the backup is empty.
	errStdinEmpty = errors.New("standard input is empty. Check that the command before the pipe " +
		"succeeded and prints the document")
	errStdinNoDocument = errors.New("standard input is not an authority. Check that the command " +
		"before the pipe prints the store's JSON document")
	errStdinReadOnly = errors.New("standard input cannot be written")
)

// isDescriptor recognises the paths that a shell uses for pipes, as in file=<(gpg --decrypt).
func isDescriptor(path string) bool {
	return path == "/dev/stdin" || strings.HasPrefix(path, "/dev/fd/") ||
		strings.HasPrefix(path, "/proc/self/fd/")
}

// stdinStore is a read-only store that holds the document from standard input.
type stdinStore struct{ document []byte }

// readStdin reads the whole input before any lock is taken, because the program that decrypts a
// backup may be waiting for a passphrase.
func readStdin(
	ctx context.Context, in *os.File, deployment string, redactor *redact.Redactor,
) (*stdinStore, error) {
	if term.IsTerminal(int(in.Fd())) {
		return nil, errStdinTerminal
	}
	var document []byte
	done := make(chan error, 1)
	go func() { // a read of standard input cannot be cancelled
		var err error
		// The extra byte lets the parser refuse an oversized document.
		document, err = io.ReadAll(io.LimitReader(in, wireshare.MaxDocument+1))
		done <- err
	}()
	select {
	case <-ctx.Done():
		return nil, fmt.Errorf("the command before the pipe did not finish: %w", ctx.Err())
	case err := <-done:
		if err != nil {
			return nil, fmt.Errorf("standard input cannot be read: %w", err)
		}
	}
	if len(bytes.TrimSpace(document)) == 0 {
		return nil, errStdinEmpty
	}
	redactor.AddStoreValue(string(document))
	// wireshare's error for a placeholder speaks of a store, and this is a pipe.
	if _, err := wireshare.DecodeDocument(document, deployment); errors.Is(err, wireshare.ErrPlaceholder) {
		return nil, errStdinNoDocument
	}
	return &stdinStore{document}, nil
}

// ReadAuthority implements wireshare.Store. The document never changes.
func (s *stdinStore) ReadAuthority(context.Context) ([]byte, wireshare.Version, error) {
	return s.document, "stdin", nil
}

// SwapAuthority implements wireshare.Store, and always fails.
func (s *stdinStore) SwapAuthority(context.Context, []byte, wireshare.Version) error {
	return errStdinReadOnly
}
