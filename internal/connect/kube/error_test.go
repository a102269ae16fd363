package kube

import (
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

func TestSecrets_TimeoutNamesWhatWasAwaited(t *testing.T) {
	plain := kubeconfig.Settings{Host: "http://" + pipeAddress}
	overTLS := kubeconfig.Settings{Host: "https://" + pipeAddress}
	proxied := kubeconfig.Settings{Host: "https://198.51.100.7", ProxyURL: "socks5://" + pipeAddress}
	for name, c := range map[string]struct {
		settings kubeconfig.Settings
		waited   string
	}{
		"plain": {plain, "for the API server's response"},
		"tls":   {overTLS, "for a connection to the API server"},
		"socks": {proxied, "a connection to the API server (through the proxy " + pipeAddress + ")"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c.settings.RequestTimeout = 200 * time.Millisecond
				s := openOverPipes(t, c.settings, connecttest.DialSilent(t)).Secrets(testNamespace)
				start := time.Now()
				_, ofGet := s.Get(t.Context(), testName, metav1.GetOptions{})
				_, ofWatch := s.Watch(t.Context(), metav1.ListOptions{})
				for _, err := range []error{ofGet, ofWatch} {
					if err == nil || !strings.Contains(err.Error(), "Waited 200ms") ||
						!strings.Contains(err.Error(), c.waited) || failure.CauseOf(err) != failure.Slow {
						t.Errorf("%v: %v", failure.CauseOf(err), err)
					}
				}
				if took := time.Since(start); took != 2*c.settings.RequestTimeout {
					t.Errorf("the two requests took %s", took)
				}
			})
		})
	}
}

func TestGet_ReportsFileDescriptorExhaustion(t *testing.T) {
	server := newServer(t, serveSecret)
	o := openerIn(connecttest.Variables{})
	o.network = roundTripper(func(*http.Request) (*http.Response, error) {
		return nil, &net.OpError{Op: "dial", Net: "tcp",
			Err: os.NewSyscallError("socket", syscall.EMFILE)}
	})
	_, err := get(t, mustOpen(t, server.settings(), o))
	if failure.CauseOf(err) != failure.Exhausted || !strings.Contains(err.Error(), "ulimit -n") {
		t.Errorf("%v: %v", failure.CauseOf(err), err)
	}
}

type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestCreate_ClassifiesRefusalAndKeepsServerMessage(t *testing.T) {
	for name, c := range map[string]struct {
		code   int
		reason metav1.StatusReason
		words  string
		want   failure.Cause
	}{
		"policy": {422, metav1.StatusReasonInvalid,
			"ValidatingAdmissionPolicy 'short' with binding 'b' denied request: too long", failure.Rejected},
		"quota": {403, metav1.StatusReasonForbidden, "secrets \"" + testName +
			"\" is forbidden: exceeded quota: q, requested: secrets=1", failure.Rejected},
		"webhook": {403, metav1.StatusReasonForbidden, `admission webhook "w" denied the request: no`,
			failure.Rejected},
		"broken webhook": {500, metav1.StatusReasonInternalError, `admission webhook "w" denied the request: boom`,
			failure.Rejected},
		"slow webhook": {504, metav1.StatusReasonTimeout, "Timeout: request did not complete in time", failure.Slow},
		"size":         {413, metav1.StatusReasonRequestEntityTooLarge, "limit is 3145728", failure.Rejected},
		"rights": {403, metav1.StatusReasonForbidden, "secrets is forbidden: User \"u\" cannot create " +
			"resource \"secrets\" in API group", failure.Unauthorised},
		"token":    {401, metav1.StatusReasonUnauthorized, "Unauthorized", failure.Unauthenticated},
		"conflict": {409, metav1.StatusReasonConflict, "the object has been modified", failure.Changed},
	} {
		server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
			connecttest.WriteJSON(w, c.code, status(c.code, c.reason, c.words))
		})
		_, err := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).
			Secrets(testNamespace).Create(t.Context(), theSecret(), metav1.CreateOptions{})
		if failure.CauseOf(err) != c.want || !strings.Contains(err.Error(), c.words) {
			t.Errorf("%s: %v: %v", name, failure.CauseOf(err), err)
		}
		if c.want == failure.Rejected && failure.OutcomeOf(err) != failure.Refused {
			t.Errorf("%s: %v", name, failure.OutcomeOf(err))
		}
	}
}

func TestWithWarnings_CollectsRedactedServerWarnings(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, r *http.Request, nth int) {
		w.Header().Add("Warning", `299 - "policy 'p' would deny this"`)
		w.Header().Add("Warning", `299 - "it quotes `+testToken+`"`)
		serveSecret(w, r, nth)
	})
	s := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).Secrets(testNamespace)
	ctx, warnings := WithWarnings(t.Context())
	for range 2 {
		if _, err := s.Create(ctx, theSecret(), metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	got := warnings.Texts()
	if len(got) != 2 || !strings.HasPrefix(got[0], "policy 'p' would deny this\n") ||
		!strings.Contains(got[0], server.URL) || strings.Contains(got[1], "which-no") {
		t.Errorf("warnings: %q", got)
	}
	// A context without a collector also works.
	if _, err := s.Create(t.Context(), theSecret(), metav1.CreateOptions{}); err != nil {
		t.Error(err)
	}
}

func TestGet_ErrorNamesFailingProxy(t *testing.T) {
	proxy := newPlainServer(t, func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusBadGateway)
	})
	k := kubeconfig.Settings{
		Host: "https://198.51.100.7", ProxyURL: proxy, Token: setting.NewSecret(testToken),
	}
	_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
	want := "the proxy " + strings.TrimPrefix(proxy, "http://") + " did not connect to 198.51.100.7:443: " +
		"HTTP 502 Bad Gateway"
	if err == nil || !strings.Contains(err.Error(), want) || failure.CauseOf(err) != failure.Unreachable {
		t.Errorf("%v: %v", failure.CauseOf(err), err)
	}
}

func newPlainServer(t *testing.T, handler http.HandlerFunc) (address string) {
	t.Helper()
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server.URL
}
