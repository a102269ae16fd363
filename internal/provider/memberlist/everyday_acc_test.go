package memberlist_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/paste"
)

func ownContext(e *harness.Endpoint) string {
	return fmt.Sprintf(`kubernetes = { config_path = %q, config_context = "a" }`, e.Context("a"))
}

// tearDownAsPrinted runs the indented command with the verb, which must remove the resource.
func tearDownAsPrinted(t *testing.T, s *harness.Session, output, verb string, flags ...string) {
	t.Helper()
	match := regexp.MustCompile(`(?m)^    terraform (` + verb + ` .*)$`).FindStringSubmatch(output)
	if match == nil {
		t.Fatalf("no indented terraform %s in:\n%s", verb, output)
	}
	command := strings.ReplaceAll(match[1], "ADDRESS", harness.SecretAddress)
	s.Run(0, append(strings.Fields(command), flags...)...)
	if strings.Contains(s.State(), harness.SecretResource) {
		t.Error("the resource is still in state")
	}
}

// documentedTeardown returns the command that the resource's page gives for the situation.
func documentedTeardown(t *testing.T, situation string) string {
	t.Helper()
	return manual.Read(t, "docs/resources/memberlist_secret.md").
		Find(`(?m)^\|[^|]*` + regexp.QuoteMeta(situation) + "[^|]*\\| `(.*)` \\|$")
}

func TestAccMemberlistSecret_DocumentedTeardownWorksWithoutSecret(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"", deletePolicy} {
		w := harness.NewEnvironment(t)
		s := harness.NewSession(t, w.Config(policy))
		s.Apply(0)
		w.Remove()
		harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), "a destroy", "Back up and restore")
		tearDownAsPrinted(t, s, paste.Block(documentedTeardown(t, "The Secret is gone")), "destroy", "-auto-approve")
	}
}

func TestAccMemberlistSecret_PrintedTeardownWorksWithoutCluster(t *testing.T) {
	t.Parallel()
	for verb, arguments := range map[string]string{"apply": "", "destroy": allowNew, "state": deletePolicy} {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			e := harness.NewEndpoint(t)
			e.Account.AllowClusterIDRead(t)
			s := harness.NewSession(t, e.TestResource(arguments+ownContext(e)))
			s.Apply(0)
			shutDown(e.RecordingProxy)
			s.Plan(harness.Changes, "-refresh-only") // a drift check must not pass
			output := s.Plan(harness.Refused)
			if verb != "destroy" {
				s.Configure("")
			}
			if verb == "state" {
				tearDownAsPrinted(t, s, output, verb)
			} else {
				tearDownAsPrinted(t, s, output, verb, "-auto-approve")
			}
		})
	}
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

func TestAccMemberlistSecret_RevertingTriggerWarnsOfKeyLoss(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	config := func(n int) string {
		return w.Config(fmt.Sprintf("keep_previous_key = true\nrotate_when_changed = { n = %d }", n))
	}
	s := harness.NewSession(t, config(1))
	s.Apply(0)
	s.Configure(config(2))
	s.Apply(0)
	s.Configure(config(1))
	harness.Wants(t, s.Plan(harness.Changes), "does not undo a rotation", "permanently",
		harness.Fingerprint("a"), "Only promote_key")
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
