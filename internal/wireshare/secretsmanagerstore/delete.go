package secretsmanagerstore

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

const (
	day = 24 * time.Hour
	// recoveryDays is the longest recovery window that the service offers.
	recoveryDays = 30
)

// Delete schedules the deletion of the secret, if AWSCURRENT is still at expected, and otherwise
// returns an error that wraps wireshare.ErrChanged. The recovery window is never skipped. A secret
// that is gone is a success; one that was scheduled before is a *ScheduledError. The service has no
// conditional deletion: a publish between the check and the call is deleted too. That is an error
// which wraps wireshare.ErrOverwritten and says how to restore it.
func (s *Store) Delete(
	ctx context.Context, expected wireshare.Version,
) (wireshare.Deleted, error) {
	if err := s.config.Validate(); err != nil {
		return wireshare.Deleted{}, err
	}
	found, err := s.deletable(ctx, string(expected))
	if err != nil || !found.exists {
		return wireshare.Deleted{}, err
	}
	var requests awscall.Requests
	// A destroy that was cut off has marked it already.
	if !slices.Contains(found.versions[found.current], s.config.withdrawnStage()) {
		if err := s.markWithdrawn(ctx, found, &requests); err != nil {
			return wireshare.Deleted{}, requests.Wrap(err)
		}
	}
	// The service deletes whatever is there: the look comes right before that.
	if found, err = s.deletable(ctx, string(expected)); err != nil || !found.exists {
		s.unlabel(ctx, s.config.withdrawnStage(), string(expected))
		return wireshare.Deleted{Sent: requests.Record()}, requests.Wrap(err)
	}
	due, err := s.schedule(ctx, string(expected), &requests)
	switch {
	case err == nil:
		err = s.overtaken(ctx, string(expected))
	case !failure.OutcomeOf(err).MayHaveWritten(): // a deletion that shows later is somebody else's
		s.unlabel(ctx, s.config.withdrawnStage(), string(expected))
	}
	return wireshare.Deleted{Due: due, Sent: requests.Record()}, requests.Wrap(err)
}

// deletable is the state of the secret if it is gone, or if expected is its current version.
func (s *Store) deletable(ctx context.Context, expected string) (state, error) {
	found, err := s.describe(ctx)
	switch {
	case err != nil, !found.exists:
		return found, err
	case found.refusal() != nil:
		return found, found.refusal()
	case len(found.replicaRegions) > 0:
		return found, s.replicated(found)
	case found.current == "" || found.current != expected:
		return found, fmt.Errorf("%w: the current version of %s is %q, not %q, so the secret was not "+
			"deleted",
			wireshare.ErrChanged, s.site.Subject, found.current, expected)
	}
	return found, nil
}

// overtaken is an error if another version than expected is on its way out: somebody has published
// it between the last look and the deletion. A look that fails is no reason to call that one failed.
func (s *Store) overtaken(ctx context.Context, expected string) error {
	found, _ := s.describe(ctx)
	if found.scheduled == nil || found.current == expected {
		return nil
	}
	return fmt.Errorf("%w: version %s was written to %s during deletion and will be deleted too. "+
		"To restore the secret, "+
		"run:%s", wireshare.ErrOverwritten, found.current, s.site.Subject, found.scheduled.restore())
}

// markWithdrawn puts a stage of this package's own on the current version. It shows also while the
// secret is in its recovery window, so that a destroy which was killed in the middle can be ended by
// the next one.
func (s *Store) markWithdrawn(ctx context.Context, found state, requests *awscall.Requests) error {
	stage := s.config.withdrawnStage()
	input := &secretsmanager.UpdateSecretVersionStageInput{
		SecretId: &s.config.SecretID, VersionStage: &stage, MoveToVersionId: &found.current,
	}
	for version, stages := range found.versions {
		if slices.Contains(stages, stage) {
			input.RemoveFromVersionId = &version // of a deletion that somebody took back
		}
	}
	_, err := s.client.UpdateSecretVersionStage(ctx, input)
	return requests.Add(s.site, "UpdateSecretVersionStage", err)
}

// schedule makes the one call, and looks at what became of it where the answer does not say. It
// returns when the secret goes; zero if it is gone.
func (s *Store) schedule(
	ctx context.Context, current string, requests *awscall.Requests,
) (time.Time, error) {
	days := int64(recoveryDays)
	expected := time.Now().Add(recoveryDays * day)
	output, err := s.client.DeleteSecret(ctx, &secretsmanager.DeleteSecretInput{
		SecretId: &s.config.SecretID, RecoveryWindowInDays: &days,
	})
	failed := requests.Add(s.site, "DeleteSecret", err)
	if failed == nil {
		if due := aws.ToTime(output.DeletionDate); !due.IsZero() {
			return due, nil
		}
		return expected, nil
	}
	settling, cancel := awscall.Settling(ctx)
	defer cancel()
	// A repeated call whose first answer was lost is refused although it was carried out. The secret
	// was not scheduled just before, so a date now is of this call, unless something else changed.
	found, err := s.describe(settling)
	switch {
	case err == nil && !found.exists:
		requests.Settle(failure.Written)
		return time.Time{}, nil
	case err == nil && found.scheduled != nil && found.current == current:
		requests.Settle(failure.Written)
		return expected, nil
	}
	return time.Time{}, failed
}
