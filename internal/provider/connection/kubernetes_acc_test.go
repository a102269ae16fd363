package connection_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func respondWith(response http.HandlerFunc) func(http.ResponseWriter, *http.Request) bool {
	return func(w http.ResponseWriter, r *http.Request) bool { response(w, r); return true }
}

// throttled responds with a Retry-After too long to wait for, so the run fails immediately.
func throttled(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Retry-After", "3600")
	harness.Status(http.StatusTooManyRequests, "TooManyRequests", "")(w, r)
}

// A failed read must not change state or plan a create: the Secret may exist behind a firewall.
func TestAccKubernetes_ReadFailureKeepsStateAndPlansNoCreate(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	recorder := w.Cluster.RecordingProxy(t)
	account := w.Cluster.Account(t, w.Namespace, "reader", acctest.AnySecret)
	config := func(more string) string {
		return harness.ProviderViaProxy(recorder, fmt.Sprintf("token = %q\n%s", account.Token, more)) + w.TestResource("")
	}
	s := harness.NewSession(t, config(""))
	s.Apply(0)
	state := s.State()
	stranger := w.Cluster.Account(t, w.Namespace, "stranger")
	gone := w.Cluster.Account(t, w.Namespace, "gone", acctest.AnySecret)
	gone.Delete(t)
	as := func(token string) string { return strings.Replace(config(""), account.Token, token, 1) }
	for name, test := range map[string]struct {
		config   string
		response http.HandlerFunc
		says     string
	}{
		"401 of the API server": {as(gone.Token), nil, "Unauthorized"},
		"403 of the API server": {as(stranger.Token), nil, "denied"},
		"429":                   {"", throttled, "retry after 1h0m0s"},
		"500":                   {"", harness.Status(500, "InternalError", ""), "as the server says"},
		"503":                   {"", harness.Status(503, "ServiceUnavailable", ""), "as the server says"},
		"connection refused": {strings.Replace(config(""), recorder.URL, "https://127.0.0.1:1", 1), nil,
			"connection refused"},
		"TLS unknown authority": {strings.Replace(config(""), strings.ReplaceAll(recorder.CA, "\n", `\n`),
			strings.ReplaceAll(string(w.Cluster.Config.CAData), "\n", `\n`), 1), nil, "cluster_ca_certificate"},
		"deadline": {config(`request_timeout = "200ms"`), func(_ http.ResponseWriter, r *http.Request) {
			<-r.Context().Done()
		}, "request_timeout"},
		"200 HTML of a proxy":       {"", harness.Body(200, "text/html", "<html>log in</html>"), "not a Kubernetes API response"},
		"404 for the namespace":     {"", harness.Status(404, "NotFound", `"kind":"namespaces","name":"x"`), "as the server says"},
		"404 of a load balancer":    {"", harness.Body(404, "text/html", "<html>no site</html>"), "without a Kubernetes Status"},
		"404 of a gateway, as JSON": {"", harness.Body(404, "application/json", `{"message":"no route"}`), "without a Kubernetes Status"},
	} {
		t.Run(name, func(t *testing.T) {
			s.T = t
			s.Configure(test.config)
			if test.config == "" {
				s.Configure(config(""))
			}
			recorder.Intercept(nil)
			if test.response != nil {
				recorder.Intercept(respondWith(test.response))
			}
			printed := s.Plan(harness.Refused)
			harness.Wants(t, printed, w.Namespace, test.says)
			harness.WantsNot(t, printed, "will be created")
			harness.Wants(t, s.Apply(harness.Refused, "-refresh-only"), test.says)
			if s.State() != state {
				t.Error("the state changed")
			}
		})
	}
	s.T = t
	recorder.Intercept(nil)
	s.Configure(config(""))
	s.Plan(harness.Empty)
	w.Unchanged(before)
	if harness.Wrote(recorder) != 0 {
		t.Errorf("wrote: %v", recorder.Requests())
	}
}

// The role allows only get and update on the Secret, and the proxy rejects everything but a GET of
// that Secret. Validate, plan, refresh, import and adoption must all succeed.
func TestAccKubernetes_AdoptionOnlyGetsManagedSecret(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	before := w.Put(harness.KeyLine("a"))
	recorder := w.Cluster.RecordingProxy(t)
	account := w.Cluster.Account(t, w.Namespace, "limited", rbacv1.PolicyRule{
		APIGroups: []string{""}, Resources: []string{"secrets"},
		ResourceNames: []string{keys.DefaultName}, Verbs: []string{"get", "update"},
	})
	path := "/api/v1/namespaces/" + w.Namespace + "/secrets/" + keys.DefaultName
	recorder.Intercept(func(rw http.ResponseWriter, r *http.Request) bool {
		if r.Method == http.MethodGet && r.URL.Path == path && r.URL.RawQuery == "" {
			return false
		}
		t.Errorf("sent %s %s", r.Method, r.URL)
		harness.Status(http.StatusForbidden, "Forbidden", "")(rw, r)
		return true
	})
	s := harness.NewSession(t, harness.ProviderViaProxy(recorder, fmt.Sprintf("token = %q", account.Token))+w.TestResource(""))
	s.Run(0, "validate")
	if len(recorder.Requests()) != 0 {
		t.Errorf("validate sent %v", recorder.Requests())
	}
	s.Plan(harness.Changes)
	s.ApplySaved(0)
	s.Run(0, "refresh")
	harness.Wants(t, s.Run(0, "plan", "-refresh-only"), "No changes.")
	s.Run(0, "state", "rm", harness.SecretAddress)
	s.Run(0, "import", harness.SecretAddress, w.Namespace+"/"+keys.DefaultName)
	s.Plan(harness.Empty)
	s.Run(0, "destroy", "-auto-approve")
	w.Unchanged(before)

	// Control: a write does pass through the proxy and is recorded.
	recorder.Intercept(nil)
	recorder.Forget()
	s.Configure(harness.ProviderViaProxy(recorder, fmt.Sprintf("token = %q", account.Token)) + w.TestResource(`labels = { a = "b" }`))
	s.Apply(0)
	if got := w.Secret(); got.Labels["a"] != "b" || string(got.Data["keys"]) != harness.KeyLine("a") || harness.Wrote(recorder) != 1 {
		t.Errorf("labels %v, %d writes", got.Labels, harness.Wrote(recorder))
	}
	for _, request := range recorder.Requests() {
		if !strings.HasPrefix(request.UserAgent, "terraform-provider-billet/") ||
			!strings.Contains(request.UserAgent, " Terraform/1.") {
			t.Errorf("user agent %q", request.UserAgent)
		}
	}
}

