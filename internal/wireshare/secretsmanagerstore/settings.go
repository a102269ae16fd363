package secretsmanagerstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// Settings returns the configured settings, with the default tags merged in.
func (c Config) Settings() awssettings.Settings {
	return awssettings.Settings{KMSKeyID: c.KMSKeyID, Description: c.Description, Tags: c.tags()}
}

// ReadSettings implements awssettings.Store. After CurrentVersion, it sends no request.
func (s *Store) ReadSettings(ctx context.Context) (awssettings.Settings, error) {
	found, err := s.cachedState(ctx)
	if err == nil && !found.exists {
		err = fmt.Errorf("DescribeSecret does not find %s. %s", s.site.Subject, awscall.LagAdvice)
	}
	return awssettings.Settings{
		KMSKeyID: cmp.Or(found.kmsKeyID, DefaultKey), Description: found.description, Tags: found.tags,
	}, err
}

// ApplySettings implements awssettings.Store.
func (s *Store) ApplySettings(ctx context.Context, change awssettings.Change) awssettings.Result {
	result := awssettings.Result{Created: s.created.Load()}
	result.Applied, result.Failures = s.update(ctx, change.Before)
	if result.Applied.KMSKeyID == s.config.KMSKeyID {
		result.KeyDoubt = s.CheckKey(ctx)
	}
	return result
}

func (s *Store) update(
	ctx context.Context, before awssettings.Settings,
) (applied awssettings.Settings, failures []error) {
	wanted := s.config.Settings()
	if s.created.Load() || wanted.Equal(before) {
		return wanted, nil
	}
	if s.keyChanged.Load() {
		before.KMSKeyID = wanted.KMSKeyID
	}
	found, err := s.cachedState(ctx)
	if err != nil {
		return before, []error{err}
	}
	site := s.site
	site.All = "" // the permissions for publishing would obscure the missing permission
	// A regional replica is an error only if a write is needed. It may have the settings from its
	// primary already.
	send := func(call string, write func() error) error {
		err := found.settingsRefusal()
		if err == nil {
			err = site.Fail(call, write())
		}
		if err != nil && !slices.Contains(failures, err) {
			failures = append(failures, err)
		}
		return err
	}
	applied = wanted
	if needsKey(found.kmsKeyID, before.KMSKeyID, wanted.KMSKeyID) && send("UpdateSecret",
		func() error { return s.setKey(ctx, cmp.Or(wanted.KMSKeyID, DefaultKey)) }) != nil {
		applied.KMSKeyID = before.KMSKeyID
	}
	if found.description != wanted.Description &&
		(wanted.Description != "" || found.description == before.Description) &&
		send("UpdateSecret", func() error { return s.setDescription(ctx, wanted.Description) }) != nil {
		applied.Description = before.Description
	}
	applied.Tags, _ = awstags.Resource{ // send has recorded the error
		Tags: found.tags,
		Add: func(ctx context.Context, tags map[string]string) error {
			return send("TagResource", func() error { return s.tag(ctx, tags) })
		},
		Remove: func(ctx context.Context, keys []string) error {
			return send("UntagResource", func() error { return s.untag(ctx, keys) })
		},
	}.Update(ctx, before.Tags, wanted.Tags)
	return applied, failures
}

// settingsRefusal returns why the secret's settings cannot be changed, or nil. A cross-account
// replica has its own KMS key and tags, so AWS decides which changes it accepts.
func (found state) settingsRefusal() error {
	if found.replica != nil && found.replica.crossAccount() && found.scheduled == nil {
		return nil
	}
	return found.refusal()
}

// needsKey reports whether a change of the configured KMS key must be sent to AWS. If the
// configured key differs from the secret's key but the configuration has not changed, nothing is
// sent, because readers of the secret may have no access to the configured key.
func needsKey(actual, before, wanted string) bool {
	if before == wanted || compareKeys(actual, wanted) == awssettings.SameKey {
		return false
	}
	return wanted != "" || compareKeys(actual, before) != awssettings.DifferentKey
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

func (s *Store) untag(ctx context.Context, keys []string) error {
	_, err := s.client.UntagResource(ctx,
		&secretsmanager.UntagResourceInput{SecretId: &s.config.SecretID, TagKeys: keys})
	return err
}

func tagList(tags map[string]string) (list []types.Tag) {
	for _, key := range slices.Sorted(maps.Keys(tags)) {
		list = append(list, types.Tag{Key: &key, Value: new(tags[key])})
	}
	return list
}
