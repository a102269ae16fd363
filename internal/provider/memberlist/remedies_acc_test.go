package memberlist_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// restoreScript marks the printed command that runs the script.
const restoreScript = "restore-key.sh"

// operator pastes printed commands into a shell whose kubectl points at the test cluster.
type operator struct {
	*harness.Session
	env *harness.Environment
}

func operatorOf(s *harness.Session, w *harness.Environment) operator {
	s.T.Helper()
	programs.Require(s.T, "bash", "kubectl", "openssl")
	s.Write(restoreScript, acctest.ExampleText(s.T, "restore-key/"+restoreScript))
	return operator{s, w}
}

// useDocumentedRole makes Terraform and kubectl a ServiceAccount with the Role of the permissions
// guide, and with the additional verbs on the Secret.
func useDocumentedRole(t *testing.T, w *harness.Environment, verbs ...string) {
	t.Helper()
	text := manual.Guide(t, "permissions").Code("yaml")[0]
	var role rbacv1.Role
	must(t, yaml.UnmarshalStrict([]byte(text), &role))
	role.Rules[0].Verbs = append(role.Rules[0].Verbs, verbs...)
	account := w.Cluster.Account(t, w.Namespace, strings.Join(append(verbs, "terraform"), "-"), role.Rules...)
	config := rest.AnonymousClientConfig(w.Cluster.Config)
	config.BearerToken = account.Token
	w.Kubeconfig = filepath.Join(t.TempDir(), "kubeconfig")
	must(t, acctest.WriteKubeconfig(w.Kubeconfig, config))
}

func newOperator(t *testing.T, arguments string) (operator, *harness.Environment) {
	t.Helper()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	useDocumentedRole(t, w)
	o := operatorOf(harness.NewSession(t, w.Config(arguments)), w)
	o.Apply(0)
	return o, w
}

// shell returns what the command printed, and its exit status.
func (o operator) shell(command string) (string, int) {
	o.T.Helper()
	shell := exec.CommandContext(o.T.Context(), "sh", "-c", programs.UserUmask+command)
	shell.Dir = o.Path(".")
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + o.Path("."), "KUBECONFIG=" + o.env.Kubeconfig}
	printed, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		o.T.Fatal(err)
	}
	harness.WantsNot(o.T, string(printed), strings.TrimSpace(harness.KeyLine("a")))
	return string(printed), shell.ProcessState.ExitCode()
}

func (o operator) paste(exitCode int, output, marker string) string {
	o.T.Helper()
	command := harness.Pasted(o.T, output, marker)
	printed, got := o.shell(command)
	if got != exitCode {
		o.T.Fatalf("%s\nexit status %d, want %d\n%s", command, got, exitCode, printed)
	}
	return printed
}

func (o operator) backup() string {
	o.T.Helper()
	content, err := os.ReadFile(o.Path("keys.backup"))
	must(o.T, err)
	return string(content)
}

func (o operator) removeBackup() {
	o.T.Helper()
	must(o.T, os.Remove(o.Path("keys.backup")))
}

func (o operator) wantsOriginalKeys() {
	o.T.Helper()
	secret := o.env.Secret()
	if string(secret.Data["keys"]) != harness.KeyLine("a")+harness.KeyLine("b") || len(secret.Annotations) > 0 {
		o.T.Fatal("the Secret has different keys, or an annotation that may copy them")
	}
}

// changesNothing pastes the command, and fails if the command writes a Secret in the namespace.
func (o operator) changesNothing(situation, command string) {
	o.T.Helper()
	before := o.env.Secrets()
	said, _ := o.shell(command)
	if o.env.Secrets() != before {
		o.T.Errorf("%s: the command wrote a Secret:\n%s\n%s", situation, command, said)
	}
}

// sparesOtherCluster pastes the command while kubectl reaches a different Secret with its own key.
// A second namespace stands in for the second cluster.
func (o operator) sparesOtherCluster(command string) {
	o.T.Helper()
	other := operator{o.Session, harness.NewEnvironment(o.T)} // as an administrator, so RBAC protects nothing
	other.env.Put(harness.KeyLine("z"))
	other.changesNothing("wrong context", strings.ReplaceAll(command, o.env.Namespace, other.env.Namespace))
}

// restoresOnly checks that a restore command writes only the right backup, and only to its Secret.
func (o operator) restoresOnly(letter, command string) {
	o.T.Helper()
	o.changesNothing("no backup", command)
	for situation, backup := range map[string]string{
		"empty backup": "", "backup of a retired key": harness.KeyLine("r"),
		"backup that has the key in second place": harness.KeyLine("r") + harness.KeyLine(letter),
		"junk in the second line":                 harness.KeyLine(letter) + "junk!\n",
		"second key of 20 bytes":                  harness.KeyLine(letter) + strings.Repeat("A", 27) + "=\n",
		"two keys in one line":                    strings.TrimSpace(harness.KeyLine(letter)) + " " + harness.KeyLine("r"),
	} {
		o.Write("keys.backup", backup)
		o.changesNothing(situation, command)
	}
	o.Write("keys.backup", harness.KeyLine(letter))
	o.sparesOtherCluster(command)
	said, _ := o.shell(command)
	if stored(o.T, o.env) != harness.KeyLine(letter) {
		o.T.Fatalf("the right backup was not restored:\n%s", said)
	}
	o.env.Remove()
	o.env.Put(harness.KeyLine("n"))
	o.changesNothing("antrea-controller has generated a key since", command)
	o.removeBackup()
}

