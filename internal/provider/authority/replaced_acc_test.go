//go:build linux

package authority_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// conflict is a host and a store that each hold the only copy of a different authority.
type conflict struct {
	*harness.Cloud
	t                     *testing.T
	dir, local, published string
	// store is the value of --store, and name is the store's name in AWS.
	store, name string
	config      func(arguments string) string
}

func newConflict(t *testing.T, kind string) conflict {
	t.Helper()
	c := conflict{Cloud: harness.NewCloud(t), t: t}
	c.dir = c.Host()
	var place harness.Place
	c.config = func(arguments string) string { return c.In(place, c.dir, arguments) }
	switch kind {
	case harness.InSecretsManager:
		place, c.store, c.name = c.Secret(), kind+"="+c.Name, c.Name
	case harness.InParameterStore:
		place, c.store, c.name = c.Parameter(), kind+"="+c.Prefix, c.Prefix+"/node-wire-authority"
	default:
		c.store = kind + "=" + c.Store
		c.config = func(arguments string) string { return c.Config(c.dir, arguments) }
	}
	c.published = c.Mint(c.dir, wirecerttest.Options{})
	c.run("authority publish")
	c.local = c.Mint(c.dir, wirecerttest.Options{})
	return c
}

// run requires the script to succeed in a shell whose default region is not the store's region.
func (c conflict) run(script string) string {
	c.t.Helper()
	flags := paste.Command("--deployment", wirecerttest.Deployment, "--state-dir", c.dir, "--store", c.store,
		"--region", harness.TestRegion)
	output, succeeded := strings.CutSuffix(runPasted(c.t, c.Proxy.URL,
		"set -e\n"+inOtherRegion+`authority() { terraform-provider-billet "$@" `+flags+"; }\n"+script+"\necho done"), "done\n")
	if !succeeded {
		c.t.Fatalf("%s\n%s", script, output)
	}
	return output
}

// read returns the command that prints a kept document.
func (c conflict) read(kept string) string {
	switch kind, _, _ := strings.Cut(c.store, "="); kind {
	case harness.InSecretsManager:
		return paste.Command("aws", "secretsmanager", "get-secret-value", "--secret-id", c.name,
			"--version-id", kept, "--region", harness.TestRegion, "--query", "SecretString", "--output", "text")
	case harness.InParameterStore:
		return paste.Command("aws", "ssm", "get-parameter", "--name", c.name+":"+kept, "--with-decryption",
			"--region", harness.TestRegion, "--query", "Parameter.Value", "--output", "text")
	default:
		return paste.Command("cat", kept)
	}
}

// restoreCommand puts the authority wanted in the place of the authority that both sides hold.
func restoreCommand(wanted, held string) string {
	return paste.Command("authority", "restore", "--fingerprint", wanted, "--previous", "none",
		"--allow-replacing-local", held, "--allow-replacing-published", held)
}

// getVersionBack recovers an authority that no controller holds.
func (c conflict) getVersionBack(kept, wanted string) {
	c.t.Helper()
	c.run(c.read(kept) + " | " + restoreCommand(wanted, c.local) + " --from -")
}

func (c conflict) getDirectoryBack(saved string) {
	c.t.Helper()
	harness.Wants(c.t, c.run(restoreCommand(c.local, c.published)), c.local+" from "+saved)
}

func (c conflict) find(pattern, output string) string {
	c.t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if match == nil {
		c.t.Fatalf("no match for %s:\n%s", pattern, output)
	}
	return match[1]
}

// keptAs returns the place that the output names for the published authority.
func (c conflict) keptAs(output string) string {
	c.t.Helper()
	return c.find(`Replaced: +`+regexp.QuoteMeta(c.published)+`\n *Kept as: +(?:version )?(.+)`, output)
}

func (c conflict) apply(consent, fingerprint string) string {
	c.t.Helper()
	return harness.NewSession(c.t, c.config(fmt.Sprintf("%s = %q", consent, fingerprint))).Apply(0)
}

func TestAccMistakenConsent_OldKeyComesBackFromThePlaceInTheOutput(t *testing.T) {
	t.Parallel()
	programs.SkipUnlessAcceptance(t)
	const movedAside = `(/.*/ca\.superseded-\d.*)`
	inStore := map[string]func(conflict){
		"allow_replacing_published": func(c conflict) {
			c.getVersionBack(c.keptAs(c.apply("allow_replacing_published", c.published)), c.published)
		},
		"publish": func(c conflict) {
			c.getVersionBack(c.keptAs(c.run("authority publish --allow-replacing-published "+c.published)), c.published)
		},
		"publish with JSON": func(c conflict) {
			var report struct{ Replaced map[string]string }
			prepare(c.t, json.Unmarshal([]byte(c.run("authority publish --json --allow-replacing-published "+c.published)), &report))
			field := "version"
			if c.name == "" {
				field = "copy"
			}
			c.getVersionBack(report.Replaced[field], report.Replaced["fingerprint"])
			if c.Local(c.dir) != c.published {
				c.t.Error("the JSON names a different authority than the replaced authority")
			}
		},
	}
	onHost := map[string]func(conflict){
		"allow_replacing_local": func(c conflict) {
			c.getDirectoryBack(c.find(movedAside, c.apply("allow_replacing_local", c.local)))
		},
		"adopt": func(c conflict) {
			c.getDirectoryBack(c.find(movedAside, c.run("authority adopt --allow-replacing-local "+c.local)))
		},
	}
	for _, kind := range []string{"file", harness.InSecretsManager, harness.InParameterStore} {
		for name, mistake := range inStore {
			t.Run(kind+"/"+name, func(t *testing.T) { mistake(newConflict(t, kind)) })
		}
	}
	for name, mistake := range onHost {
		t.Run(name, func(t *testing.T) { mistake(newConflict(t, "file")) })
	}
}

func TestAccDeletePublished_LeavesAndNamesTheCopies(t *testing.T) {
	t.Parallel()
	c := newConflict(t, "file")
	s := harness.NewSession(t, c.config(fmt.Sprintf("deletion_policy = \"delete_published\"\nallow_replacing_published = %q", c.published)))
	kept := c.keptAs(s.Apply(0))
	untouched := harness.Untouched(t, kept)
	harness.Wants(t, s.Apply(0, "-destroy"), "Copies of replaced authorities are not deleted", kept)
	untouched()
	if _, err := os.Stat(c.Store); !os.IsNotExist(err) {
		t.Errorf("the store was not deleted: %v", err)
	}

	teardown := strings.ReplaceAll(manual.Guide(t, "teardown").CodeWith("STORE_FILE"), "STORE_FILE", paste.Quote(c.Store))
	harness.Wants(t, c.run("! "+teardown), "No such file")
	if left, err := filepath.Glob(c.Store + "*"); err != nil || len(left) > 0 {
		t.Errorf("the teardown leaves %v: %v", left, err)
	}
}

func TestAccFixedModes_ExistingStoreGetsItsCopy(t *testing.T) {
	t.Parallel()
	for _, options := range [][]string{{"0700"}, {"0755"}, {"0700", "--delete-deny"}} {
		c, share := newConflict(t, "file"), newShare(t, options[0], options[1:]...)
		prepare(t, os.Rename(c.Store, filepath.Join(share.backing, "authority.json")))
		c.store = "file=" + filepath.Join(share.path, "authority.json")
		c.store = "file=" + c.keptAs(c.run("authority publish --allow-replacing-published "+c.published))
		c.run("authority adopt --fingerprint " + c.published + " --allow-replacing-local " + c.local)
	}
}
