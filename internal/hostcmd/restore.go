package hostcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// noPrevious is the value of --previous for a target outside an overlap.
const noPrevious = "none"

var errSameAuthority = errors.New("--fingerprint and --previous name the same authority. Outside an overlap, " +
	"give --previous " + noPrevious)

// restore runs the command restore.
func (c *invocation) restore(ctx context.Context, store wireshare.Store) (wireshare.Result, error) {
	if c.fingerprint == c.previous {
		return wireshare.Result{}, errSameAuthority
	}
	backup, err := c.readBackup(ctx)
	if err != nil {
		return wireshare.Result{}, fmt.Errorf("--from: %w", err)
	}
	return wireshare.Restore(ctx, store, c.stateDir, c.deployment, wireshare.Restoration{
		Target:              wireshare.Target{Current: c.fingerprint, Previous: c.previous},
		AllowReplacingLocal: c.allowLocal, AllowReplacingPublished: c.allowPublished,
		StoreName: c.store.Kind + "=" + c.store.Place + " " + c.region, Backup: backup,
	})
}

// readBackup returns the authority of --from, or nil without that flag.
func (c *invocation) readBackup(ctx context.Context) (*wirecert.Authority, error) {
	in := c.streams.In
	switch c.from {
	case "":
		return nil, nil
	case stdinPlace:
	default:
		file, err := os.Open(c.from)
		if failed, ok := errors.AsType[*fs.PathError](err); ok { // the path may be a pasted document
			return nil, fmt.Errorf("%w. Give the path of a decrypted backup, or - for standard input", failed.Err)
		}
		defer file.Close()
		in = file
	}
	piped, err := readStdin(ctx, in, c.deployment, c.process.Redactor)
	if in != c.streams.In && (errors.Is(err, errStdinEmpty) || errors.Is(err, errStdinNoDocument)) {
		return nil, errors.New("the file is not an authority. Give a decrypted backup, or a version of the store")
	}
	if err != nil {
		return nil, err
	}
	doc, err := wireshare.DecodeDocument(piped.document, c.deployment)
	if err != nil {
		return nil, backupError{err.Error()}
	}
	return doc.Authority, nil
}

// backupError hides the kind of a document's error, whose section would be about a damaged store.
type backupError struct{ text string }

func (e backupError) Error() string { return e.text }
