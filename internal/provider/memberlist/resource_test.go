package memberlist_test

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/hashicorp/terraform-plugin-testing/helper/resource"
	"github.com/hashicorp/terraform-plugin-testing/knownvalue"
	"github.com/hashicorp/terraform-plugin-testing/plancheck"
	"github.com/hashicorp/terraform-plugin-testing/statecheck"
	"github.com/hashicorp/terraform-plugin-testing/tfjsonpath"
	corev1 "k8s.io/api/core/v1"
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
	config := api.provider() + defaultSecret
	holdsKey := []statecheck.StateCheck{is("primary_key_fingerprint", harness.Fingerprint("a"))}
	steps := []resource.TestStep{{Config: config, ConfigStateChecks: holdsKey}}
	for name, response := range readFailures() {
		steps = append(steps, resource.TestStep{
			PreConfig:   func() { t.Log(name); api.respondWith(response) },
			Config:      config,
			ExpectError: harness.PlanFails("Secret kube-system/antrea-memberlist-keys"),
		})
	}
	harness.Run(t, append(steps, resource.TestStep{
		PreConfig:         func() { api.respondWith(healthy) },
		Config:            config,
		ConfigPlanChecks:  planned(plancheck.ResourceActionNoop),
		ConfigStateChecks: holdsKey,
	})...)
	for _, request := range api.received() {
		if !strings.HasPrefix(request, "GET ") {
			t.Errorf("sent %s", request)
		}
	}
}

func TestAccMemberlistSecret_DialsNothingWhileClusterIsUnknown(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t)
	var asked int
	noRequests := harness.PlanHook(func(plancheck.CheckPlanRequest) error {
		if got := len(api.received()); got != asked {
			return fmt.Errorf("%d requests while the host is unknown", got-asked)
		}
		return nil
	})
	config := func(host string) string {
		return providerAt(harness.Unknown) + defaultSecret +
			harness.UnknownUntilApply(fmt.Sprintf("%q", host))
	}
	primary := tfjsonpath.New("primary_key_fingerprint")
	holdsKey := []statecheck.StateCheck{is("primary_key_fingerprint", harness.Fingerprint("a"))}
	harness.Run(t, resource.TestStep{
		Config: config(api.URL),
		ConfigPlanChecks: planned(plancheck.ResourceActionCreate, noRequests,
			plancheck.ExpectUnknownValue(harness.SecretAddress, primary)),
		ConfigStateChecks: holdsKey,
	}, resource.TestStep{
		PreConfig: func() { asked = len(api.received()) },
		Config:    config(api.URL + "/"),
		// The plan must be an update, or apply would skip the checks.
		ConfigPlanChecks: planned(plancheck.ResourceActionUpdate, noRequests,
			plancheck.ExpectUnknownValue(harness.SecretAddress,
				tfjsonpath.New("live_key_fingerprints")),
			plancheck.ExpectKnownValue(harness.SecretAddress, primary,
				knownvalue.StringExact(harness.Fingerprint("a")))),
		ConfigStateChecks: holdsKey,
	})
}

// Without settings, the error lists the ways to select a cluster. The provider never guesses.
func TestAccMemberlistSecret_ExplainsMissingOrInvalidConnection(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "127.0.0.1")
	t.Setenv("KUBERNETES_SERVICE_PORT", "1")
	harness.Run(t, resource.TestStep{
		Config: `resource "billet_memberlist_secret" "test" {}`, ExpectError: harness.Says("No cluster is configured", "config_path"),
	})
	harness.Run(t, resource.TestStep{
		Config: `
provider "billet" {
  kubernetes = { config_path = "/nonexistent/kubeconfig" }
}
resource "billet_memberlist_secret" "test" {}`, ExpectError: harness.Says("config_path", "/nonexistent/kubeconfig"),
	})
	harness.Run(t, resource.TestStep{
		Config: `
provider "billet" {
  kubernetes = { host = "https://127.0.0.1:1", token = "t", exec = { api_version = "v1", command = "c" } }
}
resource "billet_memberlist_secret" "test" {}`, ExpectError: harness.Says("Invalid connection setting"),
	})
}

func TestAccMemberlistSecret_ApplyFailsIfKeyChangedSincePlan(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		between func(*harness.Environment) *corev1.Secret
		want    []string
	}{
		"rotated": {func(w *harness.Environment) *corev1.Secret { return w.Put(harness.KeyLine("b")) }, []string{harness.Fingerprint("a"), harness.Fingerprint("b")}},
		"emptied": {func(w *harness.Environment) *corev1.Secret { return w.Put("") }, []string{"holds no key", harness.Fingerprint("a")}},
	} {
		t.Run(name, func(t *testing.T) {
			w := harness.NewEnvironment(t)
			w.Put(harness.KeyLine("a"))
			var after *corev1.Secret
			hook := harness.PlanHook(func(plancheck.CheckPlanRequest) error { after = test.between(w); return nil })
			harness.Run(t, resource.TestStep{Config: w.Config("")}, resource.TestStep{
				Config:           w.Config(`labels = { mine = "1" }`),
				ConfigPlanChecks: planned(plancheck.ResourceActionUpdate, hook),
				ExpectError:      harness.Says(test.want...),
			})
			w.Unchanged(after)
		})
	}
	t.Run("adopted, then rotated", func(t *testing.T) {
		w := harness.NewEnvironment(t)
		w.Put(harness.KeyLine("a"))
		var after *corev1.Secret
		hook := harness.PlanHook(func(plancheck.CheckPlanRequest) error { after = w.Put(harness.KeyLine("b")); return nil })
		harness.Run(t, resource.TestStep{
			Config:           w.Config(""),
			ConfigPlanChecks: planned(plancheck.ResourceActionCreate, hook),
			ExpectError:      harness.Says(harness.Fingerprint("a"), harness.Fingerprint("b")),
		})
		w.Unchanged(after)
	})
	// Another client creates the Secret between plan and apply, so apply adopts that Secret.
	t.Run("absent, then made", func(t *testing.T) {
		w := harness.NewEnvironment(t)
		var after *corev1.Secret
		hook := harness.PlanHook(func(plancheck.CheckPlanRequest) error { after = w.Put(harness.KeyLine("b")); return nil })
		harness.Run(t, resource.TestStep{
			Config:            w.Config(""),
			ConfigPlanChecks:  planned(plancheck.ResourceActionCreate, hook),
			ConfigStateChecks: []statecheck.StateCheck{is("primary_key_fingerprint", harness.Fingerprint("b")), is("origin", "adopted")},
		})
		w.Unchanged(after)
	})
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
	harness.Run(t, resource.TestStep{
		Config: allow("00000000-0000-0000-0000-000000000000"),
		ExpectError: harness.Says("Cluster is not in allowed_cluster_uids", string(system.UID),
			"00000000-0000-0000-0000-000000000000"),
	})
	harness.Run(t, resource.TestStep{Config: allow(string(system.UID))})
}
