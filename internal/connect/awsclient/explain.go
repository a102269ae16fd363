package awsclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"strings"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/ssocreds"
	"github.com/aws/smithy-go"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// endedBy adds the context's *WaitError to err, so that a timeout says what was being waited for.
func endedBy(ctx context.Context, err error) error {
	var timeout *WaitError
	if errors.As(err, &timeout) || !errors.As(context.Cause(ctx), &timeout) {
		return err
	}
	return errors.Join(timeout, err)
}

// The host commands print these errors too, so a remedy names a flag or an environment variable
// beside each provider attribute.
const (
	noCredentials     = "no AWS credentials"
	credentialsRemedy = "Set AWS_PROFILE, or AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or attach " +
		"an IAM role to this machine. In Terraform, you can also set aws.profile"
	regionRemedy = "Set AWS_REGION, aws.region in Terraform, or --region for a host command"
	bundleRemedy = "If a proxy inspects TLS, set AWS_CA_BUNDLE, or aws.custom_ca_bundle in Terraform, " +
		"to the path of a PEM file with the proxy's CA certificate. That file replaces the system's " +
		"CA certificates, so include those too"
)

// certificateRemedies has the causes for which the server's certificate was refused.
var certificateRemedies = map[failure.Cause]string{
	failure.Untrusted:       bundleRemedy + ". " + failure.InstallSystemCAs,
	failure.OutsideValidity: failure.CheckClock,
}

// credentialsFailure is the only constructor of a *CredentialsError. The caller has redacted err, and
// whatever problem quotes of it. Without credentials no request is signed, so nothing was sent.
func (o *opening) credentialsFailure(cause failure.Cause, problem string, err error) error {
	if cause == failure.Other {
		cause = failure.Anonymous
	}
	return &failure.Error{Cause: cause, Outcome: failure.NotSent,
		Err: &CredentialsError{Problem: o.redactor.CleanMessage(problem), cause: err}}
}

// credentialsError explains a failure to assume the role of an attribute or, if role is empty, to
// retrieve the initial credentials.
func (o *opening) credentialsError(ctx context.Context, attribute, role string, err error) error {
	cause, err := causeOf(ctx, err), redactError(o.redactor, err)
	text := err.Error()
	if process, ok := errors.AsType[*credproc.Error](err); ok {
		text = processProblem(process)
	} else if timeout, ok := errors.AsType[*WaitError](err); ok {
		text = endpointPrefix(err) + timeout.Error() + ". Check the network and proxy settings"
	} else if remedy, ok := certificateRemedies[cause]; ok {
		text += ". " + remedy
	} else if o.ssoProfile != "" && role == "" && needsSSOLogin(cause, err) {
		text = fmt.Sprintf("the SSO session of profile %q is missing or has expired. Run:",
			o.ssoProfile) + paste.Block(paste.Command("aws", "sso", "login", "--profile", o.ssoProfile))
	} else if token, ok := errors.AsType[*metadataTokenError](err); ok {
		text = noCredentials + ": " + token.Error() + o.deniedFilesNote()
	} else if role == "" && o.inheritedRole == "" && cause != failure.ProxyUnusable {
		text = noCredentials + ": " + strings.TrimSuffix(text, ".") + o.deniedFilesNote() + ". " + o.noCredentialsRemedy()
	} else if cause == failure.Unauthorised {
		text = strings.TrimSuffix(text, ".") + ". " + roleRemedy(text)
	}
	if role != "" {
		text = attribute + ": cannot assume role " + role + ": " + text
	} else if o.inheritedRole != "" {
		text = "cannot assume role " + o.inheritedRole + ": " + text
	}
	return o.credentialsFailure(cause, text, err)
}

// processProblem adds the remedy to the failure of a credential_process.
func processProblem(process *credproc.Error) string {
	return process.Error() + "\n\nRun the command by hand to check whether it needs a login"
}

// noCredentialsRemedy advises selecting a profile only if none is selected.
func (o *opening) noCredentialsRemedy() string {
	remedy := credentialsRemedy
	if selected := cmp.Or(o.settings.Profile, o.sdkEnv.SharedConfigProfile); selected != "" {
		remedy = fmt.Sprintf("Check the credentials of profile %q in the AWS config and credentials "+
			"files, or select a different profile", selected)
	}
	return cmp.Or(o.sudoRemedy(), remedy)
}

