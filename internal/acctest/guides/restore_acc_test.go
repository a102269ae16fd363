package guides_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

const (
	restoreHeading  = "Restore the gossip key"
	variableHeading = "Restore from CI with a variable"
)

// keysVariable returns the variable that supplies a backup, and the resource's line that uses the variable.
func keysVariable(t *testing.T) (variable, line string) {
	t.Helper()
	return printedBlock(t, "key-repair", variableHeading, "variable "), printedBlock(t, "key-repair", variableHeading, "keys_wo")
}

// lostKey is a cluster whose Secret was applied, backed up as in the guide, and deleted.
type lostKey struct {
	*harness.Session

	env     *harness.Environment
	keyring string
}

// loseKey also saves the Secret as secret.yaml, secret.json and encoded.
func loseKey(t *testing.T) lostKey {
	t.Helper()
	programs.Require(t, "kubectl", "openssl")
	recipient, w := newRecipient(t), harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a") + harness.KeyLine("b"))
	l := lostKey{harness.NewSession(t, w.Config(""), harness.StartedByTerraform), w, recipient.keyring}
	l.Apply(0)
	l.Write("ops.asc", recipient.publicKey)
	l.Write("restore-key.sh", acctest.ExampleText(t, "restore-key/restore-key.sh"))
	l.shell(0, guideRecipe(t, "backup", "Back up the gossip key")+`
get() { kubectl -n kube-system get secret antrea-memberlist-keys -o "$1"; }
get yaml >secret.yaml && get json >secret.json && get jsonpath='{.data.keys}' >encoded`)
	w.Remove()
	return l
}

// writeManifests saves the keys under stringData in plain.yaml. applied.yaml is the resulting Secret,
// in which only an annotation mentions stringData.
func (l lostKey) writeManifests() {
	l.Write("plain.yaml", fmt.Sprintf("apiVersion: v1\nkind: Secret\nmetadata: {name: plain}\nstringData:\n  keys: %q\n",
		harness.KeyLine("a")+harness.KeyLine("b")))
	l.shell(0, "kubectl -n kube-system apply --dry-run=server -f plain.yaml -o yaml >applied.yaml")
}

func (l lostKey) shell(status int, script string) string {
	l.T.Helper()
	printed := runInSession(l.Session, status, strings.NewReplacer("kube-system", l.env.Namespace, "CONTEXT", "test").Replace(script),
		"KUBECONFIG="+l.env.Kubeconfig, l.keyring)
	l.wantsNoKeyIn(printed)
	return printed
}

func (l lostKey) wantsNoKeyIn(printed string) {
	l.T.Helper()
	// The second text begins the first key as data.keys encodes it.
	for _, key := range []string{harness.KeyLine("a")[:16], "WVdGaFlXRmhZV0Zo"} {
		harness.WantsNot(l.T, printed, key)
	}
}

func (l lostKey) wantsRestored() {
	l.T.Helper()
	if string(l.env.Secret().Data["keys"]) != harness.KeyLine("a")+harness.KeyLine("b") {
		l.T.Fatal("the restored keys differ from the original keys")
	}
}

func TestAccRestoreGuide_StepsUseTheErrorsLine(t *testing.T) {
	t.Parallel()
	l := loseKey(t)
	l.shell(0, "rm secret.yaml secret.json encoded") // LeaksNothing searches the directory
	line := guideBlock(t, "key-repair", restoreHeading, "terraform")
	harness.Wants(t, l.Plan(harness.Refused), "for this instance only: "+strings.TrimSpace(line))
	l.shell(0, printedBlock(t, "key-repair", restoreHeading, "gpg --output"))
	if info, err := os.Stat(l.Path("keys.backup")); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("the decrypted backup is missing or not private: %v", err)
	}
	l.Configure(l.env.Config(line))
	// A reader of the error sees either the plan or, in a pipeline, only the apply.
	for _, output := range []string{l.Plan(harness.Changes), l.ApplySaved(0)} {
		harness.Wants(t, output, "stop supplying the backup", "delete any decrypted file")
	}
	l.Configure(l.env.Config(""))
	l.shell(0, printedBlock(t, "key-repair", restoreHeading, "rm keys.backup"))
	l.wantsRestored()
	l.Plan(harness.Empty)
	l.LeaksNothing([]byte(strings.Repeat("a", 32)))
}

