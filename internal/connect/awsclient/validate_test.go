package awsclient

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

func invalidAttributes(settings Settings) string {
	var attributes []string
	for _, invalid := range settings.Validate() {
		attributes = append(attributes, invalid.Attribute)
	}
	return strings.Join(attributes, " ")
}

func TestValidate_NamesInvalidAttribute(t *testing.T) {
	const role = "arn:aws:iam::123456789012:role/billet"
	less, more := -1, 0
	for _, test := range []struct {
		name     string
		settings Settings
		want     string
	}{
		{"nothing", Settings{}, ""},
		{"access key alone", Settings{AccessKey: "a"}, "access_key"},
		{"secret key alone", Settings{SecretKey: setting.NewSecret("s")}, "secret_key"},
		{"token alone", Settings{Token: setting.NewSecret("s")}, "token"},
		{"unknown secret key", Settings{AccessKey: "a", Unknown: []string{"secret_key"}}, ""},
		{"keys and web identity", Settings{AccessKey: "a", SecretKey: setting.NewSecret("s"),
			AssumeRoleWithWebIdentity: &WebIdentity{RoleARN: role, TokenFile: "f"}},
			"assume_role_with_web_identity"},
		{"region", Settings{Region: "Frankfurt"}, "region"},
		{"region with a host", Settings{Region: "x.evil.example"}, "region"},
		{"empty path", Settings{SharedConfigFiles: []string{""}}, "shared_config_files"},
		{"role", Settings{AssumeRole: []AssumeRole{{RoleARN: role}, {RoleARN: "billet"}}},
			"assume_role[1].role_arn"},
		{"unknown role", Settings{AssumeRole: []AssumeRole{{}},
			Unknown: []string{"assume_role[0].role_arn"}}, ""},
		{"role of which nothing is known", Settings{AssumeRole: []AssumeRole{{RoleARN: role}, {}},
			Unknown: []string{"assume_role[1]"}}, ""},
		{"session name", Settings{AssumeRole: []AssumeRole{{RoleARN: role, SessionName: "a b"}}},
			"assume_role[0].session_name"},
		{"duration", Settings{AssumeRole: []AssumeRole{{RoleARN: role, Duration: time.Minute}}},
			"assume_role[0].duration"},
		{"web identity without a token",
			Settings{AssumeRoleWithWebIdentity: &WebIdentity{RoleARN: role}},
			"assume_role_with_web_identity"},
		{"web identity with two tokens", Settings{AssumeRoleWithWebIdentity: &WebIdentity{
			RoleARN: role, Token: setting.NewSecret("t"), TokenFile: "f"}},
			"assume_role_with_web_identity"},
		{"account id", Settings{AllowedAccountIDs: []string{"12345678901"}}, "allowed_account_ids"},
		{"both guards", Settings{AllowedAccountIDs: []string{"123456789012"},
			ForbiddenAccountIDs: []string{"123456789012"}}, "forbidden_account_ids"},
		{"guard without the account", Settings{AllowedAccountIDs: []string{"123456789012"},
			SkipRequestingAccountID: true}, "skip_requesting_account_id"},
		{"fips and endpoints", Settings{UseFIPSEndpoint: new(true),
			Endpoints: Endpoints{SSM: "https://x"}}, "use_fips_endpoint"},
		{"dual stack and endpoints", Settings{UseDualStackEndpoint: new(true),
			Endpoints: Endpoints{STS: "https://x"}}, "use_dualstack_endpoint"},
		{"proxy", Settings{HTTPProxy: "ftp://x", HTTPSProxy: "http://"}, "http_proxy https_proxy"},
		{"insecure with a bundle", Settings{Insecure: true, CustomCABundle: "x"}, "insecure"},
		{"user agent", Settings{UserAgent: []string{"ok/1", "a\r\nX-Evil: 1"}}, "user_agent"},
		{"negative retries", Settings{MaxRetries: &less}, "max_retries"},
		{"no retries", Settings{MaxRetries: &more}, ""},
		{"retry mode", Settings{RetryMode: "legacy"}, "retry_mode"},
		{"everything wrong", Settings{AccessKey: "a", Region: "-", RetryMode: "x"},
			"access_key region retry_mode"},
	} {
		t.Run(test.name, func(t *testing.T) {
			if got := invalidAttributes(test.settings); got != test.want {
				t.Errorf("faults of %q, want %q", got, test.want)
			}
		})
	}
}

