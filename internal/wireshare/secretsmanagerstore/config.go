package secretsmanagerstore

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awstags"
)

// Config identifies the secret and holds its settings.
type Config struct {
	// SecretID is the secret's name or its full ARN. A secret given by ARN must already exist.
	SecretID string
	// KMSKeyID, Description and the tags are used when the store creates the secret, and by
	// ApplySettings. Tags win over DefaultTags. A publish refuses a secret whose key is known to
	// differ from KMSKeyID. An empty KMSKeyID accepts any key, and creates with the default key.
	KMSKeyID          string
	Description       string
	Tags, DefaultTags map[string]string
	// Region is the client's region, for messages and to detect an ARN of a different region. It may
	// be empty.
	Region string
	// CallerAccount is the account of the credentials, if known. AWS looks there for a KMS key that
	// is not given by ARN.
	CallerAccount string
	// Owner distinguishes this caller's deletion from a deletion by another user of the secret. It
	// may be empty, and has only letters and digits.
	Owner string
}

// deletionStage returns the stage that marks the version whose deletion this store requested.
func (c Config) deletionStage() string {
	const stage = "BILLET_WITHDRAWN"
	if c.Owner == "" {
		return stage
	}
	return stage + "_" + c.Owner
}

// Limits of the service.
const (
	nameLimit = 512
	arnParts  = 7
)

var (
	nameRule = regexp.MustCompile(`^[A-Za-z0-9/_+=.@-]+$`)
	// The service ends each ARN with a hyphen and six random characters.
	suffixRule  = regexp.MustCompile(`-[A-Za-z0-9]{6}$`)
	accountRule = regexp.MustCompile(`^\d{12}$`)
)

// arn holds the parts of a secret's ARN.
type arn struct{ region, account, resource string }

// parseARN splits an ARN. ok is false if text is not the ARN of a secret.
func parseARN(text string) (parsed arn, ok bool) {
	parts := strings.SplitN(text, ":", arnParts)
	if len(parts) != arnParts || parts[0] != "arn" || parts[2] != "secretsmanager" ||
		parts[5] != "secret" || parts[3] == "" || !accountRule.MatchString(parts[4]) {
		return arn{}, false
	}
	return arn{region: parts[3], account: parts[4], resource: parts[6]}, true
}

// AccountOf returns the account in a secret's full ARN, or "" for any other ID. A plain name refers
// to the caller's own account.
func AccountOf(secretID string) string {
	parsed, _ := parseARN(secretID)
	return parsed.account
}

// RegionOf returns the region in a secret's full ARN, or "" for any other ID.
func RegionOf(secretID string) string {
	parsed, _ := parseARN(secretID)
	return parsed.region
}

// Place returns a canonical location, which is equal for a secret's name and its ARN: the region
// and the name without the random suffix. region is the client's region, and applies to a plain
// name.
func Place(secretID, region string) string {
	name := secretID
	if parsed, ok := parseARN(secretID); ok {
		region, name = parsed.region, suffixRule.ReplaceAllString(parsed.resource, "")
	}
	return region + "/" + name
}

// IsRecreated reports whether both IDs are ARNs and differ. A secret that is recreated under the
// same name gets a new ARN.
func IsRecreated(secretID, other string) bool {
	return isARN(secretID) && isARN(other) && secretID != other
}

func isARN(text string) bool { return strings.HasPrefix(strings.ToLower(text), "arn:") }

// Validate checks the configuration without contacting AWS. Each operation of Store calls it too.
//
// An ARN without the final hyphen and six characters is partial, and the service may resolve it to
// a different secret whose name starts the same. A partial ARN whose name happens to end that way
// ("…:secret:my-secret") looks complete, so the store also compares the ARN in each response. A
// plain name may end that way, because the service matches names exactly.
func (c Config) Validate() error {
	if err := c.validateID(); err != nil {
		return err
	}
	if err := c.validateKey(); err != nil {
		return err
	}
	return awstags.Validate(c.tags())
}

func (c Config) validateID() error {
	if !isARN(c.SecretID) {
		switch {
		case c.SecretID == "":
			return awscall.InvalidSetting("secret_id", "it is empty", "Give the secret's name or full ARN")
		case len(c.SecretID) > nameLimit:
			return awscall.InvalidSetting("secret_id",
				fmt.Sprintf("a name of %d characters", len(c.SecretID)),
				fmt.Sprintf("AWS allows at most %d", nameLimit))
		case !nameRule.MatchString(c.SecretID):
			return awscall.InvalidSetting("secret_id", "a name with a character that AWS does not allow",
				"Names are made of ASCII letters, digits and /_+=.@-")
		}
		return nil
	}
	parsed, ok := parseARN(c.SecretID)
	switch {
	case !ok || !nameRule.MatchString(parsed.resource):
		return awscall.InvalidSetting("secret_id", "not a valid Secrets Manager secret ARN",
			"The form is arn:PARTITION:secretsmanager:REGION:ACCOUNT:secret:NAME-SUFFIX")
	case !suffixRule.MatchString(parsed.resource):
		return awscall.InvalidSetting("secret_id", "a partial ARN: the hyphen and six characters that "+
			"the service adds after the name are missing",
			"Give the full ARN as DescribeSecret shows it, or the plain name")
	case c.Region != "" && parsed.region != c.Region:
		return awscall.InvalidSetting("secret_id", fmt.Sprintf("an ARN of region %s, but calls go to %s",
			parsed.region, c.Region), "Set the region of this store to the ARN's")
	}
	return nil
}

// validateKey refuses a KMS key that AWS would look for in the wrong account. A key that is not
// given by ARN resolves in the caller's account, and the secret's account then cannot decrypt.
func (c Config) validateKey() error {
	parsed, whole := parseARN(c.SecretID)
	if c.KMSKeyID == "" || isARN(c.KMSKeyID) || !whole || c.CallerAccount == "" ||
		parsed.account == c.CallerAccount {
		return nil
	}
	return awscall.InvalidSetting("kms_key_id", fmt.Sprintf("the secret is in account %s, but AWS would "+
		"look for this key in account %s", parsed.account, c.CallerAccount),
		"Give the full ARN of the key")
}

func (c Config) tags() map[string]string { return awstags.Merge(c.DefaultTags, c.Tags) }
