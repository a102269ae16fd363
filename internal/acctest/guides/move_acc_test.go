package guides_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/ansible"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/livebillet"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/hostsim"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

// moveBlock returns the only block of the guide's move that contains text.
func moveBlock(t *testing.T, text string) string {
	t.Helper()
	return printedBlock(t, "stores", "Move to a different store", text)
}

// guideMove holds the values of the placeholders in the guide's move. A file has no newRegion.
type guideMove struct{ newStore, newRegion, oldRegion string }

// block is moveBlock with the placeholders filled in.
func (m guideMove) block(t *testing.T, text string) string {
	t.Helper()
	return m.fill(t, moveBlock(t, text))
}

// fill fills in the placeholders. The later steps run in the shell of step 3, which has defined the check.
func (m guideMove) fill(t *testing.T, block string) string {
	t.Helper()
	if strings.HasPrefix(block, "moved &&") {
		check, _, _ := strings.Cut(moveBlock(t, "moved()"), "terraform apply")
		block = check + block
	}
	if m.newRegion == "" {
		block = regexp.MustCompile(` --region NEW_REGION|\|\s+grep -F '.*NEW_REGION"'`).ReplaceAllString(block, "")
	}
	return strings.NewReplacer("--store NEW_STORE", "--store "+paste.Quote(m.newStore), "NEW_STORE", m.newStore,
		"NEW_REGION", m.newRegion, "OLD_REGION", m.oldRegion, "KEY_ARN", "alias/own",
		"OLD_ACCOUNT", ownAccount, "OLD_SECRET_ID", defaultSecret).Replace(block)
}

// pageBlock returns the only block under a page's heading that contains text.
func pageBlock(t *testing.T, path, heading, text string) string {
	t.Helper()
	return manual.Read(t, path).Chapter(heading).CodeWith(text)
}

// guideDeployment is the applied and pinned controller example, with one controller that has adopted.
type guideDeployment struct {
	*harness.Session

	cloud        *harness.Cloud
	id, stateDir string
}

func newGuideDeployment(t *testing.T) guideDeployment {
	t.Helper()
	c := harness.NewCloud(t)
	// The example names its secret after the deployment, and all tests share one moto.
	d := guideDeployment{cloud: c, id: harness.DeploymentFor(c.Name), stateDir: t.TempDir()}
	d.Session = controllersExample(t, d.id, append(motoEnvironment(c), harness.StartedByTerraform)...)
	d.Apply(0)
	d.run(0, "terraform-provider-billet adopt --deployment ID --state-dir /var/lib/billet/server "+
		"--store secrets_manager=billet/ID/node-wire-authority --region eu-west-1")
	setInput(d.Session, "main.tf", pinTo(d.fingerprint()))
	return d
}

func (d guideDeployment) fingerprint() string { return hostsim.Judge(d.stateDir).Fingerprint }

// script fills in a block's placeholders. Older AWS CLIs ignore AWS_ENDPOINT_URL.
func (d guideDeployment) script(block string) string {
	block = regexp.MustCompile(`\bID\b`).ReplaceAllLiteralString(block, d.id)
	return fmt.Sprintf(`terraform-provider-billet() { %s "$@"; }
aws() { command aws --endpoint-url %s "$@"; }
`, paste.Quote(harness.Binary(d.T)), d.cloud.Proxy.URL) +
		strings.NewReplacer("FINGERPRINT", d.fingerprint(), "/var/lib/billet/server", paste.Quote(d.stateDir)).Replace(block)
}

func (d guideDeployment) environment() []string {
	return append(motoEnvironment(d.cloud), wirecert.HostRootVariable+"="+d.T.TempDir())
}

func (d guideDeployment) run(status int, block string) string {
	d.T.Helper()
	return runInSession(d.Session, status, d.script(block), d.environment()...)
}

// play is run with Ansible on the PATH.
func (d guideDeployment) play(runner *ansible.Runner, status int, block string) string {
	d.T.Helper()
	// The runner passes the path of ansible-playbook to the wrapper.
	runner.Wrapper = []string{"bash", "-c", programs.UserUmask + `PATH=$PATH:${0%/*}; ansible-playbook() { "$0" "$@"; }; cd ` +
		paste.Quote(d.Path("")) + "\n" + d.script(block)}
	runner.Environment = slices.Concat(d.environment(), terraformOnPath(d.T),
		[]string{"TF_CLI_CONFIG_FILE=" + d.Path(".terraform-cli/terraformrc")})
	result := runner.Play()
	if result.Status != status {
		d.T.Fatalf("%s\nexit status %d, want %d:\n%s", block, result.Status, status, result.Output)
	}
	return result.Output
}

