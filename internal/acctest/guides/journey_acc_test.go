package guides_test

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// readmeAuthority returns the README's configuration for billet, without the terraform block.
func readmeAuthority(t *testing.T) string {
	t.Helper()
	return pageBlock(t, "README.md", "billet", "resource ")
}

func readmeSession(t *testing.T, id string, variables ...string) *harness.Session {
	t.Helper()
	return harness.NewSession(t,
		pageBlock(t, "README.md", "Set up", "required_providers")+fillIn(readmeAuthority(t), id), variables...)
}

// printedBlock is pageBlock for a guide.
func printedBlock(t *testing.T, guide, heading, text string) string {
	t.Helper()
	return pageBlock(t, "docs/guides/"+guide+".md", heading, text)
}

func TestReadme_AuthorityIsSameInIndex(t *testing.T) {
	t.Parallel()
	if example := acctest.ExampleText(t, "resources/billet_wire_authority/resource.tf"); example != readmeAuthority(t) {
		t.Errorf("the resource's example differs from the README's configuration:\n%s", example)
	}
}

func TestGuides_BilletTakesAtMostFortyLinesOfHCL(t *testing.T) {
	t.Parallel()
	setUp := manual.Guide(t, "controllers")
	for job, blocks := range map[string][]string{
		"set-up":    append(setUp.Section(createHeading).Code("terraform"), setUp.Section(guardHeading).Code("terraform")...),
		"take-over": manual.Guide(t, "take-over").Section("billet").Code("terraform"),
	} {
		if lines := strings.Count(strings.Join(blocks, ""), "\n"); lines > 40 {
			t.Errorf("the %s has %d lines of HCL", job, lines)
		}
	}
}

func TestAccReadme_ResourceMovesIntoTheModule(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	id := harness.DeploymentFor(c.Name)
	s := readmeSession(t, id, motoEnvironment(c)...)
	s.Apply(0)
	bare := s.State()
	call := fillIn(pageBlock(t, "UPGRADING.md", "Move to the modules", "modules/authority"), id)
	s.Configure(strings.Replace(call, "FINGERPRINT", terraformOutput(t, s, "-raw", "fingerprint"), 1))
	s.Run(0, "init")
	c.Proxy.Forget()
	harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
	c.WroteNothing(c.Secret())

	// The controller guide's default store is the same secret.
	s.Write("terraform.tfstate", bare)
	s.Configure(fillIn(printedBlock(t, "controllers", createHeading, "required_providers"), id) +
		printedBlock(t, "controllers", "Continue from the README", "moved"))
	harness.Wants(t, s.Apply(0), "0 added, 1 changed, 0 destroyed")
	s.Plan(harness.Empty)
}

// journey is a new user's deployment, with a gpg key and a controller.
type journey struct {
	guideDeployment

	recipient recipient
	// binary is where the playbook installs the provider on the controller.
	binary string
}

// wantShown checks that the output has the lines of a guide's block, in which three dots stand for
// omitted text. The placeholders are pairs of a name and its value.
func (j journey) wantShown(output, block string, placeholders ...string) {
	j.T.Helper()
	plain := regexp.MustCompile("\x1b\\[[0-9;]*m").ReplaceAllString(output, "")
	harness.Wants(j.T, plain, strings.Split(strings.NewReplacer(placeholders...).Replace(block), "...")...)
}

// newJourney starts in an empty directory, so that a page must supply every file.
func newJourney(t *testing.T) journey {
	t.Helper()
	c := harness.NewCloud(t)
	j := journey{recipient: newRecipient(t), binary: filepath.Join(t.TempDir(), "terraform-provider-billet")}
	j.guideDeployment = guideDeployment{
		Session: harness.NewSession(t, "", append(motoEnvironment(c), harness.StartedByTerraform)...),
		cloud:   c, stateDir: filepath.Join(t.TempDir(), "server"),
	}
	j.run(0, "rm -r main.tf .terraform .terraform.lock.hcl")
	j.Write("ops.asc", j.recipient.publicKey)
	return j
}

const (
	createHeading = "1. Create the authority"
	guardHeading  = "7. Refuse a new or different authority"
)