func TestAccInvalidKeys_NameTheBackupsFormAndLeadToTheKeys(t *testing.T) {
	t.Parallel()
	l := loseKey(t)
	line := guideBlock(t, "key-repair", restoreHeading, "terraform")
	l.writeManifests()
	const armored = "gpg -q -d antrea-memberlist-keys.gpg | gpg --armor --recipient-file ops.asc --encrypt"
	for _, backup := range []struct{ command, form string }{
		{"cat secret.yaml", "a Secret's manifest"}, {"cat secret.json", "a Secret's manifest"},
		{"cat plain.yaml", "a Secret's manifest"}, {"cat applied.yaml", "a Secret's manifest"},
		{"cat encoded", "still encoded"}, {"fold -w 76 encoded; echo", "still encoded"},
		{"true", "empty"}, {armored, "still encrypted"},
		{"base64 <antrea-memberlist-keys.gpg", "still encrypted"}, // as filebase64 reads the file
	} {
		l.shell(0, "("+backup.command+") >keys.backup")
		l.Configure(l.env.Config(line))
		refusal := l.Apply(harness.Refused)
		l.wantsNoKeyIn(refusal)
		harness.Wants(t, refusal, "Invalid keys_wo", "The value is "+backup.form)
		if strings.Contains(refusal, "decode(") {
			l.Configure(l.env.Config(harness.Pasted(t, refusal, "decode(")))
		} else {
			harness.Wants(t, refusal, "key-repair.md#if-the-keys-are-invalid")
			l.shell(0, "rm keys.backup\n"+guideRecipe(t, "key-repair", restoreHeading))
		}
		l.wantsNoKeyIn(l.Apply(0))
		l.wantsRestored()
		l.env.Remove()
	}
	l.Configure(l.env.Config(`keys_wo = [file("antrea-memberlist-keys.gpg")]`))
	harness.Wants(t, l.Plan(harness.Refused), "are not valid UTF-8")
}

func TestAccRestoreScript_NamesTheBackupsFormAndLeadsToTheKeys(t *testing.T) {
	t.Parallel()
	l := loseKey(t)
	l.shell(0, "gpg -q -d antrea-memberlist-keys.gpg | gpg --armor --recipient-file ops.asc --encrypt >'my keys.asc'")
	l.writeManifests()
	arguments := " kube-system/antrea-memberlist-keys " + harness.Fingerprint("a")
	for file, form := range map[string]string{
		"secret.yaml": "a Secret's manifest", "secret.json": "a Secret's manifest", "encoded": "still encoded",
		"plain.yaml": "a Secret's manifest", "applied.yaml": "a Secret's manifest",
		"antrea-memberlist-keys.gpg": "still encrypted", "'my keys.asc'": "still encrypted",
	} {
		refusal := l.shell(1, "bash restore-key.sh "+file+arguments)
		harness.Wants(t, refusal, "The backup is "+form, "Nothing was written")
		l.shell(0, harness.Pasted(t, refusal, "restore-key.sh"))
		l.wantsRestored()
		l.env.Remove()
	}
	refusal := l.shell(1, "bash restore-key.sh -"+arguments+" <encoded")
	l.shell(0, "cat encoded | "+harness.Pasted(t, refusal, "restore-key.sh"))
	l.wantsRestored()
	l.Plan(harness.Empty)
}

func TestAccRestoreGuide_GivesKeyToOneInstance(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	const instances = `for_each = { prod = "antrea-memberlist-keys", %s }
  name = each.value
`
	s := harness.NewSession(t, w.Config(fmt.Sprintf(instances, "")))
	s.Apply(0)
	w.Remove()
	s.Write("keys.backup", harness.KeyLine("a"))
	s.Configure(w.Config(fmt.Sprintf(instances, `added = "added"`) +
		guideBlock(t, "key-repair", "If one cluster of several lost its key", "terraform")))
	s.Apply(0)
	if string(w.Secret().Data["keys"]) != harness.KeyLine("a") ||
		string(w.SecretNamed("added").Data["keys"]) == harness.KeyLine("a") {
		t.Error("the key did not go to the named instance alone")
	}
}

