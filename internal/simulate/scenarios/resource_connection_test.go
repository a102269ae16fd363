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
	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/provider"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// secretInOtherCluster returns a Secret with its own connection, whose credentials are not stored
// in the state.
func secretInOtherCluster(address string, more map[string]any) terraform.Resource {
	values := map[string]any{"kubernetes": map[string]any{
		"host": "https://other.test", "token": kubesim.AdminToken, "proxy_url": "http://user:word@proxy.test:3128",
	}}
	for name, value := range more {
		values[name] = value
	}
	return terraform.Resource{Address: address, Type: "billet_memberlist_secret", Values: values}
}

// A refresh has no credentials for the cluster, so only the Secret's location reveals a rename.
func TestSecret_LostKeyInResourceClusterIsNotRegenerated(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(terraform.State) (terraform.State, string){
		"renamed": func(s terraform.State) (terraform.State, string) { return s, "billet_memberlist_secret.b" },
		"tainted": func(s terraform.State) (terraform.State, string) {
			return s.Taint("billet_memberlist_secret.a"), "billet_memberlist_secret.a"
		},
	} {
		env := newEnvironment(t, "")
		empty := env.other.Snapshot()
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{secretInOtherCluster("billet_memberlist_secret.a", nil)}})
		env.other.Restore(empty)
		wrote := len(env.other.Writes())
		state, address := change(state)
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{secretInOtherCluster(address, nil)}}),
			state, terraform.Options{})
		if !strings.Contains(diags.String(), "would be regenerated") || !diags.HasErrors() || len(env.other.Writes()) != wrote {
			t.Errorf("%s: %d writes: %s", name, len(env.other.Writes())-wrote, diags)
		}
	}
}

// Environment variables configure only the provider's cluster.
func TestSecret_EnvironmentTokenIsNotSentToResourceCluster(t *testing.T) {
	t.Parallel()
	const ambient = "the-token-of-the-environment"
	env := newEnvironment(t, "")
	env.setProviderEnv("KUBE_TOKEN", ambient)
	var sent atomic.Int32
	env.net.Decide(func(r network.Request) network.Fault {
		if r.HTTP.URL.Hostname() == "other.test" && strings.Contains(r.HTTP.Header.Get("Authorization"), ambient) {
			sent.Add(1)
		}
		return network.Fault{}
	})
	config := terraform.Config{Resources: []terraform.Resource{secretInOtherCluster("billet_memberlist_secret.a", nil)}}
	state := env.mustCreate(config)
	env.core.Run(t.Context(), env.withProvider(config), state.Taint("billet_memberlist_secret.a"), terraform.Options{})
	// The replacement uses a kubeconfig, but the destroyed instance still used a token.
	env.core.Run(t.Context(), env.secretViaKubeconfig(kubeconfigOfOther(t), nil), state.Taint(secretAddress), terraform.Options{})
	if sent.Load() != 0 {
		t.Errorf("%d requests had the token of another cluster", sent.Load())
	}
}

// setProviderEnv gives the provider exactly one environment variable.
func (env *environment) setProviderEnv(name, value string) {
	env.core = &terraform.Core{NewProvider: provider.NewForTest(provider.Options{
		Lookup: func(asked string) (string, bool) {
			if asked == name {
				return value, true
			}
			return "", false
		},
		Transport: env.net,
	})}
}

// A for_each member without a context produces a connection that names no cluster. The shell's
// KUBECONFIG points at a different cluster from the provider's cluster.
func TestSecret_RefusesConnectionThatNamesNoCluster(t *testing.T) {
	t.Parallel()
	for _, own := range []map[string]any{{}, {"config_context": nil}, {"request_timeout": "60s"}} {
		env := newEnvironment(t, "")
		env.setProviderEnv("KUBECONFIG", kubeconfigOfOther(t))
		resource := secretBlock("")
		resource.Values["kubernetes"] = own
		_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{resource}}),
			terraform.State{}, terraform.Options{})
		if env.other.Secret("kube-system", keys.DefaultName) != nil || !strings.Contains(diags.String(), "names no cluster") {
			t.Errorf("%v: %s", own, diags)
		}
	}
}

