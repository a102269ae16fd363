package connection_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

func TestAccProfile_NamesSettingRejectedBySDK(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	s.Write("credentials", "[p]\n"+profileKeys)
	for _, test := range []struct{ line, variable, want, remedy string }{
		{line: "retry_mode = legacy", want: "retry_mode", remedy: `"standard"`},
		{line: "max_attempts = many", want: "max_attempts", remedy: "remove that setting"},
		{line: "defaults_mode = quick", want: "defaults_mode", remedy: "remove that setting"},
		{variable: "AWS_RETRY_MODE=legacy", want: "AWS_RETRY_MODE", remedy: `"standard"`},
		{variable: "AWS_USE_FIPS_ENDPOINT=1", want: "AWS_USE_FIPS_ENDPOINT", remedy: "remove that setting"},
	} {
		s.Write("config", "[profile p]\n"+test.line+"\n")
		if test.variable != "" {
			s.SetEnv(append(s.env, test.variable)...)
		}
		output := s.Plan(harness.Refused)
		harness.Wants(t, output, "Invalid connection setting", test.want, test.remedy)
		harness.WantsNot(t, output, "credential")
	}
}

func TestAccCredentialProcess_AcceptsCommonTimesAndNamesTheWrongField(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	s.Write("config", fmt.Sprintf("[profile p]\ncredential_process = cat %q\n", s.Path("reply")))
	const secret = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"
	const keys = `"AccessKeyId":"AKIDPROCESS","SecretAccessKey":"` + secret + `"`
	for _, expiration := range []string{"", "2099-01-01T00:00:00+0000", "2099-01-01 00:00:00.123456+00:00",
		"2099-01-01T00:00:00"} {
		s.Write("reply", fmt.Sprintf(`{"Version":1,%s,"Expiration":%q}`, keys, expiration))
		s.Plan(harness.Changes)
		if got := s.lastIdentity(); got != "AKIDPROCESS" {
			t.Errorf("with Expiration %q, the caller was %q", expiration, got)
		}
	}
	for reply, want := range map[string]string{
		`{"Version":1,` + keys + `,"Expiration":"tomorrow"}`: "Expiration in its output is not an ISO 8601 time",
		`{"Version":1,` + keys + `,"Expiration":4070908800}`: "Expiration in its output has the wrong JSON type",
		`{"Version":"1",` + keys + `}`:                       "Version in its output has the wrong JSON type",
		`{"Version":1,"SecretAccessKey":"` + secret + `"}`:   "lacks AccessKeyId",
	} {
		s.Write("reply", reply)
		output := s.Plan(harness.Refused)
		harness.Wants(t, output, want)
		leaktest.WantNone(t, output, secret)
	}
}
