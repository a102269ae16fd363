package awsclient

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/secretsmanagerstore"
)

// Attributes override the environment, which overrides the shared files.
func TestOpen_CredentialSourcePrecedence(t *testing.T) {
	for _, test := range []struct {
		name   string
		change func(*Settings)
		env    map[string]string
		want   string
	}{
		{"the default profile", nil, nil, "AKIDDEFAULT"},
		{"the environment's profile", nil, map[string]string{"AWS_PROFILE": "two"}, "AKIDTWO"},
		{"the environment's keys", nil, map[string]string{
			"AWS_ACCESS_KEY_ID": "AKIDENV", "AWS_SECRET_ACCESS_KEY": "x", "AWS_PROFILE": "two"},
			"AKIDENV"},
		{"the profile attribute", func(a *Settings) { a.Profile = "two" }, map[string]string{
			"AWS_ACCESS_KEY_ID": "AKIDENV", "AWS_SECRET_ACCESS_KEY": "x",
			"AWS_PROFILE": "default"}, "AKIDTWO"},
		{"the keys of the attributes", func(a *Settings) {
			a.AccessKey, a.SecretKey, a.Profile = "AKIDATTRIBUTE", setting.NewSecret("x"), "two"
		}, map[string]string{"AWS_ACCESS_KEY_ID": "AKIDENV", "AWS_SECRET_ACCESS_KEY": "x"},
			"AKIDATTRIBUTE"},
		{"the files of the attribute", func(a *Settings) {
			a.SharedCredentialsFiles = []string{"~/mine"}
		}, nil, "AKIDMINE"},
	} {
		t.Run(test.name, func(t *testing.T) {
			home := isolateEnvironment(t)
			sharedFile(t, home, "credentials", profiles("default", "two"))
			connecttest.WriteFile(t, home, "mine",
				strings.Replace(profiles("mine"), "[mine]", "[default]", 1))
			for name, value := range test.env {
				t.Setenv(name, value)
			}
			proxy := awsProxy(t)
			var who signers
			who.watch(proxy)
			settings := static(proxy.URL)
			settings.AccessKey, settings.SecretKey = "", setting.Secret{}
			if test.change != nil {
				test.change(&settings)
			}
			account, _ := mustOpenAWS(t, settings)
			_ = getSecret(t, account)
			want := []string{"GetCallerIdentity " + test.want, "GetSecretValue " + test.want}
			if got := who.all(); strings.Join(got, ",") != strings.Join(want, ",") {
				t.Errorf("signed %v, want %v", got, want)
			}
		})
	}
}

func TestOpen_RejectsMissingProfile(t *testing.T) {
	home := isolateEnvironment(t)
	sharedFile(t, home, "credentials", profiles("default"))
	settings := Settings{Region: "eu-west-1", Profile: "absent"}
	_, dials, err := openAWS(t, settings)
	wantSettingError(t, err, "profile", "")
	if len(dials.addresses) != 0 {
		t.Errorf("dialled %v", dials.addresses)
	}
	t.Setenv("AWS_PROFILE", "absent")
	settings.Profile = ""
	_, _, err = openAWS(t, settings)
	wantSettingError(t, err, "profile", "AWS_PROFILE")
}

func TestOpen_IgnoresBrokenSSOProfileWhenKeysAreSet(t *testing.T) {
	home := isolateEnvironment(t)
	sharedFile(t, home, "config", "[default]\nsso_region = eu-west-1\n")
	t.Setenv("AWS_ACCESS_KEY_ID", "AKIDENV")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "x")
	proxy := awsProxy(t)
	settings := static(proxy.URL)
	settings.AccessKey, settings.SecretKey = "", setting.Secret{}
	mustOpenAWS(t, settings)
}

