package guides_test

import (
	"testing"

	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const (
	// ownAccount is moto's account for every access key that moto has not issued.
	ownAccount   = "123456789012"
	otherAccount = "210987654321"

	wrongAccount = "Stop: the credentials belong to a different account"
)

// awsAtEndpoint defines aws for a script. Older AWS CLIs ignore AWS_ENDPOINT_URL.
const awsAtEndpoint = `aws() { command aws --endpoint-url "$AWS_ENDPOINT_URL" "$@"; }` + "\n"

// exportOtherAccount returns a shell's line that selects credentials for otherAccount.
func exportOtherAccount(t *testing.T, c *harness.Cloud) string {
	t.Helper()
	client := sts.New(sts.Options{Region: harness.TestRegion, BaseEndpoint: &c.Proxy.URL,
		Credentials: credentials.NewStaticCredentialsProvider("AKIDEXAMPLE", "x", "")})
	role, err := client.AssumeRole(t.Context(), &sts.AssumeRoleInput{
		RoleArn: new("arn:aws:iam::" + otherAccount + ":role/operator"), RoleSessionName: new("guide"),
	})
	failOn(t, err)
	return "export AWS_ACCESS_KEY_ID=" + *role.Credentials.AccessKeyId + "\n"
}
