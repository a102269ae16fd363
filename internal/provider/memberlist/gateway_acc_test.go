package memberlist_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

func behindGateway(e *harness.Endpoint, arguments string) string {
	return harness.ProviderViaProxy(e.RecordingProxy, fmt.Sprintf("token = %q", e.Account.Token)) + e.TestResource(arguments)
}

// A gateway can lose the API server's response to a write, and then tell the client to retry.
func TestAccRotation_Gateway503MayHaveWritten(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		forwarded  bool
		retryAfter string
	}{
		"stored":                   {true, "1"},
		"stored, too long to wait": {true, "3600"},
		"not forwarded":            {false, "1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := harness.NewEndpoint(t)
			e.Put(harness.KeyLine("a"))
			s := harness.NewSession(t, behindGateway(e, "rotate_when_changed = { n = 1 }"))
			s.Apply(0)
			var failed atomic.Bool
			e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				if r.Method != http.MethodPut || failed.Swap(true) {
					return false
				}
				var secret corev1.Secret
				err := json.NewDecoder(r.Body).Decode(&secret)
				if err == nil && test.forwarded {
					_, err = e.Cluster.Admin.Secrets(e.Namespace).Update(t.Context(), &secret, metav1.UpdateOptions{})
				}
				if err != nil {
					t.Error(err)
				}
				w.Header().Set("Retry-After", test.retryAfter)
				harness.Body(http.StatusServiceUnavailable, "text/plain", "upstream reset")(w, r)
				return true
			})
			s.Configure(behindGateway(e, keysWO("b")+"\nrotate_when_changed = { n = 2 }"))
			harness.WantsNot(t, s.Apply(0), "Key was already rotated")
			if err := e.HoldsKeys("b")(nil); err != nil {
				t.Error(err)
			}
			s.Plan(harness.Empty)
		})
	}
}

func TestAccDenial_PrintsRoleOnlyIfRoleHelps(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		response http.HandlerFunc
		want     string
	}{
		"a proxy's page":   {harness.Body(403, "text/html", "<p>blocked"), "proxy or login page"},
		"a proxy's Status": {harness.Status(403, "Forbidden", ""), "as the server says"},
		"impersonation": {harness.Body(403, "application/json", `{"kind":"Status","apiVersion":"v1","status":"Failure",
"code":403,"reason":"Forbidden","message":"User \"ci\" cannot impersonate resource \"users\""}`), "impersonate verb"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := harness.NewEndpoint(t)
			e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
				listsOrWatches := r.URL.Query().Has("fieldSelector")
				if listsOrWatches {
					test.response(w, r)
				}
				return listsOrWatches
			})
			check := func(output, summary string) {
				t.Helper()
				harness.Wants(t, output, summary, test.want)
				harness.WantsNot(t, output, "Role")
				if strings.Count(strings.Join(strings.Fields(output), " "), "cannot watch Secret") > 1 {
					t.Errorf("the request is named twice:\n%s", output)
				}
			}
			s := harness.NewSession(t, behindGateway(e, `hold_for = "`+harness.WatchedHold+`"`))
			check(s.Apply(0), "Secret could not be watched")

			// The test calls the plugin protocol directly, because Terraform before 1.14 has no
			// query command.
			p := harness.NewProtocol(t, fmt.Sprintf(`{"kubernetes":{"host":%q,"cluster_ca_certificate":%q,"token":%q}}`,
				e.RecordingProxy.URL, e.RecordingProxy.CA, e.Account.Token))
			refusal := p.List(harness.SecretResource, "", 0, false)[0].Diagnostics[0]
			check(refusal.Summary+refusal.Detail, "Secrets could not be listed")
		})
	}
}

func TestAccFailedRefresh_NamesRequestOnce(t *testing.T) {
	t.Parallel()
	e := harness.NewEndpoint(t)
	s := harness.NewSession(t, e.TestResource(ownContext(e)))
	s.Apply(0)
	e.RecordingProxy.Intercept(func(w http.ResponseWriter, r *http.Request) bool {
		harness.Status(http.StatusUnauthorized, "Unauthorized", "")(w, r)
		return true
	})
	output := s.Plan(harness.Refused)
	harness.Wants(t, output, "Secret was not refreshed", "Cause: cannot get Secret")
	harness.WantsNot(t, output, "antrea-memberlist-keys: cannot get Secret")
}
