package upgrade_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// wantEmptyPlans checks the state as the release wrote it, and as this build rewrites it.
func wantEmptyPlans(s *harness.Session) {
	s.T.Helper()
	s.Plan(harness.Empty, "-refresh=false")
	s.Plan(harness.Empty)
	s.ApplySaved(0)
	s.Plan(harness.Empty, "-refresh=false")
}

// wantRefusals applies, and expects for each resource name an error with the given fingerprint.
// It returns the errors' details by resource name.
func wantRefusals(s *harness.Session, fingerprints map[string]string) map[string]string {
	s.T.Helper()
	details := map[string]string{}
	for line := range strings.Lines(s.Apply(harness.Refused, "-json")) {
		var event struct {
			Diagnostic struct{ Severity, Address, Detail string }
		}
		if json.Unmarshal([]byte(line), &event) == nil && event.Diagnostic.Severity == "error" {
			_, name, _ := strings.Cut(event.Diagnostic.Address, ".")
			details[name] += event.Diagnostic.Detail
		}
	}
	for name, fingerprint := range fingerprints {
		if fingerprint == "" || !strings.Contains(details[name], fingerprint) {
			s.T.Errorf("%s: want an error that names %q, got %q", name, fingerprint, details[name])
		}
	}
	return details
}

func TestAccUpgrade_MemberlistStatePlansEmpty(t *testing.T) {
	forEachFixture(t, memberlistFixture, func(t *testing.T, fixture upgradeFixture) {
		cluster := newUpgradeCluster(t)
		s := cluster.restore(fixture)
		before := cluster.Secrets()
		wantEmptyPlans(s)
		if cluster.Secrets() != before {
			t.Error("a Secret was written")
		}
	})
}

// In releases with a ledger, the resource "consent" has a spent consent for its accepted key.
func TestAccUpgrade_LostKeysAreNotRegenerated(t *testing.T) {
	forEachFixture(t, memberlistFixture, func(t *testing.T, fixture upgradeFixture) {
		cluster := newUpgradeCluster(t)
		s := cluster.restore(fixture)
		for name := range fixture.Secrets {
			cluster.deleteSecret(name)
		}
		wantRefusals(s, acceptedFingerprints(t, fixture.state))
		if created := cluster.Secrets(); created != "" {
			t.Errorf("Secrets were created:\n%s", created)
		}
	})
}

func TestAccUpgrade_DestroyDeletesOnlyCreatedSecrets(t *testing.T) {
	forEachFixture(t, memberlistFixture, func(t *testing.T, fixture upgradeFixture) {
		for _, refresh := range []string{"-refresh=true", "-refresh=false"} {
			cluster := newUpgradeCluster(t)
			s := cluster.restore(fixture)
			want := cluster.versions()
			delete(want, "created")
			s.Apply(0, "-destroy", refresh)
			if got := cluster.versions(); !maps.Equal(got, want) {
				t.Errorf("destroy %s left %v, want %v", refresh, got, want)
			}
		}
	})
}

func TestAccUpgrade_KeyRotationsCanBeFinished(t *testing.T) {
	forEachFixture(t, memberlistFixture, func(t *testing.T, fixture upgradeFixture) {
		skipWithout(t, fixture.release, keptKeys)
		cluster := newUpgradeCluster(t)
		s := cluster.restore(fixture)
		kept, staged := cluster.fingerprints("kept"), cluster.fingerprints("staged")
		if len(kept) != 2 || len(staged) != 2 {
			t.Fatalf("want two keys in each Secret, got %v and %v", kept, staged)
		}
		config := strings.ReplaceAll(cluster.expand(fixture.config), staged[0], staged[1])
		s.Configure(cluster.provider + config) // promote_key names the appended key
		s.Apply(0)
		s.Configure(cluster.provider + strings.ReplaceAll(config, "keep_previous_key", "#"))
		s.Apply(0)
		for name, want := range map[string][]string{"kept": kept[:1], "staged": staged[1:]} {
			if got := cluster.fingerprints(name); !slices.Equal(got, want) {
				t.Errorf("Secret %s holds %v, want %v", name, got, want)
			}
		}
	})
}

