package parameterstore

import (
	"context"
	"errors"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// Delete deletes the parameter if it is still at expected, and otherwise returns an error that
// wraps wireshare.ErrChanged. A missing parameter is a success. The deletion is immediate and
// irreversible. The service has no conditional deletion, so a publish between the check and the
// call is deleted too.
func (s *Store) Delete(
	ctx context.Context, expected wireshare.Version,
) (wireshare.Deleted, error) {
	if err := s.config.Validate(); err != nil {
		return wireshare.Deleted{}, err
	}
	found, err := s.get(ctx, 0)
	switch {
	case err != nil:
		return wireshare.Deleted{}, err
	case found == nil:
		return wireshare.Deleted{}, nil
	case found.version() != expected:
		return wireshare.Deleted{}, s.changed(found, expected)
	}
	var requests awscall.Requests
	err = s.remove(ctx, found, &requests)
	return wireshare.Deleted{Sent: requests.Record()}, requests.Wrap(err)
}

// remove deletes the parameter that was read. After a lost response it reads before it retries,
// because the deletion may have succeeded and another host may have published since.
func (s *Store) remove(ctx context.Context, read *parameter, requests *awscall.Requests) error {
	for attempt := 1; ; attempt++ {
		_, err := s.client.DeleteParameter(ctx, &ssm.DeleteParameterInput{Name: &s.name}, retryRefused)
		failed := requests.Add(s.site, "DeleteParameter", err)
		if failed == nil {
			return nil
		}
		readCtx, cancel := awscall.ReadBackContext(ctx)
		now, readErr := s.get(readCtx, 0)
		cancel()
		if readErr == nil && read.isGone(now) {
			requests.SetLastOutcome(failure.Written)
			return nil
		}
		if ctx.Err() != nil || failure.OutcomeOf(failed) == failure.Refused || attempt == maxAttempts {
			return failed
		}
		if err := s.sleep(ctx, awscall.Delays()[attempt]); err != nil {
			return errors.Join(failed, err)
		}
		switch now, err := s.get(ctx, 0); {
		case err != nil:
			return errors.Join(failed, err)
		case read.isGone(now):
			requests.SetLastOutcome(failure.Written)
			return nil
		case now.version() != read.version():
			return s.changed(now, read.version())
		}
	}
}

// isGone reports whether p has been deleted, even if the parameter was then recreated. A recreated
// parameter numbers its versions from 1 again.
func (p *parameter) isGone(now *parameter) bool {
	return now == nil || now.version() != p.version() && now.number <= p.number
}

func (s *Store) changed(now *parameter, expected wireshare.Version) error {
	return awscall.Changed(fmt.Sprintf("%s is at version %s, not %q, so the parameter was not deleted",
		s.site.Subject, now.version(), string(expected)))
}
