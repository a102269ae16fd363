package memberlist_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
)

func TestAccRestore_BackupIsNewerThanState(t *testing.T) {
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

func TestAccRestore_OneInstanceOfFleetLosesKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	fleet := func(names, arguments string) string {
		return w.Config(fmt.Sprintf("for_each = toset([%s])\nname = each.key\n%s", names, arguments))
	}
	w.PutNamed("eu", harness.KeyLine("a"))
	s := harness.NewSession(t, fleet(`"eu"`, ""))
	s.Apply(0)
	must(t, w.Cluster.Admin.Secrets(w.Namespace).Delete(t.Context(), "eu", metav1.DeleteOptions{}))
	s.Write("keys.backup", harness.KeyLine("a"))
	output := s.Plan(harness.Refused)
	harness.Wants(t, output, `["eu"]`)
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

func TestAccRestore_LeavesPromotionPending(t *testing.T) {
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

func TestAccRestore_SpendsPromotionOfMissingKey(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	harness.Wants(t, i.apply(promoteKey("b")+i.loseSecret("a")), "promote_key is spent without effect")
	i.endsWith("a")
}

// A promote_key that was left in the configuration must not undo another writer's rotation.
func TestAccRestore_OfForeignKeySpendsPromotion(t *testing.T) {
	t.Parallel()
	i := newIncident(t, promoteKey("a"))
	i.env.Put(harness.KeyLine("c") + harness.KeyLine("a"))
	i.Apply(0, "-refresh-only")
	harness.Wants(t, i.apply(promoteKey("a")+i.loseSecret("ca")), "No earlier apply accepted the restored key")
	i.endsWith("ca")
}

func TestAccRestore_ClusterRestoreBringsPreviousKeyBack(t *testing.T) {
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
			harness.Wants(t, output, "Warning: Previous key is back", "undid", "etcd or Velero", "#after-a-cluster-restore", "rotate again")
			harness.WantsNot(t, output, "accepting is right")
			i.apply(rotateAt("3") + keysWO("c"))
			i.endsWith("c")
		})
	}
}

func TestAccRestore_PinnedBackupIsNewerThanState(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	i.env.Remove()
	i.Write("keys.backup", harness.KeyLine("b")+harness.KeyLine("a"))
	line := harness.Pasted(t, i.Plan(harness.Refused), "keys_wo")
	harness.Wants(t, i.apply(pin("a")+line), "set promote_key and any pin to "+harness.Fingerprint("b"))
	i.apply(pin("b") + promoteKey("b"))
	i.endsWith("ba")
}

func TestAccRestore_ControllerGeneratesKeyBeforeRestore(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	line := i.loseSecret("a")
	i.env.Put(harness.KeyLine("n"))
	harness.Wants(t, i.apply(line), "Secret was recreated with a different key", "keys_wo was not used", "remove or update keys_wo")
	i.Configure(i.env.Config(""))
	i.endsWith("n")
}

func TestAccIgnoredSettings_AreNamedAndWorkOnceUnignored(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ ignored, marker string }{
		{"all", "keys_wo"}, {"all", "allow_replacing_key"}, {"[allow_replacing_key]", "allow_replacing_key"},
	} {
		t.Run(test.ignored+"/"+test.marker, func(t *testing.T) {
			t.Parallel()
			ignore := "lifecycle { ignore_changes = " + test.ignored + " }\n"
			i := newIncident(t, ignore)
			i.env.Remove()
			i.Write("keys.backup", harness.KeyLine("a"))
			line := harness.Pasted(t, i.refusal(ignore), test.marker)
			printed.Parse(i.refusal(ignore + line)).Section(t).Find("ignore_changes")
			i.apply(line)
			if restored := stored(t, i.env) == harness.KeyLine("a"); restored != (test.marker == "keys_wo") {
				t.Errorf("restored is %t after an apply of %s", restored, line)
			}
			i.Configure(i.env.Config(ignore))
			i.Plan(harness.Empty)
		})
	}
}

// The Secret disappears after the plan during apply, so only the create itself can report the loss.
func TestAccLostDuringAdoption_SaysToRestoreBeforeNextApply(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, e.TestResource(ownContext(e)))
	s.Plan(harness.Changes)
	var reads atomic.Int32
	e.RecordingProxy.Intercept(func(http.ResponseWriter, *http.Request) bool {
		if reads.Add(1) == 2 {
			e.Remove()
		}
		return false
	})
	output := s.ApplySaved(harness.Refused)
	harness.Wants(t, output, "Secret changed since the plan")
	pinned := ownContext(e) + "\n" + harness.Pasted(t, output, "primary_key_fingerprint")
	s.Configure(e.TestResource(pinned))
	s.Write("keys.backup", harness.KeyLine("a"))
	s.Configure(e.TestResource(pinned + harness.Pasted(t, s.Plan(harness.Refused), "keys_wo")))
	s.Apply(0)
	s.Configure(e.TestResource(pinned))
	must(t, e.HoldsKeys("a")(nil))
	s.Plan(harness.Empty)
}

func TestAccRestore_WritesOnlyKeyInUse(t *testing.T) {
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
				harness.Wants(t, o.Apply(harness.Refused), refusal)
				if w.Secrets() != before {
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
