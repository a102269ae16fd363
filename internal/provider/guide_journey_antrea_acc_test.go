package provider_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const pinRefusal = "Primary key does not match primary_key_fingerprint"

// antreaJourney is a new user's cluster. It has its own API server, so that the guides' blocks can
// name kube-system and cluster-wide roles. Terraform has only the documented roles, and kubectl is
// the administrator.
type antreaJourney struct {
	*harness.Session

	env *harness.Environment
	// variables select the administrator's kubeconfig and the backup's keyring.
	variables []string
}

// followAntreaGuide grants the documented roles and creates the Secret.
func followAntreaGuide(t *testing.T) antreaJourney {
	t.Helper()
	programs.SkipIfShort(t)
	programs.Require(t, "kubectl")
	recipient := newRecipient(t)
	j := antreaJourney{Session: harness.NewSession(t,
		printedBlock(t, "antrea", "Create the Secret", "resource "), harness.StartedByTerraform)}
	j.SkipBelow(tfversion.Version1_11_0, "write-only arguments")
	cluster, err := acctest.StartCluster()
	failOn(t, err)
	t.Cleanup(func() { failOn(t, cluster.Stop()) })
	j.env = harness.EnvironmentAt(t, cluster, "kube-system")
	j.variables = []string{"KUBECONFIG=" + cluster.Kubeconfig(t), recipient.keyring,
		"SOURCE=" + cluster.Limited(t, "terraform", "default")}

	j.Write("ops.asc", recipient.publicKey)
	j.Write("role.yaml", printedBlock(t, "permissions", "Kubernetes", "kind: Role\n"))
	j.Write("agents.yaml", printedBlock(t, "permissions", "Kubernetes", "kind: ClusterRole\n"))
	for _, grant := range []string{"-f role.yaml", "-f agents.yaml", "clusterrole billet-cluster-uid"} {
		j.paste(0, "permissions", "Kubernetes", grant)
	}
	j.shell(0, `mkdir -p ~/.kube && cp "$SOURCE" ~/.kube/config`)
	harness.Wants(t, j.paste(0, "antrea", "Create the Secret", "terraform apply"), "1 added")
	return j
}

func (j antreaJourney) shell(status int, script string) string {
	j.T.Helper()
	printed := runInSession(j.Session, status, script, j.variables...)
	if j.T.Failed() {
		j.T.FailNow()
	}
	return printed
}

// paste runs a guide's block, and requires each of its commands to succeed if status is 0.
func (j antreaJourney) paste(status int, guide, heading, text string) string {
	j.T.Helper()
	return j.shell(status, "set -e\n"+printedBlock(j.T, guide, heading, text))
}

// set replaces the resource's arguments.
func (j antreaJourney) set(arguments string) {
	j.T.Helper()
	j.Configure(strings.Replace(printedBlock(j.T, "antrea", "Create the Secret", "resource "),
		`"antrea" {}`, "\"antrea\" {\n"+arguments+"}", 1))
}

func (j antreaJourney) pin(fingerprint string) string {
	j.T.Helper()
	return strings.ReplaceAll(printedBlock(j.T, "antrea", "Pin the key", "FINGERPRINT"), "FINGERPRINT", fingerprint)
}

func (j antreaJourney) checkDrift(status int) string {
	j.T.Helper()
	return j.paste(status, "antrea", "Check for drift", "terraform plan")
}

func (j antreaJourney) backUp() {
	j.T.Helper()
	j.paste(0, "backup", "Back up the gossip key", "--encrypt")
}

func (j antreaJourney) loseState() {
	j.T.Helper()
	failOn(j.T, os.Remove(j.Path("terraform.tfstate")))
}

func gossipKeys(t *testing.T, w *harness.Environment) (held [][]byte, fingerprints []string) {
	t.Helper()
	for line := range strings.FieldsSeq(string(w.Secret().Data["keys"])) {
		key, err := base64.StdEncoding.DecodeString(line)
		failOn(t, err)
		held, fingerprints = append(held, key), append(fingerprints, keys.Fingerprint(key))
	}
	return held, fingerprints
}

