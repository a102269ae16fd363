package authority_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	settingsNotRead = "Store settings were not checked for drift"
	keyWillChange   = "KMS key of the store will change"
)

func describeSecret(t *testing.T, c *harness.Cloud, description string) {
	t.Helper()
	if _, err := c.Secrets.UpdateSecret(t.Context(),
		&secretsmanager.UpdateSecretInput{SecretId: &c.Name, Description: &description}); err != nil {
		t.Fatal(err)
	}
}

func TestAccDrift_TagsAreShownAndPutBack(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		s := harness.NewSession(t, storeWith(c, p, "{}", `tags = { access = "ci", team = "net" }`))
		s.Apply(0)
		c.Tag(p, "backup", "daily")
		s.Plan(harness.Empty, "-refresh-only")

		c.Untag(p, "access")
		c.Tag(p, "team", "other")
		c.Proxy.Forget()
		output := s.Plan(harness.Changes)
		c.Asked(p.Read, callsOf(p).read)
		harness.Wants(t, output, `+ "access" = "ci"`, `"other" -> "net"`)
		harness.WantsNot(t, output, "backup")
		s.ApplySaved(0)
		wantTags(t, c, p, "map[access:ci backup:daily team:net]")
		s.Plan(harness.Empty)

		c.Tag(p, "team", "other")
		s.Apply(0, "-refresh-only")
		s.Plan(harness.Empty, "-refresh-only")
		s.Plan(harness.Changes, "-refresh=false")
		c.Tag(p, "team", "net")
		s.Plan(harness.Empty)
		if versions := c.Versions(p); versions != 1 {
			t.Errorf("the store has %d versions", versions)
		}
	})
}

func TestAccDrift_KeyAndDescriptionAreShownAndPutBack(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", `kms_key_id = "alias/a", description = "one"`))
	s.Apply(0)
	setSecretKey(t, c, "alias/b")
	describeSecret(t, c, "theirs")
	harness.Wants(t, s.Plan(harness.Changes), `"theirs" -> "one"`, `"alias/b" -> "alias/a"`, keyWillChange)

	c.Proxy.Inject(moto.Deny("UpdateSecret"))
	harness.Wants(t, s.ApplySaved(1), keyNotChanged, "old key (alias/b)")
	c.Proxy.Heal()
	s.Apply(0)
	wantSettings(t, c, "alias/a", "one", "map[]")
	s.Plan(harness.Empty)

	setSecretKey(t, c, "alias/aws/secretsmanager")
	harness.Wants(t, s.Apply(0), `"alias/aws/secretsmanager" -> "alias/a"`)
	setSecretKey(t, c, keyARN) // only KMS knows whether the alias names this key
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
}

func TestAccDrift_ConfigurationMayFollowOrLetGo(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", `kms_key_id = "alias/a", description = "one", tags = { team = "net" }`))
	s.Apply(0)
	setSecretKey(t, c, "alias/b")
	describeSecret(t, c, "theirs")
	c.Tag(c.Secret(), "team", "other")
	s.Configure(withSettings(c, "{}", `kms_key_id = "alias/b", description = "theirs", tags = { team = "other" }`))
	s.Plan(harness.Empty)

	s.Configure(withSettings(c, "{}", ""))
	output := s.Apply(0)
	harness.Wants(t, output, "Secret keeps its KMS key", "alias/b")
	harness.Wants(t, output, "Changed settings stay on the store")
	harness.WantsNot(t, output, keyWillChange)
	wantSettings(t, c, "alias/b", "theirs", "map[team:other]")
	c.Proxy.Forget()
	s.Plan(harness.Empty)
	c.Asked("GetSecretValue")
}

// A second host's apply is empty, because the first host has already made the change.
func TestAccDrift_EmptyApplyAcceptsTheStore(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p := c.Secret()
	s := harness.NewSession(t, withSettings(c, "{}", `kms_key_id = "alias/a", tags = { team = "net" }`))
	s.Apply(0)
	setSecretKey(t, c, "alias/b")
	c.Untag(p, "team")
	s.Configure(withSettings(c, "{}", `kms_key_id = "alias/b"`))
	harness.Wants(t, s.Apply(0), "0 changed")

	c.Tag(p, "team", "net")
	setSecretKey(t, c, keyARN)
	s.Plan(harness.Empty)
}

func TestAccDrift_DeniedRepairLeavesValuesForeign(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", `kms_key_id = "alias/a", tags = { team = "net" }`))
	s.Apply(0)
	setSecretKey(t, c, "alias/b")
	c.Tag(c.Secret(), "team", "other")
	c.Proxy.Inject(moto.Deny("UpdateSecret"), moto.Deny("TagResource"))
	s.Apply(1)
	c.Proxy.Heal()
	s.Configure(withSettings(c, "{}", ""))
	s.Apply(0)
	wantSettings(t, c, "alias/b", "", "map[team:other]")
}

