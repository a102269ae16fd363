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
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// readmeAuthority returns the README's configuration for billet, without the terraform block and
// the variable.
func readmeAuthority(t *testing.T) string {
	t.Helper()
	return pageBlock(t, "README.md", "billet", "resource ")
}

// readmeChooseID returns the README's command that declares the variable with a deployment ID.
func readmeChooseID(t *testing.T) string {
	t.Helper()
	return pageBlock(t, "README.md", "billet", "openssl rand")
}

func readmeSession(t *testing.T, variables ...string) *harness.Session {
	t.Helper()
	return harness.NewSession(t,
		pageBlock(t, "README.md", "terraform-provider-billet", "required_providers")+readmeAuthority(t), variables...)
}

// printedBlock is pageBlock for a generated guide, in which the examples are filled in.
func printedBlock(t *testing.T, guide, heading, text string) string {
	t.Helper()
	return pageBlock(t, "docs/guides/"+guide+".md", heading, text)
}

func TestReadme_AuthorityIsSameInIndexAndControllerExample(t *testing.T) {
	t.Parallel()
	for _, example := range []string{"resources/billet_wire_authority/resource.tf", "controllers/main.tf"} {
		if !strings.HasSuffix(acctest.ExampleText(t, example), readmeAuthority(t)) {
			t.Errorf("examples/%s does not end with the README's configuration", example)
		}
	}
}

// The controller guide tells the README's readers that they already have main.tf and the ID.
func TestReadme_StartsTheControllerGuide(t *testing.T) {
	t.Parallel()
	readme := pageBlock(t, "README.md", "terraform-provider-billet", "required_providers") + "\n" + readmeAuthority(t)
	if guide := printedBlock(t, "controllers", createHeading, "required_providers"); guide != readme {
		t.Errorf("the guide's main.tf is\n%s\nbut the README's is\n%s", guide, readme)
	}
	if guide := printedBlock(t, "controllers", createHeading, "openssl rand"); guide != readmeChooseID(t) {
		t.Errorf("the guide chooses the ID differently from the README:\n%s", guide)
	}
}

func TestAccReadme_PastingAgainKeepsDeploymentID(t *testing.T) {
	t.Parallel()
	programs.Require(t, "openssl")
	const (
		id       = wirecerttest.Deployment
		declared = `variable "deployment" { type = string }` + "\n"
		other    = `account = "ffffffffffffffffffffffffffffffff"` + "\n"
		assigned = other + `deployment = "` + id + `"` + "\n"
	)
	for name, c := range map[string]struct {
		main, tfvars string
		// want matches the ID that a second checkout sees. Terraform asks for an ID that is empty here.
		want string
	}{
		"new user":               {want: "[0-9a-f]{32}"},
		"other values in tfvars": {tfvars: other, want: "f*[0-9a-e][0-9a-f]*"},
		"variable in main.tf":    {main: declared, tfvars: assigned},
		"default in main.tf":     {main: `variable "deployment" { default = "` + id + `" }` + "\n", want: id},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			connecttest.WriteFile(t, dir, "main.tf", c.main)
			if c.tfvars != "" {
				connecttest.WriteFile(t, dir, "terraform.tfvars", c.tfvars)
			}
			const kept = "Kept the existing deployment ID"
			if first := runBash(t, dir, 0, readmeChooseID(t)); strings.Contains(first, kept) != (c.main != "") {
				t.Errorf("with main.tf %q, the first paste printed %q", c.main, first)
			}
			committed := runBash(t, dir, 0, "cat *.tf")
			// Most repositories ignore *.tfvars, so a second checkout lacks them.
			harness.Wants(t, runBash(t, dir, 0, "rm -f *.tfvars\n"+readmeChooseID(t)), kept)
			if again := runBash(t, dir, 0, "cat *.tf"); again != committed {
				t.Errorf("the second paste changed\n%s\nto\n%s", committed, again)
			}
			if got := deploymentID.FindString(committed); !regexp.MustCompile("^"+c.want+"$").MatchString(got) ||
				strings.Count(committed, `variable "deployment"`) != 1 {
				t.Errorf("want one variable whose ID matches %q:\n%s", c.want, committed)
			}
		})
	}
}

