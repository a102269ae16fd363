package guides_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// packProvider returns a release's zip that holds the program.
func packProvider(t *testing.T, version string, program []byte) []byte {
	t.Helper()
	var packed bytes.Buffer
	archive, header := zip.NewWriter(&packed), &zip.FileHeader{Name: "terraform-provider-billet_v" + version}
	header.SetMode(0o755)
	entry, err := archive.CreateHeader(header)
	failOn(t, err)
	_, err = entry.Write(program)
	failOn(t, err)
	failOn(t, archive.Close())
	return packed.Bytes()
}

func TestAccInstallGuide_FirstReleaseReplacesACheckoutAndBack(t *testing.T) {
	t.Parallel()
	programs.Require(t, "make")
	guide, home, environment := manual.Guide(t, "install"), t.TempDir(), terraformOnPath(t)
	run := func(script string) string {
		t.Helper()
		if acctest.UnderOpenTofu() {
			script = strings.ReplaceAll(script, "registry.terraform.io", "registry.opentofu.org")
		}
		return runBash(t, home, 0, "set -e\n"+script, environment...)
	}
	// Each build is the real provider behind a script that records the build's name.
	build := func(name string) []byte {
		return fmt.Appendf(nil, "#!/bin/sh\necho %s >~/ran\nexec %s\n", name, paste.Quote(harness.Binary(t)))
	}
	wantRunning := func(name string) {
		t.Helper()
		if got := strings.TrimSpace(run("rm -f ran; terraform plan -detailed-exitcode >plan.txt; cat ran")); got != name {
			t.Fatalf("Terraform ran the build %q, want %q", got, name)
		}
	}
	installCheckout := func(name string) {
		t.Helper()
		built := filepath.Join(home, name)
		failOn(t, os.WriteFile(built, build(name), 0o755))
		failOn(t, programs.Command(t, "make", "-C", acctest.Root(), "--old-file=build", "install",
			"PROVIDER="+built, "PLUGINS="+filepath.Join(home, ".terraform.d", "plugins")).Run())
	}
	upgrade := guide.Section("Upgrade")
	recordChecksum := upgrade.Find("has changed, run `(.*?)` first") + "\n" + upgrade.CodeWith("providers lock")

	connecttest.WriteFile(t, home, "main.tf", acctest.ExampleText(t, "trial/main.tf"))
	installCheckout("checkout")
	run("terraform init; terraform apply")
	wantRunning("checkout")

	version := manual.Read(t, "RELEASING.md").Section("Each release").Find("`v([0-9.]+)`")
	download := fmt.Sprintf("terraform-provider-billet_%s_%s_%s.zip", version, runtime.GOOS, runtime.GOARCH)
	failOn(t, os.WriteFile(filepath.Join(home, download), packProvider(t, version, build("release")), 0o644))
	run(guide.Section("From a release").CodeWith("plugins=") + recordChecksum)
	wantRunning("release")

	run("rm -r {~/.terraform.d/plugins,.terraform/providers}/*/" + upgrade.Find("first delete each `(billetdev/.*?)`"))
	installCheckout("later-checkout")
	run(recordChecksum)
	wantRunning("later-checkout")
}
