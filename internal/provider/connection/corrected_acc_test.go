package connection_test

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

const refreshFailed = "Secret was not refreshed: last applied connection failed"

// storedConnection is an applied resource whose connection is wholly in state. The connection is a
// kubeconfig file, so that a test can break it without changing the configuration.
type storedConnection struct {
	*harness.Endpoint
	*harness.Session
	path string
}

func newStoredConnection(t *testing.T, arguments string) storedConnection {
	t.Helper()
	e := harness.NewEndpoint(t)
	c := storedConnection{e, harness.NewSession(t, ""), t.TempDir() + "/kubeconfig"}
	c.rewrite(func(*rest.Config) {})
	c.Configure(c.resource(arguments, c.path, ""))
	c.Apply(0)
	return c
}

func (c storedConnection) rewrite(change func(*rest.Config)) {
	c.T.Helper()
	config := &rest.Config{Host: c.RecordingProxy.URL, BearerToken: c.Account.Token}
	config.CAData = []byte(c.RecordingProxy.CA)
	change(config)
	if err := acctest.WriteKubeconfig(c.path, config); err != nil {
		c.T.Fatal(err)
	}
}

func (c storedConnection) resource(arguments, path, settings string) string {
	return c.TestResource(fmt.Sprintf("%s\nkubernetes = {\nconfig_path = %q\nconfig_context = \"test\"\n%s\n}",
		arguments, path, settings))
}

func (c storedConnection) expireToken() {
	c.rewrite(func(config *rest.Config) { config.BearerToken = "a-token-that-has-expired" })
}

func TestAccStoredConnection_FailsUntilCorrected(t *testing.T) {
	t.Parallel()
	for name, breakIt := range map[string]func(storedConnection){
		"expired token": storedConnection.expireToken,
		"denied": func(c storedConnection) {
			token := c.Cluster.Account(c.T, c.Namespace, "stranger").Token
			c.rewrite(func(config *rest.Config) { config.BearerToken = token })
		},
		"client certificate is not accepted": func(c storedConnection) {
			c.rewrite(func(config *rest.Config) { // the recording proxy does not pass certificates on
				config.BearerToken = ""
				config.CertData, config.KeyData = c.Cluster.Config.CertData, c.Cluster.Config.KeyData
			})
		},
		"old host serves a login page": func(c storedConnection) {
			old := c.Cluster.RecordingProxy(c.T)
			old.Intercept(respondWith(harness.Body(http.StatusOK, "text/html", "<html>log in</html>")))
			c.rewrite(func(config *rest.Config) { config.Host = old.URL })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newStoredConnection(t, "")
			before := c.Secret()
			breakIt(c)
			harness.Wants(t, c.Plan(harness.Refused), refreshFailed, "Error: Kubernetes")
			c.Configure(c.resource("", c.Context("test"), ""))
			harness.Wants(t, c.Plan(harness.Changes), refreshFailed)
			c.ApplySaved(0)
			harness.WantsNot(t, c.Plan(harness.Empty), refreshFailed)
			c.Unchanged(before)
			c.LeaksNothing([]byte(c.Account.Token), before.Data["keys"])
		})
	}
}

// Each step breaks the connection that the step before it applied.
func TestAccStoredConnection_CorrectedArgumentsAreUsed(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	before := e.Put(harness.KeyLine("a"))
	s := harness.NewSession(t, "")
	plugin := func(name string) string {
		s.Write(name, fmt.Sprintf("#!/bin/sh\necho '{\"apiVersion\":\"client.authentication.k8s.io/v1\","+
			"\"kind\":\"ExecCredential\",\"status\":{\"token\":%q}}'\n", e.Account.Token))
		return s.Path(name)
	}
	configure := func(host, ca, command string) {
		s.Configure(e.TestResource(fmt.Sprintf(`kubernetes = {
  host                   = %q
  cluster_ca_certificate = base64decode(%q)
  request_timeout        = "3s"
  exec                   = { api_version = "client.authentication.k8s.io/v1", command = %q }
}`, host, base64.StdEncoding.EncodeToString([]byte(ca)), command)))
	}
	configure(e.RecordingProxy.URL, e.RecordingProxy.CA, plugin("old"))
	s.Apply(0)

	// The state now has a CA that did not sign the server's certificate, as after a CA change.
	escaped := func(pem string) string { return strings.ReplaceAll(pem, "\n", `\n`) }
	s.Write("terraform.tfstate",
		strings.ReplaceAll(s.State(), escaped(e.RecordingProxy.CA), escaped(string(e.Cluster.Config.CAData))))
	harness.Wants(t, s.Apply(0), refreshFailed, "certificate", "1 changed")

	s.Write("old", "#!/bin/sh\necho this plugin is retired >&2\nexit 1\n")
	configure(e.RecordingProxy.URL, e.RecordingProxy.CA, plugin("new"))
	harness.Wants(t, s.Apply(0), refreshFailed, "this plugin is retired", "1 changed")

	e.RecordingProxy.Intercept(respondWith(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }))
	next := e.Cluster.RecordingProxy(t)
	configure(next.URL, next.CA, s.Path("new"))
	harness.Wants(t, s.Apply(0), refreshFailed, "request_timeout", "1 changed")
	s.Plan(harness.Empty)
	e.Unchanged(before)
}

