package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// Each test here follows the advice of a message from an ordinary incident to an empty plan.

// incident is a resource that has adopted the key a.
type incident struct {
	*harness.Session
	env *harness.Environment
}

func newIncident(t *testing.T, arguments string) incident {
	t.Helper()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	i := incident{harness.NewSession(t, w.Config(arguments)), w}
	i.Apply(0)
	return i
}

func (i incident) apply(arguments string) string {
	i.T.Helper()
	i.Configure(i.env.Config(arguments))
	return i.Apply(0)
}

// loseSecret deletes the Secret, writes a backup of the keys, and returns the error's first line.
func (i incident) loseSecret(backup string) string {
	i.T.Helper()
	i.env.Remove()
	var lines strings.Builder
	for _, letter := range backup {
		lines.WriteString(harness.KeyLine(string(letter)))
	}
	i.Write("keys.backup", lines.String())
	output := i.Plan(harness.Refused)
	harness.Wants(i.T, output, "or a newer key if someone has rotated", "this instance only")
	return "\n" + firstCommand(i.T, output, keyLost) + "\n"
}

func (i incident) endsWith(letters string) {
	i.T.Helper()
	must(i.T, i.env.HoldsKeys(letters)(nil))
	i.Plan(harness.Empty)
}

func TestAccIncident_DestroyAfterSecretIsGone(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"retain", "delete"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			w := harness.NewEnvironment(t)
			s := harness.NewSession(t, w.Config(fmt.Sprintf("deletion_policy = %q", policy)))
			s.Apply(0)
			w.Remove()
			harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), keyLost,
				"To finish a destroy, run it again with -refresh=false")
			s.Run(0, "destroy", "-auto-approve", "-refresh=false")
			harness.WantsNot(t, s.State(), "primary_key_fingerprint")
		})
	}
}

func TestAccIncident_RebuiltCluster(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	i.env.Remove()
	output := i.Plan(harness.Refused)
	harness.Wants(t, output, "rebuilt cluster", "see allow_new_cluster")
	i.apply(allowNew + harness.Pasted(t, output, "allow_replacing_key"))
	if got := stored(t, i.env); got == "" || got == harness.KeyLine("a") {
		t.Error("no new key was written")
	}
	i.Plan(harness.Empty)
}

func TestAccIncident_BackupIsNewerThanState(t *testing.T) {
	t.Parallel()
	const retired = "Warning: Restored key may be a retired key"
	i := newIncident(t, "")
	i.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	harness.Wants(t, i.apply(i.loseSecret("ba")), retired, "set promote_key and any pin to "+harness.Fingerprint("b"))
	must(t, i.env.HoldsKeys("ab")(nil))
	i.apply(promoteKey("b"))
	i.endsWith("ba")
	harness.WantsNot(t, i.apply(i.loseSecret("ba")), retired)
	i.endsWith("ba")
}

func TestAccIncident_OneInstanceOfFleetLosesKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	fleet := func(names, arguments string) string {
		return w.Config(fmt.Sprintf("for_each = toset([%s])\nname = each.key\n%s", names, arguments))
	}
	w.PutNamed("eu", harness.KeyLine("a"))
	s := harness.NewSession(t, fleet(`"eu"`, ""))
	s.Apply(0)
	must(t, w.Cluster.Admin.CoreV1().Secrets(w.Namespace).Delete(t.Context(), "eu", metav1.DeleteOptions{}))
	s.Write("keys.backup", harness.KeyLine("a"))
	output := s.Plan(harness.Refused)
	harness.Wants(t, output, `["eu"]`, "this instance only")
	_, value, _ := strings.Cut(strings.TrimSpace(firstCommand(t, output, keyLost)), " = ")
	s.Configure(fleet(`"eu", "us"`, `keys_wo = each.key == "eu" ? `+value+" : null"))
	s.Apply(0)
	for name, want := range map[string]bool{"eu": true, "us": false} {
		if got := string(w.SecretNamed(name).Data["keys"]) == harness.KeyLine("a"); got != want {
			t.Errorf("%s holds the backup: %t, want %t", name, got, want)
		}
	}
	s.Configure(fleet(`"eu", "us"`, ""))
	s.Plan(harness.Empty)
}