func TestAccRestoreGuide_KeepsKeyFromAnInstanceWithAPendingRotation(t *testing.T) {
	t.Parallel()
	const heading = "If one cluster of several lost its key"
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	config := func(stagingGeneration int, line string) string {
		return w.Config(fmt.Sprintf(`for_each = { prod = "antrea-memberlist-keys", staging = "staging" }
  name = each.value
  rotate_when_changed = { generation = each.key == "staging" ? %d : 1 }
  %s`, stagingGeneration, line))
	}
	s := harness.NewSession(t, config(1, ""), harness.StartedByTerraform)
	s.Apply(0)
	stagingKey := string(w.SecretNamed("staging").Data["keys"])
	w.Remove()
	s.Write("keys.backup", harness.KeyLine("a"))
	s.Configure(config(2, ""))
	harness.Wants(t, s.Plan(harness.Refused), "what to set under for_each")

	page := manual.Guide(t, "key-repair")
	page.Section(restoreHeading).Find("Confirm only if .one Secret changes")
	warning := "Warning: " + page.Section(heading).Find(`The warning "(.*?)"`)
	s.Configure(config(2, guideBlock(t, "key-repair", restoreHeading, "terraform")))
	harness.Wants(t, s.Plan(harness.Changes), "2 to change", warning)

	s.Configure(config(2, guideBlock(t, "key-repair", heading, "terraform")))
	harness.WantsNot(t, s.Plan(harness.Changes), warning)
	apply := strings.ReplaceAll(guideRecipe(t, "key-repair", heading), "ADDRESS", harness.SecretAddress+`["prod"]`)
	harness.Wants(t, runInSession(s, 0, apply), "1 to change")
	if string(w.Secret().Data["keys"]) != harness.KeyLine("a") || string(w.SecretNamed("staging").Data["keys"]) != stagingKey {
		t.Error("the apply did not restore the named instance alone")
	}
	s.Configure(config(2, ""))
	harness.Wants(t, s.Plan(harness.Changes), "1 to change", "Key will be rotated")
}

func TestAccRestoreGuide_VariableHasTheListedTraps(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	variable, line := keysVariable(t)
	root := func(arguments string) string {
		return w.Kube() + variable + "module \"child\" {\n  source = \"./child\"\n  " + arguments + "\n}\n"
	}
	s := harness.NewSession(t, "", harness.StartedByTerraform)
	if err := os.Mkdir(s.Path("child"), 0o700); err != nil {
		t.Fatal(err)
	}
	writeChild := func(generation int) {
		s.Write("child/main.tf", "terraform {\n  required_providers {\n    billet = { source = \"billetdev/billet\" }\n  }\n}\n"+
			variable+fmt.Sprintf(`resource "billet_memberlist_secret" "antrea" {
  namespace           = %q
  rotate_when_changed = { at = %d }
  %s}`, w.Namespace, generation, line))
	}
	set := func() { s.SetEnv(harness.StartedByTerraform, "TF_VAR_keys="+harness.KeyLine("a")) }
	writeChild(1)
	s.Configure(root(""))
	s.Run(0, "init")
	s.Apply(0)
	w.Remove()

	set()
	harness.Wants(t, s.Plan(harness.Refused), "Memberlist Secret is missing")
	s.Configure(root("keys = var.keys"))
	s.Plan(harness.Changes)

	s.SetEnv(harness.StartedByTerraform)
	refusal := s.ApplySaved(harness.Refused)
	t.Log(refusal)
	if named := strings.Contains(refusal, `"keys"`); named == acctest.UnderOpenTofu() || w.Secrets() != "" {
		t.Errorf("without the variable, the saved plan wrote, or the guide misquotes the CLI:\n%s", refusal)
	}
	set()
	s.Plan(harness.Changes)
	s.ApplySaved(0)

	writeChild(2)
	t.Log(s.Apply(harness.Refused))
	s.SetEnv(harness.StartedByTerraform)
	s.Apply(0)
	if string(w.Secret().Data["keys"]) == harness.KeyLine("a") {
		t.Error("the key was not rotated after the variable was unset")
	}
}
