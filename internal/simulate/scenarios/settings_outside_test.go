package scenarios_test

import (
	"net/http"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	secrettypes "github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	ssmtypes "github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
)

// awsStore describes one AWS store to the test of its settings.
type awsStore struct {
	service, block, argument string
	names                    []string          // the settings to edit; a repeated name is edited more often
	operations               map[string]string // the operation for each kind of denied write
}

var awsStores = []awsStore{
	{awssim.SecretsManager, "secrets_manager", "secret_id", []string{"a", "b", "a", description, kmsKey},
		map[string]string{"tag": "TagResource", "untag": "UntagResource", "update": "UpdateSecret"}},
	{awssim.SSM, "ssm_parameter", "prefix", []string{"a", "b"},
		map[string]string{"tag": "AddTagsToResource", "untag": "RemoveTagsFromResource"}},
}

const (
	// keyARN is a key's ARN without its last digit, which is the key's value in the model.
	keyARN        = "arn:aws:kms:eu-west-1:" + awssim.AccountID + ":key/00000000-0000-0000-0000-00000000000"
	parameterKind = ssmtypes.ResourceTypeForTaggingParameter
)

// outside returns the clients of someone other than the provider.
func (r *settingsRun) outside() (*secretsmanager.Client, *ssm.Client) {
	config := aws.Config{
		Region: "eu-west-1", HTTPClient: &http.Client{Transport: network.Direct(r.env.account)},
		Credentials: credentials.NewStaticCredentialsProvider("AKIAOUTSIDE", "secret", ""),
	}
	return secretsmanager.NewFromConfig(config), ssm.NewFromConfig(config)
}

// name returns the name of the current secret or parameter.
func (r *settingsRun) name() *string {
	if r.store.service == awssim.SSM {
		return new(r.place() + "/node-wire-authority")
	}
	return new(r.place())
}

func (r *settingsRun) must(_ any, err error) {
	if err != nil {
		r.failf("a call from outside failed: %v", err)
	}
}

func (r *settingsRun) writeOutside(name, value string) {
	ctx := r.env.t.Context()
	secrets, parameters := r.outside()
	switch {
	case r.store.service == awssim.SSM && value == "":
		r.must(parameters.RemoveTagsFromResource(ctx, &ssm.RemoveTagsFromResourceInput{
			ResourceType: parameterKind, ResourceId: r.name(), TagKeys: []string{name}}))
	case r.store.service == awssim.SSM:
		r.must(parameters.AddTagsToResource(ctx, &ssm.AddTagsToResourceInput{
			ResourceType: parameterKind, ResourceId: r.name(), Tags: []ssmtypes.Tag{{Key: &name, Value: &value}}}))
	case name == description:
		r.must(secrets.UpdateSecret(ctx, &secretsmanager.UpdateSecretInput{SecretId: r.name(), Description: &value}))
	case name == kmsKey:
		r.must(secrets.UpdateSecret(ctx, &secretsmanager.UpdateSecretInput{SecretId: r.name(), KmsKeyId: new(keyARN + value)}))
	case value == "":
		r.must(secrets.UntagResource(ctx, &secretsmanager.UntagResourceInput{SecretId: r.name(), TagKeys: []string{name}}))
	default:
		r.must(secrets.TagResource(ctx, &secretsmanager.TagResourceInput{
			SecretId: r.name(), Tags: []secrettypes.Tag{{Key: &name, Value: &value}}}))
	}
}

func (r *settingsRun) readOutside() settings {
	found := settings{}
	secrets, parameters := r.outside()
	if r.store.service == awssim.SSM {
		out, err := parameters.ListTagsForResource(r.env.t.Context(), &ssm.ListTagsForResourceInput{
			ResourceType: parameterKind, ResourceId: r.name()})
		r.must(out, err)
		for _, tag := range out.TagList {
			found[*tag.Key] = *tag.Value
		}
		return found
	}
	out, err := secrets.DescribeSecret(r.env.t.Context(), &secretsmanager.DescribeSecretInput{SecretId: r.name()})
	r.must(out, err)
	for _, tag := range out.Tags {
		found[*tag.Key] = *tag.Value
	}
	found.set(description, aws.ToString(out.Description))
	if key := aws.ToString(out.KmsKeyId); key != "alias/aws/secretsmanager" {
		found.set(kmsKey, strings.TrimPrefix(key, keyARN))
	}
	return found
}

// publishCopy makes a new store current, and fills it as the publish command does: with the
// authority and the configured key, but no tags.
func (r *settingsRun) publishCopy() {
	document, _ := r.env.account.Value(r.store.service, "eu-west-1", *r.name())
	r.moves++
	secrets, parameters := r.outside()
	if r.store.service == awssim.SSM {
		r.must(parameters.PutParameter(r.env.t.Context(), &ssm.PutParameterInput{
			Name: r.name(), Value: &document, Type: ssmtypes.ParameterTypeSecureString}))
		return
	}
	input := &secretsmanager.CreateSecretInput{Name: r.name(), SecretString: &document}
	if key := r.own[kmsKey]; key != "" {
		input.KmsKeyId = new(keyARN + key)
	}
	r.must(secrets.CreateSecret(r.env.t.Context(), input))
}
