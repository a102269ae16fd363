package memberlist_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// fakeAPI serves responses that the real API server or a proxy would not produce on demand.
type fakeAPI struct {
	*httptest.Server
	mu       sync.Mutex
	response http.HandlerFunc
	requests []string
}

func newFakeAPI(t *testing.T) *fakeAPI {
	api := &fakeAPI{response: healthy}
	api.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		api.mu.Lock()
		api.requests = append(api.requests, r.Method+" "+r.URL.Path)
		response := api.response
		api.mu.Unlock()
		response(w, r)
	}))
	t.Cleanup(api.Close)
	return api
}

func (f *fakeAPI) respondWith(response http.HandlerFunc) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.response = response
}

func (f *fakeAPI) received() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.requests)
}

func healthy(w http.ResponseWriter, r *http.Request) {
	harness.Body(http.StatusOK, "application/json", fmt.Sprintf(`{"kind":"Secret","apiVersion":"v1",
"metadata":{"namespace":"kube-system","name":"antrea-memberlist-keys","uid":"u1","resourceVersion":"1"},
"data":{"keys":%q}}`, base64.StdEncoding.EncodeToString([]byte(harness.KeyLine("a")))))(w, r)
}

func (f *fakeAPI) provider() string { return providerAt(fmt.Sprintf("%q", f.URL)) }

// providerAt returns a provider block whose host is the HCL expression.
func providerAt(host string) string {
	return fmt.Sprintf(`provider "billet" { kubernetes = { host = %s, token = "t" } }`+"\n", host)
}

const defaultSecret = `resource "billet_memberlist_secret" "test" {}`

// readFailures returns responses to a GET that do not show whether the Secret exists.
func readFailures() map[string]http.HandlerFunc {
	return map[string]http.HandlerFunc{
		"401":                     harness.Status(401, "Unauthorized", ""),
		"403":                     harness.Status(403, "Forbidden", `"kind":"secrets","name":"antrea-memberlist-keys"`),
		"500":                     harness.Status(500, "InternalError", ""),
		"404 for the namespace":   harness.Status(404, "NotFound", `"kind":"namespaces","name":"kube-system"`),
		"404 of a load balancer":  harness.Body(404, "text/html", "<html>no such site</html>"),
		"404 JSON of a gateway":   harness.Body(404, "application/json", `{"message":"no route"}`),
		"200 HTML of a proxy":     harness.Body(200, "text/html", "<html>please log in</html>"),
		"200 with a Status":       harness.Body(200, "application/json", `{"kind":"Status","apiVersion":"v1","status":"Success"}`),
		"200 with another object": harness.Body(200, "application/json", `{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"x"}}`),
		"200 with nothing":        harness.Body(200, "application/json", `{}`),
		"a closed connection":     func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
	}
}

// A failed read must also leave the state unchanged.
func TestAccMemberlistSecret_ReadFailureIsNotAbsence(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t)
	s := harness.NewSession(t, api.provider()+defaultSecret)
	s.Apply(0)
	for name, response := range readFailures() {
		t.Log(name)
		api.respondWith(response)
		harness.Wants(t, s.Plan(harness.Refused), "Secret kube-system/antrea-memberlist-keys")
	}
	api.respondWith(healthy)
	s.Plan(harness.Empty)
	harness.Wants(t, s.State(), `"primary_key_fingerprint": "`+harness.Fingerprint("a"))
	for _, request := range api.received() {
		if !strings.HasPrefix(request, "GET ") {
			t.Errorf("sent %s", request)
		}
	}
}

func TestAccMemberlistSecret_DialsNothingWhileClusterIsUnknown(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t)
	i := incident{Session: harness.NewSession(t, "")}
	apply := func(host, action string, want values) {
		t.Helper()
		asked := len(api.received())
		i.Configure(providerAt(harness.Unknown) + defaultSecret + harness.UnknownUntilApply(fmt.Sprintf("%q", host)))
		i.plans(action, want)
		if got := len(api.received()); got != asked {
			t.Errorf("%d requests while the host is unknown", got-asked)
		}
		i.ApplySaved(0)
		i.wantAccepted("adopted", "a")
		i.Plan(harness.Empty)
	}
	apply(api.URL, "create", values{"primary_key_fingerprint": unknownValue})
	// The plan must be an update, or apply would skip the checks.
	apply(api.URL+"/", "update", values{"live_key_fingerprints": unknownValue, "primary_key_fingerprint": harness.Fingerprint("a")})
}

// Without settings, the error lists the ways to select a cluster. The provider never guesses.
func TestAccMemberlistSecret_ExplainsMissingOrInvalidConnection(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t)
	host, port, _ := net.SplitHostPort(api.Listener.Addr().String())
	s := harness.NewSession(t, defaultSecret, "KUBERNETES_SERVICE_HOST="+host, "KUBERNETES_SERVICE_PORT="+port)
	harness.Wants(t, s.Plan(harness.Refused), "No cluster is configured", "config_path")
	s.Write("provider.tf", `provider "billet" { kubernetes = { config_path = "/nonexistent/kubeconfig" } }`)
	harness.Wants(t, s.Plan(harness.Refused), "config_path", "/nonexistent/kubeconfig")
	s.Write("provider.tf", strings.Replace(api.provider(), "token", `exec = { api_version = "v1", command = "c" }, token`, 1))
	harness.Wants(t, s.Plan(harness.Refused), "Invalid connection setting")
	if asked := api.received(); len(asked) > 0 {
		t.Errorf("asked %v", asked)
	}
}

func TestAccMemberlistSecret_ApplyFailsIfKeyChangedSincePlan(t *testing.T) {
	t.Parallel()
	i := notApplied(t)
	changedTo := func(text string, parts ...string) {
		t.Helper()
		i.env.Put(harness.KeyLine("a"))
		i.Plan(harness.Changes)
		after := i.env.Put(text)
		harness.Wants(t, i.ApplySaved(harness.Refused), parts...)
		i.env.Unchanged(after)
	}
	changedTo(harness.KeyLine("b"), fingerprints("ab")...) // in an adoption

	// Another client creates the Secret between plan and apply, so apply adopts that Secret.
	i.env.Remove()
	i.Plan(harness.Changes)
	theirs := i.env.Put(harness.KeyLine("a"))
	i.ApplySaved(0)
	i.wantAccepted("adopted", "a")
	i.Plan(harness.Empty)
	i.env.Unchanged(theirs)

	i.Configure(i.env.Config(`labels = { mine = "1" }`))
	changedTo("", "holds no key", harness.Fingerprint("a"))
	changedTo(harness.KeyLine("b"), fingerprints("ab")...)
}

// allowed_cluster_uids is checked during plan, before any write.
func TestAccMemberlistSecret_RefusesDisallowedCluster(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	system, err := w.Cluster.Admin.Namespaces().Get(context.Background(), "kube-system", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	allow := func(uid string) string {
		return strings.Replace(w.Config(""), "config_path", fmt.Sprintf("allowed_cluster_uids = [%q]\n config_path", uid), 1)
	}
	const wrong = "00000000-0000-0000-0000-000000000000"
	s := harness.NewSession(t, allow(wrong))
	harness.Wants(t, s.Plan(harness.Refused), "Cluster is not in allowed_cluster_uids", string(system.UID), wrong)
	s.Configure(allow(string(system.UID)))
	s.Apply(0)
	s.Plan(harness.Empty)
}
