package manual

import (
	"cmp"
	"regexp"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// EarlierVersion holds what a reader fills into "Restore an earlier version", which several repairs
// share. The scripts call the provider's binary as terraform-provider-billet.
type EarlierVersion struct {
	// Kind is written as in --store. Name is the secret, the whole name of the parameter, or the file.
	Kind, Name, Region, Deployment string
	// CurrentVersion is needed only for a secret.
	Version, CurrentVersion string
	// Previous is empty outside an overlap.
	Fingerprint, Previous string
}

// versionMarkers identifies the blocks for each kind of store.
var versionMarkers = map[string]struct{ fetch, restore string }{
	"secrets_manager": {"list-secret-version-ids", "update-secret-version-stage"},
	"ssm_parameter":   {"get-parameter-history", "put-parameter"},
	"file":            {".superseded-", ".undo-"},
}

// Inspect returns the steps that list the versions and print one version's fingerprints.
func (v EarlierVersion) Inspect(t testing.TB) string {
	t.Helper()
	return v.script(t, "inspect VERSION")
}

// Restore returns the steps that list the versions and make one version current.
func (v EarlierVersion) Restore(t testing.TB) string {
	t.Helper()
	return v.script(t, versionMarkers[v.Kind].restore)
}

var placeholder = regexp.MustCompile(`\b[A-Z_]+\b`)

func (v EarlierVersion) script(t testing.TB, lastStep string) string {
	t.Helper()
	page := Guide(t, "ca-repair").Chapter("Restore an earlier version")
	values := map[string]string{
		"PROVIDER": "terraform-provider-billet", "DEPLOYMENT_ID": v.Deployment, "NAME": v.Name,
		"STORE_FILE": paste.Quote(v.Name), "REGION": v.Region, "KEY": "alias/aws/ssm",
		"VERSION": paste.Quote(v.Version), "CURRENT_VERSION": v.CurrentVersion,
		"FINGERPRINT": v.Fingerprint, "PREVIOUS": cmp.Or(v.Previous, "none"),
	}
	return placeholder.ReplaceAllStringFunc(
		page.CodeWith(versionMarkers[v.Kind].fetch)+page.CodeWith("inspect()")+page.CodeWith(lastStep),
		func(word string) string { return cmp.Or(values[word], word) })
}