func TestOpen_RejectsIncompleteKeyPairInEnvironment(t *testing.T) {
	for name, attribute := range map[string]string{
		"AWS_ACCESS_KEY_ID": "access_key", "AWS_SECRET_ACCESS_KEY": "secret_key",
	} {
		isolateEnvironment(t)
		t.Setenv(name, "Zk3vQ8mTx1Wp9rLc2yHd")
		settings := Settings{Region: "eu-west-1"}
		_, dials, err := openAWS(t, settings)
		wantSettingError(t, err, attribute, name)
		if len(dials.addresses) != 0 || leaktest.Shows(err.Error(), "Zk3vQ8mTx1Wp9rLc2yHd") {
			t.Errorf("dialled %v, %v", dials.addresses, err)
		}
		// Explicit credentials make the incomplete pair irrelevant.
		settings = static("")
		settings.SkipCredentialsValidation = true
		mustOpenAWS(t, settings)
	}
}

func TestOpen_RejectsMissingSharedFiles(t *testing.T) {
	home := isolateEnvironment(t)
	for _, path := range []string{"~/absent", home} {
		settings := static("")
		settings.SharedConfigFiles = []string{path}
		_, _, err := openAWS(t, settings)
		wantSettingError(t, err, "shared_config_files", "")
		settings = static("")
		settings.SharedCredentialsFiles = []string{path}
		_, _, err = openAWS(t, settings)
		wantSettingError(t, err, "shared_credentials_files", "")
	}
}

// form parses the body of a query protocol request.
func form(t *testing.T, x *moto.Exchange) url.Values {
	t.Helper()
	values, err := url.ParseQuery(string(x.Request))
	if err != nil {
		t.Error(err)
	}
	return values
}

// roleResponse is a successful STS response with credentials.
func roleResponse(operation, key string) moto.Response {
	return moto.Response{Status: 200, Header: http.Header{"Content-Type": {"text/xml"}},
		Body: fmt.Appendf(nil, `<%[1]sResponse><%[1]sResult><Credentials><AccessKeyId>%[2]s`+
			`</AccessKeyId><SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>`+
			`<Expiration>2099-01-01T00:00:00Z</Expiration></Credentials><AssumedRoleUser><Arn>`+
			`arn:aws:sts::123456789012:assumed-role/x/y</Arn><AssumedRoleId>a:b</AssumedRoleId>`+
			`</AssumedRoleUser></%[1]sResult></%[1]sResponse>`, operation, key)}
}

func expiringRoleResponse(key string, expiry time.Time) moto.Response {
	response := roleResponse("AssumeRole", key)
	response.Body = bytes.Replace(response.Body, []byte("2099-01-01T00:00:00Z"),
		[]byte(expiry.UTC().Format(time.RFC3339Nano)), 1)
	return response
}

func stsRefusal(status int, code, message string) moto.Response {
	return moto.Response{Status: status, Header: http.Header{"Content-Type": {"text/xml"}},
		Body: fmt.Appendf(nil, `<ErrorResponse><Error><Code>%s</Code><Message>%s</Message></Error></ErrorResponse>`,
			code, message)}
}

