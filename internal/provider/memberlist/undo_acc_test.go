package memberlist_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const keepPrevious = "keep_previous_key = true\n"

func promoteKey(letter string) string {
	return fmt.Sprintf("promote_key = %q\n", harness.Fingerprint(letter))
}

// stage applies an update whose plan already shows the keys that the Secret then holds.
func (i incident) stage(arguments, letters string, more values) {
	i.T.Helper()
	want := values{"live_key_fingerprints": fmt.Sprint(fingerprints(letters))}
	maps.Copy(want, more)
	i.applyPlanned(arguments, "update", want)
	i.wantAccepted("adopted", letters)
	i.endsWith(letters)
}

// A rotation that kept the previous key can be undone without supplying that key.
func TestAccMemberlistSecret_PromoteKeyUndoesRotation(t *testing.T) {
	t.Parallel()
	i := newIncident(t, keepPrevious+rotateAt("1"))
	i.stage(keepPrevious+keysWO("b")+rotateAt("2"), "ba", nil)
	i.stage(keepPrevious+promoteKey("a")+rotateAt("2"), "ab", values{"primary_key_bits": unknownValue})
	i.stage(rotateAt("2"), "a", nil) // the kept key is dropped, and the primary key stays
	harness.Wants(t, i.refusal(promoteKey("b")+rotateAt("2")),
		"Key to promote is not in the Secret", "Nothing was written", harness.Fingerprint("a"), harness.Fingerprint("b"))
}

// A promote_key left in the configuration must not undo another client's rotation.
func TestAccMemberlistSecret_PromoteKeyIsSingleUse(t *testing.T) {
	w := harness.NewEnvironment(t)
	holds := func(letters string) {
		t.Helper()
		if err := w.HoldsKeys(letters)(nil); err != nil {
			t.Error(err)
		}
	}
	w.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	s.Configure(w.Config(promoteKey("a")))
	s.Apply(0)
	holds("ab")
	w.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	harness.Wants(t, s.Apply(0), "Previous key is back")
	again := fmt.Sprintf("promote_key = %q", harness.Fingerprint("a")+"#2")
	harness.Wants(t, s.Plan(harness.Empty), "promote_key is already spent", again)
	holds("ba")
	s.Configure(w.Config(again))
	s.Apply(0)
	holds("ab")
}

// The stages are append, promote and drop.
func TestAccMemberlistSecret_RotatesInStages(t *testing.T) {
	t.Parallel()
	i := newIncident(t, keepPrevious+rotateAt("1"))
	i.stage(keepPrevious+promoteKey("a")+keysWO("b")+rotateAt("2"), "ab", nil)
	i.stage(keepPrevious+promoteKey("b")+rotateAt("2"), "ba", nil)
	i.stage(rotateAt("2"), "b", nil)
}

func TestAccMemberlistSecret_KeepsSecondaryKeysAddedByOthers(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	i.env.Put(harness.KeyLine("a") + harness.KeyLine("x"))
	i.apply(keepPrevious)
	i.apply("")
	i.endsWith("ax")
}

// The plan already fails, and names immutability as the cause.
func TestAccMemberlistSecret_RefusesToRotateImmutableSecret(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	secret := w.Put(harness.KeyLine("a"))
	immutable := true
	secret.Immutable = &immutable
	w.Update(secret)
	secret = w.Secret()
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	s.Configure(w.Config(rotateAt("2")))
	text := s.Plan(harness.Refused)
	harness.Wants(t, text, "Secret is immutable", "Nothing was written", harness.Fingerprint("a"))
	harness.WantsNot(t, text, "invalid keys")
	w.Unchanged(secret)
	s.Configure(w.Config(rotateAt("1")))
	s.Plan(harness.Empty)
}

// Every refresh warns that the Secret is being deleted.
func TestAccMemberlistSecret_NeverWritesToTerminatingSecret(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	secret := w.Put(harness.KeyLine("a"))
	secret.Finalizers = []string{"example.com/wait"}
	w.Update(secret)
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	w.Remove()
	secret = w.Secret()
	harness.Wants(t, s.Plan(harness.Empty), "Secret is being deleted", "example.com/wait")
	s.Configure(w.Config(rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Refused), "Error: Secret is being deleted", "example.com/wait")
	s.Configure(w.Config(rotateAt("1") + `labels = { a = "b" }`)) // apply would fail too
	harness.Wants(t, s.Plan(harness.Refused), "Error: Secret is being deleted", "example.com/wait")
	w.Unchanged(secret)
	secret.Finalizers = nil
	w.Update(secret)
}

// The annotation's value is redacted, but the plan still shows the drift.
func TestAccMemberlistSecret_RedactsAnnotationThatContainsKey(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	config := w.Config(`annotations = { "Example.com/note" = "mine" }`)
	s := harness.NewSession(t, config)
	s.Apply(0)
	secret := w.Secret()
	secret.Annotations["Example.com/note"] = "copied: " + string(secret.Data["keys"])
	w.Update(secret)
	harness.Wants(t, s.Plan(harness.Changes), "(redacted)", "mine")
	s.LeaksNothing(secret.Data["keys"][:44])
	s.ApplySaved(0)
	s.Plan(harness.Empty)
	s.Configure(w.Config(`annotations = { "kubectl.kubernetes.io/last-applied-configuration" = "" }`))
	harness.Wants(t, s.Run(harness.Refused, "validate"), "cannot be managed", "last-applied-configuration")
}

// A changed key is reported as a rotation only if the Secret's UID is unchanged.
func TestAccMemberlistSecret_DistinguishesRecreationFromRotation(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	w.Put(harness.KeyLine("b"))
	harness.Wants(t, s.Plan(harness.Changes), "Key was rotated since the last apply")
	w.Remove()
	w.Put(harness.KeyLine("c"))
	text := s.Plan(harness.Changes)
	harness.Wants(t, text, "Secret was recreated with a different key", "reached through", "another cluster", "recreated")
	harness.WantsNot(t, text, "was rotated since the last apply")
	w.Remove()
	w.Put("")
	harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret has lost its key", "the context", "Cluster:")
}
