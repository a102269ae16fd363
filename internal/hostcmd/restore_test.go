package hostcmd_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/ssm"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/golden"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// rotation is a controller and a store that hold an overlap. At the end of the test, no output may hold
// either key.
type rotation struct {
	*hosts
	cloud                  *harness.Cloud
	kind, dir, old, latest string
}

var storeKinds = []string{"file", harness.InSecretsManager, harness.InParameterStore}

func newRotation(t *testing.T, kind string) rotation {
	t.Parallel()
	c := harness.NewCloud(t)
	r := rotation{hosts: awsHosts(t, c, kind), cloud: c, kind: kind, dir: c.Host()}
	if kind == "file" {
		r.store = "file=" + c.Store
	}
	c.Mint(r.dir, wirecerttest.Options{})
	keys := harness.KeyOf(t, r.dir)[:1] // the PEM line also holds the curve's name, as a certificate does
	r.old, r.latest = c.Rotate(r.dir)
	keys = append(keys, harness.KeyOf(t, r.dir)[0])
	t.Cleanup(func() { leaktest.WantNone(t, r.printed.String(), keys...) })
	r.run(changed, "publish", r.dir)
	return r
}

func target(current, previous string, more ...string) []string {
	return append([]string{"--fingerprint", current, "--previous", previous}, more...)
}

// text runs restore without --json.
func (h *hosts) text(status int, dir string, flags ...string) string {
	h.t.Helper()
	output := exitsWith(h.t, status, h.command("restore", dir, flags...))
	h.printed.WriteString(output)
	return output
}

// withConsent returns the flags with the line of restore's refusal, and that refusal.
func (h *hosts) withConsent(dir string, flags ...string) ([]string, string) {
	h.t.Helper()
	refusal := h.text(1, dir, flags...)
	golden.CheckShape(h.t, refusal)
	return slices.Concat(flags, strings.Fields(printed.Parse(refusal).Line(h.t, "--allow-replacing"))), refusal
}

func (r rotation) parameters() (client *ssm.Client, name string) {
	return ssm.New(ssm.Options{Region: harness.TestRegion, BaseEndpoint: &r.cloud.Proxy.URL,
		Credentials: r.cloud.Secrets.Options().Credentials}), r.cloud.Prefix + "/node-wire-authority"
}

// overwrite replaces the store's value. A value that begins with a null byte makes a secret binary.
func (r rotation) overwrite(value string) {
	var err error
	client, name := r.parameters()
	switch {
	case r.kind == "file":
		err = os.WriteFile(r.cloud.Store, []byte(value), 0o600)
	case r.kind == harness.InParameterStore:
		_, err = client.PutParameter(r.t.Context(), &ssm.PutParameterInput{Name: &name, Value: &value, Type: "SecureString", Overwrite: new(true)})
	case value[0] == 0:
		_, err = r.cloud.Secrets.PutSecretValue(r.t.Context(), &secretsmanager.PutSecretValueInput{SecretId: &r.cloud.Name, SecretBinary: []byte(value)})
	default:
		r.cloud.Put(value, "AWSCURRENT")
	}
	must(r.t, err)
}

// kept returns the value at the place that restore's JSON names.
func (r rotation) kept(output string) string {
	var report struct {
		Kept struct{ Copy, Version string }
	}
	must(r.t, json.Unmarshal([]byte(output), &report))
	client, name := r.parameters()
	switch r.kind {
	case harness.InParameterStore:
		found, err := client.GetParameter(r.t.Context(), &ssm.GetParameterInput{Name: new(name + ":" + report.Kept.Version), WithDecryption: new(true)})
		must(r.t, err)
		return *found.Parameter.Value
	case harness.InSecretsManager:
		found, err := r.cloud.Secrets.GetSecretValue(r.t.Context(), &secretsmanager.GetSecretValueInput{SecretId: &r.cloud.Name, VersionId: &report.Kept.Version})
		must(r.t, err)
		if found.SecretString == nil {
			return string(found.SecretBinary)
		}
		return *found.SecretString
	}
	value, err := os.ReadFile(report.Kept.Copy)
	must(r.t, err)
	return string(value)
}

