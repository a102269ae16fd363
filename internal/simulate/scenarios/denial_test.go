package scenarios_test

import (
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// A Role changes nothing about a quota, and must not be given to everybody.
func TestARoleIsOfferedOnlyWhereItHelps(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		hook       func(*kubesim.Review) *kubesim.Denial
		kubernetes map[string]any
		want       string
	}{
		"quota": {func(r *kubesim.Review) *kubesim.Denial {
			return kubesim.DeniedByQuota(r, "small", "requested: secrets=1, used: secrets=9, limited: secrets=9")
		}, nil, "exceeded quota"},
		"webhook": {func(*kubesim.Review) *kubesim.Denial { return kubesim.DeniedByWebhook("gatekeeper", "no secrets") },
			nil, "no secrets"},
		"a webhook that does not answer": {func(*kubesim.Review) *kubesim.Denial {
			return kubesim.FailedWebhook("gatekeeper", "no endpoints available")
		}, nil, "Retry later"},
		"no credential": {nil, map[string]any{"host": "https://other.test", "token": nil}, "no credential was sent"},
	} {
		w := newTroubled(t, "")
		w.other.Admit(kubesim.Admission{Validate: c.hook})
		r := inOther("billet_memberlist_secret.a", nil)
		if c.kubernetes != nil {
			r.Values["kubernetes"] = c.kubernetes
		}
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
			terraform.Options{})
		if text := said.String(); !said.HasErrors() || !strings.Contains(text, c.want) || strings.Contains(text, "kind: Role") ||
			c.want != "Retry later" && strings.Contains(text, "Retrying is safe") || strings.Contains(text, "is not known") ||
			c.hook != nil && strings.Contains(strings.ToLower(text), "nothing was written") {
			t.Errorf("%s: %s", name, text)
		}
	}
}

// The plan would show the same difference for ever, and nobody would know why.
func TestALabelThatAPolicyOverwritesIsWarnedOf(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	w.other.Admit(kubesim.Admission{Mutate: func(r *kubesim.Review) { r.New.Labels["team"] = "platform" }})
	r := inOther("billet_memberlist_secret.a", map[string]any{"labels": map[string]any{"team": "net"}})
	_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
		terraform.Options{})
	if said.HasErrors() || !strings.Contains(said.String(), "were overridden") {
		t.Error(said)
	}
}

// A filter lets a write pass, and puts a page of its own in the place of the answer.
func TestAPageOfAFilterIsNoRefusal(t *testing.T) {
	t.Parallel()
	for _, status := range []int{400, 403, 404, 409} {
		w := newTroubled(t, "")
		config := w.with(terraform.Config{Resources: []terraform.Resource{secretBlock("")}})
		filtered := func(method string) {
			w.net.Decide(func(r network.Request) network.Fault {
				if r.Operation != method {
					return network.Fault{}
				}
				return network.Fault{Kind: network.Gateway, Status: status, Carried: true}
			})
		}
		filtered(http.MethodPost)
		state, said := w.core.Run(t.Context(), config, terraform.State{}, terraform.Options{})
		if strings.Contains(said.String(), "failed and had no effect") {
			t.Errorf("%d: it was written: %s", status, said)
		}
		w.heal()
		state, _ = w.ran(config, state)
		filtered(http.MethodDelete)
		state, _ = w.core.Run(t.Context(), config, state, terraform.Options{Destroy: true})
		w.heal()
		if _, said = w.core.Run(t.Context(), config, state, terraform.Options{Destroy: true}); said.HasErrors() {
			t.Errorf("%d: no destroy ends it: %s", status, said)
		}
	}
}

// What is shown is the cause that can be mended.
func TestTheCauseOfAFailureAtAWSIsTheOneToMend(t *testing.T) {
	t.Parallel()
	page := func(status int) func(*troubled) {
		return func(w *troubled) {
			w.net.Decide(func(r network.Request) network.Fault {
				if r.Operation != "GetSecretValue" {
					return network.Fault{}
				}
				return network.Fault{Kind: network.Gateway, Status: status}
			})
		}
	}
	for name, c := range map[string]struct {
		begins func(*troubled)
		says   string
	}{
		"no DescribeSecret": {func(w *troubled) {
			w.refuse(func(c awssim.Call) *awssim.Refusal {
				if c.Operation != "DescribeSecret" {
					return nil
				}
				return awssim.Denied(c)
			})
		}, "denied access"},
		"a page that says 401": {page(401), "a proxy or login page"},
		"a page that says 403": {page(403), "a proxy or login page"},
	} {
		w := newTroubled(t, t.TempDir())
		c.begins(w)
		_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{
			authorityIn("secrets_manager", "secret_id", "fleet")(w.root)}}), terraform.State{}, terraform.Options{})
		if !strings.Contains(said.String(), c.says) {
			t.Errorf("%s: %s", name, said)
		}
	}
}

// Somebody has noted it beside the keys, which makes it secret.
func TestTheCureHasTheFingerprint(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	config := w.byFile(kubeconfigOfOther(t), map[string]any{"keys_wo": wantKeys("a")})
	state, _ := w.ran(config, terraform.State{})
	w.changeOther(func(s *corev1.Secret) {
		s.Data = map[string][]byte{"fingerprint": []byte(harness.Print("a"))}
	})
	config.Resources[0].Values["keys_wo"] = nil
	_, said := w.core.Plan(t.Context(), config, state, terraform.Options{})
	if text := said.String(); strings.Contains(text, "redacted") || !strings.Contains(text, harness.Print("a")) {
		t.Error(text)
	}
}