// createAuthority takes the controller guide's first step. It leaves out access.tf, which needs
// hashicorp/aws, as the guide allows.
func createAuthority(t *testing.T) journey {
	t.Helper()
	j := newJourney(t)
	block := func(text string) string { return printedBlock(t, "controllers", createHeading, text) }
	j.id = strings.TrimSpace(j.run(0, block("openssl rand")))
	j.cloud.Name = "billet/" + j.id + "/node-wire-authority"
	j.Write("main.tf", fillIn(block("required_providers"), j.id))
	applied := j.run(0, block("terraform apply"))
	j.wantShown(applied, block("Warning"), "FINGERPRINT", acceptedFingerprint(j.Session))
	return j
}

// inCheckout returns the block with a directory in place of CHECKOUT. There, make host-binaries
// links the test's own build, because the real target compiles everything again.
func inCheckout(t *testing.T, block string) string {
	t.Helper()
	programs.Require(t, "make")
	checkout := t.TempDir()
	connecttest.WriteFile(t, checkout, "Makefile", "host-binaries:\n\tmkdir -p .cache/host-binaries\n\tln -s "+
		paste.Quote(harness.Binary(t))+" .cache/host-binaries/terraform-provider-billet_linux_"+runtime.GOARCH+"\n")
	failOn(t, os.Symlink(filepath.Join(acctest.Root(), "ansible"), filepath.Join(checkout, "ansible")))
	return strings.NewReplacer("CHECKOUT", paste.Quote(checkout), "amd64", runtime.GOARCH).Replace(block)
}

// adopt takes the controller guide's step 3, with the inventory of step 2. The tests of package
// livebillet run the steps that need billet. renamed holds old, new pairs for the commands.
func (j journey) adopt(runner *ansible.Runner, renamed ...string) {
	t := j.T
	j.writeInventory(j.binary)
	localHost := j.run(0, "cat inventory.yaml")
	inventory := printedBlock(t, "controllers", "2. Install billet without starting it", "control_plane")
	j.Write("inventory.yaml", strings.Replace(inventory, "control_plane:\n  hosts:\n    HOST:\n", localHost, 1))

	page := manual.Guide(t, "controllers").Section("3. Adopt the authority")
	// The runner has already installed the collection from the same directory.
	const galaxy = `ansible-galaxy() { test "$3" = --force && test -f "$4/galaxy.yml"; }` + "\n"
	commands := strings.NewReplacer(renamed...).Replace(strings.Join(page.Code("shell"), ""))
	harness.Wants(t, j.play(runner, 0, "set -e\n"+galaxy+inCheckout(t, commands)), "unreachable=0", "failed=0")
}

// guard takes the controller guide's last step for the module call in the file.
func (j journey) guard(file string) {
	setInput(j.Session, file, strings.Replace(printedBlock(j.T, "controllers", guardHeading, "fingerprint"),
		"FINGERPRINT", j.fingerprint(), 1))
	harness.Wants(j.T, j.Apply(0), "0 added, 1 changed, 0 destroyed")
}

// addStaging follows "Add a second deployment" without the access module, and removes staging again.
func (j journey) addStaging(runner *ansible.Runner) {
	t := j.T
	staging := j
	staging.id, staging.stateDir = harness.DeploymentFor(j.id), filepath.Join(t.TempDir(), "server")
	calls := regexp.MustCompile(`(?s)module "staging_access" .*?}`).ReplaceAllString(
		strings.Replace(printedBlock(t, "controllers", "Add a second deployment", "module"), "STAGING_ID", "ID", 1), "")
	j.Write("staging.tf", fillIn(calls, j.id))
	harness.Wants(t, j.run(0, "terraform init && terraform plan"), "Two resources will share one authority")

	j.Write("staging.tf", fillIn(calls, staging.id))
	harness.Wants(t, j.Apply(0), "A new authority will be minted", "1 added, 0 changed, 0 destroyed")
	j.run(0, "mv inventory.yaml production.yaml")
	staging.adopt(runner, "ansible_vars", "staging_ansible_vars", "authority.json", "staging.json")
	staging.guard("staging.tf")

	setInput(j.Session, "staging.tf", pinTo(j.fingerprint()))
	harness.Wants(t, j.Plan(harness.Refused), modulePinRefusal, staging.id)
	j.run(0, "mv production.yaml inventory.yaml && rm staging.tf && terraform apply")
}

func (j journey) committedFingerprint() string {
	return regexp.MustCompile(`SHA256:[^"]+`).FindString(j.run(0, "cat authority.json"))
}

