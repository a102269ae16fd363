package upgrade_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/hcl/v2/hclwrite"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccRecordFixtures_SavesStateOfRelease(t *testing.T) {
	binary := os.Getenv("RECORD_PROVIDER")
	if binary == "" {
		t.Skip("set RECORD_PROVIDER to record upgrade fixtures; see README.md")
	}
	// A release that has fixtures keeps its selection, because its other fixtures would repeat a
	// stored form or need a later feature.
	dir := filepath.Join(upgradeFixtures, filepath.Base(binary))
	existing, err := filepath.Glob(filepath.Join(dir, "*"))
	failOn(t, err)
	for name, record := range map[string]func(t *testing.T, binary string){
		memberlistFixture:  recordMemberlist,
		refreshFixture:     recordRefresh,
		authorityFixture:   recordAuthority,
		settingsFixture:    recordSettings,
		unreadFixture:      recordUnread,
		unchangedFixture:   recordUnchanged,
		overwrittenFixture: recordOverwritten,
		dirMissingFixture:  recordDirMissing,
	} {
		if len(existing) == 0 || slices.Contains(existing, filepath.Join(dir, name)) {
			t.Run(name, func(t *testing.T) { record(t, binary) })
		}
	}
}

// fixtureRecorder applies configurations with the provider binary of a release.
type fixtureRecorder struct {
	*harness.Session

	release, provider string
	values            placeholders
	resources         map[string]string // resource blocks by name
}

func newFixtureRecorder(t *testing.T, binary, provider string, p placeholders) fixtureRecorder {
	mirror := t.TempDir()
	dir := filepath.Join(mirror, "registry.terraform.io/billetdev/billet/0.1.0",
		runtime.GOOS+"_"+runtime.GOARCH)
	failOn(t, os.MkdirAll(dir, 0o700))
	failOn(t, os.Symlink(binary, filepath.Join(dir, "terraform-provider-billet")))
	cliConfig := filepath.Join(t.TempDir(), "terraformrc")
	failOn(t, os.WriteFile(cliConfig, fmt.Appendf(nil,
		"provider_installation {\n  filesystem_mirror {\n    path = %q\n  }\n}\n", mirror), 0o600))
	return fixtureRecorder{
		Session: harness.NewSession(t, provider, harness.StartedByTerraform,
			"TF_CLI_CONFIG_FILE="+cliConfig),
		release: filepath.Base(binary), provider: provider, values: p, resources: map[string]string{},
	}
}

func (r fixtureRecorder) config() string {
	return strings.Join(slices.Sorted(maps.Values(r.resources)), "\n")
}

func (r fixtureRecorder) set(resourceType, name string, arguments ...string) {
	r.resources[name] = fmt.Sprintf("resource %q %q {\n%s\n}\n", resourceType, name,
		strings.Join(arguments, "\n"))
}

func (r fixtureRecorder) configure() {
	r.T.Helper()
	r.Configure(r.provider + r.values.expand(r.config()))
}

func (r fixtureRecorder) apply() {
	r.T.Helper()
	r.configure()
	r.Apply(0)
}

func (r fixtureRecorder) importResource(address, id string) {
	r.T.Helper()
	r.configure()
	// The command takes no flags after its arguments, so Session.Run cannot run it.
	run, err := r.Terraform().RunRecorded(r.T.Context(), "import", address, id)
	failOn(r.T, err)
	if run.ExitCode != 0 {
		r.T.Fatal(run.Output())
	}
}