// A user may paste a secret into any attribute by mistake.
func TestValidate_QuotesNoValue(t *testing.T) {
	const secret = "Yk3vQ8mTx1Wp9rLc2yHdZn5bVg7JsRf4KqEaUo12/+\n"
	errs := Settings{Region: secret, RetryMode: secret, UserAgent: []string{secret},
		AllowedAccountIDs: []string{secret}, AssumeRole: []AssumeRole{{RoleARN: secret, SessionName: secret}},
		HTTPProxy: secret, CustomCABundle: secret, Endpoints: Endpoints{SSM: secret}}.Validate()
	if len(errs) < 9 || leaktest.Shows(fmt.Sprint(errs), secret) {
		t.Errorf("%d faults: %v", len(errs), errs)
	}
}

func TestValidate_SkipsUnknownAttributes(t *testing.T) {
	const role, id = "arn:aws:iam::123456789012:role/billet", "123456789012"
	secret := setting.NewSecret("s")
	for name, settings := range map[string]Settings{
		"both guards":  {Unknown: []string{"allowed_account_ids", "forbidden_account_ids"}},
		"second guard": {AllowedAccountIDs: []string{id}, Unknown: []string{"forbidden_account_ids"}},
		"guard without the account": {SkipRequestingAccountID: true,
			Unknown: []string{"forbidden_account_ids"}},
		"account of a guard": {AllowedAccountIDs: []string{id},
			Unknown: []string{"skip_requesting_account_id"}},
		"unknown key alone":   {Unknown: []string{"access_key"}},
		"unknown secret":      {AccessKey: "a", Unknown: []string{"secret_key"}},
		"token of unknown":    {Token: secret, Unknown: []string{"access_key", "secret_key"}},
		"unknown token alone": {Unknown: []string{"token"}},
		"keys beside a web identity": {Unknown: []string{"access_key", "secret_key"},
			AssumeRoleWithWebIdentity: &WebIdentity{RoleARN: role, TokenFile: "f"}},
		"web identity beside keys": {AccessKey: "a", SecretKey: secret,
			Unknown: []string{"assume_role_with_web_identity"}},
		"tokens of a web identity": {
			AssumeRoleWithWebIdentity: &WebIdentity{RoleARN: role, TokenFile: "f"},
			Unknown:                   []string{"assume_role_with_web_identity.web_identity_token"}},
		"role":                  {AssumeRole: []AssumeRole{{}}, Unknown: []string{"assume_role[0]"}},
		"fips beside endpoints": {UseFIPSEndpoint: new(true), Unknown: []string{"endpoints"}},
		"endpoints beside fips": {Endpoints: Endpoints{SSM: "https://x"},
			Unknown: []string{"use_fips_endpoint"}},
		"dual stack":             {UseDualStackEndpoint: new(true), Unknown: []string{"endpoints.sts"}},
		"bundle beside insecure": {Insecure: true, Unknown: []string{"custom_ca_bundle"}},
		"guard of unknown members": {AllowedAccountIDs: []string{},
			Unknown: []string{"allowed_account_ids"}},
	} {
		if got := invalidAttributes(settings); got != "" {
			t.Errorf("%s: faults of %s", name, got)
		}
		if _, err := NewLazy(settings, setting.Process{Env: os.LookupEnv, UserAgent: "test"}).Open(t.Context()); err == nil || !strings.Contains(err.Error(), "is not known yet") {
			t.Errorf("%s: Open did not refuse the unknown value: %v", name, err)
		}
	}
}