// undo follows "Undo a rotation" back to the secret's version that holds old.
func (j journey) undo(old, version string) {
	t, rotated := j.T, j.fingerprint()
	page := manual.Guide(t, "ca-repair")
	previous := manual.Guide(t, "ca-rotation").Section("Undo a rotation").Find("`(\\w+)` as its previous authority")
	search := keySearch{store: "secrets_manager=" + j.cloud.Name, name: j.cloud.Name, id: j.id, current: old, previous: previous}
	withConsent(t, j.run, localController+search.fromVersion(t, "aws secretsmanager", version))

	setInput(j.Session, "main.tf", strings.Replace(strings.TrimSpace(page.CodeWith("ACCEPTED")), "ACCEPTED", rotated, 1))
	harness.Wants(t, j.Apply(harness.Refused), modulePinRefusal)
	setInput(j.Session, "main.tf", pinTo(old))
	j.run(0, page.CodeWith(">authority.json"))
	j.Plan(harness.Empty)
}

// loseAndRecoverState follows "Recover a lost state": the guards, the plan, and a plain apply.
func (j journey) loseAndRecoverState(fingerprint string) {
	t := j.T
	j.run(0, "rm terraform.tfstate*")

	// A wrong ID names an empty store, which only the pin tells from a first install.
	setInput(j.Session, "main.tf", `deployment = "`+strings.Repeat("f", 32)+`"`)
	refusal := j.Plan(harness.Refused)
	harness.Wants(t, refusal, "There is no authority to adopt")
	setInput(j.Session, "main.tf", `deployment = "`+j.id+`"`)

	plan := j.Plan(harness.Changes)
	harness.Wants(t, plan, "An existing authority will be adopted", fingerprint)
	if strings.Contains(refusal+plan, "will be minted") {
		t.Fatalf("a plan without the state would mint:\n%s\n%s", refusal, plan)
	}
	harness.Wants(t, j.run(0, "terraform apply"), "1 added, 0 changed, 0 destroyed")
	j.wantOnly(fingerprint)
	j.Plan(harness.Empty)
}

// backUp runs the backup guide's pipeline, which must save the controller's authority.
func (j journey) backUp() {
	j.T.Helper()
	script := j.script(backUpScript(j.T, harness.InSecretsManager))
	harness.Wants(j.T, runInSession(j.Session, 0, script, append(j.environment(), j.recipient.keyring)...), j.fingerprint())
}

func (j journey) backupFiles() []string {
	files, err := filepath.Glob(j.Path("*.gpg*"))
	failOn(j.T, err)
	return files
}

// secrets returns the names of the deployment's secrets, also if their deletion is only scheduled.
func (j journey) secrets() []string {
	var names []string
	pages := secretsmanager.NewListSecretsPaginator(j.cloud.Secrets,
		&secretsmanager.ListSecretsInput{IncludePlannedDeletion: new(true)})
	for pages.HasMorePages() {
		page, err := pages.NextPage(j.T.Context())
		failOn(j.T, err)
		for _, secret := range page.SecretList {
			if strings.Contains(*secret.Name, j.id) {
				names = append(names, *secret.Name)
			}
		}
	}
	return names
}

// wantOnly checks that Terraform, authority.json, the only secret and the controller have the same authority.
func (j journey) wantOnly(fingerprint string) {
	j.T.Helper()
	if got, exported := acceptedFingerprint(j.Session), j.committedFingerprint(); got != fingerprint || exported != got {
		j.T.Fatalf("Terraform accepts %s and has exported %s, want %s", got, exported, fingerprint)
	}
	j.status(0, "secrets_manager="+j.cloud.Name+" --fingerprint "+fingerprint)
	if got := j.secrets(); !slices.Equal(got, []string{j.cloud.Name}) {
		j.T.Fatalf("the deployment's secrets are %v, want only %s", got, j.cloud.Name)
	}
}

func (j journey) tearDown() {
	t := j.T
	j.run(0, "export TF_CLI_ARGS_destroy=-auto-approve\n"+printedBlock(t, "teardown", "Destroy", "terraform"))
	if len(j.secrets()) != 1 || j.fingerprint() == "" {
		t.Fatal("the destroy deleted the store or the controller's authority")
	}
	j.run(0, secretTeardown(t, j.cloud.Name))
	j.run(0, strings.Replace(printedBlock(t, "teardown", "Empty the hosts", "find "),
		"/usr/local/bin/terraform-provider-billet", paste.Quote(j.binary), 1))
	j.run(0, printedBlock(t, "teardown", "Delete the backups", authorityBackup))

	left := slices.Concat(j.secrets(), j.backupFiles(), strings.Fields(j.run(0, "terraform state list")))
	for _, dir := range []string{j.stateDir, filepath.Dir(j.binary)} {
		entries, err := os.ReadDir(dir)
		failOn(t, err)
		for _, entry := range entries {
			left = append(left, filepath.Join(dir, entry.Name()))
		}
	}
	if len(left) > 0 {
		t.Errorf("the teardown left %v", left)
	}
}