func TestAssumeRole_ChainsRolesInOrder(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	var who signers
	who.watch(proxy)
	var forms []url.Values
	proxy.Inject(moto.Fault{Operation: "AssumeRole", Act: func(x *moto.Exchange) moto.Response {
		forms = append(forms, form(t, x))
		return roleResponse("AssumeRole", fmt.Sprintf("AKIDROLE%d", len(forms)))
	}})
	settings := static(proxy.URL)
	const first, second = "arn:aws:iam::123456789012:role/one", "arn:aws:iam::210987654321:role/two"
	settings.AssumeRole = []AssumeRole{
		{RoleARN: first, SessionName: "one", ExternalID: setting.NewSecret("shared"),
			Duration: 20 * time.Minute, Policy: `{"x":1}`, PolicyARNs: []string{"arn:p"},
			SourceIdentity: "me", Tags: map[string]string{"k": "v"},
			TransitiveTagKeys: []string{"k"}},
		{RoleARN: second},
	}
	account, _ := mustOpenAWS(t, settings)
	_ = getSecret(t, account)
	_ = getSecret(t, account)
	want := "AssumeRole AKIDATTRIBUTE,AssumeRole AKIDROLE1,GetCallerIdentity AKIDROLE2," +
		"GetSecretValue AKIDROLE2,GetSecretValue AKIDROLE2"
	if got := strings.Join(who.all(), ","); got != want {
		t.Errorf("signed %s", got)
	}
	for name, value := range map[string]string{
		"RoleArn": first, "RoleSessionName": "one", "ExternalId": "shared",
		"DurationSeconds": "1200", "Policy": `{"x":1}`, "PolicyArns.member.1.arn": "arn:p",
		"SourceIdentity": "me", "Tags.member.1.Key": "k", "Tags.member.1.Value": "v",
		"TransitiveTagKeys.member.1": "k",
	} {
		if got := forms[0].Get(name); got != value {
			t.Errorf("%s is %q, want %q", name, got, value)
		}
	}
	if forms[1].Get("RoleArn") != second ||
		forms[1].Get("RoleSessionName") != "terraform-provider-billet" {
		t.Errorf("the second form is %v", forms[1])
	}
}

func TestAssumeRole_ErrorNamesDeniedRole(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	proxy.Inject(moto.Fault{Operation: "AssumeRole", Skip: 1,
		Act: func(*moto.Exchange) moto.Response {
			return moto.Response{Status: 403, Header: http.Header{"Content-Type": {"text/xml"}},
				Body: []byte(`<ErrorResponse><Error><Type>Sender</Type><Code>AccessDenied</Code>` +
					`<Message>not authorized</Message></Error></ErrorResponse>`)}
		}})
	settings := static(proxy.URL)
	settings.AssumeRole = []AssumeRole{
		{RoleARN: "arn:aws:iam::123456789012:role/one"},
		{RoleARN: "arn:aws:iam::123456789012:role/two"},
	}
	// The role ARN stays visible even if a secret happens to share a substring with the ARN.
	settings.SecretKey = setting.NewSecret("wJ8x/Qm3+345678+TzVbK5rYh7N/role/two")
	_, _, err := openAWS(t, settings)
	var refused *CredentialsError
	if !errors.As(err, &refused) || !hasErrorCode(err, "AccessDenied") ||
		!strings.Contains(err.Error(), settings.AssumeRole[1].RoleARN) ||
		!strings.Contains(err.Error(), "assume_role[1]") {
		t.Errorf("got %v", err)
	}
	if got := proxy.Calls(); len(got) != 2 {
		t.Errorf("calls %v", got)
	}
}

func TestWebIdentity_NeedsNoOtherCredentials(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/web"
	for _, way := range []string{"token", "file"} {
		home := isolateEnvironment(t)
		// An incomplete key pair would be an error if the environment's keys were consulted.
		t.Setenv("AWS_ACCESS_KEY_ID", "AKIDHALF")
		proxy := awsProxy(t)
		var who signers
		who.watch(proxy)
		proxy.Inject(moto.Fault{Operation: "AssumeRoleWithWebIdentity",
			Act: func(x *moto.Exchange) moto.Response {
				values := form(t, x)
				if values.Get("WebIdentityToken") != "eyJx.8Qm3TzVbK5rYh7N.Zp4" ||
					values.Get("RoleArn") != role {
					t.Errorf("%s: role %s, another token", way, values.Get("RoleArn"))
				}
				return roleResponse("AssumeRoleWithWebIdentity", "AKIDWEB")
			}})
		web := &WebIdentity{RoleARN: role}
		if way == "token" {
			web.Token = setting.NewSecret("eyJx.8Qm3TzVbK5rYh7N.Zp4")
		} else {
			connecttest.WriteFile(t, home, "token", "eyJx.8Qm3TzVbK5rYh7N.Zp4")
			web.TokenFile = "~/token"
		}
		settings := static(proxy.URL)
		settings.AccessKey, settings.SecretKey = "", setting.Secret{}
		settings.AssumeRoleWithWebIdentity = web
		mustOpenAWS(t, settings)
		if got := strings.Join(who.all(), ","); got !=
			"AssumeRoleWithWebIdentity ,GetCallerIdentity AKIDWEB" {
			t.Errorf("%s: signed %s", way, got)
		}
	}
}

