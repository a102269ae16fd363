//go:build unix

package acctest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
)

func TestDocsSync_ChecksReferencePagesAndLeavesGuidesAlone(t *testing.T) {
	page := &fstest.MapFile{Data: []byte("---\npage_title: x\n---\n\n# Title\n")}
	for name, c := range map[string]struct {
		// The case writes the text of the page from, and one more line, to the page to.
		from, to string
		// checkSays is a part of the error, or "" for a success.
		checkSays string
		editStays bool
	}{
		"edited guide":            {from: "guides/own.md", to: "guides/own.md", editStays: true},
		"template over a guide":   {from: "guides/own.md", to: "guides/made.md", editStays: true},
		"edited reference page":   {from: "resources/a.md", to: "resources/a.md", checkSays: "make docs"},
		"orphaned reference page": {from: "resources/a.md", to: "resources/b.md", checkSays: "b.md"},
	} {
		t.Run(name, func(t *testing.T) {
			directory := func(files fstest.MapFS) string {
				dir := filepath.Join(t.TempDir(), "my docs")
				if err := os.CopyFS(dir, files); err != nil {
					t.Fatal(err)
				}
				return dir
			}
			docs := directory(fstest.MapFS{"guides/own.md": page})
			sync := func(says string, flags ...string) {
				t.Helper()
				generated := directory(fstest.MapFS{"guides/made.md": page, "resources/a.md": page})
				output, err := programs.Command(t, filepath.Join(Root(), "tools/docs/sync.sh"),
					append(flags, generated, docs)...).CombinedOutput()
				if (err != nil) != (says != "") || !strings.Contains(string(output), says) {
					t.Fatalf("sync.sh %v: got %v, want %q:\n%s", flags, err, says, output)
				}
			}
			sync("")
			text, err := os.ReadFile(filepath.Join(docs, c.from))
			if err != nil {
				t.Fatal(err)
			}
			edited := connecttest.WriteFile(t, docs, c.to, string(text)+"An edit.\n")
			sync(c.checkSays, "--check")
			sync("")
			sync("", "--check")
			if after, _ := os.ReadFile(edited); strings.Contains(string(after), "An edit.") != c.editStays {
				t.Errorf("%s holds %q", c.to, after)
			}
		})
	}
}
