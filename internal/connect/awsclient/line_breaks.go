package awsclient

import (
	"cmp"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// A value that comes from a file or a Kubernetes Secret often ends with a line break. The SDK then
// retries a request that it cannot send, or AWS rejects the signature, and neither names the cause.
// Only values in use are checked, because the environment also serves other programs.

// checkCredentialLines checks the values from which the provider takes its credentials.
func (o *opening) checkCredentialLines(provider aws.CredentialsProvider) error {
	switch {
	case o.settings.AccessKey != "":
		return cmp.Or(checkAttributeLine(attrAccess, o.settings.AccessKey),
			checkAttributeLine(attrSecret, o.settings.SecretKey.Reveal()),
			checkAttributeLine(attrToken, o.settings.Token.Reveal()))
	case comesFrom(provider, aws.CredentialSourceEnvVars),
		comesFrom(provider, aws.CredentialSourceProfileNamedProvider) &&
			o.sourceProfile().CredentialSource == "Environment":
		return cmp.Or(o.checkLine(accessKeyVariables...), o.checkLine(secretKeyVariables...),
			o.checkLine("AWS_SESSION_TOKEN"))
	case comesFrom(provider, aws.CredentialSourceEnvVarsSTSWebIDToken):
		return cmp.Or(o.checkLine("AWS_ROLE_ARN"), o.checkLine("AWS_ROLE_SESSION_NAME"))
	case comesFrom(provider, aws.CredentialSourceHTTP):
		return cmp.Or(o.checkLine(containerVariables...),
			o.checkLine("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "AWS_CONTAINER_AUTHORIZATION_TOKEN"))
	}
	return nil
}

// checkRegionLine checks the variable that supplies the region. The error matters only to STS, and
// to a store without a region of its own.
func (o *opening) checkRegionLine() error {
	if o.settings.Region != "" {
		return nil
	}
	return o.checkLine("AWS_REGION", "AWS_DEFAULT_REGION")
}

// checkLine checks the first variable that is set, because the SDK ignores the later variables.
func (o *opening) checkLine(alternatives ...string) error {
	variable := o.firstSet(alternatives...)
	if !hasLineBreak(o.env.Get(variable)) {
		return nil
	}
	return &setting.Error{Problem: "the environment variable " + variable + " has a line break",
		Remedy: "Remove the line break, which may come from echo or from a file with CRLF line endings"}
}

func checkAttributeLine(attribute, value string) error {
	if !hasLineBreak(value) {
		return nil
	}
	return &setting.Error{Attribute: attribute, Problem: "has a line break",
		Remedy: "Remove the line break, for example with trimspace(...)"}
}

func hasLineBreak(value string) bool { return strings.ContainsAny(value, "\r\n") }
