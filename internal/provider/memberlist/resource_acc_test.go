package memberlist_test

import (
	"context"
	"fmt"
	"maps"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/terraform"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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

func live(values ...string) statecheck.StateCheck {
	list := make([]knownvalue.Check, len(values))
	for i, value := range values {
		list[i] = knownvalue.StringExact(value)
	}
	return statecheck.ExpectKnownValue(harness.SecretAddress, tfjsonpath.New("live_key_fingerprints"), knownvalue.ListExact(list))
}

func TestAccMemberlistSecret_CreatesKeyThenHasEmptyPlan(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	harness.Run(t, resource.TestStep{
		Config: w.Config(`labels = { team = "net" }`),
		ConfigPlanChecks: planned(plancheck.ResourceActionCreate,
			plancheck.ExpectUnknownValue(harness.SecretAddress, tfjsonpath.New("primary_key_fingerprint"))),
		ConfigStateChecks: []statecheck.StateCheck{
			is("origin", "created"), is("id", w.Namespace+"/antrea-memberlist-keys"),
		},
		Check: func(state *terraform.State) error {
			secret := w.Secret()
			parsed, err := keys.ParseKeys(secret.Data["keys"])
			if err != nil || len(parsed) != 1 || len(parsed[0]) != 32 {
				return fmt.Errorf("%d keys: %v", len(parsed), err)
			}
			if !maps.Equal(secret.Labels, map[string]string{"app": "antrea", "team": "net"}) {
				return fmt.Errorf("labels %v", secret.Labels)
			}
			attributes := state.RootModule().Resources[harness.SecretAddress].Primary.Attributes
			if attributes["primary_key_fingerprint"] != keys.Fingerprint(parsed[0]) ||
				attributes["uid"] != string(secret.UID) || attributes["primary_key_bits"] != "256" {
				return fmt.Errorf("state %v is not of the Secret", attributes)
			}
			return nil
		},
	})
	w.Secret() // destroy retains it
}

func TestAccMemberlistSecret_AdoptsExistingSecretWithoutWrite(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put("  " + harness.KeyLine("a") + "\r\n" + harness.KeyLine("b"))
	harness.Run(t, resource.TestStep{
		Config: w.Config(""),
		ConfigPlanChecks: planned(plancheck.ResourceActionCreate, plancheck.ExpectKnownValue(
			harness.SecretAddress, tfjsonpath.New("primary_key_fingerprint"), knownvalue.StringExact(harness.Fingerprint("a")))),
		ConfigStateChecks: []statecheck.StateCheck{is("origin", "adopted"), live(harness.Fingerprint("a"), harness.Fingerprint("b"))},
	})
	w.Unchanged(before)
}

func TestAccMemberlistSecret_AcceptsExternalRotationWithoutWrite(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	var rotated *corev1.Secret
	harness.Run(t, resource.TestStep{Config: w.Config("")}, resource.TestStep{
		PreConfig: func() { rotated = w.Put(harness.KeyLine("b") + harness.KeyLine("a")) },
		Config:    w.Config(""),
		ConfigPlanChecks: planned(plancheck.ResourceActionUpdate,
			plancheck.ExpectKnownValue(harness.SecretAddress, tfjsonpath.New("primary_key_fingerprint"),
				knownvalue.StringExact(harness.Fingerprint("b"))),
			plancheck.ExpectKnownValue(harness.SecretAddress, tfjsonpath.New("uid"), knownvalue.NotNull()),
			plancheck.ExpectKnownValue(harness.SecretAddress, tfjsonpath.New("origin"), knownvalue.StringExact("adopted"))),
		ConfigStateChecks: []statecheck.StateCheck{
			is("primary_key_fingerprint", harness.Fingerprint("b")), live(harness.Fingerprint("b"), harness.Fingerprint("a")),
		},
	}, resource.TestStep{
		// White space and duplicate secondary keys cause no diff.
		PreConfig: func() { rotated = w.Put("\n " + harness.KeyLine("b") + harness.KeyLine("b") + "\r\n") },
		Config:    w.Config(""), PlanOnly: true,
	})
	w.Unchanged(rotated)
}

func TestAccMemberlistSecret_RefusesKeyThatDiffersFromPin(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	pin := func(letter string) string {
		return w.Config(fmt.Sprintf("primary_key_fingerprint = %q", harness.Fingerprint(letter)))
	}
	harness.Run(t,
		resource.TestStep{Config: pin("b"), ExpectError: harness.Says("Primary key does not match", "Live keys:", harness.Fingerprint("a"), "Pin:", harness.Fingerprint("b"))},
		resource.TestStep{Config: pin("a"), ConfigStateChecks: []statecheck.StateCheck{is("origin", "adopted")}},
		resource.TestStep{
			PreConfig: func() { before = w.Put(harness.KeyLine("c")) },
			Config:    pin("a"), ExpectError: harness.Says("Primary key does not match", harness.Fingerprint("c"), "Pin:", harness.Fingerprint("a")),
		},
		resource.TestStep{Config: pin("c"), ConfigStateChecks: []statecheck.StateCheck{live(harness.Fingerprint("c"))}},
	)
	w.Unchanged(before)
	empty := harness.NewEnvironment(t)
	harness.Run(t, resource.TestStep{
		Config:      empty.Config(fmt.Sprintf("primary_key_fingerprint = %q", harness.Fingerprint("a"))),
		ExpectError: harness.Says("Primary key does not match", harness.Fingerprint("a"), "keys_wo ="),
	})
}

func TestAccMemberlistSecret_RefusesToReplaceLostKeyWithoutConsent(t *testing.T) {
	t.Parallel()
	for name, lose := range map[string]func(*harness.Environment){
		"deleted": (*harness.Environment).Remove, "emptied": func(w *harness.Environment) { w.Put("") },
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			w.Put(harness.KeyLine("a"))
			consent := func(letter string) string {
				return w.Config(fmt.Sprintf("allow_replacing_key = %q", " "+harness.Fingerprint(letter)+"\n"))
			}
			refusal := harness.Says("Error: Memberlist Secret", "Nothing was written", harness.Fingerprint("a"), "allow_replacing_key")
			harness.Run(t, resource.TestStep{Config: w.Config("")},
				resource.TestStep{
					PreConfig: func() { lose(w) }, Config: w.Config(""), ExpectError: refusal,
				},
				resource.TestStep{Config: consent("b"), ExpectError: refusal},
				resource.TestStep{
					Config: consent("a"),
					ConfigPlanChecks: planned(plancheck.ResourceActionUpdate,
						plancheck.ExpectUnknownValue(harness.SecretAddress, tfjsonpath.New("primary_key_fingerprint")),
						plancheck.ExpectKnownValue(harness.SecretAddress, tfjsonpath.New("id"), knownvalue.NotNull())),
					ConfigStateChecks: []statecheck.StateCheck{
						is("origin", map[string]string{"deleted": "created", "emptied": "filled"}[name]),
					},
				},
			)
			if got, err := keys.ParseKeys(w.Secret().Data["keys"]); err != nil || keys.Fingerprint(got[0]) == harness.Fingerprint("a") {
				t.Errorf("no new key: %v", err)
			}
		})
	}
}

