package awsclient

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

func TestOpen_RejectsContentAsPathWithoutQuotingIt(t *testing.T) {
	const secret = "Zk3vQ8mTx1Wp9rLc2yHd"
	const content = "[default]\naws_secret_access_key = " + secret + "\n"
	web := func(file string) *WebIdentity {
		return &WebIdentity{RoleARN: "arn:aws:iam::123456789012:role/web", TokenFile: file}
	}
	for name, settings := range map[string]Settings{
		"shared_config_files":      {SharedConfigFiles: []string{content}},
		"shared_credentials_files": {SharedCredentialsFiles: []string{content}},
		"custom_ca_bundle":         {CustomCABundle: content},
		"web_identity_token_file":  {AssumeRoleWithWebIdentity: web("eyJ" + secret + ".eyJ.x")},
		"AWS_CA_BUNDLE":            {}, "AWS_CONFIG_FILE": {}, "AWS_SHARED_CREDENTIALS_FILE": {},
		"AWS_WEB_IDENTITY_TOKEN_FILE": {},
	} {
		t.Run(name, func(t *testing.T) {
			isolateEnvironment(t)
			if strings.HasPrefix(name, "AWS_") {
				t.Setenv(name, content)
			}
			settings.Region = "eu-west-1"
			_, _, err := openAWS(t, settings)
			if err == nil || !strings.Contains(err.Error(), "content where a path belongs") ||
				leaktest.Shows(err.Error(), secret) {
				t.Errorf("got %v", err)
			}
		})
	}
}