func TestValidate_RejectsEmptyAccountLists(t *testing.T) {
	const id = "123456789012"
	for _, ids := range [][]string{{}, {""}, {id, ""}} {
		if got := invalidAttributes(Settings{AllowedAccountIDs: ids}); got != "allowed_account_ids" {
			t.Errorf("allowed %q: faults of %q", ids, got)
		}
		settings := Settings{ForbiddenAccountIDs: ids}
		if got := invalidAttributes(settings); got != "forbidden_account_ids" {
			t.Errorf("forbidden %q: faults of %q", ids, got)
		}
		var errs setting.Errors
		if _, err := NewLazy(settings, setting.Process{Env: os.LookupEnv, UserAgent: "test"}).Open(t.Context()); !errors.As(err, &errs) {
			t.Errorf("%q was opened: %v", ids, err)
		}
	}
}

func TestValidate_RejectsMalformedEndpoints(t *testing.T) {
	for address, ok := range map[string]bool{
		"http://127.0.0.1:5000":             true,
		"http://127.0.0.1:5000/":            true,
		"https://moto.example/some/path/":   true,
		"https://[::1]:443":                 true,
		"127.0.0.1:5000":                    false,
		"moto.example":                      false,
		"ftp://moto.example":                false,
		"http://":                           false,
		"http://:5000":                      false,
		"http://host:port":                  false,
		"http://host:70000":                 false,
		"http://user:password@moto.example": false,
		"http://moto.example?x=y":           false,
		"http://moto.example/#x":            false,
		"http://moto example":               false,
		"http://moto.example/%zz":           false,
	} {
		for _, service := range services {
			settings := Settings{}
			switch service.name {
			case "secretsmanager":
				settings.Endpoints.SecretsManager = address
			case "ssm":
				settings.Endpoints.SSM = address
			case "sts":
				settings.Endpoints.STS = address
			}
			want := "endpoints." + service.name
			if ok {
				want = ""
			}
			if got := invalidAttributes(settings); got != want {
				t.Errorf("%s: faults of %q, want %q", address, got, want)
			}
			for _, invalid := range settings.Validate() {
				if strings.Contains(invalid.Error(), "password@") {
					t.Errorf("the fault shows the password: %v", invalid)
				}
			}
		}
	}
}

func TestSettings_NeverPrintCredentials(t *testing.T) {
	settings := Settings{
		AccessKey: "AKID", SecretKey: setting.NewSecret("sentinel-1"),
		Token:                     setting.NewSecret("sentinel-2"),
		HTTPProxy:                 "http://user:sentinel-3@proxy",
		AssumeRole:                []AssumeRole{{ExternalID: setting.NewSecret("sentinel-4")}},
		AssumeRoleWithWebIdentity: &WebIdentity{Token: setting.NewSecret("sentinel-5")},
	}
	var texts []string
	for _, value := range []any{
		settings, &settings, settings.AssumeRole[0], *settings.AssumeRoleWithWebIdentity,
		struct{ Inner Settings }{settings}, []Settings{settings},
	} {
		for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x"} {
			texts = append(texts, fmt.Sprintf(verb, value))
		}
		encoded, err := json.Marshal(value)
		if err != nil {
			t.Fatal(err)
		}
		texts = append(texts, string(encoded))
	}
	var log strings.Builder
	slog.New(slog.NewJSONHandler(&log, nil)).Info("x", "aws", settings)
	for _, text := range append(texts, log.String()) {
		if leaktest.Shows(text, "sentinel") {
			t.Errorf("printed: %s", text)
		}
	}
}

func FuzzEndpointAddresses(f *testing.F) {
	f.Add("http://127.0.0.1:5000/")
	f.Add("https://user@host?x#y")
	f.Fuzz(func(t *testing.T, address string) {
		if _, found := setting.ParseAddress(address); found.Found() {
			return
		}
		guard := &hostGuard{}
		guard.allow(address)
		if !guard.active() {
			t.Errorf("%q is taken and guards nothing", address)
		}
	})
}