func TestWebIdentity_RedactsTokenInErrors(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	proxy.Inject(moto.Fault{Operation: "AssumeRoleWithWebIdentity",
		Act: func(x *moto.Exchange) moto.Response {
			return moto.Response{Status: 400, Header: http.Header{"Content-Type": {"text/xml"}},
				Body: []byte(`<ErrorResponse><Error><Code>InvalidIdentityToken</Code><Message>` +
					form(t, x).Get("WebIdentityToken") + `</Message></Error></ErrorResponse>`)}
		}})
	settings := static(proxy.URL)
	settings.AccessKey, settings.SecretKey, settings.MaxRetries = "", setting.Secret{}, new(int)
	settings.AssumeRoleWithWebIdentity = &WebIdentity{
		RoleARN: "arn:aws:iam::123456789012:role/web", Token: setting.NewSecret("eyJx.8Qm3TzVbK5rYh7N.Zp4"),
	}
	_, _, err := openAWS(t, settings)
	if !hasErrorCode(err, "InvalidIdentityToken") {
		t.Errorf("got %v", err)
	}
	for ; err != nil; err = errors.Unwrap(err) {
		if leaktest.Shows(err.Error(), "eyJx.8Qm3TzVbK5rYh7N.Zp4") {
			t.Errorf("the text holds the token: %v", err)
		}
	}
}

func TestWebIdentity_RejectsMissingTokenFile(t *testing.T) {
	home := isolateEnvironment(t)
	_, _, err := openAWS(t, Settings{Region: "eu-west-1", AssumeRoleWithWebIdentity: &WebIdentity{
		RoleARN: "arn:aws:iam::123456789012:role/web", TokenFile: filepath.Join(home, "absent"),
	}})
	wantSettingError(t, err, "assume_role_with_web_identity.web_identity_token_file", "")
	if !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}

// A missing role says nothing about the secret. STS's "not found" must not be read as "nothing is
// published".
func TestCall_FailedCredentialRenewalIsNotMistakenForMissingSecret(t *testing.T) {
	isolateEnvironment(t)
	proxy := awsProxy(t)
	expired := expiringRoleResponse("AKIDROLE", time.Now().Add(-time.Hour))
	proxy.Inject(moto.Fault{Operation: "AssumeRole", Times: 1,
		Act: func(*moto.Exchange) moto.Response { return expired }})
	proxy.Inject(moto.Fault{Operation: "AssumeRole", Act: func(*moto.Exchange) moto.Response {
		return stsRefusal(http.StatusNotFound, "ResourceNotFoundException", "no such role")
	}})
	settings := static(proxy.URL)
	settings.SkipCredentialsValidation = true
	settings.AssumeRole = []AssumeRole{{RoleARN: "arn:aws:iam::123456789012:role/r"}}
	account, _ := mustOpenAWS(t, settings)
	store := secretsmanagerstore.New(account.SecretsManager(""), secretsmanagerstore.Config{SecretID: "absent"})
	_, _, err := store.ReadAuthority(t.Context())
	var refused *CredentialsError
	if !errors.As(err, &refused) || errors.Is(err, wireshare.ErrNoAuthority) ||
		!strings.Contains(err.Error(), "no such role") || proxy.Count("GetSecretValue") != 0 {
		t.Errorf("calls %v: %v", proxy.Calls(), err)
	}
	if code := awscall.Code(err); code != "" {
		t.Errorf("STS's code %s passes for the store's", code)
	}
	if got := failure.OutcomeOf(createSecret(t.Context(), account)); got != failure.NotSent {
		t.Errorf("a call that writes would be told: %s", got)
	}
}