// writeInventory describes a controller on this machine whose billet is stopped. binary is where the
// controller has the provider.
func (d guideDeployment) writeInventory(binary string) {
	t, dir := d.T, d.T.TempDir()
	account, err := user.Current()
	failOn(t, err)
	group, err := user.LookupGroupId(account.Gid)
	failOn(t, err)
	livebillet.ServeScript(t, filepath.Join(dir, "billet"), func(arguments []string) (string, error) {
		switch command := strings.Join(arguments, " "); {
		case strings.HasPrefix(command, "ca rotate "):
			_, _, err := hostsim.RotateUnnamed(t.Context(), d.stateDir)
			return "", err
		case strings.HasPrefix(command, "ca retire ") && slices.Contains(arguments, "--force"):
			return "", hostsim.Retire(t.Context(), d.stateDir)
		default:
			return "", fmt.Errorf("unexpected command %q", command)
		}
	})
	livebillet.ServeScript(t, filepath.Join(dir, "systemctl"), func([]string) (string, error) {
		return "LoadState=loaded\nActiveState=inactive\nSubState=dead\nMainPID=0\nNRestarts=0\n", nil
	})
	// The listener only reserves the port. The playbooks do not probe a loopback address.
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	failOn(t, err)
	t.Cleanup(func() { failOn(t, listener.Close()) })
	connecttest.WriteFile(t, dir, "billet.yaml",
		fmt.Sprintf("server:\n  listen: %q\n  state_dir: %q\n", listener.Addr(), d.stateDir))
	d.Write("inventory.yaml", fmt.Sprintf(`control_plane:
  hosts:
    controller:
      ansible_connection: local
      ansible_become: false
      billet_service_user: %q
      billet_service_group: %q
      authority_binary: %q
      authority_dir: %q
      authority_billet_binary: %q
      authority_billet_config: %q
      authority_environment: { PATH: %q }
      authority_settle_seconds: 0
      authority_no_nodes: true
`, account.Username, group.Name, binary, d.stateDir, filepath.Join(dir, "billet"),
		filepath.Join(dir, "billet.yaml"), dir+":"+os.Getenv("PATH")))
}

// wantVariables checks the output ansible_vars, apart from the deployment and the fingerprint.
func (d guideDeployment) wantVariables(store map[string]string) {
	d.T.Helper()
	var got map[string]string
	failOn(d.T, json.Unmarshal([]byte(terraformOutput(d.T, d.Session, "-json", "ansible_vars")), &got))
	want := map[string]string{"authority_deployment": d.id, "authority_fingerprint": d.fingerprint()}
	maps.Copy(want, store)
	if !maps.Equal(got, want) {
		d.T.Errorf("ansible_vars is %v, want %v", got, want)
	}
}

func (d guideDeployment) status(status int, store string) string {
	d.T.Helper()
	return d.run(status, "terraform-provider-billet status --state-dir /var/lib/billet/server --region eu-west-1 --store "+store)
}

const notMoved = "Stop: Terraform does not use the new store and region."

func TestAccStoresGuide_MoveToAnotherRegionNeverDeletesSecretInUse(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	d := newGuideDeployment(t)
	const store = "secrets_manager=billet/ID/node-wire-authority"
	move := guideMove{newStore: store, newRegion: "us-east-2", oldRegion: "eu-west-1"}
	d.run(0, move.block(t, " publish "))

	// Only the provider's region is changed.
	d.Write("main.tf", strings.Replace(d.run(0, "cat main.tf"), "eu-west-1", "us-east-2", 1))
	harness.Wants(t, d.run(1, move.block(t, "terraform apply")), "Apply complete", notMoved)
	harness.Wants(t, d.run(1, move.block(t, "delete-secret")), notMoved)
	d.status(0, store)

	setInput(d.Session, "main.tf", `region = "us-east-2"`)
	harness.Wants(t, d.run(0, move.block(t, "terraform apply")), `"authority_region":"us-east-2"`)
	d.run(0, move.block(t, "delete-secret"))
	harness.Wants(t, d.run(0, "aws secretsmanager describe-secret --region eu-west-1 "+
		"--secret-id billet/ID/node-wire-authority"), "DeletedDate")
	d.Plan(harness.Empty)
}

