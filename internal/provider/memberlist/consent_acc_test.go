package memberlist_test

import (
	"fmt"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func allowReplacing(value string) string { return fmt.Sprintf("allow_replacing_key = %q", value) }

// A spent consent has no effect, even if the same key is restored.
func TestAccMemberlistSecret_ConsentIsSingleUse(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	a := harness.Fingerprint("a")
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	w.Remove()
	output := s.Apply(harness.Refused)
	harness.Wants(t, output, "Memberlist Secret is missing", "Cluster:", allowReplacing(a))
	harness.WantsNot(t, output, "Pin: "+a)
	s.Configure(w.Config(fmt.Sprintf("primary_key_fingerprint = %q", a)))
	harness.Wants(t, s.Apply(harness.Refused), "Pin: "+a, allowReplacing(a))
	s.Configure(w.Config(allowReplacing(harness.Fingerprint("x"))))
	harness.Wants(t, s.Apply(harness.Refused), "allow_replacing_key: names", allowReplacing(a))
	s.Configure(w.Config(allowReplacing(a)))
	harness.Wants(t, s.Apply(0), "A new key will be written", a, "not kept", "cannot communicate")
	s.Plan(harness.Empty)
	w.Put(harness.KeyLine("a")) // restored by hand
	s.Apply(0)
	s.Plan(harness.Empty)
	w.Remove()
	harness.Wants(t, s.Apply(harness.Refused), "Memberlist Secret is missing", "spent", allowReplacing(a+"#2"))
	s.Configure(w.Config(allowReplacing(a + "#2")))
	s.Apply(0)
	if string(w.Secret().Data["keys"]) == harness.KeyLine("a") {
		t.Error("the key was not replaced")
	}
}

// Accepting a different key spends a consent that names the previous key.
func TestAccMemberlistSecret_AcceptingDifferentKeySpendsConsent(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	a := harness.Fingerprint("a")
	s := harness.NewSession(t, w.Config(allowReplacing(a)))
	harness.Wants(t, s.Apply(0), "Apply complete")
	harness.Wants(t, s.Plan(harness.Empty), "allow_replacing_key names the key in use")
	w.Put(harness.KeyLine("b"))
	s.Apply(0)
	w.Put(harness.KeyLine("a"))
	s.Apply(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "allow_replacing_key names the key in use")
	w.Remove()
	harness.Wants(t, s.Apply(harness.Refused), "Memberlist Secret is missing", allowReplacing(a+"#2"))
}

// Taint and -replace discard private state, but a spent consent must stay spent.
func TestAccMemberlistSecret_ConsentStaysSpentAfterReplacement(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	a := harness.Fingerprint("a")
	s := harness.NewSession(t, w.Config(allowReplacing(a)))
	s.Apply(0)
	w.Remove()
	harness.Wants(t, s.Apply(0), "A new key will be written")
	s.Run(0, "taint", harness.SecretAddress)
	s.Apply(0)
	w.Put(harness.KeyLine("a"))
	s.Apply(0)
	w.Remove()
	harness.Wants(t, s.Apply(harness.Refused), "Memberlist Secret is missing", allowReplacing(a+"#2"))
}

// A promote_key left over from an earlier state must not change the Secret that is adopted.
func TestAccMemberlistSecret_AdoptionIgnoresPromoteKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	s := harness.NewSession(t, w.Config(promoteKey("b")))
	const later, again = "promote_key has no effect in this apply", "#2"
	harness.Wants(t, s.Plan(harness.Changes), later, harness.Fingerprint("a"), harness.Fingerprint("b"))
	harness.WantsNot(t, s.Apply(0), again) // nothing is spent before it is applied
	harness.Wants(t, s.Plan(harness.Empty), "promote_key is already spent", harness.Fingerprint("b")+again)
	w.Unchanged(before)
}

func TestAccMemberlistSecret_WarnsIfNoKeyToPromote(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	const none = "No key to promote"
	s := harness.NewSession(t, w.Config(promoteKey("b")))
	harness.Wants(t, s.Plan(harness.Changes), none, harness.Fingerprint("b"), "keys_wo")
	s.Configure(w.Config(promoteKey("b") + keysWO("b")))
	harness.WantsNot(t, s.Apply(0), none)
	if string(w.Secret().Data["keys"]) != harness.KeyLine("b") {
		t.Error("the supplied key is not in the Secret")
	}
}
