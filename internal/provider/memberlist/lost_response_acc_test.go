package memberlist_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/harness"
)

// lostResponseSession returns a session and a switch for its proxy. When switched on, the proxy
// performs each write but responds with 500. With failReads, all later reads fail too.
func lostResponseSession(t *testing.T, w *harness.Environment, arguments string, failReads bool) (*harness.Session, func(bool)) {
	t.Helper()
	recorder := w.Cluster.RecordingProxy(t)
	account := w.Cluster.Account(t, w.Namespace, "lost", acctest.AnySecret)
	config := func(arguments string) string {
		return harness.ProviderViaProxy(recorder, "token = \""+account.Token+"\"") + w.TestResource(arguments)
	}
	s := harness.NewSession(t, config(arguments))
	return s, func(lose bool) {
		written := false
		recorder.Intercept(func(rw http.ResponseWriter, r *http.Request) bool {
			if !lose || !strings.Contains(r.URL.Path, "/secrets") {
				return false
			}
			secrets := w.Cluster.Admin.Secrets(w.Namespace)
			var secret corev1.Secret
			var err error
			switch r.Method {
			case http.MethodPost:
				if err = json.NewDecoder(r.Body).Decode(&secret); err == nil {
					_, err = secrets.Create(t.Context(), &secret, metav1.CreateOptions{})
				}
			case http.MethodPut:
				if err = json.NewDecoder(r.Body).Decode(&secret); err == nil {
					_, err = secrets.Update(t.Context(), &secret, metav1.UpdateOptions{})
				}
			default:
				if written && failReads {
					harness.Status(500, "InternalError", "")(rw, r)
				}
				return written && failReads
			}
			if err != nil && !written {
				t.Error(err)
			}
			written = true
			harness.Status(500, "InternalError", "")(rw, r)
			return true
		})
	}
}

// Both the response to a consented write and the read-back are lost. The error must not claim that
// nothing was written. The consent is spent, and the next plan accepts the stored key.
func TestAccMemberlistSecret_LostResponseReportsUnknownOutcome(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	w.Put(harness.KeyLine("a"))
	s, lose := lostResponseSession(t, w, allowReplacing(harness.Fingerprint("a")), true)
	s.Apply(0)
	w.Remove()
	s.Plan(harness.Changes)
	lose(true)
	text := s.ApplySaved(harness.Refused)
	harness.WantsNot(t, strings.ToLower(strings.Join(strings.Fields(text), " ")), "nothing was written")
	harness.Wants(t, text, "It is not known whether the request to create Secret", "next plan")
	lose(false)
	written := w.Secret()
	harness.Wants(t, s.Plan(harness.Changes), harness.Fingerprint("a"))
	s.ApplySaved(0)
	w.Unchanged(written)
	// The old key is restored and lost again. The write with the lost response has spent the
	// consent.
	w.Put(harness.KeyLine("a"))
	s.Apply(0)
	w.Remove()
	harness.Wants(t, s.Apply(harness.Refused), "Memberlist Secret is missing", harness.Fingerprint("a")+"#2")
}

// The read-back shows that this resource created the Secret.
func TestAccMemberlistSecret_CreateStoredDespite500HasOriginCreated(t *testing.T) {
	t.Parallel()
	w := harness.NewEnvironment(t)
	s, lose := lostResponseSession(t, w, "", false)
	lose(true)
	s.Apply(0)
	if got := s.Attributes(harness.SecretAddress)["origin"]; got != "created" {
		t.Errorf("origin is %v", got)
	}
	lose(false)
	s.Plan(harness.Empty)
}
