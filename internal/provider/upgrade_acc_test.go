package provider_test

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const (
	// firstRelease had no consent ledger, keep_previous_key or promote_key.
	firstRelease = "58ba21e"
	// secondRelease was the last release that required state_dir.
	secondRelease = "c1ea69a"
)

func forEachRelease(t *testing.T, test func(t *testing.T, release string)) {
	t.Parallel()
	releases, err := os.ReadDir(upgradeFixtures)
	failOn(t, err)
	for _, release := range releases {
		t.Run(release.Name(), func(t *testing.T) { test(t, release.Name()) })
	}
}

// wantEmptyPlans checks the state as the release wrote it, and as this build rewrites it.
func wantEmptyPlans(s *harness.Session) {
	s.T.Helper()
	s.Plan(harness.Empty, "-refresh=false")
	s.Plan(harness.Empty)
	s.ApplySaved(0)
	s.Plan(harness.Empty, "-refresh=false")
}

// wantRefusals applies, and expects for each resource name an error with the given fingerprint.
func wantRefusals(s *harness.Session, fingerprints map[string]string) {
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
}

func TestAccUpgrade_memberlist_state_plans_empty(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		cluster := newUpgradeCluster(t)
		s := cluster.restore(loadUpgradeFixture(t, release, "memberlist"))
		before := cluster.Secrets()
		wantEmptyPlans(s)
		if cluster.Secrets() != before {
			t.Error("a Secret was written")
		}
	})
}

// In releases with a ledger, the resource "consent" has a spent consent for its accepted key.
func TestAccUpgrade_lost_keys_are_not_regenerated(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		cluster, fixture := newUpgradeCluster(t), loadUpgradeFixture(t, release, "memberlist")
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

func TestAccUpgrade_destroy_deletes_only_created_Secrets(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		for _, refresh := range []string{"-refresh=true", "-refresh=false"} {
			cluster := newUpgradeCluster(t)
			s := cluster.restore(loadUpgradeFixture(t, release, "memberlist"))
			want := cluster.versions()
			delete(want, "created")
			s.Apply(0, "-destroy", refresh)
			if got := cluster.versions(); !maps.Equal(got, want) {
				t.Errorf("destroy %s left %v, want %v", refresh, got, want)
			}
		}
	})
}

func TestAccUpgrade_key_rotations_can_be_finished(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		if release == firstRelease {
			t.Skip("this release kept no previous key")
		}
		cluster, fixture := newUpgradeCluster(t), loadUpgradeFixture(t, release, "memberlist")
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

func TestAccUpgrade_authority_state_plans_empty(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		stores := newUpgradeStores(t)
		s := stores.restore(loadUpgradeFixture(t, release, "authority"))
		defer stores.expectNoWrites()()
		wantEmptyPlans(s)
	})
}

func TestAccUpgrade_lost_authorities_are_not_minted_again(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		stores, fixture := newUpgradeStores(t), loadUpgradeFixture(t, release, "authority")
		fixture.HostFiles, fixture.Documents = nil, nil
		s := stores.restore(fixture)
		defer stores.expectNoWrites()()
		wantRefusals(s, acceptedFingerprints(t, fixture.state))
	})
}

func TestAccUpgrade_a_spent_authority_consent_stays_spent(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		if release == firstRelease {
			t.Skip("this release did not record spent consents")
		}
		stores, fixture := newUpgradeStores(t), loadUpgradeFixture(t, release, "authority")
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

func TestAccUpgrade_a_different_local_authority_is_not_published(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		stores, fixture := newUpgradeStores(t), loadUpgradeFixture(t, release, "authority")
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

func TestAccUpgrade_destroy_deletes_only_authorities_it_published(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		for _, refresh := range []string{"-refresh=true", "-refresh=false"} {
			stores, fixture := newUpgradeStores(t), loadUpgradeFixture(t, release, "authority")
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

func TestAccUpgrade_authority_rotations_can_be_finished(t *testing.T) {
	forEachRelease(t, func(t *testing.T, release string) {
		stores, fixture := newUpgradeStores(t), loadUpgradeFixture(t, release, "authority")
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