func TestAccJourney_KeepsOneAuthorityFromSetUpToTeardown(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws", "openssl")
	runner, j := ansible.New(t), createAuthority(t)
	old, firstVersion := acceptedFingerprint(j.Session), j.cloud.At("AWSCURRENT")

	j.adopt(runner)
	j.wantOnly(old)
	j.run(harness.Empty, printedBlock(t, "controllers", "6. Check for drift", "terraform plan"))
	j.guard("main.tf")
	j.backUp()
	j.addStaging(runner)
	j.wantOnly(old)
	j.loseAndRecoverState(old)
	keys := harness.KeyOf(t, j.stateDir)

	prepare := manual.Guide(t, "ca-rotation").Section("Prepare")
	j.wantShown(j.play(runner, 0, prepare.CodeWith("retire --check")), prepare.CodeWith("nothing to retire"), "OLD", old)
	rotation := func(text string) string { return printedBlock(t, "ca-rotation", "Rotate", text) }
	played := j.play(runner, 0, rotation("authority.rotate"))
	rotated := j.fingerprint()
	names := []string{"OLD", old, "NEW", rotated}
	j.wantShown(played, rotation("rotated from"), names...)
	j.Plan(harness.Changes) // the old pin passes the overlap
	moved := strings.Replace(manual.Guide(t, "ca-rotation").Find("`(fingerprint = .*?)`"), "NEW", rotated, 1)
	harness.Wants(t, played, strings.ReplaceAll(moved, `"`, `\"`)) // Ansible prints JSON
	harness.Wants(t, played, "edit authority.json instead", "backup.md#back-up-the-authority")
	setInput(j.Session, "main.tf", moved)
	j.wantShown(j.run(0, rotation("terraform apply")), rotation("Warning: Published"), names...)
	j.wantOnly(rotated)
	j.backUp()

	retirement := func(text string) string { return printedBlock(t, "ca-rotation", "Retire", text) }
	j.wantShown(j.play(runner, 0, retirement("authority.retire\n")), retirement("only NEW remains"), names...)
	j.wantShown(j.Apply(0), retirement("Warning: Previous"), names...)
	j.wantOnly(rotated)
	j.backUp()
	keys = append(keys, harness.KeyOf(t, j.stateDir)...)

	j.undo(old, firstVersion)
	j.wantOnly(old)
	j.tearDown()
	j.LeaksNothing(keys...)
}

// The README sets the region in the store, which an import cannot see.
func TestAccReadme_PrintedImportsFindTheSecret(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	id := harness.DeploymentFor(c.Name)
	variables := motoEnvironment(c)
	s := readmeSession(t, id, append(variables, harness.StartedByTerraform)...)
	s.Apply(0)
	fingerprint := terraformOutput(t, s, "-raw", "fingerprint")
	wantImported := func() {
		s.T.Helper()
		s.Plan(harness.Empty)
		if got := s.Attributes("billet_wire_authority.this")["fingerprint"]; got != fingerprint {
			s.T.Errorf("imported %v, want %s", got, fingerprint)
		}
	}
	printed := func(text string) string { return strings.ReplaceAll(text, wirecerttest.Deployment, id) }

	command, _, _ := strings.Cut(printed(acctest.ExampleText(t, "resources/billet_wire_authority/import.sh")), "\n\n")
	failOn(t, os.Remove(s.Path("terraform.tfstate")))
	withoutRegion := strings.Replace(command, ",region=eu-west-1", "", 1)
	harness.Wants(t, runInSession(s, 1, withoutRegion, variables...), ",region=REGION", "no region is configured")
	runInSession(s, 0, command, variables...)
	wantImported()

	t.Run("by identity", func(t *testing.T) {
		s.T = t
		s.SkipBelow(tfversion.Version1_12_0, "import by identity")
		failOn(t, os.Remove(s.Path("terraform.tfstate")))
		_, block, _ := strings.Cut(printedBlock(t, "import", "Import by ID or identity", "identity"), "\n\n")
		s.Write("import.tf", printed(block))
		harness.Wants(t, s.Apply(0), "1 imported, 0 added, 0 changed")
		wantImported()
	})
}