func TestAccUpgrade_AuthorityStatePlansEmpty(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		wantEmptyPlans(s)
	})
}

// Some fixtures lack the resource identity, so the exit status of -refresh-only says nothing about the
// provider. The test compares what else decides that status: the attributes and private state.
func TestAccUpgrade_RefreshLeavesAuthorityStateUnchanged(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		s := newUpgradeStores(t).restore(fixture)
		privateState := func() []string { return regexp.MustCompile(`"private": ?"[^"]*"`).FindAllString(s.State(), -1) }
		before := privateState()
		harness.Wants(t, s.Apply(0, "-refresh-only"), "No changes")
		// A refresh adds the records that the guards of an AWS store need.
		if has(fixture.release, storeRecords) && (len(before) == 0 || !slices.Equal(before, privateState())) {
			t.Error("the refresh changed private state")
		}
	})
}

func TestAccUpgrade_LostAuthoritiesAreNotMintedAgain(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		fixture.HostFiles, fixture.Documents = nil, nil
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		details := wantRefusals(s, acceptedFingerprints(t, fixture.state))
		before := upgradeResources(t, fixture.state)
		for _, kind := range upgradeStoreKinds {
			name := kind + "_rotating"
			if row := "Accepted previous:  " + before[name].PublishedPrevious; !strings.Contains(details[name], row) {
				t.Errorf("%s: want an error with the row %q, got %q", name, row, details[name])
			}
		}
	})
}

func TestAccUpgrade_SpentAuthorityConsentStaysSpent(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		skipWithout(t, fixture.release, consentLedger)
		stores := newUpgradeStores(t)
		maps.Copy(fixture.Documents, fixture.ReplacedDocuments)
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		nextConsents := map[string]string{}
		for name, attributes := range upgradeResources(t, fixture.state) {
			if attributes.Consent != "" {
				nextConsents[name] = attributes.Consent + "#2"
			}
		}
		wantRefusals(s, nextConsents)
	})
}

func TestAccUpgrade_DifferentLocalAuthorityIsNotPublished(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		fixture.HostFiles = nil
		s := stores.restore(fixture)
		accepted := acceptedFingerprints(t, fixture.state)
		maps.DeleteFunc(accepted, func(name, _ string) bool { return strings.HasSuffix(name, storeOnlyScenario) })
		for name := range accepted {
			stores.mint(name)
		}
		defer stores.expectNoWrites()()
		wantRefusals(s, accepted)
	})
}

func TestAccUpgrade_DestroyDeletesOnlyOwnPublishedCopies(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		for _, refresh := range []string{"-refresh=true", "-refresh=false"} {
			stores := newUpgradeStores(t)
			s := stores.restore(fixture)
			checkHosts := harness.Untouched(t, filepath.Join(stores.root, "hosts"))
			s.Apply(0, "-destroy", refresh)
			checkHosts()
			for name, want := range fixture.Documents {
				if strings.HasSuffix(name, "_minted") {
					want = ""
				}
				if got := stores.document(name); got != want {
					t.Errorf("destroy %s: %s has %d bytes, want %d", refresh, name, len(got), len(want))
				}
			}
		}
	})
}

func TestAccUpgrade_AuthorityRotationsCanBeFinished(t *testing.T) {
	forEachFixture(t, authorityFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		for _, kind := range upgradeStoreKinds {
			stores.cloud.Retire(stores.stateDir(kind + "_rotating"))
		}
		s.Apply(0)
		s.Plan(harness.Empty)
		before, after := upgradeResources(t, fixture.state), upgradeResources(t, s.State())
		for _, kind := range upgradeStoreKinds {
			name := kind + "_rotating"
			if before[name].PublishedPrevious == "" || after[name].PublishedPrevious != "" ||
				after[name].Fingerprint != before[name].Fingerprint {
				t.Errorf("%s: the retirement was not published: %+v, then %+v",
					name, before[name], after[name])
			}
		}
	})
}

