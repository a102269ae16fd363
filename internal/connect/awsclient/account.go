package awsclient

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/aws/aws-sdk-go-v2/aws"
	awsmiddleware "github.com/aws/aws-sdk-go-v2/aws/middleware"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Account holds validated AWS credentials and the service clients that use them. The clients are
// safe for concurrent use.
type Account struct {
	config    aws.Config
	endpoints map[string]string
	id        string
	forbidden []string
	regionErr error // why the configured region is unusable, or nil

	mu      sync.Mutex
	clients map[string]*regional
}

// regional holds the clients of one region. Clients are cached to reuse their connections.
type regional struct {
	secretsManager *secretsmanager.Client
	ssm            *ssm.Client
}

// Region is the configured region.
func (c *Account) Region() string { return c.config.Region }

// ID returns the account ID, or "" if the ID was not requested.
func (c *Account) ID() string { return c.id }

// Forbids reports whether account is in forbidden_account_ids. The list also applies to the owner
// of a requested resource.
func (c *Account) Forbids(account string) bool { return slices.Contains(c.forbidden, account) }

// Target describes the account, region and endpoints for messages. "" selects the configured
// region.
func (c *Account) Target(region string) string {
	if region == "" {
		region = c.config.Region
	}
	target := "AWS region " + region
	if c.id != "" {
		target = "AWS account " + c.id + ", region " + region
	}
	var addresses []string
	for _, service := range services {
		if address := c.endpoints[service.name]; address != "" {
			addresses = append(addresses, service.name+" at "+address)
		}
	}
	if len(addresses) > 0 {
		target += " (" + strings.Join(addresses, ", ") + ")"
	}
	return target
}

// SecretsManager returns the client for region; "" is the configured region.
func (c *Account) SecretsManager(region string) *secretsmanager.Client {
	return c.in(region).secretsManager
}

// SSM returns the client for region; "" is the configured region.
func (c *Account) SSM(region string) *ssm.Client { return c.in(region).ssm }

func (c *Account) in(region string) *regional {
	if region == "" {
		region = c.config.Region
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if found := c.clients[region]; found != nil {
		return found
	}
	clients := &regional{
		secretsManager: secretsmanager.NewFromConfig(c.config, func(s *secretsmanager.Options) {
			s.Region = region
			setEndpoint(c.endpoints["secretsmanager"], &s.BaseEndpoint, &s.EndpointOptions.UseFIPSEndpoint,
				&s.EndpointOptions.UseDualStackEndpoint)
		}),
		ssm: ssm.NewFromConfig(c.config, func(s *ssm.Options) {
			s.Region = region
			setEndpoint(c.endpoints["ssm"], &s.BaseEndpoint, &s.EndpointOptions.UseFIPSEndpoint,
				&s.EndpointOptions.UseDualStackEndpoint)
		}),
	}
	c.clients[region] = clients
	return clients
}

// identifies reports whether identify calls STS. Without a list of accounts, the call is skipped if
// validation is disabled, or if the custom endpoints do not include STS.
func (o *opening) identifies() bool {
	return o.guardsAccount() || !o.settings.SkipCredentialsValidation && !o.lacksSTSEndpoint()
}

func (o *opening) guardsAccount() bool {
	return len(o.settings.AllowedAccountIDs)+len(o.settings.ForbiddenAccountIDs) > 0
}

func (o *opening) lacksSTSEndpoint() bool { return o.guard.active() && o.endpoints["sts"] == "" }

// identify calls sts:GetCallerIdentity and enforces the allowed and forbidden account lists. It
// returns "" if the call is skipped.
func (o *opening) identify(ctx context.Context, cfg aws.Config) (string, error) {
	if !o.identifies() {
		return "", nil
	}
	if o.lacksSTSEndpoint() {
		return "", &setting.Error{Attribute: "endpoints.sts",
			Problem: "is required to check the account ID when other custom endpoints are set",
			Remedy:  "Set the STS endpoint, or remove allowed_account_ids and forbidden_account_ids"}
	}
	allowed, forbidden := o.settings.AllowedAccountIDs, o.settings.ForbiddenAccountIDs
	ctx, cancel := context.WithTimeoutCause(ctx, o.waits.whole,
		&WaitError{For: "sts:GetCallerIdentity", After: o.waits.whole})
	defer cancel()
	identity, err := o.sts(cfg).GetCallerIdentity(ctx, &sts.GetCallerIdentityInput{})
	if err != nil {
		return "", o.identityError(ctx, endedBy(ctx, err))
	}
	account := aws.ToString(identity.Account)
	switch {
	case len(allowed) > 0 && !slices.Contains(allowed, account):
		return "", &AccountError{Account: account, Allowed: allowed}
	case slices.Contains(forbidden, account):
		return "", &AccountError{Account: account}
	case o.guardsAccount() && account == "":
		return "", o.credentialsFailure(failure.Anonymous, "sts:GetCallerIdentity returned no account ID", nil)
	case o.settings.SkipRequestingAccountID:
		return "", nil
	}
	return account, nil
}

// middleware returns the steps of every call, including the SDK's own calls for credentials.
func (o *opening) middleware() []func(*middleware.Stack) error {
	return []func(*middleware.Stack) error{
		o.addUserAgent, o.addWaits, o.addRegistration, o.addTrace, o.addEndpointSource, addPlainBody,
	}
}

// addUserAgent extends the User-Agent header: the caller's product names go before the SDK's, and
// the configured product names go after.
func (o *opening) addUserAgent(stack *middleware.Stack) error {
	sdk := (*awsmiddleware.RequestUserAgent)(nil).ID()
	if _, exists := stack.Build.Get(sdk); !exists {
		return nil
	}
	return stack.Build.Insert(middleware.BuildMiddlewareFunc("BilletUserAgent", func(
		ctx context.Context, in middleware.BuildInput, next middleware.BuildHandler,
	) (middleware.BuildOutput, middleware.Metadata, error) {
		request, ok := in.Request.(*smithyhttp.Request)
		if !ok {
			return middleware.BuildOutput{}, middleware.Metadata{},
				fmt.Errorf("unknown transport type %T", in.Request)
		}
		products := append([]string{o.userAgent, request.Header.Get("User-Agent")},
			o.settings.UserAgent...)
		request.Header.Set("User-Agent", strings.TrimSpace(strings.Join(products, " ")))
		return next.HandleBuild(ctx, in)
	}), sdk, middleware.After)
}
