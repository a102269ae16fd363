package scenarios_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/awssim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/terraform"
)

// connectionFailure is one kind of lasting connection failure.
type connectionFailure struct {
	name string
	// inject starts the failure.
	inject func(*environment)
	// within is the longest that a call may take.
	within time.Duration
	// says is text that every diagnostic for this failure must contain. A Kubernetes diagnostic
	// must also contain the text in cluster, and an AWS diagnostic the text in account.
	says, cluster, account string
}

// interrupted names the failure in which the user interrupts the run.
const interrupted = "interrupted"

// awsSilence is the error text when AWS does not respond within the provider's fixed time limit. No
// timeouts setting can raise that limit.
const awsSilence = "is not reachable"

var connectionFailures = []connectionFailure{
	{"silent", always(network.Fault{Kind: network.Hang}), 30 * time.Second,
		"did not respond in time", "s for the API server's response", "s waiting for a response from "},
	{interrupted, always(network.Fault{Kind: network.Hang}), 2 * time.Second,
		"the run was interrupted", "", ""},
	{"nobody listens", always(network.Fault{Kind: network.Refused}), 30 * time.Second,
		"is not reachable", "connection refused", "connection refused"},
	{"cut", always(network.Fault{Kind: network.Cut}), 30 * time.Second,
		"is not reachable", "connection reset", "connection reset"},
	{"a page of a proxy", always(network.Fault{Kind: network.Gateway}), 30 * time.Second,
		"is not reachable", "502", "502"},
	{"a page that says 404", always(network.Fault{Kind: network.Gateway, Status: 404}), 30 * time.Second,
		"was not reached: a proxy or login page", "404", "404"},
	{"throttled for ever", always(network.Fault{Kind: network.Busy, Wait: time.Second}), time.Minute,
		"is throttling requests", "429", "429"},
	{"not authenticated", func(env *environment) {
		env.cluster.RemoveToken(providerToken)
		env.refuse(func(awssim.Call) *awssim.Refusal { return awssim.InvalidToken() })
	}, time.Second, "does not accept the credential", "the configured token", "security token"},
	{"not authorised", func(env *environment) {
		env.cluster.Revoke("terraform")
		env.refuse(awssim.Denied)
	}, time.Second, "", "verbs: [", "denied access"},
}

func always(injected network.Fault) func(*environment) {
	return func(env *environment) {
		env.net.Decide(func(r network.Request) network.Fault {
			if env.signedIn && r.HTTP.Header.Get("X-Amz-Target") == "" {
				return network.Fault{}
			}
			return injected
		})
	}
}

// Every operation on every kind of object must end in time and name the cause, for each failure of
// either connection. The test runs in a synctest bubble, so waiting costs nothing.
func TestProvider_ReportsEveryConnectionFailureInTime(t *testing.T) {
	t.Parallel()
	for _, path := range paths {
		for _, signedIn := range []bool{false, true} {
			if signedIn && !path.aws {
				continue
			}
			name := path.name
			if signedIn {
				name += ", after STS"
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				root := t.TempDir()
				synctest.Test(t, func(t *testing.T) {
					env := newEnvironment(t, root)
					call := path.prepare(env)
					env.signedIn = signedIn
					for _, failure := range connectionFailures {
						if path.aws && failure.name == "silent" {
							failure.says = awsSilence
						}
						// GetCallerIdentity needs no permission, so the diagnostic must not advise a grant.
						if failure.name == "not authorised" && !signedIn {
							failure.account = "STS does not accept the credentials"
						}
						failure.inject(env)
						failure.check(t, path, call)
						env.clearFailures()
					}
				})
			})
		}
	}
}

// timeouts.read limits a plan, a refresh and an import, as the other timeouts limit an apply.
func TestTimeouts_ApplyToEveryOperation(t *testing.T) {
	t.Parallel()
	withShortTimeouts := func(of block) block {
		return func(root string) terraform.Resource {
			r := of(root)
			r.Values["timeouts"] = map[string]any{"create": "3s", "read": "3s", "delete": "3s"}
			return r
		}
	}
	for _, path := range slices.Concat(resourcePaths("secret", false, withShortTimeouts(secretBlock)),
		resourcePaths("authority", true, withShortTimeouts(authorityIn("ssm_parameter", "prefix", "/fleet")))) {
		t.Run(path.name, func(t *testing.T) {
			t.Parallel()
			root := t.TempDir()
			synctest.Test(t, func(t *testing.T) {
				env := newEnvironment(t, root)
				call := path.prepare(env)
				for _, env.signedIn = range []bool{path.aws, false} {
					silent := connectionFailures[0]
					if path.aws {
						silent.says = awsSilence
					}
					if !strings.HasSuffix(path.name, "import") { // an import receives no configuration
						silent.within, silent.says = 3*time.Second, "Waited 3s for the API server's response"
						if path.aws {
							silent.says = "after 3s waiting for a response from"
						}
					}
					silent.inject(env)
					silent.check(t, path, call)
					env.clearFailures()
				}
				// The timeout expires before the next retry, but the error must name the refused
				// connection.
				for _, failing := range connectionFailures {
					if failing.name == "nobody listens" {
						failing.inject(env)
						failing.check(t, path, call)
					}
				}
			})
		})
	}
}

// An admission policy warns instead of denying, and quotes the credential.
func TestSecret_ReportsAPIServerWarningRedacted(t *testing.T) {
	t.Parallel()
	env := newEnvironment(t, t.TempDir())
	env.cluster.Admit(kubesim.Admission{Mutate: func(r *kubesim.Review) {
		r.Warn("policy p would deny this, " + providerToken)
	}})
	_, diags := env.core.Run(t.Context(), env.withProvider(terraform.Config{
		Resources: []terraform.Resource{secretBlock("")}}), terraform.State{}, terraform.Options{})
	if text := diags.String(); diags.HasErrors() || strings.Count(text, "policy p would deny this") != 1 ||
		!strings.Contains(text, "cluster.test") || leaktest.Shows(text, providerToken) {
		t.Error(text)
	}
}

// check makes the call, and checks its duration and its diagnostics.
func (c connectionFailure) check(t *testing.T, path callPath, call func(context.Context) terraform.Diagnostics) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	began := time.Now()
	if c.name == interrupted {
		began = began.Add(time.Second)
		time.AfterFunc(time.Second, cancel)
	}
	diags := call(ctx)
	took, text := time.Since(began), diags.String()
	if testing.Verbose() {
		t.Logf("%s, %s:\n%s", c.name, took, text)
	}
	if !diags.HasErrors() || len(diags.ProviderBugs()) > 0 || took > c.within {
		t.Errorf("%s, after %s: %s", c.name, took, text)
	}
	about := c.cluster
	if path.aws {
		about = c.account
	}
	for _, words := range []string{c.says, about} {
		if !strings.Contains(text, words) {
			t.Errorf("%s: %q is not in: %s", c.name, words, text)
		}
	}
	for _, secret := range []string{providerToken, providerSecretKey} {
		if leaktest.Shows(text, secret) {
			t.Errorf("%s: a credential is in: %s", c.name, text)
		}
	}
}

// environment holds two simulated clusters, an AWS account and the network that leads to them.
type environment struct {
	// signedIn lets STS calls succeed, so that only later calls fail.
	signedIn bool
	t        *testing.T
	root     string
	cluster  *kubesim.Cluster
	other    *kubesim.Cluster // accepts the admin token, and is not subject to the failure table
	account  *awssim.Account
	net      *network.Network
	core     *terraform.Core
}
