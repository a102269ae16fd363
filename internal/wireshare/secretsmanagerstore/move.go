package secretsmanagerstore

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// maxMoves limits the attempts to move AWSCURRENT. A move is retried only after a lost response,
// and only if a read shows that the move had no effect.
const maxMoves = 4

// move moves AWSCURRENT from the replaced version to the new version. If there is no version to
// replace, the service refuses the move when any version has that stage.
func (p *publication) move(ctx context.Context) error {
	outcome := failure.NotSent // combined over all attempts
	for attempt := 1; ; attempt++ {
		failed := p.moveOnce(ctx)
		if failed == nil {
			return nil
		}
		outcome = outcome.Combine(failure.OutcomeOf(failed))
		again, err := p.readBackMove(ctx, failed, outcome)
		if !again || attempt == maxMoves {
			return err
		}
		if stopped := p.sleep(ctx, awscall.Delays()[attempt-1]); stopped != nil {
			return errors.Join(err, stopped)
		}
	}
}

func (p *publication) moveOnce(ctx context.Context) error {
	stage := currentStage
	input := &secretsmanager.UpdateSecretVersionStageInput{
		SecretId: &p.config.SecretID, VersionStage: &stage, MoveToVersionId: &p.version,
	}
	if p.from != "" {
		input.RemoveFromVersionId = &p.from
	}
	var err error
	awscall.WhileLagging(ctx, p.sleep, func() bool {
		_, err = p.client.UpdateSecretVersionStage(ctx, input, func(o *secretsmanager.Options) {
			o.Retryer = awscall.RefusedOnly(o.Retryer)
		})
		return awscall.Code(err) == codeNotFound // Retry: a new version may not be visible yet.
	})
	return p.requests.Add(p.site, "UpdateSecretVersionStage", err)
}

// readBackMove finds out where AWSCURRENT is after a failed move. The error alone does not tell,
// because a retry is refused if the first attempt succeeded. outcome combines all attempts. again
// means that no attempt took effect and the move may be retried.
func (p *publication) readBackMove(
	ctx context.Context, failed error, outcome failure.Outcome,
) (again bool, _ error) {
	notMoved := failed
	if !outcome.MayHaveWritten() {
		notMoved = notPublished(failed)
	}
	// If the service refused because AWSCURRENT has moved, DescribeSecret may still be stale, so
	// repeat the read.
	for _, delay := range append(awscall.Delays()[:visibleAttempts], -1) {
		found, err := p.readBack(ctx, failed)
		switch {
		case err != nil && !errors.Is(err, wireshare.ErrChanged) && !outcome.MayHaveWritten():
			return false, notPublished(err)
		case errors.Is(err, wireshare.ErrChanged) && outcome.MayHaveWritten():
			return false, p.mayBeReplaced(outcome, err.Error())
		case err != nil:
			return false, err
		case found.current == p.version:
			return false, nil
		case outcome.MayHaveWritten() && slices.Contains(found.versions[p.version], previousStage):
			return false, p.mayBeReplaced(outcome, "the new version became AWSCURRENT, but the stage was "+
				"moved back")
		case failure.OutcomeOf(failed).MayHaveWritten():
			return ctx.Err() == nil, notMoved
		case awscall.Code(failed) != codeInvalidParameter || delay < 0:
			return false, notMoved
		}
		if err := p.sleep(ctx, delay); err != nil {
			return false, errors.Join(notMoved, err)
		}
	}
	return false, notMoved
}

// mayBeReplaced returns the error for a document that may have been published and then replaced.
// Publishing again would override that replacement.
func (p *publication) mayBeReplaced(outcome failure.Outcome, why string) error {
	p.requests.SetLastOutcome(outcome)
	return fmt.Errorf("%w: %s", wireshare.ErrPublishUnknown, why)
}
