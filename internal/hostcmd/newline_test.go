package hostcmd_test

import (
	"crypto/x509"
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

const stripNewline = `text=$(cat ca/ca.crt); printf %s "$text" >ca/ca.crt`

// rotatingHost returns a host that has published an overlap, and whose path needs quotes.
func rotatingHost(t *testing.T) (h *hosts, f *harness.Fleet, dir string) {
	t.Parallel()
	f = harness.NewFleet(t)
	source, _ := f.Publisher()
	f.Rotate(source)
	f.Publish(source)
	h, dir = &hosts{t: t, store: "file=" + f.Store}, filepath.Join(t.TempDir(), "it's $HOME")
	must(t, os.Mkdir(dir, 0o700))
	h.run(changed, "adopt", dir)
	return h, f, dir
}

// billetLoadsBoth builds the trust bundle as billet does.
func billetLoadsBoth(t *testing.T, dir string) bool {
	files, err := wirecert.ReadKeyDirectory(filepath.Join(dir, "ca"))
	must(t, err)
	current, previous := files[wirecert.CertificateName], files[wirecert.PreviousCertificateName]
	joined, apart := x509.NewCertPool(), x509.NewCertPool()
	joined.AppendCertsFromPEM(slices.Concat(current, previous))
	return apart.AppendCertsFromPEM(current) && apart.AppendCertsFromPEM(previous) && joined.Equal(apart)
}

func TestCertificatesThatDoNotJoin_AreReportedAndNotRewritten(t *testing.T) {
	for name, damage := range map[string]string{
		"no newline":              stripNewline,
		"a space for the newline": stripNewline + `; printf ' ' >>ca/ca.crt`,
		"a tab after the newline": `printf '\t' >>ca/ca.crt`,
	} {
		t.Run(name, func(t *testing.T) {
			h, f, dir := rotatingHost(t)
			shellIn(t, dir, damage)
			defer harness.Untouched(t, f.Store)()
			untouched := harness.Untouched(t, filepath.Join(dir, "ca"))
			field := `"inaccessible":{"paths":["` + wirecert.Path(dir, wirecert.CertificateName) + `"],"remedy":"ca.crt lacks`
			harness.Wants(t, h.run(differs, "status", dir), field)
			for _, command := range []string{"adopt", "publish"} {
				harness.Wants(t, h.run(unchanged, command, dir), `"warnings":["ca.crt lacks`, field)
			}
			untouched()

			loadedBefore := billetLoadsBoth(t, dir)
			shellIn(t, t.TempDir(), harness.Pasted(t, exitsWith(t, 2, h.command("status", dir)), "echo >>"))
			if loadedBefore || !billetLoadsBoth(t, dir) {
				t.Error("billet must load both certificates after the printed command, and not before")
			}
			h.run(unchanged, "status", dir)
		})
	}
}

func TestCertificatesThatJoin_AreNotReported(t *testing.T) {
	const prependToPrevious = ` | cat - ca/ca-previous.crt >t; mv t ca/ca-previous.crt`
	for name, edit := range map[string]string{
		"a blank first line":            stripNewline + "; echo" + prependToPrevious,
		"a first line of white space":   stripNewline + `; printf ' \r\n'` + prependToPrevious,
		"no newline in ca-previous.crt": strings.ReplaceAll(stripNewline, "ca.crt", "ca-previous.crt"),
		"no overlap":                    stripNewline + "; rm ca/ca-previous.*",
	} {
		t.Run(name, func(t *testing.T) {
			h, f, dir := rotatingHost(t)
			shellIn(t, dir, edit)
			f.Publish(dir)
			harness.WantsNot(t, h.run(unchanged, "status", dir), "newline,")
		})
	}
}

func TestMissingNewline_ReachesNeitherTheStoreNorASecondHost(t *testing.T) {
	h, f, dir := rotatingHost(t)
	whole, err := os.ReadFile(wirecert.Path(dir, wirecert.CertificateName))
	must(t, err)
	shellIn(t, dir, stripNewline)
	must(t, os.Remove(f.Store))
	h.run(changed, "publish", dir)
	encode := base64.StdEncoding.EncodeToString
	before, after, found := strings.Cut(string(document(t, f)), encode(whole))
	if !found {
		t.Fatal("the published ca.crt lacks its newline")
	}

	// An earlier release has published the file as it was.
	must(t, os.WriteFile(f.Store, []byte(before+encode(whole[:len(whole)-1])+after), 0o600))
	defer harness.Untouched(t, f.Store)()
	second := t.TempDir()
	h.run(changed, "adopt", second)
	if !billetLoadsBoth(t, second) {
		t.Error("billet cannot load the adopted certificates")
	}
	h.run(unchanged, "status", second)
	h.run(unchanged, "publish", second)
}
