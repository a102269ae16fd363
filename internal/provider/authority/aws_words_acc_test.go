//go:build linux

package authority_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

const tagWarning = "Warning: Secrets Manager may reject these tags"

// wantAdvice checks that each message has the wanted parts in order, and none of the wrong advice.
func wantAdvice(t *testing.T, messages, wanted []string, wrong ...string) {
	t.Helper()
	for _, message := range messages {
		harness.Wants(t, message, wanted...)
		for _, advice := range wrong {
			harness.WantsNot(t, message, advice)
		}
	}
}

// errorOf leaves out the plan and the warnings.
func errorOf(output string) string {
	_, text, _ := strings.Cut(output, "Error: ")
	return text
}

func TestAccAWSWords_RejectedTagsFailAtOnceAndAreNamed(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	c.Proxy.Inject(moto.RejectTags())
	s := harness.NewSession(t, withSettings(c, `{ team = "R&D", stage = "prod" }`, `tags = { users = "a,b" }`))
	harness.Wants(t, s.Plan(harness.Changes), tagWarning, `Change the tags "team", "users",`)
	wantAdvice(t, []string{errorOf(s.ApplySaved(1))},
		[]string{"downstream tagging service", `Change the tags "team", "users",`, "had no effect"}, "stage")
	if attempts := c.Proxy.Count("CreateSecret"); attempts != 1 {
		t.Errorf("%d attempts to create the secret, want 1", attempts)
	}

	s.Configure(withSettings(c, `{ team = "R&D" }`, `tags = { team = "Forschung für alle: a+b@c" }`))
	harness.WantsNot(t, s.Apply(0), tagWarning) // the default is not sent

	s.Configure(withSettings(c, "{}", `tags = { "a,b" = "1" }`))
	harness.Wants(t, s.Plan(harness.Changes), tagWarning, `Change the tag "a,b",`)
	harness.Wants(t, errorOf(s.ApplySaved(1)), "TagResource on", `Change the tag "a,b",`)

	// A tag that AWS has accepted is not sent again.
	c.Proxy.Heal()
	s.Apply(0)
	s.Configure(withSettings(c, "{}", `tags = { "a,b" = "1", more = "2" }`))
	harness.WantsNot(t, s.Apply(0), tagWarning)
}

func TestAccAWSWords_PlanWarnsOnlyOfDefaultTagsThatAreSent(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	c.Proxy.Inject(moto.RejectTags())
	const defaults = `{ team = "R&D" }`
	s := harness.NewSession(t, withSettings(c, defaults, ""))
	harness.Wants(t, s.Plan(harness.Changes), tagWarning, `"team"`)

	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	s.Configure(withSettings(c, defaults, `description = "adopted"`))
	harness.Wants(t, s.Plan(harness.Changes), tagWarning, `"team"`)
	s.Configure(withSettings(c, defaults, ""))
	harness.WantsNot(t, s.Apply(0), tagWarning)
	harness.WantsNot(t, s.Plan(harness.Empty), tagWarning)

	s.Configure(withSettings(c, `{ team = "R&D", cost = "1 (EUR)" }`, ""))
	harness.Wants(t, s.Plan(harness.Changes), tagWarning, `Change the tag "cost",`)
}

func TestAccAWSWords_KeyDeniedAtCreationGetsAdviceAboutTheKey(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		k := newKeyedStore(t, c, p)
		key := k.newKey()
		k.kms.Grant(moto.NoAccess)
		tagged := storeWith(c, p, "{}", `kms_key_id = "`+key+`", tags = { team = "net" }`)
		wantAdvice(t, []string{
			errorOf(harness.NewSession(t, k.config(key)).Apply(1)), errorOf(harness.NewSession(t, tagged).Apply(1)),
			k.host("publish", "--kms-key-id", key),
		}, []string{"Access to KMS is not allowed", "Check the KMS key's name", "kms:GenerateDataKey", "on that key"},
			"tags", "Tag", ":"+p.Writes[0])
	})
}

func TestAccAWSWords_KeyDeniedAtAReadMayBeDeleted(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		k := newKeyedStore(t, c, p)
		s := harness.NewSession(t, storeWith(c, p, "{}", ""))
		s.Apply(0)
		for _, fault := range []moto.Fault{moto.DenyKMS(p.Read), moto.DenyCiphertext(p.Read)} {
			c.Proxy.Heal()
			c.Proxy.Inject(fault)
			wantAdvice(t, []string{errorOf(s.Plan(harness.Refused)), k.host("status"), k.host("adopt"), k.host("publish")},
				[]string{"kms:Decrypt", "same response for a deleted key", "#if-the-key-is-pending-deletion"})
		}
		c.Proxy.Heal()
		c.Proxy.Inject(moto.Deny(p.Read))
		harness.WantsNot(t, s.Plan(harness.Refused), "deleted key")
	})
}

func TestAccAWSWords_UnknownAliasGetsAdviceAboutTheName(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	k := newKeyedStore(t, c, c.Parameter())
	const alias = "alias/bilet"
	s := harness.NewSession(t, k.config(alias))
	wantNameAdvice := func() {
		t.Helper()
		c.Proxy.Heal()
		c.Proxy.Inject(moto.UnknownAlias(alias))
		wantAdvice(t, []string{errorOf(s.Apply(1)), k.host("publish", "--kms-key-id", alias)},
			[]string{alias + " is not found", "Check the KMS key's name"}, "ssm:PutParameter", "new store")
	}
	wantNameAdvice()

	// The same holds for a change of key, and for a rotation.
	c.Proxy.Heal()
	k.host("publish")
	s.Configure(storeWith(c, c.Parameter(), "{}", ""))
	s.Apply(0)
	s.Configure(k.config(alias))
	c.Rotate(k.controller)
	wantNameAdvice()
}

func TestAccAWSWords_ParameterGetsDefaultTagsOnlyWithTags(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	k := keyedStore{Cloud: c, t: t, place: c.Parameter(), controller: newAuthorities(t).install(t, c.Host(), "OLD")}
	policy := moto.DenyExplicitly("PutParameter", "a service control policy")
	policy.When = func(x *moto.Exchange) bool { return !strings.Contains(string(x.Request), `"team"`) }
	c.Proxy.Inject(policy)
	harness.Wants(t, k.host("publish"), "set tags in Terraform", "A host command sets no tags")
	const defaults = `{ team = "net" }`
	s := harness.NewSession(t, storeWith(c, k.place, defaults, ""))
	wantAdvice(t, []string{errorOf(s.Apply(1))},
		[]string{"set tags: default_tags are sent only together with tags"}, "Terraform")
	s.Configure(storeWith(c, k.place, defaults, `tags = { own = "1" }`))
	s.Apply(0)
	wantTags(t, c, k.place, "map[own:1 team:net]")
}
