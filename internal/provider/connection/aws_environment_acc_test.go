package connection_test

import (
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func TestAccEnvironment_ExpandsAPathAndNamesALineBreak(t *testing.T) {
	t.Parallel()
	s := newProfileSession(t)
	env := append(s.env, "PROJECT="+s.Path(""), "AWS_CONFIG_FILE=$PROJECT/ci")
	s.Write("ci", "[profile p]\n"+profileRole+"source_profile = q\n[profile q]\n"+profileKeys)
	s.SetEnv(env...)
	s.Plan(harness.Changes)
	if got := s.lastIdentity(); got != roleIdentity {
		t.Errorf("the provider is %q, want %q", got, roleIdentity)
	}
	s.SetEnv(append(env, "AWS_ACCESS_KEY_ID=AKIDENV\n", "AWS_SECRET_ACCESS_KEY="+harness.TestSecretKey)...)
	harness.Wants(t, s.Plan(harness.Refused), "Invalid connection setting", "AWS_ACCESS_KEY_ID")
}