// The plan must warn of the key replacement even if the new keys are unknown, because they are
// generated in the same run.
func TestSecret_WarnsOfReplacementByUnknownKeys(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	empty := env.cluster.Snapshot()
	r := secretBlock("")
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
	env.cluster.Restore(empty)
	env.clearFailures()
	_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	_, after, found := strings.Cut(diags.String(), `allow_replacing_key = "`)
	if !found {
		t.Fatal(diags)
	}
	consent, _, _ := strings.Cut(after, `"`)
	r.Values = map[string]any{"allow_replacing_key": consent, "keys_wo": []any{
		terraform.Unknown{Value: "MDEyMzQ1Njc4OWFiY2RlZg=="}}}
	_, diags = env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state, terraform.Options{})
	if diags.HasErrors() || !strings.Contains(diags.String(), "A new key may be written") {
		t.Error(diags)
	}
}

// Users often put a whole command line in place of the program name, and the line may contain a
// password.
func TestRedaction_HidesPasswordInExecCommand(t *testing.T) {
	t.Parallel()
	const password = "hunter2hunter2"
	env := newEnvironment(t, "")
	r := secretInOtherCluster("billet_memberlist_secret.a", map[string]any{"kubernetes": map[string]any{
		"host": "https://other.test", "exec": map[string]any{
			"api_version": harness.ExecVersion, "command": "tool login --password " + password}}})
	_, diags := env.core.Plan(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), terraform.State{},
		terraform.Options{})
	if text := diags.String(); !diags.HasErrors() || !strings.Contains(text, "tool login") || leaktest.Shows(text, password) {
		t.Error(text)
	}
}

// editOtherSecret changes the Secret in the other cluster, outside Terraform.
func (env *environment) editOtherSecret(change func(*corev1.Secret)) {
	env.t.Helper()
	secret := env.other.Secret("kube-system", keys.DefaultName)
	change(secret)
	env.writeOther(http.MethodPut, "/"+keys.DefaultName, secret)
}

// recreateOtherSecret deletes the Secret and restores its keys, as antrea-controller would.
func (env *environment) recreateOtherSecret() {
	env.t.Helper()
	secret := env.other.Secret("kube-system", keys.DefaultName)
	env.writeOther(http.MethodDelete, "/"+keys.DefaultName, nil)
	secret.UID, secret.ResourceVersion = "", ""
	env.writeOther(http.MethodPost, "", secret)
}

func (env *environment) writeOther(method, name string, secret *corev1.Secret) {
	env.t.Helper()
	var body []byte
	if secret != nil {
		body, _ = json.Marshal(secret)
	}
	request, err := http.NewRequest(method, "https://other.test/api/v1/namespaces/kube-system/secrets"+name,
		bytes.NewReader(body))
	if err != nil {
		env.t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+kubesim.AdminToken)
	request.Header.Set("Content-Type", "application/json")
	response, err := network.Direct(env.other).RoundTrip(request)
	if err != nil || response.StatusCode >= http.StatusMultipleChoices {
		env.t.Fatal(response, err)
	}
}

// Only the plan, not the refresh, can read this Secret, and Terraform requires the apply to match
// the planned values.
func TestSecret_PlanTimeReadIgnoresSecondaryKeys(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	labelled := func(label string) terraform.Config {
		return env.withProvider(terraform.Config{Resources: []terraform.Resource{secretInOtherCluster("billet_memberlist_secret.a",
			map[string]any{"labels": map[string]any{"team": label}})}})
	}
	state := env.mustCreate(labelled("a"))
	plan, diags := env.core.Plan(t.Context(), labelled("b"), state, terraform.Options{})
	env.requireNoErrors(diags)
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.KeyLine("b")...) })
	state, diags = env.core.Apply(t.Context(), plan, state)
	env.requireNoErrors(diags)
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = append(s.Data["keys"], harness.KeyLine("c")...) })
	if plan, diags = env.core.Plan(t.Context(), labelled("b"), state, terraform.Options{}); diags.HasErrors() || !plan.Empty() {
		t.Errorf("a key behind the primary one is a change: %s", diags)
	}
	// A managed label is restored.
	env.editOtherSecret(func(s *corev1.Secret) { delete(s.Labels, "team") })
	_, diags = env.core.Run(t.Context(), labelled("b"), state, terraform.Options{})
	env.requireNoErrors(diags)
	if got := env.other.Secret("kube-system", keys.DefaultName).Labels["team"]; got != "b" {
		t.Errorf("the label is %q", got)
	}
}

