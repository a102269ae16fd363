package memberlist_test

import (
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const ownerUndoes = `The owner "SealedSecret/gossip" would undo a restore`

func TestAccOwner_IsNamedInEachRefusalUntilItsControlEnds(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	putOwned(i.env, true)
	write := func(text string) {
		secret := i.env.Secret()
		secret.Data["keys"] = []byte(text)
		i.env.Update(secret)
	}
	withoutState := harness.NewSession(t, i.env.Config(pin("a")))
	for _, text := range []string{harness.KeyLine("b"), "garbled", ""} {
		write(text)
		harness.Wants(t, i.refusal(pin("a")), "Error: ", ownerUndoes, "--cascade=orphan")
		if output := withoutState.Plan(harness.Refused); text == harness.KeyLine("b") { // offers no restore
			harness.Wants(t, output, "Error: ", `Its owner is "SealedSecret/gossip"`, "If someone overwrote the key")
		} else {
			harness.Wants(t, output, "Error: ", ownerUndoes, "--cascade=orphan")
		}
	}
	harness.Wants(t, i.refusal(""), "has lost its key", ownerUndoes)

	secret := i.env.Secret()
	secret.OwnerReferences = nil
	i.env.Update(secret)
	output := i.refusal(pin("a"))
	harness.WantsNot(t, output, "owner")
	i.Write("keys.backup", harness.KeyLine("a"))
	i.apply(pin("a") + firstCommand(t, output, "Memberlist Secret has lost its key"))
	i.endsWith("a")
}

func TestAccWrongBackup_LeadsTheRefusal(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	restore := i.loseSecret("b")
	withoutState := harness.NewSession(t, i.env.Config(pin("a")+keysWO("b")))
	for _, output := range []string{
		i.refusal(restore), i.refusal(pin("c") + restore), i.refusal(pin("a") + restore), withoutState.Plan(harness.Refused),
	} {
		harness.Wants(t, output, "Error: ", "keys_wo does not", harness.Fingerprint("b"), "Secret "+i.env.Namespace)
		if strings.Contains(output, "\n    keys_wo =") {
			t.Errorf("the refusal advises the line that is already there:\n%s", output)
		}
	}
	i.Write("keys.backup", harness.KeyLine("a"))
	i.Apply(0)
	i.endsWith("a")
}
