package upgrade_test

import (
	"path/filepath"
	"slices"
	"testing"
)

// A feature is something that the earliest releases lack, so that the recorder cannot use the
// feature and a test cannot expect it.
type feature string

const (
	consentLedger   feature = "record of spent consents"
	keptKeys        feature = "keep_previous_key or promote_key"
	storeOnlyMode   feature = "resources without state_dir"
	storeRecords    feature = "record of an AWS store's version and settings"
	retryOfDenied   feature = "retry of denied store settings"
	previousPrimary feature = "record of the previous key"
)

// missingFeatures is keyed by release. A release that is not listed has every feature.
var missingFeatures = map[string][]feature{
	"58ba21e": {previousPrimary, retryOfDenied, storeRecords, storeOnlyMode, consentLedger, keptKeys},
	"c1ea69a": {previousPrimary, retryOfDenied, storeRecords, storeOnlyMode},
	"30b4565": {previousPrimary, retryOfDenied, storeRecords},
	"37d996a": {previousPrimary, retryOfDenied},
}

func has(release string, f feature) bool { return !slices.Contains(missingFeatures[release], f) }

func skipWithout(t *testing.T, release string, f feature) {
	t.Helper()
	if !has(release, f) {
		t.Skipf("this release had no %s", f)
	}
}

// forEachFixture runs the test for the releases that have the named fixture.
func forEachFixture(t *testing.T, name string, test func(t *testing.T, fixture upgradeFixture)) {
	t.Parallel()
	dirs, err := filepath.Glob(filepath.Join(upgradeFixtures, "*", name))
	failOn(t, err)
	if len(dirs) == 0 {
		t.Fatalf("no release has the fixture %s", name)
	}
	for _, dir := range dirs {
		release := filepath.Base(filepath.Dir(dir))
		t.Run(release, func(t *testing.T) { test(t, loadUpgradeFixture(t, release, name)) })
	}
}
