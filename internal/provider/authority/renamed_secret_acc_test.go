package authority_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const onlyCopyWarning = "A plan that does replace the store may delete the only copy"

func TestAccWireAuthority_UnknownARNResolvesToNewSecret(t *testing.T) {
	t.Parallel()
	// rename applies the authority, then configures a new secret whose ARN is unknown in the plan.
	rename := func(t *testing.T, c *harness.Cloud, dir string) *harness.Session {
		config := withPlace(omitStateDir(c.In(c.Secret(), dir, "")), c.Name)
		s := harness.NewSession(t, placeResource("old", createEmptySecret(t, c))+config)
		s.Apply(0)
		c.Name += "-new"
		s.Configure(placeResource("new", createEmptySecret(t, c)) + config)
		c.Proxy.Forget()
		return s
	}
	t.Run("with state_dir", func(t *testing.T) {
		c := harness.NewCloud(t)
		dir := c.Host()
		s := rename(t, c, dir)
		accepted := c.Local(dir)
		harness.WantsNot(t, s.Apply(0), onlyCopyWarning)
		if got := c.PublishedFingerprint(c.Secret()); got != accepted {
			t.Errorf("the new secret holds %q, want %s", got, accepted)
		}
		s.Plan(harness.Empty)
	})
	t.Run("without state_dir", func(t *testing.T) {
		c := harness.NewCloud(t)
		s := rename(t, c, "")
		harness.Wants(t, s.Plan(harness.Changes), onlyCopyWarning)
		output := s.ApplySaved(harness.Refused)
		harness.Wants(t, output, publishedMissing)
		harness.WantsNot(t, output, "bug in the provider")
		c.WroteNothing(c.Secret())
	})
}

func TestAccCompatWireAuthority_PublishesToRenamedSecret(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	c := harness.NewCloud(t)
	config := func(dir string) string {
		authority := strings.Replace(omitStateDir(c.In(c.Secret(), dir, "")),
			fmt.Sprintf("%q", c.Name), "aws_secretsmanager_secret.ca.arn", 1)
		return authority + fmt.Sprintf(`
resource "aws_secretsmanager_secret" "ca" { name = %q }`, c.Name)
	}
	dir, s := c.Host(), harness.NewSession(t, "")
	s.SetEnv(awsProviderEnvironment(c)...)
	s.Configure(config(dir))
	s.Run(0, "init")
	s.Apply(0)
	accepted := c.Local(dir)

	c.Name += "-new"
	s.Configure(config(""))
	harness.Wants(t, s.Plan(harness.Changes), onlyCopyWarning)
	s.Configure(config(dir))
	s.Apply(0)
	if got := c.PublishedFingerprint(c.Secret()); got != accepted {
		t.Errorf("the new secret holds %q, want %s", got, accepted)
	}
}
