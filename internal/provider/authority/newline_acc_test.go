package authority_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

const certificatesDoNotJoin = "billet cannot load both certificates"

func editCertificate(t *testing.T, dir string, edit func([]byte) []byte) {
	path := wirecert.Path(dir, wirecert.CertificateName)
	content, err := os.ReadFile(path)
	prepare(t, err)
	prepare(t, os.WriteFile(path, edit(content), 0o644))
}

func TestAccWireAuthority_MissingNewlineWarnsAndIsNoDrift(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "publish_rotations = true")
	f.Rotate(dir)
	s.Apply(0)
	editCertificate(t, dir, bytes.TrimSpace)
	untouched := harness.Untouched(t, filepath.Join(dir, "ca"), f.Store)
	harness.Wants(t, s.Plan(harness.Empty, "-refresh-only"), certificatesDoNotJoin)
	plan := s.Plan(harness.Empty)
	harness.WantsNot(t, plan, "more similar warning")

	created := harness.NewSession(t, f.Config(dir, ""))
	harness.Wants(t, created.Plan(harness.Changes), certificatesDoNotJoin)
	created.ApplySaved(0)
	untouched()

	prepare(t, programs.Command(t, "sh", "-ec", harness.Pasted(t, plan, "echo >>")).Run())
	harness.WantsNot(t, created.Plan(harness.Empty, "-refresh-only"), "Warning")
}

func TestAccWireAuthority_DocumentThatWasMeasuredWithoutTheNewlineIsNoDrift(t *testing.T) {
	t.Parallel()
	s, f, dir := harness.Published(t, "publish_rotations = true")
	f.Rotate(dir)
	editCertificate(t, dir, func(content []byte) []byte {
		content = bytes.TrimSpace(content)
		return append(content, "   "[len(content)%3:]...) // The newline then begins a group of base64.
	})
	s.Apply(0)

	// Store the size that an earlier release has measured, in a spelling that this release does not write.
	state, size := s.State(), len(f.DocumentOf(dir))
	stored := regexp.MustCompile(`"private": ?("[^"]+")`).FindStringSubmatch(state)[1]
	var decoded []byte
	var private map[string][]byte
	prepare(t, json.Unmarshal([]byte(stored), &decoded))
	prepare(t, json.Unmarshal(decoded, &private))
	before, after, found := strings.Cut(string(private["observation"]), fmt.Sprint(`"document_size":`, size))
	if !found {
		t.Fatal("the private state lacks the document's size")
	}
	private["observation"] = fmt.Appendf(nil, `%s"document_size": %d%s`, before, size-4, after)
	encoded, err := json.Marshal(private)
	prepare(t, err)
	s.Write("terraform.tfstate", strings.Replace(state, stored, `"`+base64.StdEncoding.EncodeToString(encoded)+`"`, 1))

	harness.Wants(t, s.Plan(harness.Empty, "-refresh-only"), certificatesDoNotJoin)
}