// The plan decides the rotation, and leaves open whatever depends on the unknown argument.
func TestSecret_RotatesWithUnknownArgument(t *testing.T) {
	t.Parallel()
	for name, values := range map[string]map[string]any{
		"keep_previous_key": {"keep_previous_key": terraform.Unknown{Value: true}},
		"promote_key":       {"promote_key": terraform.Unknown{Value: nil}},
	} {
		env := newEnvironment(t, "")
		r := secretBlock("")
		r.Values = map[string]any{"rotate_when_changed": map[string]any{"at": "1"}}
		state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{r}})
		values["rotate_when_changed"] = map[string]any{"at": "2"}
		values["keys_wo"] = []any{strings.TrimSpace(harness.KeyLine("b"))}
		r.Values = values
		if _, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{Resources: []terraform.Resource{r}}), state,
			terraform.Options{}); diags.HasErrors() {
			t.Errorf("%s: %s", name, diags)
		}
	}
}

// Reducing count moves a cluster to the address of the preceding cluster.
func TestSecret_CountShiftDeletesNoKeyInUse(t *testing.T) {
	t.Parallel()
	member := func(address, kubeconfig string) terraform.Resource {
		return terraform.Resource{Address: address, Type: "billet_memberlist_secret", Values: map[string]any{
			"deletion_policy": "delete", "kubernetes": map[string]any{"config_path": kubeconfig}}}
	}
	one, other := kubeconfigOf(t, "https://cluster.test", providerToken), kubeconfigOfOther(t)
	const first, second = "billet_memberlist_secret.a[0]", "billet_memberlist_secret.a[1]"
	env := newEnvironment(t, "")
	state := env.mustCreate(terraform.Config{Resources: []terraform.Resource{
		member(first, one), member(second, other),
	}})
	shorter := env.withProvider(terraform.Config{Resources: []terraform.Resource{member(first, other)}})
	_, diags := env.core.Run(t.Context(), shorter, state, terraform.Options{})
	if !strings.Contains(diags.String(), "Plan deletes an object that is still in use") ||
		!strings.Contains(diags.String(), "use for_each") {
		t.Error(diags)
	}
	if env.other.Secret("kube-system", keys.DefaultName) == nil {
		t.Error("the key of the other cluster is gone")
	}
}

// The apply has nothing left to do, so the next plan must report the changed key.
func TestSecret_NoOpApplyLeavesKeyChangeToNextPlan(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	path := kubeconfigOfOther(t)
	labels := func(value any) terraform.Config {
		return env.secretViaKubeconfig(path, map[string]any{"labels": map[string]any{"x": value}})
	}
	state, _ := env.mustApply(labels("1"), terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
	state, diags := env.core.Run(t.Context(), labels(terraform.Unknown{Value: "1"}), state, terraform.Options{SkipRefresh: true})
	env.requireNoErrors(diags)
	if _, text := env.mustApply(labels("1"), state); !strings.Contains(text, harness.Fingerprint("b")) {
		t.Errorf("the next plan says %s", text)
	}
}

// The environment selects the cluster for both the provider and the resource.
func TestSecret_UnknownTimeoutDoesNotSelectCluster(t *testing.T) {
	t.Parallel()
	for _, known := range []bool{true, false} {
		env := newEnvironment(t, "")
		env.setProviderEnv("KUBE_CONFIG_PATH", kubeconfigOfOther(t))
		r := terraform.Resource{Address: "billet_memberlist_secret.a", Type: "billet_memberlist_secret", Values: map[string]any{
			"kubernetes": map[string]any{"request_timeout": "60s"}}}
		c := env.withProvider(terraform.Config{Resources: []terraform.Resource{r}})
		c.Providers[""]["kubernetes"] = map[string]any{"request_timeout": "30s"}
		if !known {
			c.Providers[""]["kubernetes"] = map[string]any{"request_timeout": terraform.Unknown{Value: "30s"}}
		}
		_, diags := env.core.Run(t.Context(), c, terraform.State{}, terraform.Options{})
		if diags.HasErrors() {
			t.Errorf("known %v: %s", known, diags)
		}
	}
}
