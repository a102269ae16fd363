package memberlist_test

import (
	"net/http"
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
