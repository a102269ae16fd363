package redact_test

import (
	"encoding/base64"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

func TestAddStoreValue_DamagedDocumentLosesItsKeyButNotTheRowsOfAMessage(t *testing.T) {
	const id, fingerprint = "0123456789abcdef0123456789abcdef", "SHA256:8856QQAh+0OIk1C0/oMnEbDxHqkWmDnrWO3yqSfWi2o"
	encode := base64.StdEncoding.EncodeToString
	file := encode(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: key}))
	whole := `{"deployment":"` + id + `","fingerprint":"` + fingerprint + `","published_at":"2026-01-01T00:00:00Z",` +
		`"files":{"authority-created":"` + encode([]byte(id+"\n")) + `","ca.key":"` + file + `"}}`
	const rows = "    Deployment:  " + id + "\n    This host:   " + fingerprint + "\n\nCheck ca.key."
	for name, damage := range map[string]*strings.Replacer{
		"no quotes":            strings.NewReplacer(`"`, ""),
		"single quotes":        strings.NewReplacer(`"`, "'"),
		"escaped quotes":       strings.NewReplacer(`"`, `\"`),
		"typographic quotes":   strings.NewReplacer(`"`, "”"),
		"indented, no quotes":  strings.NewReplacer(`":`, ": ", `,"`, ",\n    ", `"`, ""),
		"PowerShell's objects": strings.NewReplacer(`":`, "=", `,"`, "; ", `"`, ""),
		"only cut off":         strings.NewReplacer(),
	} {
		damaged := damage.Replace(whole)
		for _, end := range []int{
			strings.Index(damaged, id) + 20, strings.Index(damaged, fingerprint) + 30, strings.Index(damaged, file) - 30,
			strings.Index(damaged, file) + 80, len(damaged) - 1, len(damaged),
		} {
			r := redact.New()
			r.AddStoreValue(damaged[:end])
			if clean := r.CleanMessage(rows); clean != rows {
				t.Errorf("%s, cut after %d bytes:\n%s", name, end, clean)
			}
			if strings.Contains(damaged[:end], file) && (!r.Holds(file[50:70]) || !r.Holds(string(key))) {
				t.Errorf("%s, cut after %d bytes: the key is not registered", name, end)
			}
		}
	}
}
