package authority_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
)

// TestStoreSettings in simulate/scenarios checks the rules for default tags against a model. The
// tests here check what Terraform shows and sends.

const replaceAuthority = "-replace=" + harness.Authority

// defaultTagged is a minted store with the default tag access = "ci", and no more settings than it
// needs to get default tags.
type defaultTagged struct {
	*harness.Session

	cloud *harness.Cloud
	place harness.Place
}

func inDefaultTagged(t *testing.T, test func(t *testing.T, d defaultTagged)) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		d := defaultTagged{cloud: c, place: p}
		d.Session = harness.NewSession(t, d.config(`{ access = "ci" }`))
		d.Apply(0)
		test(t, d)
	})
}

func (d defaultTagged) config(defaultTags string) string {
	if d.place.Kind == harness.InParameterStore {
		return storeWith(d.cloud, d.place, defaultTags, `tags = { own = "1" }`)
	}
	return storeWith(d.cloud, d.place, defaultTags, "")
}

// wantRepaired checks the default tags on the store and in tags_all, and that nothing is left to do.
func (d defaultTagged) wantRepaired(defaultTags string) {
	d.T.Helper()
	if d.place.Kind == harness.InParameterStore {
		defaultTags += " own:1"
	}
	wantTags(d.T, d.cloud, d.place, "map["+defaultTags+"]")
	wantTagsAll(d.Session, "map["+defaultTags+"]")
	d.Plan(harness.Empty)
}

func wantTagsAll(s *harness.Session, want string) {
	s.T.Helper()
	if got := fmt.Sprint(s.Attributes(harness.Authority)["tags_all"]); got != want {
		s.T.Errorf("tags_all is %s, want %s", got, want)
	}
}

func TestAccTagsAll_RefreshOnlyShowsChangedDefaultTag(t *testing.T) {
	inDefaultTagged(t, func(t *testing.T, d defaultTagged) {
		d.cloud.Tag(d.place, "access", "all")
		harness.Wants(t, d.Plan(harness.Changes, "-refresh-only"), "tags_all", `"ci" -> "all"`)
		harness.Wants(t, d.Run(0, "plan", "-refresh-only", "-json"), `"type":"resource_drift"`)
		output := d.Apply(0)
		harness.Wants(t, output, `"all" -> "ci"`)
		harness.WantsNot(t, output, "published_at")
		d.wantRepaired("access:ci")
	})
}

func TestAccTagsAll_DeniedRepairStaysInPlan(t *testing.T) {
	inDefaultTagged(t, func(t *testing.T, d defaultTagged) {
		d.cloud.Untag(d.place, "access")
		d.cloud.Proxy.Inject(moto.Deny(callsOf(d.place).addTags))
		harness.Wants(t, d.Apply(0), settingsDenied, "default_tags", "stays in every plan")
		harness.Wants(t, d.Plan(harness.Changes, "-refresh=false"), "Store settings will be applied again")
		d.cloud.Proxy.Heal()
		harness.Wants(t, d.Apply(0), `+ "access" = "ci"`)
		d.wantRepaired("access:ci")
	})
}

func TestAccTagsAll_ReplacementKeepsManagingDefaultTags(t *testing.T) {
	inDefaultTagged(t, func(t *testing.T, d defaultTagged) {
		d.Apply(0, replaceAuthority)
		d.cloud.Untag(d.place, "access")
		harness.Wants(t, d.Plan(harness.Changes), `+ "access" = "ci"`)

		d.Configure(d.config(`{ access = "ops", cost = "1" }`))
		d.Apply(0, replaceAuthority)
		d.wantRepaired("access:ops cost:1")

		d.Configure(d.config(`{ access = "ops" }`))
		d.Run(0, "taint", harness.Authority)
		d.Apply(0)
		d.wantRepaired("access:ops")
	})
}

