package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/iam"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/sts"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// The headings under which the permissions guide prints a policy.
const (
	secretPolicy       = "Secrets Manager"
	adoptOnlyPolicy    = "Adopt-only policy"
	metadataOnlyPolicy = "Metadata-only policy"
	parameterPolicy    = "Parameter Store"
)

// policy is an IAM policy. Its statements stay as the guide prints them.
type policy struct {
	Version   string
	Statement []json.RawMessage
}

// guidePolicies returns the guide's policies by heading, filled in for the place.
func guidePolicies(t *testing.T, p place) map[string]policy {
	t.Helper()
	placeholders := strings.NewReplacer("PARTITION", tested.partition, "REGION", tested.config.Region,
		"ACCOUNT", tested.id, "NAME", p.name, "PREFIX", p.name)
	policies := map[string]policy{}
	for _, block := range manual.Guide(t, "permissions").Blocks("json") {
		if _, repeated := policies[block.Heading]; repeated {
			t.Fatalf("the guide has several policies under %q", block.Heading)
		}
		var printed policy
		must(t, json.Unmarshal([]byte(placeholders.Replace(block.Code)), &printed))
		policies[block.Heading] = printed
	}
	return policies
}

func TestGuide_PrintsOnlyPoliciesThatAreTestedOnAWS(t *testing.T) {
	want := []string{adoptOnlyPolicy, metadataOnlyPolicy, parameterPolicy, secretPolicy}
	if got := slices.Sorted(maps.Keys(guidePolicies(t, place{}))); !slices.Equal(got, want) {
		t.Errorf("the guide has policies under %q, and the tests assume roles for %q", got, want)
	}
}

// publisherPolicy returns the guide's full policy for the place's kind of store.
func (p place) publisherPolicy(t *testing.T) policy {
	t.Helper()
	if p.isSecret() {
		return guidePolicies(t, p)[secretPolicy]
	}
	return guidePolicies(t, p)[parameterPolicy]
}

// storeGrant returns the actions and resources of the first statement, which covers the store.
func (p policy) storeGrant(t *testing.T) (actions []string, resources json.RawMessage) {
	t.Helper()
	var first struct {
		Action   []string
		Resource json.RawMessage
	}
	must(t, json.Unmarshal(p.Statement[0], &first))
	return first.Action, first.Resource
}

// with adds actions that the guide names only in its text. resources is a JSON string or list.
func (p policy) with(resources json.RawMessage, actions ...string) policy {
	return policy{Version: "2012-10-17", Statement: append(slices.Clip(p.Statement), fmt.Appendf(nil,
		`{"Effect": "Allow", "Action": ["%s"], "Resource": %s}`, strings.Join(actions, `", "`), resources))}
}

// assumeRole creates a role that has only the policy, and waits until the role reaches the place.
func assumeRole(t *testing.T, p place, granted policy) aws.Config {
	t.Helper()
	ctx, name, roles := t.Context(), uniqueName(), iam.NewFromConfig(tested.config)
	document, err := json.Marshal(granted)
	must(t, err)
	willCreate(t, kindRole, name)
	created, err := roles.CreateRole(ctx, &iam.CreateRoleInput{
		RoleName: &name, AssumeRolePolicyDocument: new(fmt.Sprintf(`{"Version": "2012-10-17", "Statement": [
  {"Effect": "Allow", "Action": "sts:AssumeRole", "Principal": {"AWS": "arn:%s:iam::%s:root"}}]}`,
			tested.partition, tested.id)),
	})
	must(t, err)
	must(t, tested.eventually(ctx, func() error {
		_, err := roles.PutRolePolicy(ctx, &iam.PutRolePolicyInput{
			RoleName: &name, PolicyName: new(policyName), PolicyDocument: new(string(document)),
		})
		return err
	}))
	// A denial that came before the policy could be cached, so the role is not used at once.
	tested.settle()
	role := tested.config.Copy()
	role.Credentials = aws.NewCredentialsCache(stscreds.NewAssumeRoleProvider(
		sts.NewFromConfig(tested.config), aws.ToString(created.Role.Arn),
		// The default of 15 minutes is less than the tests' timeout.
		func(o *stscreds.AssumeRoleOptions) { o.Duration = time.Hour }))
	if err := tested.eventually(ctx, func() (err error) {
		// Every policy of the guide allows the call for its store.
		if p.isSecret() {
			_, err = secretsmanager.NewFromConfig(role).DescribeSecret(ctx,
				&secretsmanager.DescribeSecretInput{SecretId: &p.name})
		} else {
			_, err = ssm.NewFromConfig(role).GetParameter(ctx, &ssm.GetParameterInput{Name: new(p.parameter())})
		}
		return unlessMissing(err)
	}); err != nil {
		t.Fatalf("a role with this policy does not reach the store: %v\n%s", err, document)
	}
	tested.settle()
	return role
}
