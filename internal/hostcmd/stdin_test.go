package hostcmd_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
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
	harness.WantsNot(t, h.printed.String(), key)
	harness.WantsNot(t, h.printed.String(), whole[len(whole)/2:][:40])

	silent, writer, err := os.Pipe()
	must(t, err)
	defer silent.Close()
	defer writer.Close()
	cmd := h.command("adopt", dir, "--timeout=0.2")
	cmd.Stdin = silent
	harness.Wants(t, exitsWith(t, 1, cmd), "timed out", "did not finish")
}

func TestGuide_RestoresABackupOnlyIfItDecryptsToTheAcceptedAuthority(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(acctest.Root(), "templates", "guides", "ca-rotation.md.tmpl"))
	must(t, err)
	_, section, _ := strings.Cut(string(page), "## Back up and restore\n")
	_, block, _ := strings.Cut(section, "```shell\n")
	recipe, _, _ := strings.Cut(block, "```")
	f, dir := harness.NewFleet(t), t.TempDir()
	source, _ := f.Publisher()
	h := &hosts{t: t}
	recipe = strings.NewReplacer("terraform-provider-billet", paste.Quote(h.command("", dir).Path),
		" ID ", " "+wirecerttest.Deployment+" ", "/var/lib/billet/server", paste.Quote(dir)).Replace(recipe)
	restore := func(accepted string, gpgStatus, status int) {
		// gpg prints the content before it finds that a file was tampered with.
		cmd := exec.Command("bash", "-o", "pipefail", "-c",
			fmt.Sprintf("gpg() { cat %s; return %d; }\n%s", paste.Quote(f.Store), gpgStatus,
				strings.Replace(recipe, "FINGERPRINT", accepted, 1)))
		cmd.Env = append(h.command("", dir).Env, "PATH="+os.Getenv("PATH"))
		exitsWith(t, status, cmd)
	}
	untouched := harness.Untouched(t, dir)
	restore(f.Local(source), 2, 2)
	restore(f.Mint(f.Host(), wirecerttest.Options{}), 0, 1)
	untouched()
	restore(f.Local(source), 0, 0)
	if f.Local(dir) != f.Local(source) {
		t.Error("the restored authority differs from the backup")
	}
}
