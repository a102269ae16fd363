package memberlist_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func rotateAt(when string) string { return fmt.Sprintf("rotate_when_changed = { at = %q }\n", when) }

// Only the attributes that the write can change are unknown in the plan.
func TestAccMemberlistSecret_RotatesToOneNewKey(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	before := i.env.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	i.Apply(0)
	i.apply(rotateAt("2026")) // setting the trigger for the first time does not rotate
	i.endsWith("ab")
	i.applyPlanned(rotateAt("2027"), "update", values{"primary_key_fingerprint": unknownValue,
		"live_key_fingerprints": unknownValue, "primary_key_bits": unknownValue, "uid": string(before.UID), "origin": "adopted"})
	secret := i.env.Secret()
	found, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil || len(found) != 1 || secret.UID != before.UID || slices.Contains(fingerprints("ab"), keys.Fingerprint(found[0])) {
		t.Fatalf("%d keys, %v", len(found), err)
	}
	i.Plan(harness.Empty)
	// Removing the trigger does not rotate.
	i.applyPlanned("", "update", values{"primary_key_fingerprint": keys.Fingerprint(found[0])})
}

func TestAccMemberlistSecret_RotatesToSuppliedKeys(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1"))
	for _, letters := range []string{"ab", "ba"} { // add the key as secondary, then make it primary
		i.applyPlanned(keysWO(letters)+rotateAt(letters), "update", values{"primary_key_fingerprint": fingerprints(letters)[0]})
		i.wantAccepted("adopted", letters)
		i.endsWith(letters)
	}
	harness.Wants(t, i.refusal(keysWO("ba")+rotateAt("4")), "Rotation has no new key", "Nothing was written", harness.Fingerprint("b"))
	harness.Wants(t, i.refusal(pin("b")+rotateAt("4")), "Primary key does not match primary_key_fingerprint",
		harness.Fingerprint("b"), `rotate_when_changed changed ("at" has a new value)`)
}

// A rotation replaces only the accepted key. If another client or an interrupted apply has already
// rotated, the provider accepts the new key instead of rotating again.
// The warning must not blame another client: the user's interrupted apply may have rotated the key.
func TestAccMemberlistSecret_DoesNotRotateTwice(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1"))
	rotated := i.env.Put(harness.KeyLine("b"))
	output := i.apply(rotateAt("2"))
	harness.Wants(t, output, fmt.Sprintf("~ primary_key_fingerprint = %q -> %q", harness.Fingerprint("a"), harness.Fingerprint("b")),
		"Key was already rotated", harness.Fingerprint("b"), harness.Fingerprint("a"), "not rotated again")
	harness.WantsNot(t, output, "Key will be rotated")
	i.Plan(harness.Empty)
	i.env.Unchanged(rotated)
}

func TestAccMemberlistSecret_RotationDoesNotReplaceLostKey(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1"))
	i.env.Remove()
	harness.Wants(t, i.refusal(rotateAt("2")), "Memberlist Secret is missing", harness.Fingerprint("a"))
}

// A saved plan may rotate only the key that was primary during the plan.
func TestAccMemberlistSecret_SavedRotationFailsIfKeyChanged(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	s.Configure(w.Config(rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Changes), "Key will be rotated", harness.Fingerprint("a"), "cannot communicate")
	stranger := w.Put(harness.KeyLine("b"))
	harness.Wants(t, s.ApplySaved(harness.Refused), "Secret changed since the plan", "Nothing was written", "write a new key", harness.Fingerprint("b"))
	w.Unchanged(stranger)
}

// This resembles time_rotating, whose id is unknown in the plan that recreates it.
func TestAccMemberlistSecret_UnknownTriggerDefersRotationToApply(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	config := func(input, pin string) string {
		return w.Config(pin+"rotate_when_changed = { at = terraform_data.year.output }") + fmt.Sprintf(`
resource "terraform_data" "year" {
  input = %q
}`, input)
	}
	s := harness.NewSession(t, config("1", ""))
	s.Apply(0)
	s.Configure(config("2", ""))
	// The output is unknown in the plan. Apply finds a changed value and rotates.
	harness.Wants(t, s.Plan(harness.Changes), "Key may be rotated", "If it changes")
	w.Unchanged(before)
	s.ApplySaved(0)
	if w.HoldsKeys("a")(nil) == nil {
		t.Error("the key was not rotated")
	}
	rotated := w.Secret()
	// The trigger is unknown in the plan but unchanged at apply, so nothing is rotated.
	s.Configure(w.Config(`rotate_when_changed = { at = substr(terraform_data.year.output, 0, 1) }`) + `
resource "terraform_data" "year" {
  input = "2 again"
}`)
	s.Apply(0)
	w.Unchanged(rotated)
	s.Plan(harness.Empty)
}

func TestAccMemberlistSecret_WarnsOfRotationInUnknownCluster(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	config := func(generation, at string) string {
		return fmt.Sprintf(`
resource "terraform_data" "made" {
  input            = %q
  triggers_replace = %q
}
provider "billet" {
  kubernetes = { config_path = terraform_data.made.output }
}
`, w.Kubeconfig, generation) + w.TestResource(rotateAt(at))
	}
	s := harness.NewSession(t, config("1", "1"))
	s.Apply(0)
	s.Configure(config("2", "2"))
	harness.Wants(t, s.Plan(harness.Changes), "Key may be rotated", harness.Fingerprint("a"))
	w.Unchanged(before)
	s.ApplySaved(0)
	if w.HoldsKeys("a")(nil) == nil {
		t.Error("the key was not rotated")
	}
	s.Plan(harness.Empty)
}

func TestAccMemberlistSecret_RotationWarnsOfSecondaryKeyChanges(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	s.Configure(w.Config(rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Changes), "Key will be rotated", "Secondary keys removed", harness.Fingerprint("b"))
	s.Configure(w.Config(keysWO("abc") + rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Changes), "Secondary keys will change", "key count: 3", "stays "+harness.Fingerprint("a"))
	s.ApplySaved(0)
	if err := w.HoldsKeys("abc")(nil); err != nil {
		t.Error(err)
	}
}

// A consent left in the configuration would authorise the next replacement.
func TestAccMemberlistSecret_WarnsOfUnspentConsent(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(fmt.Sprintf("allow_replacing_key = %q", harness.Fingerprint("a"))))
	s.Apply(0)
	harness.Wants(t, s.Plan(harness.Empty), "allow_replacing_key names the key in use", harness.Fingerprint("a"))
	s.Configure(w.Config(fmt.Sprintf("allow_replacing_key = %q", harness.Fingerprint("b"))))
	harness.WantsNot(t, s.Plan(harness.Changes), "allow_replacing_key names the key in use")
}

// An empty map, a common variable default, is equivalent to null.
func TestAccMemberlistSecret_EmptyTriggerDoesNotRotate(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	i.apply("rotate_when_changed = {}")
	before := i.env.Secret()
	for _, arguments := range []string{rotateAt("1"), "rotate_when_changed = {}", ""} {
		i.apply(arguments)
		i.Plan(harness.Empty)
	}
	i.env.Unchanged(before)
}
