package awsclient

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// Each row breaks each variable in turn, and lists the variables that the row uses.
func TestOpenFor_RefusesALineBreakOnlyInAVariableInUse(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/r"
	proxy := awsProxy(t)
	container := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		io.WriteString(w, `{"AccessKeyId":"AKIDCONTAINER","SecretAccessKey":"x","Token":"y"}`)
	}))
	defer container.Close()
	values := map[string]string{
		"ACCESS_KEY_ID": "AKIDENV", "SECRET_ACCESS_KEY": "Qm3TzVbK5r", "SESSION_TOKEN": "Yh7NwJ8x",
		"ACCESS_KEY": "AKIDLEGACY", "SECRET_KEY": "K5rQm3TzVb", "REGION": "eu-west-1", "DEFAULT_REGION": "eu-west-2",
		"ROLE_ARN": role, "ROLE_SESSION_NAME": "nightly",
		"CONTAINER_CREDENTIALS_FULL_URI": container.URL, "CONTAINER_AUTHORIZATION_TOKEN": "TzVbYh7N",
	}
	const keys, legacy = "ACCESS_KEY_ID SECRET_ACCESS_KEY ", "ACCESS_KEY SECRET_KEY "
	for name, c := range map[string]struct {
		settings                 Settings
		storeRegion, unset, used string
	}{
		"keys":         {used: keys + "SESSION_TOKEN REGION"},
		"legacy names": {unset: keys + "REGION", used: legacy + "SESSION_TOKEN DEFAULT_REGION"},
		"web identity": {unset: keys + legacy, used: "ROLE_ARN ROLE_SESSION_NAME REGION"},
		"container": {unset: keys + legacy + "WEB_IDENTITY_TOKEN_FILE",
			used: "CONTAINER_CREDENTIALS_FULL_URI CONTAINER_AUTHORIZATION_TOKEN REGION"},
		"attributes":             {settings: static("")},
		"no STS":                 {settings: Settings{Profile: "keys", SkipCredentialsValidation: true}, used: "REGION"},
		"store's region, no STS": {settings: Settings{Profile: "keys", SkipCredentialsValidation: true}, storeRegion: "us-east-2"},
		"store's region and STS": {settings: Settings{Profile: "keys"}, storeRegion: "us-east-2", used: "REGION"},
		"profile's role": {settings: Settings{Profile: "role", SkipCredentialsValidation: true},
			storeRegion: "us-east-2", used: keys + "SESSION_TOKEN REGION"},
		"configured role": {storeRegion: "us-east-2", used: "REGION",
			settings: Settings{Profile: "keys", SkipCredentialsValidation: true, AssumeRole: []AssumeRole{{RoleARN: role}}}},
	} {
		t.Run(name, func(t *testing.T) {
			home := isolateEnvironment(t)
			sharedFile(t, home, "credentials", profiles("keys"))
			sharedFile(t, home, "config", "[profile role]\ncredential_source = Environment\nrole_arn = "+role)
			t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", connecttest.WriteFile(t, home, "token", "a-web-identity-token"))
			c.settings.Endpoints = static(proxy.URL).Endpoints
			for broken, value := range values {
				for _, lineBreak := range []string{"\n", "\r"} {
					for variable, value := range values {
						t.Setenv("AWS_"+variable, value)
					}
					t.Setenv("AWS_"+broken, value+lineBreak)
					for variable := range strings.FieldsSeq(c.unset) {
						os.Unsetenv("AWS_" + variable)
					}
					proxy.Forget()
					_, err := NewLazy(c.settings, setting.Process{Env: os.LookupEnv}).OpenFor(t.Context(), c.storeRegion)
					if !slices.Contains(strings.Fields(c.used), broken) {
						if err != nil {
							t.Errorf("unused %s: %v", broken, err)
						}
					} else if invalid, ok := errors.AsType[*setting.Error](err); !ok || len(proxy.Calls()) > 0 ||
						!strings.Contains(invalid.Problem, "AWS_"+broken+" ") || strings.Contains(err.Error(), value) {
						t.Errorf("%s: after %v: %v", broken, proxy.Calls(), err)
					}
				}
			}
		})
	}
}

func TestOpen_RefusesALineBreakInACredentialAttribute(t *testing.T) {
	isolateEnvironment(t)
	access, secret, token := static(""), static(""), static("")
	access.AccessKey += "\n"
	secret.SecretKey, token.Token = setting.NewSecret("Qm3TzVbK5r\n"), setting.NewSecret("Yh7N\nwJ8x")
	for attribute, settings := range map[string]Settings{attrAccess: access, attrSecret: secret, attrToken: token} {
		settings.SkipCredentialsValidation = true
		_, _, err := openAWS(t, settings)
		wantSettingError(t, err, attribute, "")
	}
}

func TestOpen_NamesALineBreakInAProfileName(t *testing.T) {
	for _, variable := range []string{"AWS_PROFILE", "AWS_DEFAULT_PROFILE"} {
		sharedFile(t, isolateEnvironment(t), "credentials", profiles("keys"))
		t.Setenv(variable, "keys\r")
		_, _, err := openAWS(t, Settings{Region: "eu-west-1", SkipCredentialsValidation: true})
		wantSettingError(t, err, "profile", variable)
		if !strings.Contains(err.Error(), "line break") {
			t.Errorf("%s: %v", variable, err)
		}
	}
}

// The SDK appends a relative URI to the fixed address of ECS, so this test opens no connection.
func TestCheckCredentialLines_CoversTheRelativeURIOfAContainer(t *testing.T) {
	const variable = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"
	o := &opening{env: connecttest.Variables{variable: "/v2/credentials\n"}.Lookup}
	container := credentials.StaticCredentialsProvider{Source: []aws.CredentialSource{aws.CredentialSourceHTTP}}
	if err := o.checkCredentialLines(container); err == nil || !strings.Contains(err.Error(), variable) {
		t.Errorf("got %v, want an error that names %s", err, variable)
	}
}
