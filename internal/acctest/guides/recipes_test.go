package guides_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// runBash runs a script with dir as its working and home directory, and checks the exit status.
func runBash(t *testing.T, dir string, status int, script string, variables ...string) string {
	t.Helper()
	command := programs.Command(t, "bash", "-c", programs.UserUmask+script)
	command.Dir = dir
	command.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + dir}, variables...)
	output, err := command.CombinedOutput()
	if command.ProcessState.ExitCode() != status {
		t.Errorf("%s\nerror %v, want exit status %d:\n%s", script, err, status, output)
	}
	return string(output)
}

// inBashAndZsh runs the test once for each shell. in turns a script into a command for runBash.
func inBashAndZsh(t *testing.T, test func(t *testing.T, in func(script string) string)) {
	t.Helper()
	for _, shell := range []string{"bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			t.Parallel()
			programs.Require(t, shell)
			test(t, func(script string) string { return shell + " -c " + paste.Quote(script) })
		})
	}
}

// guideRecipe returns the first shell block under a guide's heading.
func guideRecipe(t *testing.T, guide, heading string) string {
	t.Helper()
	return guideBlock(t, guide, heading, "shell")
}

// guideBlock returns the first block in the language under a guide's heading.
func guideBlock(t *testing.T, guide, heading, language string) string {
	t.Helper()
	return manual.Guide(t, guide).Chapter(heading).Code(language)[0]
}

func TestAccGuideRecipes_RestoreOnlyBackupOfKeyInUse(t *testing.T) {
	t.Parallel()
	programs.Require(t, "kubectl", "openssl")
	recipient := newRecipient(t)
	w := harness.NewEnvironment(t)
	both := harness.KeyLine("a") + harness.KeyLine("b")
	w.Put("\n" + both) // Antrea skips blank lines.
	variable, line := keysVariable(t)
	pinning := func(letter string) string {
		return variable + w.Config(fmt.Sprintf("primary_key_fingerprint = %q\n%s", harness.Fingerprint(letter), line))
	}
	s := harness.NewSession(t, pinning("a"), harness.StartedByTerraform)
	s.Apply(0)
	runWith := func(keyring string, status int, script string) string {
		t.Helper()
		return runInSession(s, status, strings.ReplaceAll(script, "kube-system", w.Namespace),
			"KUBECONFIG="+w.Kubeconfig, keyring)
	}
	// Only a restore has the recipient's keyring.
	empty := newKeyring(t)
	run := func(status int, script string) string {
		t.Helper()
		return runWith(empty, status, script)
	}
	s.Write("ops.asc", recipient.publicKey)
	fingerprint := guideRecipe(t, "take-over", "Antrea")
	backup := guideRecipe(t, "backup", "Back up the gossip key")
	restore := guideRecipe(t, "key-repair", variableHeading)
	s.Write("restore-key.sh", acctest.ExampleText(t, "restore-key/restore-key.sh"))
	script := strings.ReplaceAll(printedBlock(t, "key-repair", "Restore with the script", "restore-key.sh"),
		"FINGERPRINT UID", harness.Fingerprint("a"))

	harness.Wants(t, run(0, fingerprint), harness.Fingerprint("a"))
	harness.Wants(t, run(0, backup), "Saved the key "+harness.Fingerprint("a")+" of the context test")
	// Without a usable public key, the backup fails and the previous backup stays.
	for _, losePublicKey := range []string{"echo >ops.asc", "rm ops.asc"} {
		harness.WantsNot(t, run(2, losePublicKey+"\n"+backup), "Saved")
	}
	s.Write("ops.asc", recipient.publicKey)
	for _, loseKey := range []func(){func() { w.Put("\n") }, w.Remove} {
		loseKey()
		harness.WantsNot(t, run(1, fingerprint), "SHA256:")
		run(1, backup)
	}
	for route, refusal := range map[string]string{restore: "Invalid keys_wo", script: "The backup is empty"} {
		harness.Wants(t, run(1, route), refusal) // without the private key, gpg prints no backup
		runWith(recipient.keyring, 0, route)
		if string(w.Secret().Data["keys"]) != both {
			t.Fatal("the restored keys differ from the original keys")
		}
		s.Plan(harness.Empty)
		w.Remove()
	}
	s.LeaksNothing([]byte(strings.Repeat("a", 32)))

	w.Put(harness.KeyLine("c"))
	s.Configure(pinning("c"))
	s.Apply(0)
	w.Remove()
	harness.Wants(t, runWith(recipient.keyring, 1, restore), "keys_wo: "+harness.Fingerprint("a"))
	if w.Secrets() != "" {
		t.Error("the backup from before the rotation was restored")
	}

	w.Put(harness.KeyLine("c"))
	run(0, "rm antrea-memberlist-keys.gpg.*\n"+backup)
	harness.Wants(t, runWith(recipient.keyring, 0, "gpg --decrypt antrea-memberlist-keys.gpg.2*"),
		strings.TrimSpace(harness.KeyLine("a")))
}

func TestBackupExample_RestoresReleasedFormats(t *testing.T) {
	t.Parallel()
	programs.Require(t, "jq", "openssl")
	f := harness.NewFleet(t)
	host := f.Host()
	f.Mint(host, wirecerttest.Options{})
	f.Rotate(host)
	asLines := func(dir string) string {
		var lines []byte
		for _, name := range []string{
			"authority-created", "ca/ca-previous.crt", "ca/ca-previous.key", "ca/ca.crt", "ca/ca.key",
		} {
			content, err := os.ReadFile(filepath.Join(dir, name))
			if err != nil {
				t.Fatal(err)
			}
			lines = fmt.Appendln(lines, filepath.Base(name), base64.StdEncoding.EncodeToString(content))
		}
		return string(lines)
	}
	dir := t.TempDir()
	connecttest.WriteFile(t, dir, "lines", asLines(host))
	// The ephemeral resource's example wrote jsonencode(files).
	runBash(t, dir, 0, `jq -Rnc '[inputs | split(" ") | {(.[0]): (.[1] | @base64d)}] | add' <lines >object`)
	connecttest.WriteFile(t, dir, "convert.sh", acctest.ExampleText(t, "backup/convert.sh"))
	convert := "umask 077; bash convert.sh " + wirecerttest.Deployment + " >authority.json"
	for _, input := range []string{" </dev/null", " <<<'{ damaged'", " <<<'" + f.DocumentOf(host) + "'"} {
		harness.Wants(t, runBash(t, dir, 1, convert+input), "Was it decrypted?")
	}
	for _, backup := range []string{"lines", "object"} {
		restored := t.TempDir()
		runBash(t, dir, 0, convert+" <"+backup)
		harness.AdoptFromFile(t, restored, filepath.Join(dir, "authority.json"))
		if asLines(restored) != asLines(host) {
			t.Errorf("%s: the restored files differ from the original files", backup)
		}
	}
}
