package hostcmd_test

import (
	"encoding/base64"
	"encoding/json"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccAdopt_SuggestsCommandToDecodeWrappedDocument(t *testing.T) {
	t.Parallel()
	f := harness.NewFleet(t)
	publisher, _ := f.Publisher()
	document := f.DocumentOf(publisher)
	quoted, err := json.Marshal(document)
	must(t, err)
	const arn = "arn:aws:secretsmanager:eu-west-1:123456789012:secret:billet-AbCdEf"
	const secret, parameter = "--query SecretString --output text", "--query Parameter.Value --output text"
	for _, c := range []struct{ name, content, advice, filter string }{
		{name: "byte order mark", content: "\ufeff" + document, filter: "tail -c +4"},
		{name: "UTF-16", content: "\xff\xfe" + strings.Join(strings.Split(document, ""), "\x00") + "\x00",
			filter: "iconv -f UTF-16 -t UTF-8"},
		{name: "JSON string", content: string(quoted) + "\n", filter: "jq -r ."},
		{name: "base64", content: base64.StdEncoding.EncodeToString([]byte(document)), filter: "base64 -d"},
		{name: "secret as JSON", advice: secret,
			content: "{\n  \"ARN\": \"" + arn + "\",\n  \"SecretString\": " + string(quoted) + "\n}\n"},
		{name: "secret as text", content: arn + "\t2026-01-01\tbillet\t" + document + "\n", advice: secret},
		{name: "secret as YAML", content: "ARN: " + arn + "\nSecretString: '" + document + "'\n", advice: secret},
		{name: "parameter", content: `{"Parameter": {"Value": ` + string(quoted) + "}}", advice: parameter},
		{name: "Vault", content: `{"request_id": "1", "data": {"data": ` + document + "}}", advice: "vault kv get -field="},
		{name: "age", content: "age-encryption.org/v1\n-> X25519 x\n\xfe\x01", advice: "not decrypted"},
		{name: "gpg", content: "\x84\x5e\x03\xa1\xb2\xc3\xd4\xe5", advice: "not decrypted"},
		{name: "armored gpg", content: "-----BEGIN PGP MESSAGE-----\n\nhQ==\n", advice: "not decrypted"},
	} {
		t.Run(c.name, func(t *testing.T) {
			h, dir := &hosts{t: t, store: "file=" + f.Store}, t.TempDir()
			must(t, os.WriteFile(f.Store, []byte(c.content), 0o600))
			output := h.run(failed, "adopt", dir)
			harness.Wants(t, output, c.advice+c.filter)
			log := t.TempDir()
			must(t, os.WriteFile(log+"/printed", h.printed.Bytes(), 0o600))
			_, err := acctest.Leaks(log, harness.KeyOf(t, publisher))
			must(t, err)
			if c.filter == "" {
				return
			}
			words := strings.Fields(c.filter)
			programs.Require(t, words[0])
			filter := exec.Command(words[0], words[1:]...)
			filter.Stdin = strings.NewReader(c.content)
			unwrapped, err := filter.Output()
			must(t, err)
			must(t, os.WriteFile(f.Store, unwrapped, 0o600))
			h.run(changed, "adopt", dir)
		})
	}
}

func TestAccAdopt_DistinguishesPlaceholderFromDamagedDocument(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	c.Empty()
	h := awsHosts(t, c, harness.InSecretsManager)
	s := harness.NewSession(t, c.In(c.Secret(), c.Host(), ""))
	for _, placeholder := range []string{`{"x":"y"}`, "{}", "changeme", "null"} {
		c.Put(placeholder, "AWSCURRENT")
		for _, output := range []string{h.run(failed, "adopt", t.TempDir()), s.Plan(harness.Refused)} {
			harness.Wants(t, output, "not an authority")
			harness.WantsNot(t, output, "malformed")
		}
	}
	c.Put(`{"deployment":"0123`, "AWSCURRENT")
	harness.Wants(t, h.run(failed, "adopt", t.TempDir()), "malformed", "#restore-a-damaged-store")
	c.WroteNothing(c.Secret())
}

func TestAccAdopt_IgnoresUnknownDocumentField(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "")
	extended := strings.Replace(f.DocumentOf(dir), "{", `{"published_by":{"host":"a"},`, 1)
	must(t, os.WriteFile(f.Store, []byte(extended), 0o600))
	h := &hosts{t: t, store: "file=" + f.Store}
	h.run(changed, "adopt", t.TempDir())
	h.run(unchanged, "status", dir)
	harness.WantsNot(t, s.Apply(0), "Warning")
	s.Plan(harness.Empty)
}

func TestAccDamagedDocument_NamesFingerprintsAndPlainFileNames(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "")
	h, document, actual := &hosts{t: t, store: "file=" + f.Store}, f.DocumentOf(dir), f.Local(dir)
	other := f.Mint(f.Host(), wirecerttest.Options{})
	const keyLike = "q83vEjRWeJq83vEjRWeJq83vEjRWeJq83vEjRWeJq80"
	stating := func(text string) string { return strings.Replace(document, actual, text, 1) }
	withFile := func(name string) string {
		return strings.Replace(document, `"files":{`, `"files":{"`+name+`":"eA==",`, 1)
	}
	for _, c := range []struct{ content, want string }{
		{stating(other), "field is " + other + ", but its certificate has " + actual},
		{stating(keyLike), "field is not a fingerprint, but its certificate has " + actual},
		{stating(actual + " "), "field is not a fingerprint"},
		{withFile("ca.key.bak"), "ca.key.bak"},
		{withFile(keyLike), "not a plain file name"},
		{withFile(`a\n    b`), "not a plain file name"},
	} {
		must(t, os.WriteFile(f.Store, []byte(c.content), 0o600))
		for _, output := range []string{h.run(failed, "adopt", t.TempDir()), s.Plan(harness.Refused)} {
			harness.Wants(t, output, c.want, "#restore-a-damaged-store")
			harness.WantsNot(t, output, keyLike)
			harness.WantsNot(t, output, "upgrade")
		}
	}
}
