package guides_test

import (
	"encoding/base64"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

const (
	pinRefusal = "Primary key does not match primary_key_fingerprint"

	// The kubeconfigs are in the session's directory, which is also the home directory.
	antreaAdminKubeconfig     = ".kube/admin"
	antreaTerraformKubeconfig = ".kube/config"
)

// antreaJourney is a new user's cluster. It has its own API server, so that the guides' blocks can
// name kube-system and cluster-wide roles. Terraform has only the documented roles, and kubectl is
// the administrator.
type antreaJourney struct {
	*harness.Session

	env *harness.Environment
	// variables select the administrator's kubeconfig and the backup's keyring.
	variables []string
}

// newAntreaJourney starts a cluster without the Secret, and writes the set-up guide's main.tf. Terraform
// may not read the heartbeats yet, because the rotation guide grants that permission.
func newAntreaJourney(t *testing.T) antreaJourney {
	t.Helper()
	programs.SkipUnlessAcceptance(t)
	programs.Require(t, "kubectl", "openssl")
	recipient := newRecipient(t)
	j := antreaJourney{Session: harness.NewSession(t,
		printedBlock(t, "antrea", "Create the Secret", "resource "), harness.StartedByTerraform)}
	j.SkipBelow(tfversion.Version1_11_0, "write-only arguments")
	j.variables = []string{"KUBECONFIG=" + j.Path(antreaAdminKubeconfig), recipient.keyring}

	j.Write("ops.asc", recipient.publicKey)
	j.Write("role.yaml", printedBlock(t, "permissions", "Kubernetes", "kind: Role\n"))
	j.env = j.addCluster("prod")
	return j
}

// followAntreaGuide is newAntreaJourney followed by the set-up guide's first apply.
func followAntreaGuide(t *testing.T) antreaJourney {
	t.Helper()
	j := newAntreaJourney(t)
	created := j.paste(0, "antrea", "Create the Secret", "terraform apply")
	_, fingerprints := gossipKeys(t, j.env)
	j.wantShown(created, "antrea", "Create the Secret", fingerprints...)
	return j
}

// addCluster starts a cluster, makes it the current context, and grants the documented roles.
func (j antreaJourney) addCluster(name string) *harness.Environment {
	t := j.T
	t.Helper()
	cluster, err := acctest.StartCluster()
	failOn(t, err)
	t.Cleanup(func() { failOn(t, cluster.Stop()) })
	antreaAddContext(t, j.Path(antreaAdminKubeconfig), name, cluster.Kubeconfig(t))
	antreaAddContext(t, j.Path(antreaTerraformKubeconfig), name, cluster.Limited(t, "terraform", "default"))
	for _, grant := range []string{"-f role.yaml", "clusterrole billet-cluster-uid"} {
		j.shell(0, "set -e\n"+strings.ReplaceAll(printedBlock(t, "permissions", "Kubernetes", grant), "CONTEXT", name))
	}
	return harness.EnvironmentAt(t, cluster, "kube-system")
}

// antreaAddContext copies the source's current context into the kubeconfig at path, and selects it.
func antreaAddContext(t *testing.T, path, name, source string) {
	t.Helper()
	added, err := clientcmd.LoadFromFile(source)
	failOn(t, err)
	// Loading rules treat a missing file as an empty kubeconfig.
	config, err := (&clientcmd.ClientConfigLoadingRules{Precedence: []string{path}}).Load()
	failOn(t, err)
	current := added.Contexts[added.CurrentContext]
	config.Clusters[name] = added.Clusters[current.Cluster]
	config.AuthInfos[name] = added.AuthInfos[current.AuthInfo]
	config.Contexts[name] = &clientcmdapi.Context{Cluster: name, AuthInfo: name}
	config.CurrentContext = name
	failOn(t, clientcmd.WriteToFile(*config, path))
}

// wantShown requires the output that a guide shows under the heading. A line of three dots stands
// for omitted lines, and the shortened fingerprints stand for the given fingerprints, in order.
func (j antreaJourney) wantShown(printed, guide, heading string, fingerprints ...string) {
	j.T.Helper()
	shown := guideBlock(j.T, guide, heading, "text")
	shown = strings.ReplaceAll(shown, "/home/you", j.Path(""))
	kubeconfig, err := clientcmd.LoadFromFile(j.Path(antreaTerraformKubeconfig))
	failOn(j.T, err)
	for name, cluster := range kubeconfig.Clusters {
		shown = strings.ReplaceAll(shown, "https://"+name+".example.com", strings.TrimSuffix(cluster.Server, "/"))
	}
	shortened := regexp.MustCompile(`SHA256:\w+\.{3}`).FindAllString(shown, -1)
	if len(shortened) != len(fingerprints) {
		j.T.Fatalf("%q shows %d fingerprints, want %d", heading, len(shortened), len(fingerprints))
	}
	for i, short := range shortened {
		shown = strings.Replace(shown, short, fingerprints[i], 1)
	}
	harness.Wants(j.T, printed, strings.Split(shown, "\n...\n")...)
}

// shell runs a script in which CONTEXT stands for the first cluster.
func (j antreaJourney) shell(status int, script string) string {
	j.T.Helper()
	printed := runInSession(j.Session, status, strings.ReplaceAll(script, "CONTEXT", "prod"), j.variables...)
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
	j.Configure(j.config(arguments))
}

// config returns the guide's main.tf, with the arguments in its resource.
func (j antreaJourney) config(arguments string) string {
	j.T.Helper()
	return strings.Replace(printedBlock(j.T, "antrea", "Create the Secret", "resource "),
		`"antrea" {}`, "\"antrea\" {\n"+arguments+"}", 1)
}

func (j antreaJourney) pin(fingerprint string) string {
	j.T.Helper()
	line := manual.Guide(j.T, "antrea").Section("Pin the key").Find(`primary_key_fingerprint = .*\n`)
	return strings.Replace(line, "FINGERPRINT", fingerprint, 1)
}

func (j antreaJourney) checkDrift(status int) string {
	j.T.Helper()
	return j.paste(status, "antrea", "Check for drift", "terraform plan")
}

func (j antreaJourney) backUp() {
	j.T.Helper()
	j.paste(0, "backup", "Back up the gossip key", "--encrypt")
}

// restore follows the restore guide for a resource with the arguments, and returns apply's output.
func (j antreaJourney) restore(arguments string) string {
	j.T.Helper()
	j.paste(0, "key-repair", restoreHeading, "gpg --output")
	j.set(arguments + guideBlock(j.T, "key-repair", restoreHeading, "terraform"))
	printed := j.shell(0, manual.Guide(j.T, "key-repair").Section(restoreHeading).CodeWith("terraform apply"))
	j.set(arguments)
	j.paste(0, "key-repair", restoreHeading, "rm keys.backup")
	return printed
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
	j.wantShown(j.checkDrift(harness.Empty), "antrea", "Check for drift")
	return held
}

func (j antreaJourney) tearDown() {
	j.T.Helper()
	j.shell(0, "export TF_CLI_ARGS_destroy=-auto-approve\n"+printedBlock(j.T, "teardown", "Destroy", "terraform"))
	j.Write("access.yaml", acctest.ExampleText(j.T, "nightly-drift-check/antrea/access.yaml"))
	j.shell(0, "kubectl apply -f access.yaml")
	j.shell(0, "set -e\n"+gossipTeardown(j.T))
	j.paste(0, "teardown", "Delete the backups", "antrea-memberlist-keys")
	left := j.shell(0, "kubectl get -A -o name secrets,serviceaccounts,roles,rolebindings,clusterroles,clusterrolebindings && ls")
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

	rotated := j.rotate(old)
	const second = "rotate_when_changed = { generation = 2 }\nkeep_previous_key = true\nrequire_healthy_agents = true\n"
	j.backUp()
	secrets := j.wantKeys(rotated, old)

	before := j.env.Secret()
	j.loseState()
	harness.Wants(t, j.paste(0, "backup", "Recover a lost state", apply), "adopts the existing Secret", rotated)
	j.env.Unchanged(before)
	j.wantKeys(rotated, old)

	j.env.Put(harness.KeyLine("a"))
	harness.Wants(t, j.checkDrift(harness.Refused), pinRefusal, rotated, harness.Fingerprint("a"))

	j.env.Remove()
	j.wantShown(j.restore(second+j.pin(rotated)), "key-repair", restoreHeading, rotated)
	j.wantKeys(rotated, old)

	j.loseState()
	j.env.Remove()
	harness.Wants(t, j.checkDrift(harness.Refused), pinRefusal, "keys_wo =")
	harness.Wants(t, j.restore(second+j.pin(rotated)), "1 added", rotated)
	j.wantKeys(rotated, old)

	j.undo(old)
	j.wantKeys(old, rotated)

	j.tearDown()
	j.LeaksNothing(secrets...)
}

func TestAccJourney_GivesSecondClusterItsOwnKeyPinAndBackup(t *testing.T) {
	t.Parallel()
	j := followAntreaGuide(t)
	const heading, stagingFile = "Add a second cluster", "../staging/main.tf"
	configFor := func(name, arguments string) string {
		t.Helper()
		return regexp.MustCompile(`(?s)provider "billet" \{.*?\n\}\n`).ReplaceAllLiteralString(
			j.config(arguments), printedBlock(t, "antrea", heading, fmt.Sprintf("config_context = %q", name)))
	}
	inStaging := func(status int, guide, section, text string) string {
		t.Helper()
		return j.shell(status, "set -e\ncd ../staging\n"+printedBlock(t, guide, section, text))
	}
	prodKey := j.paste(0, "antrea", "Pin the key", "terraform output")
	before := j.env.Secret()
	staging := j.addCluster("staging")
	// Only kubectl returns to prod, so the first directory depends on its config_context.
	j.shell(0, "kubectl config use-context prod")

	j.Configure(configFor("prod", j.pin(prodKey)))
	j.paste(0, "antrea", heading, "mkdir")
	inStaging(0, "antrea", heading, "use-context")
	j.Write(stagingFile, configFor("staging", j.pin(prodKey)))
	harness.Wants(t, inStaging(harness.Refused, "antrea", "Create the Secret", "terraform apply"), pinRefusal)
	j.Write(stagingFile, configFor("staging", ""))
	harness.Wants(t, inStaging(0, "antrea", "Create the Secret", "terraform apply"), `through context "staging"`)

	stagingKey := inStaging(0, "antrea", "Pin the key", "terraform output")
	if _, held := gossipKeys(t, staging); stagingKey == prodKey || !slices.Equal(held, []string{stagingKey}) {
		t.Fatalf("staging holds %v, want only %s, which must differ from %s", held, stagingKey, prodKey)
	}
	j.Write(stagingFile, configFor("staging", j.pin(stagingKey)))
	inStaging(0, "backup", "Back up the gossip key", "--encrypt")
	inStaging(harness.Empty, "antrea", "Check for drift", "terraform plan")

	inStaging(0, "key-repair", restoreHeading, "gpg --output")
	backup := j.shell(0, "cat ../staging/keys.backup")
	if strings.TrimSpace(backup) != strings.TrimSpace(string(staging.Secret().Data["keys"])) {
		t.Error("the backup in staging's directory does not hold staging's key")
	}
	j.env.Unchanged(before)
	j.wantKeys(prodKey)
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

func TestAccRotationGuide_DropsEveryLeakedKey(t *testing.T) {
	t.Parallel()
	const keep = "keep_previous_key = true"
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, "")
	apply := func(generation int, arguments string) []string {
		t.Helper()
		s.Configure(w.Config(fmt.Sprintf("rotate_when_changed = { generation = %d }\n%s", generation, arguments)))
		s.Apply(0)
		_, fingerprints := gossipKeys(t, w)
		return fingerprints
	}
	apply(1, keep)
	leaked := apply(2, keep)

	rotated := apply(3, manual.Guide(t, "key-rotation").Section("Rotate").Find("After a leak, also set `(.*?)`"))
	pinned := apply(3, fmt.Sprintf("%s\nprimary_key_fingerprint = %q", keep, rotated[0]))
	if len(pinned) != 1 || slices.Contains(leaked, pinned[0]) {
		t.Errorf("the Secret holds %v, want one key that is not in %v", pinned, leaked)
	}
	s.Plan(harness.Empty)
}
