package awssim_test

import (
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/kms"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
)

func TestRecordings_AgreeWithTheSimulator(t *testing.T) {
	wantRecordedAnswers(t, simulated(awssim.New(awssim.Options{DisabledKeys: []string{"off"}})), "off")
}

func TestRecordings_AgreeWithTheProxyBeforeMoto(t *testing.T) {
	s := real(t)
	options := s.secrets.Options()
	keys := kms.New(kms.Options{Region: region, BaseEndpoint: options.BaseEndpoint, Credentials: options.Credentials})
	key, err := keys.CreateKey(t.Context(), &kms.CreateKeyInput{})
	if err == nil {
		_, err = keys.DisableKey(t.Context(), &kms.DisableKeyInput{KeyId: key.KeyMetadata.KeyId})
	}
	if err != nil {
		t.Fatal(err)
	}
	wantRecordedAnswers(t, s, *key.KeyMetadata.Arn)
}

func wantRecordedAnswers(t *testing.T, s *service, disabledKey string) {
	ctx, name := t.Context(), "recorded"
	describe := &secretsmanager.DescribeSecretInput{SecretId: &name}
	_, err := s.secrets.DescribeSecret(ctx, describe)
	if response, ok := errors.AsType[*smithyhttp.ResponseError](err); !ok || response.HTTPStatusCode() != http.StatusBadRequest {
		t.Errorf("a missing secret: %v", err)
	}

	_, err = s.secrets.CreateSecret(ctx, &secretsmanager.CreateSecretInput{Name: &name, KmsKeyId: &disabledKey})
	if err == nil || !strings.Contains(err.Error(), "InvalidParameterException") || strings.Contains(err.Error(), "arn:") {
		t.Errorf("a disabled key: %v", err)
	}

	for _, c := range []call{created, pending, stage("BILLET_PENDING", token(2), ""), {Operation: "DeleteSecret", Days: 7}} {
		c.Name = name
		s.run(c)
	}
	again, err := s.secrets.DeleteSecret(ctx, &secretsmanager.DeleteSecretInput{SecretId: &name})
	if err != nil || time.Until(*again.DeletionDate) < 29*24*time.Hour {
		t.Errorf("a second deletion did not restart the window: %v", err)
	}
	found, err := s.secrets.DescribeSecret(ctx, describe)
	if err != nil {
		t.Fatal(err)
	}
	if time.Since(*found.DeletedDate).Abs() > time.Hour || len(found.VersionIdsToStages) != 1 {
		t.Errorf("deleted at %s, with the versions %v", found.DeletedDate, found.VersionIdsToStages)
	}

	_, plainErr := s.parameters.PutParameter(ctx, &ssm.PutParameterInput{Name: &name, Value: &name, Type: "String"})
	_, secureErr := s.parameters.PutParameter(ctx,
		&ssm.PutParameterInput{Name: &name, Value: &name, Type: "SecureString", Overwrite: new(true)})
	parameter, err := s.parameters.GetParameter(ctx, &ssm.GetParameterInput{Name: &name})
	if err := errors.Join(plainErr, secureErr, err); err != nil || parameter.Parameter.Type != "SecureString" {
		t.Errorf("an overwrite did not change the type: %v", err)
	}
}
