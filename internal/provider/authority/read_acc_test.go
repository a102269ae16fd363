package authority_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const wireType = "billet_wire_authority"

// readLocal and readPublished return a data or ephemeral block that reads the host or the store.
func readLocal(kind, dir string) string {
	return fmt.Sprintf("\n%s %q \"test\" {\n  deployment = %q\n  source = \"local\"\n  state_dir = %q\n}\n",
		kind, wireType, wirecerttest.Deployment, dir)
}

func readPublished(kind, object string) string {
	return fmt.Sprintf("\n%s %q \"test\" {\n  deployment = %q\n  source = \"published\"\n  store = %s\n}\n",
		kind, wireType, wirecerttest.Deployment, object)
}

func TestAccWireAuthorityData_ReadsHostWithoutWriting(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	s := harness.NewSession(t, readLocal("data", dir))
	s.Apply(0)
	harness.Wants(t, s.State(), `"certificate_pem": null`, `"exists": false`, `"fingerprint": null`, `"leftovers": []`,
		`"not_after": null`, `"previous_fingerprint": null`, `"published_at": null`, `"replaces": null`, `"trust_bundle_pem": null`)
	if _, err := os.Stat(dir); !os.IsNotExist(err) {
		t.Errorf("the directory was made: %v", err)
	}
	f.Mint(dir, wirecerttest.Options{})
	old, current := f.Rotate(dir)
	if err := os.WriteFile(filepath.Join(dir, "ca", "ca.crt.new"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	untouched := harness.Untouched(t, dir)
	s.Apply(0)
	harness.Wants(t, s.State(), `"certificate_pem": "-----BEGIN CERTIFICATE`, `"exists": true`, `"fingerprint": "`+current,
		`"leftovers": [ "ca.crt.new" ]`, `"not_after": "2`, `"previous_fingerprint": "`+old, `"published_at": null`, `"replaces": "`+old)
	untouched()
}

// An unreadable or incomplete authority is an error, not exists = false.
func TestAccWireAuthorityData_UnreadableIsNotAbsent(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	key := filepath.Join(dir, "ca", "ca.key")
	secrets := harness.KeyOf(t, dir)
	if err := os.Chmod(key, 0o644); err != nil {
		t.Fatal(err)
	}
	unreadable := func(kind, config string, parts ...string) {
		t.Helper()
		s := harness.Traced(t, config)
		harness.Wants(t, s.Plan(harness.Refused), parts...)
		s.LeaksNothing(secrets...)
	}
	for _, kind := range []string{"data", "ephemeral"} {
		unreadable(kind, readLocal(kind, dir), "The local authority cannot be read", "chmod 600")
	}
	text, err := os.ReadFile(key)
	if err != nil {
		t.Fatal(err)
	}
	document, err := json.Marshal(map[string]any{"deployment": wirecerttest.Deployment, "files": map[string][]byte{"ca.key": text}})
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(f.Store, document, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, kind := range []string{"data", "ephemeral"} {
		unreadable(kind, readPublished(kind, f.Object()), "The published authority cannot be read", "lacks one of the fields")
	}
	if err := os.Remove(key); err != nil {
		t.Fatal(err)
	}
	unreadable("data", readLocal("data", dir), "The local authority cannot be read", "ca.key")
}

// The data source reads both kinds of AWS store and sends no write.
func TestAccWireAuthorityData_ReadsAWSStores(t *testing.T) {
	t.Parallel()
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		config := c.Provider("skip_credentials_validation = true") + readPublished("data", p.Object)
		s := harness.NewSession(t, config)
		s.Plan(harness.Empty)
		c.Asked(p.Absent...)
		dir := c.Host()
		print := c.Mint(dir, wirecerttest.Options{})
		c.PublishTo(p, dir)
		s.Apply(0)
		harness.Wants(t, s.State(), `"exists": true`, `"fingerprint": "`+print, `"leftovers": []`,
			`"previous_fingerprint": null`, `"published_at": "2`, `"replaces": null`)
		c.Proxy.Forget()
		s.Plan(harness.Empty)
		c.Asked(p.Read)
		c.Proxy.Inject(moto.Deny(p.Read))
		for _, kind := range []string{"data", "ephemeral"} {
			s.Configure(c.Provider("skip_credentials_validation = true") + readPublished(kind, p.Object))
			harness.Wants(t, s.Plan(harness.Refused), "The published authority cannot be read", "AccessDenied", "Deployment: "+wirecerttest.Deployment)
		}
		c.WroteNothing(p)
	})
}

func TestAccWireAuthorityRead_RequiresArgumentThatMatchesSource(t *testing.T) {
	t.Parallel()
	dir, store := `state_dir = "/d"`, "store = "+harness.NewFleet(t).Object()
	config, want := "", map[string][]string{}
	for _, kind := range []string{"data", "ephemeral"} {
		for name, wrong := range map[string]struct {
			source, arguments string
			want              []string
		}{
			"no_dir":      {"local", "", []string{"Missing argument for this source", "state_dir"}},
			"no_store":    {"published", "", []string{"Missing argument for this source", "store"}},
			"extra_store": {"local", dir + "\n" + store, []string{"Argument does not apply to this source", "remove it"}},
			"extra_dir":   {"published", dir + "\n" + store, []string{"Argument does not apply to this source", "remove it"}},
			"both":        {"both", dir, []string{"source", "use local or published"}},
		} {
			block := fmt.Sprintf("%s %q %q", kind, wireType, name)
			config += fmt.Sprintf("%s {\ndeployment = %q\nsource = %q\n%s\n}\n", block, wirecerttest.Deployment, wrong.source, wrong.arguments)
			want[block] = wrong.want
		}
	}
	said := map[string]string{}
	for _, problem := range harness.NewSession(t, config).Errors("plan") {
		said[problem.Snippet.Context] += problem.Summary + "\n" + problem.Detail
	}
	for block, parts := range want {
		harness.Wants(t, block+": "+said[block], parts...)
	}
}

func TestWireAuthorityEphemeral_ReturnsFilesFromHostAndStore(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	f.Mint(dir, wirecerttest.Options{})
	old, current := f.Rotate(dir)
	f.Publish(dir)
	files := map[string]string{}
	for _, name := range []string{"ca.key", "ca.crt", "ca-previous.key", "ca-previous.crt", "authority-created"} {
		path := filepath.Join(dir, "ca", name)
		if name == "authority-created" {
			path = filepath.Join(dir, name)
		}
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = string(text)
	}
	untouched := harness.Untouched(t, dir, filepath.Dir(f.Store))
	p := harness.NewProtocol(t, "")
	for _, place := range []string{
		fmt.Sprintf(`"source":"local","state_dir":%q`, dir),
		fmt.Sprintf(`"source":"published","store":{"file":{"path":%q}}`, f.Store),
	} {
		p.Opens(wireType, fmt.Sprintf(`{"deployment":%q,%s}`, wirecerttest.Deployment, place), map[string]any{
			"files": files, "fingerprint": current, "previous_fingerprint": old,
		})
	}
	untouched()
}

// The ephemeral resource never mints, and refuses to return an expired authority.
func TestAccWireAuthorityEphemeral_RefusesMissingOrExpiredAuthority(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	dir := f.Host()
	s := harness.NewSession(t, "")
	for _, config := range []string{readLocal("ephemeral", dir), readPublished("ephemeral", f.Object())} {
		planFails(s, config, "There is no authority to read", "never mints")
	}
	if left := harness.Tree(t, dir, f.Store); left != "" {
		t.Errorf("made %s", left)
	}
	f.Mint(dir, wirecerttest.Options{NotBefore: time.Now().Add(-48 * time.Hour), NotAfter: time.Now().Add(-time.Hour)})
	planFails(s, readLocal("ephemeral", dir), "Refusing to copy an expired authority")
	s.Configure(readLocal("data", dir))
	s.Apply(0)
	harness.Wants(t, s.State(), `"exists": true`)
}

func TestAccWireAuthorityRead_SendsNoRequestWhileAWSSettingsAreUnknown(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir := c.Secret(), c.Host()
	print := c.Mint(dir, wirecerttest.Options{})
	c.PublishTo(p, dir)
	provider := fmt.Sprintf(`
resource "terraform_data" "later" { input = %q }
provider "billet" {
  aws = {
    region = terraform_data.later.output, access_key = "AKIDPROVIDER", secret_key = %q
    endpoints = { secretsmanager = %q }, skip_credentials_validation = true
  }
}
`, harness.TestRegion, harness.TestSecretKey, c.Proxy.URL)
	s := harness.NewSession(t, provider+readPublished("data", p.Object))
	harness.Wants(t, s.Plan(harness.Refused), "Connection is unknown until apply", "aws.region", "depends_on")
	s.Configure(provider + readPublished("ephemeral", p.Object) + `
resource "terraform_data" "use" {
  provisioner "local-exec" {
    command     = "printf %s \"$PRINT\" > opened"
    environment = { PRINT = ephemeral.billet_wire_authority.test.fingerprint }
  }
}
`)
	if acctest.UnderOpenTofu() { // OpenTofu rejects unknown values from an ephemeral resource
		harness.Wants(t, s.Plan(harness.Refused), "Read is deferred until apply", "aws.region", "not wholly known")
		c.Asked()
		return
	}
	harness.Wants(t, s.Plan(harness.Changes), "Warning: Read is deferred until apply", "aws.region")
	c.Asked()
	s.ApplySaved(harness.Empty)
	if opened, err := os.ReadFile(s.Path("opened")); err != nil || string(opened) != print {
		t.Errorf("opened %s, %v", opened, err)
	}
	c.Asked(p.Read)
}

func TestAccWireAuthorityRead_LeavesNoKeyInStatePlanOrLogs(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	p, dir, target := c.Secret(), c.Host(), t.TempDir()
	c.Mint(dir, wirecerttest.Options{})
	c.PublishTo(p, dir)
	s := harness.Traced(t, c.Provider("skip_credentials_validation = true")+readLocal("data", dir)+
		readPublished("ephemeral", p.Object)+fmt.Sprintf(`
resource "terraform_data" "use" {
  input = data.billet_wire_authority.test.trust_bundle_pem
  provisioner "local-exec" {
    command = "printf '%%s' \"$KEY\" > '%s/key'"
    environment = {
      KEY   = ephemeral.billet_wire_authority.test.files["ca.key"]
      PRINT = provider::billet::ca_fingerprint(ephemeral.billet_wire_authority.test.files["ca.crt"])
    }
  }
}
`, target))
	s.Plan(harness.Changes)
	s.Shown()
	s.ApplySaved(harness.Empty)
	arrived, err := os.ReadFile(filepath.Join(target, "key"))
	original, _ := os.ReadFile(filepath.Join(dir, "ca", "ca.key"))
	if err != nil || !bytes.Equal(arrived, original) {
		t.Errorf("the key did not arrive: %v", err)
	}
	s.LeaksNothing(harness.KeyOf(t, dir)...)
}