func (r fixtureRecorder) save(resource string, fixture upgradeFixture) {
	if !identityInState.MatchString(r.State()) {
		r.T.Fatal("this CLI stores no resource identity; record with the pinned Terraform, see README.md")
	}
	state := replacePrivateState(r.State(), func(encoded []byte) string {
		var outer []byte
		var private map[string][]byte
		failOn(r.T, json.Unmarshal(encoded, &outer))
		failOn(r.T, json.Unmarshal(outer, &private))
		values := map[string]json.RawMessage{}
		for key, value := range private {
			values[key] = value
		}
		decoded, err := json.Marshal(values)
		failOn(r.T, err)
		return string(decoded)
	})
	objects, err := json.MarshalIndent(fixture, "", "  ")
	failOn(r.T, err)
	dir := filepath.Join(upgradeFixtures, r.release, resource)
	failOn(r.T, os.MkdirAll(dir, 0o750))
	// An ARN contains the secret's name, so longer values are replaced first.
	longestFirst := slices.SortedFunc(maps.Keys(r.values), func(a, b string) int {
		return cmp.Compare(len(r.values[b]), len(r.values[a]))
	})
	for name, text := range map[string]string{
		"main.tf":    string(hclwrite.Format([]byte(r.config()))),
		"state.json": state, "objects.json": string(objects) + "\n",
	} {
		for _, placeholder := range longestFirst {
			text = strings.ReplaceAll(text, r.values[placeholder], placeholder)
		}
		failOn(r.T, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
}

func (r fixtureRecorder) setSecret(name string, arguments ...string) {
	r.set("billet_memberlist_secret", name, append([]string{
		`namespace = "@NAMESPACE@"`, fmt.Sprintf("name = %q", name)}, arguments...)...)
}

func recordMemberlist(t *testing.T, binary string) {
	cluster := newUpgradeCluster(t)
	r := newFixtureRecorder(t, binary, cluster.provider, cluster.placeholders)
	set := r.setSecret
	const first, second = `rotate_when_changed = { n = "1" }`, `rotate_when_changed = { n = "2" }`
	cluster.PutNamed("adopted", harness.KeyLine("a"))
	cluster.PutNamed("filled", "")
	for _, name := range []string{"created", "adopted", "filled"} {
		set(name, `deletion_policy = "delete"`)
	}
	set("consent")
	set("rotated", first)
	set("token", `kubernetes = { host = "https://@SERVER@", insecure = true, token = "@TOKEN@" }`)
	if has(r.release, keptKeys) {
		set("kept", first)
		set("staged", first)
	}
	r.apply()

	lostKey := string(cluster.SecretNamed("consent").Data["keys"])
	set("consent", fmt.Sprintf("allow_replacing_key = %q", cluster.fingerprints("consent")[0]))
	cluster.deleteSecret("consent")
	set("rotated", second, `labels = { team = "network" }`, `timeouts = { read = "4m" }`)
	r.apply()

	if has(r.release, consentLedger) {
		cluster.PutNamed("consent", lostKey) // only the ledger now says that the consent is spent
	}
	if has(r.release, keptKeys) {
		set("kept", second, "keep_previous_key = true")
		set("staged", second, "keep_previous_key = true",
			fmt.Sprintf("promote_key = %q", cluster.fingerprints("staged")[0]))
		r.apply()
	}
	r.Plan(harness.Empty)
	r.save(memberlistFixture, upgradeFixture{Secrets: r.secrets(cluster)})
}

// recordRefresh records the private state that a refresh leaves when no apply follows.
func recordRefresh(t *testing.T, binary string) {
	cluster := newUpgradeCluster(t)
	r := newFixtureRecorder(t, binary, cluster.provider, cluster.placeholders)
	r.setSecret("failed", `deletion_policy = "delete"`, `kubernetes = { config_path = "@KUBECONFIG@" }`)
	r.apply()
	cluster.writeKubeconfig("an-expired-token")
	r.Apply(0, "-refresh-only")
	cluster.writeKubeconfig(r.values["@TOKEN@"])

	cluster.PutNamed("imported", harness.KeyLine("a"))
	r.setSecret("imported")
	r.importResource("billet_memberlist_secret.imported", cluster.Namespace+"/imported")
	r.Plan(harness.Empty)
	r.save(refreshFixture, upgradeFixture{Secrets: r.secrets(cluster)})
}

func (r fixtureRecorder) secrets(cluster upgradeCluster) map[string]*corev1.Secret {
	secrets := map[string]*corev1.Secret{}
	for name := range r.resources {
		secret := cluster.SecretNamed(name)
		r.values["@UID_"+name+"@"] = string(secret.UID)
		secret.ObjectMeta = metav1.ObjectMeta{
			Name: name, Labels: secret.Labels, Annotations: secret.Annotations,
		}
		secrets[name] = secret
	}
	return secrets
}

// storeOnlyScenario names the resources without state_dir.
const storeOnlyScenario = "store_only_minted"

func (r fixtureRecorder) setAuthority(kind, scenario string, arguments ...string) {
	name := kind + "_" + scenario
	store := map[string]string{
		"file":      `file = { path = "@ROOT@/stores/%s" }`,
		"secret":    `secrets_manager = { secret_id = "@AWS_NAME@/%s" }`,
		"parameter": `ssm_parameter = { prefix = "/@AWS_NAME@/%s" }`,
	}[kind]
	if scenario != storeOnlyScenario {
		arguments = append([]string{fmt.Sprintf(`state_dir = "@ROOT@/hosts/%s"`, name)}, arguments...)
	}
	r.set("billet_wire_authority", name, append([]string{
		fmt.Sprintf("deployment = %q", harness.DeploymentFor(name)),
		fmt.Sprintf("store = { "+store+" }", name),
	}, arguments...)...)
}

func recordAuthority(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.provider(""), stores.placeholders)
	for _, kind := range upgradeStoreKinds {
		r.setAuthority(kind, "adopted")
		r.setAuthority(kind, "consent")
	}
	r.apply()
	accepted := acceptedFingerprints(t, r.State())
	r.Apply(0, "-destroy") // leaves the documents, as if other hosts had published them

	replaced := map[string]string{}
	for _, kind := range upgradeStoreKinds {
		failOn(t, os.RemoveAll(stores.stateDir(kind+"_adopted")))
		r.setAuthority(kind, "adopted", `deletion_policy = "delete_published"`)
		r.setAuthority(kind, "minted", `deletion_policy = "delete_published"`)
		r.setAuthority(kind, "rotating", "publish_rotations = true")
		if has(r.release, storeOnlyMode) {
			r.setAuthority(kind, storeOnlyScenario, `deletion_policy = "delete_published"`)
		}
		name := kind + "_consent"
		replaced[name] = stores.document(name)
		stores.mint(name)
		r.setAuthority(kind, "consent", fmt.Sprintf("allow_replacing_published = %q", accepted[name]))
	}
	r.apply()

	for _, kind := range upgradeStoreKinds {
		name := kind + "_rotating"
		_, _, err := wirecerttest.Rotate(t.Context(), stores.stateDir(name), harness.DeploymentFor(name))
		failOn(t, err)
	}
	r.apply()

	r.Plan(harness.Empty)
	r.save(authorityFixture, upgradeFixture{
		HostFiles: readFixtureFiles(t, filepath.Join(stores.root, "hosts")),
		Documents: r.documents(stores), ReplacedDocuments: replaced,
	})
}

// recordUnread records a refresh that could read neither one resource's store nor a second
// resource's host. Both files are intact again in the fixture.
func recordUnread(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.provider(""), stores.placeholders)
	r.setAuthority("file", "store_unread", `deletion_policy = "delete_published"`)
	r.setAuthority("file", "host_unread", `deletion_policy = "delete_published"`)
	r.apply()
	intact := upgradeFixture{
		HostFiles: readFixtureFiles(t, filepath.Join(stores.root, "hosts")), Documents: r.documents(stores),
	}
	_, store := stores.location("file_store_unread")
	for _, damaged := range []string{store, filepath.Join(stores.stateDir("file_host_unread"), "ca", "ca.crt")} {
		failOn(t, os.WriteFile(damaged, []byte("damaged"), 0o600))
	}
	r.Apply(0, "-refresh-only")
	r.save(unreadFixture, intact)
}

