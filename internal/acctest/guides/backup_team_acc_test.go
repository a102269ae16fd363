package guides_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

func TestAccBackupKey_PastedWithNewNameEncryptsToNewKeyAlone(t *testing.T) {
	t.Parallel()
	const oldName = "billet-backups"
	for name, test := range map[string]struct{ shell, newName string }{
		"contains the old name": {"bash", oldName + "-2"},
		"part of the old name":  {"bash", "billet"},
		"differs only in case":  {"bash", "Billet-Backups"},
		"with a space, in zsh":  {"zsh", "billet-backups 2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			programs.Require(t, test.shell)
			m := newBackupMachine(t, harness.NewCloud(t), newRecipient(t), t.TempDir())
			m.shell = test.shell
			_, fingerprint := m.cloud.Publisher()
			backUp, decrypt := backUpScript(t, inFile), backUpBlock(t, "gpg --decrypt")
			m.paste(0, backUp)
			leaver := newKeyring(t)
			m.paste(0, "gpg --batch --export-secret-keys | "+leaver+" gpg --batch --import")

			makeKey := withoutPassphrase + guideRecipe(t, "backup", "Make the backup key")
			before := m.paste(0, "cat ops.asc")
			harness.Wants(t, m.paste(2, makeKey), "already exists")
			if m.paste(0, "cat ops.asc") != before {
				t.Error("the block changed ops.asc although the name was taken")
			}

			m.paste(0, strings.Replace(makeKey, oldName, test.newName, 1))
			m.paste(0, backUp)
			harness.Wants(t, m.paste(0, decrypt), fingerprint)
			harness.Wants(t, runBash(t, m.dir, 1, decrypt, leaver), "No secret key")
			decryptOld := strings.Replace(decrypt, authorityBackup, authorityBackup+".2*", 1)
			harness.Wants(t, m.paste(0, decryptOld), fingerprint)
			harness.Wants(t, runBash(t, m.dir, 0, decryptOld, leaver), fingerprint)
		})
	}
}

func TestAccBackupKey_FailedExportIsRepeatedWithoutANewKey(t *testing.T) {
	t.Parallel()
	programs.Require(t, "gpg")
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		dir, keyring, block := t.TempDir(), newKeyring(t), guideRecipe(t, "backup", "Make the backup key")
		runBash(t, dir, 1, in(strings.Replace(withoutPassphrase, "{ ", `{ [ "$2" != --export ] && `, 1)+block), keyring)
		harness.Wants(t, runBash(t, dir, 2, in(withoutPassphrase+block), keyring), "already exists")

		manual.Guide(t, "backup").Find("repeat the block without the line that generates the key")
		runBash(t, dir, 0, in(regexp.MustCompile(`.*generate-key.*\n`).ReplaceAllString(block, "")), keyring)
		harness.Wants(t, runBash(t, dir, 0,
			"echo document | gpg --batch --recipient-file ops.asc --encrypt | gpg --decrypt", keyring), "document")
	})
}

