package remedies_test

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/service/secretsmanager"
	"github.com/aws/aws-sdk-go-v2/service/secretsmanager/types"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert"
	"github.com/billetdev/terraform-provider-billet/internal/wirecert/wirecerttest"
)

const (
	productionID, stagingID, mistypedID = wirecerttest.Deployment, "9b1f64c0d27e48a5b3c8e07f5a6d12e4",
		"0123456789abcdef0123456789abcdee"
	stagingRegion, emptyRegion = "us-east-2", "eu-north-1"
)

// content is what a host or a store holds: CURRENT, CURRENT+PREVIOUS, or one of the constants.
type content string

const (
	wiped content = "nothing"
	lost  content = "only the marker"
)

func (c content) names() []string { return strings.Split(string(c), "+") }

// authorityInputs is what a run is given. state is the content of Terraform's state file, or "".
type authorityInputs struct{ id, place, region, stateDir, fingerprint, state string }

func (in authorityInputs) on(stateDir string) authorityInputs {
	in.stateDir = stateDir
	return in
}

// authoritySetup is how both systems are configured.
type authoritySetup struct {
	kind, stagingID string
	// onController gives the resource a state_dir. pinned uses the module, or with state_dir a
	// postcondition. An unpinned store inherits its region from the provider.
	onController, pinned bool
}

// authorityWorld is a production and a staging. In AWS, staging's authority is also published under
// production's name in staging's region, so that a slip of the region alone finds an authority.
type authorityWorld struct {
	authoritySetup
	t       *testing.T
	given   authorityCase
	cloud   *harness.Cloud
	session *harness.Session
	// pairs holds authorities by name. As in billet v0.3.24, no certificate names its predecessor.
	pairs map[string]wirecerttest.Pair
	// states holds production's state after an apply, by what that apply accepted.
	states              map[content]string
	production, staging authorityInputs
	others              []authorityInputs
	// peer is the state directory of production's second controller, and node is a node's TLS directory.
	peer, node      string
	nodeCertificate *x509.Certificate
}

func newAuthorityWorld(t *testing.T, setup authoritySetup) *authorityWorld {
	programs.Require(t, "openssl")
	w := &authorityWorld{authoritySetup: setup, t: t, cloud: harness.NewCloud(t), session: harness.NewSession(t, ""),
		pairs: map[string]wirecerttest.Pair{}, states: map[content]string{}, peer: t.TempDir(), node: t.TempDir()}
	for _, name := range []string{"OLD", "NEW", "OTHER", "STRANGER"} {
		w.pairs[name] = w.newPair(wirecerttest.Options{})
	}
	w.pairs["REISSUED"] = w.newPair(wirecerttest.Options{Key: w.pairs["OLD"].Key})

	// Every printed command must quote these paths.
	root := filepath.Join(t.TempDir(), "it's $HOME & a name that Terraform would wrap")
	w.must(os.Mkdir(root, 0o700))
	w.cloud.Store = filepath.Join(root, "published copy.json")
	place := map[string]string{"file": w.cloud.Store, harness.InSecretsManager: w.cloud.Name, harness.InParameterStore: w.cloud.Prefix}[w.kind]
	w.production = authorityInputs{id: productionID, place: place, region: harness.TestRegion, stateDir: filepath.Join(root, "two words")}

	w.staging = authorityInputs{id: setup.stagingID, place: place + "-staging", region: harness.TestRegion, stateDir: t.TempDir()}
	w.staging.fingerprint = w.mint(w.staging.stateDir, w.staging.id)
	w.others = []authorityInputs{w.staging}
	if w.kind != "file" {
		replica := w.staging
		replica.place, replica.region = place, stagingRegion
		w.others = append(w.others, replica)
	}
	for _, system := range w.others {
		w.mustRun(system, "authority publish")
	}
	w.must(os.CopyFS(w.session.Path("authority"), os.DirFS(filepath.Join(acctest.Root(), "modules", "authority"))))
	w.configure(w.staging, "")
	w.session.Run(0, "get")
	w.session.Apply(0)
	w.staging.state = w.session.State()
	return w
}

// arrange returns a copy of the world in which production is as the case describes.
func (w authorityWorld) arrange(t *testing.T, c authorityCase) *authorityWorld {
	accepted := cmp.Or(c.accepted, "OLD")
	c.want = cmp.Or(c.want, accepted)
	w.t, w.session.T, w.given = t, t, c
	w.production.fingerprint = w.pairs[accepted.names()[0]].Fingerprint
	if w.states[accepted] == "" {
		w.install(w.production.stateDir, accepted)
		w.put(accepted)
		w.apply("")
		w.states[accepted] = w.production.state
	}
	w.production.state = w.states[accepted]
	w.install(w.production.stateDir, cmp.Or(c.host, accepted))
	w.install(w.peer, cmp.Or(c.peer, c.want))
	w.put(cmp.Or(c.store, accepted))
	w.removeCopies()
	w.issue(c.want.names()[len(c.want.names())-1])
	if c.then != nil {
		c.then(&w)
	}
	return &w
}

