package connection

import (
	"fmt"
	"slices"

	"github.com/hashicorp/terraform-plugin-framework/types"

	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/provider/attrs"
)

type awsModel struct {
	Region                    types.String `tfsdk:"region"`
	Profile                   types.String `tfsdk:"profile"`
	AccessKey                 types.String `tfsdk:"access_key"`
	SecretKey                 types.String `tfsdk:"secret_key"`
	Token                     types.String `tfsdk:"token"`
	SharedConfigFiles         types.List   `tfsdk:"shared_config_files"`
	SharedCredentialsFiles    types.List   `tfsdk:"shared_credentials_files"`
	AssumeRole                types.List   `tfsdk:"assume_role"`
	AssumeRoleWithWebIdentity types.Object `tfsdk:"assume_role_with_web_identity"`
	AllowedAccountIDs         types.Set    `tfsdk:"allowed_account_ids"`
	ForbiddenAccountIDs       types.Set    `tfsdk:"forbidden_account_ids"`
	Endpoints                 types.Object `tfsdk:"endpoints"`
	CustomCABundle            types.String `tfsdk:"custom_ca_bundle"`
	HTTPProxy                 types.String `tfsdk:"http_proxy"`
	HTTPSProxy                types.String `tfsdk:"https_proxy"`
	NoProxy                   types.String `tfsdk:"no_proxy"`
	Insecure                  types.Bool   `tfsdk:"insecure"`
	MaxRetries                types.Int64  `tfsdk:"max_retries"`
	RetryMode                 types.String `tfsdk:"retry_mode"`
	UseFIPSEndpoint           types.Bool   `tfsdk:"use_fips_endpoint"`
	UseDualStackEndpoint      types.Bool   `tfsdk:"use_dualstack_endpoint"`
	SkipCredentialsValidation types.Bool   `tfsdk:"skip_credentials_validation"`
	SkipMetadataAPICheck      types.Bool   `tfsdk:"skip_metadata_api_check"`
	SkipRequestingAccountID   types.Bool   `tfsdk:"skip_requesting_account_id"`
	MetadataOnly              types.Bool   `tfsdk:"metadata_only"`
	DefaultTags               types.Map    `tfsdk:"default_tags"`
	UserAgent                 types.List   `tfsdk:"user_agent"`
}

type assumeRoleModel struct {
	RoleARN           types.String `tfsdk:"role_arn"`
	SessionName       types.String `tfsdk:"session_name"`
	ExternalID        types.String `tfsdk:"external_id"`
	Duration          types.String `tfsdk:"duration"`
	Policy            types.String `tfsdk:"policy"`
	PolicyARNs        types.Set    `tfsdk:"policy_arns"`
	SourceIdentity    types.String `tfsdk:"source_identity"`
	Tags              types.Map    `tfsdk:"tags"`
	TransitiveTagKeys types.Set    `tfsdk:"transitive_tag_keys"`
}

type webIdentityModel struct {
	RoleARN     types.String `tfsdk:"role_arn"`
	SessionName types.String `tfsdk:"session_name"`
	Token       types.String `tfsdk:"web_identity_token"`
	TokenFile   types.String `tfsdk:"web_identity_token_file"`
	Duration    types.String `tfsdk:"duration"`
	Policy      types.String `tfsdk:"policy"`
	PolicyARNs  types.Set    `tfsdk:"policy_arns"`
}

type endpointsModel struct {
	SecretsManager types.String `tfsdk:"secretsmanager"`
	SSM            types.String `tfsdk:"ssm"`
	STS            types.String `tfsdk:"sts"`
}

