package memberlist_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"
	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func rotateAt(when string) string { return fmt.Sprintf("rotate_when_changed = { at = %q }\n", when) }

// Exactly what the write can change is unknown.
func TestAccMemberlistSecret_rotates_to_one_new_key_when_asked(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	before := w.Put(harness.Line("a") + harness.Line("b"))
	harness.Run(t,
		// A first value is nothing that changed.
		resource.TestStep{Config: w.Config("")},
		resource.TestStep{Config: w.Config(rotateAt("2026")), Check: w.HoldsKeys("ab")},
		resource.TestStep{
			Config: w.Config(rotateAt("2027")),
			ConfigPlanChecks: planned(plancheck.ResourceActionUpdate, knowsNot("primary_key_fingerprint"),
				knowsNot("live_key_fingerprints"), knowsNot("primary_key_bits"),
				knows("uid", knownvalue.StringExact(string(before.UID))),
				knows("origin", knownvalue.StringExact("adopted"))),
			Check: func(*terraform.State) error {
				secret := w.Secret()
				found, err := keys.ParseKeys(secret.Data["keys"])
				if err != nil || len(found) != 1 || secret.UID != before.UID ||
					slices.Contains([]string{harness.Print("a"), harness.Print("b")}, keys.Fingerprint(found[0])) {
					return fmt.Errorf("%d keys, %v", len(found), err)
				}
				return nil
			},
		},
		resource.TestStep{Config: w.Config(""), ConfigPlanChecks: planned(plancheck.ResourceActionUpdate,
			knows("primary_key_fingerprint", knownvalue.NotNull()))}, // taking it out rotates nothing
	)
}

func TestAccMemberlistSecret_rotates_to_the_supplied_keys(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a"))
	harness.Run(t, resource.TestStep{Config: w.Config(rotateAt("1"))},
		resource.TestStep{ // staged: first behind the primary, and then in its place
			Config: w.Config(wo("ab") + rotateAt("2")),
			ConfigPlanChecks: planned(plancheck.ResourceActionUpdate,
				knows("primary_key_fingerprint", knownvalue.StringExact(harness.Print("a")))),
			Check: w.HoldsKeys("ab"),
		},
		resource.TestStep{
			Config: w.Config(wo("ba") + rotateAt("3")),
			ConfigPlanChecks: planned(plancheck.ResourceActionUpdate,
				knows("primary_key_fingerprint", knownvalue.StringExact(harness.Print("b")))),
			ConfigStateChecks: []statecheck.StateCheck{live(harness.Print("b"), harness.Print("a")), is("origin", "adopted")},
			Check:             w.HoldsKeys("ba"),
		},
		resource.TestStep{
			Config:      w.Config(wo("ba") + rotateAt("4")),
			ExpectError: harness.Says("Rotation has no new key", harness.Print("b"), "Nothing was written"),
		},
		resource.TestStep{
			Config: w.Config(fmt.Sprintf("primary_key_fingerprint = %q\n", harness.Print("b")) + rotateAt("4")),
			ExpectError: harness.Says("Primary key does not match primary_key_fingerprint", harness.Print("b"),
				"rotate_when_changed requests a different key"),
		})
	if err := w.HoldsKeys("ba")(nil); err != nil {
		t.Error(err)
	}
}

// A rotation replaces the accepted key and no other. Where somebody else rotated, or an earlier apply
// whose end Terraform did not see, that key is accepted: one rotation, and not two.
func TestAccMemberlistSecret_does_not_rotate_what_was_rotated_already(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a"))
	var rotated *corev1.Secret
	harness.Run(t, resource.TestStep{Config: w.Config(rotateAt("1"))}, resource.TestStep{
		PreConfig: func() { rotated = w.Put(harness.Line("b")) }, Config: w.Config(rotateAt("2")),
		ConfigPlanChecks: planned(plancheck.ResourceActionUpdate,
			knows("primary_key_fingerprint", knownvalue.StringExact(harness.Print("b")))),
	})
	w.Unchanged(rotated)
}

// The plan does not send people looking for a stranger: it may be their own apply that was cut off.
func TestAccMemberlistSecret_says_that_the_key_was_rotated_already(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a"))
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	rotated := w.Put(harness.Line("b"))
	s.Configure(w.Config(rotateAt("2")))
	said := s.Plan(harness.Changes)
	harness.Wants(t, said, "Key was already rotated", harness.Print("b"), harness.Print("a"), "not rotated again")
	harness.WantsNot(t, said, "Key will be rotated")
	s.ApplySaved(0)
	s.Plan(harness.Empty)
	w.Unchanged(rotated)
}

