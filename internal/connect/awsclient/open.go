package awsclient

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/ec2rolecreds"
	"github.com/aws/aws-sdk-go-v2/credentials/endpointcreds"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/logging"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// open loads the configuration, retrieves credentials, assumes the roles and validates the result
// with STS. An error is a *failure.Error around setting.Errors, *setting.Error, *CredentialsError or
// *AccountError. An Account returned with an error is valid only for Region.
//
// The SDK reads the real environment, whatever process.Env returns.
func (a Settings) open(
	ctx context.Context, process setting.Process, fallback regionSource,
) (*Account, error) {
	return (&opening{
		settings: a, env: process.Env, userAgent: process.UserAgent, transport: process.Transport,
		redactor: process.Redactor, waits: productionWaits, trace: process.Trace, fallbackRegion: fallback,
	}).open(ctx)
}

func (o *opening) open(ctx context.Context) (*Account, error) {
	if o.redactor == nil {
		o.redactor = redact.New() // errors are redacted even without a shared redactor
	}
	o.registerSettings()
	account, err := o.find(ctx)
	if _, classified := errors.AsType[*failure.Error](err); err != nil && !classified {
		err = &failure.Error{Cause: causeOf(ctx, err), Outcome: failure.NotSent, Err: redactError(o.redactor, err)}
	}
	return account, err
}

func (o *opening) find(ctx context.Context) (*Account, error) {
	if errs := o.settings.Validate(); len(errs) > 0 {
		return nil, setting.Errors(errs)
	}
	if len(o.settings.Unknown) > 0 {
		return nil, &setting.Error{Attribute: o.settings.Unknown[0],
			Problem: "is not known yet", Remedy: "Apply the resources that this value depends on first"}
	}
	if err := cmp.Or(o.checkEnvironmentKeys(), o.readFiles(ctx)); err != nil {
		return nil, err
	}
	o.guard = &hostGuard{profile: o.profile()}
	cfg, err := o.load(ctx)
	if err != nil {
		return nil, err
	}
	if cfg.Region == "" {
		return nil, &setting.Error{Attribute: "region",
			Problem: errNoRegion.Error(), Remedy: regionRemedy, Cause: errNoRegion}
	}
	regionErr := o.checkRegionLine()
	if regionErr != nil && (o.assumesRole() || o.identifies()) {
		return nil, regionErr
	}
	err = o.assumeRoles(ctx, &cfg)
	found := &Account{config: cfg, endpoints: o.endpoints, clients: map[string]*regional{},
		forbidden: o.settings.ForbiddenAccountIDs, regionErr: regionErr}
	found.config.APIOptions = append(slices.Clone(cfg.APIOptions), ClassifyErrors(o.redactor))
	if err == nil {
		found.id, err = o.identify(ctx, cfg)
	}
	return found, err
}

// load loads the SDK configuration twice. The first pass, without credentials, reads the endpoint
// and retry settings of the environment and the profile. The second pass builds credential clients
// that use those settings.
func (o *opening) load(ctx context.Context) (aws.Config, error) {
	attempts := 0 // the SDK treats zero values as unset
	if o.settings.MaxRetries != nil {
		attempts = *o.settings.MaxRetries + 1
	}
	first, err := o.loadWith(ctx, config.WithRetryMaxAttempts(attempts),
		config.WithRetryMode(aws.RetryMode(o.settings.RetryMode)),
		config.WithCredentialsProvider(aws.AnonymousCredentials{}))
	if err != nil {
		return aws.Config{}, err
	}
	if o.endpoints, err = o.resolveEndpoints(first); err != nil {
		return aws.Config{}, err
	}
	metadata := o.metadataClient(first)
	options := []func(*config.LoadOptions) error{
		config.WithCredentialsProvider(o.ownCredentials()),
		config.WithRetryer(retryer(first)),
		config.WithAPIOptions(o.middleware()),
		config.WithEC2RoleCredentialOptions(func(r *ec2rolecreds.Options) { r.Client = metadata }),
		// The SDK's default client would fetch container credentials through a proxy.
		config.WithEndpointCredentialOptions(func(e *endpointcreds.Options) {
			e.HTTPClient = o.httpClient()
		}),
		config.WithAssumeRoleCredentialOptions(func(r *stscreds.AssumeRoleOptions) {
			if client, ok := r.Client.(*sts.Client); ok {
				r.Client = sts.New(client.Options(), o.configureSTS)
			}
		}),
		config.WithWebIdentityRoleCredentialOptions(func(w *stscreds.WebIdentityRoleOptions) {
			if client, ok := w.Client.(*sts.Client); ok {
				w.Client = sts.New(client.Options(), o.configureSTS)
			}
		}),
	}
	if first.Region == "" && o.fallbackRegion != nil {
		if o.settings.Region, err = o.fallbackRegion(ctx, metadata); err != nil {
			return aws.Config{}, o.explainMissing(err)
		}
	}
	cfg, err := o.loadWith(ctx, options...)
	if _, badAddress := errors.AsType[*url.Error](err); badAddress {
		return cfg, cmp.Or(o.checkLine(containerVariables...), err)
	} else if err != nil {
		return cfg, err
	}
	if err := cmp.Or(o.checkFallback(cfg), o.checkCredentialLines(cfg.Credentials)); err != nil {
		return cfg, err
	}
	if comesFrom(cfg.Credentials, aws.CredentialSourceSSO, aws.CredentialSourceSSOLegacy) {
		o.ssoProfile = o.sourceProfile().Profile
	}
	o.inheritedRole = o.inheritedRoleOf(cfg.Credentials)
	if cache, ok := cfg.Credentials.(*aws.CredentialsCache); ok && o.inheritedRole != "" {
		cfg.Credentials = renewAtExpiry(cache)
	}
	cfg.Credentials = o.registering(o.replaceProcess(cfg.Credentials))
	return cfg, nil
}

func (o *opening) loadWith(
	ctx context.Context, more ...func(*config.LoadOptions) error,
) (aws.Config, error) {
	bundle, err := o.caBundle()
	if err != nil {
		return aws.Config{}, err
	}
	options := []func(*config.LoadOptions) error{
		config.WithCustomCABundle(bundle),
		config.WithSharedConfigFiles(o.configFiles),
		config.WithSharedCredentialsFiles(o.credentialsFiles),
		config.WithUseFIPSEndpoint(choose(o.settings.UseFIPSEndpoint, aws.FIPSEndpointStateUnset,
			aws.FIPSEndpointStateEnabled, aws.FIPSEndpointStateDisabled)),
		config.WithUseDualStackEndpoint(choose(o.settings.UseDualStackEndpoint,
			aws.DualStackEndpointStateUnset, aws.DualStackEndpointStateEnabled,
			aws.DualStackEndpointStateDisabled)),
		config.WithRegion(o.settings.Region),
		config.WithSharedConfigProfile(o.settings.Profile),
		config.WithHTTPClient(o.httpClient()),
		// No request, response or credential reaches a log, whatever the environment asks for.
		config.WithLogger(logging.Nop{}),
		config.WithClientLogMode(0),
		// The "auto" mode would query the metadata service for the region.
		config.WithDefaultsMode(aws.DefaultsModeLegacy),
	}
	cfg, err := config.LoadDefaultConfig(ctx, append(options, more...)...)
	if err != nil {
		return aws.Config{}, o.loadError(err)
	}
	return cfg, nil
}

// choose maps an optional flag to an SDK state. The unset state defers to the environment and the
// profile.
func choose[T any](flag *bool, unset, yes, no T) T {
	switch {
	case flag == nil:
		return unset
	case *flag:
		return yes
	}
	return no
}