func TestAccUpgrade_FailedRefreshBlocksDeleteUntilNextRefresh(t *testing.T) {
	forEachFixture(t, refreshFixture, func(t *testing.T, fixture upgradeFixture) {
		cluster := newUpgradeCluster(t)
		s := cluster.restore(fixture)
		before := cluster.Secrets()
		harness.Wants(t, s.Plan(harness.Refused, "-destroy", "-refresh=false"),
			"Cannot delete the Secret with the connection in state")
		// The flags of an earlier run must not bring back the warnings of that run.
		unrefreshed := harness.Empty
		if strings.Contains(fixture.state, `"last_read"`) { // only an update can show the hidden values
			unrefreshed = harness.Changes
		}
		harness.WantsNot(t, s.Plan(unrefreshed, "-refresh=false"), "Warning")
		harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
		s.ApplySaved(0)
		if cluster.Secrets() != before {
			t.Error("a Secret was written")
		}
		s.Apply(0, "-destroy", "-refresh=false")
		if left := slices.Collect(maps.Keys(cluster.versions())); !slices.Equal(left, []string{"imported"}) {
			t.Errorf("destroy left %v, want only the imported Secret", left)
		}
	})
}

// An undo is exempt from require_healthy_agents, so only the recorded previous key lets an account
// that may not list the agents make this change.
func TestAccUpgrade_UndoOfRecordedRotationIsRecognised(t *testing.T) {
	forEachFixture(t, memberlistFixture, func(t *testing.T, fixture upgradeFixture) {
		skipWithout(t, fixture.release, previousPrimary)
		cluster := newUpgradeCluster(t)
		s := cluster.restore(fixture)
		kept := cluster.fingerprints("kept")
		s.Configure(cluster.expand(`provider "billet" {
  kubernetes = { config_path = "@KUBECONFIG@" }
}
` + strings.Replace(fixture.config, `resource "billet_memberlist_secret" "kept" {`,
			fmt.Sprintf(`resource "billet_memberlist_secret" "kept" {
  require_healthy_agents = true
  promote_key            = %q`, kept[1]), 1)))
		s.Apply(0)
		if got := cluster.fingerprints("kept"); got[0] != kept[1] {
			t.Errorf("the Secret holds %v, want %s first", got, kept[1])
		}
	})
}

// The state shows no values of the unreadable side. Only the last read in private state says that
// the store holds a copy to delete.
func TestAccUpgrade_FailedAuthorityRefreshKeepsLastRead(t *testing.T) {
	forEachFixture(t, unreadFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		for name := range fixture.Documents {
			harness.Wants(t, s.Plan(harness.Changes, "-destroy", "-refresh=false", "-target=billet_wire_authority."+name),
				"The published authority will be deleted")
		}
		s.Plan(harness.Empty)
		s.ApplySaved(0)
		s.Plan(harness.Empty, "-refresh=false")
	})
}

// Without a refresh, the link comes from the recorded damage, or else from the recorded read failure.
func TestAccUpgrade_RecordedDamageLinksToItsRepair(t *testing.T) {
	forEachFixture(t, unreadFixture, func(t *testing.T, fixture upgradeFixture) {
		s := newUpgradeStores(t).restore(fixture)
		for name, section := range map[string]string{
			"file_store_unread": "#restore-a-damaged-store", "file_host_unread": "#repair-the-authority",
		} {
			if !strings.Contains(fixture.state, `"Link"`) { // the release recorded only the error's text
				section = "#if-a-read-or-write-fails"
			}
			harness.Wants(t, s.Plan(harness.Refused, "-refresh=false", "-target=billet_wire_authority."+name), section)
		}
	})
}

// Without a refresh, only the recorded observation says whose authority the store held.
func TestAccUpgrade_RecordedOverwriteNamesTheOtherDeployment(t *testing.T) {
	forEachFixture(t, overwrittenFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		accepted := acceptedFingerprints(t, fixture.state)
		for _, name := range []string{"file_minted", "file_" + storeOnlyScenario} {
			refusal := s.Plan(harness.Refused, "-refresh=false", "-target=billet_wire_authority."+name)
			harness.Wants(t, refusal, "Store holds another deployment's authority", harness.DeploymentFor("file_writer"),
				accepted[name], accepted["file_writer"], "its own copy")
			harness.WantsNot(t, refusal, "separate store")
		}
		s.Plan(harness.Empty)
		s.ApplySaved(0)
		s.Plan(harness.Empty, "-refresh=false")
	})
}

