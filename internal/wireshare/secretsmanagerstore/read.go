package secretsmanagerstore

import (
	"context"
	"fmt"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// visibleAttempts is how often a read asks again for a value that DescribeSecret says is there.
const visibleAttempts = 3

// ReadAuthority returns the document at AWSCURRENT and its version id, in one call. Only when the
// service answers that it has no such value a DescribeSecret follows, because that answer means
// four things: no secret, a secret without a value, one with a pending value only, and, at times,
// a value too new to be seen. An error is never wireshare.ErrNoAuthority unless the first three, and
// no secret under a full ARN is an *AbsentError: an ARN without its suffix is not found either.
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
			return nil, "", err
		}
		found, describeErr := s.describe(ctx)
		switch {
		case describeErr != nil:
			// The cure is for the second one: the first one is what an empty secret answers.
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
			return nil, "", err
		}
		if err := s.sleep(ctx, awscall.Delays()[attempt-1]); err != nil {
			return nil, "", err
		}
	}
}

// value is one GetSecretValue.
func (s *Store) value(ctx context.Context) (body []byte, version string, err error) {
	stage := currentStage
	output, err := s.client.GetSecretValue(ctx, &secretsmanager.GetSecretValueInput{
		SecretId: &s.config.SecretID, VersionStage: &stage,
	})
	if err != nil {
		return nil, "", s.site.Fail("GetSecretValue", err)
	}
	if err := s.checkARN(output.ARN); err != nil {
		return nil, "", err
	}
	s.owner.Store(AccountOf(aws.ToString(output.ARN)))
	switch {
	case output.SecretString == nil:
		return nil, "", &BinaryError{Subject: s.site.Subject}
	case aws.ToString(output.VersionId) == "":
		return nil, "", fmt.Errorf("GetSecretValue on %s: the response has no version id",
			s.site.Subject)
	}
	s.lastRead.Store(&SecretVersion{ARN: aws.ToString(output.ARN), ID: *output.VersionId})
	return []byte(*output.SecretString), *output.VersionId, nil
}

// HowToRestore implements the part of wireshare that asks for it. Deleting the secret would lead
// nowhere: its name stays taken for the whole recovery window.
func (s *Store) HowToRestore() string {
	return "make a valid version AWSCURRENT with update-secret-version-stage. If no version is " +
		"valid, configure a new secret and publish from a host that has the authority. " +
		"To list the versions, run:" + paste.Block(awscall.Command(s.config.Region, "secretsmanager",
		"list-secret-version-ids", "--include-deprecated", "--secret-id", s.config.SecretID))
}
