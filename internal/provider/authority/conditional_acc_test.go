package authority_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccConditionalWarnings_UnknownConsentMayReplace(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir, other := f.Host(), f.Host()
	f.Mint(dir, wirecerttest.Options{})
	published := f.Mint(other, wirecerttest.Options{})
	f.Publish(other)
	resource, use := unknownArgument("allow_replacing_published", fmt.Sprintf("%q", published))
	said := harness.NewSession(t, resource+f.Config(dir, use)).Plan(harness.Changes)
	harness.Wants(t, said, "Authority may be replaced", published)
	harness.WantsNot(t, said, "Authority will be replaced")
}

func TestAccConditionalWarnings_UnknownStoreMayNotNeedPublishing(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	s := harness.NewSession(t, f.Config(dir, ""))
	s.Apply(0)
	removeTree(t, f.Store)
	path := fmt.Sprintf("%q", f.Store)
	s.Configure(strings.Replace(f.Config(dir, ""), path, harness.Unknown, 1) + harness.UnknownUntilApply(path))
	harness.Wants(t, s.Plan(harness.Changes), "The published copy was missing", "Not known before apply: store",
		"one possible outcome")
}

func TestAccWireAuthority_MintPlanNamesAccountAndRegion(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		const where = "in region " + harness.TestRegion + " of account 123456789012"
		provider := c.Provider("") + "\n"
		s := harness.NewSession(t, provider+c.Authority(p, c.Host(), ""))
		harness.Wants(t, s.Plan(harness.Changes), "A new authority will be minted", where)
		resource, use := unknownArgument("mint_if_absent", "true")
		s.Configure(resource + provider + c.Authority(p, c.Host(), use))
		harness.Wants(t, s.Plan(harness.Changes), "A new authority may be minted", where)
		s.Configure(c.In(p, c.Host(), "")) // skips credentials validation
		harness.Wants(t, s.Plan(harness.Changes), harness.TestRegion, "The AWS account is not known")
	})
}

// The safety guide tells users to test allowed_account_ids with an account that cannot match. The
// plan then fails, unless the argument's name is misspelt and Terraform has dropped the argument.
func TestAccAllowedAccountIDs_WrongAccountFailsPlanUnlessArgumentIsMisspelt(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	authority := "\n" + c.Authority(c.Secret(), c.Host(), "")
	s := harness.NewSession(t, c.Provider(`allowed_account_ids = ["000000000000"]`)+authority)
	harness.Wants(t, s.Plan(harness.Refused), "allowed_account_ids")
	s.Configure(c.Provider(`allowed_account_id = ["000000000000"]`) + authority)
	s.Apply(0)
	s.Configure(c.Provider(`allowed_account_ids = ["000000000000"]`) + authority)
	harness.Wants(t, s.Plan(harness.Refused), "allowed_account_ids")
}

// Terraform drops the warnings of a replacement's create, so the destroy half must give them.
func TestAccConditionalWarnings_ReplacementMayMint(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	s := harness.NewSession(t, f.Config(f.Host(), ""))
	s.Apply(0)
	resource, use := unknownArgument("mint_if_absent", "true")
	s.Configure(resource + strings.NewReplacer(f.Store, f.Store+".other", wirecerttest.Deployment,
		strings.Repeat("f", 32)).Replace(f.Config(f.Host(), use)))
	harness.Wants(t, s.Plan(harness.Changes), "must be replaced", "New authority: unknown until apply",
		"Not known before apply: mint_if_absent. Possible outcomes: Applying mints")
}
