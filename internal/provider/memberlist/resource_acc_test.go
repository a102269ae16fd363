package memberlist_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func planned(action plancheck.ResourceActionType, more ...plancheck.PlanCheck) resource.ConfigPlanChecks {
	return resource.ConfigPlanChecks{
		PreApply: append(more, plancheck.ExpectResourceAction(harness.SecretAddress, action)),
	}
}

func importOf(id string) string {
	return fmt.Sprintf("\nimport {\n  to = %s\n  id = %q\n}\n", harness.SecretAddress, id)
}

func is(attribute, value string) statecheck.StateCheck {
	return statecheck.ExpectKnownValue(harness.SecretAddress, tfjsonpath.New(attribute), knownvalue.StringExact(value))
}

func TestAccMemberlistSecret_CreatesKeyThenHasEmptyPlan(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	i.applyPlanned(`labels = { team = "net" }`, "create", values{"primary_key_fingerprint": unknownValue})
	secret := i.env.Secret()
	parsed, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil || len(parsed) != 1 || len(parsed[0]) != 32 {
		t.Fatalf("%d keys: %v", len(parsed), err)
	}
	if !maps.Equal(secret.Labels, map[string]string{"app": "antrea", "team": "net"}) {
		t.Errorf("labels %v", secret.Labels)
	}
	i.wantState("origin", "created")
	i.wantState("id", i.env.Namespace+"/antrea-memberlist-keys")
	i.wantState("uid", string(secret.UID))
	i.wantState("primary_key_fingerprint", keys.Fingerprint(parsed[0]))
	harness.Wants(t, i.State(), `"primary_key_bits": 256`)
	i.Plan(harness.Empty)
	i.Apply(0, "-destroy")
	i.env.Unchanged(secret)
}

func TestAccMemberlistSecret_AdoptsExistingSecretWithoutWrite(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	before := i.env.Put("  " + harness.KeyLine("a") + "\r\n" + harness.KeyLine("b"))
	i.applyPlanned("", "create", values{"primary_key_fingerprint": harness.Fingerprint("a")})
	i.wantAccepted("adopted", "ab")
	i.Plan(harness.Empty)
	i.env.Unchanged(before)
}

func TestAccMemberlistSecret_AcceptsExternalRotationWithoutWrite(t *testing.T) {
	t.Parallel()
	i := newIncident(t, "")
	rotated := i.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
	i.applyPlanned("", "update", values{"primary_key_fingerprint": harness.Fingerprint("b"), "uid": knownValue, "origin": "adopted"})
	i.wantAccepted("adopted", "ba")
	i.env.Unchanged(rotated)
	// White space and duplicate secondary keys cause no diff.
	i.env.Put("\n " + harness.KeyLine("b") + harness.KeyLine("b") + "\r\n")
	i.Plan(harness.Empty)
}

func TestAccMemberlistSecret_RefusesKeyThatDiffersFromPin(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	harness.Wants(t, i.refusal(pin("a")), pinRefusal, harness.Fingerprint("a"), "keys_wo =")
	i.env.Put(harness.KeyLine("a"))
	harness.Wants(t, i.refusal(pin("b")), pinRefusal, "Live keys:", harness.Fingerprint("a"), "Pin:", harness.Fingerprint("b"))
	i.apply(pin("a"))
	i.wantAccepted("adopted", "a")
	rotated := i.env.Put(harness.KeyLine("c"))
	harness.Wants(t, i.refusal(pin("a")), pinRefusal, harness.Fingerprint("c"), "Pin:", harness.Fingerprint("a"))
	i.apply(pin("c"))
	i.wantAccepted("adopted", "c")
	i.Plan(harness.Empty)
	i.env.Unchanged(rotated)
}

