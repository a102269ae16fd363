package guides_test

import (
	"fmt"
	"os"
	"path/filepath"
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

// Each test here reads only the backup guide, and runs its blocks in the printed order.

// stepsOf joins the shell blocks under a heading of the backup guide.
func stepsOf(t *testing.T, heading string) string {
	t.Helper()
	return "set -e\n" + strings.Join(manual.Guide(t, "backup").Chapter(heading).Code("shell"), "")
}

func TestAccJourney_BacksUpGossipKeyFromOnePage(t *testing.T) {
	t.Parallel()
	programs.Require(t, "kubectl", "openssl")
	recipient, w, dir := newRecipient(t), harness.NewEnvironment(t), t.TempDir()
	w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	const heading = "Back up the gossip key"
	page := manual.Guide(t, "backup").Chapter(heading)
	script := `printf %s "$PUBLIC_KEY" >ops.asc` + "\n" + strings.Replace(page.Find("`(kubectl config [^`]+)`"), "NAME", "test", 1) +
		"\n" + strings.ReplaceAll(stepsOf(t, heading), "kube-system", w.Namespace)
	printed := runBash(t, dir, 0, script, "KUBECONFIG="+w.Kubeconfig, "PUBLIC_KEY="+recipient.publicKey, newKeyring(t))
	harness.Wants(t, printed, strings.NewReplacer("SHA256:Zh...", harness.Fingerprint("a"), "prod", "test").Replace(page.Code("text")[0]))
	if got := runBash(t, dir, 0, "gpg --quiet --decrypt antrea-memberlist-keys.gpg", recipient.keyring); got != string(w.Secret().Data["keys"]) {
		t.Error("the backup does not hold the Secret's keys")
	}
}

func TestAccAuthorityBackup_FailureKeepsGoodBackup(t *testing.T) {
	t.Parallel()
	key := newRecipient(t)
	for _, shell := range []string{"sh", "bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			c := harness.NewCloud(t)
			m := newBackupMachine(t, c, key, t.TempDir())
			m.shell = shell
			host, old := c.Publisher()
			backUp := backUpScript(t, inFile)
			harness.Wants(t, m.paste(0, backUp), old)
			good := m.backups()

			_, rotated := c.Rotate(host)
			document := strings.TrimSpace(c.DocumentOf(host))
			failOn(t, os.Remove(c.Store))
			m.paste(1, backUp)
			// The AWS CLI prints None for a binary secret.
			for _, read := range []string{
				"", "\n", "None\n", "{}", document[:len(document)/2], document[:len(document)-1],
				document + "Connection closed.", fmt.Sprintf("%q", document), `{"fingerprint":"` + rotated + `"}`,
				// These reads are valid JSON, but cannot be restored.
				document + document, strings.Replace(document, `"ca.crt"`, `"ca.cr"`, 1),
				strings.Replace(document, `"ca.key"`, `"ca.key":"","other"`, 1),
				strings.NewReplacer(`"ca.key"`, `"ca-previous.key"`, `"ca-previous.key"`, `"ca.key"`).Replace(document),
				strings.Replace(document, `"ca-previous.key"`, `"other"`, 1), strings.Replace(document, rotated, old, 1),
				strings.Replace(document, `"authority-created"`, `"other"`, 1),
			} {
				failOn(t, os.WriteFile(c.Store, []byte(read), 0o600))
				harness.WantsNot(t, m.paste(1, backUp), rotated)
			}
			failOn(t, os.WriteFile(c.Store, []byte(document), 0o600))
			m.paste(2, `gpg() { head -c 9 | command gpg "$@"; return 2; }`+"\n"+backUp)
			for _, program := range []string{"jq", "openssl", "mktemp", "cp"} {
				m.paste(1, withFailing(t, program)+backUp)
			}
			if !slices.Equal(m.backups(), good) {
				t.Fatal("a failed backup changed the backups")
			}

			m.paste(0, withAliases(backUp))
			harness.Wants(t, m.paste(0, backUpBlock(t, "gpg --decrypt")), rotated)
			if !slices.Equal(m.backups()[1:], good) {
				t.Error("the previous backup was not kept")
			}
		})
	}
}