// Terraform counts changed private state as drift, so the first plan shows that the observation has kept its form.
func TestAccUpgrade_RecordedMissingDirectoryAdoptsAgain(t *testing.T) {
	forEachFixture(t, dirMissingFixture, func(t *testing.T, fixture upgradeFixture) {
		s := newUpgradeStores(t).restore(fixture)
		s.Plan(harness.Empty, "-refresh-only")
		harness.Wants(t, s.Plan(harness.Changes, "-refresh=false"), "Local authority was missing")
		s.ApplySaved(0)
		wantEmptyPlans(s)
		if got, want := acceptedFingerprints(t, s.State()), acceptedFingerprints(t, fixture.state); !maps.Equal(got, want) {
			t.Errorf("the state has accepted %v, want %v", got, want)
		}
	})
}

func TestAccUpgrade_OnlyUnappliedSettingsAreSent(t *testing.T) {
	forEachFixture(t, settingsFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		var writes harness.RequestLog
		stores.cloud.Proxy.Inject(harness.RecordBodies(&writes,
			"UpdateSecret", "TagResource", "UntagResource", "PutSecretValue", "PutParameter"))
		wantWritten := func(want ...string) {
			t.Helper()
			requests := strings.Join(writes.All(), "")
			for name := range fixture.Documents {
				if got := strings.Contains(requests, name); got != slices.Contains(want, name) {
					t.Errorf("%s written: %t, want writes to exactly %v", name, got, want)
				}
			}
		}

		// Denied settings are retried like any other failed setting, even if the release recorded
		// them as applied.
		const retry = "0 to add, 3 to change, 0 to destroy"
		harness.Wants(t, s.Plan(harness.Changes, "-refresh=false"), retry)
		harness.Wants(t, s.Plan(harness.Changes), `"alias/old" -> "alias/new"`, retry)
		s.ApplySaved(0)
		wantWritten("secret_failed", "secret_denied", "parameter_denied")
		s.Plan(harness.Empty)

		// An update sends no applied settings.
		s.Configure(stores.provider(recordedDefaultTags) +
			strings.ReplaceAll(stores.expand(fixture.config), `"retain"`, `"delete_published"`))
		harness.Wants(t, s.Apply(0), "0 added, 5 changed, 0 destroyed")
		wantWritten("secret_failed", "secret_denied", "parameter_denied")
		for name, want := range map[string]string{
			"secret_applied":    "alias/old,old,map[old:tag stage:prod]",
			"secret_denied":     "alias/new,new,map[new:tag stage:prod]",
			"secret_failed":     "alias/new,new,map[new:tag stage:prod]",
			"parameter_applied": "alias/old,,map[]",
			"parameter_denied":  "alias/new,,map[]",
		} {
			if got := stores.settings(name).String(); got != want {
				t.Errorf("%s has the settings %s, want %s", name, got, want)
			}
		}
	})
}

// The adopted and imported secrets with only default_tags never received those tags, which is no drift.
func TestAccUpgrade_UnchangedStoreSettingsPlanEmpty(t *testing.T) {
	forEachFixture(t, unchangedFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		harness.WantsNot(t, s.Plan(harness.Empty, "-refresh-only"), "Warning")
		wantEmptyPlans(s)
		harness.WantsNot(t, s.Plan(harness.Empty, "-refresh-only"), "Warning")
		harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
		if count := stores.cloud.Proxy.Count("DescribeParameters"); count > 0 {
			t.Errorf("the key of a version that the release had checked was looked up %d times", count)
		}
		for name, want := range fixture.Settings {
			if got := stores.settings(name); got.String() != want.String() {
				t.Errorf("%s has the settings %s, want %s", name, got, want)
			}
		}
	})
}

