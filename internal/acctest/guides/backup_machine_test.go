package guides_test

import (
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	inFile          = "file"
	authorityBackup = "node-wire-authority.gpg"
)

// backUpBlock returns the block of the authority's backup that contains text.
func backUpBlock(t *testing.T, text string) string {
	t.Helper()
	return manual.Guide(t, "backup").Section("Back up the authority").CodeWith(text)
}

// backUpScript returns the guide's function and its pipeline for a kind of store.
func backUpScript(t *testing.T, kind string) string {
	t.Helper()
	programs.Require(t, "jq", "openssl")
	if kind != inFile {
		programs.Require(t, "aws")
	}
	return backUpBlock(t, "back_up()") + backUpBlock(t, map[string]string{
		harness.InSecretsManager: "aws secretsmanager", harness.InParameterStore: "aws ssm", inFile: "STORE_FILE",
	}[kind])
}

// restoreStep returns the block of the authority's restore that contains text, after the definitions
// of the first step.
func restoreStep(t *testing.T, text string) string {
	t.Helper()
	page := manual.Guide(t, "backup").Section("Restore the authority")
	return page.CodeWith("install_on()") + page.CodeWith(text)
}

// directorySSH stands in for ssh. Each controller is a directory, and has the controllers' AWS
// credentials, no gpg key and no account for billet.
const directorySSH = `
mkdir -p "$CONTROLLERS/$1/usr/local/bin" && cd "$CONTROLLERS/$1" && shift || exit 255
unset GNUPGHOME
export AWS_ACCESS_KEY_ID=` + controllerAccessKey + ` ` + wirecert.HostRootVariable + `="$PWD/var/lib/billet"
sudo() { "$@"; }
eval "$(printf %s "$*" | sed -E 's,/usr/local/bin|/var/lib/billet,"$PWD"&,g; s/-o billet -g billet//')"
`

// backupMachine is the operator's machine in the backup guide: it has the gpg key, the provider's
// checkout and Terraform's credentials, and reaches the controllers.
type backupMachine struct {
	t     *testing.T
	cloud *harness.Cloud

	dir, shell, checkout, controllers string
	variables                         []string
	// kind, id and fingerprint fill the guide's placeholders.
	kind, id, fingerprint string
}

func newBackupMachine(t *testing.T, c *harness.Cloud, key recipient, dir string) *backupMachine {
	t.Helper()
	programs.Require(t, "make")
	m := &backupMachine{t: t, cloud: c, dir: dir, shell: "bash", checkout: t.TempDir(), controllers: t.TempDir(),
		kind: inFile, id: wirecerttest.Deployment}
	connecttest.WriteFile(t, dir, "ops.asc", key.publicKey)
	// The real target would compile everything again.
	connecttest.WriteFile(t, m.checkout, "Makefile", "host-binaries:\n\tmkdir -p .cache/$@\n"+
		"\tln -sf \"$$BINARY\" .cache/$@/terraform-provider-billet_linux_"+runtime.GOARCH+"\n")
	connecttest.WriteFile(t, m.checkout, "ssh", directorySSH)
	// The guide's commands must not depend on the user's default region or output format.
	m.variables = append(motoEnvironment(c), key.keyring, "AWS_DEFAULT_REGION=us-west-2", "AWS_DEFAULT_OUTPUT=table",
		"CONTROLLERS="+m.controllers, "BINARY="+harness.Binary(t), "SSH="+filepath.Join(m.checkout, "ssh"))
	return m
}

func (m *backupMachine) stateDir(host string) string {
	return filepath.Join(m.controllers, host, "var", "lib", "billet", "server")
}

// paste fills in the placeholders, runs the blocks, and checks that they leave the shell open.
func (m *backupMachine) paste(status int, blocks string) string {
	m.t.Helper()
	programs.Require(m.t, m.shell)
	const secret = "billet/ID/node-wire-authority"
	switch m.kind {
	case harness.InParameterStore:
		blocks = strings.ReplaceAll(blocks, "secrets_manager="+secret, "ssm_parameter=PREFIX")
	case inFile:
		blocks = strings.ReplaceAll(blocks, "secrets_manager="+secret+" --region eu-west-1", "file=STORE_FILE")
	}
	blocks = regexp.MustCompile(`\bID\b`).ReplaceAllLiteralString(blocks, m.id)
	blocks = strings.NewReplacer("PREFIX", m.cloud.Prefix, "STORE_FILE", m.cloud.Store, "FINGERPRINT", m.fingerprint,
		"CHECKOUT", m.checkout, "ARCH", runtime.GOARCH).Replace(blocks)
	script := awsAtEndpoint + `ssh() { sh "$SSH" "$@"; }
` + blocks + "\nresult=$?; echo 'The shell is open.'; exit $result"
	output := runBash(m.t, m.dir, status, m.shell+` -c "$SCRIPT"`, slices.Concat(m.variables, []string{"SCRIPT=" + script})...)
	harness.Wants(m.t, output, "The shell is open.")
	return output
}

// backups returns the content of the newest backup, followed by the dated copies.
func (m *backupMachine) backups() (contents []string) {
	m.t.Helper()
	dated, err := filepath.Glob(filepath.Join(m.dir, authorityBackup+".2*"))
	failOn(m.t, err)
	for _, path := range append([]string{filepath.Join(m.dir, authorityBackup)}, dated...) {
		content, err := os.ReadFile(path)
		failOn(m.t, err)
		contents = append(contents, string(content))
	}
	return contents
}
