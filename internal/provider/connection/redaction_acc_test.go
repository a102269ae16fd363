package connection_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/mask"
)

func TestAccRedaction_a_notice_before_the_JSON_leaves_our_words_intact(t *testing.T) {
	t.Parallel()
	const token = "standard-output-8Qm3TzVbK5rY"
	dir := t.TempDir()
	script := connecttest.WriteFile(t, dir, "login", `
echo 'Notice: Kubernetes-authentication and credential_process need new credentials'
echo '{"kind":"ExecCredential","status":{"token":"`+token+`"},"SecretAccessKey":"`+token+`"}'
echo 'got `+token+`' >&2`)
	profile := connecttest.WriteFile(t, dir, "config", "[profile x]\ncredential_process = sh "+script)
	w := harness.NewWorld(t)
	gate := w.Cluster.Gate(t)
	for want, config := range map[string]string{
		"ExecCredential": harness.Gated(gate, fmt.Sprintf(
			`exec = { api_version = %q, command = "sh", args = [%q] }`, harness.ExecVersion, script)) +
			w.TestResource(""),
		"SecretAccessKey": fmt.Sprintf(`
provider "billet" {
  aws = { region = "eu-west-1", profile = "x", shared_config_files = [%q] }
}
data "billet_wire_authority" "test" {
  deployment = "0123456789abcdef0123456789abcdef"
  source     = "published"
  store      = { secrets_manager = { secret_id = "fleet" } }
}`, profile),
	} {
		t.Run(want, func(t *testing.T) {
			printed := harness.NewSession(t, config, "AWS_ENDPOINT_URL="+gate.URL).Plan(harness.Refused)
			harness.Wants(t, printed, "standard output", want, "got "+mask.Withheld)
			harness.WantsNot(t, printed, token[16:22])
			if strings.Count(printed, mask.Withheld) != 1 {
				t.Errorf("more than the token is redacted:\n%s", printed)
			}
		})
	}
}