func TestAccMemberlistSecret_does_not_put_a_lost_key_back_by_a_rotation(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a"))
	harness.Run(t, resource.TestStep{Config: w.Config(rotateAt("1"))}, resource.TestStep{
		PreConfig: w.Remove, Config: w.Config(rotateAt("2")),
		ExpectError: harness.Says("Memberlist Secret is missing", harness.Print("a")),
	})
}

// A saved plan rotates the key that it was made for.
func TestAccMemberlistSecret_a_saved_rotation_stops_at_another_key(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a"))
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	s.Configure(w.Config(rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Changes), "Key will be rotated", harness.Print("a"), "cannot communicate")
	stranger := w.Put(harness.Line("b"))
	harness.Wants(t, s.ApplySaved(harness.Refused), "Secret changed since the plan", "write a new key", harness.Print("b"),
		"Nothing was written")
	w.Unchanged(stranger)
}

// As with time_rotating, whose id is not known in the plan that makes it anew.
func TestAccMemberlistSecret_plans_a_rotation_that_only_apply_can_tell(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	before := w.Put(harness.Line("a"))
	config := func(input, pin string) string {
		return w.Config(pin+"rotate_when_changed = { at = terraform_data.year.output }") + fmt.Sprintf(`
resource "terraform_data" "year" {
  input = %q
}`, input)
	}
	s := harness.NewSession(t, config("1", ""))
	s.Apply(0)
	s.Configure(config("2", ""))
	// The output is unknown in the plan; apply finds another value and rotates.
	harness.Wants(t, s.Plan(harness.Changes), "Key may be rotated", "If it changes")
	w.Unchanged(before)
	s.ApplySaved(0)
	if w.HoldsKeys("a")(nil) == nil {
		t.Error("the key was not rotated")
	}
	rotated := w.Secret()
	// Unknown, and the same in the end: nothing is rotated.
	s.Configure(w.Config(`rotate_when_changed = { at = substr(terraform_data.year.output, 0, 1) }`) + `
resource "terraform_data" "year" {
  input = "2 again"
}`)
	s.Apply(0)
	w.Unchanged(rotated)
	s.Plan(harness.Empty)
}

// A cluster that is not known yet hides no warning.
func TestAccMemberlistSecret_warns_of_a_rotation_in_a_cluster_that_is_not_known(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	before := w.Put(harness.Line("a"))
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
	harness.Wants(t, s.Plan(harness.Changes), "Key may be rotated", harness.Print("a"))
	w.Unchanged(before)
	s.ApplySaved(0)
	if w.HoldsKeys("a")(nil) == nil {
		t.Error("the key was not rotated")
	}
	s.Plan(harness.Empty)
}

func TestAccMemberlistSecret_says_what_happens_to_the_keys_behind_the_primary(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a") + harness.Line("b"))
	s := harness.NewSession(t, w.Config(rotateAt("1")))
	s.Apply(0)
	s.Configure(w.Config(rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Changes), "Key will be rotated", "Secondary keys removed", harness.Print("b"))
	s.Configure(w.Config(wo("abc") + rotateAt("2")))
	harness.Wants(t, s.Plan(harness.Changes), "Secondary keys will change", "key count: 3", "stays "+harness.Print("a"))
	s.ApplySaved(0)
	if err := w.HoldsKeys("abc")(nil); err != nil {
		t.Error(err)
	}
}

// A consent that was not taken out consents to the next loss.
func TestAccMemberlistSecret_warns_of_a_standing_consent(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	w.Put(harness.Line("a"))
	s := harness.NewSession(t, w.Config(fmt.Sprintf("allow_replacing_key = %q", harness.Print("a"))))
	s.Apply(0)
	harness.Wants(t, s.Plan(harness.Empty), "allow_replacing_key names the key in use", harness.Print("a"))
	s.Configure(w.Config(fmt.Sprintf("allow_replacing_key = %q", harness.Print("b"))))
	harness.WantsNot(t, s.Plan(harness.Changes), "allow_replacing_key names the key in use")
}

// A variable with the default {} says no more than one without.
func TestAccMemberlistSecret_an_empty_rotate_when_changed_rotates_nothing(t *testing.T) {
	t.Parallel()
	w := harness.NewWorld(t)
	var before *corev1.Secret
	harness.Run(t,
		resource.TestStep{
			Config:        w.Config("rotate_when_changed = {}"),
			PostApplyFunc: func() { before = w.Secret() },
		},
		resource.TestStep{Config: w.Config(rotateAt("1"))},
		resource.TestStep{Config: w.Config("rotate_when_changed = {}")},
		resource.TestStep{Config: w.Config("")},
	)
	w.Unchanged(before)
}
