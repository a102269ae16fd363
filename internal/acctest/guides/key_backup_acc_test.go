package guides_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

// withAliases runs the script as a customised interactive shell would. zsh parses a whole script
// before it defines any alias, so the script needs eval.
func withAliases(script string) string {
	return `[ -z "$BASH_VERSION" ] || shopt -s expand_aliases
alias cp='cp -i' mv='mv -i' rm='rm -i' grep='grep --color=always' cat='cat -n' jq='jq -C' date='date -R'
eval ` + paste.Quote(script)
}

// withFailing returns a line of shell after which the program fails.
func withFailing(t *testing.T, program string) string {
	t.Helper()
	return "failing=" + paste.Quote(t.TempDir()) + `; printf '#!/bin/sh\nexit 1\n' >"$failing/` + program +
		`"; chmod +x "$failing"/*; PATH=$failing:$PATH` + "\n"
}

// keyBackup is a directory in which the guide's command backs up one Secret.
type keyBackup struct {
	*harness.Environment

	t                    *testing.T
	dir, keyring, script string
}

func newKeyBackup(t *testing.T) keyBackup {
	t.Helper()
	programs.Require(t, "kubectl", "openssl")
	key, w, dir := newRecipient(t), harness.NewEnvironment(t), t.TempDir()
	connecttest.WriteFile(t, dir, "ops.asc", key.publicKey)
	return keyBackup{w, t, dir, key.keyring,
		strings.ReplaceAll(guideRecipe(t, "backup", "Back up the gossip key"), "kube-system", w.Namespace)}
}

func (b keyBackup) run(status int, script string) string {
	b.t.Helper()
	return runBash(b.t, b.dir, status, script, "KUBECONFIG="+b.Kubeconfig, b.keyring, "LANG=C.UTF-8")
}

// checksums describes the backup and its dated copies.
func (b keyBackup) checksums() string {
	return b.run(0, "shopt -s nullglob; cksum *.gpg *.gpg.2* </dev/null")
}

func TestAccKeyBackup_AcceptsWhatParseKeysAccepts(t *testing.T) {
	t.Parallel()
	b := newKeyBackup(t)
	var vectors []struct {
		Data []byte `json:"data_base64"`
	}
	text, err := os.ReadFile(filepath.Join(programs.Root(), "internal", "keys", "testdata", "memberlist-keys.json"))
	failOn(t, err)
	failOn(t, json.Unmarshal(text, &vectors))
	key := strings.TrimSpace(harness.KeyLine("a"))
	values := []string{
		key, key + "\n# rotated\n", key + "\x00", key + "\xa0", key + "\u200b", key[:9] + "\r" + key[9:], key[:42] + "F=",
		"\u0085\u00a0\u1680\u2000\v" + key + "\f\u200a\u2028\u2029\u202f\u205f\u3000",
	}
	for _, vector := range vectors {
		values = append(values, string(vector.Data))
	}
	for _, value := range values {
		b.Put(value)
		want, err := keys.ParseKeys([]byte(value))
		if err != nil {
			before := b.checksums()
			harness.Wants(t, b.run(1, b.script), "Nothing was saved")
			if b.checksums() != before {
				t.Errorf("the invalid value %q changed the backups", value)
			}
			continue
		}
		harness.Wants(t, b.run(0, b.script), keys.Fingerprint(want[0]))
		got, err := keys.ParseKeys([]byte(b.run(0, "gpg -q -d *.gpg")))
		if err != nil || string(keys.FormatKeys(got)) != string(keys.FormatKeys(want)) {
			t.Errorf("the backup of %q holds different keys: %v", value, err)
		}
	}
}

func TestAccKeyBackup_KeepsGoodBackupDespiteAliasesAndFailures(t *testing.T) {
	t.Parallel()
	for _, shell := range []string{"bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			programs.Require(t, shell)
			b := newKeyBackup(t)
			backUp := paste.Command(shell, "-c", withAliases(b.script))
			b.Put(harness.KeyLine("a"))
			b.run(0, backUp)
			good := b.checksums()
			b.Put("\u00a0" + harness.KeyLine("b"))
			for _, program := range []string{"sed", "openssl", "gpg", "mktemp", "cp"} {
				b.run(1, withFailing(t, program)+backUp)
				if b.checksums() != good {
					t.Fatalf("a failure of %s changed the backups", program)
				}
			}
			harness.Wants(t, b.run(0, backUp), harness.Fingerprint("b"))
			if b.run(0, "gpg -q -d *.gpg && gpg -q -d *.gpg.2*") != harness.KeyLine("b")+harness.KeyLine("a") {
				t.Error("the backup and its dated copy do not hold the new key and the old key")
			}
		})
	}
}

func TestAccKeyBackup_ColleagueNeedsASeparateRecipientFile(t *testing.T) {
	t.Parallel()
	b, colleague := newKeyBackup(t), newRecipient(t)
	b.Put(harness.KeyLine("a"))
	connecttest.WriteFile(t, b.dir, "colleague.asc", colleague.publicKey)
	b.run(0, "cat colleague.asc >>ops.asc\n"+b.script)
	runBash(t, b.dir, 2, "gpg -d *.gpg", colleague.keyring)
	flag := manual.Guide(t, "backup").Find("--recipient-file colleague.asc")
	b.run(0, strings.Replace(b.script, "ops.asc", "ops.asc "+flag, 1))
	for _, keyring := range []string{b.keyring, colleague.keyring} {
		runBash(t, b.dir, 0, "gpg -d *.gpg", keyring)
	}
}