func TestAccDrift_DefaultTagsArePutBackByApplyOrByHand(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		own, others := "", ""
		if p.Kind == harness.InParameterStore { // a parameter gets default_tags only with tags
			own, others = `tags = { own = "1" }`, " own:1"
		}
		s := harness.NewSession(t, storeWith(c, p, `{ access = "ci" }`, own))
		s.Apply(0)
		c.Untag(p, "access")
		harness.Wants(t, s.Apply(0), `+ "access" = "ci"`)
		wantTags(t, c, p, "map[access:ci"+others+"]")

		c.Tag(p, "access", "none")
		c.Proxy.Inject(moto.Deny(callsOf(p).addTags))
		harness.Wants(t, s.Apply(0), settingsDenied, "default_tags")
		harness.Wants(t, s.Plan(harness.Changes), `"none" -> "ci"`)
		c.Tag(p, "access", "ci") // an administrator makes the denied change
		s.Plan(harness.Empty)
		s.ApplySaved(0)
		s.Plan(harness.Empty, "-refresh-only")
	})
}

func TestAccDrift_DefaultTagsThatWereNeverWrittenAreNoDrift(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	s := harness.NewSession(t, withSettings(c, `{ stage = "prod" }`, ""))
	wantQuietPlan := func() {
		t.Helper()
		c.Proxy.Forget()
		s.Plan(harness.Empty)
		c.Asked("GetSecretValue")
	}
	s.Apply(0)
	wantQuietPlan()
	s.Run(0, "state", "rm", harness.Authority)
	s.Run(0, "import", harness.Authority, fmt.Sprintf("deployment=%s,secrets_manager=%s", wirecerttest.Deployment, c.Name))
	wantQuietPlan()
	s.Plan(harness.Empty, "-refresh-only")
}

func TestAccDrift_DeniedLookupWarnsAndFailedLookupFails(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		s := harness.NewSession(t, storeWith(c, p, "{}", `tags = { team = "net" }`))
		s.Apply(0)
		c.Tag(p, "team", "other")
		c.Proxy.Inject(moto.Deny(callsOf(p).read))
		harness.Wants(t, s.Plan(harness.Empty), settingsNotRead, ":"+callsOf(p).read)
		s.Plan(harness.Empty, "-refresh-only")

		c.Proxy.Heal()
		s.Apply(0, "-refresh-only")
		c.Proxy.Inject(moto.Deny(callsOf(p).read))
		harness.Wants(t, s.Apply(0), `"other" -> "net"`, settingsDenied)
		s.Plan(harness.Changes)

		c.Proxy.Heal()
		c.Proxy.Inject(moto.Fault{Operation: callsOf(p).read, Act: func(*moto.Exchange) moto.Response {
			return moto.Refusal(400, "InternalServerError", "the service is broken")
		}})
		harness.Wants(t, s.Plan(harness.Refused), callsOf(p).read, "the service is broken")
	})
}

func TestAccDrift_MetadataOnlySendsNoFurtherRequest(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	config := withSettings(c, "{}", `kms_key_id = "alias/a", tags = { team = "net" }`)
	s := harness.NewSession(t, config)
	s.Apply(0)
	s.Configure(strings.Replace(config, "default_tags", "metadata_only = true\ndefault_tags", 1))
	s.Plan(harness.Empty, "-refresh-only")
	setSecretKey(t, c, "alias/b")
	c.Untag(c.Secret(), "team")
	c.Proxy.Forget()
	s.Plan(harness.Changes)
	c.Asked("DescribeSecret")
	s.ApplySaved(0)
	wantSettings(t, c, "alias/a", "", "map[team:net]")
	s.Plan(harness.Empty)
}

func TestAccDrift_KeyMaterialInSettingsStaysOutOfState(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	s := harness.NewSession(t, withSettings(c, "{}", `description = "one", tags = { team = "net" }`))
	s.Apply(0)
	key := harness.KeyOf(t, dir)
	describeSecret(t, c, "pasted "+string(key[1]))
	c.Tag(c.Secret(), "team", string(key[1]))
	s.Apply(0, "-refresh-only")
	harness.Wants(t, s.Plan(harness.Changes), `"(redacted)" -> "one"`)
	s.LeaksNothing(key...)
	s.ApplySaved(0)
	wantSettings(t, c, "", "one", "map[team:net]")
}
