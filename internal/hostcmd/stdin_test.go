package hostcmd_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func document(t *testing.T, f *harness.Fleet) []byte {
	content, err := os.ReadFile(f.Store)
	must(t, err)
	return content
}

func TestStdin_AdoptAndStatusReadTheDocument(t *testing.T) {
	f, dir := harness.NewFleet(t), t.TempDir()
	source, _ := f.Publisher()
	h := &hosts{t: t, store: "file=-", stdin: document(t, f)}
	h.run(differs, "status", dir)
	harness.Wants(t, h.run(changed, "adopt", dir, "--fingerprint", f.Local(source)), `"store":"file=-"`)
	h.run(unchanged, "status", dir)
	harness.Wants(t, h.run(failed, "publish", dir), "only adopt and status")
}

func TestStdin_TextAroundTheDocumentLeavesTheRowsIntactAndTheKeyRedacted(t *testing.T) {
	f := harness.NewFleet(t)
	dir, fingerprint := f.Publisher()
	whole := string(document(t, f))
	var indented bytes.Buffer
	must(t, json.Indent(&indented, []byte(whole), "", "    "))
	var fields struct{ Files map[string]string }
	must(t, json.Unmarshal([]byte(whole), &fields))
	const token = "Zk3vQ8mTx1Wp9rLc2yHd"
	for name, input := range map[string]string{
		"banner":            "Welcome to Ubuntu 24.04\n" + token + "\n" + whole,
		"banner in Latin-1": "Bienvenue \xe0 Paris\r\n" + token + "\r\n" + indented.String(),
		"byte order mark":   "\ufeff" + whole,
		"footer":            whole + "\nSee you soon.\n\n        " + token + "\n",
		"two documents":     whole + indented.String(),
		"lost beginning":    whole[5:],
		"lines of base64":   regexp.MustCompile(`.{76}`).ReplaceAllString(base64.StdEncoding.EncodeToString([]byte(whole)), "$0\n"),
	} {
		t.Run(name, func(t *testing.T) {
			h := &hosts{t: t, store: "file=-", stdin: []byte(input)}
			output := h.run(failed, "status", dir, "--fingerprint", fingerprint)
			harness.Wants(t, output, "Deployment:", "Directory:", "This host:", fingerprint)
			harness.WantsNot(t, output, redact.Placeholder)

			// No message quotes the input, so only the redactor shows that the secrets are still registered.
			redactor := redact.New()
			redactor.AddStoreValue(input)
			if !redactor.Holds(fields.Files["ca.key"][60:80]) || redactor.Holds(token) != strings.Contains(input, token) {
				t.Error("the key or the token is not redacted")
			}
		})
	}
}

func TestStdin_BadInputIsAnErrorAndIsNotQuoted(t *testing.T) {
	f, dir := harness.NewFleet(t), t.TempDir()
	source, _ := f.Publisher()
	whole, key := string(document(t, f)), string(harness.KeyOf(t, source)[1])
	h := &hosts{t: t, store: "file=-"}
	defer harness.Untouched(t, dir)()
	for _, input := range []string{"", " \r\n", whole[:len(whole)/2], whole + whole, key,
		`{"x":"y"}`, strings.Repeat("x", 2<<20)} {
		h.stdin = []byte(input)
		harness.Wants(t, h.run(failed, "status", dir), "the command before the pipe")
		harness.Wants(t, h.run(failed, "adopt", dir, "--wait"), "the command before the pipe")
	}
	h.stdin = []byte("age-encryption.org/v1\n\xff")
	harness.Wants(t, h.run(failed, "adopt", dir), "not decrypted")
	for _, path := range []string{"-", "file=/dev/stdin", "file=/dev/fd/63", "file=" + strings.Join(strings.Fields(whole), "")} {
		harness.Wants(t, h.run(failed, "adopt", dir, "--store", path), "--store file=-")
	}
	leaktest.WantNone(t, h.printed.String(), key)
	harness.WantsNot(t, h.printed.String(), whole[len(whole)/2:][:40])

	silent, writer, err := os.Pipe()
	must(t, err)
	defer silent.Close()
	defer writer.Close()
	cmd := h.command("adopt", dir, "--timeout=0.2")
	cmd.Stdin = silent
	harness.Wants(t, exitsWith(t, 1, cmd), "timed out", "did not finish")
}
