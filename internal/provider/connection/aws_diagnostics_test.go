package connection_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/terraform-plugin-framework/diag"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	connsetting "github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

const (
	mfaProfile = profileRole + "mfa_serial = arn:aws:iam::222222222222:mfa/u\nsource_profile = q\n" +
		"[profile q]\n" + profileKeys
	ssoProfile = "sso_account_id = 222222222222\nsso_role_name = r\nsso_region = eu-west-1\n" +
		"sso_start_url = https://example.test/start\n"
)

// The resource or host command adds the summary, so the golden file has the test case's name there.
func TestAWSErrors_MatchGoldenFile(t *testing.T) {
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		code := "ExpiredToken"
		if r.FormValue("Action") == "AssumeRole" {
			code = "AccessDenied"
		}
		w.Header().Set("X-Amzn-Requestid", "7f3a")
		w.WriteHeader(http.StatusForbidden)
		_, _ = io.WriteString(w, "<ErrorResponse><Error><Code>"+code+
			"</Code><Message>(message from AWS)</Message></Error></ErrorResponse>")
	}))
	defer sts.Close()
	t.Chdir(t.TempDir())
	for name, value := range map[string]string{"HOME": t.TempDir(), "AWS_PROFILE": "prod",
		"AWS_CONFIG_FILE": "config", "AWS_SHARED_CREDENTIALS_FILE": "credentials",
		"AWS_ENDPOINT_URL": sts.URL, "AWS_EC2_METADATA_DISABLED": "true"} {
		t.Setenv(name, value)
	}
	var diags diag.Diagnostics
	add := func(name string, err error) {
		if err == nil {
			t.Fatalf("%s: no error", name)
		}
		diags.AddError("("+name+")", strings.ReplaceAll(err.Error(), sts.Listener.Addr().String(), "aws.test:80"))
	}
	type settings = awsclient.Settings
	open := func(config string, s settings) error {
		if err := os.WriteFile("config", []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := awsclient.NewLazy(s, connsetting.Process{Env: os.LookupEnv}).OpenFor(t.Context(), "")
		return err
	}
	const prod = "[profile prod]\nregion = eu-west-1\n"
	for _, test := range []struct{ name, config string }{
		{"missing profile", ""},
		{"no region", "[profile prod]\n"},
		{"no credentials", prod},
		{"expired credentials", prod + profileKeys},
		{"ignored line", "[profile 'prod']\n" + profileRole},
		{"missing source profile", prod + profileRole + "source_profile = base\n"},
		{"login as source profile", prod + profileRole + "source_profile = base\n[profile base]\n" + loginProfile},
		{"MFA", prod + mfaProfile},
		{"SSO", prod + ssoProfile},
	} {
		add(test.name, open(test.config, settings{}))
	}
	add("profile without credentials", open(prod, settings{Profile: "prod"}))
	add("missing file", open(prod, settings{SharedConfigFiles: []string{"absent"}}))
	add("CA bundle", open(prod, settings{CustomCABundle: "config"}))
	// The test's own CA bundle keeps the operating system's verifier, and its wording, out of the error.
	inspector := untrustedServer(t, http.NotFoundHandler())
	untrusted := open(prod+profileKeys, settings{MaxRetries: new(0), Endpoints: awsclient.Endpoints{STS: inspector.URL},
		CustomCABundle: connecttest.WriteFile(t, ".", "other.pem", connecttest.NewAuthority(t).PEM)})
	diags.AddError("(untrusted certificate)", strings.ReplaceAll(fmt.Sprint(untrusted), inspector.Listener.Addr().String(), "sts.test"))
	add("unknown value", open(prod, settings{Unknown: []string{"region"}}))
	add("role denied", open(prod+profileKeys, settings{
		AssumeRole: []awsclient.AssumeRole{{RoleARN: "arn:aws:iam::222222222222:role/billet"}}}))
	invalid, _ := errors.AsType[connsetting.Errors](open(prod, settings{Region: "EU West", AccessKey: "AKID",
		Token: connsetting.NewSecret("t"), SharedConfigFiles: []string{"", "{}"},
		AssumeRoleWithWebIdentity: &awsclient.WebIdentity{RoleARN: "r", SessionName: "a b",
			Duration: time.Minute},
		AllowedAccountIDs: []string{"1"}, ForbiddenAccountIDs: []string{},
		Endpoints:               awsclient.Endpoints{SSM: "ssm", STS: "https://u:p@sts"},
		SkipRequestingAccountID: true, UseFIPSEndpoint: new(true), HTTPSProxy: "proxy",
		CustomCABundle: "ca.pem", Insecure: true, UserAgent: []string{""}, MaxRetries: new(-1),
		RetryMode: "fast"}))
	for _, problem := range invalid { // Terraform shows a diagnostic for each setting
		add("invalid setting", problem)
	}
	add("wrong account", errors.Join(&awsclient.AccountError{Account: "222222222222"},
		&awsclient.AccountError{Account: "222222222222", Allowed: []string{"111111111111"}}))
	add("missing endpoint", &awsclient.EndpointError{Host: "sts.eu-west-1.amazonaws.com",
		Allowed: []string{"ssm.example.test:443"}})
	add("timeout", &awsclient.WaitError{For: "credentials", After: time.Minute})
	for _, variable := range []string{"AWS_REGION", "AWS_PROFILE"} {
		t.Run(variable, func(t *testing.T) {
			t.Setenv(variable, "prod\n")
			add("line break", open(prod+profileKeys, settings{}))
		})
	}
	t.Run("sudo", func(t *testing.T) {
		t.Setenv("SUDO_USER", "alice")
		add("under sudo", open("", settings{}))
	})
	golden.Check(t, "aws", diags)

	t.Run("credential_process", func(t *testing.T) {
		programs.SkipUnlessAcceptance(t)
		diags = nil
		add("process fails", open(prod+"credential_process = echo please log in >&2; exit 3\n", settings{}))
		add("process prints no JSON", open(prod+"credential_process = echo hello\n", settings{}))
		golden.Check(t, "aws_process", diags)
	})
}

func TestAccProfile_PrintedLoginCommandsRunInShell(t *testing.T) {
	t.Parallel()
	const name = "bob's$team"
	s := newProfileSession(t)
	s.SetEnv(append(s.env, "AWS_PROFILE="+name, "AWS_ENDPOINT_URL_SSO="+s.cloud.Proxy.URL)...)
	for profile, want := range map[string]string{
		ssoProfile: "sso|login|--profile|" + name + "|",
		mfaProfile: "configure|export-credentials|--format|env|--profile|" + name + "|",
	} {
		s.Write("config", "[profile "+name+"]\n"+profile)
		command := harness.Pasted(t, s.Plan(harness.Refused), "--profile")
		// Both logins are interactive, so a shell function reports the arguments instead.
		got, err := exec.CommandContext(t.Context(), "sh", "-c",
			"aws() { printf '%s|' \"$@\" >&2; }\n"+command).CombinedOutput()
		if err != nil || string(got) != want {
			t.Errorf("%s ran with %q (%v), want %q", command, got, err, want)
		}
	}
	// Exported credentials must work while AWS_PROFILE still names the MFA profile.
	s.Write("config", "[profile p]\n"+mfaProfile)
	s.SetEnv(append(s.env, "AWS_ACCESS_KEY_ID=AKIDEXPORTED", "AWS_SECRET_ACCESS_KEY=x")...)
	s.Plan(harness.Changes)
	if got := s.lastIdentity(); got != "AKIDEXPORTED" {
		t.Errorf("the provider is %q, want the exported credentials", got)
	}
}