func (o operator) rotateElsewhere() {
	o.env.Put(harness.KeyLine("c"))
	o.Apply(0, "-refresh-only")
}

func (o operator) forget(config string) {
	o.Run(0, "state", "rm", harness.SecretAddress)
	o.Configure(config)
}

func TestAccRestoreScript_MakesSecretMutable(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, rotateAt("1"))
	secret := w.Secret()
	secret.Immutable, secret.Labels = new(true), map[string]string{"team": "network"}
	w.Update(secret)
	o.Configure(w.Config(keysWO("c") + "\n" + rotateAt("2")))
	output, before := o.Apply(harness.Refused), w.Secret()
	harness.Wants(t, o.paste(1, output, restoreScript), "could not be deleted")
	w.Unchanged(before)

	// An account that may delete but not create must not begin.
	w.Reader("get", "delete")
	harness.Wants(t, o.paste(1, output, restoreScript), "you may not create")
	w.Unchanged(before)

	useDocumentedRole(t, w, "delete")
	o.Write("keys.backup", harness.KeyLine("a")) // lacks the secondary key, which must survive
	o.paste(0, output, restoreScript)
	o.wantsOriginalKeys()
	harness.Wants(t, o.paste(0, output, restoreScript), "already holds")
	o.Apply(0)
	if got := w.Secret(); string(got.Data["keys"]) != harness.KeyLine("c") || got.Labels["team"] != "network" {
		t.Error("the key was not rotated, or the label was lost")
	}
}

func TestAccRestoreScript_SavesKeysOfTerminatingSecret(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, "")
	setFinalizers := func(names ...string) {
		secret := w.Secret()
		secret.Finalizers = names
		w.Update(secret)
	}
	setFinalizers("example.com/hold")
	w.Remove()
	output := o.Run(0, "plan", "-refresh-only")
	o.Write("keys.backup", harness.KeyLine("r"))
	harness.Wants(t, o.paste(1, output, restoreScript), "Moved the earlier", "Saved the keys", "still being deleted")
	if earlier, _ := o.shell("cat keys.backup.*"); earlier != harness.KeyLine("r") {
		t.Error("the earlier backup was lost")
	}
	if info, err := os.Stat(o.Path("keys.backup")); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("the backup is missing or not private: %v", err)
	}
	setFinalizers()
	o.paste(0, output, restoreScript)
	o.wantsOriginalKeys()
	o.Plan(harness.Empty)
}

func TestAccRestoreScript_SavesKeysOnlyUnderNameOfPlainKeys(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, "")
	secret := w.Secret()
	secret.Finalizers = []string{"example.com/hold"}
	w.Update(secret)
	w.Remove()
	command := harness.Pasted(t, o.Run(0, "plan", "-refresh-only"), restoreScript)
	others := map[string]string{"keys.gpg": "\x84\x5e\x03", "secret.yaml": "kind: Secret\n", "empty": ""}
	for name, content := range others {
		o.Write(name, content)
	}
	var saved string
	for _, name := range []string{"keys.gpg", "secret.yaml", "empty", "absent.gpg"} {
		printed, _ := o.shell(strings.Replace(command, "keys.backup", name, 1))
		harness.Wants(t, printed, "Left "+name+" alone", "still being deleted")
		content, err := os.ReadFile(o.Path(name))
		if want, exists := others[name]; string(content) != want || exists != (err == nil) {
			t.Errorf("%s was written (%v)", name, err)
		}
		_, saved, _ = strings.Cut(printed, "run this again with ")
		saved, _, _ = strings.Cut(saved, " ")
		if info, err := os.Stat(o.Path(saved)); err != nil || info.Mode().Perm() != 0o600 {
			t.Fatalf("the saved keys are missing or not private: %v", err)
		}
	}
	secret = w.Secret()
	secret.Finalizers = nil
	w.Update(secret)
	printed := o.paste(0, strings.Replace(command, "keys.backup", saved, 1), restoreScript)
	o.wantsOriginalKeys()
	o.Plan(harness.Empty)
	context, _ := o.shell("kubectl config current-context")
	cluster := `context "` + strings.TrimSpace(context) + `" (` + w.Cluster.Config.Host + ")"
	harness.Wants(t, printed, "Cluster: "+cluster, "in "+cluster+" holds key")
}