// checkHealth requires the wanted authority on the host and in the store, and an empty plan.
func (w *authorityWorld) checkHealth() {
	state, err := wirecert.Read(w.production.stateDir, productionID)
	if err != nil || state.Authority == nil {
		w.t.Fatalf("the controller has no authority: %v", err)
	}
	var held, wanted []byte
	for _, name := range []string{wirecert.CertificateName, wirecert.PreviousCertificateName} {
		if pem, err := os.ReadFile(wirecert.Path(w.production.stateDir, name)); err == nil {
			held = append(held, pem...)
		}
	}
	for _, name := range w.given.want.names() {
		wanted = append(wanted, w.pairs[name].CertificatePEM...)
	}
	if !slices.Equal(held, wanted) {
		w.t.Errorf("the controller does not hold %s", w.given.want)
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(held)
	if _, err := w.nodeCertificate.Verify(x509.VerifyOptions{Roots: roots}); err != nil {
		w.t.Errorf("the node is cut off: %v", err)
	}
	w.mustRun(w.production, "authority status")
	w.configure(w.production, "")
	w.session.Run(harness.Empty, "plan", "-detailed-exitcode")
}

func (w *authorityWorld) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

func (w *authorityWorld) newPair(options wirecerttest.Options) wirecerttest.Pair {
	pair, err := wirecerttest.NewPair(options)
	w.must(err)
	return pair
}

// issue gives the node a certificate. The node's bundle lists retired authorities too.
func (w *authorityWorld) issue(signer string) {
	leaf := w.newPair(wirecerttest.Options{Issuer: w.pairs[signer].Certificate, IssuerKey: w.pairs[signer].Key,
		Change: func(c *x509.Certificate) {
			c.Subject.CommonName, c.IsCA, c.MaxPathLenZero, c.KeyUsage = "node", false, false, x509.KeyUsageDigitalSignature
		}})
	w.nodeCertificate = leaf.Certificate
	w.must(os.WriteFile(filepath.Join(w.node, "node.crt"), leaf.CertificatePEM, 0o600))
	w.must(os.WriteFile(filepath.Join(w.node, "ca.crt"), slices.Concat(w.pairs["OLD"].CertificatePEM, w.pairs["NEW"].CertificatePEM), 0o600))
}

// mint does what billet does on an empty host, and returns the fingerprint.
func (w *authorityWorld) mint(stateDir, id string) string {
	w.must(os.WriteFile(filepath.Join(stateDir, "deployment-id"), []byte(id+"\n"), 0o600))
	return w.cloud.Mint(stateDir, wirecerttest.Options{Deployment: id})
}

// install replaces everything in a state directory, and returns the directory.
func (w *authorityWorld) install(stateDir string, held content) string {
	w.must(errors.Join(os.RemoveAll(stateDir), os.Mkdir(stateDir, 0o700),
		os.WriteFile(filepath.Join(stateDir, "deployment-id"), []byte(productionID+"\n"), 0o600)))
	switch names := held.names(); {
	case held == wiped:
	case held == lost:
		w.must(os.WriteFile(wirecert.Path(stateDir, wirecert.MarkerName), []byte(productionID+"\n"), 0o644))
	case len(names) == 1:
		w.must(wirecerttest.Write(stateDir, wirecerttest.Files(productionID, w.pairs[names[0]], nil)))
	default:
		w.must(wirecerttest.Write(stateDir, wirecerttest.Files(productionID, w.pairs[names[0]], new(w.pairs[names[1]]))))
	}
	return stateDir
}

// put overwrites or deletes production's store, as a different program would.
func (w *authorityWorld) put(held content) {
	source := w.install(w.t.TempDir(), held)
	switch {
	case w.kind == "file" && held == wiped:
		w.must(os.RemoveAll(w.cloud.Store))
	case w.kind == "file":
		w.cloud.Publish(source)
	case w.kind == harness.InParameterStore:
		w.cloud.PublishTo(w.cloud.Parameter(), source)
	case held == wiped:
		w.deleteSecret(w.production)
	default:
		w.cloud.PublishTo(w.cloud.Secret(), source)
	}
}

// removeCopies deletes what earlier cases have left beside a file store, where restore would find keys.
func (w *authorityWorld) removeCopies() {
	copies, err := filepath.Glob(w.cloud.Store + ".superseded-*")
	w.must(err)
	for _, path := range copies {
		w.must(os.Remove(path))
	}
}

func (w *authorityWorld) configure(in authorityInputs, settings string) {
	provider, region := w.cloud.Provider(""), strconv.Quote(in.region)
	if !w.pinned {
		provider, region = strings.Replace(provider, harness.TestRegion, in.region, 1), "null"
	}
	store := map[string]string{"file": "path = %q", harness.InSecretsManager: "secret_id = %q, region = " + region,
		harness.InParameterStore: "prefix = %q, region = " + region}[w.kind]
	block := `resource "billet_wire_authority" "test"`
	if w.onController {
		settings += fmt.Sprintf("\nstate_dir = %q", in.stateDir)
	}
	if w.pinned && w.onController {
		settings += "\n" + manual.Read(w.t, "internal/acctest/guides/testdata/pasted/guards.hcl").Text
		w.session.Write("authority.json", fmt.Sprintf(`{"authority_fingerprint": %q}`, in.fingerprint))
	} else if w.pinned {
		block, settings = `module "billet_authority"`, settings+fmt.Sprintf("\nsource = \"./authority\"\nfingerprint = %q", in.fingerprint)
	}
	w.session.Configure(provider + fmt.Sprintf(`
%s {
  deployment = %q
  store      = { %s = { %s } }
  %s
}`, block, in.id, w.kind, fmt.Sprintf(store, in.place), settings))
	w.must(os.RemoveAll(w.session.Path("terraform.tfstate")))
	if in.state != "" {
		w.session.Write("terraform.tfstate", in.state)
	}
}

// terraform returns the warnings and errors of a command, whatever its exit status.
func (w *authorityWorld) terraform(in authorityInputs, settings, command string, arguments ...string) string {
	w.configure(in, settings)
	run, err := w.session.Terraform().RunRecorded(w.t.Context(), append([]string{command, "-json"}, arguments...)...)
	w.must(err)
	var text strings.Builder
	for _, d := range acctest.Diagnostics(run.Output()) {
		fmt.Fprintf(&text, "%s: %s\n\n%s\n\n", d.Severity, d.Summary, d.Detail)
	}
	return text.String()
}

func (w *authorityWorld) apply(settings string, arguments ...string) {
	w.configure(w.production, settings)
	w.session.Apply(0, arguments...)
	w.production.state = w.session.State()
}

// pinAndApply moves the pin to the authority that the reader keeps.
func (w *authorityWorld) pinAndApply(settings string) {
	w.production.fingerprint = w.pairs[w.given.want.names()[0]].Fingerprint
	w.apply(settings)
}

func (w *authorityWorld) mustRun(in authorityInputs, script string) string {
	w.t.Helper()
	output, status := w.shell(in, script)
	if status != 0 {
		w.t.Fatalf("exit status %d:\n%s", status, output)
	}
	return output
}

// shell runs a script in which the guides' function authority has the inputs.
func (w *authorityWorld) shell(in authorityInputs, script string) (output string, status int) {
	flags := []string{"--deployment", in.id, "--state-dir", in.stateDir, "--store", w.kind + "=" + in.place}
	if w.kind != "file" {
		flags = append(flags, "--region", in.region)
	}
	shell := programs.Command(w.t, "bash", "-c", programs.UserUmask+fmt.Sprintf(`terraform-provider-billet() { %s "$@"; }
authority() { terraform-provider-billet "$@" %s; }
%s`, paste.Quote(harness.Binary(w.t)), paste.Command(flags...), script))
	shell.Dir = w.t.TempDir()
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + shell.Dir, wirecert.HostRootVariable + "=" + shell.Dir,
		"AWS_ENDPOINT_URL=" + w.cloud.Proxy.URL, "AWS_EC2_METADATA_DISABLED=true",
		"AWS_ACCESS_KEY_ID=AKIDHOST", "AWS_SECRET_ACCESS_KEY=" + harness.TestSecretKey}
	text, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		w.t.Fatal(err)
	}
	return string(text), shell.ProcessState.ExitCode()
}