// recordOverwritten records a refresh that found the authority of the resource "file_writer" in the
// other resources' stores. Those stores are intact again in the fixture.
func recordOverwritten(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.provider(""), stores.placeholders)
	for _, scenario := range []string{"writer", "minted", storeOnlyScenario} {
		r.setAuthority("file", scenario)
	}
	r.apply()
	intact := upgradeFixture{
		HostFiles: readFixtureFiles(t, filepath.Join(stores.root, "hosts")), Documents: r.documents(stores),
	}
	for name := range intact.Documents {
		_, store := stores.location(name)
		failOn(t, os.WriteFile(store, []byte(intact.Documents["file_writer"]), 0o600))
	}
	r.Apply(0, "-refresh-only")
	r.save(overwrittenFixture, intact)
}

// recordDirMissing records a refresh that found no state directory. The fixture has none either.
func recordDirMissing(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.provider(""), stores.placeholders)
	r.setAuthority("file", "minted")
	r.apply()
	failOn(t, os.RemoveAll(stores.stateDir("file_minted")))
	r.Apply(0, "-refresh-only")
	r.save(dirMissingFixture, upgradeFixture{Documents: r.documents(stores)})
}

// recordSettings records store settings that were applied, denied, and left for a retry.
func recordSettings(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.provider(recordedDefaultTags), stores.placeholders)
	set := func(name, value string) {
		store := fmt.Sprintf(`secrets_manager = { secret_id = "@AWS_NAME@/%s", `+
			`kms_key_id = "alias/%[2]s", description = %[2]q, tags = { %[2]s = "tag" } }`, name, value)
		if kind, _ := stores.location(name); kind == "parameter" {
			store = fmt.Sprintf(`ssm_parameter = { prefix = "/@AWS_NAME@/%s", kms_key_id = "alias/%s" }`,
				name, value)
		}
		r.set("billet_wire_authority", name, fmt.Sprintf("deployment = %q", harness.DeploymentFor(name)),
			`deletion_policy = "retain"`, "store = { "+store+" }")
	}
	names := []string{
		"secret_applied", "secret_denied", "secret_failed", "parameter_applied", "parameter_denied",
	}
	for _, name := range names {
		set(name, "old")
	}
	r.apply()

	proxy := stores.cloud.Proxy
	proxy.Inject(moto.Deny("UpdateSecret"), moto.Deny("TagResource"), moto.Deny("UntagResource"),
		moto.Deny("PutParameter"))
	set("secret_denied", "new")
	set("parameter_denied", "new")
	if has(r.release, retryOfDenied) {
		r.configure()
		r.Apply(1)
	} else { // the release recorded denied settings as applied
		r.apply()
		r.Plan(harness.Empty)
	}

	proxy.Heal()
	proxy.Inject(moto.Fault{Operation: "UpdateSecret", Act: func(*moto.Exchange) moto.Response {
		return moto.Refusal(400, "EncryptionFailure", "the key is disabled")
	}})
	set("secret_failed", "new")
	r.configure()
	r.Apply(1, "-target=billet_wire_authority.secret_failed")

	r.save(settingsFixture, upgradeFixture{Documents: r.documents(stores), Settings: r.settings(stores)})
}

