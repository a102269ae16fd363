package awsclient

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// ownCredentials returns the credentials set in the configuration, or nil to let the SDK search. A
// web identity needs no initial credentials, so the search is disabled in that case.
func (o *opening) ownCredentials() aws.CredentialsProvider {
	switch {
	case o.settings.AccessKey != "":
		return credentials.NewStaticCredentialsProvider(o.settings.AccessKey,
			o.settings.SecretKey.Reveal(), o.settings.Token.Reveal())
	case o.settings.AssumeRoleWithWebIdentity != nil:
		return aws.AnonymousCredentials{}
	}
	return nil
}

// profile returns the name of the selected profile.
func (o *opening) profile() string {
	return cmp.Or(o.settings.Profile, o.sdkEnv.SharedConfigProfile, config.DefaultSharedConfigProfile)
}

// usesProfile reports whether no other credentials take precedence over the profile's.
func (o *opening) usesProfile() bool {
	return o.ownCredentials() == nil && (o.settings.Profile != "" ||
		!o.sdkEnv.Credentials.HasKeys() && o.sdkEnv.WebIdentityTokenFilePath == "")
}

// sourceProfile returns the end of the source_profile chain, which supplies the first credentials.
func (o *opening) sourceProfile() *config.SharedConfig {
	profile := &o.shared
	for profile.Source != nil {
		profile = profile.Source
	}
	return profile
}

// profileError reports a problem with the selected profile.
func (o *opening) profileError(err error, problem, remedy string) error {
	var variable string
	if o.settings.Profile == "" {
		variable = o.firstSet("AWS_PROFILE", "AWS_DEFAULT_PROFILE")
	}
	return &setting.Error{Attribute: "profile", Variable: variable, Cause: err,
		Problem: problem, Remedy: remedy}
}

func (o *opening) missingProfile(err error) error {
	if hasLineBreak(o.profile()) {
		return o.profileError(err, "has a line break", "Remove the line break")
	}
	return o.explainMissing(o.profileError(err,
		fmt.Sprintf("there is no profile %q in the AWS config or credentials files", o.profile()),
		"Check the profile name and the paths of those files"))
}

// loginSourceError explains the SDK's refusal of a source_profile that has only login_session, and
// returns nil for any other error. The SDK loads the selected profile even if the environment has
// credentials, so exportRemedy would not help.
func (o *opening) loginSourceError(ctx context.Context, err error) error {
	refused, ok := errors.AsType[config.SharedConfigAssumeRoleError](err)
	if !ok {
		return nil
	}
	// A profile that cannot be loaded is empty.
	if source, _ := o.loadProfile(ctx, refused.Profile); source.LoginSession == "" {
		return nil
	}
	name := refused.Profile + "-process"
	command := paste.Command("aws", "configure", "export-credentials",
		"--profile", refused.Profile, "--format", "process")
	return o.profileError(err,
		fmt.Sprintf("source_profile %q for role %s has only a login_session (from aws login), which "+
			"the AWS SDK for Go does not accept as the source of a role", refused.Profile, refused.RoleARN),
		fmt.Sprintf("In the AWS config file, change that source_profile to %q, and add these lines "+
			"without indentation:", name)+paste.Block("[profile "+name+"]", "credential_process = "+command))
}

// checkFallback refuses the machine's role in place of a named profile or credentials file. The SDK
// falls back silently, and the role may belong to another account, whose store would look empty.
func (o *opening) checkFallback(cfg aws.Config) error {
	switch {
	case !comesFrom(cfg.Credentials, aws.CredentialSourceIMDS, aws.CredentialSourceHTTP):
		return nil
	case o.shared.Profile == "" && o.profile() != config.DefaultSharedConfigProfile:
		return o.missingProfile(nil) // named by AWS_DEFAULT_PROFILE
	case o.sourceProfile().CredentialSource == "" &&
		(o.settings.Profile != "" || len(o.settings.SharedCredentialsFiles) > 0):
		return o.profileError(nil, fmt.Sprintf("the profile %q has no credentials", o.profile())+o.deniedFilesNote(),
			"Add credentials to the profile. To use this machine's IAM role instead, remove "+
				"aws.profile and aws.shared_credentials_files")
	}
	return nil
}

// comesFrom reports whether the provider uses any of the sources.
func comesFrom(provider aws.CredentialsProvider, sources ...aws.CredentialSource) bool {
	reporter, ok := provider.(aws.CredentialProviderSource)
	return ok && slices.ContainsFunc(reporter.ProviderSources(), func(source aws.CredentialSource) bool {
		return slices.Contains(sources, source)
	})
}
