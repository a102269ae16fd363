package slips_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
)

const (
	productionID, stagingID, mistypedID = "0123456789abcdef0123456789abcdef", "9b1f64c0d27e48a5b3c8e07f5a6d12e4",
		"0123456789abcdef0123456789abcdee"
	stagingRegion, emptyRegion = "us-east-2", "eu-north-1"
)

// authorityInputs is what a run is given. state is the content of Terraform's state file, or "".
type authorityInputs struct{ id, secret, region, stateDir, fingerprint, state string }

// authoritySetup is how both systems are configured.
type authoritySetup struct {
	sharedID bool
	// onController gives the resource a state_dir. guarded adds the guide's guards, and --fingerprint.
	onController, guarded bool
	// inheritsRegion sets the region in the provider block, and not in the store.
	inheritsRegion bool
}

// authorityWorld is a healthy production and a healthy staging. Staging's authority is also published
// under production's name in staging's region, so that a slip of the region alone finds an authority.
type authorityWorld struct {
	authoritySetup
	t                   *testing.T
	cloud               *harness.Cloud
	session             *harness.Session
	production, staging authorityInputs
	stores              []authorityInputs
}

func newAuthorityWorld(t *testing.T, setup authoritySetup) *authorityWorld {
	w := &authorityWorld{authoritySetup: setup, t: t, cloud: harness.NewCloud(t), session: harness.NewSession(t, "")}
	w.production = w.create(productionID, w.cloud.Name)
	if setup.sharedID {
		w.staging = w.create(productionID, w.cloud.Name+"-staging")
	} else {
		w.staging = w.create(stagingID, w.cloud.Name+"-staging")
	}
	replica := w.staging
	replica.secret, replica.region = w.production.secret, stagingRegion
	w.mustRun(replica, "publish")
	w.stores = []authorityInputs{w.production, w.staging, replica}
	return w
}

func (w *authorityWorld) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// create mints on a controller, publishes and applies.
func (w *authorityWorld) create(id, secret string) authorityInputs {
	authority, err := wirecert.Mint(id, time.Now())
	w.must(err)
	system := authorityInputs{id: id, secret: secret, region: harness.TestRegion, stateDir: w.t.TempDir(),
		fingerprint: authority.Info().Fingerprint}
	w.must(wirecert.NewWriter(system.stateDir, id).Install(authority))
	w.mustRun(system, "publish")
	w.mustRun(system, "adopt") // writes deployment-id
	w.configure(system, "")
	w.session.Apply(0)
	system.state = w.session.State()
	return system
}

func (w *authorityWorld) configure(in authorityInputs, settings string) {
	if w.onController {
		settings += fmt.Sprintf("\nstate_dir = %q", in.stateDir)
	}
	if w.guarded {
		settings += "\n" + manual.Guide(w.t, "controllers").CodeWith("postcondition {")
	}
	exported, err := json.Marshal(map[string]string{"authority_fingerprint": in.fingerprint})
	w.must(err)
	w.session.Write("authority.json", string(exported))
	provider, ownRegion := w.cloud.Provider(""), strconv.Quote(in.region)
	if w.inheritsRegion {
		provider, ownRegion = strings.Replace(provider, harness.TestRegion, in.region, 1), "null"
	}
	w.session.Configure(provider + fmt.Sprintf(`
resource "billet_wire_authority" "test" {
  deployment = %q
  store      = { secrets_manager = { secret_id = %q, region = %s } }
  %s
}`, in.id, in.secret, ownRegion, settings))
	if w.must(os.RemoveAll(w.session.Path("terraform.tfstate"))); in.state != "" {
		w.session.Write("terraform.tfstate", in.state)
	}
}

// terraform returns the warnings and errors of a command, whatever its exit status.
func (w *authorityWorld) terraform(in authorityInputs, settings string, arguments ...string) string {
	w.configure(in, settings)
	run, err := w.session.Terraform().RunRecorded(w.t.Context(), append(arguments, "-json")...)
	w.must(err)
	var text strings.Builder
	for line := range strings.Lines(run.Output()) {
		var event struct {
			Diagnostic *struct{ Severity, Summary, Detail string }
		}
		if json.Unmarshal([]byte(line), &event) == nil && event.Diagnostic != nil {
			fmt.Fprintf(&text, "%s: %s\n\n%s\n\n", event.Diagnostic.Severity, event.Diagnostic.Summary, event.Diagnostic.Detail)
		}
	}
	return text.String()
}

// commandLine completes a host command, which may have flags of its own, with the inputs.
func (w *authorityWorld) commandLine(in authorityInputs, command string) string {
	flags := []string{"--deployment", in.id, "--state-dir", in.stateDir, "--store", "secrets_manager=" + in.secret,
		"--region", in.region}
	if w.guarded {
		flags = append(flags, "--fingerprint", in.fingerprint)
	}
	return "terraform-provider-billet " + command + " " + paste.Command(flags...)
}

func (w *authorityWorld) mustRun(in authorityInputs, command string) {
	w.t.Helper()
	if output, status := w.shell(w.commandLine(in, command)); status != 0 {
		w.t.Fatal(output)
	}
}

func (w *authorityWorld) shell(script string) (output string, status int) {
	mirror, err := harness.BuiltProvider()
	w.must(err)
	shell := programs.Command(w.t, "bash", "-c", fmt.Sprintf(`terraform-provider-billet() { %s "$@"; }; %s`,
		paste.Quote(acctest.ProviderBinary(mirror)), script))
	shell.Dir = w.t.TempDir()
	shell.Env = []string{"HOME=" + shell.Dir, wirecert.HostRootVariable + "=" + shell.Dir,
		"AWS_ENDPOINT_URL=" + w.cloud.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=AKIDHOST", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey}
	printed, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		w.t.Fatal(err)
	}
	return string(printed), shell.ProcessState.ExitCode()
}

func inRegion(region string) func(*secretsmanager.Options) {
	return func(o *secretsmanager.Options) { o.Region = region }
}

// keys returns the files of both controllers, and the current version of each store.
func (w *authorityWorld) keys() string {
	var all strings.Builder
	for _, system := range w.stores {
		// Without the stage, moto returns the first version even after a publish.
		value, err := w.cloud.Secrets.GetSecretValue(w.t.Context(),
			&secretsmanager.GetSecretValueInput{SecretId: &system.secret, VersionStage: new("AWSCURRENT")}, inRegion(system.region))
		w.must(err)
		all.WriteString(*value.VersionId + harness.Tree(w.t, filepath.Join(system.stateDir, "ca"),
			filepath.Join(system.stateDir, "deployment-id")))
	}
	return all.String()
}

// emptyStrayStore deletes what a publish has put into a store of neither system.
func (w *authorityWorld) emptyStrayStore(in authorityInputs) {
	for _, system := range w.stores {
		if system.secret == in.secret && system.region == in.region {
			return
		}
	}
	_, err := w.cloud.Secrets.DeleteSecret(w.t.Context(),
		&secretsmanager.DeleteSecretInput{SecretId: &in.secret, ForceDeleteWithoutRecovery: new(true)}, inRegion(in.region))
	if !errors.As(err, new(*types.ResourceNotFoundException)) {
		w.must(err)
	}
}
