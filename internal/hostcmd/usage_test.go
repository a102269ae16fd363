package hostcmd_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestHelp_IsTheSameInEachSpelling(t *testing.T) {
	h := &hosts{t: t}
	for _, command := range []string{"adopt", "publish", "restore", "status", "version"} {
		help := exitsWith(t, 0, h.bare("help", command))
		harness.Wants(t, help, "Usage: terraform-provider-billet "+command, "Exit status:", "Example")
		if lists2 := strings.Contains(help, "\n  2  "); lists2 != (command == "status") {
			t.Errorf("%s lists exit status 2: %v", command, lists2)
		}
		for _, flag := range []string{"--help", "-h"} {
			if got := exitsWith(t, 0, h.bare(command, flag)); got != help {
				t.Errorf("%s %s differs from help %s:\n%s", command, flag, command, got)
			}
		}
	}
	for _, arguments := range [][]string{{"--help"}, {"help"}, {"help", "mint"}} {
		harness.Wants(t, exitsWith(t, 0, h.bare(arguments...)), "terraform-provider-billet help COMMAND")
	}
}

func TestHelp_ListsExactlyTheAcceptedFlags(t *testing.T) {
	f := harness.NewFleet(t)
	dir, fingerprint := f.Publisher()
	h := &hosts{t: t, store: "file=" + f.Store}
	values := map[string]string{
		"--deployment": wirecerttest.Deployment, "--state-dir": dir, "--store": h.store,
		"--region": harness.TestRegion, "--fingerprint": fingerprint, "--timeout": "1m",
		"--allow-replacing-local": fingerprint, "--allow-replacing-published": fingerprint,
		"--kms-key-id": "alias/billet", "--wait": "true", "--json": "true", "--previous": "none", "--from": f.Store,
	}
	for _, command := range []string{"adopt", "publish", "status", "restore"} {
		if command == "restore" {
			h.flags = target(fingerprint, "none")
		}
		var accepted []string
		for flag, value := range values {
			if h.command(command, dir, flag+"="+value).Run() == nil {
				accepted = append(accepted, flag)
			}
		}
		listed := regexp.MustCompile(`--[a-z-]+`).FindAllString(exitsWith(t, 0, h.bare(command, "--help")), -1)
		slices.Sort(accepted)
		slices.Sort(listed)
		if listed = slices.Compact(listed); !slices.Equal(listed, accepted) {
			t.Errorf("%s lists %v, but accepts %v", command, listed, accepted)
		}
	}
}

func TestHelp_ExamplesRun(t *testing.T) {
	c, dir := harness.NewCloud(t), filepath.Join(t.TempDir(), "new host")
	origin, fingerprint := c.Publisher()
	c.PublishTo(c.Secret(), origin)
	h := awsHosts(t, c, harness.InSecretsManager)
	binary := h.bare()
	runExample := func(command string, status int) string {
		_, example, found := strings.Cut(exitsWith(t, 0, h.bare("help", command)), "\nExample")
		if !found {
			t.Fatalf("%s has no example", command)
		}
		_, example, _ = strings.Cut(example, "\n")
		cmd := exec.Command("sh", "-c", strings.NewReplacer(
			"terraform-provider-billet", paste.Quote(binary.Path),
			"/var/lib/billet/server", paste.Quote(dir), "billet/authority", c.Name, "FINGERPRINT", fingerprint,
			"-o billet -g billet", fmt.Sprintf("-o %d -g %d", os.Getuid(), os.Getgid())).Replace(example))
		cmd.Env = append(slices.Clone(binary.Env), "PATH="+os.Getenv("PATH"))
		return exitsWith(t, status, cmd)
	}
	harness.Wants(t, runExample("adopt", 0), "Outcome:   adopted", fingerprint)
	harness.Wants(t, runExample("status", 0), "Outcome:   agree", "steady (one authority, not rotating)")
	harness.Wants(t, runExample("restore", 0), "Outcome:   already_held", fingerprint)
	c.Rotate(dir)
	runExample("status", 2)
	published := runExample("publish", 0)
	harness.Wants(t, published, "Outcome:   published", "rotating from "+fingerprint)
	harness.WantsNot(t, published, "not rotating")
	harness.Wants(t, runExample("version", 0), "terraform-provider-billet ")
}

func TestFlags_NameOnlyTheMissingFlags(t *testing.T) {
	h, deployment := &hosts{t: t}, "--deployment="+wirecerttest.Deployment
	dir, store := "--state-dir="+t.TempDir(), "--store=file="+filepath.Join(t.TempDir(), "store")
	for _, test := range []struct {
		arguments []string
		says      string
	}{
		{[]string{"adopt", dir, store}, "--deployment is required"},
		{[]string{"adopt", deployment, store}, "--state-dir is required"},
		{[]string{"adopt", dir}, "--deployment and --store are required"},
		{[]string{"adopt"}, "--deployment, --state-dir and --store are required"},
		{[]string{"publish", dir}, "--store is required"},
		{[]string{"restore", dir, store}, "--deployment, --fingerprint and --previous are required"},
		{[]string{"status", store}, "--state-dir is required"},
		{[]string{"status"}, "--state-dir and --store are required"},
	} {
		harness.Wants(t, exitsWith(t, 1, h.bare(test.arguments...)),
			"Error: "+test.says+"\nSee terraform-provider-billet "+test.arguments[0]+" --help")
	}
}
