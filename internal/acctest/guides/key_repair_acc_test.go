package guides_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/tfversion"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// keyRepair follows the repair guide for a Secret that Terraform has created with the pinned key a.
type keyRepair struct {
	lostKey

	// arguments maps the resource's arguments to their values.
	arguments map[string]string
	// wanted is the key that FINGERPRINT stands for, and uid is the UID in the last refusal.
	wanted, uid string
	// changes are pairs of a command's text and what the guide tells this reader to write instead.
	changes []string
}

func newKeyRepair(t *testing.T) *keyRepair {
	t.Helper()
	programs.Require(t, "kubectl", "openssl")
	key, w := newRecipient(t), harness.NewEnvironment(t)
	r := &keyRepair{lostKey: lostKey{harness.NewSession(t, "", harness.StartedByTerraform), w, key.keyring}, wanted: "a",
		arguments: map[string]string{
			"primary_key_fingerprint": fmt.Sprintf("%q", harness.Fingerprint("a")), "deletion_policy": `"delete"`,
			"keys_wo": fmt.Sprintf("[%q]", harness.KeyLine("a")),
		}}
	r.SkipBelow(tfversion.Version1_11_0, "write-only arguments")
	r.Write("ops.asc", key.publicKey)
	r.Write("restore-key.sh", acctest.ExampleText(t, "restore-key/restore-key.sh"))
	r.configure()
	r.Apply(0)
	delete(r.arguments, "keys_wo")
	r.configure()
	return r
}

// configure includes the set-up guide's output, which stays in the state after terraform state rm.
func (r *keyRepair) configure() {
	var lines strings.Builder
	for name, value := range r.arguments {
		lines.WriteString(name + " = " + value + "\n")
	}
	r.Configure(r.env.Config(lines.String()) +
		"\noutput \"primary_key\" { value = " + harness.SecretAddress + ".primary_key_fingerprint }\n")
}

func (r *keyRepair) backUp() { r.shell(0, guideRecipe(r.T, "backup", "Back up the gossip key")) }

// repair requires that the plan's refusal leads to the section, and follows the section.
func (r *keyRepair) repair(heading string) {
	r.T.Helper()
	refusal := r.Plan(harness.Refused)
	harness.Wants(r.T, printed.Parse(refusal).Section(r.T).Text, heading)
	r.uid = regexp.MustCompile(`\w{8}(-\w{4}){3}-\w{12}`).FindString(refusal)
	r.follow(heading)
}

var (
	// repairInstruction matches a step's bold sentence, or a code block.
	repairInstruction = regexp.MustCompile("(?ms)^\\*\\*\\d\\. (.*?)\\*\\*|^```(\\w+)\n(.*?)^```")
	quotedArgument    = regexp.MustCompile("`(\\w+)`")
)

// follow takes a section's steps in their printed order, and requires each output that is shown.
func (r *keyRepair) follow(heading string) {
	r.T.Helper()
	var output string
	for _, match := range repairInstruction.FindAllStringSubmatch(manual.Guide(r.T, "key-repair").Section(heading).Text, -1) {
		switch step, language, code := match[1], match[2], r.fill(match[3]); {
		case strings.HasPrefix(step, "In the resource, remove"):
			for _, name := range quotedArgument.FindAllStringSubmatch(step, -1) {
				delete(r.arguments, name[1])
			}
		case strings.HasPrefix(step, "In an editor"):
			r.shell(0, `kept=$(grep -v '^#' keys.backup.edited) && echo "$kept" >keys.backup.edited`)
		case strings.Contains(step, "[back up the key]"):
			r.backUp()
		case language == "terraform":
			for line := range strings.Lines(code) {
				name, value, _ := strings.Cut(line, "=")
				r.arguments[strings.TrimSpace(name)] = value
			}
		case language == "shell":
			r.configure()
			output = r.shell(0, "export TF_CLI_ARGS_destroy=-auto-approve\n"+code)
		case language == "text":
			harness.Wants(r.T, output, strings.Split(code, " ... ")...)
		}
	}
	r.configure()
}

func (r *keyRepair) fill(code string) string {
	code = strings.NewReplacer(r.changes...).Replace(code)
	if strings.Contains(code, "LIVE_KEY") {
		_, live := gossipKeys(r.T, r.env)
		code = strings.ReplaceAll(code, "LIVE_KEY", live[0])
	}
	return strings.NewReplacer("FINGERPRINT", harness.Fingerprint(r.wanted), "STATE_KEY", harness.Fingerprint("a"),
		"UID", r.uid, "ADDRESS", harness.SecretAddress, "kube-system", r.env.Namespace).Replace(code)
}