func TestAccMemberlistSecret_LeavesInvalidKeysUnchanged(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put("AAAA")
	unfit := harness.Says("Secret has invalid keys", "index 0", "3 bytes")
	harness.Run(t, resource.TestStep{Config: w.Config(""), ExpectError: unfit},
		resource.TestStep{Config: w.Config("") + importOf(w.Namespace), ExpectError: unfit})
	w.Unchanged(before)
}

func TestAccMemberlistSecret_ManagesOnlyConfiguredLabels(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	before.Labels = map[string]string{"foreign": "x"}
	if _, err := w.Cluster.Admin.Secrets(w.Namespace).Update(
		context.Background(), before, metav1.UpdateOptions{}); err != nil {
		t.Fatal(err)
	}
	labels := func(want map[string]string) func(*terraform.State) error {
		return func(*terraform.State) error {
			if secret := w.Secret(); !maps.Equal(secret.Labels, want) || string(secret.Data["keys"]) != harness.KeyLine("a") {
				return fmt.Errorf("labels %v, want %v", secret.Labels, want)
			}
			return nil
		}
	}
	harness.Run(t,
		resource.TestStep{
			Config: w.Config(`labels = { mine = "1", also = "2" }`),
			Check:  labels(map[string]string{"foreign": "x", "mine": "1", "also": "2"}),
		},
		resource.TestStep{
			PreConfig: func() {
				secret := w.Secret()
				secret.Labels["mine"] = "changed"
				if _, err := w.Cluster.Admin.Secrets(w.Namespace).Update(
					context.Background(), secret, metav1.UpdateOptions{}); err != nil {
					t.Fatal(err)
				}
			},
			Config: w.Config(`labels = { mine = "1" }`),
			Check:  labels(map[string]string{"foreign": "x", "mine": "1"}),
		},
	)
	harness.Run(t, resource.TestStep{Config: w.Config(`labels = { "not ok" = "1" }`), ExpectError: harness.Says("Invalid value")})
}

