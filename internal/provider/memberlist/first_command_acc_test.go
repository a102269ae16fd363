package memberlist_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

// People paste the first command of a refusal, also when their situation is not the one that the
// message has in mind. Each test here pastes that command, and checks the key in use afterwards.

func pin(letter string) string {
	return fmt.Sprintf("primary_key_fingerprint = %q\n", harness.Fingerprint(letter))
}

// firstCommand returns the first indented paragraph of the error with the summary.
func firstCommand(t *testing.T, output, summary string) string {
	t.Helper()
	_, detail, found := strings.Cut(output, "Error: "+summary)
	if !found {
		t.Fatalf("no error %q:\n%s", summary, output)
	}
	return printed.Parse(detail).Line(t, "") + "\n"
}

// stored returns the Secret's keys entry, or "" if there is none.
func stored(t *testing.T, w *harness.Environment) string {
	t.Helper()
	list, err := w.Cluster.Admin.CoreV1().Secrets(w.Namespace).List(t.Context(),
		metav1.ListOptions{FieldSelector: "metadata.name=" + keys.DefaultName})
	if must(t, err); len(list.Items) == 0 {
		return ""
	}
	return string(list.Items[0].Data["keys"])
}

// changesNothing pastes the command, and fails if the command writes a Secret in the namespace.
func (o operator) changesNothing(situation, command string) {
	o.T.Helper()
	before := o.env.Secrets()
	if said, _ := o.shell(command); o.env.Secrets() != before {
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
	if said, _ := o.shell(command); stored(o.T, o.env) != harness.KeyLine(letter) {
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

func TestAccFirstLine_RestoresOnlyKeyInUse(t *testing.T) {
	t.Parallel()
	const missing, labels = "Memberlist Secret is missing", "labels = { team = \"network\" }\n"
	for name, test := range map[string]struct {
		incident            func(operator)
		summary, inUse, pin string
	}{
		"deleted":                         {func(o operator) { o.env.Remove() }, missing, "a", ""},
		"emptied":                         {func(o operator) { o.env.Put("") }, "Memberlist Secret has lost its key", "a", ""},
		"rotated elsewhere, then deleted": {func(o operator) { o.rotateElsewhere(); o.env.Remove() }, missing, "c", ""},
		"deleted, pinned":                 {func(o operator) { o.env.Remove() }, missing, "a", pin("a")},
		"deleted, pinned, no state": {
			func(o operator) { o.forget(""); o.env.Remove() }, pinRefusal, "a", pin("a")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o, w := newOperator(t, labels)
			test.incident(o)
			o.Configure(w.Config(labels + test.pin))
			output := o.Plan(harness.Refused)
			line, before := firstCommand(t, output, test.summary), w.Secrets()
			if test.summary == pinRefusal { // without a state, the backup may be a different cluster's backup
				o.changesNothing(name, line)
				line = harness.Pasted(t, output, "keys_wo")
			}
			o.Configure(w.Config(labels + test.pin + line))
			for backup, refusal := range map[string]string{
				harness.KeyLine("r"): "keys_wo: " + harness.Fingerprint("r"), harness.KeyLine(test.inUse) + "junk!\n": "Invalid keys_wo",
			} {
				o.Write("keys.backup", backup)
				if harness.Wants(t, o.Apply(harness.Refused), refusal); w.Secrets() != before {
					t.Fatalf("the backup that meets %q was written", refusal)
				}
			}
			o.Write("keys.backup", harness.KeyLine(test.inUse)+harness.KeyLine("b"))
			o.Apply(0)
			if stored(t, w) != o.backup() || w.Secret().Labels["team"] != "network" {
				t.Error("one apply did not restore the keys and the labels")
			}
			o.removeBackup()
			o.Configure(w.Config(labels + test.pin))
			o.Plan(harness.Empty)
			o.LeaksNothing([]byte(strings.Repeat(test.inUse, 32)))
		})
	}
}

func TestAccFirstCommand_RestoresOnlyKeyInUse(t *testing.T) {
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

func TestAccFirstCommand_NoRestoreWithoutFingerprint(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put("damaged")
	output := harness.NewSession(t, w.Config("")).Plan(harness.Refused)
	harness.Wants(t, output, "Secret has invalid keys")
	harness.WantsNot(t, output, restoreScript)
}

// The provider cannot tell an undo or a rotation away from a leaked key from an accident.
func TestAccFirstCommand_LeavesChangedKeyInPlace(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, rotateAt("1"))
	o.Configure(w.Config(rotateAt("2") + keysWO("c")))
	o.Apply(0)
	o.Configure(w.Config(rotateAt("2") + `labels = { team = "network" }`))
	o.Plan(harness.Changes)
	o.Write("keys.backup", harness.KeyLine("c"))

	w.Put(harness.KeyLine("a")) // the undo from a backup
	if got := firstCommand(t, o.ApplySaved(harness.Refused), "Secret changed since the plan"); strings.TrimSpace(got) != "terraform plan" {
		t.Errorf("the first command is %q", got)
	}
	var restore string
	for _, situation := range []string{"undone", "recreated"} {
		if situation == "recreated" {
			w.Remove()
			w.Put(harness.KeyLine("a"))
		}
		o.Configure(w.Config(rotateAt("2")))
		output := o.Plan(harness.Changes)
		harness.Wants(t, output, "Apply accepts the live key")
		harness.WantsNot(t, output, "kubectl")

		o.Configure(w.Config(rotateAt("2") + pin("c")))
		output = o.Plan(harness.Refused)
		first := firstCommand(t, output, "Primary key does not match")
		o.changesNothing(situation, first)
		if writers, _ := o.shell(first); !regexp.MustCompile(`^20\S+Z \S+\n`).MatchString(writers) {
			t.Errorf("%s: the command lists no writer: %q", situation, writers)
		}
		message := printed.Parse(output)
		_, restore, _ = strings.Cut(message.Section(t).CodeWith(restoreScript), "|")
		restore = strings.NewReplacer(" - kube-system", " keys.backup "+w.Namespace,
			"FINGERPRINT", message.Fact(t, "Pin"), "UID", message.Fact(t, "UID")).Replace(restore)
	}
	o.removeBackup()
	o.restoresOnly("c", restore)
}

func TestAccFirstCommand_SavesOnlyItsOwnSecret(t *testing.T) {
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
			if o.wantsOriginalKeys(); o.backup() != stored(t, w) {
				t.Error("the keys were not saved")
			}
			o.removeBackup()
		})
	}
}