// The error names the verb, Secret and user. Applying the printed Role must be enough for the next
// run to succeed.
func TestAccKubernetes_PrintedRoleResolvesDenial(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	account := w.Cluster.Account(t, w.Namespace, "poor")
	recorder := w.Cluster.RecordingProxy(t)
	s := harness.NewSession(t, harness.ProviderViaProxy(recorder, fmt.Sprintf("token = %q", account.Token))+w.TestResource(""))
	problems := s.Errors("apply", "-auto-approve")
	if len(problems) != 1 {
		t.Fatalf("%+v", problems)
	}
	detail := problems[0].Detail
	for _, part := range []string{"may not get", w.Namespace + "/" + keys.DefaultName, account.User} {
		if !strings.Contains(detail, part) {
			t.Errorf("no %q in\n%s", part, detail)
		}
	}
	role := w.Cluster.PasteRole(t, detail)
	for _, rule := range role.Rules {
		named := slices.Equal(rule.ResourceNames, []string{keys.DefaultName})
		if named == slices.Contains(rule.Verbs, "create") || slices.Contains(rule.Verbs, "*") ||
			slices.Contains(rule.Verbs, "delete") {
			t.Errorf("rule %+v", rule)
		}
	}
	account.Bind(t, role.Name)
	s.Apply(0)
	if w.Secret().Data["keys"] == nil {
		t.Error("no key")
	}
	s.Apply(0)
}

// allowed_cluster_uids reads the kube-system namespace, so the denial must print a ClusterRole.
func TestAccKubernetes_DeniedClusterCheckNamesKubeSystem(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	account := w.Cluster.Account(t, w.Namespace, "guarded", acctest.AnySecret)
	recorder := w.Cluster.RecordingProxy(t)
	s := harness.NewSession(t, harness.ProviderViaProxy(recorder, fmt.Sprintf("token = %q\nallowed_cluster_uids = [\"x\"]", account.Token))+
		w.TestResource(""))
	problems := s.Errors("plan")
	if len(problems) != 1 || problems[0].Summary != "Kubernetes access denied" ||
		!strings.Contains(problems[0].Detail, "may not get namespace kube-system (for allowed_cluster_uids)") ||
		!strings.Contains(problems[0].Detail, "kind: ClusterRole") {
		t.Errorf("%+v", problems)
	}
}

// The proxy holds all responses until 30 requests are in flight, which proves that the client does
// not serialize them. The proxy then throttles each path once: the client must wait, and must not
// repeat a write.
func TestAccKubernetes_ParallelRequestsAreLimitedOnlyByServer(t *testing.T) {
	t.Parallel()
	const count = 30
	cluster := acctest.SharedCluster(t)
	var namespaces []string
	for range count {
		namespaces = append(namespaces, cluster.Namespace(t))
	}
	list, _ := json.Marshal(namespaces)
	recorder := cluster.RecordingProxy(t)
	account := cluster.Account(t, namespaces[0], "fleet")
	account.GrantClusterWide(t, acctest.AnySecret)
	s := harness.NewSession(t, harness.ProviderViaProxy(recorder, fmt.Sprintf("token = %q", account.Token))+fmt.Sprintf(`
resource "billet_memberlist_secret" "test" {
  for_each  = toset(%s)
  namespace = each.key
}
`, list))
	gather := newBarrier(count)
	recorder.Intercept(gather.hold("GET"))
	s.Plan(harness.Changes, "-parallelism=30")
	gather.wantReleased(t, "reads")

	gather = newBarrier(count)
	asked := newThrottle()
	recorder.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.Method == "POST" {
			return gather.hold("POST")(w, r)
		}
		return asked.once(w, r)
	})
	recorder.Forget()
	s.ApplySaved(0, "-parallelism=30")
	gather.wantReleased(t, "writes")
	asked.wantRetriedAfterWait(t, count)
	if writes := harness.Wrote(recorder); writes != count {
		t.Errorf("%d writes of %d Secrets", writes, count)
	}
}