func TestAccKeyRepair_EndsPinnedAndBackedUpWithAnEmptyPlan(t *testing.T) {
	t.Parallel()
	const generated = ""
	a, b := harness.KeyLine("a"), harness.KeyLine("b")
	for name, incident := range map[string]func(r *keyRepair){
		"lost after a colleague's rotation": func(r *keyRepair) {
			r.env.Put(b)
			r.backUp()
			r.env.Remove()
			r.wanted = "b"
			r.repair("If agents may use a newer key")
		},
		"lost, with a backup of a retired key": func(r *keyRepair) {
			r.env.Remove()
			r.arguments["keys_wo"], r.wanted = fmt.Sprintf("[%q]", b), generated
			r.configure()
			r.repair("If no agent uses the key")
		},
		"rotated": func(r *keyRepair) { r.env.Put(b + a); r.wanted = "b"; r.repair("Accept the live key") },
		"demoted, without a state": func(r *keyRepair) {
			r.env.Put(b + a)
			failOn(r.T, os.Remove(r.Path("terraform.tfstate")))
			r.repair("Promote a key that the Secret still holds")
		},
		"overwritten":      func(r *keyRepair) { r.backUp(); r.env.Put(b); r.repair("If someone overwrote the key") },
		"garbled":          func(r *keyRepair) { r.backUp(); r.env.Put("garbled"); r.repair("Restore with the script") },
		"appended comment": func(r *keyRepair) { r.env.Put(a + b + "# rotated\n"); r.repair("Correct an invalid value") },
		"raw bytes": func(r *keyRepair) {
			r.wanted, r.changes = "\xff", []string{"| base64 -d", ""}
			r.arguments["primary_key_fingerprint"] = fmt.Sprintf("%q", harness.Fingerprint(r.wanted))
			r.env.Put(strings.Repeat(r.wanted, 32))
			r.repair("Correct an invalid value")
		},
		"under a different entry": func(r *keyRepair) {
			secret := r.env.Secret()
			secret.Data = map[string][]byte{"gossip.key": []byte(a)}
			r.env.Update(secret)
			r.changes = []string{"{.data.keys}", manual.Guide(r.T, "key-repair").Find("as in `({.data.*?})`")}
			r.repair("Correct an invalid value")
		},
		"garbled, without a backup": func(r *keyRepair) {
			const heading = "If no key can be recovered"
			garbled, deletion := r.env.Put("garbled"), printedBlock(r.T, "key-repair", heading, "mktemp")
			harness.Wants(r.T, r.shell(1, deletion), "Nothing was deleted")
			r.uid, r.wanted = string(garbled.UID), generated
			r.shell(1, withFailing(r.T, "mktemp")+r.fill(deletion))
			r.env.Unchanged(garbled)
			r.repair(heading)
			r.shell(0, `grep -q "$(printf garbled | base64)" ~/gossip-keys.superseded-*/secret.yaml`)
			r.repair("If no agent uses the key")
		},
		"immutable": func(r *keyRepair) {
			r.backUp()
			secret := r.env.Secret()
			secret.Immutable, r.uid = new(true), string(secret.UID)
			r.env.Update(secret)
			r.follow("Recreate the Secret")
			if r.env.Secret().Immutable != nil {
				r.T.Error("the Secret is still immutable")
			}
		},
		"imported while empty": func(r *keyRepair) {
			r.env.Put("")
			failOn(r.T, os.Remove(r.Path("terraform.tfstate")))
			own := fmt.Sprintf("kubernetes = { config_path = %q }", r.env.Kubeconfig)
			r.Configure(r.env.Config(own) + fmt.Sprintf("\nimport {\n to = %s\n id = %q\n}\n", harness.SecretAddress, r.env.Namespace))
			r.wanted = generated
			r.repair("If an imported Secret has no key")
		},
		"moved onto a different key": func(r *keyRepair) {
			r.backUp()
			r.env = harness.NewEnvironment(r.T)
			r.env.Put(b)
			r.configure()
			r.repair("If the cluster or the Secret has moved")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newKeyRepair(t)
			incident(r)
			harness.WantsNot(t, r.Plan(harness.Empty), "Warning")
			_, live := gossipKeys(t, r.env)
			for _, letter := range []string{"a", "b"} {
				if (live[0] == harness.Fingerprint(letter)) != (letter == r.wanted) {
					t.Errorf("the primary key is %s, want key %q", live[0], r.wanted)
				}
			}
			if len(r.arguments) != 2 || !strings.Contains(r.arguments["primary_key_fingerprint"], live[0]) {
				t.Errorf("want only the pin and the deletion policy: %v", r.arguments)
			}
			harness.WantsNot(t, r.shell(0, "ls"), "keys.backup")
			if runBash(t, r.Path(""), 0, "gpg -q -d *.gpg", r.keyring) != string(r.env.Secret().Data["keys"]) {
				t.Error("the backup does not hold the live keys")
			}
		})
	}
}

