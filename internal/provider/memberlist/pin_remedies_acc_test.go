package memberlist_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
)

// Each test here follows a refusal of a pinned configuration to an empty plan.

const (
	pinRefusal = "Primary key does not match"
	keepsOld   = "keep_previous_key = true\n"
	unpin      = "remove primary_key_fingerprint"
)

func (i incident) refusal(arguments string) string {
	i.T.Helper()
	i.Configure(i.env.Config(arguments))
	return i.Plan(harness.Refused)
}

// undoByGuide returns the arguments from the guide's section that the refusal cites.
func undoByGuide(t *testing.T, refusal, letter string) string {
	t.Helper()
	harness.Wants(t, refusal, "the pin is what changed", "If this change is intended", `"Undo a rotation"`)
	lines := manual.Guide(t, "key-rotation").Chapter("Undo a rotation").CodeWith("promote_key", "terraform")
	return strings.ReplaceAll(lines, "FINGERPRINT", harness.Fingerprint(letter))
}

func TestAccPinRemedy_UndoesRevertedRotationAndRenewsSpentPromotion(t *testing.T) {
	t.Parallel()
	first, second := keepsOld+rotateAt("1"), keepsOld+rotateAt("2")
	i := newIncident(t, first+pin("a"))
	harness.Wants(t, i.refusal(second+pin("a")), unpin, "pin the new key and back it up")
	i.apply(second + keysWO("b"))

	output := i.refusal(first + pin("a"))
	harness.Wants(t, output, "back to its last applied value")
	harness.WantsNot(t, output, unpin)
	i.Configure(i.env.Config(second + firstCommand(t, output, pinRefusal)))
	i.endsWith("ba")
	i.apply(second + undoByGuide(t, output, "a"))
	i.endsWith("ab")

	i.apply(second + undoByGuide(t, i.refusal(second+pin("b")), "b"))
	output = i.refusal(second + pin("a") + promoteKey("a"))
	harness.Wants(t, output, "promote_key is already spent", harness.Fingerprint("a")+"#2")
	i.apply(second + pin("a") + firstCommand(t, output, pinRefusal))
	i.endsWith("ab")
}

func TestAccPinRemedy_UndoWithWrongBackupKeepsPin(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1"))
	i.apply(rotateAt("2") + keysWO("b"))
	undo := keepsOld + rotateAt("3") + pin("a")
	for backup, summary := range map[string]string{"r": pinRefusal, "b": "Rotation has no new key"} {
		output := i.refusal(undo + keysWO(backup))
		harness.Wants(t, output, summary, "keys_wo does not begin with the pinned key", "Keep the pin", `"Undo a rotation"`)
		harness.WantsNot(t, output, unpin)
	}
	i.apply(undo + keysWO("a"))
	i.endsWith("ab")
}

func TestAccPinRemedy_CopiedConfigurationGetsItsOwnKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	i := incident{harness.NewSession(t, w.Config(pin("a"))), w}
	output := i.Plan(harness.Refused)
	harness.Wants(t, output, "the context", "a new cluster and a lost key", unpin, "pin the new key and back it up")
	printed, status := operatorOf(i.Session, w).shell(firstCommand(t, output, pinRefusal))
	if status != 0 || !strings.Contains(printed, "No resources found") {
		t.Errorf("the first command ended with status %d: %s", status, printed)
	}
	i.apply("")
	i.Configure(w.Config(harness.Pasted(t, i.refusal(pin("a")), "primary_key_fingerprint")))
	i.Plan(harness.Empty)
}

func TestAccPinRemedy_RestoresKeyThatIsNewerThanState(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	i.env.Remove()
	output := i.refusal(pin("b") + keysWO("ba"))
	harness.Wants(t, output, "The pin and the state differ")
	harness.WantsNot(t, output, "keys_wo does not")
	restore := pin("b") + `keys_wo = [file("keys.backup")]` + "\n" + firstCommand(t, output, keyLost)
	i.Write("keys.backup", harness.KeyLine("a"))
	harness.Wants(t, i.refusal(restore), "keys_wo does not begin with the pinned key")
	i.Write("keys.backup", harness.KeyLine("b")+harness.KeyLine("a"))
	harness.Wants(t, i.apply(restore), "the old key is a secondary key")
	i.apply(pin("b"))
	i.endsWith("ba")
}

func TestAccPinRemedy_SaysThatPreviousKeyIsBack(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1"))
	i.apply(rotateAt("2") + keysWO("b") + pin("b"))
	i.env.Put(harness.KeyLine("a"))
	output := i.refusal(rotateAt("2") + pin("b"))
	harness.Wants(t, output, "previous key is back", "undid", "etcd or Velero", "restart the agents", "had leaked, rotate again")
	i.apply(rotateAt("2") + harness.Pasted(t, output, "primary_key_fingerprint"))
	i.endsWith("a")
}

func TestAccPinRemedy_FinishesDestroyAndLeavesChangedKey(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"retain", "delete"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			w := harness.NewEnvironment(t)
			s := harness.NewSession(t, w.Config(pin("a")+keysWO("a")+fmt.Sprintf("deletion_policy = %q", policy)))
			s.Apply(0)
			changed := w.Put(harness.KeyLine("b"))
			harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), pinRefusal,
				"To finish a destroy, run it again with -refresh=false")
			if policy == "delete" {
				harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve", "-refresh=false"), "terraform state rm")
				s.Run(0, "state", "rm", harness.SecretAddress)
			}
			s.Run(0, "destroy", "-auto-approve", "-refresh=false")
			harness.WantsNot(t, s.State(), "primary_key_fingerprint")
			w.Unchanged(changed)
		})
	}
}

func TestAccPinRemedy_PromotesAfterRestore(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	harness.Wants(t, i.apply(pin("a")+promoteKey("b")+i.loseSecret("ab")), "with any primary_key_fingerprint moved to that key")
	i.apply(promoteKey("b") + firstCommand(t, i.refusal(pin("a")+promoteKey("b")), pinRefusal))
	i.endsWith("ba")
}
