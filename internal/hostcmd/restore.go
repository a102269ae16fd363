package hostcmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/situation"
)

// noPrevious is the value of --previous for a target outside an overlap.
const noPrevious = "none"

var errSameAuthority = errors.New("--fingerprint and --previous name the same authority. Outside an overlap, " +
	"give --previous " + noPrevious)

// restore runs the command restore.
func (c *invocation) restore(ctx context.Context, store wireshare.Store) (wireshare.Result, error) {
	backup, err := c.readBackup(ctx)
	if err != nil {
		return wireshare.Result{}, backupError{err}
	}
	return wireshare.Restore(ctx, store, c.stateDir, c.deployment, wireshare.Restoration{
		Target:              wireshare.Target{Current: c.fingerprint, Previous: c.previous},
		AllowReplacingLocal: c.allowLocal, AllowReplacingPublished: c.allowPublished,
		StoreName: c.store.Kind + "=" + c.store.Place + " " + c.region, Backup: backup,
	})
}

// readBackup returns the authority of --from, or nil without that flag.
func (c *invocation) readBackup(ctx context.Context) (*wirecert.Authority, error) {
	var backup *stdinStore
	var err error
	switch c.from {
	case "":
		return nil, nil
	case stdinPlace:
		backup, err = readStdin(ctx, c.streams.In, c.deployment, c.process.Redactor)
	default:
		backup, err = c.readBackupFile(ctx)
	}
	if err != nil {
		return nil, err
	}
	doc, err := wireshare.DecodeDocument(backup.document, c.deployment)
	if err != nil {
		return nil, err
	}
	return doc.Authority, nil
}

// readBackupFile is readStdin for a path, which may name a pipe. No error quotes the path, which may be
// a pasted document.
func (c *invocation) readBackupFile(ctx context.Context) (backup *stdinStore, err error) {
	file, err := os.Open(c.from)
	if err == nil {
		defer file.Close()
		backup, err = readStdin(ctx, file, c.deployment, c.process.Redactor)
	}
	if failed, ok := errors.AsType[*fs.PathError](err); ok {
		return nil, fmt.Errorf("%w. Give the path of a decrypted backup, or - for standard input", failed.Err)
	}
	if errors.Is(err, errStdinEmpty) || errors.Is(err, errStdinNoDocument) {
		return nil, errors.New("the file is not an authority. Give a decrypted backup, or a version of the store")
	}
	return backup, err
}

// backupError is a failure to read --from, which says nothing about the host or the store.
type backupError struct{ error }

// Error rewords the checks that a backup shares with the store's document. Those checks quote no content,
// so the word can only be their own.
func (e backupError) Error() string {
	asBackup := strings.NewReplacer("the published ", "the backup's ", "published ", "the backup's ")
	return "--from: " + asBackup.Replace(e.error.Error())
}

func (e backupError) Unwrap() error { return e.error }

func certificateKeptText(w wireshare.Warning) string {
	next := "The store now has this host's certificate. If the nodes need the other certificate: "
	if w.Other == wireshare.PlaceStore {
		next = "Before you restart billet-server, run status, which offers a consent for each certificate: "
	}
	return "This host kept its own certificate of " + w.Fingerprint + ", and " + w.Other +
		" has a different certificate. " + next + situation.TwoCertificates.String()
}

// hostStepText says what became of the store, after a failure on the host.
func hostStepText(failed *wireshare.HostStepError) string {
	text := "The store already held the target, and was not written."
	if failed.StoreWritten {
		text = "The store was written, and holds the target."
	}
	if errors.Is(failed, wirecert.ErrChangedSinceCheck) {
		text += " billet may have minted, rotated or retired an authority on this host, so run status, and " +
			"choose the target again before you repeat this command."
	}
	return text
}

// restoredMessage says whether this host needs a restart, which the outcome alone does not show.
func restoredMessage(result wireshare.Result) string {
	text := "This host's files are unchanged."
	if result.Installed != "" {
		text = "This host's files have changed, so billet-server needs a restart here."
	}
	if len(result.MovedAside) > 0 || result.Kept.Copy != "" {
		text += " Each copy that is named above may hold private keys."
	}
	return text + " Once every controller holds the target, check that the nodes will still connect, with the " +
		"playbook billetdev.authority.status. Only then restart the changed controllers, the standby first, and " +
		"update Terraform: " + wireshare.Repair.String()
}
