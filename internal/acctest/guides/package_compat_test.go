package guides_test

import (
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// copyForRelease copies the source, and makes GoReleaser pack the tests' own build for Linux, because
// compiling for every platform takes too long. The rest of the release runs unchanged.
const copyForRelease = `
unset "${!GIT_@}"; export GIT_CONFIG_GLOBAL=/dev/null
cp -R "$SOURCE"/{GNUmakefile,go.mod,go.sum,main.go,internal,tools,ansible,LICENSE,*.md,*.json} .
printf '%s\n' '#!/bin/sh' 'while [ "$1" != -o ]; do shift; done' 'cp "$BINARY" "$2"' >compiler; chmod +x compiler
sed "s|goos: .*|goos: [linux]\n    tool: $PWD/compiler|" "$SOURCE/.goreleaser.yml" >.goreleaser.yml
git init -q; git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m source
mkdir -p .cache "$SOURCE/.cache/programs"; ln -s "$SOURCE/.cache/programs" .cache/programs
`

func TestAccCompatInstall_PackageWorksWithReadmeAndModules(t *testing.T) {
	if os.Getenv("BILLET_TEST_COMPAT") == "" || runtime.GOOS != "linux" {
		t.Skip("installs GoReleaser and syft: run make test-compat on Linux")
	}
	programs.Require(t, "git", "make", "shasum")
	guide, checkout, binary := manual.Guide(t, "install"), t.TempDir(), harness.Binary(t)
	build := func(script string) string {
		t.Helper()
		return runBash(t, checkout, 0, "set -e\n"+script, append(os.Environ(), "SOURCE="+acctest.Root(), "BINARY="+binary)...)
	}
	build(copyForRelease + guide.Section("Build a package").CodeWith("make "))

	home := t.TempDir()
	run := func(dir, script string) string {
		t.Helper()
		return runBash(t, dir, 0, "set -e\n"+script,
			slices.Concat(terraformOnPath(t), motoEnvironment(harness.NewCloud(t)), []string{"HOME=" + home})...)
	}
	run(filepath.Join(checkout, "dist"), guide.Find(`shasum -a 256 --check.*\n`)+guide.CodeWith("plugins="))
	trial := manual.Read(t, "README.md").Section("Try it").Code("shell")
	harness.Wants(t, run(acctest.Root(), trial[0]+trial[len(trial)-1]), "Installed billetdev/billet", "Apply complete", "Apply complete")
	connecttest.WriteFile(t, home, "main.tf",
		fillIn(printedBlock(t, "controllers", createHeading, "required_providers"), wirecerttest.Deployment))
	run(home, "terraform init; terraform validate")

	if files := build("make release-snapshot >/dev/null 2>&1; ls dist"); !strings.Contains(files, "_0.0.0-snapshot_linux_amd64.zip") {
		t.Errorf("the default version has changed:\n%s", files)
	}
}
