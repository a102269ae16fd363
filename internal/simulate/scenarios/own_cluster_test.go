package scenarios_test

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// inOther is a Secret in a cluster of its own, with credentials that are in no state.
func inOther(address string, more map[string]any) terraform.Resource {
	values := map[string]any{"kubernetes": map[string]any{
		"host": "https://other.test", "token": kubesim.AdminToken, "proxy_url": "http://user:word@proxy.test:3128",
	}}
	for name, value := range more {
		values[name] = value
	}
	return terraform.Resource{Address: address, Type: "billet_memberlist_secret", Values: values}
}

// No refresh can look there, and a rename is known by nothing but its place.
func TestALostKeyInAClusterOfItsOwnIsNotMadeAnew(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(terraform.State) (terraform.State, string){
		"renamed": func(s terraform.State) (terraform.State, string) { return s, "billet_memberlist_secret.b" },
		"tainted": func(s terraform.State) (terraform.State, string) {
			return s.Taint("billet_memberlist_secret.a"), "billet_memberlist_secret.a"
		},
	} {
		w := newTroubled(t, "")
		empty := w.other.Snapshot()
		state := w.applied(terraform.Config{Resources: []terraform.Resource{inOther("billet_memberlist_secret.a", nil)}})
		w.other.Restore(empty)
		wrote := len(w.other.Writes())
		state, address := change(state)
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{inOther(address, nil)}}),
			state, terraform.Options{})
		if !strings.Contains(said.String(), "would be regenerated") || !said.HasErrors() || len(w.other.Writes()) != wrote {
			t.Errorf("%s: %d writes: %s", name, len(w.other.Writes())-wrote, said)
		}
	}
}

// The environment is for the provider's cluster.
func TestTheCredentialsOfTheEnvironmentGoToNoOtherCluster(t *testing.T) {
	t.Parallel()
	const ambient = "the-token-of-the-environment"
	w := newTroubled(t, "")
	w.around("KUBE_TOKEN", ambient)
	var sent atomic.Int32
	w.net.Decide(func(r network.Request) network.Fault {
		if r.HTTP.URL.Hostname() == "other.test" && strings.Contains(r.HTTP.Header.Get("Authorization"), ambient) {
			sent.Add(1)
		}
		return network.Fault{}
	})
	config := terraform.Config{Resources: []terraform.Resource{inOther("billet_memberlist_secret.a", nil)}}
	state := w.applied(config)
	w.core.Run(t.Context(), w.with(config), state.Taint("billet_memberlist_secret.a"), terraform.Options{})
	// Its replacement has a kubeconfig: what is destroyed had the token all the same.
	w.core.Run(t.Context(), w.byFile(kubeconfigOfOther(t), nil), state.Taint(byFileAddress), terraform.Options{})
	if sent.Load() != 0 {
		t.Errorf("%d requests had the token of another cluster", sent.Load())
	}
}

// around gives the provider one variable of the environment.
func (w *troubled) around(name, value string) {
	w.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(asked string) (string, bool) {
			if asked == name {
				return value, true
			}
			return "", false
		},
		Transport: w.net,
	})}
}

// As from a for_each whose member has no context. The shell has a KUBECONFIG for another cluster than the
// provider's.
func TestAConnectionThatNamesNoClusterLeadsToNone(t *testing.T) {
	t.Parallel()
	for _, own := range []map[string]any{{}, {"config_context": nil}, {"request_timeout": "60s"}} {
		w := newTroubled(t, "")
		w.around("KUBECONFIG", kubeconfigOfOther(t))
		resource := secretBlock("")
		resource.Values["kubernetes"] = own
		_, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{resource}}),
			terraform.State{}, terraform.Options{})
		if w.other.Secret("kube-system", keys.DefaultName) != nil || !strings.Contains(said.String(), "names no cluster") {
			t.Errorf("%v: %s", own, said)
		}
	}
}

