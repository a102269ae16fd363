package memberlist_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
)

// keysWO returns a keys_wo argument with one key for each letter.
func keysWO(letters string) string {
	var keys []string
	for _, letter := range letters {
		keys = append(keys, strings.TrimSpace(harness.KeyLine(string(letter))))
	}
	return fmt.Sprintf("keys_wo = [\"%s\"]\n", strings.Join(keys, `", "`))
}

func TestAccMemberlistSecret_CreatesWithSuppliedKeysAndPlansFingerprint(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	i.applyPlanned(keysWO("ab"), "create", values{
		"primary_key_fingerprint": harness.Fingerprint("a"),
		// Attributes that another writer may harmlessly change stay unknown.
		"live_key_fingerprints": unknownValue, "primary_key_bits": unknownValue, "uid": unknownValue, "origin": unknownValue,
	})
	i.wantAccepted("created", "ab")
	// Terraform cannot see a change to a write-only value, so the key is not replaced.
	i.Configure(i.env.Config(keysWO("c")))
	i.endsWith("ab")
}

func TestAccMemberlistSecret_SuppliedKeysFillEmptySecret(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	before := i.env.Put("")
	i.apply(keysWO("a"))
	i.wantAccepted("filled", "a")
	i.wantState("uid", string(before.UID))
	i.endsWith("a")
}

// Existing keys are kept both on create and when keys_wo_version changes.
func TestAccMemberlistSecret_SuppliedKeysNeverReplaceExistingKeys(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	before := i.env.Put(harness.KeyLine("a"))
	i.applyPlanned(keysWO("b")+"keys_wo_version = 1", "create", values{"primary_key_fingerprint": harness.Fingerprint("a")})
	i.wantAccepted("adopted", "a")
	const exact = "9634892491081551"
	i.applyPlanned(keysWO("b")+"keys_wo_version = "+exact, "update", values{"primary_key_fingerprint": harness.Fingerprint("a"), "uid": knownValue})
	harness.Wants(t, i.State(), `"keys_wo_version": `+exact)
	i.Plan(harness.Empty)
	i.env.Unchanged(before)
}

func TestAccMemberlistSecret_WarnsOfUnusedSuppliedKeys(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, w.Config(keysWO("b")+"keys_wo_version = 1"))
	told := harness.Says("keys_wo does not match the Secret", harness.Fingerprint("a"), harness.Fingerprint("b"), "rotate_when_changed")
	if printed := s.Apply(0); !told.MatchString(printed) {
		t.Errorf("adopting: %s", printed)
	}
	if printed := s.Plan(harness.Empty); told.MatchString(printed) {
		t.Errorf("an unchanged plan warns: %s", printed)
	}
	s.Configure(w.Config(keysWO("b") + "keys_wo_version = 2"))
	if printed := s.Apply(0); !told.MatchString(printed) {
		t.Errorf("another version: %s", printed)
	}
	s.Configure(w.Config(keysWO("a") + "keys_wo_version = 3"))
	if printed := s.Apply(0); told.MatchString(printed) {
		t.Errorf("the keys in the Secret: %s", printed)
	}
}

func TestAccMemberlistSecret_RestoresAcceptedKeyFromSuppliedKeys(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	i.apply(keysWO("ab"))
	i.env.Remove()
	harness.Wants(t, i.refusal(keysWO("b")), "Memberlist Secret is missing", harness.Fingerprint("a")) // not the accepted key
	i.applyPlanned(keysWO("ac"), "update", values{"primary_key_fingerprint": harness.Fingerprint("a"), "uid": unknownValue})
	i.wantAccepted("created", "ac")
	i.endsWith("ac")
}

// The error gives the index and length, but never the content or the source line.
func TestAccMemberlistSecret_RejectsInvalidSuppliedKeysWithoutQuoting(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	canary := strings.Repeat("canary", 6)
	good := strings.TrimSpace(harness.KeyLine("a"))
	wrong := map[string]struct{ list, says string }{
		"no-key":        {`[]`, "there is no key"},
		"raw-bytes":     {`["` + good + `", "` + canary + `!"]`, "index 1 (counting from 0) is not standard base64"},
		"encoded-twice": {`["` + base64.StdEncoding.EncodeToString([]byte(good)) + `"]`, "index 0 (counting from 0) decodes to 44 bytes"},
		"second-line":   {`["` + good + `\n` + canary + `!"]`, "index 1 (counting from 0) is not standard base64"},
		"empty":         {`["` + good + `", ""]`, "index 1 (counting from 0) decodes to 0 bytes"},
		"null":          {`["` + good + `", null]`, "index 1 (counting from 0) decodes to 0 bytes"},
	}
	config := w.Kube()
	for name, test := range wrong {
		config += fmt.Sprintf("resource %q %[2]q {\n  name = %[2]q\n  keys_wo = %[3]s\n}\n",
			harness.SecretResource, name, test.list)
	}
	s := harness.NewSession(t, config)
	for _, command := range []string{"validate", "plan"} {
		printed := s.Run(harness.Refused, command)
		harness.Wants(t, printed, slices.Repeat([]string{"Invalid keys"}, len(wrong))...)
		if leaktest.Shows(printed, canary, good) {
			t.Errorf("%s: a diagnostic quotes a key", command)
		}
		for name, test := range wrong {
			_, told, _ := strings.Cut(printed, harness.SecretResource+"."+name+",")
			told, _, _ = strings.Cut(told, "Error: ") // stop at the next error
			harness.Wants(t, told, "keys_wo", test.says)
		}
	}
}

