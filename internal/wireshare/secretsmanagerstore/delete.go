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

// Delete schedules the deletion of the secret if AWSCURRENT is still at expected, and otherwise
// returns an error that wraps wireshare.ErrChanged. The recovery window is never skipped. A missing
// secret is a success, and an already scheduled secret is a *ScheduledError. The service has no
// conditional deletion, so a publish between the check and the call is deleted too. The error then
// wraps wireshare.ErrOverwritten and says how to restore the secret.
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
	// An interrupted destroy may have marked the version already.
	if !slices.Contains(found.versions[found.current], s.config.deletionStage()) {
		if err := s.markForDeletion(ctx, found, &requests); err != nil {
			return wireshare.Deleted{}, requests.Wrap(err)
		}
	}
	// The deletion is unconditional, so check again immediately before it.
	if found, err = s.deletable(ctx, string(expected)); err != nil || !found.exists {
		s.unlabel(ctx, s.config.deletionStage(), string(expected))
		return wireshare.Deleted{Sent: requests.Record()}, requests.Wrap(err)
	}
	due, err := s.schedule(ctx, string(expected), &requests)
	switch {
	case err == nil:
		err = s.checkDeletedVersion(ctx, string(expected))
	case !failure.OutcomeOf(err).MayHaveWritten(): // a later deletion must not pass for this call's
		s.unlabel(ctx, s.config.deletionStage(), string(expected))
	}
	return wireshare.Deleted{Due: due, Sent: requests.Record()}, requests.Wrap(err)
}

// deletable describes the secret, and fails unless the secret is missing or can be deleted at the
// expected version.
func (s *Store) deletable(ctx context.Context, expected string) (state, error) {
	found, err := s.describe(ctx)
	switch {
	case err != nil, !found.exists:
		return found, err
	case found.refusal() != nil:
		return found, found.refusal()
	case found.replicas.exist():
		return found, s.replicated(found)
	case found.current == "" || found.current != expected:
		return found, awscall.Changed(fmt.Sprintf("the current version of %s is %q, not %q, so the "+
			"secret was not deleted", s.site.Subject, found.current, expected))
	}
	return found, nil
}

// checkDeletedVersion fails if another writer published between the last read and the deletion. A
// failed read does not make the deletion a failure.
func (s *Store) checkDeletedVersion(ctx context.Context, expected string) error {
	found, _ := s.describe(ctx)
	if found.scheduled == nil || found.current == expected {
		return nil
	}
	return fmt.Errorf("%w: version %s was written to %s during deletion and will be deleted too. "+
		"To restore the secret, "+
		"run:%s", wireshare.ErrOverwritten, found.current, s.site.Subject, found.scheduled.restore())
}

// markForDeletion puts the deletion stage on the current version. The stage stays visible during
// the recovery window, so the next destroy can recognize the deletion of an interrupted destroy.
func (s *Store) markForDeletion(ctx context.Context, found state, requests *awscall.Requests) error {
	stage := s.config.deletionStage()
	input := &secretsmanager.UpdateSecretVersionStageInput{
		SecretId: &s.config.SecretID, VersionStage: &stage, MoveToVersionId: &found.current,
	}
	for version, stages := range found.versions {
		if slices.Contains(stages, stage) {
			input.RemoveFromVersionId = &version // left by a deletion that was cancelled
		}
	}
	_, err := s.client.UpdateSecretVersionStage(ctx, input)
	return requests.Add(s.site, "UpdateSecretVersionStage", err)
}

// schedule calls DeleteSecret, and reads back after a failure. It returns the deletion date, or
// zero if the secret is already gone.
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
	readCtx, cancel := awscall.ReadBackContext(ctx)
	defer cancel()
	// A request may have succeeded although its response was lost. The secret
	// was not scheduled for deletion just before this call. If it is scheduled now, with the same
	// current version, this call must have scheduled it.
	found, err := s.describe(readCtx)
	switch {
	case err == nil && !found.exists:
		requests.SetLastOutcome(failure.Written)
		return time.Time{}, nil
	case err == nil && found.scheduled != nil && found.current == current:
		requests.SetLastOutcome(failure.Written)
		return expected, nil
	}
	return time.Time{}, failed
}
