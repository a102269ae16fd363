package scenarios_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// In these tests, the state has accepted the key a, and the agents use the key b.

// rotateElsewhere returns the state after an apply of the key a and a saved refresh that found b.
func (env *environment) rotateElsewhere(config terraform.Config) terraform.State {
	env.t.Helper()
	state, _ := env.mustApply(config, terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { s.Data["keys"] = []byte(harness.KeyLine("b")) })
	return env.mustRefresh(config, state)
}

func (env *environment) mustRefresh(config terraform.Config, state terraform.State) terraform.State {
	env.t.Helper()
	state, diags := env.core.Run(env.t.Context(), config, state, terraform.Options{RefreshOnly: true})
	env.requireNoErrors(diags)
	return state
}

func (env *environment) deleteOtherSecret() {
	env.writeOther(http.MethodDelete, "/antrea-memberlist-keys", nil)
}

// connector returns a configuration for the Secret in the other cluster. wrap receives the value
// that selects the cluster, and may make that value unknown.
type connector func(wrap func(string) any, values map[string]any) terraform.Config

func knownValue(value string) any   { return value }
func unknownValue(value string) any { return terraform.Unknown{Value: value} }

func (env *environment) viaOwnConnection() connector {
	path := kubeconfigOfOther(env.t)
	return func(wrap func(string) any, values map[string]any) terraform.Config {
		return env.secretViaKubeconfig(wrap(path), values)
	}
}

func (env *environment) viaProviderConnection() connector {
	return func(wrap func(string) any, values map[string]any) terraform.Config {
		config := env.withProvider(terraform.Config{Resources: []terraform.Resource{
			{Address: secretAddress, Type: "billet_memberlist_secret", Values: values}}})
		config.Providers[""]["kubernetes"] = map[string]any{
			"host": wrap("https://other.test"), "token": kubesim.AdminToken}
		return config
	}
}

var connectors = map[string]func(*environment) connector{
	"own connection":        (*environment).viaOwnConnection,
	"provider's connection": (*environment).viaProviderConnection,
}

// The refusal for a lost key names the key in use, so its remedies must work with that key.
func TestSecret_RemediesForLostKeyWorkUnderUnknownConnection(t *testing.T) {
	t.Parallel()
	inUse := harness.Fingerprint("b")
	for remedy, test := range map[string]struct {
		values map[string]any
		// lossIsSaved means that a refresh has recorded the loss.
		lossIsSaved   bool
		keys, warning string
	}{
		"restore":                 {map[string]any{"keys_wo": suppliedKeys("b")}, true, "b", ""},
		"restore, loss not saved": {map[string]any{"keys_wo": suppliedKeys("b")}, false, "b", ""},
		"consent": {map[string]any{"keys_wo": suppliedKeys("c"), "allow_replacing_key": inUse}, true,
			"c", "If apply finds key " + inUse + " missing"},
		"consent, loss not saved": {map[string]any{"keys_wo": suppliedKeys("c"), "allow_replacing_key": inUse},
			false, "c", "If apply finds key " + inUse + " missing"},
	} {
		for name, connect := range connectors {
			t.Run(remedy+", "+name, func(t *testing.T) {
				t.Parallel()
				env := newEnvironment(t, "")
				configOf := connect(env)
				first := configOf(knownValue, map[string]any{"keys_wo": suppliedKeys("a")})
				state := env.rotateElsewhere(first)
				env.deleteOtherSecret()
				if test.lossIsSaved {
					state = env.mustRefresh(first, state)
				}
				plan, diags := env.core.Plan(t.Context(), configOf(unknownValue, test.values), state, terraform.Options{})
				env.requireNoErrors(diags)
				if !strings.Contains(diags.String(), test.warning) {
					t.Errorf("the plan does not announce the new key: %s", diags)
				}
				_, diags = env.core.Apply(t.Context(), plan, state)
				env.requireNoErrors(diags)
				env.assertKeys(test.keys)
			})
		}
	}
}