var deploymentID = regexp.MustCompile(`[0-9a-f]{32}`)

// journey is a new user's deployment, with a backup directory and a controller.
type journey struct {
	guideDeployment

	backups   *harness.Session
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
	j.SkipBelow(tfversion.Version1_10_0, "ephemeral resources")
	j.backups = harness.Example(t, "backup", "", nil)
	j.backups.Write("ops.asc", j.recipient.publicKey)
	setExampleStore(j.backups, storeArgument.FindString(readmeAuthority(t)))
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
	// j.run would set TF_VAR_deployment, which overrides the chosen ID.
	run := func(script string) string { return runInSession(j.Session, 0, script, motoEnvironment(j.cloud)...) }
	j.Write("main.tf", block("required_providers"))
	run(block("openssl rand"))
	j.Write("controllers.tf", block("ansible_vars"))
	applied := run(block("terraform apply"))
	j.wantShown(applied, block("Apply complete"), "FINGERPRINT", terraformOutput(t, j.Session, "-raw", "fingerprint"))
	j.id = deploymentID.FindString(j.run(0, "cat deployment-id.tf"))
	j.cloud.Name = "billet/" + j.id + "/node-wire-authority"
	// A second checkout has no *.tfvars, and pastes the command again.
	run("rm -f *.tfvars\n" + block("openssl rand") + "terraform plan -detailed-exitcode")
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
// livebillet run the steps that need billet.
func (j journey) adopt(runner *ansible.Runner) {
	t := j.T
	j.writeInventory(j.binary)
	localHost := j.run(0, "cat inventory.yaml")
	inventory := printedBlock(t, "controllers", "2. Install billet without starting it", "control_plane")
	j.Write("inventory.yaml", strings.Replace(inventory, "control_plane:\n  hosts:\n    HOST:\n", localHost, 1))

	page := manual.Guide(t, "controllers").Section("3. Adopt the authority")
	// The runner has already installed the collection from the same directory.
	const galaxy = `ansible-galaxy() { test -f "$3/galaxy.yml"; }` + "\n"
	played := j.play(runner, 0, "set -e\n"+galaxy+inCheckout(t, strings.Join(page.Code("shell"), "")))
	j.wantShown(played, page.CodeWith("RECAP"), "HOST", "controller")
}

// guard takes the controller guide's last step.
func (j journey) guard() {
	t := j.T
	const resource = `resource "billet_wire_authority" "this" {` + "\n"
	j.Write("main.tf", strings.Replace(j.run(0, "cat main.tf"), resource,
		resource+printedBlock(t, "controllers", guardHeading, "mint_if_absent"), 1))
	harness.Wants(t, j.run(0, printedBlock(t, "controllers", guardHeading, "terraform apply")),
		"0 added, 1 changed, 0 destroyed")
}

// addStaging follows "Add a second deployment", starting in the guarded first deployment.
func (j journey) addStaging(runner *ansible.Runner) {
	t := j.T
	block := func(text string) string { return printedBlock(t, "controllers", "Add a second deployment", text) }
	c := harness.NewCloud(t)
	staging := journey{binary: filepath.Join(t.TempDir(), "terraform-provider-billet")}
	staging.guideDeployment = guideDeployment{
		Session: readmeSession(t, append(motoEnvironment(c), harness.StartedByTerraform)...),
		cloud:   c, stateDir: filepath.Join(t.TempDir(), "server"),
	}
	// A session chooses its own directory, so the guide's copy moves there.
	runInSession(j.Session, 0, block("mkdir")+printedBlock(t, "controllers", createHeading, "openssl rand")+
		"mv * "+paste.Quote(staging.Path("")))
	staging.id = deploymentID.FindString(staging.run(0, "cat deployment-id.tf"))
	c.Name = "billet/" + staging.id + "/node-wire-authority"

	guards := printedBlock(t, "controllers", guardHeading, "mint_if_absent")
	staging.Write("main.tf", strings.Replace(staging.run(0, "cat main.tf"), guards, "", 1))
	staging.wantShown(runInSession(staging.Session, 0, block("terraform apply"), motoEnvironment(c)...), block("Plan:"))
	staging.adopt(runner)
	staging.guard()
	staging.wantOnly(staging.committedFingerprint())
	if staging.id == j.id || staging.fingerprint() == j.fingerprint() {
		t.Fatal("staging shares the first deployment's ID or authority")
	}

	staging.run(0, "rm terraform.tfstate*")
	refusal := staging.run(1, "terraform plan -var deployment="+j.id)
	staging.wantShown(refusal, printedBlock(t, "controllers", postconditionHeading, "Error:"))
	harness.Wants(t, refusal, "This run has the deployment ID "+j.id)
	// Both deployments are healthy, so the guide's check must not lead to an edit of authority.json.
	harness.WantsNot(t, refusal, "authority_fingerprint in")
	staging.askController(0)
}

const postconditionHeading = "If the postcondition fails"

// askController runs the guide's check for a failed postcondition, with authority.json's fingerprint.
func (j journey) askController(status int) string {
	j.T.Helper()
	check := printedBlock(j.T, "controllers", postconditionHeading, " status ")
	return j.run(status, localController+strings.Replace(check, "FINGERPRINT", j.committedFingerprint(), 1))
}

func (j journey) committedFingerprint() string {
	return regexp.MustCompile(`SHA256:[^"]+`).FindString(j.run(0, "cat authority.json"))
}

// loseAndRestoreEverything restores the host, the store and the state from the backup and the
// committed files.
func (j journey) loseAndRestoreEverything() {
	t := j.T
	block := func(text string) string { return printedBlock(t, "backup", "Restore the authority", text) }
	j.run(0, "rm terraform.tfstate*\n"+printedBlock(t, "teardown", "Delete the authority", "delete-secret"))
	fingerprint := j.committedFingerprint()
	j.stateDir = j.restore("node-wire-authority.gpg", fingerprint)
	status := localController + block(" status ")
	harness.Wants(t, j.run(2, status), "Published: absent")
	j.run(0, strings.Replace(status, " status ", " publish --fingerprint FINGERPRINT ", 1))
	j.Apply(0)
	j.wantOnly(fingerprint)
	if tags := j.cloud.Tags(j.cloud.Secret()); tags["service"] != "" {
		t.Errorf("the guide says that an adoption writes no default tags, but the secret has %v", tags)
	}
	const store = "secrets_manager = {\n"
	j.Write("main.tf", strings.Replace(j.run(0, "cat main.tf"), store, store+block("description"), 1))
	j.Apply(0)
	if tags := j.cloud.Tags(j.cloud.Secret()); tags["service"] != "billet" {
		t.Errorf("the description did not bring the default tags back: %v", tags)
	}
}

// loseAndRecoverState follows "Recover a lost state": the guards, the plan, and a plain apply.
func (j journey) loseAndRecoverState(fingerprint string) {
	t := j.T
	j.run(0, "rm terraform.tfstate*")

	// A wrong ID names an empty store, which only mint_if_absent tells from a first install.
	refusal := j.run(1, "terraform plan -var deployment="+harness.DeploymentFor(j.id))
	harness.Wants(t, refusal, "mint_if_absent")

	plan := j.Plan(harness.Changes)
	harness.Wants(t, plan, "An existing authority will be adopted", fingerprint)
	if strings.Contains(refusal+plan, "will be minted") {
		t.Fatalf("a plan without the state would mint:\n%s\n%s", refusal, plan)
	}
	harness.Wants(t, j.run(0, "terraform apply"), "1 added, 0 changed, 0 destroyed")
	j.wantOnly(fingerprint)
	j.Plan(harness.Empty)
}

func (j journey) inBackups(block string) string {
	j.T.Helper()
	return runInSession(j.backups, 0, j.script(block), append(j.environment(), j.recipient.keyring)...)
}

func (j journey) backupFiles() []string {
	files, err := filepath.Glob(j.backups.Path("*.gpg*"))
	failOn(j.T, err)
	return files
}

// restore runs the guide's restore for a new host, and returns the host's state directory.
func (j journey) restore(file, fingerprint string) string {
	j.T.Helper()
	dir := filepath.Join(j.T.TempDir(), "server")
	printed := j.inBackups(localController + strings.NewReplacer(
		"node-wire-authority.gpg", paste.Quote(file), "FINGERPRINT", fingerprint,
		"/var/lib/billet/server", paste.Quote(dir)).
		Replace(printedBlock(j.T, "backup", "Restore the authority", "gpg --decrypt")))
	j.wantShown(printed, printedBlock(j.T, "backup", "Restore the authority", "Outcome:"), "FINGERPRINT", fingerprint)
	return dir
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

// wantOnly checks that Terraform, the only secret and the controller hold the same authority.
func (j journey) wantOnly(fingerprint string) {
	j.T.Helper()
	if got := terraformOutput(j.T, j.Session, "-raw", "fingerprint"); got != fingerprint {
		j.T.Fatalf("Terraform accepts %s, want %s", got, fingerprint)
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
	j.run(0, printedBlock(t, "teardown", "Delete the authority", "delete-secret"))
	j.run(0, strings.Replace(printedBlock(t, "teardown", "Delete the authority", "find "),
		"/usr/local/bin/terraform-provider-billet", paste.Quote(j.binary), 1))
	j.inBackups(printedBlock(t, "teardown", "Delete the backups", "find "))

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
	backUp := printedBlock(t, "backup", "Back up the authority", "terraform init &&")
	old := terraformOutput(t, j.Session, "-raw", "fingerprint")

	j.adopt(runner)
	j.wantOnly(old)
	j.run(harness.Empty, printedBlock(t, "controllers", "6. Check for drift", "terraform plan"))
	j.guard()
	j.inBackups(backUp)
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
	j.wantShown(j.run(0, rotation("terraform apply")), rotation("Warning: Published"), names...)
	j.wantOnly(rotated)
	j.inBackups(backUp)

	j.wantShown(j.play(runner, 0, rotation("authority.retire\n")), rotation("only NEW remains"), names...)
	j.wantShown(j.Apply(0), rotation("Warning: Previous"), names...)
	j.wantOnly(rotated)
	j.inBackups(backUp)
	keys = append(keys, harness.KeyOf(t, j.stateDir)...)

	// The documented name sorts first, and the dated copies follow from the oldest.
	files := j.backupFiles()
	if len(files) != 3 {
		t.Fatalf("the backups are %v, want the latest and two dated copies", files)
	}
	for _, want := range []struct {
		file, fingerprint string
		hasPrevious       bool
	}{{"node-wire-authority.gpg", rotated, false}, {files[1], old, false}, {files[2], rotated, true}} {
		dir := j.restore(want.file, want.fingerprint)
		_, err := os.Stat(filepath.Join(dir, "ca", "ca-previous.key"))
		if got := hostsim.Judge(dir).Fingerprint; got != want.fingerprint || (err == nil) != want.hasPrevious {
			t.Errorf("the restored host holds %s (previous key: %v), want %+v", got, err, want)
		}
	}

	j.loseAndRestoreEverything()
	j.tearDown()
	j.LeaksNothing(keys...)
	j.backups.LeaksNothing(keys...)
}

// The README sets the region in the store, which an import cannot see.
func TestAccReadme_PrintedImportsFindTheSecret(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	id := harness.DeploymentFor(c.Name)
	variables := append(motoEnvironment(c), "TF_VAR_deployment="+id)
	s := readmeSession(t, append(variables, harness.StartedByTerraform)...)
	runInSession(s, 0, readmeChooseID(t)) // TF_VAR_deployment overrides the default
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
