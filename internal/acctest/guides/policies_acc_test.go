package guides_test

import (
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
)

func TestAccGuidePolicies_CoverTheStoresWhenFilledIn(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	c.Mint(dir, wirecerttest.Options{})
	c.PublishTo(c.Secret(), dir)
	c.PublishTo(c.Parameter(), dir)
	parameter, err := ssm.NewFromConfig(aws.Config{
		Region: harness.TestRegion, BaseEndpoint: &c.Proxy.URL, Credentials: c.Secrets.Options().Credentials,
	}).GetParameter(t.Context(), &ssm.GetParameterInput{Name: aws.String(c.Prefix + parameterstore.Leaf)})
	failOn(t, err)
	secret, err := arn.Parse(*c.Described().ARN)
	failOn(t, err)
	stores := []string{secret.String(), *parameter.Parameter.ARN}

	page := manual.Guide(t, "permissions")
	harness.WantsNot(t, page.Text, "arn:aws:")
	page.Text = strings.NewReplacer("PARTITION", secret.Partition, "REGION", secret.Region, "ACCOUNT", secret.AccountID,
		"NAME", c.Name, "PREFIX", c.Prefix).Replace(page.Text)
	for _, policy := range page.Code("json") {
		covers := func(pattern string) bool {
			return slices.ContainsFunc(stores, func(store string) bool {
				matched, err := path.Match(pattern, store)
				return err == nil && matched
			})
		}
		if !json.Valid([]byte(policy)) || !slices.ContainsFunc(regexp.MustCompile(`arn:[^"]+`).FindAllString(policy, -1), covers) {
			t.Errorf("the policy is not JSON, or covers none of %v:\n%s", stores, policy)
		}
	}
}
