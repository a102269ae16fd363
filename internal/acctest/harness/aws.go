package harness

import (
	"context"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	secrettypes "github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"
)

// Versions returns the number of versions that the service keeps.
func (c *Cloud) Versions(p Place) int {
	c.t.Helper()
	if p.Kind == InParameterStore {
		return len(c.History())
	}
	return len(c.Described().VersionIdsToStages)
}

// History returns the value of each version of the parameter, oldest first.
func (c *Cloud) History() []string {
	c.t.Helper()
	name, decrypt := c.Prefix+"/node-wire-authority", true
	output, err := c.parameters.GetParameterHistory(context.Background(), &ssm.GetParameterHistoryInput{
		Name: &name, WithDecryption: &decrypt,
	})
	if err != nil {
		c.t.Fatal(err)
	}
	var values []string
	for _, version := range output.Parameters {
		values = append(values, *version.Value)
	}
	return values
}

// Tags returns the tags of the secret or the parameter.
func (c *Cloud) Tags(p Place) map[string]string {
	c.t.Helper()
	tags := map[string]string{}
	if p.Kind == InSecretsManager {
		for _, tag := range c.Described().Tags {
			tags[*tag.Key] = *tag.Value
		}
		return tags
	}
	output, err := c.parameters.ListTagsForResource(context.Background(), &ssm.ListTagsForResourceInput{
		ResourceType: types.ResourceTypeForTaggingParameter, ResourceId: new(c.Prefix + "/node-wire-authority"),
	})
	if err != nil {
		c.t.Fatal(err)
	}
	for _, tag := range output.TagList {
		tags[*tag.Key] = *tag.Value
	}
	return tags
}

// PutParameter creates the parameter, as another writer would.
func (c *Cloud) PutParameter(value string) {
	c.t.Helper()
	name := c.Prefix + "/node-wire-authority"
	if _, err := c.parameters.PutParameter(context.Background(), &ssm.PutParameterInput{
		Name: &name, Value: &value, Type: types.ParameterTypeSecureString,
	}); err != nil {
		c.t.Fatal(err)
	}
}

// Tag sets a tag of the store, as another writer would.
func (c *Cloud) Tag(p Place, key, value string) {
	c.t.Helper()
	var err error
	if p.Kind == InSecretsManager {
		_, err = c.Secrets.TagResource(context.Background(), &secretsmanager.TagResourceInput{
			SecretId: &c.Name, Tags: []secrettypes.Tag{{Key: &key, Value: &value}}})
	} else {
		_, err = c.parameters.AddTagsToResource(context.Background(), &ssm.AddTagsToResourceInput{
			ResourceType: types.ResourceTypeForTaggingParameter, ResourceId: new(c.Prefix + "/node-wire-authority"),
			Tags: []types.Tag{{Key: &key, Value: &value}}})
	}
	if err != nil {
		c.t.Fatal(err)
	}
}

// Untag removes a tag of the store, as another writer would.
func (c *Cloud) Untag(p Place, key string) {
	c.t.Helper()
	var err error
	if p.Kind == InSecretsManager {
		_, err = c.Secrets.UntagResource(context.Background(),
			&secretsmanager.UntagResourceInput{SecretId: &c.Name, TagKeys: []string{key}})
	} else {
		_, err = c.parameters.RemoveTagsFromResource(context.Background(), &ssm.RemoveTagsFromResourceInput{
			ResourceType: types.ResourceTypeForTaggingParameter, ResourceId: new(c.Prefix + "/node-wire-authority"),
			TagKeys: []string{key}})
	}
	if err != nil {
		c.t.Fatal(err)
	}
}