func TestSecret_SupersededKeyIsNotRestoredUnderUnknownConnection(t *testing.T) {
	t.Parallel()
	for name, connect := range connectors {
		for _, consent := range []any{nil, harness.Fingerprint("a")} {
			env := newEnvironment(t, "")
			configOf := connect(env)
			values := map[string]any{"keys_wo": suppliedKeys("a")}
			state := env.rotateElsewhere(configOf(knownValue, values))
			env.deleteOtherSecret()
			values["allow_replacing_key"] = consent
			_, diags := env.core.Run(t.Context(), configOf(unknownValue, values), state, terraform.Options{})
			if !diags.HasError("Memberlist Secret is missing") ||
				!harness.Says("State's key: "+harness.Fingerprint("b")).MatchString(diags.String()) {
				t.Errorf("%s, consent %v: agents use b, and a is restored: %s", name, consent, diags)
			}
		}
	}
}

// A key that only a failed apply has seen may come from the wrong cluster, so a repeat of that apply
// must fail too.
func TestSecret_UnreadPlanNeverAcceptsKeyThatOnlyApplySaw(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, "")
	configOf, values := env.viaProviderConnection(), map[string]any{"keys_wo": suppliedKeys("a")}
	state, _ := env.mustApply(configOf(knownValue, values), terraform.State{})
	env.editOtherSecret(func(s *corev1.Secret) { delete(s.Data, "keys") })
	state = env.mustRefresh(configOf(knownValue, values), state)
	env.editOtherSecret(func(s *corev1.Secret) { s.Data = map[string][]byte{"keys": []byte(harness.KeyLine("b"))} })
	for run := range 2 {
		var diags terraform.Diagnostics
		state, diags = env.core.Run(t.Context(), configOf(unknownValue, values), state, terraform.Options{})
		if !diags.HasError("Secret changed since the plan") {
			t.Fatalf("run %d accepts b: %s", run, diags)
		}
	}
}

func TestSecret_PossibleRotationOfLostKeyNamesKeyInUse(t *testing.T) {
	t.Parallel()
	for _, wrap := range []func(string) any{knownValue, unknownValue} {
		env := newEnvironment(t, "")
		configOf := env.viaOwnConnection()
		state := env.rotateElsewhere(configOf(knownValue, map[string]any{
			"keys_wo": suppliedKeys("a"), "rotate_when_changed": map[string]any{"generation": "1"}}))
		env.deleteOtherSecret()
		_, diags := env.core.Plan(t.Context(), configOf(wrap, map[string]any{
			"keys_wo": suppliedKeys("b"), "rotate_when_changed": terraform.Unknown{Value: map[string]any{"generation": "2"}},
		}), state, terraform.Options{})
		env.requireNoErrors(diags)
		if !strings.Contains(diags.String(), "the primary key "+harness.Fingerprint("b")) ||
			!strings.Contains(diags.String(), "The old key is discarded") {
			t.Errorf("the warning does not say what becomes of b: %s", diags)
		}
	}
}

// The apply of a replacement reads three times: for the delete, for the create's second plan, and
// for the create. The cluster becomes unreachable before each of those reads in turn.
func TestSecret_FailedReplacementKeepsKeyInUse(t *testing.T) {
	t.Parallel()
	for answered := range 3 {
		t.Run(fmt.Sprintf("after %d reads", answered), func(t *testing.T) {
			t.Parallel()
			env := newEnvironment(t, "")
			config := env.secretViaKubeconfig(kubeconfigOfOther(t), map[string]any{"keys_wo": suppliedKeys("a")})
			state := env.rotateElsewhere(config)
			plan, diags := env.core.Plan(t.Context(), config, state, terraform.Options{Replace: []string{secretAddress}})
			env.requireNoErrors(diags)
			reads := 0
			env.net.Decide(func(r network.Request) network.Fault {
				if r.Operation == http.MethodGet {
					reads++
				}
				if reads > answered {
					return network.Fault{Kind: network.Refused}
				}
				return network.Fault{}
			})
			if state, diags = env.core.Apply(t.Context(), plan, state); !diags.HasError("Kubernetes API request failed") {
				t.Fatalf("the apply does not report the outage: %s", diags)
			}
			env.clearFailures()
			env.deleteOtherSecret()
			for _, state := range []terraform.State{state, state.Untaint(secretAddress)} {
				_, diags = env.core.Run(t.Context(), config, state, terraform.Options{})
				if !diags.HasError("Memberlist Secret is missing", "Key in state would be regenerated") {
					t.Fatalf("agents use b, and a is restored: %s", diags)
				}
			}
			if !harness.Says("State's key: " + harness.Fingerprint("b")).MatchString(diags.String()) {
				t.Errorf("the refusal does not name b: %s", diags)
			}
		})
	}
}
