package memberlist_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
)

// Each test here follows a refusal of a pinned configuration to an empty plan.

const (
	pinRefusal = "Primary key does not match"
	keepsOld   = "keep_previous_key = true\n"
)

func TestAccPinRemedy_RenewsSpentPromotion(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	i.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	i.apply(promoteKey("a"))
	i.apply(promoteKey("b"))
	i.apply(pin("a") + printed.Parse(i.refusal(pin("a")+promoteKey("a"))).Line(t, "#2"))
	i.endsWith("ab")
}

func TestAccPinRemedy_UndoWithWrongBackupKeepsPin(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1"))
	i.apply(rotateAt("2") + keysWO("b"))
	undo := keepsOld + rotateAt("3") + pin("a")
	for backup, summary := range map[string]string{"r": pinRefusal, "b": "Rotation has no new key"} {
		harness.Wants(t, i.refusal(undo+keysWO(backup)), summary, "keys_wo: "+harness.Fingerprint(backup), "#undo-a-rotation")
	}
	i.apply(undo + keysWO("a"))
	i.endsWith("ab")
}

func TestAccPinRemedy_RestoresKeyThatIsNewerThanState(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	i.env.Remove()
	output := i.refusal(pin("b") + keysWO("ba"))
	restore := pin("b") + `keys_wo = [file("keys.backup")]` + "\n" + firstCommand(t, output, keyLost)
	i.Write("keys.backup", harness.KeyLine("a"))
	harness.Wants(t, i.refusal(restore), pinRefusal)
	i.Write("keys.backup", harness.KeyLine("b")+harness.KeyLine("a"))
	harness.Wants(t, i.apply(restore), "the old key is a secondary key")
	i.apply(pin("b"))
	i.endsWith("ba")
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
			harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), pinRefusal)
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
