package memberlist_test

import (
	"fmt"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const (
	keyStays   = "Replacing the resource does not change the key"
	controlled = "Secret is controlled by another object"
)

// Terraform tells the first plan nothing of a forced replacement and drops the warnings of the
// second plan, so only a tainted resource warns before apply.
func TestAccReplacement_WarnsThatKeyStays(t *testing.T) {
	t.Parallel()
	for name, order := range map[string]string{
		"destroy first": "", "create first": "create_before_destroy = true",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := harness.NewEnvironment(t)
			before := w.Put(harness.KeyLine("a"))
			config := func(leak int) string {
				return w.Config("lifecycle {\nreplace_triggered_by = [terraform_data.leak]\n"+order+"\n}") +
					fmt.Sprintf("\nresource \"terraform_data\" \"leak\" { input = %d }", leak)
			}
			warned := func(output string) {
				t.Helper()
				harness.Wants(t, output, keyStays, harness.Fingerprint("a"), "To rotate, change rotate_when_changed")
			}
			s := harness.NewSession(t, config(1))
			harness.WantsNot(t, s.Apply(0), keyStays)
			warned(s.Apply(0, "-replace="+harness.SecretAddress))
			s.Configure(config(2))
			warned(s.Apply(0))
			s.Run(0, "taint", harness.SecretAddress)
			warned(s.Plan(harness.Changes))
			s.ApplySaved(0)
			w.Unchanged(before)
			harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
		})
	}
}

// Each case is refused by a different step. The scenarios cover all combinations.
func TestAccReplacement_RefusesToSkipRotation(t *testing.T) {
	t.Parallel()
	const refusal = "Cannot rotate and replace in one apply"
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)

	s.Configure(w.Config(rotateAt("2") + keysWO("b")))
	harness.Wants(t, s.Plan(harness.Refused, "-replace="+harness.SecretAddress), refusal, "Nothing was written")
	s.Run(0, "taint", harness.SecretAddress)
	harness.Wants(t, s.Apply(harness.Refused), refusal, "stays pending", "terraform untaint")
	must(t, w.HoldsKeys("a")(nil))
	s.Run(0, "untaint", harness.SecretAddress)
	s.Apply(0)
	must(t, w.HoldsKeys("b")(nil))

	const createFirst = "\nlifecycle { create_before_destroy = true }"
	s.Configure(w.Config(rotateAt("3") + keysWO("c") + createFirst))
	s.Run(0, "taint", harness.SecretAddress)
	harness.Wants(t, s.Apply(harness.Refused), refusal, "once more")
	must(t, w.HoldsKeys("b")(nil))
	s.Configure(w.Config(rotateAt("4") + keysWO("c") + createFirst))
	s.Apply(0)
	must(t, w.HoldsKeys("c")(nil))
}

func TestAccTargetWarning_SaysWhetherPlanCreatesOrAdopts(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(""))
	plan := func(arguments string, parts ...string) {
		t.Helper()
		s.Configure(w.Config(arguments))
		harness.Wants(t, s.Plan(harness.Changes), append([]string{checkTarget}, parts...)...)
	}
	plan("", "This plan creates Secret "+w.Namespace, "generates a new key")
	plan(keysWO("b"), "This plan creates Secret", "writes key "+harness.Fingerprint("b"))
	w.Put("")
	plan("", "This plan adds a key to the existing Secret", "generates a new key")
	w.Put(harness.KeyLine("a"))
	plan(keysWO("b"), "This plan adopts the existing Secret", "primary key is "+harness.Fingerprint("a"))
	s.ApplySaved(0)
	w.Remove()
	plan(keysWO("a"), "This plan creates Secret", "writes key "+harness.Fingerprint("a"))
	plan(keysWO("ba"), "writes key "+harness.Fingerprint("a"), "begins with "+harness.Fingerprint("b"))
}

func putOwned(w *harness.Environment, controller bool) {
	secret := w.Put(harness.KeyLine("a"))
	secret.OwnerReferences = []metav1.OwnerReference{
		{APIVersion: "v1", Kind: "ConfigMap", Name: "inventory", UID: "1"},
		{APIVersion: "bitnami.com/v1alpha1", Kind: "SealedSecret", Name: "gossip", UID: "2", Controller: &controller},
	}
	w.Update(secret)
}

func TestAccControllerWarning_NamesOwner(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	warned := func(output string) {
		t.Helper()
		harness.Wants(t, output, controlled, `"SealedSecret/gossip"`, "may overwrite")
	}
	s := harness.NewSession(t, w.Config(`rotate_when_changed = { n = 1 }`))
	putOwned(w, false)
	harness.WantsNot(t, s.Plan(harness.Changes), controlled)
	putOwned(w, true)
	warned(s.Plan(harness.Changes))
	s.ApplySaved(0)
	harness.WantsNot(t, s.Plan(harness.Empty), "Warning")
	harness.Wants(t, s.Run(0, "plan", "-refresh-only"), "No changes.")

	s.Configure(w.Config(`rotate_when_changed = { n = 2 }`))
	warned(s.Plan(harness.Changes))
	warned(s.ApplySaved(0))
}

func TestAccRotationWarning_NamesEntriesWithoutValues(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	// Terraform quotes the argument's source line, so the values are defined in a local value
	// instead.
	const first, second = "local.values[0]", "local.values[1]"
	config := func(entries string) string {
		return w.Config("rotate_when_changed = {"+entries+"}") +
			"\nlocals { values = sensitive([\"first-hidden\", \"second-hidden\"]) }"
	}
	s := harness.NewSession(t, config("gen = "+first+", day = 1"))
	s.Apply(0)
	renamed := "generation = " + first + ", day = 1"
	for entries, want := range map[string]string{
		renamed:                                  `("gen" was renamed to "generation")`,
		"gen = " + second + ", day = 1":          `("gen" has a new value)`,
		"gen = " + first + ", day = null":        `("day" was removed)`,
		"gen = " + first + ", day = 1, week = 1": `("week" was added)`,
		"other = " + second + ", day = 2":        `("day" has a new value, "gen" was removed, "other" was added)`,
	} {
		s.Configure(config(entries))
		output := s.Plan(harness.Changes)
		harness.Wants(t, output, "Key will be rotated", "rotate_when_changed changed "+want)
		harness.WantsNot(t, output, "-hidden")
		if entries == renamed {
			harness.Wants(t, output, "To rename an entry without rotating")
		}
	}
	for _, entries := range []string{"", renamed} { // the advice of that warning
		s.Configure(config(entries))
		s.Apply(0)
	}
	w.Unchanged(before)
}