// Each deployment is in an overlap, so both authorities must come back.
func TestAccJourney_RestoresStoreAndControllersFromBackup(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	key := newRecipient(t)
	for name, test := range map[string]struct {
		kind, shell             string
		losesState, hasStateDir bool
	}{
		"secret":           {kind: harness.InSecretsManager, shell: "bash"},
		"secret and state": {kind: harness.InSecretsManager, shell: "bash", losesState: true},
		"parameter":        {kind: harness.InParameterStore, shell: "sh"},
		"file":             {kind: inFile, shell: "bash"},
		"file, in zsh":     {kind: inFile, shell: "zsh"},
		"state_dir":        {kind: inFile, shell: "sh", hasStateDir: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := harness.NewCloud(t)
			s := harness.NewSession(t, "", append(motoEnvironment(c), harness.StartedByTerraform)...)
			m := newBackupMachine(t, c, key, s.Path(""))
			m.kind, m.shell, m.id = test.kind, test.shell, harness.DeploymentFor(c.Name)
			c.Name = "billet/" + m.id + "/node-wire-authority"
			c.Proxy.Inject(controllerRole(t))

			input, loseStore := "store = "+c.Object(), "rm STORE_FILE"
			switch test.kind {
			case harness.InSecretsManager:
				input = `region = "eu-west-1"`
				loseStore = "aws secretsmanager delete-secret --region eu-west-1 --force-delete-without-recovery --secret-id " + c.Name
			case harness.InParameterStore:
				input = "store = " + c.Parameter(`region = "eu-west-1"`).Object
				loseStore = "aws ssm delete-parameter --region eu-west-1 --name PREFIX/node-wire-authority"
			}
			failOn(t, os.CopyFS(s.Path("authority"), os.DirFS(filepath.Join(acctest.Root(), "modules", "authority"))))
			configure := func(header string) {
				s.Configure(c.Provider(`default_tags = { service = "billet" }`) +
					fmt.Sprintf("\n%s\ndeployment = %q\n%s\n}", header, m.id, input))
			}
			const module = "module \"billet_authority\" {\nsource = \"./authority\"\n"
			if test.hasStateDir {
				failOn(t, os.MkdirAll(m.stateDir("HOST"), 0o700))
				configure(fmt.Sprintf("resource \"billet_wire_authority\" \"test\" {\nstate_dir = %q", m.stateDir("HOST")))
			} else {
				configure(module)
			}
			s.Run(0, "init")
			s.Apply(0)
			m.rotateFirstController()
			if !test.hasStateDir {
				configure(module + fmt.Sprintf("fingerprint = %q", m.fingerprint))
			}
			s.Apply(0)
			m.paste(0, backUpScript(t, test.kind))
			const checksums = " 'cd /var/lib/billet/server && cksum deployment-id authority-created ca/*'"
			original := m.paste(0, "ssh HOST"+checksums)

			m.paste(0, loseStore)
			lost := filepath.Join(m.controllers, "HOST")
			if test.hasStateDir {
				lost = filepath.Join(m.stateDir("HOST"), "ca")
			}
			failOn(t, os.RemoveAll(lost))
			if test.losesState {
				m.paste(0, "rm terraform.tfstate*")
			}
			s.Plan(harness.Refused)
			m.paste(1, backUpScript(t, test.kind))

			m.paste(0, restoreStep(t, "gpg --decrypt"))
			harness.Wants(t, m.paste(2, restoreStep(t, "status")), manual.Guide(t, "backup").Find("`(Published: \\w+)`"))
			if test.kind == harness.InSecretsManager {
				harness.Wants(t, m.paste(1, restoreStep(t, "publish")), "CreateSecret")
				m.paste(0, restoreStep(t, "create-secret"))
			}
			m.paste(0, restoreStep(t, "publish"))
			m.paste(0, restoreStep(t, "STANDBY"))
			runInSession(s, harness.Empty, restoreStep(t, "terraform apply"), motoEnvironment(c)...)

			for _, host := range []string{"HOST", "STANDBY"} {
				if got := m.paste(0, "ssh "+host+checksums); got != original {
					t.Errorf("%s has the files\n%s\nwant\n%s", host, got, original)
				}
			}
			if test.kind == harness.InSecretsManager && c.Tags(c.Secret())["service"] != "billet" {
				t.Error("the new secret lacks the default tags")
			}
			s.LeaksNothing(harness.KeyOf(t, m.stateDir("HOST"))...)
		})
	}
}