func TestAccStoresGuide_RotationFollowsMovedStore(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	runner, d := ansible.New(t), newGuideDeployment(t)
	d.writeInventory(harness.Binary(t))
	old := d.fingerprint()
	d.run(0, "terraform output -json ansible_vars >stale.json")

	move := guideMove{newStore: "ssm_parameter=/billet/ID", newRegion: "eu-west-1", oldRegion: "eu-west-1"}
	setExampleStore(d.Session, fillIn(move.block(t, "store = "), d.id))
	// The publish was skipped.
	harness.Wants(t, d.run(1, move.block(t, "terraform apply")), "Published authority is missing")
	d.run(0, strings.TrimSpace(move.block(t, " publish "))+" --kms-key-id alias/own")
	d.play(runner, harness.Changes, moveBlock(t, "--check")) // the apply was skipped
	harness.Wants(t, d.run(1, move.block(t, "delete-secret")), notMoved)
	harness.Wants(t, d.run(0, move.block(t, "terraform apply")), `"ssm_parameter=/billet/`+d.id+`"`)

	key := newRecipient(t)
	d.Write("ops.asc", key.publicKey)
	backUp := func(status int, kind string) string {
		t.Helper()
		script := d.script(strings.Replace(backUpScript(t, kind), "PREFIX", "/billet/ID", 1))
		return runInSession(d.Session, status, script, append(d.environment(), key.keyring)...)
	}
	harness.Wants(t, backUp(0, harness.InParameterStore), old)

	d.play(runner, 0, moveBlock(t, "--check"))
	d.run(0, move.block(t, "delete-secret"))

	// Whatever still names the old store fails.
	harness.Wants(t, backUp(1, harness.InSecretsManager), "InvalidRequestException")
	harness.Wants(t, d.play(runner, 2, "ansible-playbook -i inventory.yaml -e @stale.json billetdev.authority.rotate"),
		"deletion")
	if got := d.fingerprint(); got != old {
		t.Fatalf("the controller holds %s after a refused rotation, want %s", got, old)
	}

	d.play(runner, 0, printedBlock(t, "ca-rotation", "Rotate", "authority.rotate"))
	d.status(0, "ssm_parameter=/billet/ID")
	harness.Wants(t, d.Plan(harness.Changes), "Published authority was rotated", d.fingerprint(), old)
}

func TestAccControllersExample_VariablesFollowEveryKindOfStore(t *testing.T) {
	t.Parallel()
	programs.Require(t, "aws")
	d := newGuideDeployment(t)
	move := func(flags, store string) {
		t.Helper()
		d.run(0, strings.Replace(moveBlock(t, " publish "), "--store NEW_STORE --region NEW_REGION", flags, 1))
		setExampleStore(d.Session, "store = { "+store+" }")
		d.Apply(0)
	}
	secret, prefix := "billet/"+d.id+"/node-wire-authority", "/billet/"+d.id
	d.wantVariables(map[string]string{"authority_store": "secrets_manager=" + secret, "authority_region": "eu-west-1"})

	move("--store ssm_parameter=/billet/ID --region eu-west-1 --kms-key-id alias/own",
		fmt.Sprintf(`ssm_parameter = { prefix = %q, region = "eu-west-1", kms_key_id = "alias/own" }`, prefix))
	d.wantVariables(map[string]string{
		"authority_store": "ssm_parameter=" + prefix, "authority_region": "eu-west-1", "authority_kms_key_id": "alias/own",
	})

	file := d.cloud.Store
	move("--store file="+paste.Quote(file), fmt.Sprintf("file = { path = %q }", file))
	d.wantVariables(map[string]string{"authority_store": "file=" + file})
	toFile := guideMove{newStore: "file=" + file, oldRegion: "eu-west-1"}
	d.run(0, strings.Replace(toFile.block(t, "delete-parameter"), "OLD_PREFIX", prefix, 1))
	harness.Wants(t, d.status(2, "ssm_parameter="+prefix), "absent")

	d.run(0, "terraform-provider-billet publish --deployment ID --state-dir /var/lib/billet/server "+
		"--region us-east-2 --store secrets_manager="+secret)
	arn := strings.TrimSpace(d.run(0,
		"aws secretsmanager describe-secret --region us-east-2 --query ARN --output text --secret-id "+secret))
	move("--store secrets_manager="+arn, fmt.Sprintf("secrets_manager = { secret_id = %q }", arn))
	d.wantVariables(map[string]string{"authority_store": "secrets_manager=" + arn, "authority_region": "us-east-2"})
	toARN := guideMove{newStore: "secrets_manager=" + arn, newRegion: "us-east-2"}
	deletion := toARN.fill(t, manual.Guide(t, "stores").Find("`(moved && rm OLD_PATH)`"))
	d.run(0, strings.Replace(deletion, "OLD_PATH", paste.Quote(file), 1))
	harness.Wants(t, d.status(2, "file="+paste.Quote(file)), "absent")

	move("--store ssm_parameter=/billet/ID --region us-west-2",
		fmt.Sprintf(`ssm_parameter = { prefix = %q, region = "us-west-2" }`, prefix))
	d.wantVariables(map[string]string{"authority_store": "ssm_parameter=" + prefix, "authority_region": "us-west-2"})
	d.Plan(harness.Empty)
}
