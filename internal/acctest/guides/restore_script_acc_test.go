package guides_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// scriptUser has restore-key.sh and a backup of key a in the home directory.
type scriptUser struct {
	*harness.Environment
	t    *testing.T
	home string
}

func newScriptUser(t *testing.T, live string) scriptUser {
	t.Helper()
	programs.Require(t, "kubectl", "openssl")
	u := scriptUser{harness.NewEnvironment(t), t, t.TempDir()}
	u.Put(live)
	connecttest.WriteFile(t, u.home, "restore-key.sh", acctest.ExampleText(t, "restore-key/restore-key.sh"))
	connecttest.WriteFile(t, u.home, "keys.backup", harness.KeyLine("a"))
	return u
}

func (u scriptUser) command(backup, key string) string {
	secret := u.Secret()
	return paste.Command("bash", "restore-key.sh", backup, u.Namespace+"/"+secret.Name, harness.Fingerprint(key), string(secret.UID))
}

func (u scriptUser) run(status int, script string, variables ...string) string {
	u.t.Helper()
	output := runBash(u.t, u.home, status, script, append(variables, "KUBECONFIG="+u.Kubeconfig)...)
	harness.WantsNot(u.t, output, harness.KeyLine("b")[:16])
	return output
}

func (u scriptUser) wantsLive(want string) {
	u.t.Helper()
	if string(u.Secret().Data["keys"]) != want {
		u.t.Fatal("the Secret holds different keys")
	}
}

var savedValue = regexp.MustCompile(`/.*\.superseded-.*`)

// wantsSaved returns the file that the output names, which must be private and hold the value.
func (u scriptUser) wantsSaved(output, want string) string {
	u.t.Helper()
	path := savedValue.FindString(output)
	if got, err := os.ReadFile(path); err != nil || string(got) != want {
		u.t.Fatalf("the old value was not saved: %v\n%s", err, output)
	}
	if info, err := os.Stat(path); err != nil || info.Mode() != 0o600 {
		u.t.Errorf("%s is not private: %v", path, err)
	}
	return path
}

func TestAccRestoreScript_OverwrittenKeyComesBackFromTheSavedFile(t *testing.T) {
	t.Parallel()
	programs.Require(t, "git")
	live := harness.KeyLine("b") + harness.KeyLine("c")
	u := newScriptUser(t, live)
	output := u.run(0, "umask 0 && "+u.command("keys.backup", "a"))
	u.wantsLive(harness.KeyLine("a"))
	harness.Wants(t, output, harness.Fingerprint("b"))
	saved := u.wantsSaved(output, live)
	harness.WantsNot(t, u.run(0, "git init -q && git add -A && git ls-files"), "superseded")
	u.wantsSaved(u.run(0, u.command(saved, "b")), harness.KeyLine("a"))
	u.wantsLive(live)
}

func TestAccRestoreScript_NamesTheKeyOfANewerBackup(t *testing.T) {
	t.Parallel()
	u := newScriptUser(t, "garbled")
	newer := harness.KeyLine("b") + harness.KeyLine("a")
	connecttest.WriteFile(t, u.home, "keys.backup", newer)
	harness.Wants(t, u.run(1, u.command("keys.backup", "a")), harness.Fingerprint("b"))
	u.wantsLive("garbled")
	u.run(0, u.command("keys.backup", "b"))
	u.wantsLive(newer)
}

func TestAccRestoreScript_SavesInvalidValueByteForByte(t *testing.T) {
	t.Parallel()
	for live, immutable := range map[string]bool{
		"\n": false, harness.KeyLine("b") + "\x00\xff\r\n\n": true, strings.Repeat("long ", 30_000): false,
	} {
		u := newScriptUser(t, live)
		secret := u.Secret()
		secret.Immutable = &immutable
		u.Update(secret)
		// A container often has no home. Root could write to a read-only home.
		temporary := t.TempDir()
		output := u.run(0, "cat keys.backup | "+u.command("-", "a"), "HOME="+filepath.Join(u.home, "missing"),
			"TMPDIR="+temporary, "KUBECACHEDIR="+u.home)
		harness.Wants(t, u.wantsSaved(output, live), temporary)
		u.wantsLive(harness.KeyLine("a"))
	}
}

func TestAccRestoreScript_OverwritesNothingWithoutAPrivateCopy(t *testing.T) {
	t.Parallel()
	u := newScriptUser(t, harness.KeyLine("b"))
	before := u.Secret()
	const readOnly, fixedMode = "false", "mkdir -m 755 open && echo open"
	for _, fault := range []string{readOnly, fixedMode} {
		harness.Wants(t, u.run(1, "mktemp() { "+fault+"; } && export -f mktemp && "+u.command("keys.backup", "a")), "TMPDIR")
		u.Unchanged(before)
		u.run(0, "test ! -e open")
	}
}

// terminalPinentry answers for the user, provided that gpg names a terminal on which to ask. gpg
// falls back to /dev/tty, which the agent cannot open.
const terminalPinentry = `#!/bin/sh
echo OK
while read -r request; do
  case $request in
    'OPTION ttyname=/dev/tty') ;;
    'OPTION ttyname='*) answer='D open sesame' ;;
    GETPIN) echo "${answer:?}" ;;
  esac
  echo OK
done
`

func TestAccRestoreScript_PrintedGPGCommandPromptsWithoutGPGTTY(t *testing.T) {
	t.Parallel()
	programs.Require(t, "python3")
	keyring, u := newKeyring(t), newScriptUser(t, "")
	connecttest.WriteFile(t, u.home, "pinentry", terminalPinentry)
	u.run(0, `chmod +x pinentry && echo "pinentry-program $PWD/pinentry" >"$GNUPGHOME/gpg-agent.conf" &&
echo no-symkey-cache >>"$GNUPGHOME/gpg.conf" &&
gpg --batch --passphrase 'open sesame' --s2k-count 65536 --output './-my keys.gpg' --symmetric keys.backup`, keyring)
	for _, backup := range []string{"-my keys.gpg", "-", "/dev/stdin"} {
		u.Remove()
		u.Put("")
		refusal := u.run(1, u.command(backup, "a")+" <'-my keys.gpg'")
		line := strings.Replace(harness.Pasted(t, refusal, "gpg --decrypt"), "FILE", "'./-my keys.gpg'", 1)
		// The alarm ends a command that waits for the backup to be typed.
		const onTerminal = "import pty, signal, sys; signal.alarm(300); pty.spawn(sys.argv[1:])"
		output := u.run(0, paste.Command("python3", "-c", onTerminal, "bash", "-c", line), keyring)
		u.wantsLive(harness.KeyLine("a"))
		harness.WantsNot(t, output, "superseded") // an empty Secret has no value to save
	}
}

func TestAccRestoreScript_RunsFromACheckoutThatPrefersCRLF(t *testing.T) {
	t.Parallel()
	programs.Require(t, "git")
	u := newScriptUser(t, "garbled")
	u.run(0, `cp "$ATTRIBUTES" . && git init -q && git add restore-key.sh && rm restore-key.sh &&
git -c core.autocrlf=true checkout restore-key.sh`, "ATTRIBUTES="+filepath.Join(programs.Root(), ".gitattributes"))
	u.run(0, u.command("keys.backup", "a"))
	u.wantsLive(harness.KeyLine("a"))
}