func TestAccMemberlistSecret_ImportHasEmptyPlan(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	imported := func(id string) string { return w.Config("") + importOf(id) }
	for _, bad := range []string{"/", "a/b/c", "/name", "ns/", "Not Valid"} {
		harness.Run(t, resource.TestStep{Config: imported(bad), ExpectError: harness.Says("Invalid import ID", "namespace/name")})
	}
	harness.Run(t, resource.TestStep{Config: imported(w.Namespace + "/nothing-here"), ExpectError: harness.Says("Cannot import non-existent")})
	harness.Run(t, resource.TestStep{
		Config: imported(w.Namespace), ConfigPlanChecks: planned(plancheck.ResourceActionNoop),
		ConfigStateChecks: []statecheck.StateCheck{
			is("origin", "imported"), is("primary_key_fingerprint", harness.Fingerprint("a")), live(harness.Fingerprint("a")),
		},
	}, resource.TestStep{Config: w.Config(""), PlanOnly: true})
	w.Unchanged(before)
}

func TestAccMemberlistSecret_DeletesOnlySecretItCreated(t *testing.T) {
	t.Parallel()
	created, adopted, remade := harness.NewEnvironment(t), harness.NewEnvironment(t), harness.NewEnvironment(t)
	const policy = `deletion_policy = "delete"`
	harness.Run(t, resource.TestStep{Config: created.Config(policy)})
	_, err := created.Cluster.Admin.Secrets(created.Namespace).Get(
		context.Background(), keys.DefaultName, metav1.GetOptions{})
	if !apierrors.IsNotFound(err) {
		t.Errorf("the created Secret is still there: %v", err)
	}
	before := adopted.Put(harness.KeyLine("a"))
	harness.Run(t, resource.TestStep{Config: adopted.Config(policy)})
	adopted.Unchanged(before)

	var theirs *corev1.Secret
	harness.Run(t, resource.TestStep{Config: remade.Config(policy)}, resource.TestStep{
		PreConfig: func() { remade.Remove(); theirs = remade.Put(harness.KeyLine("b")) },
		Config:    remade.Config(policy), ConfigStateChecks: []statecheck.StateCheck{is("origin", "adopted")},
	})
	remade.Unchanged(theirs)
}

func TestAccMemberlistSecret_RepeatedFreshAppliesWriteOnce(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	var first *corev1.Secret
	s := harness.NewSession(t, w.Config(""))
	for i := range 20 {
		harness.Wants(t, s.Apply(0, fmt.Sprintf("-state=%d.tfstate", i)), "1 added")
		if first == nil {
			first = w.Secret()
		}
	}
	w.Unchanged(first)
}