func TestAccBackupExample_UploadsAndRepeatsFailedUpload(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	key, c := newRecipient(t), harness.NewCloud(t)
	host, old := c.Publisher()
	upload := manual.Guide(t, "backup").Find("`(&& aws [^`]+)`")
	harness.Wants(t, acctest.ExampleText(t, "backup/main.tf"), upload)
	bucket := harness.DeploymentFor(c.Name)
	// Older AWS CLIs ignore AWS_ENDPOINT_URL.
	aws := "aws --endpoint-url " + c.Proxy.URL
	upload = strings.NewReplacer("aws", aws, "BUCKET", bucket, "ID", wirecerttest.Deployment).Replace(upload)
	s := harness.Example(t, "backup", "", append(motoEnvironment(c), newKeyring(t), "AWS_DEFAULT_REGION=us-east-1", "AWS_MAX_ATTEMPTS=1",
		"TF_VAR_deployment="+wirecerttest.Deployment, "TF_VAR_published="+c.Store), `--encrypt"`, "--encrypt "+upload+`"`)
	s.Write("ops.asc", key.publicKey)
	keeper := func(script string) string {
		t.Helper()
		return runBash(t, t.TempDir(), 0, script, append(motoEnvironment(c), key.keyring, "AWS_DEFAULT_REGION=us-east-1")...)
	}

	harness.Wants(t, s.Apply(1), "local-exec provisioner error", "NoSuchBucket")
	keeper(aws + " s3 mb s3://" + bucket)
	c.Proxy.Inject(moto.LoseRequest("", 0))
	harness.Wants(t, s.Apply(1), "local-exec provisioner error", "Connection was closed")
	c.Proxy.Heal()
	harness.Wants(t, s.Plan(harness.Changes), "tainted")
	s.Apply(0)
	s.Plan(harness.Empty)

	_, rotated := c.Rotate(host)
	c.Publish(host)
	s.Write("ops.asc", "")
	harness.Wants(t, s.Apply(1), "local-exec provisioner error")
	s.Write("ops.asc", key.publicKey)
	s.Apply(0)

	// The failed applies uploaded nothing, and the new backup did not replace the old backup.
	got := keeper(aws + " s3 cp --quiet --recursive s3://" + bucket + ` . &&
for object in */*; do gpg --quiet --decrypt "$object" | grep -o 'SHA256:[^"]*'; done`)
	if want := old + "\n" + rotated + "\n"; got != want {
		t.Errorf("the bucket holds\n%s\nwant\n%s", got, want)
	}
	s.LeaksNothing(harness.KeyOf(t, host)...)
}

func TestAccBackupExample_RunsWithCRLFLineEndings(t *testing.T) {
	t.Parallel()
	key, f := newRecipient(t), harness.NewFleet(t)
	_, fingerprint := f.Publisher()
	s := harness.Example(t, "backup", "", []string{
		newKeyring(t), "TF_VAR_deployment=" + wirecerttest.Deployment, "TF_VAR_published=" + f.Store,
	}, "\n", "\r\n")
	s.Write("ops.asc", key.publicKey)
	s.Apply(0)
	harness.Wants(t, runBash(t, s.Path(""), 0, backUpBlock(t, "gpg --decrypt"), key.keyring), fingerprint)
}

// The restore's warning lets the third step decide whether to start over.
func TestAccAuthorityRestore_ShowsStoreAfterRefusingOutdatedBackup(t *testing.T) {
	t.Parallel()
	c := harness.NewCloud(t)
	m := newBackupMachine(t, c, newRecipient(t), t.TempDir())
	host, _ := c.Publisher()
	m.paste(0, backUpScript(t, inFile))
	_, m.fingerprint = c.Rotate(host)
	c.Publish(host)
	manual.Guide(t, "backup").Find("Take step 3 even if step 2 refuses the backup")

	harness.Wants(t, m.paste(1, restoreStep(t, "gpg --decrypt")), m.fingerprint)
	harness.Wants(t, m.paste(2, restoreStep(t, "status")), "Published: "+m.fingerprint)
	failOn(t, os.Remove(c.Store))
	harness.Wants(t, m.paste(2, restoreStep(t, "status")), "Published: absent")
}

func TestAccBackupWithoutGPG_NeedsNoPasswordBesideTheBackup(t *testing.T) {
	t.Parallel()
	programs.Require(t, "openssl")
	encrypt := manual.Guide(t, "backup").Section("If you have no gpg").Find("`(openssl enc .*?)`")
	inBashAndZsh(t, func(t *testing.T, in func(string) string) {
		script := "echo password >~/backup.pass && mkdir terraform && cd terraform && echo document | " +
			encrypt + " >backup && " + encrypt + " -d <backup && ls"
		if got := runBash(t, t.TempDir(), 0, in(script)); got != "document\nbackup\n" {
			t.Errorf("the round trip printed %q, want the document and the backup's name", got)
		}
	})
}
