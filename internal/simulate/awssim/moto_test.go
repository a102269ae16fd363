package awssim_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	ssmtypes "github.com/aws/aws-sdk-go-v2/service/ssm/types"
	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/seeded"
)

func TestMain(m *testing.M) {
	seeded.Rapid()
	os.Exit(moto.Main(m))
}

const region = "eu-west-1"

// service holds the clients for either moto or the simulator.
type service struct {
	secrets    *secretsmanager.Client
	parameters *ssm.Client
}

func serviceOf(transport http.RoundTripper, endpoint string) *service {
	keys := credentials.NewStaticCredentialsProvider("AKIDEXAMPLE", "secret", "")
	client := &http.Client{Transport: transport}
	retries := func(o *retry.StandardOptions) { o.RateLimiter = ratelimit.None }
	return &service{
		secrets: secretsmanager.New(secretsmanager.Options{
			Region: region, BaseEndpoint: &endpoint, Credentials: keys, HTTPClient: client,
			Retryer: retry.NewStandard(retries),
		}),
		parameters: ssm.New(ssm.Options{
			Region: region, BaseEndpoint: &endpoint, Credentials: keys, HTTPClient: client,
			Retryer: retry.NewStandard(retries),
		}),
	}
}

func simulated(a *awssim.Account) *service {
	return serviceOf(network.Direct(a), "http://sim")
}

func real(t *testing.T) *service {
	t.Helper()
	return serviceOf(&http.Transport{DisableKeepAlives: true}, moto.Shared(t).Proxy(t).URL)
}

// call is one operation that can be sent to both moto and the simulator.
type call struct {
	Operation, Name, Value, Token, Stage, From, To string
	Overwrite                                      bool
	Days                                           int64
	Number                                         int
}

func code(err error) string {
	var apiError smithy.APIError
	if errors.As(err, &apiError) {
		return apiError.ErrorCode()
	}
	return "no answer: " + err.Error()
}

func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// run sends the call and returns the error code, or the relevant response fields as text.
func (s *service) run(c call) string {
	if strings.HasSuffix(c.Operation, "Parameter") || c.Operation == "GetParameterHistory" {
		return s.runParameter(c)
	}
	ctx := context.Background()
	switch c.Operation {
	case "GetSecretValue":
		out, err := s.secrets.GetSecretValue(ctx, &secretsmanager.GetSecretValueInput{
			SecretId: &c.Name, VersionStage: optional(c.Stage), VersionId: optional(c.Token),
		})
		if err != nil {
			return code(err)
		}
		slices.Sort(out.VersionStages)
		return fmt.Sprint(aws.ToString(out.Name), aws.ToString(out.SecretString),
			string(out.SecretBinary), aws.ToString(out.VersionId), out.VersionStages)
	case "DescribeSecret":
		out, err := s.secrets.DescribeSecret(ctx, &secretsmanager.DescribeSecretInput{SecretId: &c.Name})
		if err != nil {
			return code(err)
		}
		return describe(out)
	case "CreateSecret":
		out, err := s.secrets.CreateSecret(ctx, &secretsmanager.CreateSecretInput{
			Name: &c.Name, SecretString: optional(c.Value), ClientRequestToken: optional(c.Token),
		})
		if err != nil {
			return code(err)
		}
		return aws.ToString(out.Name) + " " + aws.ToString(out.VersionId)
	}
	return s.write(c)
}

func (s *service) write(c call) string {
	ctx := context.Background()
	switch c.Operation {
	case "PutSecretValue":
		in := &secretsmanager.PutSecretValueInput{
			SecretId: &c.Name, SecretString: &c.Value, ClientRequestToken: &c.Token,
		}
		if c.Stage != "" {
			in.VersionStages = []string{c.Stage}
		}
		out, err := s.secrets.PutSecretValue(ctx, in)
		if err != nil {
			return code(err)
		}
		slices.Sort(out.VersionStages)
		return fmt.Sprint(aws.ToString(out.VersionId), out.VersionStages)
	case "UpdateSecretVersionStage":
		_, err := s.secrets.UpdateSecretVersionStage(ctx, &secretsmanager.UpdateSecretVersionStageInput{
			SecretId: &c.Name, VersionStage: &c.Stage, RemoveFromVersionId: optional(c.From),
			MoveToVersionId: optional(c.To),
		})
		return outcome(err)
	case "DeleteSecret":
		_, err := s.secrets.DeleteSecret(ctx, &secretsmanager.DeleteSecretInput{
			SecretId: &c.Name, RecoveryWindowInDays: &c.Days,
		})
		return outcome(err)
	case "RestoreSecret":
		_, err := s.secrets.RestoreSecret(ctx, &secretsmanager.RestoreSecretInput{SecretId: &c.Name})
		return outcome(err)
	}
	panic(c.Operation)
}

func outcome(err error) string {
	if err != nil {
		return code(err)
	}
	return "done"
}

// describe names each version that has a stage.
func describe(out *secretsmanager.DescribeSecretOutput) string {
	var versions []string
	for id, stages := range out.VersionIdsToStages {
		if len(stages) > 0 {
			slices.Sort(stages)
			versions = append(versions, fmt.Sprint(id, stages))
		}
	}
	slices.Sort(versions)
	return fmt.Sprint(aws.ToString(out.Name), versions, out.DeletedDate != nil)
}

func (s *service) runParameter(c call) string {
	ctx, decrypt := context.Background(), true
	switch c.Operation {
	case "GetParameter":
		name := c.Name
		if c.Number > 0 {
			name = fmt.Sprintf("%s:%d", name, c.Number)
		}
		out, err := s.parameters.GetParameter(ctx, &ssm.GetParameterInput{
			Name: &name, WithDecryption: &decrypt,
		})
		if err != nil {
			return code(err)
		}
		p := out.Parameter
		return fmt.Sprint(aws.ToString(p.Name), aws.ToString(p.Value), p.Version, p.Type)
	case "PutParameter":
		out, err := s.parameters.PutParameter(ctx, &ssm.PutParameterInput{
			Name: &c.Name, Value: &c.Value, Overwrite: &c.Overwrite,
			Type: ssmtypes.ParameterTypeSecureString, Tier: ssmtypes.ParameterTierIntelligentTiering,
		})
		if err != nil {
			return code(err)
		}
		return fmt.Sprint(out.Version)
	case "DeleteParameter":
		_, err := s.parameters.DeleteParameter(ctx, &ssm.DeleteParameterInput{Name: &c.Name})
		return outcome(err)
	case "GetParameterHistory":
		out, err := s.parameters.GetParameterHistory(ctx, &ssm.GetParameterHistoryInput{
			Name: &c.Name, WithDecryption: &decrypt,
		})
		if err != nil {
			return code(err)
		}
		var all []string
		for _, one := range out.Parameters {
			all = append(all, fmt.Sprint(one.Version, aws.ToString(one.Value)))
		}
		return strings.Join(all, " ")
	}
	panic(c.Operation)
}
