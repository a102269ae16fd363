package secretsmanagerstore

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"
)

// Settings are the properties of a secret other than its value. An empty field is not managed.
type Settings struct {
	KMSKeyID    string            `json:"kms_key_id,omitempty"`
	Description string            `json:"description,omitempty"`
	Tags        map[string]string `json:"tags,omitempty"`
}

// Equal reports whether both have the same key, description and tags.
func (s Settings) Equal(other Settings) bool {
	return s.KMSKeyID == other.KMSKeyID && s.Description == other.Description &&
		maps.Equal(s.Tags, other.Tags)
}

// Settings returns the configured settings, with the default tags merged in.
func (c Config) Settings() Settings {
	return Settings{KMSKeyID: c.KMSKeyID, Description: c.Description, Tags: c.tags()}
}

// UpdateSettings changes the secret from the settings that were applied before to the configured
// settings. A dropped setting is removed only while the secret still has the value that was applied,
// because any other value is someone else's. The calls are independent, so that one missing
// permission does not hold back the other changes. applied leaves out the changes that failed.
func (s *Store) UpdateSettings(
	ctx context.Context, before Settings,
) (applied Settings, failures []error) {
	wanted := s.config.Settings()
	if s.created.Load() || wanted.Equal(before) {
		return wanted, nil
	}
	if s.keyChanged.Load() {
		before.KMSKeyID = wanted.KMSKeyID
	}
	found, err := s.seen(ctx)
	if err = cmp.Or(err, found.refusal()); err != nil {
		return before, []error{err}
	}
	applied = s.config.Settings()
	site := s.site
	site.All = "" // the permissions for publishing would hide the one that is missing
	failed := func(call string, err error) bool {
		if err != nil {
			failures = append(failures, site.Fail(call, err))
		}
		return err != nil
	}
	if needsKey(found.kmsKeyID, before.KMSKeyID, wanted.KMSKeyID) &&
		failed("UpdateSecret", s.setKey(ctx, cmp.Or(wanted.KMSKeyID, defaultKey))) {
		applied.KMSKeyID = before.KMSKeyID
	}
	if found.description != wanted.Description &&
		(wanted.Description != "" || found.description == before.Description) &&
		failed("UpdateSecret", s.setDescription(ctx, wanted.Description)) {
		applied.Description = before.Description
	}
	set, dropped := tagChanges(found.tags, before.Tags, wanted.Tags)
	// Removing comes first, so that a secret at the limit of tags has room for the new tags.
	if len(dropped) > 0 && failed("UntagResource", s.untag(ctx, dropped)) {
		maps.Copy(applied.Tags, dropped)
	}
	if len(set) > 0 && failed("TagResource", s.tag(ctx, set)) {
		for key := range set {
			delete(applied.Tags, key)
			if value, had := before.Tags[key]; had {
				applied.Tags[key] = value
			}
		}
	}
	return applied, failures
}

// needsKey reports whether a change of the configured key must be sent. A key that merely differs
// from the secret's is never sent: readers of the secret may have no access to that key.
func needsKey(actual, before, wanted string) bool {
	if before == wanted || compareKeys(actual, wanted) == SameKey {
		return false
	}
	return wanted != "" || compareKeys(actual, before) != DifferentKey
}

func tagChanges(actual, before, wanted map[string]string) (set, dropped map[string]string) {
	set, dropped = map[string]string{}, map[string]string{}
	for key, value := range wanted {
		if current, present := actual[key]; !present || current != value {
			set[key] = value
		}
	}
	for key, current := range actual {
		_, kept := wanted[key]
		if value, ours := before[key]; ours && !kept && current == value {
			dropped[key] = value
		}
	}
	return set, dropped
}

func (s *Store) setKey(ctx context.Context, key string) error {
	_, err := s.client.UpdateSecret(ctx,
		&secretsmanager.UpdateSecretInput{SecretId: &s.config.SecretID, KmsKeyId: &key})
	s.keyChanged.Store(err == nil)
	return err
}

func (s *Store) setDescription(ctx context.Context, description string) error {
	_, err := s.client.UpdateSecret(ctx,
		&secretsmanager.UpdateSecretInput{SecretId: &s.config.SecretID, Description: &description})
	return err
}

func (s *Store) tag(ctx context.Context, tags map[string]string) error {
	_, err := s.client.TagResource(ctx,
		&secretsmanager.TagResourceInput{SecretId: &s.config.SecretID, Tags: tagList(tags)})
	return err
}

func (s *Store) untag(ctx context.Context, tags map[string]string) error {
	_, err := s.client.UntagResource(ctx, &secretsmanager.UntagResourceInput{
		SecretId: &s.config.SecretID, TagKeys: slices.Sorted(maps.Keys(tags)),
	})
	return err
}

func tagList(tags map[string]string) (list []types.Tag) {
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		list = append(list, types.Tag{Key: &key, Value: new(tags[key])})
	}
	return list
}