func TestAccTagsAll_ReplacementLeavesKeyChangeToNextPlan(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", `kms_key_id = "alias/a"`))
	s.Apply(0)
	s.Configure(withSettings(c, "{}", ""))
	harness.Wants(t, s.Apply(0, replaceAuthority), "Replacement did not change the KMS key")
	wantSettings(t, c, "alias/a", "", "map[]")
	harness.Wants(t, s.Apply(0), keyWillChange, "0 added, 1 changed")
	wantSettings(t, c, "", "", "map[]")
	s.Plan(harness.Empty)
}

func TestAccTagsAll_AdoptedSecretIsManagedOnceCreatedAgain(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	dir, _ := c.Publisher()
	c.PublishTo(c.Secret(), dir)
	config := func(defaultTags string) string {
		return c.Provider("skip_credentials_validation = true\ndefault_tags = "+defaultTags) +
			c.Authority(c.Secret(), dir, "")
	}
	s := harness.NewSession(t, config(`{ access = "ci", cost = "1" }`))
	s.Apply(0)
	if _, err := c.Secrets.DeleteSecret(t.Context(), &secretsmanager.DeleteSecretInput{
		SecretId: &c.Name, ForceDeleteWithoutRecovery: new(true)}); err != nil {
		t.Fatal(err)
	}
	s.Apply(0)
	wantTagsAll(s, "map[access:ci cost:1]")
	s.Plan(harness.Empty, "-refresh-only")
	s.Configure(config(`{ access = "ci" }`))
	s.Apply(0)
	defaultTagged{s, c, c.Secret()}.wantRepaired("access:ci")
}

func TestAccTagsAll_DeniedFirstWritePlansEmptyUnderTheARN(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	s := harness.NewSession(t, withSettings(c, "{}", ""))
	s.Apply(0)
	c.Proxy.Inject(moto.Deny("TagResource"))
	s.Configure(strings.Replace(withSettings(c, `{ cost = "1" }`, ""), c.Name, *c.Described().ARN, 1))
	harness.Wants(t, s.Apply(0), settingsDenied, "Later plans will not")
	s.Plan(harness.Empty, "-refresh=false")
	s.Plan(harness.Empty)
}

func TestAccTagsAll_IsKnownBesideUnknownKey(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		config := func(access string) string {
			return storeWith(c, p, `{ access = "`+access+`" }`, `kms_key_id = terraform_data.key.output, tags = { own = "1" }`) + `
resource "terraform_data" "key" { input = "alias/a" }`
		}
		s := harness.NewSession(t, config("ci"))
		harness.Wants(t, s.Apply(0), `+ "access" = "ci"`)
		harness.WantsNot(t, s.Apply(0, "-replace=terraform_data.key"), "tags_all")
		s.Configure(config("ops"))
		harness.Wants(t, s.Apply(0, "-replace=terraform_data.key"), `"ci" -> "ops"`)
		wantTags(t, c, p, "map[access:ops own:1]")
	})
}

func TestAccTagsAll_IgnoredSettingsDoNotStopReplacement(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	config := strings.Replace(withSettings(c, `{ service = "billet" }`, `description = "one", tags = { service = "billet" }`),
		"deployment =", "lifecycle { ignore_changes = [IGNORED] }\ndeployment =", 1)
	s := harness.NewSession(t, strings.Replace(config, "IGNORED", `store.secrets_manager.tags["service"]`, 1))
	s.Apply(0)
	c.Tag(c.Secret(), "service", "theirs")
	s.Plan(harness.Empty)
	// Terraform ignores no change in a create, so the plan shows the configured value.
	harness.Wants(t, s.Apply(0, replaceAuthority), `"theirs" -> "billet"`)
	s.Plan(harness.Empty)

	s.Configure(strings.NewReplacer("IGNORED", "store", `"one"`, `"two"`).Replace(config))
	s.Apply(0, replaceAuthority)
	wantSettings(t, c, "", "two", "map[service:billet]")

	s.Configure(strings.NewReplacer("IGNORED", "store", c.Name, c.Name+"-other").Replace(config))
	harness.Wants(t, s.Plan(harness.Refused, replaceAuthority), "would manage a different object")
}
