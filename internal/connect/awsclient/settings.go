package awsclient

import (
	"fmt"
	"io"
	"log/slog"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Settings is the provider's aws object. A zero field is unset.
//
// As in other AWS tools, attributes override the environment, which overrides the shared files. The
// first available credential source is used: access_key with secret_key;
// assume_role_with_web_identity; profile; the environment; the default profile; the container or
// instance role. assume_role starts from those credentials.
type Settings struct {
	Region  string
	Profile string

	AccessKey        string
	SecretKey, Token setting.Secret

	// These files replace the default shared files. "~" is expanded, and each file must exist.
	SharedConfigFiles, SharedCredentialsFiles []string

	// AssumeRole is a role chain: each role is assumed with the previous role's credentials.
	AssumeRole                []AssumeRole
	AssumeRoleWithWebIdentity *WebIdentity

	// The credentials must belong to an allowed account, and must not belong to a forbidden account.
	AllowedAccountIDs, ForbiddenAccountIDs []string

	Endpoints Endpoints

	// CustomCABundle is the path of a PEM file whose CA certificates replace the system roots.
	CustomCABundle string
	// HTTPProxy is for http addresses and HTTPSProxy for https ones; either may carry the proxy's
	// user and password.
	HTTPProxy, HTTPSProxy string
	NoProxy               string
	Insecure              bool

	// MaxRetries is the number of retries of a failed request. If nil, the number comes from
	// AWS_MAX_ATTEMPTS minus one, then the profile, then DefaultMaxRetries.
	MaxRetries *int
	// RetryMode is "standard" or "adaptive". If empty, the mode comes from AWS_RETRY_MODE, then the
	// profile, and defaults to "standard".
	RetryMode string

	// If nil, these come from AWS_USE_FIPS_ENDPOINT and AWS_USE_DUALSTACK_ENDPOINT, or the profile.
	UseFIPSEndpoint, UseDualStackEndpoint *bool

	// SkipCredentialsValidation skips Open's call to sts:GetCallerIdentity.
	SkipCredentialsValidation bool
	// SkipMetadataAPICheck disables the instance metadata service. If nil, AWS_EC2_METADATA_DISABLED
	// applies.
	SkipMetadataAPICheck *bool
	// SkipRequestingAccountID leaves the account ID unknown, and conflicts with both account lists.
	SkipRequestingAccountID bool

	DefaultTags map[string]string
	// UserAgent lists products to append to the User-Agent header.
	UserAgent []string

	// Note is no attribute. OpenFor appends Note to errors about the region, profile or credentials.
	Note string

	// Unknown lists the attributes, such as "secret_key" or "endpoints.ssm", whose values are not
	// known yet. Validate skips these attributes, and Open rejects them.
	Unknown []string
}

// DefaultMaxRetries is the default number of retries of a failed request.
const DefaultMaxRetries = 5

// AssumeRole describes one role to assume.
type AssumeRole struct {
	RoleARN           string
	SessionName       string
	ExternalID        setting.Secret // shared between two parties, so kept out of every message
	Duration          time.Duration
	Policy            string
	PolicyARNs        []string
	SourceIdentity    string
	Tags              map[string]string
	TransitiveTagKeys []string
}

// WebIdentity describes a role assumed with an identity provider's token. The token is Token or the
// content of TokenFile, which is read again at each renewal.
type WebIdentity struct {
	RoleARN     string
	SessionName string
	Token       setting.Secret
	TokenFile   string
	Duration    time.Duration
	Policy      string
	PolicyARNs  []string
}

// Endpoints holds custom service addresses. An empty field falls back to
// AWS_ENDPOINT_URL_SECRETS_MANAGER, AWS_ENDPOINT_URL_SSM, AWS_ENDPOINT_URL_STS, AWS_ENDPOINT_URL or
// the profile, unless AWS_IGNORE_CONFIGURED_ENDPOINT_URLS is true.
//
// Once any endpoint is set from any source, only custom endpoints are dialled. A call to a service
// without an endpoint fails with an EndpointError, and the identity check is skipped if STS has no
// endpoint. The instance metadata service is allowed only if AWS_EC2_METADATA_SERVICE_ENDPOINT is
// set.
type Endpoints struct{ SecretsManager, SSM, STS string }

// settingsText is printed in place of Settings, because a proxy URL is a plain string that may
// contain a password.
const settingsText = "(aws settings)"

// Format implements fmt.Formatter and shows none of the settings.
func (a Settings) Format(f fmt.State, _ rune) { _, _ = io.WriteString(f, settingsText) }

// MarshalJSON implements json.Marshaler and shows none of the settings.
func (a Settings) MarshalJSON() ([]byte, error) { return []byte(`"` + settingsText + `"`), nil }

// LogValue implements slog.LogValuer and shows none of the settings.
func (a Settings) LogValue() slog.Value { return slog.StringValue(settingsText) }

// AccountError reports credentials for an account that the configuration does not allow.
type AccountError struct {
	Account string
	// Allowed is nil if the account is one of ForbiddenAccountIDs.
	Allowed []string
}

// Error names the account and the attribute.
func (e *AccountError) Error() string {
	if e.Allowed == nil {
		return fmt.Sprintf("the credentials belong to account %s, which is one of "+
			"forbidden_account_ids. Use credentials for another account", e.Account)
	}
	return fmt.Sprintf("the credentials belong to account %s, which is not one of "+
		"allowed_account_ids %v. Use credentials for an allowed account", e.Account, e.Allowed)
}

// CredentialsError says that no credentials were found, or that they are not accepted.
type CredentialsError struct {
	Problem string

	cause error
}

// Error describes the attempt and the last response.
func (e *CredentialsError) Error() string { return e.Problem }

// Unwrap returns the SDK's error, redacted.
func (e *CredentialsError) Unwrap() error { return e.cause }