// rotateFirstController installs the store's authority on HOST, rotates there, and publishes.
func (m *backupMachine) rotateFirstController() {
	t := m.t
	t.Helper()
	commands := strings.ReplaceAll(restoreStep(t, "install_on()"), "--fingerprint FINGERPRINT", "")
	m.paste(0, commands+`make -C CHECKOUT host-binaries && install_on HOST && on HOST "adopt $store"`)
	_, rotated, err := wirecerttest.Rotate(t.Context(), m.stateDir("HOST"), m.id)
	failOn(t, err)
	m.paste(0, commands+`on HOST "publish $store"`)
	m.fingerprint = rotated
}

func TestAccAuthorityRestore_InstallsOnlyIntactBackupOfAcceptedAuthority(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	m := newBackupMachine(t, c, newRecipient(t), t.TempDir())
	host, accepted := c.Publisher()
	m.paste(0, backUpScript(t, inFile))
	restore := restoreStep(t, "gpg --decrypt")

	m.fingerprint = c.Mint(c.Host(), wirecerttest.Options{})
	harness.Wants(t, m.paste(1, restore), m.fingerprint)
	m.fingerprint = accepted
	// gpg prints the content before it finds that a file was tampered with.
	m.paste(2, `gpg() { command gpg "$@"; return 2; }`+"\n"+restore)
	if got := c.Local(m.stateDir("HOST")); got != "" {
		t.Fatalf("a refused backup installed %s", got)
	}
	m.paste(0, restore)

	// A binary for a different architecture must not replace the binary that works.
	connecttest.WriteFile(t, m.dir, "foreign", "\x7fELF\x00")
	m.paste(126, "BINARY=$PWD/foreign\n"+restore)
	m.paste(0, restoreStep(t, "status"))
	m.paste(0, restoreStep(t, "install_on()")+guideRecipe(t, "backup", "Check a backup"))

	// A reader who continues with an outdated backup must not roll a healthy store back.
	c.Rotate(host)
	c.Publish(host)
	before := m.paste(0, "cksum STORE_FILE")
	m.paste(2, restoreStep(t, "status"))
	m.paste(1, restoreStep(t, "publish"))
	if m.paste(0, "cksum STORE_FILE") != before {
		t.Error("the outdated backup changed the store")
	}
}

func TestAccAuthorityRestore_ConvertsBackupOfLines(t *testing.T) {
	t.Parallel()
	programs.Require(t, "jq", "openssl")
	c := harness.NewCloud(t)
	m := newBackupMachine(t, c, newRecipient(t), t.TempDir())
	_, m.fingerprint = c.Publisher()
	m.paste(0, `jq -r '.files | to_entries[] | "\(.key) \(.value)"' STORE_FILE |
gpg --recipient-file ops.asc --encrypt --output `+authorityBackup)
	connecttest.WriteFile(t, m.dir, "convert.sh", acctest.ExampleText(t, "backup/convert.sh"))
	convert := manual.Guide(t, "backup").Find("`(\\| bash convert.sh ID)`")
	m.paste(0, strings.Replace(restoreStep(t, "gpg --decrypt"), `"$document"`, `"$document" `+convert, 1))
	if got := c.Local(m.stateDir("HOST")); got != m.fingerprint {
		t.Errorf("the restored host holds %s, want %s", got, m.fingerprint)
	}
}