// Also where the keys are made in the same run.
func TestAReplacementByKeysThatAreNotKnownYetIsWarnedOf(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	empty := w.cluster.Snapshot()
	r := secretBlock("")
	state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
	w.cluster.Restore(empty)
	w.heal()
	_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	_, after, found := strings.Cut(said.String(), `allow_replacing_key = "`)
	if !found {
		t.Fatal(said)
	}
	consent, _, _ := strings.Cut(after, `"`)
	r.Values = map[string]any{"allow_replacing_key": consent, "keys_wo": []any{
		terraform.Unknown{Value: "MDEyMzQ1Njc4OWFiY2RlZg=="}}}
	_, said = w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	if said.HasErrors() || !strings.Contains(said.String(), "A new key may be written") {
		t.Error(said)
	}
}

// A whole line in place of a program is a common slip, and may hold a password.
func TestACommandThatIsALineShowsNoPassword(t *testing.T) {
	t.Parallel()
	const password = "hunter2hunter2"
	w := newTroubled(t, "")
	r := inOther("billet_memberlist_secret.a", map[string]any{"kubernetes": map[string]any{
		"host": "https://other.test", "exec": map[string]any{
			"api_version": harness.ExecVersion, "command": "tool login --password " + password}}})
	_, said := w.core.Plan(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
		terraform.Options{})
	if text := said.String(); !said.HasErrors() || !strings.Contains(text, "tool login") || strings.Contains(text, password) {
		t.Error(text)
	}
}

// changeOther changes the Secret of the other cluster behind Terraform's back.
func (w *troubled) changeOther(change func(*corev1.Secret)) {
	w.t.Helper()
	secret := w.other.Secret("kube-system", keys.DefaultName)
	change(secret)
	w.writeOther(http.MethodPut, "/"+keys.DefaultName, secret)
}

// remakeOther is what antrea-controller does when its Secret was deleted.
func (w *troubled) remakeOther() {
	w.t.Helper()
	secret := w.other.Secret("kube-system", keys.DefaultName)
	w.writeOther(http.MethodDelete, "/"+keys.DefaultName, nil)
	secret.UID, secret.ResourceVersion = "", ""
	w.writeOther(http.MethodPost, "", secret)
}

func (w *troubled) writeOther(method, name string, secret *corev1.Secret) {
	w.t.Helper()
	var body []byte
	if secret != nil {
		body, _ = json.Marshal(secret)
	}
	request, err := http.NewRequest(method, "https://other.test/api/v1/namespaces/kube-system/secrets"+name,
		bytes.NewReader(body))
	if err != nil {
		w.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+kubesim.AdminToken)
	request.Header.Set("Content-Type", "application/json")
	response, err := network.Direct(w.other).RoundTrip(request)
	if err != nil || response.StatusCode >= http.StatusMultipleChoices {
		w.t.Fatal(response, err)
	}
}

// Only the plan sees such a Secret, and Terraform holds the apply to what it says.
func TestAPlanThatLooksByItselfPromisesOnlyWhatCounts(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	labelled := func(label string) terraform.Config {
		return w.with(terraform.Config{Resources: []terraform.Resource{inOther("billet_memberlist_secret.a",
			map[string]any{"labels": map[string]any{"team": label}})}})
	}
	state := w.applied(labelled("a"))
	plan, said := w.core.Plan(t.Context(), labelled("b"), state, terraform.Options{})
	w.well(said)
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.Line("b")...) })
	state, said = w.core.Apply(t.Context(), plan, state)
	w.well(said)
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.Line("c")...) })
	if plan, said = w.core.Plan(t.Context(), labelled("b"), state, terraform.Options{}); said.HasErrors() || !plan.Empty() {
		t.Errorf("a key behind the primary one is a change: %s", said)
	}
	// What is managed is put right again.
	w.changeOther(func(s *corev1.Secret) { delete(s.Labels, "team") })
	_, said = w.core.Run(t.Context(), labelled("b"), state, terraform.Options{})
	w.well(said)
	if got := w.other.Secret("kube-system", keys.DefaultName).Labels["team"]; got != "b" {
		t.Errorf("the label is %q", got)
	}
}

