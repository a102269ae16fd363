package hostcmd_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func writeDeploymentID(t *testing.T, dir, content string) {
	t.Helper()
	must(t, os.WriteFile(filepath.Join(dir, "deployment-id"), []byte(content), 0o600))
}

func TestDeployment_DefaultsToTheFileExceptForAdopt(t *testing.T) {
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	writeDeploymentID(t, dir, " "+wirecerttest.Deployment+"\r\n")
	h := &hosts{t: t, store: "file=" + f.Store, omitDeployment: true}
	harness.Wants(t, h.run(unchanged, "status", dir), `"stage":"steady"`)
	harness.Wants(t, h.run(failed, "adopt", dir), "--deployment is required")
	f.Rotate(dir)
	h.run(differs, "status", dir)
	h.run(changed, "publish", dir)
	h.stdin = document(t, f)
	h.run(unchanged, "status", dir, "--store=file=-")
}

func TestDeployment_EmptyValueIsNotTheDefault(t *testing.T) {
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	writeDeploymentID(t, dir, wirecerttest.Deployment)
	h := &hosts{t: t, store: "file=" + f.Store, omitDeployment: true}
	for _, command := range []string{"status", "publish"} {
		h.run(unchanged, command, dir)
		for _, value := range []string{"", " \n", `""`} {
			harness.Wants(t, h.run(failed, command, dir, "--deployment", value), "--deployment: ", "empty shell variable")
		}
		harness.Wants(t, h.run(failed, command, dir, "--deployment", "--timeout=1m"), "the value is missing")
	}
}

func TestDeployment_ExplainsAnUnusableFile(t *testing.T) {
	f := harness.NewFleet(t)
	dir, _ := f.Publisher()
	path := filepath.Join(dir, "deployment-id")
	h := &hosts{t: t, store: "file=" + f.Store, omitDeployment: true}
	refuses := func(says string) {
		t.Helper()
		untouched := harness.Untouched(t, dir, f.Store)
		for _, command := range []string{"status", "publish"} {
			output := h.run(failed, command, dir)
			harness.Wants(t, output, "--deployment was not given", says)
			harness.Wants(t, output, path)
		}
		untouched()
		must(t, os.RemoveAll(path))
	}
	must(t, os.RemoveAll(path))
	refuses("does not exist")
	must(t, os.Mkdir(path, 0o700))
	refuses("cannot be read")
	must(t, os.Symlink("unmounted", path))
	refuses("cannot be read")
	for _, content := range []string{"", "canary", "\ufeff" + wirecerttest.Deployment, `"` + wirecerttest.Deployment + `"`} {
		writeDeploymentID(t, dir, content)
		refuses("is malformed")
	}
	harness.WantsNot(t, h.printed.String(), "canary")
}

func TestPublish_RefusesAHostOnWhichBilletStartedEarly(t *testing.T) {
	harness.InBoth(t, func(t *testing.T, c *harness.Cloud, p harness.Place) {
		early, generated := t.TempDir(), strings.Repeat("ab", 16)
		own := c.Mint(early, wirecerttest.Options{Deployment: generated})
		writeDeploymentID(t, early, generated+"\n")
		h := awsHosts(t, c, p.Kind)
		h.omitDeployment = true
		defer harness.Untouched(t, early)()

		harness.Wants(t, h.run(failed, "publish", early), "fills an empty store only with --deployment")
		harness.Wants(t, h.run(failed, "publish", early, "--fingerprint", own), "only with --deployment")
		harness.Wants(t, h.run(failed, "publish", early, "--deployment", wirecerttest.Deployment), "#if-the-deployment-ids-differ")
		h.run(differs, "status", early)
		c.WroteNothing(p)

		controller := t.TempDir()
		published := c.Mint(controller, wirecerttest.Options{})
		h.run(changed, "publish", controller, "--deployment", wirecerttest.Deployment)
		c.Proxy.Forget()
		for _, output := range []string{h.run(failed, "status", early), h.run(failed, "publish", early),
			h.run(failed, "publish", early, "--allow-replacing-published", published)} {
			harness.Wants(t, output, generated, wirecerttest.Deployment, "#if-the-deployment-ids-differ")
		}
		c.WroteNothing(p)
	})
}
