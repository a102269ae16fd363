package awssim_test

import (
	"context"
	"fmt"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	secrettypes "github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	ssmtypes "github.com/aws/aws-sdk-go-v2/service/ssm/types"
	"pgregory.net/rapid"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
)

// settingsCall is one write of a tag or a description.
type settingsCall struct {
	Operation, Name, Key, Value string
	Overwrite                   bool
}

// setOnSecret sends the call, and returns its outcome and the secret's settings afterwards.
func (s *service) setOnSecret(c settingsCall) string {
	ctx, tags := context.Background(), []secrettypes.Tag{{Key: &c.Key, Value: &c.Value}}
	var err error
	switch c.Operation {
	case "create":
		_, err = s.secrets.CreateSecret(ctx, &secretsmanager.CreateSecretInput{
			Name: &c.Name, SecretString: aws.String("x"), Description: optional(c.Value), Tags: tags})
	case "tag":
		_, err = s.secrets.TagResource(ctx, &secretsmanager.TagResourceInput{SecretId: &c.Name, Tags: tags})
	case "untag":
		_, err = s.secrets.UntagResource(ctx, &secretsmanager.UntagResourceInput{
			SecretId: &c.Name, TagKeys: []string{c.Key}})
	case "update":
		_, err = s.secrets.UpdateSecret(ctx, &secretsmanager.UpdateSecretInput{
			SecretId: &c.Name, Description: &c.Value})
	}
	out, readErr := s.secrets.DescribeSecret(ctx, &secretsmanager.DescribeSecretInput{SecretId: &c.Name})
	if readErr != nil {
		return outcome(err) + " " + code(readErr)
	}
	found := map[string]string{}
	for _, tag := range out.Tags {
		found[*tag.Key] += aws.ToString(tag.Value)
	}
	return fmt.Sprintln(outcome(err), found, aws.ToString(out.Description))
}

// setOnParameter sends the call, and returns its outcome and the parameter's tags afterwards.
func (s *service) setOnParameter(c settingsCall) string {
	const kind = ssmtypes.ResourceTypeForTaggingParameter
	ctx, tags := context.Background(), []ssmtypes.Tag{{Key: &c.Key, Value: &c.Value}}
	var err error
	switch c.Operation {
	case "create":
		_, err = s.parameters.PutParameter(ctx, &ssm.PutParameterInput{Name: &c.Name, Value: aws.String("x"),
			Type: ssmtypes.ParameterTypeSecureString, Tags: tags, Overwrite: &c.Overwrite})
	case "tag":
		_, err = s.parameters.AddTagsToResource(ctx, &ssm.AddTagsToResourceInput{
			ResourceType: kind, ResourceId: &c.Name, Tags: tags})
	case "untag":
		_, err = s.parameters.RemoveTagsFromResource(ctx, &ssm.RemoveTagsFromResourceInput{
			ResourceType: kind, ResourceId: &c.Name, TagKeys: []string{c.Key}})
	case "update":
		_, err = s.parameters.PutParameter(ctx, &ssm.PutParameterInput{Name: &c.Name, Value: aws.String("y"),
			Type: ssmtypes.ParameterTypeSecureString, Overwrite: aws.Bool(true)})
	}
	out, readErr := s.parameters.ListTagsForResource(ctx, &ssm.ListTagsForResourceInput{
		ResourceType: kind, ResourceId: &c.Name})
	if readErr != nil {
		return outcome(err) + " " + code(readErr)
	}
	found := map[string]string{}
	for _, tag := range out.TagList {
		found[*tag.Key] += aws.ToString(tag.Value)
	}
	return fmt.Sprintln(outcome(err), found)
}

func TestSettings_MatchMoto(t *testing.T) {
	moto, run := real(t), 0
	for name, send := range map[string]func(*service, settingsCall) string{
		"secret": (*service).setOnSecret, "parameter": (*service).setOnParameter,
	} {
		t.Run(name, rapid.MakeCheck(func(t *rapid.T) {
			run++
			sim := simulated(awssim.New(awssim.Options{}))
			for range rapid.IntRange(6, 12).Draw(t, "calls") {
				c := settingsCall{
					Operation: pick(t, "operation", "create", "tag", "tag", "untag", "update"),
					Name:      fmt.Sprintf("/settings/%d", run),
					Key:       pick(t, "key", "a", "b"),
					Value:     pick(t, "value", "x", "y", ""),
					Overwrite: pick(t, "overwrite", false, false, true),
				}
				if c.Operation == "update" && c.Value == "" {
					continue // See TestUpdateSecret_ClearsDescriptionUnlikeMoto.
				}
				if want, got := send(moto, c), send(sim, c); want != got {
					t.Fatalf("%+v\nmoto      %s\nsimulated %s", c, want, got)
				}
			}
		}))
	}
}

// Once moto clears the description too, TestSettings_MatchMoto must compare that call again.
func TestUpdateSecret_ClearsDescriptionUnlikeMoto(t *testing.T) {
	for s, want := range map[*service]string{
		simulated(awssim.New(awssim.Options{})): "done map[a:x] \n", real(t): "done map[a:x] x\n",
	} {
		s.setOnSecret(settingsCall{Operation: "create", Name: "/cleared", Key: "a", Value: "x"})
		if got := s.setOnSecret(settingsCall{Operation: "update", Name: "/cleared"}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
