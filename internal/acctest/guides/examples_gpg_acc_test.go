package guides_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

// newKeyring returns the GNUPGHOME variable of an empty keyring that never uses the network.
func newKeyring(t *testing.T) string {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	programs.Require(t, "gpg", "gpg-agent", "gpgconf")
	// The path of t.TempDir can be too long for gpg-agent's socket.
	dir, err := os.MkdirTemp("", "gpg")
	if err != nil {
		t.Fatal(err)
	}
	connecttest.WriteFile(t, dir, "gpg.conf", "auto-key-locate local\ndisable-dirmngr\n")
	t.Cleanup(func() {
		// The test's context is already cancelled during cleanup.
		stop := exec.CommandContext(context.Background(), "gpgconf", "--homedir", dir, "--kill", "gpg-agent")
		if err := errors.Join(stop.Run(), os.RemoveAll(dir)); err != nil {
			t.Error(err)
		}
	})
	return "GNUPGHOME=" + dir
}

// recipient is the person who can decrypt a backup.
type recipient struct {
	// keyring is the GNUPGHOME variable of the keyring with the private key.
	keyring   string
	publicKey string
}

// withoutPassphrase is a line of shell after which gpg generates a key without a prompt.
const withoutPassphrase = `gpg() { command gpg --batch --passphrase '' "$@"; }` + "\n"

func newRecipient(t *testing.T) recipient {
	t.Helper()
	keyring, dir := newKeyring(t), t.TempDir()
	runBash(t, dir, 0, withoutPassphrase+guideRecipe(t, "backup", "Make the backup key"), keyring)
	return recipient{keyring, runBash(t, dir, 0, "cat ops.asc", keyring)}
}

// Terraform runs with an empty keyring, so only ops.asc can supply the recipient's key.
func TestAccEncryptingExamples_EncryptOnlyToRecipientFile(t *testing.T) {
	t.Parallel()
	recipient := newRecipient(t)
	w, f := harness.NewEnvironment(t), harness.NewFleet(t)
	w.Put(harness.KeyLine("a"))
	_, fingerprint := f.Publisher()
	provider := fmt.Sprintf("provider \"billet\" {\n  kubernetes = { config_path = %q }\n}", w.Kubeconfig)
	for name, want := range map[string]struct{ file, content string }{
		"backup": {"node-wire-authority.gpg", fingerprint},
		"ephemeral-resources/billet_memberlist_keys": {"keys.gpg", strings.TrimSpace(harness.KeyLine("a"))},
	} {
		t.Run(name, func(t *testing.T) {
			s := harness.Example(t, name, provider, nil, "kube-system", w.Namespace)
			apply, keyring := "terraform init && terraform apply", newKeyring(t)
			if name == "backup" {
				apply += " -var deployment=" + wirecerttest.Deployment + " -var published=" + paste.Quote(f.Store)
			}
			harness.Wants(t, runInSession(s, 1, apply, keyring), "local-exec provisioner error", "ops.asc")
			if _, err := os.Stat(s.Path(want.file)); !errors.Is(err, os.ErrNotExist) {
				t.Errorf("%s was written without a recipient: %v", want.file, err)
			}
			s.Write("ops.asc", recipient.publicKey)
			runInSession(s, 0, apply, keyring)
			harness.Wants(t, runBash(t, s.Path(""), 0, "gpg --decrypt "+want.file, recipient.keyring), want.content)
			if want.content != fingerprint {
				return
			}
			m := newBackupMachine(t, harness.NewCloud(t), recipient, s.Path(""))
			m.fingerprint = fingerprint
			m.paste(0, restoreStep(t, "gpg --decrypt"))
			if got := f.Local(m.stateDir("HOST")); got != fingerprint {
				t.Errorf("the restored host holds %s, want %s", got, fingerprint)
			}
		})
	}
}
