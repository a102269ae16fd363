package awsclient

import (
	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/sts"
)

// service is an AWS service whose endpoint can be overridden.
type service struct {
	name     string // in the endpoints object
	id       string // in the SDK
	variable string
	// attribute selects the service's address from Endpoints.
	attribute func(Endpoints) string
	// configured is the address that the SDK takes from the environment or the profile.
	configured func(aws.Config) *string
}

// services are the services that this provider calls.
var services = [...]service{
	{"secretsmanager", secretsmanager.ServiceID, "AWS_ENDPOINT_URL_SECRETS_MANAGER",
		func(e Endpoints) string { return e.SecretsManager },
		func(c aws.Config) *string {
			return secretsmanager.NewFromConfig(c).Options().BaseEndpoint
		}},
	{"ssm", ssm.ServiceID, "AWS_ENDPOINT_URL_SSM",
		func(e Endpoints) string { return e.SSM },
		func(c aws.Config) *string { return ssm.NewFromConfig(c).Options().BaseEndpoint }},
	{"sts", sts.ServiceID, "AWS_ENDPOINT_URL_STS",
		func(e Endpoints) string { return e.STS },
		func(c aws.Config) *string { return sts.NewFromConfig(c).Options().BaseEndpoint }},
}
