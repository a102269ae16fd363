package authority_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// A lost response must neither fail the apply nor create a second version, with or without retries.
func TestAccWireAuthority_LostResponseCreatesNoSecondVersion(t *testing.T) {
	t.Parallel()
	for _, retries := range []int{0, 5} {
		harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
			dir := c.Host()
			config := c.Provider(fmt.Sprintf("skip_credentials_validation = true\nmax_retries = %d", retries)) +
				c.Authority(p, dir, "publish_rotations = true")
			lose := func() {
				c.Proxy.Heal()
				for _, write := range p.Writes {
					c.Proxy.Inject(moto.LoseResponse(write, 1))
				}
			}
			s := harness.NewSession(t, config)
			lose()
			s.Apply(0)
			wantState(s, "outcome", "minted")
			c.Rotate(dir)
			lose()
			converge(s, config)
			wantState(s, "outcome", "published")
			if c.PublishedFingerprint(p) != c.Local(dir) || c.Versions(p) != 2 {
				t.Errorf("%d versions", c.Versions(p))
			}
		})
	}
}

// If the read-back fails too, the apply reports an unknown outcome, and the next plan finds the
// published authority.
func TestAccWireAuthority_NextPlanResolvesUnknownWriteOutcome(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		write := map[string]string{harness.InSecretsManager: "CreateSecret", harness.InParameterStore: "PutParameter"}[p.Kind]
		readBack := map[string]string{harness.InSecretsManager: "DescribeSecret", harness.InParameterStore: "GetParameter"}[p.Kind]
		dir := c.Host()
		want := c.Mint(dir, wirecerttest.Options{})
		config := c.Provider("skip_credentials_validation = true\n    max_retries = 0") + c.Authority(p, dir, "")
		// Only the first matching injected failure acts. The write succeeds, its response is lost, and
		// the read-back is unavailable.
		faults := harness.After(write, moto.Unavailable(readBack, 0))
		reached := faults[1].Act
		faults[1].Act = func(x *moto.Exchange) moto.Response { reached(x); x.Lose(); return moto.Response{} }
		c.Proxy.Inject(faults...)
		s := harness.NewSession(t, config)
		harness.Wants(t, s.Apply(harness.Refused), "The authority may not have been published", write, "could not determine whether")
		c.Proxy.Heal()
		c.Proxy.Forget()
		converge(s, config)
		wantAccepted(s, "already_held", want)
		c.WroteNothing(p)
		if c.Versions(p) != 1 {
			t.Errorf("%d versions", c.Versions(p))
		}
	})
}

// Destroy only removes the resource from state, and sends no request to AWS.
func TestAccWireAuthority_DestroyWorksWhileAWSIsUnreachable(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		s := harness.NewSession(t, c.In(p, dir, ""))
		s.Apply(0)
		before, published := harness.Tree(t, dir), c.PublishedDocument(p)
		c.Proxy.Inject(moto.LoseRequest("", 0))
		c.Proxy.Forget()
		harness.Wants(t, s.Run(0, "destroy", "-auto-approve", "-refresh=false"), "The authority is not deleted", dir,
			"in the store "+p.Kind, "in region "+harness.TestRegion, "1 destroyed")
		c.Asked()
		if harness.Tree(t, dir) != before || c.PublishedDocument(p) != published {
			t.Error("destroy touched the host or the store")
		}
	})
}

// A change of store publishes to the new store and leaves the old store unchanged.
func TestAccWireAuthority_MovesFromFileToBothAWSStores(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	want := c.Mint(dir, wirecerttest.Options{})
	s := harness.NewSession(t, c.Provider("skip_credentials_validation = true")+c.Config(dir, ""))
	s.Apply(0)
	for _, p := range []harness.Place{c.Secret(), c.Parameter()} {
		s.Configure(c.In(p, dir, ""))
		printed := s.Plan(harness.Changes)
		harness.Wants(t, printed, "will be updated in-place", "0 to add, 1 to change, 0 to destroy")
		harness.WantsNot(t, printed, "The published copy was missing")
		s.ApplySaved(0)
		s.Plan(harness.Empty)
		if !strings.Contains(s.State(), `"outcome": "published"`) {
			t.Errorf("%s: not published", p.Kind)
		}
	}
	if _, err := os.Stat(c.Store); err != nil || c.PublishedFingerprint(c.Secret()) != want ||
		c.PublishedFingerprint(c.Parameter()) != want || c.Described().DeletedDate != nil {
		t.Errorf("an old store was touched: %v", err)
	}
}

func TestAccWireAuthority_ImportsFromAWSWithEmptyPlan(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	want := c.Mint(dir, wirecerttest.Options{})
	for _, p := range []harness.Place{c.Secret(), c.Parameter()} {
		c.PublishTo(p, dir)
	}
	named := c.Secret()
	arn := *c.Described().ARN
	for name, test := range map[string]struct {
		p  harness.Place
		id string
	}{
		"by name": {named, "secrets_manager=" + c.Name},
		"by ARN": {harness.Place{Object: fmt.Sprintf(`{ secrets_manager = { secret_id = %q } }`, arn)},
			"secrets_manager=" + arn},
		"by prefix": {c.Parameter(), "ssm_parameter=" + c.Prefix},
	} {
		t.Run(name, func(t *testing.T) {
			id := "deployment=" + wirecerttest.Deployment + ",state_dir=" + dir + "," + test.id
			wantAccepted(imported(t, c.In(test.p, dir, ""), id), "already_held", want)
		})
	}
	c.WroteNothing(named)
	c.WroteNothing(c.Parameter())
}

// A store may be in a different region than the provider.
func TestAccWireAuthority_ImportsFromDifferentRegion(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir := c.Host()
		c.Mint(dir, wirecerttest.Options{})
		c.PublishTo(p, dir)
		elsewhere := func(config string) string { return strings.Replace(config, harness.TestRegion, "us-east-1", 1) }
		in := p
		in.Object = strings.Replace(p.Object, "= {", fmt.Sprintf("= { region = %q,", harness.TestRegion), 1)
		s := harness.NewSession(t, elsewhere(c.Provider("skip_credentials_validation = true"))+c.Authority(in, dir, ""))
		place := map[string]string{harness.InSecretsManager: "secrets_manager=" + c.Name,
			harness.InParameterStore: "ssm_parameter=" + c.Prefix}[p.Kind]
		s.Run(0, "import", harness.Authority, fmt.Sprintf("deployment=%s,state_dir=%s,%s,region=%s",
			wirecerttest.Deployment, dir, place, harness.TestRegion))
		s.Plan(harness.Empty)
		if c.PublishedFingerprint(p) != s.Attributes(harness.Authority)["published_fingerprint"] {
			t.Error("the published authority was not found")
		}
	})
}
