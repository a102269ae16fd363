package authority_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

// settingsCalls are the operations with which a store's settings are read and changed.
type settingsCalls struct{ read, key, addTags, removeTags string }

func callsOf(p harness.Place) settingsCalls {
	if p.Kind == harness.InSecretsManager {
		return settingsCalls{"DescribeSecret", "UpdateSecret", "TagResource", "UntagResource"}
	}
	return settingsCalls{"ListTagsForResource", "PutParameter", "AddTagsToResource", "RemoveTagsFromResource"}
}

func storeWith(c *harness.Cloud, p harness.Place, defaultTags, settings string) string {
	if p.Kind == harness.InSecretsManager {
		return withSettings(c, defaultTags, settings)
	}
	return c.Provider("skip_credentials_validation = true\ndefault_tags = "+defaultTags) +
		omitStateDir(c.Authority(c.Parameter(settings), "", ""))
}

func wantTags(t *testing.T, c *harness.Cloud, p harness.Place, want string) {
	t.Helper()
	if got := fmt.Sprint(c.Tags(p)); got != want {
		t.Errorf("the store has the tags %s, want %s", got, want)
	}
}

func TestAccSettings_DeniedKeyChangeKeepsOldKey(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		config := func(key string) string {
			return storeWith(c, p, "{}", "kms_key_id = terraform_data.key.output") + fmt.Sprintf(`
resource "terraform_data" "key" {
  input            = %q
  triggers_replace = %[1]q
  lifecycle { create_before_destroy = true }
}`, key)
		}
		s := harness.NewSession(t, config("alias/old"))
		s.Apply(0)
		c.Proxy.Inject(moto.DenyKMS(callsOf(p).key))
		s.Configure(config("alias/new"))
		for range 2 { // the second apply finds the old key deposed
			printed := s.Apply(1)
			harness.Wants(t, printed, keyNotChanged, "old key (alias/old)", "Access to KMS is not allowed")
			harness.WantsNot(t, printed, "Destroying...")
			harness.Wants(t, s.State(), `"kms_key_id": "alias/old"`)
		}
		c.Proxy.Heal()
		var requests harness.RequestLog
		c.Proxy.Inject(harness.RecordBodies(&requests, callsOf(p).key))
		harness.Wants(t, s.Apply(0), "0 added, 1 changed, 1 destroyed")
		harness.Wants(t, strings.Join(requests.All(), ""), `KeyId":"alias/new"`)
		s.Plan(harness.Empty)
	})
}

func TestAccSettings_DeniedKeyRemovalFailsUntilReverted(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	original := withSettings(c, "{}", `kms_key_id = "alias/old"`)
	s := harness.NewSession(t, original)
	s.Apply(0)
	c.Proxy.Inject(moto.Deny("UpdateSecret"))
	s.Configure(withSettings(c, "{}", ""))
	harness.Wants(t, s.Apply(1), keyNotChanged)
	s.Configure(original)
	s.Plan(harness.Empty, "-refresh=false")
}

func TestAccSettings_ReadOnlyRoleSucceedsIfParameterAlreadyHasKMSKey(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	writer := harness.NewSession(t, storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/new"`), ""))
	writer.Apply(0)
	c.Proxy.Inject(moto.Deny("PutParameter"))
	reader := harness.NewSession(t, storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/old"`), ""))
	reader.Apply(0)
	reader.Configure(storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/new"`), ""))
	harness.WantsNot(t, reader.Apply(0), "Cause:")
	reader.Plan(harness.Empty)
}

func TestAccSettings_DeniedTagsStayInPlan(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		original := storeWith(c, p, "{}", `tags = { team = "net" }`)
		renamed := storeWith(c, p, "{}", `tags = { Team = "net" }`)
		s := harness.NewSession(t, original)
		s.Apply(0)
		c.Proxy.Inject(moto.Deny(callsOf(p).addTags))
		s.Configure(renamed)
		harness.Wants(t, s.Apply(0), settingsDenied, "stays in every plan", ":"+callsOf(p).addTags)
		wantTags(t, c, p, "map[team:net]")
		harness.Wants(t, s.Apply(0, "-refresh=false"), settingsDenied)
		s.Configure(original)
		s.Plan(harness.Empty)

		c.Proxy.Heal()
		c.Proxy.Inject(moto.Deny(callsOf(p).removeTags))
		s.Configure(renamed)
		harness.Wants(t, s.Apply(0), settingsDenied, ":"+callsOf(p).removeTags)
		harness.Wants(t, s.Apply(0, "-refresh=false"), settingsDenied)
		wantTags(t, c, p, "map[Team:net team:net]")
		c.Proxy.Heal()
		harness.WantsNot(t, s.Apply(0), "Warning")
		wantTags(t, c, p, "map[Team:net]")
		s.Plan(harness.Empty)
	})
}

func TestAccSettings_DeniedRenameOfDefaultTagStaysInPlan(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		s := harness.NewSession(t, storeWith(c, p, `{ team = "net" }`, `tags = { own = "1" }`))
		s.Apply(0)
		c.Proxy.Inject(moto.Deny(callsOf(p).addTags))
		s.Configure(storeWith(c, p, `{ Team = "net" }`, `tags = { own = "1" }`))
		harness.Wants(t, s.Apply(0), settingsDenied, "stays in every plan")
		wantTags(t, c, p, "map[own:1 team:net]")
		harness.Wants(t, s.Plan(harness.Changes), `- "team" = "net"`)
	})
}

