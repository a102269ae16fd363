package connection_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

const (
	profileRole  = "role_arn = arn:aws:iam::222222222222:role/r\nrole_session_name = test\n"
	roleIdentity = "arn:aws:sts::222222222222:assumed-role/r/test"
	profileKeys  = "aws_access_key_id = AKIDFILE\naws_secret_access_key = x\n"
)

// profileSession plans with AWS_PROFILE=p and the shared files in the session's directory.
type profileSession struct {
	*harness.Session
	cloud      *harness.Cloud
	env        []string
	identities chan string // of each GetCallerIdentity: the assumed role, else the access key
}

func newProfileSession(t *testing.T) *profileSession {
	c := harness.NewCloud(t)
	s := &profileSession{cloud: c, identities: make(chan string, 100),
		Session: harness.NewSession(t, c.Authority(c.Secret(), c.Host(), ""))}
	s.env = []string{"AWS_PROFILE=p", "AWS_DEFAULT_REGION=" + harness.TestRegion,
		"AWS_ENDPOINT_URL=" + c.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_CONFIG_FILE=" + s.Path("config"), "AWS_SHARED_CREDENTIALS_FILE=" + s.Path("credentials")}
	s.SetEnv(s.env...)
	identity := regexp.MustCompile(`arn:aws:sts::\d+:assumed-role/[\w/]+|AKID[A-Z]+`)
	c.Proxy.Inject(moto.Fault{Operation: "GetCallerIdentity", Act: func(x *moto.Exchange) moto.Response {
		response := x.Forward()
		s.identities <- identity.FindString(string(response.Body) + x.Header.Get("Authorization"))
		return response
	}})
	return s
}

func (s *profileSession) lastIdentity() (identity string) {
	for len(s.identities) > 0 {
		identity = <-s.identities
	}
	return identity
}

func TestAccProfile_MatchesAWSCLIIdentityOrNamesLine(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	s.Write("the reply", `{"Version":1,"AccessKeyId":"AKIDPROCESS","SecretAccessKey":"a-secret-key"}`)
	s.Write("the tool", fmt.Sprintf("#!/bin/sh\ncat %q\n", s.Path("the reply")))
	const role, keys = profileRole + "source_profile = p\n", "[p]\n" + profileKeys
	const chain, process = "[profile p]\n" + profileRole + "source_profile = q\n", "credential_process = "
	quoted := process + `"cat" "` + s.Path("the reply") + `"`
	for name, test := range map[string]struct {
		config, credentials string
		identity            string // that the AWS CLI gets; "" if the AWS CLI is not compared
		refusedLine         int    // 0 if the provider gets the identity too
	}{
		"plain":           {"[profile  p] # note\r\n" + role, keys, roleIdentity, 0},
		"double quotes":   {"\n[profile \"p\"]\n" + role, keys, roleIdentity, 2},
		"single quotes":   {"[profile 'p']\n" + role, keys, roleIdentity, 1},
		"trailing text":   {"[profile p] note\n" + role, keys, roleIdentity, 1},
		"DEFAULT":         {"[DEFAULT]\n" + role + "[profile p]\n", keys, roleIdentity, 1},
		"next header":     {"[profile p]\n[profile q] note\n" + role, keys, "AKIDFILE", 2},
		"quoted source":   {chain + "[profile 'q']\n" + profileKeys, "", roleIdentity, 5},
		"byte order mark": {"\ufeff[profile p]\n" + role, keys, "", 1},
		"no prefix":       {"[p]\n" + role, keys, "", 1},
		"second role": {"[profile p]\n" + strings.Replace(role, "role/r", "role/first", 1) +
			"[profile 'p']\n" + role, keys, roleIdentity, 5},
		"process and keys in config":      {"[profile p]\n" + profileKeys + quoted, "", "AKIDPROCESS", 1},
		"process and keys in credentials": {"[profile p]\n" + quoted, keys, "AKIDFILE", 0},
		"harmless": {"[profile 'q']\n" + role + "[p]\nregion = us-east-1\n" +
			"[profile p]\ns3 =\n  endpoint_url = " + s.cloud.Proxy.URL, keys, "AKIDFILE", 0},
		"quoted words": {"[profile p]\n" + quoted, "", "AKIDPROCESS", 0},
		"quoted path":  {"[profile p]\n" + process + `"` + s.Path("the tool") + `"`, "", "AKIDPROCESS", 0},
		"source process": {chain + "[profile q]\n" + strings.ReplaceAll(quoted, `"`, "'"), "",
			roleIdentity, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s.T = t
			s.Write("config", test.config)
			s.Write("credentials", test.credentials)
			s.cloud.Proxy.Forget()
			if test.refusedLine > 0 {
				harness.Wants(t, s.Plan(harness.Refused), fmt.Sprintf("config, line %d:", test.refusedLine))
				s.cloud.Asked()
			} else {
				s.Plan(harness.Changes)
				if got := s.lastIdentity(); got != test.identity {
					t.Errorf("the provider is %q, want %q", got, test.identity)
				}
			}
			if test.identity != "" {
				t.Run("AWS CLI", func(t *testing.T) { s.wantCLIIdentity(t, test.identity) })
			}
		})
	}
}