func TestRestore_ReplacesAndKeepsADamagedValue(t *testing.T) {
	const password, cut = "Xq7WzKp2Lm9Rt4Vb", `{"deployment":"0123`
	for name, test := range map[string]struct{ kind, value string }{
		"empty file": {"file", ""}, "password in a file": {"file", password},
		"binary secret": {harness.InSecretsManager, "\x00" + password}, "cut secret": {harness.InSecretsManager, cut},
		"password in a parameter": {harness.InParameterStore, password},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRotation(t, test.kind)
			r.overwrite(test.value)
			flags, refusal := r.withConsent(r.dir, target(r.latest, r.old)...)
			harness.Wants(t, refusal, "Nothing was written", "someone else's secret. Check --store", "--allow-replacing-published")
			harness.WantsNot(t, refusal, "--allow-replacing-local")
			restored := r.run(changed, "restore", r.dir, flags...)
			harness.Wants(t, restored, "This host's files are unchanged.")
			if r.kept(restored) != test.value {
				t.Error("the output does not name the place of the former value")
			}
			r.run(unchanged, "status", r.dir, "--fingerprint", r.latest)
			leaktest.WantNone(t, r.printed.String(), password)
		})
	}
}

func TestRestore_UndoesARotationAndBringsItBackFromTheKeptDocument(t *testing.T) {
	for _, kind := range storeKinds {
		t.Run(kind, func(t *testing.T) {
			r, standby := newRotation(t, kind), t.TempDir()
			r.run(changed, "adopt", standby)
			flags, refusal := r.withConsent(r.dir, target(r.old, "none")...)
			harness.Wants(t, refusal, "Leaves the store: "+r.latest, "Leaves the host: "+r.latest)
			undone := r.run(changed, "restore", r.dir, flags...)
			harness.Wants(t, undone, `"outcome":"restored"`, `"moved_aside"`, `"replaced":{"fingerprint":"`+r.latest, `"sources"`)
			r.stdin = []byte(r.kept(undone))

			// The store holds the target, so the standby's role needs only to read.
			r.cloud.Proxy.Forget()
			flags, _ = r.withConsent(standby, target(r.old, "none")...)
			harness.Wants(t, r.text(0, standby, flags...), "Outcome: restored", "Key pair: "+r.old+" from "+standby, "Moved aside:", "needs a restart here")
			if calls := r.cloud.Proxy.Calls(); slices.ContainsFunc(calls, func(call string) bool { return !strings.HasPrefix(call, "Get") }) {
				t.Errorf("the standby asked %v", calls)
			}
			harness.Wants(t, r.run(unchanged, "restore", standby, flags...), "already_held")

			// A new controller has no directory with the successor's key.
			rebuilt, place := t.TempDir(), "the backup"
			if kind == "file" {
				place = r.cloud.Store + ".superseded-"
			}
			flags, refusal = r.withConsent(rebuilt, target(r.latest, r.old, "--from", "-")...)
			harness.Wants(t, refusal, "Enters the store: "+r.latest)
			harness.Wants(t, r.text(0, rebuilt, flags...), "Key pair: "+r.latest+" from "+place, "Kept as:")
			harness.Wants(t, r.run(unchanged, "status", rebuilt), `"previous_fingerprint":"`+r.old)
		})
	}
}

func TestRestore_FillsALostStoreAndAnEmptyHostFromABackupFile(t *testing.T) {
	r, dir, backup := newRotation(t, "file"), t.TempDir(), filepath.Join(t.TempDir(), "backup.json")
	must(t, os.Rename(r.cloud.Store, backup))
	refusal := r.text(1, dir, target(r.latest, r.old)...)
	harness.Wants(t, refusal, "Missing: "+r.latest, "Missing: "+r.old, "This host: empty", "Published: empty", "--state-dir, --store")
	harness.Wants(t, printed.Parse(refusal).Section(t).Text, "--from")
	harness.Wants(t, r.text(0, dir, "--help"), "An empty side needs no consent")
	harness.Wants(t, r.run(changed, "restore", dir, target(r.latest, r.old, "--from", backup)...), `"store_created":true`, `"place":"the backup"`)
	r.run(unchanged, "status", dir)
}