func TestAccMemberlistSecret_RefusesToReplaceLostKeyWithoutConsent(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*harness.Environment){
		"deleted": (*harness.Environment).Remove, "emptied": func(w *harness.Environment) { w.Put("") },
	} {
		t.Run(name, func(t *testing.T) {
			i := newIncident(t, "")
			consent := func(letter string) string { return allowReplacing(" " + harness.Fingerprint(letter) + "\n") }
			lose(i.env)
			for _, arguments := range []string{"", consent("b")} {
				harness.Wants(t, i.refusal(arguments), "Error: Memberlist Secret", "Nothing was written", harness.Fingerprint("a"), "allow_replacing_key")
			}
			i.applyPlanned(consent("a"), "update", values{"primary_key_fingerprint": unknownValue, "id": knownValue})
			i.wantState("origin", map[string]string{"deleted": "created", "emptied": "filled"}[name])
			i.Plan(harness.Empty)
			if got, err := keys.ParseKeys(i.env.Secret().Data["keys"]); err != nil || keys.Fingerprint(got[0]) == harness.Fingerprint("a") {
				t.Errorf("no new key: %v", err)
			}
		})
	}
}

func TestAccMemberlistSecret_LeavesInvalidKeysUnchanged(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put("AAAA")
	for _, config := range []string{w.Config(""), w.Config("") + importOf(w.Namespace)} {
		harness.Wants(t, harness.NewSession(t, config).Apply(harness.Refused), "Secret has invalid keys", "index 0", "3 bytes")
	}
	w.Unchanged(before)
}

func TestAccMemberlistSecret_ManagesOnlyConfiguredLabels(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	secret := i.env.Put(harness.KeyLine("a"))
	secret.Labels = map[string]string{"foreign": "x"}
	i.env.Update(secret)
	apply := func(arguments string, want map[string]string) {
		t.Helper()
		i.apply(arguments)
		i.endsWith("a")
		if secret = i.env.Secret(); !maps.Equal(secret.Labels, want) {
			t.Errorf("labels %v, want %v", secret.Labels, want)
		}
	}
	apply(`labels = { mine = "1", also = "2" }`, map[string]string{"foreign": "x", "mine": "1", "also": "2"})
	secret.Labels["mine"] = "changed"
	i.env.Update(secret)
	apply(`labels = { mine = "1" }`, map[string]string{"foreign": "x", "mine": "1"})
	harness.Wants(t, i.refusal(`labels = { "not ok" = "1" }`), "Invalid value")
}

func TestAccMemberlistSecret_ImportHasEmptyPlan(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	before := i.env.Put(harness.KeyLine("a"))
	for _, bad := range []string{"/", "a/b/c", "/name", "ns/", "Not Valid"} {
		i.Write("import.tf", importOf(bad))
		harness.Wants(t, i.Plan(harness.Refused), "Invalid import ID", "namespace/name")
	}
	i.Write("import.tf", importOf(i.env.Namespace+"/nothing-here"))
	harness.Wants(t, i.Plan(harness.Refused), "Cannot import non-existent")
	i.Write("import.tf", importOf(i.env.Namespace))
	harness.Wants(t, i.Apply(0), "1 imported, 0 added, 0 changed, 0 destroyed")
	i.wantAccepted("imported", "a")
	i.Write("import.tf", "")
	i.Plan(harness.Empty)
	i.env.Unchanged(before)
}

func TestAccMemberlistSecret_DeletesOnlySecretItCreated(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	i.apply(deletePolicy)
	i.Apply(0, "-destroy")
	wantSecretDeleted(t, i.env)

	adopted := i.env.Put(harness.KeyLine("a"))
	i.Apply(0)
	i.Apply(0, "-destroy")
	i.env.Unchanged(adopted)

	i.env.Remove()
	i.Apply(0)
	i.env.Remove()
	remade := i.env.Put(harness.KeyLine("b"))
	i.Apply(0)
	i.wantAccepted("adopted", "b")
	i.Apply(0, "-destroy")
	i.env.Unchanged(remade)
}

func TestAccMemberlistSecret_RepeatedFreshAppliesWriteOnce(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	var first *corev1.Secret
	s := harness.NewSession(t, w.Config(""))
	for i := range 3 {
		harness.Wants(t, s.Apply(0, fmt.Sprintf("-state=%d.tfstate", i)), "1 added")
		if first == nil {
			first = w.Secret()
		}
	}
	w.Unchanged(first)
}
