package authority_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// sharedSecret is a secret that both providers manage. Its other fields configure this provider.
type sharedSecret struct{ name, defaultTags, tags, lifecycle string }

func (m sharedSecret) config(c *harness.Cloud) string {
	provider := c.Provider("skip_credentials_validation = true\ndefault_tags = " + m.defaultTags)
	return strings.Replace(provider, "{", fmt.Sprintf("{\n  alias = %q", m.name), 1) + fmt.Sprintf(`
resource "aws_secretsmanager_secret" %[1]q {
  name        = "%[2]s-%[1]s"
  description = "theirs"
}
resource "billet_wire_authority" %[1]q {
  provider   = billet.%[1]s
  deployment = %[3]q
  store      = { secrets_manager = { secret_id = aws_secretsmanager_secret.%[1]s.arn, %[4]s } }
  %[5]s
}
`, m.name, c.Name, wirecerttest.Deployment, m.tags, m.lifecycle)
}

// One configuration holds a secret for each remedy, because hashicorp/aws is slow to start.
func TestAccCompatTwoManagers_EachRemedyEndsTheConflict(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	c, s := harness.NewCloud(t), harness.NewSession(t, "")
	s.SetEnv(awsProviderEnvironment(c)...)
	same := sharedSecret{name: "same", defaultTags: `{ owner = "billet" }`}
	ignored := sharedSecret{name: "ignored", defaultTags: `{ service = "billet" }`}
	repeated := sharedSecret{name: "repeated", defaultTags: `{ owner = "billet" }`}
	unremedied := sharedSecret{name: "unremedied", defaultTags: `{ team = "billet" }`}
	configure := func(awsProvider string) {
		s.Configure(strings.Replace(awsProvider, "{", "{\n  default_tags { tags = { owner = \"platform\" } }", 1) +
			same.config(c) + ignored.config(c) + repeated.config(c) + unremedied.config(c))
	}
	configure("provider \"aws\" {\n}")
	s.Run(0, "init")
	s.Run(0, "apply", "-auto-approve")

	same.defaultTags, repeated.tags = `{ owner = "platform" }`, `tags = { owner = "billet" }`
	configure(storesGuide(t, "ignore_tags"))
	s.Run(0, "apply", "-auto-approve")
	repeated.lifecycle = strings.Replace(storesGuide(t, "ignore_changes"), "service", "owner", 1)
	configure(storesGuide(t, "ignore_tags"))
	s.Run(0, "apply", "-auto-approve")

	harness.Wants(t, s.Plan(harness.Changes), ".unremedied will be updated", "0 to add, 1 to change")
	base := c.Name
	for name, tags := range map[string]string{
		same.name: "map[owner:platform]", ignored.name: "map[owner:platform service:billet]",
		repeated.name: "map[owner:platform]",
	} {
		c.Name = base + "-" + name
		wantSettings(t, c, "", "theirs", tags)
	}
}

func TestAccTwoManagers_IgnoredTagKeepsOtherManagersValue(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	config := func(lifecycle string) string {
		return c.Provider("skip_credentials_validation = true\ndefault_tags = { service = \"billet\" }") +
			omitStateDir(c.Authority(c.Secret(`tags = { service = "billet" }`), "", lifecycle))
	}
	s := harness.NewSession(t, config(""))
	s.Apply(0)
	c.Tag(c.Secret(), "service", "theirs")
	s.Configure(config(storesGuide(t, "ignore_changes")))
	s.Plan(harness.Empty)
	// Ignoring a deleted tag leaves it out of tags, so the default tag applies again.
	c.Untag(c.Secret(), "service")
	harness.Wants(t, s.Plan(harness.Changes), `"service" = "billet"`)
}