func (s *profileSession) wantCLIIdentity(t *testing.T, want string) {
	programs.Require(t, "aws")
	// Older versions ignore AWS_ENDPOINT_URL. The proxy keeps their AssumeRole on this machine.
	trap, _ := forbiddenHost(t)
	cmd := exec.CommandContext(t.Context(), "aws", "sts", "get-caller-identity")
	cmd.Env = slices.Concat(s.env,
		[]string{"PATH=" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "HTTPS_PROXY=" + trap})
	output, err := cmd.CombinedOutput()
	if got := s.lastIdentity(); err != nil || got != want {
		t.Errorf("the AWS CLI is %q, want %q: %v\n%s", got, want, err, output)
	}
}

func TestAccProfile_ShowsRedactedStderrOfSourceProfile(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	s.Write("tool", "echo please log in, token="+harness.TestSessionToken+" >&2; exit 3")
	s.Write("config", "[profile p]\n"+profileRole+"source_profile = q\n[profile q]\n"+profileRole+
		"source_profile = r\n[profile r]\ncredential_process = sh "+s.Path("tool"))
	output := s.Plan(harness.Refused)
	harness.Wants(t, output, `profile "r"`, "exit status 3", "please log in", redact.Placeholder)
	leaktest.WantNone(t, output, harness.TestSessionToken)
}

func TestAccProfile_InterruptOrTimeoutEndsAndNamesWaitingProcess(t *testing.T) {
	t.Parallel()
	for problem, test := range map[string]struct {
		arguments string
		end       func(*harness.Background) string
	}{
		"the run was cancelled": {"", (*harness.Background).Interrupt},
		// The timeout leaves a busy machine enough time to reach the prompt.
		"the operation timed out": {`timeouts = { read = "15s" }`,
			func(plan *harness.Background) string { return plan.Wait(harness.Refused) }},
	} {
		t.Run(problem, func(t *testing.T) {
			t.Parallel()
			s := newProfileSession(t)
			s.Configure(s.cloud.Authority(s.cloud.Secret(), s.cloud.Host(), test.arguments))
			login := connecttest.NewLogin(t, "token="+harness.TestSessionToken)
			s.Write("config", "[profile p]\ncredential_process = sh "+login.Script)
			plan := s.Start("plan")
			wantEnded := login.AwaitPrompt()
			output := test.end(plan)
			harness.Wants(t, output, `profile "p"`, problem, connecttest.LoginPrompt, redact.Placeholder, "needs a login")
			harness.WantsNot(t, output, "The store")
			leaktest.WantNone(t, output, harness.TestSessionToken)
			wantEnded()
		})
	}
}

func TestAccProfile_ShellSyntaxErrorSuggestsQuoting(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	for _, command := range []string{`sh -c "true ; cat reply"`, "cat reply(1)", "true\n  reply.json"} {
		s.Write("config", "[profile p]\ncredential_process = "+command)
		harness.Wants(t, s.Plan(harness.Refused), "path and quoting")
	}
}

func TestAccProfile_RefusesOversizedInput(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	large := filepath.Join(t.TempDir(), "large")
	if err := os.WriteFile(large, make([]byte, 10<<20+1), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, test := range map[string]struct{ attribute, variable, profile, limit string }{
		"bundle":         {attribute: fmt.Sprintf("custom_ca_bundle = %q", large), limit: "10 MiB"},
		"config":         {attribute: fmt.Sprintf("shared_config_files = [%q]", large), limit: "10 MiB"},
		"credentials":    {variable: "AWS_SHARED_CREDENTIALS_FILE", limit: "10 MiB"},
		"token":          {variable: "AWS_WEB_IDENTITY_TOKEN_FILE", limit: "10 MiB"},
		"container":      {variable: "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", limit: "10 MiB"},
		"profile bundle": {profile: "ca_bundle = " + large, limit: "10 MiB"},
		"profile token":  {profile: profileRole + "web_identity_token_file = " + large, limit: "10 MiB"},
		"process":        {profile: "credential_process = cat " + large, limit: "1 MiB"},
	} {
		t.Run(name, func(t *testing.T) {
			s.T = t
			env := slices.Clone(s.env)
			if test.variable != "" {
				env = append(env, test.variable+"="+large)
			}
			s.SetEnv(env...)
			s.Write("provider.tf", "provider \"billet\" {\naws = {"+test.attribute+"}\n}")
			s.Write("config", "[profile p]\n"+test.profile)
			harness.Wants(t, s.Plan(harness.Refused), "is larger than "+test.limit)
		})
	}
}

func TestAccProvider_WarnsOnlyIfHTTPProxyIsUnused(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	address, _ := forbiddenHost(t)
	s := harness.NewSession(t, f.Config(f.Host(), ""), "HTTPS_PROXY=", "https_proxy=")
	plan := func(more string) string {
		s.Write("provider.tf", fmt.Sprintf("provider \"billet\" {\naws = { http_proxy = %q, %s }\n}",
			strings.Replace(address, "//", "//user:hunter2@", 1), more))
		return s.Plan(harness.Changes)
	}
	const warning = "http_proxy is not used"
	output := plan("")
	harness.Wants(t, output, warning, "https_proxy")
	harness.WantsNot(t, output, "hunter2")
	harness.WantsNot(t, plan(fmt.Sprintf("https_proxy = %q", address)), warning)
	harness.WantsNot(t, plan(fmt.Sprintf("endpoints = { ssm = %q }", address)), warning)
	s.SetEnv("HTTPS_PROXY=" + address)
	harness.WantsNot(t, plan(""), warning)
}
