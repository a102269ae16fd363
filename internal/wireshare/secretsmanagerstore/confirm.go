package secretsmanagerstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// otherVersionLimit limits the read-backs that return an unexpected version, which is neither the
// new nor the replaced version. At the limit, the store checks with DescribeSecret. A single
// unexpected version proves nothing, because the read may be stale.
const otherVersionLimit = 3

// publication holds the state of one SwapAuthority call.
type publication struct {
	*Store
	body    string
	version string // the version ID of body
	from    string // the version that must hold AWSCURRENT now, or "" for none

	requests awscall.Requests
}

// confirm reads AWSCURRENT until it is the new version. The replaced version or a missing value is
// a stale read, not drift.
func (p *publication) confirm(ctx context.Context) error {
	written, otherVersions := fmt.Sprintf("version %s of %s", p.version, p.site.Subject), 0
	return awscall.Confirm(ctx, p.sleep, written, func() (lag, _ error) {
		_, version, err := p.value(ctx)
		switch {
		case isNotFound(err):
			return errors.New("reads do not return the secret yet"), nil
		case err != nil && version == "": // a binary value has a version, and may be the replaced value
			return nil, awscall.Unconfirmed(written, err)
		case version == p.version:
			return nil, nil
		case version == p.from:
			return fmt.Errorf("reads still return version %s", version), nil
		}
		if otherVersions++; otherVersions >= otherVersionLimit {
			// A stale read can return any older version, so DescribeSecret decides.
			found, err := p.describe(ctx)
			if err != nil {
				return nil, awscall.Unconfirmed(written, err)
			}
			if found.current != p.version && found.current != "" {
				return nil, fmt.Errorf("%w: %s was published, but AWS returns version %s as current. %s",
					wireshare.ErrOverwritten, written, found.current, awscall.LagAdvice)
			}
		}
		return fmt.Errorf("reads return version %s", version), nil
	})
}

// lostRace returns the error for a secret that another writer changed first. Version IDs are safe
// to print, because they reveal nothing about a document.
func (p *publication) lostRace(current string) error {
	if current == "" {
		return awscall.Changed(p.site.Subject + " has no current version any more, it was " + p.from)
	}
	if p.from == "" {
		return awscall.Changed(p.site.Subject + " had no current version, now it is " + current)
	}
	return awscall.Changed(fmt.Sprintf("the current version of %s was %s, now it is %s",
		p.site.Subject, p.from, current))
}

// notPublished marks a failure after which AWSCURRENT is known not to have moved, whatever else was
// written.
func notPublished(failed error) error {
	return fmt.Errorf("%w: %w", wireshare.ErrNotPublished, failed)
}

// readBack describes the secret after a failed write. It returns the state if AWSCURRENT is on the
// new or the replaced version, and an error if publishing has become impossible.
func (p *publication) readBack(ctx context.Context, failed error) (state, error) {
	ctx, cancel := awscall.ReadBackContext(ctx)
	defer cancel()
	var found state
	var err error
	awscall.WhileLagging(ctx, p.sleep, func() bool {
		found, err = p.describe(ctx)
		return err == nil && !found.exists && awscall.Code(failed) == codeExists
	})
	if err != nil {
		return state{}, awscall.Undetermined(failed, err)
	}
	if _, stored := found.versions[p.version]; awscall.Code(failed) == codeExists && !stored &&
		found.current != "" {
		// Another writer created the secret, so this publish's earlier attempt, which got no response,
		// cannot have created it.
		p.requests.SetLastOutcome(failure.Refused)
	}
	switch {
	case found.current == p.version:
		p.requests.SetLastOutcome(failure.Written)
		return found, nil
	case found.refusal() != nil:
		return state{}, found.refusal()
	case found.current != p.from:
		return state{}, p.lostRace(found.current)
	}
	return found, nil
}
