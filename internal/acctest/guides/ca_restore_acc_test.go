package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/parameterstore"
)

// scriptRunner runs a script, checks its exit status, and returns its output.
type scriptRunner func(status int, script string) string

// fileController runs the guides' blocks on a controller with a file store, where the repair guide's
// function authority is defined.
func fileController(t *testing.T, stateDir, store string) scriptRunner {
	t.Helper()
	authority := strings.NewReplacer("DEPLOYMENT_ID", wirecerttest.Deployment, "/usr/local/bin/", "").
		Replace(manual.Guide(t, "ca-repair").Section("Before you start").CodeWith("authority()"))
	return func(status int, block string) string {
		t.Helper()
		return onController(t, stateDir, status, regexp.MustCompile(`--store \S*secrets_manager.*`).
			ReplaceAllLiteralString(authority+block, "--store "+paste.Quote("file="+store)))
	}
}

// restoreCommand returns the repair's command for a target. Further flags can be appended.
func restoreCommand(repair manual.Page, current, previous string) string {
	return strings.NewReplacer("CURRENT", current, "PREVIOUS", previous).Replace(strings.TrimSpace(repair.CodeWith("authority restore")))
}

// withConsent runs a restore that must be refused, and repeats it with the flags that the refusal prints.
func withConsent(t *testing.T, run scriptRunner, command string) string {
	t.Helper()
	output := run(0, command+" "+printed.Parse(run(1, command)).Line(t, "--allow-replacing"))
	harness.Wants(t, output, "restored")
	return output
}

// keySearch holds the values of the placeholders in "Find a missing key". store is written as in
// --store, and name as in the AWS CLI.
type keySearch struct{ store, name, id, current, previous string }

func (k keySearch) storeFlags() string {
	if strings.HasPrefix(k.store, "file=") {
		return "--store " + k.store
	}
	return "--store " + k.store + " --region " + harness.TestRegion
}

// block returns the block that contains text.
func (k keySearch) block(t *testing.T, text, version string) string {
	t.Helper()
	return k.fill(manual.Guide(t, "ca-repair").Section("Find a missing key").CodeWith(text), version)
}

func (k keySearch) fill(block, version string) string {
	return strings.NewReplacer("--store secrets_manager=NAME --region REGION", k.storeFlags(), "NAME", k.name,
		"REGION", harness.TestRegion, "VERSION", version, "DEPLOYMENT_ID", k.id, "CURRENT", k.current, "PREVIOUS", k.previous,
	).Replace(block)
}

// pipeline returns the function restore_from and a command that ends with that function. Further flags
// can be appended.
func (k keySearch) pipeline(t *testing.T, command string) string {
	t.Helper()
	return k.block(t, "restore_from()", "") + strings.TrimSpace(command)
}

// fromVersion returns the pipeline for a version, without the command that lists the versions.
func (k keySearch) fromVersion(t *testing.T, service, version string) string {
	t.Helper()
	_, command, _ := strings.Cut(k.block(t, service, version), "\n")
	return k.pipeline(t, command)
}

// retiredEarly installs the provider on HOST, rotates there, and retires the previous authority. It calls
// publish during the overlap, and after the retirement. The result has the overlap as its target.
func (m *backupMachine) retiredEarly(publish func(stateDir string)) keySearch {
	m.t.Helper()
	m.paste(0, restoreStep(m.t, "install_on()")+"make -C CHECKOUT host-binaries && install_on HOST")
	dir := m.stateDir("HOST")
	m.cloud.Mint(dir, wirecerttest.Options{})
	old, rotated := m.cloud.Rotate(dir)
	publish(dir)
	m.cloud.Retire(dir)
	publish(dir)
	return keySearch{id: m.id, current: rotated, previous: old}
}

// wantOverlap checks that HOST and the store hold the target.
func (m *backupMachine) wantOverlap(target keySearch) {
	m.t.Helper()
	harness.Wants(m.t, m.paste(0, "ssh HOST /usr/local/bin/terraform-provider-billet status --state-dir /var/lib/billet/server "+
		target.storeFlags()), "This host: "+target.current, "rotating from "+target.previous)
}