// What is not known yet stays open beside a step that is decided.
func TestARotationBesideAnArgumentThatIsNotKnownYet(t *testing.T) {
	t.Parallel()
	for name, values := range map[string]map[string]any{
		"keep_previous_key": {"keep_previous_key": terraform.Unknown{Value: true}},
		"promote_key":       {"promote_key": terraform.Unknown{Value: nil}},
	} {
		w := newTroubled(t, "")
		r := secretBlock("")
		r.Values = map[string]any{"rotate_when_changed": map[string]any{"at": "1"}}
		state := w.applied(terraform.Config{Resources: []terraform.Resource{r}})
		values["rotate_when_changed"] = map[string]any{"at": "2"}
		values["keys_wo"] = []any{strings.TrimSpace(harness.Line("b"))}
		r.Values = values
		if _, said := w.core.Run(t.Context(), w.with(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{}); said.HasErrors() {
			t.Errorf("%s: %s", name, said)
		}
	}
}

// A shorter count gives a cluster the address of the one before it.
func TestAMemberThatShiftsDeletesNoKeyThatItsNewAddressKeeps(t *testing.T) {
	t.Parallel()
	member := func(address, kubeconfig string) terraform.Resource {
		return terraform.Resource{Address: address, Type: "billet_memberlist_secret", Values: map[string]any{
			"deletion_policy": "delete", "kubernetes": map[string]any{"config_path": kubeconfig}}}
	}
	one, other := kubeconfigOf(t, "https://cluster.test", troubledToken), kubeconfigOfOther(t)
	const first, second = "billet_memberlist_secret.a[0]", "billet_memberlist_secret.a[1]"
	w := newTroubled(t, "")
	state := w.applied(terraform.Config{Resources: []terraform.Resource{
		member(first, one), member(second, other),
	}})
	shorter := w.with(terraform.Config{Resources: []terraform.Resource{member(first, other)}})
	_, said := w.core.Run(t.Context(), shorter, state, terraform.Options{})
	if !strings.Contains(said.String(), "Plan deletes an object that is still in use") ||
		!strings.Contains(said.String(), "use for_each") {
		t.Error(said)
	}
	if w.other.Secret("kube-system", keys.DefaultName) == nil {
		t.Error("the key of the other cluster is gone")
	}
}

// Nothing is left to do at apply, and the key has changed: that is for the next plan to show.
func TestAChangedKeyIsNoOtherPlan(t *testing.T) {
	t.Parallel()
	w := newTroubled(t, "")
	path := kubeconfigOfOther(t)
	labels := func(value any) terraform.Config {
		return w.byFile(path, map[string]any{"labels": map[string]any{"x": value}})
	}
	state, _ := w.ran(labels("1"), terraform.State{})
	w.changeOther(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.Line("b")) })
	state, said := w.core.Run(t.Context(), labels(terraform.Unknown{Value: "1"}), state, terraform.Options{SkipRefresh: true})
	w.well(said)
	if _, text := w.ran(labels("1"), state); !strings.Contains(text, harness.Print("b")) {
		t.Errorf("the next plan says %s", text)
	}
}

// The shell names the cluster, for the provider and for the resource.
func TestAnUnknownSettingNamesNoCluster(t *testing.T) {
	t.Parallel()
	for _, known := range []bool{true, false} {
		w := newTroubled(t, "")
		w.around("KUBE_CONFIG_PATH", kubeconfigOfOther(t))
		r := terraform.Resource{Address: "billet_memberlist_secret.a", Type: "billet_memberlist_secret", Values: map[string]any{
			"kubernetes": map[string]any{"request_timeout": "60s"}}}
		c := w.with(terraform.Config{Resources: []terraform.Resource{r}})
		c.Providers[""]["kubernetes"] = map[string]any{"request_timeout": "30s"}
		if !known {
			c.Providers[""]["kubernetes"] = map[string]any{"request_timeout": terraform.Unknown{Value: "30s"}}
		}
		_, said := w.core.Run(t.Context(), c, terraform.State{}, terraform.Options{})
		if said.HasErrors() {
			t.Errorf("known %v: %s", known, said)
		}
	}
}
