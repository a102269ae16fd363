// Package stores builds a store from its kind and location, for the provider and the host commands.
package stores

import (
	"cmp"
	"errors"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awssettings"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/filestore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// The kinds of store, as configurations, import ids and the --store flag spell them.
const (
	File           = "file"
	SecretsManager = "secrets_manager"
	SSMParameter   = "ssm_parameter"
)

// Config describes one store.
type Config struct {
	// Place is a path, a secret's name or ARN, or a parameter's prefix.
	Kind, Place       string
	Region, KMSKeyID  string
	Tags, DefaultTags map[string]string
	// The remaining fields are those of secretsmanagerstore.Config.
	Description, Owner string
}

// Validate checks the kind and the place without contacting the store.
func (c Config) Validate() error {
	switch {
	case c.Kind == File && c.Place != "":
		return nil
	case c.Kind == SecretsManager:
		return secretsmanagerstore.Config{SecretID: c.Place}.Validate()
	case c.Kind == SSMParameter:
		return parameterstore.Config{Prefix: c.Place}.Validate()
	}
	return errors.New("expected file=PATH, secrets_manager=NAME_OR_ARN or ssm_parameter=PREFIX")
}

// OwnRegion returns the configured region, else the region in the secret's ARN, else "".
func (c Config) OwnRegion() string {
	return cmp.Or(c.Region, secretsmanagerstore.RegionOf(c.Place))
}

// RegionIn returns the region that the store's calls go to.
func (c Config) RegionIn(account *awsclient.Account) string {
	return cmp.Or(c.OwnRegion(), account.Region())
}

// Open returns the store. A file store needs no account and registers each document with the
// redactor; the account's clients register documents themselves.
func (c Config) Open(account *awsclient.Account, redactor *redact.Redactor) wireshare.Deleter {
	if c.Kind == File {
		return filestore.New(c.Place).WithRedactor(redactor)
	}
	c.Region = c.RegionIn(account)
	if c.Kind == SSMParameter {
		return parameterstore.New(account.SSM(c.Region), c.parameter())
	}
	secret := c.secret()
	secret.CallerAccount = account.ID()
	return secretsmanagerstore.New(account.SecretsManager(c.Region), secret)
}

// Settings returns the settings that the store has once they are all applied.
func (c Config) Settings() awssettings.Settings {
	if c.Kind == SecretsManager {
		return c.secret().Settings()
	}
	return c.parameter().Settings()
}

// TakesDefaultTags reports whether DefaultTags apply. A parameter is tagged only if it has Tags.
func (c Config) TakesDefaultTags() bool { return c.Kind == SecretsManager || len(c.Tags) > 0 }

// CheckTags refuses the tags that would be sent after the applied tags, if AWS would reject them.
func (c Config) CheckTags(applied map[string]string) error {
	if c.Kind == SecretsManager {
		return awstags.Validate(c.Settings().Tags)
	}
	return c.parameter().CheckTags(applied)
}

func (c Config) parameter() parameterstore.Config {
	return parameterstore.Config{
		Prefix: c.Place, KMSKeyID: c.KMSKeyID, Tags: c.Tags, DefaultTags: c.DefaultTags, Region: c.Region,
	}
}

func (c Config) secret() secretsmanagerstore.Config {
	return secretsmanagerstore.Config{
		SecretID: c.Place, KMSKeyID: c.KMSKeyID, Description: c.Description, Tags: c.Tags,
		DefaultTags: c.DefaultTags, Region: c.Region, Owner: c.Owner,
	}
}
