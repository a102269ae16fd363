package awsclient

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	ststypes "github.com/aws/aws-sdk-go-v2/service/sts/types"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
)

// registerSettings registers the credentials of the configuration and the environment for
// redaction.
func (o *opening) registerSettings() {
	credentials := []string{o.settings.SecretKey.Reveal(), o.settings.Token.Reveal()}
	for _, variable := range []string{
		"AWS_SECRET_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_SESSION_TOKEN",
		"AWS_CONTAINER_AUTHORIZATION_TOKEN",
	} {
		credentials = append(credentials, o.env.Get(variable))
	}
	o.redactor.AddAWSCredentials(credentials...)
	for _, id := range []string{o.settings.AccessKey, o.env.Get("AWS_ACCESS_KEY_ID"), o.env.Get("AWS_ACCESS_KEY")} {
		o.redactor.AddAccessKeyID(id)
	}
	for _, name := range []string{"AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI"} {
		if at, err := url.Parse(o.env.Get(name)); err == nil {
			o.redactor.AddText(strings.ReplaceAll(at.Path, "/", " ") + " " + at.RawQuery)
		}
	}
	for _, role := range o.settings.AssumeRole {
		o.redactor.AddText(role.ExternalID.Reveal()) // an external ID may be an ordinary word
	}
	if web := o.settings.AssumeRoleWithWebIdentity; web != nil {
		o.redactor.Add(web.Token.Reveal())
	}
	for _, address := range []string{
		o.settings.HTTPProxy, o.settings.HTTPSProxy, o.env.Get("HTTP_PROXY"), o.env.Get("http_proxy"),
		o.env.Get("HTTPS_PROXY"), o.env.Get("https_proxy"),
	} {
		o.redactor.AddProxy(address)
	}
}

// registering registers every credential that inner returns, now and at each renewal. Errors of the
// SDK's credential providers and caches leave only through here, classified and redacted.
func (o *opening) registering(inner aws.CredentialsProvider) aws.CredentialsProvider {
	if inner == nil || aws.IsCredentialsProvider(inner, aws.AnonymousCredentials{}) {
		return inner
	}
	return aws.CredentialsProviderFunc(func(ctx context.Context) (aws.Credentials, error) {
		found, err := o.processWait.retrieve(ctx, inner)
		o.redactor.AddAWSCredentials(found.SecretAccessKey, found.SessionToken)
		if err == nil {
			return found, nil
		}
		cause, err := causeOf(ctx, err), redactError(o.redactor, err)
		problem := err.Error()
		if process, ok := errors.AsType[*credproc.Error](err); ok {
			problem = processProblem(process) // without the SDK's prefixes
		}
		return found, o.credentialsFailure(cause, problem, err)
	})
}

// addRegistration registers the secrets of each call before any response can quote them.
func (o *opening) addRegistration(stack *middleware.Stack) error {
	values := middleware.InitializeMiddlewareFunc("BilletRegisterValues", func(
		ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
	) (middleware.InitializeOutput, middleware.Metadata, error) {
		o.registerInput(in.Parameters)
		out, metadata, err := next.HandleInitialize(ctx, in)
		o.registerOutput(out.Result)
		return out, metadata, err
	})
	headers := middleware.DeserializeMiddlewareFunc("BilletRegisterHeaders", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		if request, ok := in.Request.(*smithyhttp.Request); ok {
			o.registerHeaders(request.Header)
		}
		return next.HandleDeserialize(ctx, in)
	})
	return errors.Join(
		stack.Initialize.Add(values, middleware.Before), stack.Deserialize.Add(headers, middleware.Before))
}

// registerHeaders registers the credentials that only the SDK has read: those of a source profile or
// an SSO session, and a container's token file. The response to a wrong signature quotes the token.
func (o *opening) registerHeaders(header http.Header) {
	o.redactor.AddAWSCredentials(header.Get("X-Amz-Security-Token"), header.Get("X-Amz-Sso_bearer_token"))
	if authorization := header.Get("Authorization"); strings.HasPrefix(authorization, "AWS4-") {
		o.redactor.AddAccessKeyID(signer(authorization))
	} else {
		o.redactor.AddAWSCredentials(authorization, authorization[strings.LastIndex(authorization, " ")+1:])
	}
}

// signer returns the access key ID in a SigV4 Authorization header: the part of the credential
// before the date, region, service and aws4_request.
func signer(authorization string) string {
	_, rest, _ := strings.Cut(authorization, "Credential=")
	scope, _, _ := strings.Cut(rest, ",")
	parts := strings.Split(scope, "/")
	return strings.Join(parts[:max(0, len(parts)-4)], "/")
}

// registerInput registers the secrets in a request for redaction.
func (o *opening) registerInput(parameters any) {
	switch in := parameters.(type) {
	case *sts.AssumeRoleWithWebIdentityInput:
		o.redactor.Add(aws.ToString(in.WebIdentityToken))
	case *secretsmanager.CreateSecretInput:
		o.registerValue(in.SecretString, in.SecretBinary)
	case *secretsmanager.PutSecretValueInput:
		o.registerValue(in.SecretString, in.SecretBinary)
	case *ssm.PutParameterInput:
		o.registerValue(in.Value, nil)
	}
}

// registerOutput registers the secrets in a response for redaction.
func (o *opening) registerOutput(result any) {
	switch out := result.(type) {
	case *sts.AssumeRoleOutput:
		o.registerSession(out.Credentials)
	case *sts.AssumeRoleWithWebIdentityOutput:
		o.registerSession(out.Credentials)
	case *secretsmanager.GetSecretValueOutput:
		o.registerValue(out.SecretString, out.SecretBinary)
	case *ssm.GetParameterOutput:
		if out.Parameter != nil {
			o.registerValue(out.Parameter.Value, nil)
		}
	}
}

func (o *opening) registerSession(found *ststypes.Credentials) {
	if found != nil {
		o.redactor.Add(aws.ToString(found.SecretAccessKey), aws.ToString(found.SessionToken))
	}
}

func (o *opening) registerValue(text *string, binary []byte) {
	o.redactor.AddStoreValue(aws.ToString(text))
	o.redactor.AddStoreValue(string(binary))
}