func TestAccIncident_RestoreLeavesPromotionPending(t *testing.T) {
	t.Parallel()
	const keep = "\nkeep_previous_key = true\n"
	i := newIncident(t, rotateAt("1")+keep)
	i.apply(rotateAt("2") + keep + keysWO("b") + promoteKey("a"))
	promotes := rotateAt("2") + keep + promoteKey("b")
	i.Configure(i.env.Config(promotes))
	harness.Wants(t, i.apply(promotes+i.loseSecret("ab")), "Key will not be promoted during a restore", "Apply again")
	must(t, i.env.HoldsKeys("ab")(nil))
	harness.Wants(t, i.apply(promotes), "Key will be promoted")
	i.apply(rotateAt("2"))
	i.endsWith("b")
}

func TestAccIncident_RestoreSpendsPromotionOfMissingKey(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	harness.Wants(t, i.apply(promoteKey("b")+i.loseSecret("a")), "promote_key is spent without effect")
	i.endsWith("a")
}

// A promote_key that was left in the configuration must not undo another writer's rotation.
func TestAccIncident_RestoreOfForeignKeySpendsPromotion(t *testing.T) {
	t.Parallel()
	i := newIncident(t, promoteKey("a"))
	i.env.Put(harness.KeyLine("c") + harness.KeyLine("a"))
	i.Apply(0, "-refresh-only")
	harness.Wants(t, i.apply(promoteKey("a")+i.loseSecret("ca")), "No earlier apply accepted the restored key")
	i.endsWith("ca")
}

func TestAccIncident_ClusterRestoreBringsPreviousKeyBack(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*harness.Environment){
		"etcd keeps the UID": func(*harness.Environment) {}, "Velero recreates": (*harness.Environment).Remove,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			i := newIncident(t, rotateAt("1"))
			i.apply(rotateAt("2") + keysWO("b"))
			prepare(i.env)
			i.env.Put(harness.KeyLine("a"))
			output := i.apply(rotateAt("2"))
			harness.Wants(t, output, "Warning: Previous key is back", "undid", "etcd or Velero", "restart the agents", "rotate again")
			harness.WantsNot(t, output, "accepting is right")
			i.apply(rotateAt("3") + keysWO("c"))
			i.endsWith("c")
		})
	}
}

func TestAccIncident_PinnedBackupIsNewerThanState(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	i.env.Remove()
	i.Write("keys.backup", harness.KeyLine("b")+harness.KeyLine("a"))
	line := harness.Pasted(t, i.Plan(harness.Refused), "keys_wo")
	harness.Wants(t, i.apply(pin("a")+line), "set promote_key and any pin to "+harness.Fingerprint("b"))
	i.apply(pin("b") + promoteKey("b"))
	i.endsWith("ba")
}

func TestAccIncident_ControllerGeneratesKeyBeforePinnedRestore(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	i.env.Remove()
	i.env.Put(harness.KeyLine("n"))
	i.Configure(i.env.Config(pin("a") + keysWO("a")))
	output := i.Plan(harness.Refused)
	harness.Wants(t, output, "if a restarted antrea-controller replaced a lost key, accept the live key")
	output = i.apply(harness.Pasted(t, output, "primary_key_fingerprint") + "\n" + keysWO("a"))
	harness.Wants(t, output, "keys_wo was not used")
	i.Configure(i.env.Config(pin("n")))
	i.endsWith("n")
}

func TestAccIncident_ControllerGeneratesKeyBeforeRestore(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	line := i.loseSecret("a")
	i.env.Put(harness.KeyLine("n"))
	harness.Wants(t, i.apply(line), "Secret was recreated with a different key", "keys_wo was not used", "remove or update keys_wo")
	i.Configure(i.env.Config(""))
	i.endsWith("n")
}