func TestAccSettings_DeniedTagsDoNotTaintAdoption(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		dir, _ := c.Publisher()
		c.PublishTo(p, dir)
		c.Proxy.Inject(moto.Deny(callsOf(p).addTags))
		s := harness.NewSession(t, storeWith(c, p, "{}", `tags = { team = "net" }`))
		harness.Wants(t, s.Apply(0), settingsDenied)
		c.Proxy.Heal()
		harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
		wantTags(t, c, p, "map[team:net]")
	})
}

func TestAccSettings_ExplicitDenyOfATaggedCreateAdvisesNoGrant(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		c.Proxy.Inject(moto.DenyExplicitly(p.Writes[0], "a service control policy"))
		output := harness.NewSession(t, storeWith(c, p, "{}", `tags = { team = "net" }`)).Apply(1)
		harness.Wants(t, output, "No grant overrides an explicit deny")
		harness.WantsNot(t, output, "needs")
	})
}

func TestAccSettings_TagsRequiredAtCreation(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		untagged := moto.Deny(p.Writes[0])
		untagged.When = func(x *moto.Exchange) bool { return !strings.Contains(string(x.Request), `"team"`) }
		c.Proxy.Inject(untagged)
		s := harness.NewSession(t, storeWith(c, p, "{}", ""))
		harness.Wants(t, s.Apply(1), "If a policy requires tags at creation")
		s.Configure(storeWith(c, p, `{ stage = "prod", team = "any" }`, `tags = { team = "net" }`))
		s.Apply(0)
		wantTags(t, c, p, "map[stage:prod team:net]")
		if slices.Contains(c.Proxy.Calls(), callsOf(p).addTags) {
			t.Errorf("the tags took a request of their own: %v", c.Proxy.Calls())
		}
		c.Proxy.Forget()
		s.Plan(harness.Empty)
		c.Asked(p.Read, callsOf(p).read)
	})
}

func TestAccSettings_ParameterIsTaggedOnlyWithOwnTags(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p := c.Parameter()
	var requests harness.RequestLog
	c.Proxy.Inject(harness.RecordBodies(&requests))
	s := harness.NewSession(t, storeWith(c, p, `{ stage = "test" }`, ""))
	s.Apply(0)
	s.Configure(storeWith(c, p, `{ stage = "prod" }`, ""))
	s.Plan(harness.Empty)
	harness.WantsNot(t, strings.Join(requests.All(), ""), "Tags")
	harness.WantsNot(t, strings.Join(c.Proxy.Calls(), " "), "Tags")

	// The tags are unknown in the plan, and the overwrite for the new key must not carry them.
	s.Configure(storeWith(c, p, `{ stage = "prod" }`,
		`kms_key_id = "alias/a", tags = terraform_data.tags.output`) + `
resource "terraform_data" "tags" { input = { team = "net" } }`)
	harness.WantsNot(t, s.Apply(0), "Warning")
	wantTags(t, c, p, "map[stage:prod team:net]")

	s.Configure(storeWith(c, p, "{}", `tags = { "aws:team" = "net" }`))
	harness.Wants(t, s.Plan(harness.Refused), "is reserved")
	s.Configure(storeWith(c, p, `{ stage = "prod" }`, ""))
	s.Apply(0)
	wantTags(t, c, p, "map[]")
	s.Plan(harness.Empty)
}

func TestAccSettings_RenamesTagWhenStoreHasMaximumNumberOfTags(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		const filler = `{ for i in range(48) : "tag${i}" => "" }`
		s := harness.NewSession(t, storeWith(c, p, filler, `tags = { cost = "1", team = "net" }`))
		s.Apply(0)
		var requests harness.RequestLog
		c.Proxy.Inject(harness.RecordBodies(&requests, callsOf(p).addTags, callsOf(p).removeTags))
		s.Configure(storeWith(c, p, filler, `tags = { Team = "net" }`))
		s.Apply(0)
		all := requests.All()
		if len(all) != 3 {
			t.Fatalf("want a removal to make room, the addition and the other removal, got %v", all)
		}
		for i, want := range []string{`["cost"]`, `"Key":"Team"`, `["team"]`} {
			harness.Wants(t, all[i], want)
		}
	})
}

func TestAccSettings_WarnsIfPublishCannotKeepTheParametersKey(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir := c.Host()
	s := harness.NewSession(t, c.In(c.Parameter(), dir, "publish_rotations = true"))
	c.Proxy.Inject(moto.Deny("DescribeParameters"))
	const summary = "Parameter may have lost its KMS key"
	harness.WantsNot(t, s.Apply(0), summary)
	c.Rotate(dir)
	harness.Wants(t, s.Apply(0), summary, "alias/aws/ssm", "kms_key_id")
}

func TestAccSettings_WarnsIfAdoptedParameterHasDifferentKey(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	const summary = "KMS key of the parameter was not verified"
	harness.WantsNot(t, harness.NewSession(t, storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/old"`), "")).Apply(0), summary)
	harness.WantsNot(t, harness.NewSession(t, storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/old"`), "")).Apply(0), summary)
	harness.Wants(t, harness.NewSession(t, storeOnlyIn(c, c.Parameter(`kms_key_id = "alias/new"`), "")).Apply(0), summary)
}
