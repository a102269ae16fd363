package provider_test

import (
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
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccRecordFixtures(t *testing.T) {
	binary := os.Getenv("RECORD_PROVIDER")
	if binary == "" {
		t.Skip("set RECORD_PROVIDER to record upgrade fixtures; see testdata/README.md")
	}
	t.Run("memberlist", func(t *testing.T) { recordMemberlist(t, binary) })
	t.Run("authority", func(t *testing.T) { recordAuthority(t, binary) })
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

func (r fixtureRecorder) apply() {
	r.T.Helper()
	r.Configure(r.provider + r.values.expand(r.config()))
	r.Apply(0)
}

func (r fixtureRecorder) save(resource string, fixture upgradeFixture) {
	r.Plan(harness.Empty)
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
	for name, text := range map[string]string{
		"main.tf":    string(hclwrite.Format([]byte(r.config()))),
		"state.json": state, "objects.json": string(objects) + "\n",
	} {
		for placeholder, value := range r.values {
			text = strings.ReplaceAll(text, value, placeholder)
		}
		failOn(r.T, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
}

func recordMemberlist(t *testing.T, binary string) {
	cluster := newUpgradeCluster(t)
	r := newFixtureRecorder(t, binary, cluster.provider, cluster.placeholders)
	set := func(name string, arguments ...string) {
		r.set("billet_memberlist_secret", name, append([]string{
			`namespace = "@NAMESPACE@"`, fmt.Sprintf("name = %q", name)}, arguments...)...)
	}
	const first, second = `rotate_when_changed = { n = "1" }`, `rotate_when_changed = { n = "2" }`
	cluster.PutNamed("adopted", harness.Line("a"))
	cluster.PutNamed("filled", "")
	for _, name := range []string{"created", "adopted", "filled"} {
		set(name, `deletion_policy = "delete"`)
	}
	set("consent")
	set("rotated", first)
	set("token", `kubernetes = { host = "https://@SERVER@", insecure = true, token = "@TOKEN@" }`)
	if r.release != firstRelease {
		set("kept", first)
		set("staged", first)
	}
	r.apply()

	lostKey := string(cluster.SecretNamed("consent").Data["keys"])
	set("consent", fmt.Sprintf("allow_replacing_key = %q", cluster.fingerprints("consent")[0]))
	cluster.deleteSecret("consent")
	set("rotated", second, `labels = { team = "network" }`, `timeouts = { read = "4m" }`)
	r.apply()

	if r.release != firstRelease {
		cluster.PutNamed("consent", lostKey) // only the ledger now says that the consent is spent
		set("kept", second, "keep_previous_key = true")
		set("staged", second, "keep_previous_key = true",
			fmt.Sprintf("promote_key = %q", cluster.fingerprints("staged")[0]))
		r.apply()
	}
	secrets := map[string]*corev1.Secret{}
	for name := range r.resources {
		secret := cluster.SecretNamed(name)
		r.values["@UID_"+name+"@"] = string(secret.UID)
		secret.ObjectMeta = metav1.ObjectMeta{
			Name: name, Labels: secret.Labels, Annotations: secret.Annotations,
		}
		secrets[name] = secret
	}
	r.save("memberlist", upgradeFixture{Secrets: secrets})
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
		fmt.Sprintf("deployment = %q", upgradeDeployment(name)),
		fmt.Sprintf("store = { "+store+" }", name),
	}, arguments...)...)
}

func recordAuthority(t *testing.T, binary string) {
	stores := newUpgradeStores(t)
	r := newFixtureRecorder(t, binary, stores.cloud.Provider("")+"\n", stores.placeholders)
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
		if r.release != firstRelease && r.release != secondRelease {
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
		_, _, err := wirecerttest.Rotate(t.Context(), stores.stateDir(name), upgradeDeployment(name))
		failOn(t, err)
	}
	r.apply()

	documents := map[string]string{}
	for name := range r.resources {
		documents[name] = stores.document(name)
	}
	r.save("authority", upgradeFixture{
		HostFiles: readFixtureFiles(t, filepath.Join(stores.root, "hosts")),
		Documents: documents, ReplacedDocuments: replaced,
	})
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
