package wireshare

import (
	"context"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/safefile"
)

// ReadLocal returns the authority in a state directory with its private keys, or nil if the
// directory holds no authority. ReadLocal takes no lock and creates nothing.
func ReadLocal(ctx context.Context, stateDir, deployment string) (*wirecert.Authority, error) {
	state, err := wirecert.Observe(ctx, stateDir, deployment)
	return state.Authority, err
}

// RegisterLocalKeys registers each readable private key file of a state directory for redaction. A
// store that holds the same keys can quote them in an error before any document was read.
func RegisterLocalKeys(stateDir string, redactor *redact.Redactor) {
	for _, name := range []string{wirecert.KeyName, wirecert.PreviousKeyName} {
		if content, _, err := safefile.ReadFile(wirecert.Path(stateDir, name)); err == nil {
			redactor.AddStoreValue(string(content))
		}
	}
}

// ResolvePath follows the symbolic links in the existing part of a path, so that two spellings of
// a state directory or a file store compare equal.
func ResolvePath(path string) string { return safefile.Resolve(path) }

// PathError is a failed operation on a file of the host or of a file store.
type PathError = safefile.PathError
