package awsclient

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/arn"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/aws-sdk-go-v2/service/sts/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// sessionName is the default role session name.
const sessionName = setting.Product

// The SDK takes each of these settings from the first variable that is set.
var (
	accessKeyVariables = []string{"AWS_ACCESS_KEY_ID", "AWS_ACCESS_KEY"}
	secretKeyVariables = []string{"AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY"}
	containerVariables = []string{
		"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI",
	}
)

// checkEnvironmentKeys rejects an access key without its secret key, and the reverse. The SDK would
// silently move on to the next source, and use different credentials or the metadata service.
func (o *opening) checkEnvironmentKeys() error {
	if o.ownCredentials() != nil || o.settings.Profile != "" {
		return nil
	}
	access := o.firstSet(accessKeyVariables...)
	secret := o.firstSet(secretKeyVariables...)
	switch {
	case access != "" && secret == "":
		return &setting.Error{Attribute: "access_key", Variable: access,
			Problem: "is set without AWS_SECRET_ACCESS_KEY", Remedy: "Set both or neither"}
	case access == "" && secret != "":
		return &setting.Error{Attribute: "secret_key", Variable: secret,
			Problem: "is set without AWS_ACCESS_KEY_ID", Remedy: "Set both or neither"}
	}
	return nil
}

// firstSet returns the name of the first variable that is set, or "".
func (o *opening) firstSet(variables ...string) string {
	for _, variable := range variables {
		if o.env.Get(variable) != "" {
			return variable
		}
	}
	return ""
}

// assumesRole reports whether the credentials come from STS.
func (o *opening) assumesRole() bool {
	return o.inheritedRole != "" || len(o.settings.AssumeRole) > 0 ||
		o.settings.AssumeRoleWithWebIdentity != nil
}

// assumeRoles assumes the web identity role, if any, and then each role of the chain. Each set of
// credentials is fetched at once, so that an error names the failing role instead of surfacing at
// the first read of a secret.
func (o *opening) assumeRoles(ctx context.Context, cfg *aws.Config) error {
	if web := o.settings.AssumeRoleWithWebIdentity; web != nil {
		cfg.Credentials = o.registering(cacheUntilExpiry(o.webIdentity(*cfg, web)))
		if err := o.fetch(ctx, cfg, "assume_role_with_web_identity", web.RoleARN); err != nil {
			return err
		}
	} else if err := o.fetch(ctx, cfg, "", ""); err != nil {
		return err
	}
	for i, role := range o.settings.AssumeRole {
		cfg.Credentials = o.registering(cacheUntilExpiry(stscreds.NewAssumeRoleProvider(
			o.sts(*cfg), role.RoleARN, role.options)))
		attribute := fmt.Sprintf("assume_role[%d]", i)
		if err := o.fetch(ctx, cfg, attribute, role.RoleARN); err != nil {
			return err
		}
	}
	return nil
}

// cacheUntilExpiry reports a failed renewal of a configured role. Given the provider itself, the
// SDK's cache would go on signing with the expired credentials and only log the reason.
func cacheUntilExpiry(provider aws.CredentialsProvider) aws.CredentialsProvider {
	return aws.NewCredentialsCache(aws.CredentialsProviderFunc(provider.Retrieve))
}

// inheritedRoleOf returns the role that the SDK assumes for the profile or the environment, or "".
func (o *opening) inheritedRoleOf(provider aws.CredentialsProvider) string {
	switch {
	case !aws.IsCredentialsProvider(provider, (*stscreds.AssumeRoleProvider)(nil)) &&
		!aws.IsCredentialsProvider(provider, (*stscreds.WebIdentityRoleProvider)(nil)):
		return ""
	case o.usesProfile():
		return o.shared.RoleARN
	}
	return o.sdkEnv.RoleARN
}

// renewAtExpiry reports a failed renewal, as cacheUntilExpiry does, for a role whose cache the SDK
// has built. Once emptied, the cache has no expired credentials to fall back on, so it returns the
// error from STS.
func renewAtExpiry(cache *aws.CredentialsCache) aws.CredentialsProvider {
	return aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		found, err := cache.Retrieve(ctx)
		if err != nil || !found.Expired() {
			return found, err
		}
		cache.Invalidate()
		return cache.Retrieve(ctx)
	})
}

func (o *opening) webIdentity(
	cfg aws.Config, web *WebIdentity,
) *stscreds.WebIdentityRoleProvider {
	var token stscreds.IdentityTokenRetriever = fixedToken{web.Token}
	if web.TokenFile != "" {
		token = stscreds.IdentityTokenFile(o.tokenFile)
	}
	return stscreds.NewWebIdentityRoleProvider(o.sts(cfg), web.RoleARN, token,
		func(p *stscreds.WebIdentityRoleOptions) {
			p.RoleSessionName = cmp.Or(web.SessionName, sessionName)
			p.Duration = web.Duration
			p.Policy = optional(web.Policy)
			p.PolicyARNs = policyARNs(web.PolicyARNs)
		})
}

// fixedToken is a token given in the configuration.
type fixedToken struct{ token setting.Secret }

// GetIdentityToken implements stscreds.IdentityTokenRetriever.
func (f fixedToken) GetIdentityToken() ([]byte, error) { return []byte(f.token.Reveal()), nil }

func (r AssumeRole) options(p *stscreds.AssumeRoleOptions) {
	p.RoleSessionName = cmp.Or(r.SessionName, sessionName)
	p.Duration = r.Duration
	p.ExternalID = optional(r.ExternalID.Reveal())
	p.Policy = optional(r.Policy)
	p.PolicyARNs = policyARNs(r.PolicyARNs)
	p.SourceIdentity = optional(r.SourceIdentity)
	p.TransitiveTagKeys = r.TransitiveTagKeys
	for _, key := range slices.Sorted(maps.Keys(r.Tags)) {
		value := r.Tags[key]
		p.Tags = append(p.Tags, types.Tag{Key: &key, Value: &value})
	}
}

// sts returns an STS client that uses the credentials in cfg and the configured endpoint.
func (o *opening) sts(cfg aws.Config) *sts.Client {
	return sts.NewFromConfig(cfg, o.configureSTS)
}

// fetch retrieves the credentials in cfg.
func (o *opening) fetch(ctx context.Context, cfg *aws.Config, attribute, role string) error {
	if cfg.Credentials == nil {
		return o.credentialsFailure(failure.Anonymous,
			noCredentials+". "+o.noCredentialsRemedy(), nil)
	}
	// An external ID is often built from the account ID or the name of the role.
	if named, err := arn.Parse(role); err == nil {
		o.redactor.Show(role, named.AccountID)
	}
	ctx, cancel := context.WithTimeoutCause(ctx, o.waits.whole,
		&WaitError{For: "credentials", After: o.waits.whole})
	defer cancel()
	_, err := cfg.Credentials.Retrieve(ctx)
	if err == nil {
		return nil
	}
	return o.credentialsError(ctx, attribute, role, endedBy(ctx, err))
}

func optional(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

func policyARNs(arns []string) []types.PolicyDescriptorType {
	var policies []types.PolicyDescriptorType
	for _, arn := range arns {
		policies = append(policies, types.PolicyDescriptorType{Arn: &arn})
	}
	return policies
}