func TestAccMemberlistSecret_SuppliedKeysDoNotLeak(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := `variable "keys" {
  type      = list(string)
  ephemeral = true
}
` + w.Config(`keys_wo = var.keys
  keys_wo_version = 1
  rotate_when_changed = { at = "%s" }`)
	s := harness.NewSession(t, fmt.Sprintf(config, "1"), harness.Logged...)
	for _, step := range []struct{ at, key string }{{"1", "a"}, {"2", "b"}} {
		s.Configure(fmt.Sprintf(config, step.at))
		// Use the environment, because Terraform logs its command-line arguments.
		keys := fmt.Sprintf("TF_VAR_keys=[%q]", strings.TrimSpace(harness.KeyLine(step.key)))
		s.SetEnv(append([]string{keys}, harness.Logged...)...)
		s.Plan(harness.Changes)
		s.ApplySaved(0)
	}
	if err := w.HoldsKeys("b")(nil); err != nil {
		t.Error(err)
	}
	s.LeaksNothing([]byte(strings.Repeat("a", 32)), []byte(strings.Repeat("b", 32)))
}

// The plan assumes that unknown keys match, and apply verifies the match.
func TestAccMemberlistSecret_UnknownSuppliedKeysAreComparedAtApply(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	config := func(letter, generation string) string {
		return w.Config(fmt.Sprintf("primary_key_fingerprint = %q\nkeys_wo = [terraform_data.key.output]", harness.Fingerprint("a"))) +
			fmt.Sprintf(`
resource "terraform_data" "key" {
  input            = %q
  triggers_replace = %q
}`, strings.TrimSpace(harness.KeyLine(letter)), generation)
	}
	s := harness.NewSession(t, config("b", "1"))
	s.Plan(harness.Changes)
	harness.Wants(t, s.ApplySaved(harness.Refused), "Primary key does not match primary_key_fingerprint", harness.Fingerprint("a"))
	s.Configure(config("a", "2"))
	s.Apply(0)
	if err := w.HoldsKeys("a")(nil); err != nil {
		t.Error(err)
	}
	// The same applies when the accepted key is lost.
	w.Remove()
	s.Configure(config("c", "3"))
	s.Plan(harness.Changes)
	harness.Wants(t, s.ApplySaved(harness.Refused), "Memberlist Secret is missing", harness.Fingerprint("a"))
	s.Configure(config("a", "4"))
	s.Plan(harness.Changes)
	s.ApplySaved(0)
	if err := w.HoldsKeys("a")(nil); err != nil {
		t.Error(err)
	}
	s.Plan(harness.Empty)
}

// The error must name the key that agents use, not the key that the plan would have written.
func TestAccMemberlistSecret_InvalidKeysErrorNamesAcceptedKey(t *testing.T) {
	t.Parallel()
	i := newIncident(t, rotateAt("1")+keysWO("b"))
	i.Configure(i.env.Config(rotateAt("2") + keysWO("b")))
	i.Plan(harness.Changes)
	i.env.Put("no key")
	harness.Wants(t, i.ApplySaved(harness.Refused), "Secret has invalid keys", restoreScript, harness.Fingerprint("a"))
}

// The provider's plan during apply receives nothing from the first plan, so only Terraform can
// detect that the keys have changed.
func TestAccMemberlistSecret_RandomEphemeralKeysFailAsDocumented(t *testing.T) {
	t.Parallel()
	acctest.RequirePeers(t, acctest.PeerRandom)
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config("keys_wo = [ephemeral.random_bytes.k.base64]")+`
ephemeral "random_bytes" "k" { length = 32 }`)
	s.Run(0, "init")
	harness.Wants(t, s.Apply(harness.Refused), "Provider produced inconsistent final plan",
		"primary_key_fingerprint")
	if created := w.Secrets(); created != "" {
		t.Errorf("a Secret was created: %s", created)
	}
	s.Configure(w.Config(""))
	s.Apply(0)
}

func TestAccMemberlistSecret_AcceptsKeysFile(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s := harness.NewSession(t, w.Config(`keys_wo = [file("keys")]`))
	s.Write("keys", harness.KeyLine("a")+"not base64\n")
	harness.Wants(t, s.Plan(harness.Refused), "Invalid keys", "index 1")
	s.Write("keys", " "+harness.KeyLine("a")+"\r\n"+harness.KeyLine("b"))
	s.Apply(0)
	if err := w.HoldsKeys("ab")(nil); err != nil {
		t.Error(err)
	}
	s.Plan(harness.Empty)
}