// wantKeys checks the Secret's fingerprints and that no change is pending. It returns the keys.
func (j antreaJourney) wantKeys(fingerprints ...string) [][]byte {
	j.T.Helper()
	held, got := gossipKeys(j.T, j.env)
	if !slices.Equal(got, fingerprints) {
		j.T.Fatalf("the Secret holds %v, want %v", got, fingerprints)
	}
	j.checkDrift(harness.Empty)
	return held
}

func (j antreaJourney) tearDown() {
	j.T.Helper()
	j.shell(0, "export TF_CLI_ARGS_destroy=-auto-approve\n"+printedBlock(j.T, "teardown", "Destroy", "terraform"))
	j.paste(0, "teardown", "Delete the gossip key", "kubectl")
	j.paste(0, "teardown", "Delete the backups", "find ")
	left := j.shell(0, "kubectl get -A -o name secrets,roles,rolebindings,clusterroles,clusterrolebindings && ls")
	for _, name := range []string{"billet-", "antrea-memberlist-keys", "keys.backup"} {
		harness.WantsNot(j.T, left, name)
	}
}

func TestAccJourney_KeepsGossipKeyPinnedFromSetUpToTeardown(t *testing.T) {
	t.Parallel()
	j := followAntreaGuide(t)
	const apply = "terraform apply"
	old := j.paste(0, "antrea", "Pin the key", "terraform output")
	j.set(j.pin(old))
	j.backUp()
	j.wantKeys(old)

	first := printedBlock(t, "key-rotation", "Rotate", "rotate_when_changed")
	j.set(first + j.pin(old))
	j.shell(0, apply)
	j.wantKeys(old)
	second := strings.Replace(first, "generation = 1", "generation = 2", 1)
	j.set(second + j.pin(old))
	harness.Wants(t, j.checkDrift(harness.Refused), pinRefusal)
	j.set(second)
	harness.Wants(t, j.shell(0, apply), "Key will be rotated", old)
	rotated := j.paste(0, "key-rotation", "Rotate", "terraform output")
	j.set(second + j.pin(rotated))
	j.backUp()
	secrets := j.wantKeys(rotated, old)

	before := j.env.Secret()
	j.loseState()
	harness.Wants(t, j.paste(0, "backup", "Recover a lost state", apply), "adopts the existing Secret", rotated)
	j.env.Unchanged(before)
	j.wantKeys(rotated, old)

	j.loseState()
	j.env.Remove()
	harness.Wants(t, j.checkDrift(harness.Refused), pinRefusal, "it holds no key")
	j.paste(0, "backup", restoreHeading, "gpg --output")
	j.set(second + j.pin(rotated) + guideBlock(t, "backup", restoreHeading, "terraform"))
	j.shell(0, apply)
	j.set(second + j.pin(rotated))
	j.paste(0, "backup", restoreHeading, "rm keys.backup")
	j.wantKeys(rotated, old)

	undo := printedBlock(t, "key-rotation", "Undo a rotation", "promote_key")
	j.set(second + strings.ReplaceAll(undo, "FINGERPRINT", old))
	j.shell(0, apply)
	j.set(second + j.pin(old))
	j.shell(0, apply)
	j.wantKeys(old, rotated)

	j.tearDown()
	j.LeaksNothing(secrets...)
}

func TestAccRotationGuide_StagesKeepAPin(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	old := harness.Fingerprint("a")
	s := harness.NewSession(t, w.Config("rotate_when_changed = { generation = 1 }"))
	s.Apply(0)
	stage := func(promote, pin string) []string {
		t.Helper()
		s.Configure(w.Config(fmt.Sprintf(`rotate_when_changed = { generation = 2 }
  keep_previous_key       = true
  promote_key             = %q
  primary_key_fingerprint = %q`, promote, pin)))
		s.Apply(0)
		s.Plan(harness.Empty)
		_, fingerprints := gossipKeys(t, w)
		if len(fingerprints) != 2 || fingerprints[0] != pin {
			t.Fatalf("the Secret holds %v, want %s and one more key", fingerprints, pin)
		}
		return fingerprints
	}
	appended := stage(old, old)[1]
	stage(appended, appended)
	stage(old+"#2", old)
}