// AWSField is the provider's aws object, with the names of the hashicorp/aws provider.
func AWSField() attrs.Field {
	session := map[string]attrs.Field{
		"role_arn":     {Required: true, Description: "IAM role ARN."},
		"session_name": text("Session name."),
		"duration":     text("Session duration, from `15m` to `12h`."),
		"policy":       text("JSON policy that restricts the session."),
		"policy_arns":  {Kind: attrs.TextSet, Description: "Managed policies that restrict the session."},
	}
	role := attrs.With(session, map[string]attrs.Field{
		"external_id":     sensitive("External ID."),
		"source_identity": text("Source identity."),
		"tags": {Kind: attrs.TextMap, MapChecks: attrs.NoNulls(),
			Description: "Session tags."},
		"transitive_tag_keys": {Kind: attrs.TextSet, Description: "Tag keys that later roles inherit."},
	})
	web := attrs.With(session, map[string]attrs.Field{
		"web_identity_token":      sensitive("OIDC or OAuth token."),
		"web_identity_token_file": text("Token file, reread whenever credentials are renewed."),
	})
	const description = "AWS connection, used only by AWS stores. Names follow hashicorp/aws. " +
		"Attributes override environment variables, which override the shared files."
	return attrs.Field{Kind: attrs.Object, Description: description, Fields: map[string]attrs.Field{
		"region": text("Region of a store that names no region in its own `region` or ARN. Defaults to " +
			"`AWS_REGION`, `AWS_DEFAULT_REGION`, the profile's region, and then the EC2 instance's region."),
		"profile":    text("Name of an existing profile (`AWS_PROFILE`, `AWS_DEFAULT_PROFILE`)."),
		"access_key": text("Access key ID (`AWS_ACCESS_KEY_ID`)."),
		"secret_key": sensitive("Secret access key (`AWS_SECRET_ACCESS_KEY`)."),
		"token":      sensitive("Session token (`AWS_SESSION_TOKEN`)."),
		"shared_config_files": {Kind: attrs.Texts,
			Description: "Config files. Default `~/.aws/config`."},
		"shared_credentials_files": {Kind: attrs.Texts,
			Description: "Credentials files. Default `~/.aws/credentials`."},
		"assume_role": {Kind: attrs.Objects, Fields: role,
			Description: "Chain of roles to assume, in order."},
		"assume_role_with_web_identity": {Kind: attrs.Object, Fields: web,
			Description: "Role to assume with either `web_identity_token` or `web_identity_token_file`."},
		"allowed_account_ids": {Kind: attrs.TextSet,
			Description: "Refuse credentials from any other account."},
		"forbidden_account_ids": {Kind: attrs.TextSet, Description: "Accounts to refuse."},
		"endpoints": {Kind: attrs.Object, Description: "Custom endpoints (`AWS_ENDPOINT_URL`, the " +
			"profile). Setting any endpoint blocks requests to all other hosts.",
			Fields: map[string]attrs.Field{
				"secretsmanager": text("Secrets Manager URL (`AWS_ENDPOINT_URL_SECRETS_MANAGER`)."),
				"ssm":            text("Systems Manager URL (`AWS_ENDPOINT_URL_SSM`)."),
				"sts":            text("STS URL (`AWS_ENDPOINT_URL_STS`)."),
			}},
		"custom_ca_bundle": text("Path of a PEM file that replaces the system CAs (`AWS_CA_BUNDLE`)."),
		"http_proxy": sensitive("Proxy for `http://` endpoints only (`HTTP_PROXY`). AWS itself needs " +
			"`https_proxy`."),
		"https_proxy": sensitive("Proxy for HTTPS requests (`HTTPS_PROXY`)."),
		"no_proxy":    text("Hosts that bypass the proxy (`NO_PROXY`)."),
		"insecure":    flag("Skip TLS certificate verification."),
		"max_retries": {Kind: attrs.Number,
			Description: "Retries per request (`AWS_MAX_ATTEMPTS` minus one). Default 5."},
		"retry_mode":                  text("`standard` or `adaptive` (`AWS_RETRY_MODE`)."),
		"use_fips_endpoint":           flag("Use FIPS endpoints (`AWS_USE_FIPS_ENDPOINT`)."),
		"use_dualstack_endpoint":      flag("Use dual-stack endpoints (`AWS_USE_DUALSTACK_ENDPOINT`)."),
		"skip_credentials_validation": flag("Skip validating credentials with STS."),
		"skip_metadata_api_check":     flag("Disable EC2 metadata (`AWS_EC2_METADATA_DISABLED`)."),
		"skip_requesting_account_id": flag("Do not record the account ID. Does not skip STS " +
			"validation. Conflicts with `allowed_account_ids` and `forbidden_account_ids`."),
		"metadata_only": flag("Never ask for the value of an AWS store (`BILLET_AWS_METADATA_ONLY`). " +
			"A Secrets Manager resource without `state_dir` then detects drift by the secret's version; " +
			"whatever needs the value fails. Default `false`."),
		"default_tags": {Kind: attrs.TextMap, MapChecks: attrs.NoNulls(),
			Description: "Tags for secrets, and for parameters that set `tags`. The store's tags take " +
				"precedence."},
		"user_agent": {Kind: attrs.Texts, Description: "Products to append to the user agent."},
	}}
}

