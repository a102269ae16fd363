package parameterstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// SwapAuthority publishes body if the parameter is still at read; the zero Version requires a
// missing parameter. Otherwise the error wraps wireshare.ErrChanged if nothing was written, and is
// an *OverwrittenError if something was. A first publish takes two calls. An overwrite takes four,
// and one more to look up the KMS key if none is configured.
//
// nil means that a read returned body. An error that wraps wireshare.ErrNotConfirmed means that the
// service accepted body but does not return it yet.
func (s *Store) SwapAuthority(ctx context.Context, body []byte, read wireshare.Version) error {
	if err := s.CheckPublish(ctx, len(body)); err != nil {
		return err
	}
	if err := awscall.CheckText(s.site.Subject, body); err != nil {
		return err
	}
	p := &publication{Store: s, body: string(body), keyID: s.config.KMSKeyID}
	var err error
	if read == "" {
		err = p.publishFirst(ctx)
	} else {
		err = p.overwrite(ctx, read)
	}
	if p.requests.Record().MayHaveWritten() {
		s.published.Store(p)
	}
	return p.requests.Wrap(err)
}

// publication holds the state of one SwapAuthority call.
type publication struct {
	*Store
	body     string
	keyID    string // empty for the default key
	requests awscall.Requests
	// keyLookupDenied means that the write names no key, because the role may not look up the key.
	keyLookupDenied bool
}

// put calls PutParameter and returns the new version number.
func (p *publication) put(ctx context.Context, overwrite bool, retry func(*ssm.Options)) (int64, error) {
	input := &ssm.PutParameterInput{
		Name: &p.name, Value: &p.body, Overwrite: &overwrite,
		Type: types.ParameterTypeSecureString, Tier: types.ParameterTierIntelligentTiering,
	}
	if p.keyID != "" {
		input.KeyId = &p.keyID
	}
	if !overwrite { // the service refuses tags in an overwrite
		input.Tags = tagList(p.config.AllTags())
	}
	output, err := p.client.PutParameter(ctx, input, retry)
	if failed := p.requests.Add(p.site, "PutParameter", err); failed != nil {
		return 0, failed
	}
	return output.Version, nil
}

// publishFirst creates the parameter, which the service refuses if the parameter exists. A retry
// after a lost response is refused even if the first request succeeded, so the stored value decides
// the result.
func (p *publication) publishFirst(ctx context.Context) error {
	number, failed := p.put(ctx, false, retryUpdates)
	if failed == nil {
		p.created.Store(true)
		return p.confirm(ctx, number)
	}
	readCtx, cancel := awscall.ReadBackContext(ctx)
	defer cancel()
	var found *parameter
	var err error
	awscall.WhileLagging(readCtx, p.sleep, func() bool {
		found, err = p.get(readCtx, 0)
		return err == nil && found == nil && awscall.Code(failed) == codeExists
	})
	var plain *TypeError
	switch {
	case errors.As(err, &plain):
		return fmt.Errorf("%w: %w", wireshare.ErrChanged, plain)
	case err != nil:
		return awscall.Undetermined(failed, err)
	case found == nil:
		return p.withTagAdvice(failed)
	case found.body == p.body:
		return nil
	}
	return p.checkHistory(readCtx, 0, found, failed, awscall.Changed(fmt.Sprintf(
		"%s was created since it was read, and is at version %d", p.site.Subject, found.number)))
}

// withTagAdvice adds to a failed creation what tags may have to do with a denial.
func (p *publication) withTagAdvice(failed error) error {
	const ifRequired = "%w. If a policy requires tags at creation, "
	switch tagged := len(p.config.Tags) > 0; {
	case !awscall.IsStoreDenied(failed), tagged && awscall.IsExplicitDeny(failed.Error()):
		return failed
	case tagged:
		return fmt.Errorf("%w. Creating a parameter with tags also needs ssm:AddTagsToResource", failed)
	case len(p.config.DefaultTags) > 0:
		return fmt.Errorf(ifRequired+"set tags: default_tags are sent only together with tags", failed)
	}
	return fmt.Errorf(ifRequired+"set tags in Terraform. A host command sets no tags", failed)
}

// maxAttempts limits the attempts of an overwrite or a deletion. A write is retried only after a
// lost response, and only if a read shows that the write had no effect.
const maxAttempts = 4

// overwrite compares the current version with read, writes, and checks the new version number.
func (p *publication) overwrite(ctx context.Context, read wireshare.Version) error {
	// Look up the KMS key first, so that the lookup adds no time between the version comparison and
	// the write. Report a failed lookup only after the comparison, because a deleted parameter has no
	// key and must be reported as a change.
	var (
		before      *parameter
		keyErr, err error
	)
	awscall.WhileLagging(ctx, p.sleep, func() bool {
		keyErr = p.keepKey(ctx)
		before, err = p.get(ctx, 0)
		return err == nil && before.version() == read && errors.Is(keyErr, errNotListed)
	})
	if err != nil {
		return err
	}
	if before.version() != read {
		return p.lostRace(read, before)
	}
	if keyErr != nil {
		return keyErr
	}
	var lost *awscall.Error
	for attempt := 1; ; attempt++ {
		number, failed := p.put(ctx, true, retryRefused)
		if failed == nil {
			return p.checkWrite(ctx, before, number)
		}
		done, err := p.readBack(ctx, before, failed)
		if done || err != nil {
			return withLostResponse(err, lost)
		}
		if errors.As(failed, &lost) && attempt == maxAttempts {
			lost.Attempts = attempt
			return failed
		}
		if err := p.sleep(ctx, awscall.Delays()[attempt]); err != nil {
			return errors.Join(failed, err)
		}
	}
}