func TestAccRestoreScript_RepairsOnlyKeysOfGarbledSecret(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, "")
	useDocumentedRole(t, w, "delete")
	// As an editor on Windows saves the file.
	o.Write("keys.backup", " \r\n"+strings.TrimSpace(harness.KeyLine("a"))+" \r\n"+strings.TrimSpace(harness.KeyLine("b")))
	for _, damage := range []struct {
		keys      string
		immutable bool
	}{{"damaged", false}, {harness.KeyLine("a") + "\x00\n", false}, {"damaged", true}, {"", true}} {
		secret := w.Secret()
		secret.Data = map[string][]byte{"keys": []byte(damage.keys), "other": []byte("kept")}
		secret.Labels, secret.Immutable = map[string]string{"team": "network"}, &damage.immutable
		secret.Annotations = map[string]string{"kubectl.kubernetes.io/last-applied-configuration": "{}"}
		w.Update(secret)
		o.paste(0, o.Plan(harness.Refused), restoreScript)
		o.wantsOriginalKeys()
		if got := w.Secret(); string(got.Data["other"]) != "kept" || got.Labels["team"] != "network" {
			t.Errorf("%+v: the rest of the Secret was lost", damage)
		}
	}
	o.Plan(harness.Empty)
}

func TestAccPrintedConsent_UnblocksApply(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(""))
	for range 2 { // the second refusal explains that the first consent is spent
		w.Put(harness.KeyLine("a"))
		s.Apply(0)
		w.Remove()
		s.Configure(w.Config(harness.Pasted(t, s.Apply(harness.Refused), "allow_replacing_key =")))
		harness.Wants(t, s.Apply(0), "A new key will be written")
	}
	s.Configure(w.Config(`primary_key_fingerprint = "` + harness.Fingerprint("a") + `"`))
	s.Configure(w.Config(harness.Pasted(t, s.Apply(harness.Refused), "primary_key_fingerprint")))
	s.Apply(0)
}

func TestAccRestoreScript_RestoresOnlyKeyInUse(t *testing.T) {
	t.Parallel()
	const invalid = "Secret has invalid keys"
	for name, test := range map[string]struct {
		incident       func(operator)
		summary, inUse string
		flags          []string
	}{
		"garbled": {func(o operator) { o.env.Put("damaged") }, invalid, "a", nil},
		"rotated elsewhere, then garbled": {
			func(o operator) { o.rotateElsewhere(); o.env.Put("damaged") }, invalid, "c", nil},
		"garbled, pinned, no state": {
			func(o operator) { o.forget(o.env.Config(pin("a"))); o.env.Put("damaged") }, invalid, "a", nil},
		"imported, then deleted": {func(o operator) {
			o.forget(o.env.Config(fmt.Sprintf("kubernetes = { config_path = %q }", o.env.Kubeconfig)))
			o.Run(0, "import", harness.SecretAddress, o.env.Namespace)
			o.env.Remove()
		}, "Imported key is missing", "a", []string{"-refresh=false"}},
		"moved, pinned, deleted": {func(o operator) {
			o.RequireMoves()
			o.forget(fmt.Sprintf(`resource "terraform_data" "test" { input = "%s/%s" }`,
				o.env.Namespace, keys.DefaultName))
			o.Apply(0)
			o.Configure(o.env.Config(pin("a")) + movedFrom("terraform_data"))
			o.env.Remove()
		}, "Moved or imported Secret has no key", "a", nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, _ := newOperator(t, "")
			test.incident(o)
			o.restoresOnly(test.inUse, firstCommand(t, o.Plan(harness.Refused, test.flags...), test.summary))
		})
	}
}

func TestAccRestoreScript_IsNotOfferedWithoutFingerprint(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put("damaged")
	output := harness.NewSession(t, w.Config("")).Plan(harness.Refused)
	harness.Wants(t, output, "Secret has invalid keys")
	harness.WantsNot(t, output, restoreScript)
}

func TestAccRestoreScript_SavesOnlyItsOwnSecret(t *testing.T) {
	t.Parallel()
	for summary, obstruct := range map[string]func(*harness.Environment){
		"Secret is immutable": func(w *harness.Environment) {
			secret := w.Secret()
			secret.Immutable = new(true)
			w.Update(secret)
		},
		"Secret is being deleted": func(w *harness.Environment) {
			secret := w.Secret()
			secret.Finalizers = []string{"example.com/hold"}
			w.Update(secret)
			w.Remove()
		},
	} {
		t.Run(summary, func(t *testing.T) {
			t.Parallel()
			o, w := newOperator(t, rotateAt("1"))
			obstruct(w)
			o.Configure(w.Config(rotateAt("2")))
			command := firstCommand(t, o.Plan(harness.Refused), summary)
			o.sparesOtherCluster(command)
			if _, err := os.Stat(o.Path("keys.backup")); err == nil {
				t.Error("a different cluster's keys were saved")
			}
			o.shell(command)
			o.wantsOriginalKeys()
			if o.backup() != stored(t, w) {
				t.Error("the keys were not saved")
			}
			o.removeBackup()
		})
	}
}