// AWSSettings converts the aws object to client settings. As in KubernetesSettings, unknown
// attributes are listed in Unknown.
func AWSSettings(value types.Object) (awsclient.Settings, InvalidSettings) {
	if value.IsUnknown() {
		return awsclient.Settings{Unknown: []string{"aws"}}, nil
	}
	if value.IsNull() {
		return awsclient.Settings{}, nil
	}
	var model awsModel
	var found InvalidSettings
	attrs.Fill(&model, value)
	settings := awsclient.Settings{
		Region: model.Region.ValueString(), Profile: model.Profile.ValueString(),
		AccessKey: model.AccessKey.ValueString(), SecretKey: secretOf(model.SecretKey),
		Token:                  secretOf(model.Token),
		SharedConfigFiles:      stringsWithNulls(model.SharedConfigFiles.Elements()),
		SharedCredentialsFiles: stringsWithNulls(model.SharedCredentialsFiles.Elements()),
		AllowedAccountIDs:      guardValues(model.AllowedAccountIDs),
		ForbiddenAccountIDs:    guardValues(model.ForbiddenAccountIDs),
		CustomCABundle:         model.CustomCABundle.ValueString(),
		HTTPProxy:              model.HTTPProxy.ValueString(),
		HTTPSProxy:             model.HTTPSProxy.ValueString(),
		NoProxy:                model.NoProxy.ValueString(), Insecure: model.Insecure.ValueBool(),
		RetryMode:                 model.RetryMode.ValueString(),
		UseFIPSEndpoint:           model.UseFIPSEndpoint.ValueBoolPointer(),
		UseDualStackEndpoint:      model.UseDualStackEndpoint.ValueBoolPointer(),
		SkipCredentialsValidation: model.SkipCredentialsValidation.ValueBool(),
		SkipMetadataAPICheck:      model.SkipMetadataAPICheck.ValueBoolPointer(),
		SkipRequestingAccountID:   model.SkipRequestingAccountID.ValueBool(),
		DefaultTags:               attrs.TextsOf(model.DefaultTags),
		UserAgent:                 found.Texts("user_agent", model.UserAgent.Elements()),
		// No check depends on tags, so an unknown tag must not defer the checks.
		Unknown: slices.DeleteFunc(attrs.UnknownLeaves("", value), func(name string) bool {
			return name == "default_tags"
		}),
	}
	if !model.MaxRetries.IsNull() && !model.MaxRetries.IsUnknown() {
		retries := int(model.MaxRetries.ValueInt64())
		settings.MaxRetries = &retries
	}
	found.roles(model, &settings)
	if !model.Endpoints.IsNull() && !model.Endpoints.IsUnknown() {
		var endpoints endpointsModel
		attrs.Fill(&endpoints, model.Endpoints)
		settings.Endpoints = awsclient.Endpoints{
			SecretsManager: endpoints.SecretsManager.ValueString(), SSM: endpoints.SSM.ValueString(),
			STS: endpoints.STS.ValueString(),
		}
	}
	return settings, found
}

func (f *InvalidSettings) roles(model awsModel, settings *awsclient.Settings) {
	for i, element := range model.AssumeRole.Elements() {
		var role assumeRoleModel
		value, ok := element.(types.Object)
		if !ok || value.IsUnknown() || value.IsNull() {
			settings.AssumeRole = append(settings.AssumeRole, awsclient.AssumeRole{})
			continue // listed in Unknown, or rejected for its missing ARN
		}
		at := fmt.Sprintf("assume_role[%d]", i)
		attrs.Fill(&role, value)
		settings.AssumeRole = append(settings.AssumeRole, awsclient.AssumeRole{
			RoleARN: role.RoleARN.ValueString(), SessionName: role.SessionName.ValueString(),
			ExternalID: secretOf(role.ExternalID), Policy: role.Policy.ValueString(),
			Duration:       f.Duration(at+".duration", role.Duration),
			PolicyARNs:     f.Texts(at+".policy_arns", role.PolicyARNs.Elements()),
			SourceIdentity: role.SourceIdentity.ValueString(), Tags: attrs.TextsOf(role.Tags),
			TransitiveTagKeys: f.Texts(at+".transitive_tag_keys", role.TransitiveTagKeys.Elements()),
		})
	}
	if model.AssumeRoleWithWebIdentity.IsNull() || model.AssumeRoleWithWebIdentity.IsUnknown() {
		return
	}
	var web webIdentityModel
	attrs.Fill(&web, model.AssumeRoleWithWebIdentity)
	settings.AssumeRoleWithWebIdentity = &awsclient.WebIdentity{
		RoleARN: web.RoleARN.ValueString(), SessionName: web.SessionName.ValueString(),
		Token: secretOf(web.Token), TokenFile: web.TokenFile.ValueString(),
		Policy:     web.Policy.ValueString(),
		Duration:   f.Duration("assume_role_with_web_identity.duration", web.Duration),
		PolicyARNs: f.Texts("assume_role_with_web_identity.policy_arns", web.PolicyARNs.Elements()),
	}
}
