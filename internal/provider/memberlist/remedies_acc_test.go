package memberlist_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// operator pastes printed commands into a shell whose kubectl points at the test cluster.
type operator struct {
	*harness.Session
	env *harness.Environment
}

func operatorOf(s *harness.Session, w *harness.Environment) operator {
	s.T.Helper()
	for _, program := range []string{"kubectl", "openssl"} {
		if _, err := exec.LookPath(program); err != nil {
			s.T.Skip(err)
		}
	}
	return operator{s, w}
}

func newOperator(t *testing.T, arguments string) (operator, *harness.Environment) {
	t.Helper()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	o := operatorOf(harness.NewSession(t, w.Config(arguments)), w)
	o.Apply(0)
	return o, w
}

// shell returns what the command printed, and its exit status.
func (o operator) shell(command string) (string, int) {
	o.T.Helper()
	shell := exec.CommandContext(o.T.Context(), "sh", "-c", command)
	shell.Dir = o.Path(".")
	shell.Env = []string{"PATH=" + os.Getenv("PATH"), "HOME=" + o.T.TempDir(), "KUBECONFIG=" + o.env.Kubeconfig}
	printed, err := shell.CombinedOutput()
	if shell.ProcessState == nil {
		o.T.Fatal(err)
	}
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

func TestAccPrintedCommand_MakesSecretMutable(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, `rotate_when_changed = { n = "1" }`)
	secret := w.Secret()
	secret.Immutable, secret.Labels = new(true), map[string]string{"team": "network"}
	w.Update(secret)
	o.Configure(w.Config(keysWO("c") + "\n" + `rotate_when_changed = { n = "2" }`))
	o.paste(0, o.Apply(harness.Refused), "replace --force")
	o.wantsOriginalKeys()
	o.Apply(0)
	if got := w.Secret(); string(got.Data["keys"]) != harness.KeyLine("c") || got.Labels["team"] != "network" {
		t.Error("the key was not rotated, or the label was lost")
	}
	o.removeBackup()
}

func TestAccPrintedCommand_SavesAndRestoresKeys(t *testing.T) {
	t.Parallel()
	const save, restore = "umask", "--from-file"
	o, w := newOperator(t, "")
	setFinalizers := func(names ...string) {
		secret := w.Secret()
		secret.Finalizers = names
		w.Update(secret)
	}
	setFinalizers("example.com/hold")
	w.Remove()
	output := o.Run(0, "plan", "-refresh-only")
	o.Write("keys.backup", "")
	o.paste(1, output, restore) // an empty backup is never restored
	o.removeBackup()
	o.paste(0, output, save)
	if info, err := os.Stat(o.Path("keys.backup")); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("the backup is missing or not private: %v", err)
	}
	setFinalizers()
	o.paste(1, output, save) // the Secret is gone, and the backup must survive
	o.paste(0, output, restore)
	o.wantsOriginalKeys()

	w.Put("damaged")
	o.paste(0, o.Apply(harness.Refused), restore)
	o.wantsOriginalKeys()

	damaged := w.Put("damaged")
	damaged.Immutable = new(true)
	w.Update(damaged)
	output = o.Apply(harness.Refused)
	harness.Wants(t, output, "If the Secret is immutable, delete it")
	harness.Wants(t, o.paste(1, output, restore), "field is immutable")
	w.Remove()
	o.paste(0, output, restore)
	o.wantsOriginalKeys()
	o.removeBackup()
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
		s.Configure(w.Config(harness.Pasted(t, s.Apply(harness.Refused), "allow_replacing_key")))
		harness.Wants(t, s.Apply(0), "A new key will be written")
	}
	s.Configure(w.Config(`primary_key_fingerprint = "` + harness.Fingerprint("a") + `"`))
	s.Configure(w.Config(harness.Pasted(t, s.Apply(harness.Refused), "primary_key_fingerprint")))
	s.Apply(0)
	w.Remove()
	destroy := strings.Fields(harness.Pasted(t, s.Apply(harness.Refused), "terraform destroy"))
	harness.Wants(t, s.Run(0, append(destroy[1:], "-auto-approve")...), "1 destroyed")
}