// recordUnchanged records AWS stores that were minted, adopted and imported under default_tags, and
// that have nothing left to apply.
func recordUnchanged(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.provider(""), stores.placeholders)
	set := func(name string, settings ...string) {
		store := `secrets_manager = { secret_id = "@AWS_NAME@/` + name + `"`
		if kind, _ := stores.location(name); kind == "parameter" {
			store = `ssm_parameter = { prefix = "/@AWS_NAME@/` + name + `"`
		}
		r.set("billet_wire_authority", name, fmt.Sprintf("deployment = %q", harness.DeploymentFor(name)),
			"store = { "+strings.Join(append([]string{store}, settings...), ", ")+" } }")
	}
	const key, description, tags = `kms_key_id = "alias/own"`, `description = "own"`, `tags = { own = "tag" }`
	for _, name := range []string{
		"secret_imported", "secret_imported_then_applied",
		"secret_adopted", "secret_adopted_tagged", "parameter_adopted_tagged",
	} {
		set(name)
	}
	r.apply()
	r.Apply(0, "-destroy") // leaves untagged stores, as the publish command does
	clear(r.resources)

	r.provider = stores.provider(recordedDefaultTags)
	importSecret := func(name string) {
		set(name)
		_, location := stores.location(name)
		r.importResource("billet_wire_authority."+name,
			"deployment="+harness.DeploymentFor(name)+",secrets_manager="+location)
	}
	importSecret("secret_imported_then_applied")
	set("secret_minted")
	set("secret_minted_tagged", key, description, tags)
	set("secret_adopted")
	set("secret_adopted_tagged", description, tags)
	set("parameter_minted")
	set("parameter_minted_tagged", key, tags)
	set("parameter_adopted_tagged", tags)
	r.apply()
	importSecret("secret_imported")

	r.Plan(harness.Empty)
	r.save(unchangedFixture, upgradeFixture{Documents: r.documents(stores), Settings: r.settings(stores)})
}

func (r fixtureRecorder) settings(stores upgradeStores) map[string]storeSettings {
	settings := map[string]storeSettings{}
	for name := range r.resources {
		settings[name] = stores.settings(name)
	}
	return settings
}

func (r fixtureRecorder) documents(stores upgradeStores) map[string]string {
	documents := map[string]string{}
	for name := range r.resources {
		documents[name] = stores.document(name)
		stores.bindVersion(name)
	}
	return documents
}

func readFixtureFiles(t *testing.T, root string) map[string]fixtureFile {
	files := map[string]fixtureFile{}
	failOn(t, filepath.Walk(root, func(path string, info fs.FileInfo, err error) error {
		if err != nil || info.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		files[path] = fixtureFile{Mode: info.Mode(), Content: string(content)}
		return err
	}))
	return files
}
