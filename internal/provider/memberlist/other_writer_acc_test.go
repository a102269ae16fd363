package memberlist_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func TestAccOwner_IsNamedInEachRefusalUntilItsControlEnds(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	putOwned(i.env, true)
	write := func(text string) {
		secret := i.env.Secret()
		secret.Data["keys"] = []byte(text)
		i.env.Update(secret)
	}
	withoutState := harness.NewSession(t, i.env.Config(pin("a")))
	for _, text := range []string{harness.KeyLine("b"), "garbled", ""} {
		write(text)
		for _, output := range []string{i.refusal(pin("a")), withoutState.Plan(harness.Refused)} {
			harness.Wants(t, printed.Parse(output).Fact(t, "Owner"), "SealedSecret/gossip")
			printed.Parse(output).Section(t).Find("(?i)if.a.controller.owns")
		}
	}

	secret := i.env.Secret()
	secret.OwnerReferences = nil
	i.env.Update(secret)
	output := i.refusal(pin("a"))
	harness.WantsNot(t, output, "Owner:")
	i.Write("keys.backup", harness.KeyLine("a"))
	i.apply(pin("a") + firstCommand(t, output, "Memberlist Secret has lost its key"))
	i.endsWith("a")
}

func TestAccWrongBackup_IsNamedInTheRefusal(t *testing.T) {
	t.Parallel()
	i := newIncident(t, pin("a"))
	restore := i.loseSecret("b")
	withoutState := harness.NewSession(t, i.env.Config(pin("a")+keysWO("b")))
	for _, output := range []string{
		i.refusal(restore), i.refusal(pin("c") + restore), i.refusal(pin("a") + restore), withoutState.Plan(harness.Refused),
	} {
		harness.Wants(t, printed.Parse(output).Fact(t, "keys_wo"), harness.Fingerprint("b"))
		if strings.Contains(output, "\n    keys_wo =") {
			t.Errorf("the refusal advises the line that is already there:\n%s", output)
		}
	}
	i.Write("keys.backup", harness.KeyLine("a"))
	i.Apply(0)
	i.endsWith("a")
}

func TestAccMemberlistSecret_DeniedCreateAdoptsConcurrentSecret(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method != http.MethodPost {
			return false
		}
		if _, err := e.TryPut(keys.DefaultName, harness.KeyLine("b")); err != nil {
			t.Error(err)
		}
		harness.Status(http.StatusForbidden, "Forbidden", "")(w, r)
		return true
	})
	s := harness.NewSession(t, e.TestResource(ownContext(e)))
	s.Apply(0)
	state := s.Attributes(harness.SecretAddress)
	if state["primary_key_fingerprint"] != harness.Fingerprint("b") || state["origin"] != "adopted" ||
		harness.Wrote(e.RecordingProxy) != 1 {
		t.Errorf("state %v after %d writes", state, harness.Wrote(e.RecordingProxy))
	}
}

// The provider cannot tell an undo or a rotation away from a leaked key from an accident.
func TestAccChangedKey_SurvivesFirstPrintedCommand(t *testing.T) {
	t.Parallel()
	o, w := newOperator(t, rotateAt("1"))
	o.Configure(w.Config(rotateAt("2") + keysWO("c")))
	o.Apply(0)
	o.Configure(w.Config(rotateAt("2") + `labels = { team = "network" }`))
	o.Plan(harness.Changes)
	o.Write("keys.backup", harness.KeyLine("c"))

	w.Put(harness.KeyLine("a")) // the undo from a backup
	if got := firstCommand(t, o.ApplySaved(harness.Refused), "Secret changed since the plan"); strings.TrimSpace(got) != "terraform plan" {
		t.Errorf("the first command is %q", got)
	}
	var restore string
	for _, situation := range []string{"undone", "recreated"} {
		if situation == "recreated" {
			w.Remove()
			w.Put(harness.KeyLine("a"))
		}
		o.Configure(w.Config(rotateAt("2")))
		output := o.Plan(harness.Changes)
		harness.Wants(t, output, "Apply accepts the live key")
		harness.WantsNot(t, output, "kubectl")

		o.Configure(w.Config(rotateAt("2") + pin("c")))
		output = o.Plan(harness.Refused)
		first := firstCommand(t, output, "Primary key does not match")
		o.changesNothing(situation, first)
		if writers, _ := o.shell(first); !regexp.MustCompile(`^20\S+Z \S+\n`).MatchString(writers) {
			t.Errorf("%s: the command lists no writer: %q", situation, writers)
		}
		message := printed.Parse(output)
		_, restore, _ = strings.Cut(message.Section(t).CodeWith(restoreScript), "|")
		restore = strings.NewReplacer(" - kube-system", " keys.backup "+w.Namespace,
			"FINGERPRINT", message.Fact(t, "Pin"), "UID", message.Fact(t, "UID")).Replace(restore)
	}
	o.removeBackup()
	o.restoresOnly("c", restore)
}