// These refusals print a terraform command that ends the management of the Secret. The command may
// be pasted for a cluster that is only unreachable, or whose agents use the Secret.
func TestAccFirstCommand_TeardownLeavesKeyInPlace(t *testing.T) {
	t.Parallel()
	const keyChanged = "Cannot delete a Secret whose key changed"
	for name, test := range map[string]struct {
		arguments func(*harness.Endpoint) string
		incident  func(*harness.Endpoint)
		summary   string
	}{
		"key changed": {func(e *harness.Endpoint) string { return deletePolicy + ownContext(e) },
			func(e *harness.Endpoint) { e.Put(harness.KeyLine("b")) }, keyChanged},
		"write-only credentials": {
			func(e *harness.Endpoint) string {
				return deletePolicy + e.ConnectionArgument(fmt.Sprintf("%q", e.Account.Token))
			}, func(*harness.Endpoint) {}, "Cannot delete the Secret with write-only credentials"},
		"unreachable, delete": {func(e *harness.Endpoint) string { return deletePolicy + ownContext(e) },
			func(e *harness.Endpoint) { shutDown(e.RecordingProxy) }, "Kubernetes API request failed"},
		"unreachable, retain": {ownContext,
			func(e *harness.Endpoint) { shutDown(e.RecordingProxy) }, "Kubernetes API request failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := harness.NewEndpoint(t)
			s := harness.NewSession(t, e.TestResource(test.arguments(e)))
			s.Apply(0)
			test.incident(e)
			before := e.Secret()
			command := firstCommand(t, s.Run(harness.Refused, "destroy", "-auto-approve"), test.summary)
			e.RecordingProxy.Intercept(nil) // the outage is over
			words := strings.Fields(strings.ReplaceAll(command, "ADDRESS", harness.SecretAddress))
			s.Run(0, words[1:]...)
			e.Unchanged(before)
		})
	}
}