// The pipelines run on the operator's own machine, whose shell may not be Bash.
func TestAccRepairGuide_FindsAMissingKey(t *testing.T) {
	t.Parallel()
	key := newRecipient(t)
	t.Run("backup", func(t *testing.T) {
		c := harness.NewCloud(t)
		m := newBackupMachine(t, c, key, t.TempDir())
		m.shell = "sh"
		script := backUpScript(t, inFile) // may skip the test, which OnceFunc would turn into a panic
		backUp := sync.OnceFunc(func() { m.paste(0, script) })
		search := m.retiredEarly(func(dir string) { c.Publish(dir); backUp() })
		search.store = "file=" + c.Store
		harness.Wants(t, withConsent(t, m.paste, search.pipeline(t, search.block(t, "gpg", ""))), search.previous+" from the backup")
		m.wantOverlap(search)
	})
	for kind, test := range map[string]struct{ shell, service string }{
		harness.InSecretsManager: {"sh", "aws secretsmanager"}, harness.InParameterStore: {"bash", "aws ssm"},
	} {
		t.Run(kind, func(t *testing.T) {
			programs.Require(t, "aws")
			c := harness.NewCloud(t)
			c.Proxy.Inject(controllerRole(t))
			m := newBackupMachine(t, c, key, t.TempDir())
			m.shell = test.shell
			var versions []string
			search := m.retiredEarly(func(dir string) {
				if kind == harness.InSecretsManager {
					c.PublishTo(c.Secret(), dir)
					versions = append(versions, c.At("AWSCURRENT"))
				} else {
					c.PublishTo(c.Parameter(), dir)
					versions = append(versions, strconv.Itoa(len(versions)+1))
				}
			})
			search.store, search.name = kind+"="+c.Name, c.Name
			if kind == harness.InParameterStore {
				search.store, search.name = kind+"="+c.Prefix, c.Prefix+parameterstore.Leaf
			}

			// The whole block lists the versions, and tries the newest version, which lacks the key.
			listed := m.paste(1, search.pipeline(t, search.block(t, test.service, versions[1])))
			harness.Wants(t, listed, " "+versions[0]+" ", "Nothing was written", "#find-a-missing-key")
			restored := withConsent(t, m.paste, search.fromVersion(t, test.service, versions[0]))
			harness.WantsNot(t, listed+restored, "LS0tLS1") // a PEM block in a document
			m.wantOverlap(search)
		})
	}
}

func TestAccRepairGuide_RestoresAStoreWithoutAController(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	for kind, test := range map[string]struct{ shell, service string }{
		harness.InSecretsManager: {"sh", "aws secretsmanager"}, harness.InParameterStore: {"bash", "aws ssm"},
	} {
		t.Run(kind, func(t *testing.T) {
			c, temporary, stranger := harness.NewCloud(t), t.TempDir(), t.TempDir()
			place, search := c.Secret(), keySearch{store: kind + "=" + c.Name, name: c.Name, id: wirecerttest.Deployment, previous: "none"}
			if kind == harness.InParameterStore {
				place, search.store, search.name = c.Parameter(), kind+"="+c.Prefix, c.Prefix+parameterstore.Leaf
			}
			s := harness.NewSession(t, c.Provider("")+fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  store      = %s
}`, search.id, place.Object))
			s.Apply(0)
			search.current = c.PublishedFingerprint(place)
			version := "1"
			if kind == harness.InSecretsManager {
				version = c.At("AWSCURRENT")
			}
			c.Mint(stranger, wirecerttest.Options{})
			c.PublishTo(place, stranger)
			arrival := printed.Parse(s.Plan(harness.Refused)).Section(t)
			page := manual.Guide(t, "ca-repair").At(arrival.Find(`no controller exists, \[.+?\]\(#(.+?)\)`))

			m := newBackupMachine(t, c, recipient{}, t.TempDir())
			m.shell = test.shell
			m.variables = append(m.variables, "TMPDIR="+temporary, wirecert.HostRootVariable+"="+t.TempDir())
			m.paste(0, `mkdir -p CHECKOUT/.cache/bin && ln -s "$BINARY" CHECKOUT/.cache/bin/terraform-provider-billet`)
			_, pipeline, _ := strings.Cut(strings.TrimSpace(search.block(t, test.service, version)), "\n")
			harness.Wants(t, withConsent(t, m.paste, search.fill(page.CodeWith("restore_from()"), "")+pipeline),
				"Published: "+search.current)
			if left, err := os.ReadDir(temporary); err != nil || len(left) > 0 {
				t.Errorf("the refusal and the restore left %v behind (%v)", left, err)
			}
			s.Plan(harness.Empty)
		})
	}
}

func TestAccStoresGuide_TakesTheStoreBackFromAnotherDeployment(t *testing.T) {
	t.Parallel()
	f, host, otherID := harness.NewFleet(t), t.TempDir(), harness.DeploymentFor("staging")
	_, own := f.Publisher()
	harness.AdoptFromFile(t, host, f.Store)
	other, err := wirecert.Mint(otherID, time.Now())
	failOn(t, err)
	document, err := wireshare.EncodeDocument(other, otherID, time.Now())
	failOn(t, err)
	failOn(t, os.WriteFile(f.Store, document, 0o600))
	run := fileController(t, host, f.Store)

	page := printed.Parse(run(1, "authority status")).Section(t)
	command := restoreCommand(manual.Guide(t, "ca-repair").At(page.Find(`\*\*3\..*?ca-repair.md#(.*?)\)`)), own, "none")
	untouched := harness.Untouched(t, f.Store)
	refusal := printed.Parse(run(1, command))
	untouched()
	if len(refusal.Lines) > 0 || refusal.Section(t).Text != page.Text {
		t.Errorf("the refusal prints %q and links to %s, want only a link to the checks", refusal.Lines, refusal.Link)
	}
	run(0, command+" "+page.Find("add `(--[a-z-]+)`")+" "+refusal.Fact(t, page.Find("`(\\w+)` fingerprint yourself")))
	run(0, "authority status --fingerprint "+own)

	copies, err := filepath.Glob(f.Store + ".superseded-*")
	if err != nil || len(copies) != 1 {
		t.Fatalf("the store has the copies %q (%v), want one copy", copies, err)
	}
	if kept, err := os.ReadFile(copies[0]); err != nil || string(kept) != string(document) {
		t.Errorf("the copy is not the other deployment's document: %v", err)
	}
}
