package connection_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

const loginProfile = "login_session = arn:aws:iam::111111111111:user/u\n"

// If an upgrade of the SDK makes the first plan succeed, remove the diagnostic and its guide section.
func TestAccProfile_LoginSessionAsSourceNamesWorkingProfile(t *testing.T) {
	t.Parallel()
	const role = "[profile p]\n" + profileRole
	for source, roles := range map[string]string{
		"default":    role,
		"bob$team":   role,
		"behind-two": role + "source_profile = q\n[profile q]\n" + profileRole,
	} {
		t.Run(source, func(t *testing.T) {
			s := newProfileSession(t)
			login := "\n[profile " + source + "]\n" + loginProfile
			s.Write("config", roles+"source_profile = "+source+login)
			output := s.Plan(harness.Refused)
			harness.Wants(t, output, "login_session", "aws login", `source_profile to "`+source+`-process"`)
			harness.WantsNot(t, output, "cycle")

			// A login is interactive, so a script stands in for the AWS CLI.
			s.Write("aws", fmt.Sprintf(`#!/bin/sh
[ "$*" = 'configure export-credentials --profile %s --format process' ] || exit 1
echo '{"Version":1,"AccessKeyId":"AKIDLOGIN","SecretAccessKey":"a-secret-key"}'`, source))
			s.SetEnv(append(s.env, "PATH="+s.Path("")+string(os.PathListSeparator)+os.Getenv("PATH"))...)
			added := strings.ReplaceAll(harness.Pasted(t, output, "credential_process"), paste.Indent, "")
			s.Write("config", roles+"source_profile = "+source+"-process"+login+added)
			s.Plan(harness.Changes)
			if got := s.lastIdentity(); got != roleIdentity {
				t.Errorf("the provider is %q, want %q", got, roleIdentity)
			}
		})
	}
}
