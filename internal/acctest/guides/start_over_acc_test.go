package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccRepairGuide_StartsOverWithoutUsableAuthority(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	key := newRecipient(t)
	for name, test := range map[string]struct{ hasExpired bool }{"lost": {}, "expired": {hasExpired: true}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			page, c := manual.Guide(t, "ca-repair").Section("Start over"), harness.NewCloud(t)
			s := harness.NewSession(t, "", append(motoEnvironment(c), harness.StartedByTerraform)...)
			m := newBackupMachine(t, c, key, s.Path(""))
			store, host := c.Secret(`region = "eu-west-1"`), c.Host()
			failOn(t, os.CopyFS(s.Path("authority"), os.DirFS(filepath.Join(acctest.Root(), "modules", "authority"))))
			configure := func(input string) {
				s.Configure(c.Provider("") + fmt.Sprintf(`
module "billet" {
  source     = "./authority"
  deployment = %q
  store      = %s
  %s
}
output "ansible_vars" { value = module.billet.ansible_vars }`, wirecerttest.Deployment, store.Object, input))
			}
			backUp := strings.ReplaceAll(backUpScript(t, harness.InSecretsManager), "billet/ID/node-wire-authority", c.Name)
			harness.Wants(t, page.Text, "teardown.md#delete-the-authority")
			adopt := fmt.Sprintf(`%s="$PWD" "$BINARY" adopt --deployment ID --state-dir %s --store secrets_manager=%s --region eu-west-1`,
				wirecert.HostRootVariable, paste.Quote(host), c.Name)

			old := c.Mint(host, wirecerttest.Options{})
			c.PublishTo(store, host)
			configure(pinTo(old))
			s.Run(0, "init")
			s.Apply(0)

			if test.hasExpired {
				failOn(t, wirecerttest.Reissue(t.Context(), host,
					wirecerttest.Options{NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(-time.Hour)}))
				c.PublishTo(store, host)
				harness.Wants(t, m.paste(0, backUp), old)
			} else {
				failOn(t, os.Remove(filepath.Join(host, "ca", "ca.key")))
			}
			m.paste(0, secretTeardown(t, c.Name))
			s.Plan(harness.Refused)

			aside := t.TempDir()
			for _, entry := range []string{page.Find("move `([^`]+)`"), page.Find("move `[^`]+`, `([^`]+)`")} {
				failOn(t, os.Rename(filepath.Join(host, entry), filepath.Join(aside, entry)))
			}
			address := strings.TrimSpace(runInSession(s, 0, page.Find("`(terraform state list)`")))
			runInSession(s, 0, strings.Replace(page.Find("`(terraform state rm .*?)`"), "ADDRESS", address, 1))
			s.Plan(harness.Refused) // the pin outlasts the state
			configure(page.Find("`(mint_if_absent[^`]+)`"))
			s.Apply(0)
			minted := acceptedFingerprint(s)
			configure(pinTo(minted))
			s.Apply(0)
			harness.Wants(t, m.paste(0, backUp), minted)
			m.paste(0, adopt)

			if minted == old || c.Local(host) != minted || c.PublishedFingerprint(store) != minted {
				t.Errorf("the host holds %s and the store %s, want %s in place of %s",
					c.Local(host), c.PublishedFingerprint(store), minted, old)
			}
			if test.hasExpired {
				harness.Wants(t, m.paste(0, "gpg --decrypt "+authorityBackup+".2* | jq -r .fingerprint"), old)
			}
			s.Plan(harness.Empty)
			s.LeaksNothing(harness.KeyOf(t, host)...)
		})
	}
}

func TestAccRepairGuide_MintsAgainAfterADeliberateDestroy(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	c := harness.NewCloud(t)
	s := harness.NewSession(t, c.Provider("")+fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment      = %q
  store           = %s
  mint_if_absent  = true
  deletion_policy = "delete_published"
}`, wirecerttest.Deployment, c.Secret().Object))
	s.Apply(0)
	old := c.PublishedFingerprint(c.Secret())
	s.Apply(0, "-destroy")
	harness.Wants(t, s.Plan(harness.Refused), "scheduled for deletion", "#a-deleted-secret")

	harness.Wants(t, manual.Guide(t, "ca-repair").Section("A deleted secret").Text, "teardown.md#delete-the-authority")
	runInSession(s, 0, awsAtEndpoint+secretTeardown(t, c.Name), motoEnvironment(c)...)
	s.Apply(0)
	if c.PublishedFingerprint(c.Secret()) == old {
		t.Error("the store holds the destroyed authority")
	}
}