// withLostResponse adds to err the reason why the previous attempt got no response. The reason is
// added as text and is not wrapped, so that err alone determines the remedy.
func withLostResponse(err error, lost *awscall.Error) error {
	if err == nil || lost == nil {
		return err
	}
	return fmt.Errorf("%w (the previous attempt got no response: %s)", err, lost.Message)
}

// readBack reads the parameter after a failed overwrite. done means that the parameter holds body.
// If done is false and err is nil, the write had no effect and may be retried.
func (p *publication) readBack(
	ctx context.Context, before *parameter, failed error,
) (done bool, err error) {
	interrupted := ctx.Err() != nil
	ctx, cancel := awscall.ReadBackContext(ctx)
	defer cancel()
	found, err := p.get(ctx, 0)
	switch {
	case err != nil:
		return false, awscall.Undetermined(failed, err)
	case found != nil && found.body == p.body && found.version() != before.version():
		return true, p.checkIntervening(ctx, before, found.number)
	case found.version() != before.version():
		return false, p.checkHistory(ctx, before.number, found, failed,
			p.lostRace(before.version(), found))
	case interrupted || failure.OutcomeOf(failed) == failure.Refused:
		return false, failed
	}
	return false, nil
}

// checkWrite checks that no other writer came before the new version, and then confirms that
// version.
func (p *publication) checkWrite(ctx context.Context, before *parameter, number int64) error {
	if err := p.checkIntervening(ctx, before, number); err != nil {
		return err
	}
	return p.confirm(ctx, number)
}

// checkIntervening fails if another writer stored a version between the version that was read
// (before) and the version that this publish wrote (number).
func (p *publication) checkIntervening(ctx context.Context, before *parameter, number int64) error {
	if number <= before.number {
		// The parameter was deleted and recreated, which restarts its version numbers.
		return p.overwritten(number, number-1)
	}
	for other := number - 1; other > before.number; other-- {
		found, err := p.get(ctx, other)
		// A version with the same content comes from this publish, which was retried after a lost
		// response and a stale read.
		if err == nil && found != nil && found.body == p.body {
			continue
		}
		return p.overwritten(number, other) // the gap proves the race, even if the version is unreadable
	}
	// A recreated parameter restarts its numbers, so before.number may now be another writer's
	// version.
	switch found, err := p.get(ctx, before.number); {
	case err != nil:
		return awscall.Unconfirmed(p.versionName(number), err)
	case found != nil && found.body != before.body: // a missing version may be a stale read
		return p.overwritten(number, before.number)
	}
	return nil
}

// checkHistory handles another writer's version that was found after a failed write. If an earlier
// version holds body, this publish succeeded and was overwritten. Otherwise nothing was written,
// and checkHistory returns unwritten.
func (p *publication) checkHistory(
	ctx context.Context, before int64, found *parameter, failed, unwritten error,
) error {
	if found == nil {
		return unwritten
	}
	if found.number <= before {
		before = 0 // the parameter was deleted and recreated
	}
	for number := found.number - 1; number > before; number-- {
		earlier, err := p.get(ctx, number)
		switch {
		case err != nil:
			return awscall.Undetermined(failed, err)
		case earlier != nil && earlier.body == p.body:
			return p.overwritten(number, found.number)
		}
	}
	if awscall.Code(failed) == codeExists {
		// Another writer created the parameter, so this publish's earlier attempt, which got no
		// response, cannot have created it.
		p.requests.SetLastOutcome(failure.Refused)
	}
	return unwritten
}

func (p *publication) overwritten(ours, theirs int64) error {
	p.requests.SetLastOutcome(failure.Written)
	return &OverwrittenError{
		Parameter: p.name, Region: p.config.Region, Ours: ours, Theirs: theirs,
	}
}

// lostRace returns the error for a parameter that another writer changed before anything was
// written.
func (p *publication) lostRace(read wireshare.Version, now *parameter) error {
	if now == nil {
		return awscall.Changed(fmt.Sprintf("%s was deleted after version %s was read", p.site.Subject, read))
	}
	return awscall.Changed(fmt.Sprintf("%s was at version %s, now it is at %s", p.site.Subject, read, now.version()))
}

// confirm reads until the service returns the version with that number. A lower number or a missing
// parameter is a stale read, not drift.
func (p *publication) confirm(ctx context.Context, number int64) error {
	written := p.versionName(number)
	return awscall.Confirm(ctx, p.sleep, written, func() (lag, _ error) {
		switch found, err := p.get(ctx, 0); {
		case err != nil:
			return nil, awscall.Unconfirmed(written, err)
		case found == nil:
			return errors.New("reads do not return the parameter yet"), nil
		case found.number < number:
			return fmt.Errorf("reads still return version %d", found.number), nil
		case found.body == p.body:
			return nil, nil
		case found.number > number:
			return nil, p.overwritten(number, found.number)
		}
		return nil, awscall.Unconfirmed(written, errors.New("the version holds another document"))
	})
}

func (p *publication) versionName(number int64) string {
	return fmt.Sprintf("version %d of %s", number, p.site.Subject)
}
