package secretsmanagerstore

import (
	"context"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// visibleAttempts limits the repeats of a read that misses what another call has shown.
const visibleAttempts = 3

// ReadAuthority returns the document at AWSCURRENT and its version ID, normally in one call. If the
// value is not found, DescribeSecret tells four cases apart: no secret, a secret without a value, a
// secret with only a pending value, and a value that is not visible yet. Only the first three give
// wireshare.ErrNoAuthority. A missing secret that is given by ARN is an *AbsentError instead,
// because the ARN may merely lack its suffix.
func (s *Store) ReadAuthority(ctx context.Context) ([]byte, wireshare.Version, error) {
	if err := s.config.Validate(); err != nil {
		return nil, "", err
	}
	for attempt := 1; ; attempt++ {
		body, version, err := s.value(ctx)
		if err == nil {
			return body, wireshare.Version(version), nil
		}
		if !explainable(err) {
			return nil, wireshare.Version(version), err
		}
		found, describeErr := s.describe(ctx)
		switch {
		case describeErr != nil:
			// Wrap only describeErr, so that describeErr determines the remedy. The error from
			// GetSecretValue is inconclusive, because an empty secret causes the same error.
			return nil, "", fmt.Errorf("%s; could not determine the secret's status: %w",
				err.Error(), describeErr)
		case found.scheduled != nil:
			return nil, "", found.scheduled
		case !isNotFound(err):
			return nil, "", err
		case !found.exists && isARN(s.config.SecretID):
			return nil, "", &AbsentError{Subject: s.site.Subject}
		case found.current == "":
			return nil, "", wireshare.ErrNoAuthority
		case attempt == visibleAttempts:
			return nil, "", fmt.Errorf("DescribeSecret lists a value that cannot be read yet: %w", err)
		}
		if err := s.sleep(ctx, awscall.Delays()[attempt-1]); err != nil {
			return nil, "", err
		}
	}
}

// getValue calls GetSecretValue for AWSCURRENT.
func (s *Store) getValue(ctx context.Context) (*secretsmanager.GetSecretValueOutput, error) {
	stage := currentStage
	output, err := s.client.GetSecretValue(ctx, &secretsmanager.GetSecretValueInput{
		SecretId: &s.config.SecretID, VersionStage: &stage,
	})
	s.valueFound.Store(err == nil)
	return output, s.site.Fail("GetSecretValue", err)
}

// value returns the text at AWSCURRENT, and records its version as the last read.
func (s *Store) value(ctx context.Context) (body []byte, version string, err error) {
	output, err := s.getValue(ctx)
	if err != nil {
		return nil, "", err
	}
	if err := s.checkARN(output.ARN); err != nil {
		return nil, "", err
	}
	s.owner.Store(AccountOf(aws.ToString(output.ARN)))
	switch {
	case output.SecretString == nil:
		return nil, aws.ToString(output.VersionId), &BinaryError{Subject: s.site.Subject}
	case aws.ToString(output.VersionId) == "":
		return nil, "", fmt.Errorf("GetSecretValue on %s: the response has no version id",
			s.site.Subject)
	}
	s.lastRead.Store(&SecretVersion{ARN: aws.ToString(output.ARN), ID: *output.VersionId})
	return []byte(*output.SecretString), *output.VersionId, nil
}