// Terraform, not the release, decides whether a state has the identity, so one fixture is enough.
func TestAccUpgrade_StateOfOlderTerraformGainsOnlyTheIdentity(t *testing.T) {
	t.Parallel()
	s := newUpgradeStores(t).restore(loadUpgradeFixture(t, lastReleaseWithoutTagsAll, unchangedFixture))
	if acctest.UnderOpenTofu() {
		t.Skip("OpenTofu stores no resource identity")
	}
	s.SkipBelow(tfversion.Version1_12_0, "resource identity")
	s.Write("terraform.tfstate", identityInState.ReplaceAllString(s.State(), ""))
	harness.Wants(t, s.Plan(harness.Changes, "-refresh-only"), "No changes")
	s.Plan(harness.Empty)
	s.Apply(0, "-refresh-only")
	s.Plan(harness.Empty, "-refresh-only")
}

// appliedSecret selects the resource of settingsFixture that has nothing left to apply.
const appliedSecret = "-target=billet_wire_authority.secret_applied"

func TestAccUpgrade_SettingsThatDriftedEarlierAreRestored(t *testing.T) {
	forEachFixture(t, settingsFixture, func(t *testing.T, fixture upgradeFixture) {
		edited := fixture.Settings["secret_applied"]
		edited.Description, edited.Tags["old"], edited.Tags["other"] = new("theirs"), "theirs", "theirs"
		fixture.Settings["secret_applied"] = edited
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		harness.Wants(t, s.Apply(0, appliedSecret), `"theirs" -> "old"`, `"theirs" -> "tag"`)
		const want = "alias/old,old,map[old:tag other:theirs stage:prod]"
		if got := stores.settings("secret_applied").String(); got != want {
			t.Errorf("the secret has the settings %s, want %s", got, want)
		}
		s.Plan(harness.Empty, appliedSecret)
	})
}

func TestAccUpgrade_DefaultTagsOfMintedSecretAreChecked(t *testing.T) {
	forEachFixture(t, unchangedFixture, func(t *testing.T, fixture upgradeFixture) {
		fixture.Settings["secret_minted"].Tags["stage"] = "theirs"
		stores := newUpgradeStores(t)
		harness.Wants(t, stores.restore(fixture).Apply(0), `"theirs" -> "prod"`, "0 added, 1 changed")
		if got := stores.settings("secret_minted").Tags["stage"]; got != "prod" {
			t.Errorf("the tag is %q, want the default tag", got)
		}
	})
}

func TestAccUpgrade_ChangedDefaultTagsAreDetected(t *testing.T) {
	forEachFixture(t, settingsFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		s.Configure(stores.provider("") + stores.expand(fixture.config))
		harness.Wants(t, s.Apply(0, appliedSecret), "tags_all", "0 added, 1 changed")
		if tags := stores.settings("secret_applied").Tags; !maps.Equal(tags, map[string]string{"old": "tag"}) {
			t.Errorf("the secret has the tags %v, want only the resource's own tag", tags)
		}
	})
}

func TestAccUpgrade_MetadataOnlyUsesAcceptedVersion(t *testing.T) {
	forEachFixture(t, settingsFixture, func(t *testing.T, fixture upgradeFixture) {
		stores := newUpgradeStores(t)
		s := stores.restore(fixture)
		s.Configure(stores.provider(recordedDefaultTags+"\nmetadata_only = true") +
			stores.expand(fixture.config))
		s.Plan(harness.Empty, appliedSecret)

		_, location := stores.location("secret_applied")
		republished, err := stores.cloud.Secrets.PutSecretValue(t.Context(),
			&secretsmanager.PutSecretValueInput{
				SecretId: &location, SecretString: new(fixture.Documents["secret_applied"]),
			})
		failOn(t, err)
		harness.Wants(t, s.Plan(harness.Refused, appliedSecret), "Secret version changed",
			stores.expand("@VERSION_secret_applied@"), *republished.VersionId)
		if count := stores.cloud.Proxy.Count("GetSecretValue"); count > 0 {
			t.Errorf("the value was requested %d times", count)
		}
	})
}