func TestAccKeyRepair_FinishesAStoppedApply(t *testing.T) {
	t.Parallel()
	// Each cause arises around a saved plan, and returns the command that removes the cause.
	for name, cause := range map[string]func(r *keyRepair) string{
		"missing namespace": func(r *keyRepair) string {
			failOn(r.T, os.Remove(r.Path("terraform.tfstate")))
			r.env.Namespace += "-missing"
			r.arguments["keys_wo"] = fmt.Sprintf("[%q]", harness.KeyLine("a"))
			r.configure()
			r.Plan(harness.Changes)
			return "kubectl create namespace kube-system"
		},
		"a colleague rotates after the plan": func(r *keyRepair) string {
			delete(r.arguments, "primary_key_fingerprint")
			r.arguments["labels"], r.wanted = `{ team = "network" }`, "b"
			r.configure()
			r.Plan(harness.Changes)
			r.env.Put(harness.KeyLine("b") + harness.KeyLine("a"))
			return "true"
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			const heading = "If an apply stops"
			r := newKeyRepair(t)
			fix := cause(r)
			section := printed.Parse(r.ApplySaved(harness.Refused)).Section(t)
			harness.Wants(t, section.Text, heading)
			r.shell(0, section.Find("Run `(.+?)`")+" && "+fix)
			r.follow(heading)
			if _, live := gossipKeys(t, r.env); live[0] != harness.Fingerprint(r.wanted) {
				t.Errorf("the primary key is %s, want key %q", live[0], r.wanted)
			}
		})
	}
}

// The test cluster has no garbage collector, so the test checks for the finalizer that tells the
// collector to keep the Secret, and then removes the owner reference itself.
func TestAccKeyRepair_DeletesTheOwnerAndKeepsTheSecret(t *testing.T) {
	t.Parallel()
	r, page := newKeyRepair(t), manual.Guide(t, "key-repair").Section("If a controller owns the Secret")
	owners := r.env.Cluster.Admin.ConfigMaps(r.env.Namespace)
	owner, err := owners.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "gossip"}}, metav1.CreateOptions{})
	failOn(t, err)
	secret := r.env.Put("garbled")
	secret.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, corev1.SchemeGroupVersion.WithKind("ConfigMap"))}
	r.env.Update(secret)

	named := printed.Parse(r.Plan(harness.Refused)).Fact(t, "Owner")
	r.shell(0, strings.Replace(strings.TrimSpace(page.CodeWith("kubectl")), "KIND/NAME", named, 1)+" --wait=false")
	owner, err = owners.Get(t.Context(), owner.Name, metav1.GetOptions{})
	if err != nil || !slices.Contains(owner.Finalizers, metav1.FinalizerOrphanDependents) {
		t.Fatalf("the garbage collector would delete the Secret: %v", err)
	}
	secret = r.env.Secret()
	secret.OwnerReferences = nil
	r.env.Update(secret)
	harness.WantsNot(t, r.Plan(harness.Refused), named)
}

const wholeDestroyHeading = "Destroy the whole configuration"

func TestAccKeyRepair_RemovesOneInstanceAndKeepsTheOther(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{"invalid keys": "garbled", "no key": "", "changed key": harness.KeyLine("b")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			production, staging := harness.NewEnvironment(t), harness.NewEnvironment(t)
			config := func(more string) string {
				return production.Kube() + fmt.Sprintf(`resource "billet_memberlist_secret" "test" {
  for_each        = { production = %q, %s }
  namespace       = each.value
  deletion_policy = "delete"
}`, production.Namespace, more)
			}
			s := harness.NewSession(t, config(fmt.Sprintf("staging = %q", staging.Namespace)), harness.StartedByTerraform)
			s.Apply(0)
			healthy, damaged := production.Secret(), staging.Put(value)
			s.Configure(config(""))
			harness.Wants(t, printed.Parse(s.Apply(harness.Refused)).Section(t).Text, "Finish a destroy")

			steps := strings.Join(manual.Guide(t, "key-repair").Section("Finish a destroy").Code("shell"), "")
			runInSession(s, 0, "set -e\n"+strings.ReplaceAll(steps, "ADDRESS", harness.SecretAddress+`["staging"]`),
				"TF_CLI_ARGS_destroy=-auto-approve")
			production.Unchanged(healthy)
			staging.Unchanged(damaged)
			s.Plan(harness.Empty)
		})
	}
}

func TestAccKeyRepair_FinishesDestroyOfAStateWithAnOutput(t *testing.T) {
	t.Parallel()
	for name, value := range map[string]string{"invalid keys": "garbled", "changed key": harness.KeyLine("b")} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := newKeyRepair(t)
			before := r.env.Put(value)
			harness.Wants(t, printed.Parse(r.Plan(harness.Refused, "-destroy")).Section(t).Text, "#finish-a-destroy")
			r.shell(0, r.fill(printedBlock(t, "key-repair", "Finish a destroy", "state rm")))
			r.follow(wholeDestroyHeading)
			harness.WantsNot(t, r.State(), "primary_key")
			r.env.Unchanged(before)
		})
	}
}

func TestAccKeyRepair_DestroyRetainsSecretEvenIfTheFirstStepIsSkipped(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(""))
	s.Apply(0)
	before := w.Put("garbled")
	s.Run(0, append(strings.Fields(printedBlock(t, "key-repair", wholeDestroyHeading, "destroy"))[1:], "-auto-approve")...)
	w.Unchanged(before)
}
