package memberlist_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/manual"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/printed"
)

func TestAccMemberlistSecret_DocumentedTeardownWorksWithoutSecret(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"", deletePolicy} {
		w := harness.NewEnvironment(t)
		s := harness.NewSession(t, w.Config(policy))
		s.Apply(0)
		w.Remove()
		harness.Wants(t, s.Run(harness.Refused, "destroy", "-auto-approve"), keyLost, "-refresh=false")
		command := manual.Guide(t, "key-repair").Chapter("Finish a destroy").Find("terraform (destroy -.*)")
		s.Run(0, append(strings.Fields(command), "-auto-approve")...)
		harness.WantsNot(t, s.State(), harness.SecretResource)
	}
}

func TestAccMemberlistSecret_PrintedTeardownWorksWithoutCluster(t *testing.T) {
	t.Parallel()
	for verb, arguments := range map[string]string{"apply": "", "destroy": allowNew, "state": deletePolicy} {
		t.Run(verb, func(t *testing.T) {
			t.Parallel()
			staging, production := harness.NewEndpoint(t), harness.NewEndpoint(t)
			entry := func(name string, e *harness.Endpoint) string {
				e.Account.AllowClusterIDRead(t)
				return fmt.Sprintf("%s = { namespace = %q, %s }\n", name, e.Namespace, ownContext(e))
			}
			kept, gone := entry("production", production), entry("staging", staging)
			config := func(entries string) string {
				return fmt.Sprintf(`resource "billet_memberlist_secret" "test" {
  for_each   = { %s }
  namespace  = each.value.namespace
  kubernetes = each.value.kubernetes
  %s
}`, entries, arguments)
			}
			s := harness.NewSession(t, config(kept+gone))
			s.Apply(0)
			healthy := production.Secret()
			shutDown(staging.RecordingProxy)
			s.Plan(harness.Changes, "-refresh-only") // a drift check must not pass
			output := s.Plan(harness.Refused)
			harness.Wants(t, output, "remove only this instance")

			command := strings.Fields(strings.ReplaceAll(
				printed.Parse(output).Line(t, "terraform "+verb), "'ADDRESS'", harness.SecretAddress+`["staging"]`))
			if verb != "state" {
				command = append(command, "-auto-approve")
			}
			if verb != "destroy" {
				s.Configure(config(kept))
			}
			s.Run(0, command[1:]...)
			if verb == "destroy" {
				harness.WantsNot(t, s.State(), harness.SecretResource)
			} else {
				s.Plan(harness.Empty)
			}
			production.Unchanged(healthy)
		})
	}
}

func TestAccLostTunnel_NamesProxyAndFinishesDestroy(t *testing.T) {
	t.Parallel()
	for _, scheme := range []string{"http", "socks5"} {
		t.Run(scheme, func(t *testing.T) {
			t.Parallel()
			i := newIncident(t, "")
			tunnel := httptest.NewServer(http.NotFoundHandler())
			tunnel.Close()
			proxy := url.URL{Scheme: scheme, Host: tunnel.Listener.Addr().String()}
			i.Configure(strings.Replace(i.env.Config(""), "config_path", fmt.Sprintf("proxy_url = %q, config_path", &proxy), 1))
			output := i.Run(harness.Refused, "destroy", "-auto-approve")
			harness.Wants(t, output, "Check the proxy and its URL", "gone for good")
			i.Run(0, append(strings.Fields(harness.Pasted(t, output, "terraform destroy"))[1:], "-auto-approve")...)
			harness.WantsNot(t, i.State(), "primary_key_fingerprint")
		})
	}
}

// These refusals print a terraform command that ends the management of the Secret. The command may
// be pasted for a cluster that is only unreachable, or whose agents use the Secret.
func TestAccMemberlistSecret_PrintedTeardownLeavesKeyInPlace(t *testing.T) {
	t.Parallel()
	const keyChanged = "Cannot delete a Secret whose key changed"
	for name, test := range map[string]struct {
		arguments func(*harness.Endpoint) string
		incident  func(*harness.Endpoint)
		summary   string
	}{
		"key changed": {func(e *harness.Endpoint) string { return deletePolicy + ownContext(e) },
			func(e *harness.Endpoint) { e.Put(harness.KeyLine("b")) }, keyChanged},
		"write-only credentials": {
			func(e *harness.Endpoint) string {
				return deletePolicy + e.ConnectionArgument(fmt.Sprintf("%q", e.Account.Token))
			}, func(*harness.Endpoint) {}, "Cannot delete the Secret with write-only credentials"},
		"unreachable, delete": {func(e *harness.Endpoint) string { return deletePolicy + ownContext(e) },
			func(e *harness.Endpoint) { shutDown(e.RecordingProxy) }, "Kubernetes API request failed"},
		"unreachable, retain": {ownContext,
			func(e *harness.Endpoint) { shutDown(e.RecordingProxy) }, "Kubernetes API request failed"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := harness.NewEndpoint(t)
			s := harness.NewSession(t, e.TestResource(test.arguments(e)))
			s.Apply(0)
			test.incident(e)
			before := e.Secret()
			command := firstCommand(t, s.Run(harness.Refused, "destroy", "-auto-approve"), test.summary)
			e.RecordingProxy.Intercept(nil) // the outage is over
			words := strings.Fields(strings.ReplaceAll(command, "'ADDRESS'", harness.SecretAddress))
			s.Run(0, words[1:]...)
			e.Unchanged(before)
		})
	}
}