// roleRemedy is for a denial by STS, which marks an explicit deny only in its message.
func roleRemedy(message string) string {
	if strings.Contains(message, "explicit deny") {
		return "No grant overrides an explicit deny: use a caller that the policy allows, or ask the " +
			"policy's owner"
	}
	return "Check that the role's trust policy allows the caller"
}

// needsSSOLogin classifies the error of an SSO profile. The SDK has no error type for a session
// that cannot be renewed, so an unclassified error counts too.
func needsSSOLogin(cause failure.Cause, err error) bool {
	var (
		invalid  *ssocreds.InvalidTokenError
		blocked  *EndpointError
		response smithy.APIError
	)
	return errors.As(err, &invalid) || errors.Is(err, fs.ErrNotExist) ||
		cause == failure.Unauthenticated ||
		cause == failure.Anonymous && !errors.As(err, &blocked) && !errors.As(err, &response)
}

// identityError distinguishes rejected credentials from an STS that did not respond.
func (o *opening) identityError(ctx context.Context, err error) error {
	cause, err := causeOf(ctx, err), redactError(o.redactor, err)
	text := strings.TrimSuffix(err.Error(), ".")
	if timeout, ok := errors.AsType[*WaitError](err); ok {
		text = endpointPrefix(err) + timeout.Error()
	}
	switch cause {
	case failure.Unauthenticated, failure.Unauthorised:
		text = "STS does not accept the credentials: " + text + ". Renew or replace the credentials"
	case failure.Untrusted, failure.OutsideValidity: // without the validation, the store's request would fail in the same way
		text = "cannot validate the credentials because STS is not trusted: " + text + ". " + certificateRemedies[cause]
	case failure.Unreachable, failure.Intercepted, failure.Slow, failure.Busy:
		text = "cannot validate the credentials because STS is " + cause.String() + ": " + text
		if !o.guardsAccount() {
			text += ". If this network has no access to STS, set aws.skip_credentials_validation"
		}
	default:
		text = "cannot validate the credentials: " + text
	}
	return o.credentialsFailure(cause, text, err)
}

// loadError explains an error of the SDK's configuration loader.
func (o *opening) loadError(err error) error {
	var (
		missing config.SharedConfigProfileNotExistError
		source  config.SharedConfigAssumeRoleError
		mfa     config.AssumeRoleTokenProviderNotSetError
		broken  config.SharedConfigLoadError
	)
	switch {
	case errors.As(err, &source):
		return o.profileError(err, fmt.Sprintf("source_profile %q for role %s is missing, has no "+
			"credentials or forms a cycle", source.Profile, source.RoleARN)+o.deniedFilesNote(),
			"Correct source_profile in the AWS config file")
	case errors.As(err, &missing):
		return o.missingProfile(err)
	case errors.As(err, &mfa):
		return o.profileError(err,
			fmt.Sprintf("%q uses mfa_serial, but MFA prompts are not supported", o.profile()),
			exportRemedy(o.profile()))
	case errors.As(err, &broken):
		return o.profileError(err, "cannot load "+broken.Filename,
			"Check the file's syntax and permissions")
	}
	// The SDK's text names the profile's key or the variable, such as retry_mode or AWS_MAX_ATTEMPTS.
	invalid := &setting.Error{
		Problem: "the AWS SDK for Go cannot load the AWS configuration: " + o.redactor.Clean(err.Error()),
		Remedy:  "Correct or remove that setting in the profile or the environment", Cause: err,
	}
	if strings.Contains(invalid.Problem, "RetryMode") {
		invalid.Remedy = `Unlike the AWS CLI, the SDK has no "legacy" mode. Set retry_mode in the profile, ` +
			`or AWS_RETRY_MODE, to "standard" or "adaptive", or remove the setting`
	}
	return invalid
}

// exportRemedy is for a profile that only the AWS CLI can resolve. The eval keeps the credentials
// off the screen. The aws.profile attribute would take precedence over them.
func exportRemedy(profile string) string {
	return "Export the credentials with AWS CLI v2 and, in Terraform, leave aws.profile unset:" +
		paste.Block(`eval "$(aws configure export-credentials --format env --profile `+
			paste.Quote(profile)+`)"`)
}
