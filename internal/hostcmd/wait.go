package hostcmd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wait"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
)

// The pause between attempts doubles after each attempt, up to a maximum.
const (
	firstPause   = 500 * time.Millisecond
	longestPause = 10 * time.Second
)

// prerequisite is something that a booting host may get without an operator's help.
type prerequisite string

// missingPrerequisite returns the prerequisite whose absence caused err, or "" if waiting would not
// help.
func missingPrerequisite(err error) prerequisite {
	_, noCredentials := errors.AsType[*awsclient.CredentialsError](err)
	switch {
	case err == nil, errors.Is(err, wireshare.ErrLocalUnreadable):
		return ""
	case errors.Is(err, wireshare.ErrNoAuthority):
		return "the authority to be published"
	case errors.Is(err, filestore.ErrNoParent):
		return "the store's directory"
	case errors.Is(err, wirecert.ErrLockBusy):
		return "the lock"
	case noCredentials:
		return "AWS credentials"
	}
	switch failure.CauseOf(err) {
	case failure.Unreachable, failure.ProxyUnusable, failure.Intercepted, failure.Slow:
		return "the network"
	case failure.Busy, failure.Failing:
		return "the service to recover"
	case failure.Unauthenticated, failure.Unauthorised: // IAM takes a while to apply a new role or policy
		return "permission to read the store"
	default:
		return ""
	}
}

// waitError reports that --wait timed out or was interrupted, and keeps the last failure.
type waitError struct {
	missing     prerequisite
	last, ended error
}

func (e *waitError) Error() string {
	return "still waiting for " + string(e.missing)
}

func (e *waitError) Unwrap() error { return e.ended }

// retry repeats attempt while a prerequisite is missing, and calls progress whenever a different
// prerequisite is missing. No lock is held between attempts.
func retry(
	ctx context.Context, attempt func() (report, error), progress func(string),
) (report, error) {
	var waiting *waitError
	for delay := firstPause; ; delay = min(2*delay, longestPause) {
		r, err := attempt()
		missing := missingPrerequisite(err)
		switch {
		case err == nil, r.Changed:
			return r, err
		case ctx.Err() != nil && waiting != nil:
			// This attempt was cut short, so the attempt before it has the more useful error.
		case ctx.Err() != nil, missing == "":
			return r, err
		default:
			if waiting == nil || waiting.missing != missing {
				progress(fmt.Sprintf("Waiting for %s: %s", missing, errorText(err)))
			}
			waiting = &waitError{missing: missing, last: err}
		}
		if wait.Sleep(ctx, delay) != nil {
			waiting.ended = ctx.Err()
			return r, waiting
		}
	}
}