func TestAccStoredConnection_SafetyChecksStillApplyAfterConnectionIsCorrected(t *testing.T) {
	t.Parallel()
	c := newStoredConnection(t, "")
	c.Account.AllowClusterIDRead(t)
	c.expireToken()
	corrected := c.Context("test")
	c.RecordingProxy.Forget()
	c.Configure(c.resource("", corrected, `allowed_cluster_uids = ["11111111-2222-3333-4444-090909090909"]`))
	harness.Wants(t, c.Plan(harness.Refused), "Cluster is not in allowed_cluster_uids")
	c.Configure(c.resource("", corrected, ""))
	c.Put(harness.KeyLine("b"))
	harness.Wants(t, c.Plan(harness.Changes), "Key was rotated since the last apply")
	c.Remove()
	harness.Wants(t, c.Apply(harness.Refused), "Memberlist Secret is missing")
	harness.Wants(t, c.Apply(harness.Refused, "-replace="+harness.SecretAddress), "Memberlist Secret is missing")
	c.Run(0, "taint", harness.SecretAddress)
	harness.Wants(t, c.Apply(harness.Refused), "Key in state would be regenerated")
	if harness.Wrote(c.RecordingProxy) != 0 {
		t.Errorf("wrote: %v", c.RecordingProxy.Requests())
	}
}

func TestAccStoredConnection_FailureNeverPassesADriftCheck(t *testing.T) {
	t.Parallel()
	c := newStoredConnection(t, "")
	c.RecordingProxy.Intercept(respondWith(harness.Status(http.StatusUnauthorized, "Unauthorized", "")))
	c.RecordingProxy.Forget()
	output := c.Plan(harness.Changes, "-refresh-only")
	harness.Wants(t, output, "primary_key_bits", refreshFailed)
	harness.WantsNot(t, output, "No changes")
	refresh := len(c.RecordingProxy.Requests())

	c.RecordingProxy.Forget()
	harness.Wants(t, c.Plan(harness.Refused), refreshFailed, "Error: Kubernetes")
	if n := len(c.RecordingProxy.Requests()); n != refresh {
		t.Errorf("the plan sent %d requests, and its refresh alone sends %d", n, refresh)
	}
	harness.Wants(t, c.Apply(0, "-refresh-only"), refreshFailed)
	wantDrift(c.Session) // although the failure is in state by now

	c.RecordingProxy.Intercept(nil)
	c.Apply(0)
	harness.Wants(t, c.Run(0, "plan", "-refresh-only"), "No changes")
	if bits := c.Attributes(harness.SecretAddress)["primary_key_bits"]; bits == nil {
		t.Error("a successful refresh did not restore primary_key_bits")
	}
}

func TestAccStoredConnection_FailureStopsADestroy(t *testing.T) {
	t.Parallel()
	const policy = `deletion_policy = "delete"`
	c := newStoredConnection(t, policy)
	before := c.Secret()
	c.expireToken()
	harness.Wants(t, c.Plan(harness.Refused, "-destroy"), "Kubernetes API request failed")
	c.Configure("")
	harness.Wants(t, c.Plan(harness.Refused), "Kubernetes API request failed")
	c.Configure(c.resource(policy, c.Context("test"), ""))
	harness.Wants(t, c.Plan(harness.Refused, "-destroy"), "Cannot delete the Secret with the connection in state")
	c.Unchanged(before)
	c.Apply(0)
	harness.Wants(t, c.Run(0, "destroy", "-auto-approve", "-refresh=false"), "1 destroyed")
}
