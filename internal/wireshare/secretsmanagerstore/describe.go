package secretsmanagerstore

import (
	"context"
	"fmt"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
)

// describe calls DescribeSecret and caches the result. A missing secret is a state, not an error.
func (s *Store) describe(ctx context.Context) (state, error) {
	output, err := s.describeVisible(ctx)
	if isNotFound(err) {
		s.described.Store(&state{})
		return state{}, nil
	}
	if err != nil {
		s.described.Store(nil)
		return state{}, err
	}
	if err := s.checkARN(output.ARN); err != nil {
		return state{}, err
	}
	found := state{
		exists: true, versions: output.VersionIdsToStages, arn: aws.ToString(output.ARN),
		kmsKeyID: aws.ToString(output.KmsKeyId), description: aws.ToString(output.Description),
		tags: map[string]string{}, replica: s.replicaError(output), replicas: replicasOf(output),
	}
	for _, tag := range output.Tags {
		found.tags[aws.ToString(tag.Key)] = aws.ToString(tag.Value)
	}
	for version, stages := range output.VersionIdsToStages {
		if slices.Contains(stages, currentStage) {
			found.current = version
		}
	}
	if output.DeletedDate != nil {
		found.scheduled = &ScheduledError{
			Subject: s.site.Subject, SecretID: s.config.SecretID,
			Region: s.config.Region, Date: *output.DeletedDate,
			ours: slices.Contains(output.VersionIdsToStages[found.current], s.config.deletionStage()),
		}
	}
	s.described.Store(&found)
	s.rotates.Store(aws.ToBool(output.RotationEnabled))
	return found, nil
}

// describeVisible calls DescribeSecret. The service is eventually consistent, so the call may not
// find a secret whose value was just read. That call is repeated briefly, and the secret then
// counts as missing only if its value is gone too.
func (s *Store) describeVisible(ctx context.Context) (*secretsmanager.DescribeSecretOutput, error) {
	for attempt := 0; ; attempt++ {
		output, err := s.client.DescribeSecret(ctx, &secretsmanager.DescribeSecretInput{
			SecretId: &s.config.SecretID,
		})
		if !isNotFound(err) || !s.valueFound.Load() {
			return output, s.site.Fail("DescribeSecret", err)
		}
		if attempt == visibleAttempts {
			break
		}
		if err := s.sleep(ctx, awscall.Delays()[attempt]); err != nil {
			return nil, s.site.Fail("DescribeSecret", err)
		}
	}
	if _, err := s.getValue(ctx); err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("DescribeSecret does not find %s, although GetSecretValue does. %s",
		s.site.Subject, awscall.LagAdvice)
}

// cachedState returns the result of the last describe, or calls describe. A stale result is safe,
// because each write detects a conflict itself.
func (s *Store) cachedState(ctx context.Context) (state, error) {
	if found := s.described.Load(); found != nil {
		return *found, nil
	}
	return s.describe(ctx)
}

// refusal returns why the secret cannot be published to or deleted, or nil.
func (found state) refusal() error {
	switch {
	case found.scheduled != nil:
		return found.scheduled
	case found.replica != nil:
		return found.replica
	}
	return nil
}

// CheckPublish reports, for a plan, why a document of size bytes could not be published: its size,
// the recovery window, a replica, an unknown ARN or a different KMS key. It writes nothing and
// calls DescribeSecret at most once, and only if no read has done so. It does not check for a
// binary value, because the read that starts every plan refuses such a value.
func (s *Store) CheckPublish(ctx context.Context, size int) error {
	if err := s.config.Validate(); err != nil {
		return err
	}
	if err := s.checkSize(size); err != nil {
		return err
	}
	found, err := s.cachedState(ctx)
	if err != nil {
		return err
	}
	if !found.exists && isARN(s.config.SecretID) {
		return &AbsentError{Subject: s.site.Subject}
	}
	if mismatch := s.keyMismatch(found); mismatch != nil && found.refusal() == nil &&
		mismatch.Comparison == awssettings.DifferentKey && !s.mayChangeKey {
		return mismatch
	}
	return found.refusal()
}

func (s *Store) checkSize(size int) error {
	return awscall.CheckSize(s.site.Subject, size, SizeLimit, "A normal authority needs about "+
		"3,000 bytes, even during a rotation. Check the certificates for extra content")
}

// checkARN refuses a partial ARN, which the service may later resolve to a different secret.
func (s *Store) checkARN(found *string) error {
	if !isARN(s.config.SecretID) || aws.ToString(found) == s.config.SecretID {
		return nil
	}
	return awscall.InvalidSetting("secret_id", fmt.Sprintf(
		"a partial ARN: AWS resolved it to %s", aws.ToString(found)),
		"Give that full ARN, or the plain name")
}