func inRegion(region string) func(*secretsmanager.Options) {
	return func(o *secretsmanager.Options) { o.Region = region }
}

// keysOf returns a text that changes with the files of each system's controller, and with its store.
func (w *authorityWorld) keysOf(systems ...authorityInputs) string {
	var all strings.Builder
	for _, system := range systems {
		all.WriteString(harness.Tree(w.t, filepath.Join(system.stateDir, "ca"), filepath.Join(system.stateDir, "deployment-id")))
		switch w.kind {
		case "file":
			all.WriteString(harness.Tree(w.t, system.place))
		case harness.InParameterStore:
			report, _ := w.shell(system, "authority status")
			all.WriteString(report)
		default:
			// Without the stage, moto returns the first version even after a publish.
			value, err := w.cloud.Secrets.GetSecretValue(w.t.Context(),
				&secretsmanager.GetSecretValueInput{SecretId: &system.place, VersionStage: new("AWSCURRENT")}, inRegion(system.region))
			if !errors.As(err, new(*types.ResourceNotFoundException)) {
				w.must(err)
				all.WriteString(*value.VersionId)
			}
		}
	}
	return all.String()
}

// emptyStrayStore deletes what a publish has put into a store of neither system.
func (w *authorityWorld) emptyStrayStore(in authorityInputs) {
	isNamed := func(system authorityInputs) bool { return system.place == in.place && system.region == in.region }
	if !isNamed(w.production) && !slices.ContainsFunc(w.others, isNamed) {
		w.deleteSecret(in)
	}
}

func (w *authorityWorld) deleteSecret(in authorityInputs) {
	_, err := w.cloud.Secrets.DeleteSecret(w.t.Context(),
		&secretsmanager.DeleteSecretInput{SecretId: &in.place, ForceDeleteWithoutRecovery: new(true)}, inRegion(in.region))
	if !errors.As(err, new(*types.ResourceNotFoundException)) {
		w.must(err)
	}
}
