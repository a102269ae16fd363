package guides_test

import (
	"encoding/base64"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

func TestAccJourney_TakesOverARunningCluster(t *testing.T) {
	t.Parallel()
	j := newAntreaJourney(t)
	before := j.env.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	fingerprint := strings.TrimSpace(j.paste(0, "take-over", "Antrea", "openssl"))
	configuration := printedBlock(t, "take-over", "Antrea", "FINGERPRINT")
	j.shell(0, "rm -r .terraform .terraform.lock.hcl")
	j.Write("main.tf", strings.Replace(configuration, "FINGERPRINT", harness.Fingerprint("c"), 1))
	harness.Wants(t, j.shell(1, printedBlock(t, "take-over", "Antrea", "terraform apply")), pinRefusal)
	j.Write("main.tf", strings.Replace(configuration, "FINGERPRINT", fingerprint, 1))
	j.wantShown(j.paste(0, "take-over", "Antrea", "terraform apply"), "take-over", "Antrea", fingerprint)
	harness.WantsNot(t, j.paste(harness.Empty, "take-over", "Antrea", "terraform plan"), "Warning")

	const backUp = "Back up the gossip key"
	j.wantShown(j.paste(0, "backup", backUp, "--encrypt"), "backup", backUp, fingerprint)
	j.env.Unchanged(before)

	// The committed pin and the backup suffice after everything else is lost.
	j.loseState()
	j.env.Remove()
	harness.Wants(t, j.checkDrift(harness.Refused), "Pin: "+fingerprint)
	j.restore(j.pin(fingerprint))
	j.wantKeys(harness.Fingerprint("a"), harness.Fingerprint("b"))
}

func TestAccTakeOver_PrintsNoFingerprintOfAnInvalidKey(t *testing.T) {
	t.Parallel()
	// Apple's base64 reports no error for a key without padding.
	const lenientBase64 = `base64() { command base64 "$@" 2>/dev/null; return 0; }` + "\n"
	key := strings.TrimSpace(harness.KeyLine("a"))
	short := base64.StdEncoding.EncodeToString([]byte("sixteen bytes..."))
	for _, shell := range []string{"bash", "zsh"} {
		t.Run(shell, func(t *testing.T) {
			programs.Require(t, shell, "kubectl", "openssl")
			cluster := harness.NewEnvironment(t)
			block := strings.ReplaceAll(printedBlock(t, "take-over", "Antrea", "openssl"), "kube-system", cluster.Namespace)
			script := paste.Command(shell, "-c", lenientBase64+withAliases(block))
			for _, value := range []string{
				key, short, key[:32], "\n \t" + key + " \r\n" + short, key[:9] + "\r" + key[9:],
				key[:43], short[:22], short[:23], key[:43] + "\n" + short, key[:40], key + " " + short, key + "=", "\n",
			} {
				cluster.Put(value)
				status, want := 1, "No key was read"
				if parsed, err := keys.ParseKeys([]byte(value)); err == nil {
					status, want = 0, keys.Fingerprint(parsed[0])
				}
				harness.Wants(t, runBash(t, t.TempDir(), status, script, "KUBECONFIG="+cluster.Kubeconfig), want)
			}
		})
	}
}

// takeOver follows the billet section of the take-over guide, and reads no other page.
type takeOver struct {
	journey

	page manual.Page
	// home is the user's directory on the controller.
	home string
}

// newTakeOver starts with a controller whose billet has minted an authority, and reads its ID.
func newTakeOver(t *testing.T) takeOver {
	t.Helper()
	j := takeOver{journey: newJourney(t), page: manual.Guide(t, "take-over").Section("billet"), home: t.TempDir()}
	running := harness.DeploymentFor(j.cloud.Name)
	authority, err := wirecert.Mint(running, time.Now())
	failOn(t, errors.Join(err, os.Mkdir(j.stateDir, 0o700)))
	failOn(t, wirecert.NewWriter(j.stateDir, running).Install(authority))
	t.Cleanup(harness.Untouched(t, filepath.Join(j.stateDir, "ca")))

	j.id = strings.TrimSpace(j.onController(0, j.page.CodeWith("sudo cat")))
	j.cloud.Name = "billet/" + j.id + "/node-wire-authority"
	return j
}

// onController runs a block in the controller's home directory, and without root.
func (j takeOver) onController(status int, block string) string {
	j.T.Helper()
	const sudo = `sudo() { case $1 in --version) echo sudo-rs; return ;; --preserve-env=*) shift ;; esac; "$@"; }` + "\n"
	return j.run(status, "HOME="+paste.Quote(j.home)+" && cd\n"+sudo+
		strings.ReplaceAll(block, "/usr/local/bin/terraform-provider-billet", paste.Quote(j.binary)))
}

// inTerraform runs the page's block that contains text.
func (j takeOver) inTerraform(status int, text string) string {
	j.T.Helper()
	return j.run(status, j.page.CodeWith(text, "shell"))
}

// configure saves main.tf, pinned to the fingerprint in a host command's output.
func (j takeOver) configure(output string) {
	j.T.Helper()
	j.Write("main.tf", strings.Replace(fillIn(j.page.CodeWith("required_providers"), j.id),
		"FINGERPRINT", regexp.MustCompile(`SHA256:\S{43}`).FindString(output), 1))
}

func (j takeOver) installBinary() {
	j.T.Helper()
	scp := `scp() { cp "$1" ` + paste.Quote(j.home) + `/"${2#HOST:}"; }` + "\n"
	j.run(0, scp+inCheckout(j.T, j.page.CodeWith("scp ")))
	j.onController(0, j.page.CodeWith("sudo install"))
}

// finish takes the steps from the apply to the last plan.
func (j takeOver) finish() {
	j.T.Helper()
	j.wantShown(j.inTerraform(0, "terraform apply"), j.page.CodeWith("Warning"))
	j.onController(0, j.page.CodeWith(" status "))
	j.inTerraform(harness.Empty, "terraform plan")
}

func TestAccJourney_TakesOverARunningDeployment(t *testing.T) {
	t.Parallel()
	j := newTakeOver(t)
	fingerprint := j.fingerprint()
	j.installBinary()

	// Neither a skipped publish nor a mistyped ID leads to a mint.
	j.configure(harness.Fingerprint("a"))
	harness.Wants(t, j.inTerraform(1, "terraform apply"), "There is no authority to adopt")
	publish := j.page.CodeWith(" publish --")
	j.onController(1, strings.Replace(publish, "--deployment ID", "--deployment "+harness.DeploymentFor(j.id), 1))
	published := j.onController(0, publish)
	harness.Wants(t, published, j.page.Find("the line `(.+?)` in the output"), j.cloud.Name)
	harness.Wants(t, j.inTerraform(1, "terraform apply"), modulePinRefusal)
	if tags := j.cloud.Tags(j.cloud.Secret()); len(tags) > 0 {
		t.Errorf("an apply with a wrong pin wrote the tags %v", tags)
	}
	j.configure(published)
	j.finish()
	j.wantOnly(fingerprint)
	if tags := j.cloud.Tags(j.cloud.Secret()); tags["service"] != "billet" {
		t.Errorf("the default tags did not reach the adopted secret, which has %v", tags)
	}

	j.backUp()
	j.loseAndRecoverState(fingerprint)
}

// With aws-ssm, billet has published the authority itself.
func TestAccJourney_TakesOverBilletsOwnParameter(t *testing.T) {
	t.Parallel()
	j := newTakeOver(t)
	j.installBinary()
	variant := manual.Guide(t, "take-over").Section("With aws-ssm")
	const key = "arn:aws:kms:eu-west-1:123456789012:key/11111111-2222-3333-4444-555555555555"
	values := strings.NewReplacer("PREFIX", j.cloud.Prefix, "REGION", harness.TestRegion, "KEY_ARN", key)
	j.page.Text = regexp.MustCompile(`--store \S+`).
		ReplaceAllLiteralString(j.page.Text, values.Replace(variant.Find("`(--store .*?)`")))

	publish := j.page.CodeWith(" publish --")
	j.onController(0, strings.TrimSpace(publish)+" --kms-key-id "+key) // in billet's place
	j.configure(j.onController(0, strings.Replace(publish, " publish ", " status ", 1)))
	setExampleStore(j.Session, values.Replace(variant.Find("`(store = .*?)`")))
	j.finish()
}

func TestAccCompatJourney_TakeOverGrantsTheControllersAccess(t *testing.T) {
	acctest.RequirePeers(t, acctest.PeerAWS)
	programs.Require(t, "aws")
	j := newTakeOver(t)
	j.run(0, "aws --region eu-west-1 iam create-role --role-name controller-ID --assume-role-policy-document '{}'")
	j.Write("access.tf", strings.Replace(fillIn(j.page.CodeWith("role_names"), j.id), "ROLE", "controller-"+j.id, 1))
	j.installBinary()
	j.configure(j.onController(0, j.page.CodeWith(" publish --")))
	j.finish()
	policy := j.run(0, "aws --region eu-west-1 iam get-role-policy --role-name controller-ID --policy-name billet-authority-ID")
	harness.Wants(t, policy, "secretsmanager:GetSecretValue", j.cloud.Name)
}
