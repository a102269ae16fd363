package parameterstore

import (
	"context"
	"maps"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/ssm/types"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

var tagPermissions = map[string]string{
	"ListTagsForResource":    "ssm:ListTagsForResource on the parameter",
	"AddTagsToResource":      "ssm:AddTagsToResource on the parameter",
	"RemoveTagsFromResource": "ssm:RemoveTagsFromResource on the parameter",
}

// Settings returns the configured settings, with the default tags merged in.
func (c Config) Settings() awssettings.Settings {
	return awssettings.Settings{KMSKeyID: c.KMSKeyID, Tags: c.AllTags()}
}

// ReadSettings implements awssettings.Store.
func (s *Store) ReadSettings(ctx context.Context) (awssettings.Settings, error) {
	listed, err := s.client.ListTagsForResource(ctx, &ssm.ListTagsForResourceInput{
		ResourceType: types.ResourceTypeForTaggingParameter, ResourceId: &s.name})
	if err != nil {
		return awssettings.Settings{}, s.tagSite().Fail("ListTagsForResource", err)
	}
	tags := map[string]string{}
	for _, tag := range listed.TagList {
		tags[aws.ToString(tag.Key)] = aws.ToString(tag.Value)
	}
	return awssettings.Settings{Tags: tags}, nil
}

func (s *Store) tagSite() awscall.Site {
	return awscall.Site{Subject: s.site.Subject, Needs: tagPermissions}
}

// ApplySettings implements awssettings.Store. Removing the configured key changes nothing, because
// the parameter's readers may have no access to the default key.
func (s *Store) ApplySettings(ctx context.Context, change awssettings.Change) awssettings.Result {
	result := awssettings.Result{Applied: s.config.Settings(), Created: s.created.Load()}
	switch key := s.config.KMSKeyID; {
	case change.Done != awssettings.Keep:
		result.KeyDoubt = s.CheckKey(ctx)
		if key != "" && awssettings.IsFinal(result.KeyDoubt) && awssettings.Mismatch(result.KeyDoubt) == nil {
			result.KeyVersion = s.KeyVersion()
		}
	case key == "", key == change.Before.KMSKeyID:
	default:
		if err := s.changeKey(ctx, change); err != nil {
			result.Applied.KMSKeyID, result.Failures = change.Before.KMSKeyID, []error{err}
		} else {
			result.KeyVersion = s.KeyVersion()
		}
	}
	var err error
	if result.Applied.Tags, err = s.updateTags(ctx, change.Before.Tags); err != nil {
		result.Failures = append(result.Failures, err)
	}
	return result
}

// changeKey writes the document again, because a parameter gets a new key only with a new version.
// A role that may only read succeeds once another writer has changed the key.
func (s *Store) changeKey(ctx context.Context, change awssettings.Change) error {
	err := wireshare.Republish(ctx, s, change.Deployment, change.Fingerprint)
	if awscall.IsDenied(err) && s.CheckKey(ctx) == nil {
		return nil
	}
	return err
}

// updateTags changes the parameter's tags from before, the tags that were last applied, to the
// configured tags. The result, applied, omits any change that failed. If there is nothing to
// change, updateTags sends no request.
func (s *Store) updateTags(
	ctx context.Context, before map[string]string,
) (applied map[string]string, err error) {
	wanted := s.config.AllTags()
	if s.created.Load() || maps.Equal(before, wanted) {
		return wanted, nil
	}
	if err := s.config.Validate(); err != nil {
		return before, err
	}
	const kind = types.ResourceTypeForTaggingParameter
	site := s.tagSite()
	found, err := s.ReadSettings(ctx)
	if err != nil {
		return before, err
	}
	parameter := awstags.Resource{
		Tags: found.Tags,
		Add: func(ctx context.Context, tags map[string]string) error {
			_, err := s.client.AddTagsToResource(ctx,
				&ssm.AddTagsToResourceInput{ResourceType: kind, ResourceId: &s.name, Tags: tagList(tags)})
			return site.Fail("AddTagsToResource", err)
		},
		Remove: func(ctx context.Context, keys []string) error {
			_, err := s.client.RemoveTagsFromResource(ctx,
				&ssm.RemoveTagsFromResourceInput{ResourceType: kind, ResourceId: &s.name, TagKeys: keys})
			return site.Fail("RemoveTagsFromResource", err)
		},
	}
	return parameter.Update(ctx, before, wanted)
}

func tagList(tags map[string]string) (list []types.Tag) {
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		list = append(list, types.Tag{Key: &key, Value: new(tags[key])})
	}
	return list
}