func TestRestore_NamesAKeyInTheWrongFormatInPlaceOfAMissingPair(t *testing.T) {
	programs.Require(t, "openssl")
	r := newRotation(t, "file")
	must(t, os.Remove(r.cloud.Store))
	shellIn(t, r.dir, "openssl pkey -in ca/ca.key -out converted; cat converted >ca/ca.key")
	harness.Wants(t, r.text(1, r.dir, target(r.latest, r.old)...), "format that billet cannot read", "#restore-the-damaged-file")
}

func TestRestore_RedactsAKeyFromACopyThatAWSQuotes(t *testing.T) {
	r := newRotation(t, harness.InParameterStore)
	r.overwrite("changeme")
	must(t, os.Rename(filepath.Join(r.dir, "ca"), filepath.Join(r.dir, "ca.superseded-found")))
	flags, _ := r.withConsent(r.dir, target(r.latest, r.old)...)
	r.cloud.Proxy.Inject(moto.EchoInput("PutParameter"))
	harness.Wants(t, r.run(failed, "restore", r.dir, flags...), redact.Placeholder)
	if r.cloud.Local(r.dir) != "" {
		t.Error("the host was written although the store was not")
	}
}

func TestRestore_BadInputIsAnErrorAndIsNotQuoted(t *testing.T) {
	r, dir, files := newRotation(t, "file"), t.TempDir(), t.TempDir()
	whole := string(document(t, r.cloud.Fleet))
	file := func(name, content string) string {
		must(t, os.WriteFile(filepath.Join(files, name), []byte(content), 0o600))
		return "--from=" + filepath.Join(files, name)
	}
	defer harness.Untouched(t, dir, filepath.Dir(r.cloud.Store))()
	r.stdin = []byte{}
	for flag, says := range map[string]string{
		"--previous=":            "--previous: not a fingerprint: it is empty. Outside an overlap, give none",
		"--previous=null":        "Outside an overlap, give none",
		"--previous=" + r.latest: "name the same authority",
		"--fingerprint=none":     "--fingerprint: not a fingerprint",
		"--store=file=-":         "add --from -",
		"--wait":                 "belongs to adopt",
		"--from=":                "--from: a value is required",
	} {
		harness.Wants(t, r.text(1, dir, target(r.latest, r.old, flag)...), says, "restore --help")
	}
	for flag, says := range map[string]string{
		"--from=-":                        "standard input is empty",
		"--from=" + files + "/missing":    "Give the path of a decrypted backup",
		"--from=" + files:                 "is a directory. Give the path of a decrypted backup",
		"--from=" + whole:                 "Give the path of a decrypted backup",
		file("empty", ""):                 "the file is not an authority",
		file("cut", whole[:len(whole)/2]): "it ends early",

		file("encrypted", "age-encryption.org/v1\n\xff"):                                           "not decrypted",
		file("other", strings.Replace(whole, wirecerttest.Deployment, strings.Repeat("f", 32), 1)): "wrong deployment",
		file("no ID", strings.Replace(whole, wirecerttest.Deployment, "prod", 1)):                  "the backup's deployment",
		file("newer", strings.Replace(whole, `"ca.key"`, `"ca.crl"`, 1)):                           "unrecognized file",
		file("garbled", strings.Replace(whole, `"ca.key":"LS0t`, `"ca.key":"AAAA`, 1)):             "the backup's ca.key",
	} {
		output := r.text(1, dir, target(r.latest, r.old, flag)...)
		harness.Wants(t, output, "--from:", says, "Nothing was written", "#find-a-missing-key")
		harness.WantsNot(t, strings.ReplaceAll(output, r.store, ""), "published")
	}
}
