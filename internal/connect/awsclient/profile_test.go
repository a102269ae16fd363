package awsclient

import (
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/aws/aws-sdk-go-v2/credentials/ssocreds"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// The machine's role may belong to another account.
func TestOpen_RejectsMissingAWSDefaultProfile(t *testing.T) {
	home := isolateEnvironment(t)
	t.Setenv("AWS_DEFAULT_PROFILE", "absent")
	_, dials, err := openAWS(t, Settings{Region: "eu-west-1"})
	wantSettingError(t, err, "profile", "AWS_DEFAULT_PROFILE")
	if err == nil || !strings.Contains(err.Error(), `"absent"`) || len(dials.addresses) != 0 {
		t.Errorf("dialled %v: %v", dials.addresses, err)
	}
	// Other credential sources make the missing profile irrelevant.
	settings := static("")
	settings.SkipCredentialsValidation = true
	mustOpenAWS(t, settings)
	t.Run("container", func(t *testing.T) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			_, _ = w.Write([]byte(`{"AccessKeyId":"AKIDCONTAINER","SecretAccessKey":"x","Token":"y"}`))
		}))
		defer server.Close()
		t.Setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", server.URL)
		settings := Settings{Region: "eu-west-1", SkipCredentialsValidation: true}
		_, _, err := openAWS(t, settings)
		wantSettingError(t, err, "profile", "AWS_DEFAULT_PROFILE")

		sharedFile(t, home, "config", "[profile plain]\nregion = eu-west-1\n")
		for _, profile := range []string{"plain", "default", ""} {
			t.Setenv("AWS_DEFAULT_PROFILE", profile)
			mustOpenAWS(t, settings)
		}
	})
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDENV")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "x")
	mustOpenAWS(t, Settings{Region: "eu-west-1", SkipCredentialsValidation: true})
}

func TestOpen_SuggestsSSOLoginOnlyForSSOCredentials(t *testing.T) {
	const stanza = "sso_session = s\nsso_account_id = 123456789012\nsso_role_name = r\n" +
		"[sso-session s]\nsso_region = eu-west-1\nsso_start_url = https://example.test/start\n"
	refused := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusForbidden)
		_, _ = w.Write([]byte(`<ErrorResponse><Error><Code>InvalidClientTokenId</Code>` +
			`<Message>no such key</Message></Error></ErrorResponse>`))
	})
	home := isolateEnvironment(t)
	sharedFile(t, home, "config", "[default]\n"+stanza+"[profile outer]\n"+
		"role_arn = arn:aws:iam::123456789012:role/r\nsource_profile = default\n")
	server := httptest.NewServer(refused)
	t.Cleanup(server.Close)
	settings := static(server.URL)
	_, _, err := openAWS(t, settings)
	if err == nil || strings.Contains(err.Error(), "SSO") || !strings.Contains(err.Error(), "no such key") {
		t.Errorf("keys of the configuration: %v", err)
	}
	settings.AccessKey, settings.SecretKey = "", setting.Secret{}
	settings.Profile = "outer"
	_, _, err = openAWS(t, settings)
	if err == nil || !strings.Contains(err.Error(), "aws sso login --profile default") {
		t.Errorf("a profile that builds on SSO: %v", err)
	}
	settings.Profile = ""
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDENV")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "x")
	_, _, err = openAWS(t, settings)
	if err == nil || strings.Contains(err.Error(), "SSO") || !strings.Contains(err.Error(), "no such key") {
		t.Errorf("keys of the environment: %v", err)
	}
}

func TestOpen_AssumesInheritedRolesAtCustomSTSEndpoint(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/r"
	for name, operation := range map[string]string{
		"profile": "AssumeRole", "web identity": "AssumeRoleWithWebIdentity",
		"web identity of a profile": "AssumeRoleWithWebIdentity",
	} {
		t.Run(name, func(t *testing.T) {
			home := isolateEnvironment(t)
			token := connecttest.WriteFile(t, home, "token", "a-web-identity-token")
			sharedFile(t, home, "config", "[profile x]\nrole_arn = "+role+"\nsource_profile = y\n"+
				"[profile y]\naws_access_key_id = AKIDY\naws_secret_access_key = x\n"+
				"[profile z]\nrole_arn = "+role+"\nweb_identity_token_file = "+token+"\n")
			proxy := awsProxy(t)
			proxy.Inject(moto.Fault{Operation: operation, Act: func(*moto.Exchange) moto.Response {
				return roleResponse(operation, "AKIDROLE")
			}})
			settings := static(proxy.URL)
			settings.AccessKey, settings.SecretKey = "", setting.Secret{}
			switch name {
			case "profile":
				settings.Profile = "x"
			case "web identity":
				t.Setenv("AWS_WEB_IDENTITY_TOKEN_FILE", token)
				t.Setenv("AWS_ROLE_ARN", role)
			default:
				settings.Profile = "z"
			}
			_, dials := mustOpenAWS(t, settings)
			if dials.foreign() != nil || proxy.Count(operation) != 1 {
				t.Errorf("dialled %v, calls %v", dials.foreign(), proxy.Calls())
			}
		})
	}
}

// An SSO session typically expires overnight.
func TestOpen_SuggestsLoginForExpiredSSOSession(t *testing.T) {
	home := isolateEnvironment(t)
	sharedFile(t, home, "config", "[profile x]\nsso_session = s\nsso_account_id = 123456789012\n"+
		"sso_role_name = r\n[sso-session s]\nsso_region = eu-west-1\nsso_start_url = https://example.test/start\n")
	cached, err := ssocreds.StandardCachedTokenFilepath("s")
	if err == nil {
		err = os.MkdirAll(filepath.Dir(cached), 0o700)
	}
	if err == nil {
		err = os.WriteFile(cached, []byte(`{"accessToken":"an-old-token","expiresAt":"2020-01-01T00:00:00Z"}`), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	_, dials, err := openAWS(t, Settings{Region: "eu-west-1", Profile: "x"})
	if err == nil || !strings.Contains(err.Error(), "aws sso login --profile x") || len(dials.addresses) != 0 {
		t.Errorf("dialled %v: %v", dials.addresses, err)
	}
}

// The profile has no keys here, and this machine's role may belong to a different account.
func TestOpen_DoesNotFallBackFromProfileToInstanceRole(t *testing.T) {
	home := isolateEnvironment(t)
	sharedFile(t, home, "config", "[profile prod]\nregion = eu-west-1\n")
	var requests atomic.Int64
	useMetadata(t, metadata(t, &requests))
	for _, settings := range []Settings{
		{Profile: "prod"},
		{Region: "eu-west-1", SharedCredentialsFiles: []string{sharedFile(t, home, "ci", profiles("ci"))}},
	} {
		if _, _, err := openAWS(t, settings); err == nil || !strings.Contains(err.Error(), "has no credentials") {
			t.Errorf("got %v", err)
		}
	}
	if requests.Load() != 0 {
		t.Errorf("the machine was asked %d times", requests.Load())
	}
}
