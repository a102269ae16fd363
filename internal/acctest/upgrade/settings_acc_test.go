package upgrade_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// lastReleaseWithoutTagsAll stored store_settings, and kept private-state keys that it did not know.
const lastReleaseWithoutTagsAll = "d3a6a3a"

func TestAccUpgrade_SecretThatIsRespelledAsARNPlansEmpty(t *testing.T) {
	forEachFixture(t, unchangedFixture, func(t *testing.T, fixture upgradeFixture) {
		fixture.config = regexp.MustCompile(`"@AWS_NAME@/(secret_\w+)"`).ReplaceAllString(fixture.config, `"@ARN_${1}@"`)
		wantEmptyPlans(newUpgradeStores(t).restore(fixture))
	})
}

func TestAccUpgrade_FinalSlashInStateDirPlansEmpty(t *testing.T) {
	t.Parallel()
	fixture := loadUpgradeFixture(t, lastReleaseWithoutTagsAll, authorityFixture)
	fixture.config = regexp.MustCompile(`(/hosts/\w+)"`).ReplaceAllString(fixture.config, `${1}/"`)
	wantEmptyPlans(newUpgradeStores(t).restore(fixture))
}

func TestAccUpgrade_PlanNamesRemovedDefaultTag(t *testing.T) {
	forEachFixture(t, unchangedFixture, func(t *testing.T, fixture upgradeFixture) {
		const secret = "-target=billet_wire_authority.secret_minted"
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)

		// A refresh cannot know that the parameter loses its default tags together with its own tags.
		s.Configure(stores.provider(recordedDefaultTags) +
			strings.ReplaceAll(stores.expand(fixture.config), `, tags = { own = "tag" }`, ""))
		harness.Wants(t, s.Plan(harness.Changes, "-target=billet_wire_authority.parameter_minted_tagged"), `"stage"`)

		s.Configure(stores.provider("") + stores.expand(fixture.config))
		harness.Wants(t, s.Plan(harness.Changes, secret, "-refresh=false"), `"stage"`)
		output := s.Run(0, "plan", secret, "-out=removal.tfplan")
		harness.Wants(t, output, `- "stage" = "prod" -> null`)
		harness.WantsNot(t, output, "will be removed")
		type attributes struct {
			TagsAll map[string]string `json:"tags_all"`
		}
		var plan struct {
			Changes []struct {
				Change struct{ Before, After attributes }
			} `json:"resource_changes"`
		}
		failOn(t, json.Unmarshal([]byte(s.Run(0, "show", "-json", "removal.tfplan")), &plan))
		if change := plan.Changes[0].Change; change.Before.TagsAll["stage"] != "prod" || len(change.After.TagsAll) > 0 {
			t.Errorf("the JSON plan has %+v, want the removal of the tag stage", change)
		}
		s.Run(0, "apply", "removal.tfplan")
		if tags := stores.settings("secret_minted").Tags; len(tags) > 0 {
			t.Errorf("the secret still has the tags %v", tags)
		}
		s.Plan(harness.Empty, secret)
	})
}

// The state has both records, as after this release minted a secret with the default tag cost, and
// a colleague's earlier release then applied a key and a description.
func TestAccUpgrade_SettingsAppliedByEarlierReleaseCanBeRemoved(t *testing.T) {
	t.Parallel()
	const (
		name    = "secret_minted_tagged"
		tags    = `{"tags":{"cost":"1","own":"tag","stage":"prod"}}`
		earlier = `"store_settings":{"applied":{"kms_key_id":"alias/own","description":"own",` +
			`"tags":{"own":"tag","stage":"prod"}},"default_tags":{"stage":"prod"}`
		tagsWritten = `,"tags_written":true`
	)
	const removedCost = "it removed cost"
	for scenario, suffix := range map[string]string{
		"it wrote no tags": "", "it wrote a different tag": tagsWritten, removedCost: tagsWritten,
	} {
		t.Run(scenario, func(t *testing.T) {
			fixture := loadUpgradeFixture(t, lastReleaseWithoutTagsAll, unchangedFixture)
			harness.Wants(t, fixture.state, earlier+tagsWritten)
			fixture.state = strings.Replace(fixture.state, earlier+tagsWritten,
				`"settings":{"applied":`+tags+`,"written":`+tags+`},`+earlier+suffix, 1)
			if scenario != removedCost {
				fixture.Settings[name].Tags["cost"] = "1"
			}
			stores := newUpgradeStores(t)
			s := stores.restore(fixture)
			if scenario == removedCost {
				s.Plan(harness.Empty)
			}
			s.Configure(stores.provider(recordedDefaultTags) +
				strings.Replace(stores.expand(fixture.config), `kms_key_id = "alias/own", description = "own", `, "", 1))
			var updates harness.RequestLog
			stores.cloud.Proxy.Inject(harness.RecordBodies(&updates, "UpdateSecret"))
			harness.Wants(t, s.Apply(0), "KMS key of the store will change", "0 added, 1 changed")
			harness.Wants(t, strings.Join(updates.All(), ""), `"Description":""`)
			settings := stores.settings(name)
			settings.Description = nil // moto ignores an empty description
			if got, want := settings.String(), ",,map[own:tag stage:prod]"; got != want {
				t.Errorf("the secret has the settings %s, want %s", got, want)
			}
			s.Plan(harness.Empty)
		})
	}
}
