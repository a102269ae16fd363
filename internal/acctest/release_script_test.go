//go:build unix

package acctest

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// GoReleaser runs syft, which inherits GoReleaser's environment.
func TestReleaseScript_DisablesSyftsUpdateCheck(t *testing.T) {
	script, err := os.ReadFile(filepath.Join(Root(), "tools/goreleaser/release.sh"))
	if err != nil {
		t.Fatal(err)
	}
	checkout := t.TempDir()
	// A real build takes 20 minutes, so the stand-in for GoReleaser reports the variable and ends the script.
	if err := os.CopyFS(checkout, fstest.MapFS{
		"tools/goreleaser/release.sh": {Data: script, Mode: 0o755},
		"bin/go":                      {Data: []byte("#!/bin/sh\necho bin/goreleaser\n"), Mode: 0o755},
		"bin/goreleaser": {Mode: 0o755,
			Data: []byte("#!/bin/sh\necho \"update check: $SYFT_CHECK_FOR_APP_UPDATE\"\nexit 1\n")},
	}); err != nil {
		t.Fatal(err)
	}
	release := programs.Command(t, "bash", filepath.Join(checkout, "tools/goreleaser/release.sh"), "--snapshot")
	release.Env = []string{"PATH=" + filepath.Join(checkout, "bin") + ":" + os.Getenv("PATH")}
	if output, err := release.CombinedOutput(); !strings.Contains(string(output), "update check: false") {
		t.Errorf("%v:\n%s", err, output)
	}
}
