package kube

import (
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/watch"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// newKeys is what a test writes in place of testKeys.
const newKeys = "K5epp9mtlW4XUYdjJdLe/HpmUbmzy8k9/EgVQc7I0yQ=\n"

// quotes returns fragments of a key that a webhook might echo: 16 to 44 characters of its text, its
// bytes in hex and decimal, and truncated base64.
func quotes(t testing.TB, keys string) []string {
	line := strings.TrimSpace(keys)
	raw, err := base64.StdEncoding.DecodeString(line)
	if err != nil {
		t.Fatal(err)
	}
	return []string{
		line[:16], line[9:29], line, hex.EncodeToString(raw)[:24],
		strings.ToUpper(hex.EncodeToString(raw)), fmt.Sprint(raw[:8]),
		connecttest.Base64(keys)[:30], connecttest.Base64(keys)[7:40],
	}
}

// wantNothingOf fails if any error in the chain repeats six consecutive characters of quotation.
func wantNothingOf(t testing.TB, err error, quotation string) {
	t.Helper()
	if err == nil {
		t.Error("no error")
	}
	var inspect func(error)
	inspect = func(err error) {
		for _, text := range []string{err.Error(), fmt.Sprintf("%+v", err)} {
			if leaktest.Shows(text, quotation) {
				t.Errorf("a part of %q is in: %s", quotation, text)
			}
		}
		switch wrapper := err.(type) {
		case interface{ Unwrap() error }:
			if inner := wrapper.Unwrap(); inner != nil {
				inspect(inner)
			}
		case interface{ Unwrap() []error }:
			for _, inner := range wrapper.Unwrap() {
				inspect(inner)
			}
		}
	}
	if err != nil {
		inspect(err)
	}
}

func TestSecrets_RedactNewAndLiveKeysInDenial(t *testing.T) {
	for _, key := range []string{testKeys, newKeys} {
		for _, quotation := range quotes(t, key) {
			server := newServer(t, func(w http.ResponseWriter, r *http.Request, nth int) {
				if r.Method == http.MethodGet && nth == 1 {
					serveSecret(w, r, nth)
					return
				}
				connecttest.WriteJSON(w, 403, status(403, metav1.StatusReasonForbidden,
					`admission webhook "no.example" denied the request: value "`+quotation+`"`))
			})
			s := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).Secrets(testNamespace)
			if _, err := s.Get(t.Context(), testName, metav1.GetOptions{}); err != nil {
				t.Fatal(err)
			}
			written := theSecret()
			written.Data["keys"] = []byte(newKeys)
			_, ofCreate := s.Create(t.Context(), written, metav1.CreateOptions{})
			_, ofUpdate := s.Update(t.Context(), written, metav1.UpdateOptions{})
			_, ofGet := s.Get(t.Context(), testName, metav1.GetOptions{})
			ofDelete := s.Delete(t.Context(), testName, metav1.DeleteOptions{})
			for _, err := range []error{ofCreate, ofUpdate, ofGet, ofDelete} {
				wantNothingOf(t, err, quotation)
				if err != nil && !strings.Contains(err.Error(), `webhook "no.example" denied`) {
					t.Errorf("the server's own words are gone: %v", err)
				}
			}
		}
	}
}

func TestGet_RedactsPartialTokenIn401(t *testing.T) {
	quotation := testToken[3:23]
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		connecttest.WriteJSON(w, 401, status(401, metav1.StatusReasonUnauthorized, "bad "+quotation))
	})
	_, err := get(t, mustOpen(t, server.settings(), openerIn(connecttest.Variables{})))
	// Only a suffix is checked, because the description of the credential may contain "token-".
	wantNothingOf(t, err, strings.TrimPrefix(quotation, "en-"))
}

// Covers standard error that repeats standard output, and a shell's set -x trace.
func TestStderr_RedactsEchoedOutputAndArguments(t *testing.T) {
	programs.SkipUnlessAcceptance(t)
	const token, key = "8Qm3TzVbK5rYh7NZp4", "aXc7LrT2-ZZuP0q9"
	reply := `{"kind":"ExecCredential","apiVersion":"` + testGroup + `v1","status":{"token":"` + token + `"}}`
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		connecttest.WriteJSON(w, 401, status(401, metav1.StatusReasonUnauthorized, "Unauthorized"))
	})
	for name, script := range map[string]string{
		"repeats, fails": `echo '` + reply + `'; echo 'got ` + reply + `' >&2; exit 1`,
		"a part":         `echo '` + reply + `'; echo 'token ` + token[2:14] + ` is bad' >&2; exit 1`,
		"trace":          `set -x; API_KEY=` + key + `; export API_KEY; : curl --token ` + token + `; exit 1`,
		"no JSON":        `echo 'tok=` + token + `'; echo 'tok=` + token + `' >&2; exit 1`,
		// The script computes the token, as if fetched, so the token appears only in the trace.
		"fetched": `set -x; TOKEN=$(printf %s%s ` + token[:9] + ` ` + token[9:] + ` 2>/dev/null); exit 1`,
	} {
		k := server.execSettings(&kubeconfig.Exec{
			APIVersion: testGroup + "v1", Command: "sh", Args: []string{"-c", script},
		})
		_, err := get(t, mustOpen(t, k, openerIn(connecttest.Variables{})))
		var failed *credproc.Error
		if !errors.As(err, &failed) || failed.Stderr == "" {
			t.Errorf("%s: no standard error in: %v", name, err)
		}
		wantNothingOf(t, err, token)
		wantNothingOf(t, err, key)
	}
}

func TestWatch_DoesNotQuoteUndecodableEvent(t *testing.T) {
	output := verbose(t)
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write([]byte(`{"type":"MODIFIED","object":{"apiVersion":"v1","data":{"keys":"` +
			connecttest.Base64(newKeys) + `"}}}`))
	})
	s := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).Secrets(testNamespace)
	events, err := s.Watch(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	event := <-events.ResultChan()
	if event.Type != watch.Error {
		t.Fatalf("event %v", event.Type)
	}
	wantNothingOf(t, errors.New(fmt.Sprintf("%+v", event.Object)+output.String()),
		connecttest.Base64(newKeys))
}

func TestSecrets_ListAndWatchRegisterKeysForRedaction(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, r *http.Request, _ int) {
		secret := theSecret()
		if r.URL.Query().Get("watch") != "" {
			connecttest.WriteJSON(w, 200, map[string]any{"type": "ADDED", "object": secret})
			return
		}
		secret.Data["keys"] = []byte(newKeys)
		connecttest.WriteJSON(w, 200, &corev1.SecretList{
			TypeMeta: metav1.TypeMeta{Kind: "SecretList", APIVersion: "v1"},
			Items:    []corev1.Secret{*secret},
		})
	})
	o := openerIn(connecttest.Variables{})
	o.machine.Redactor = redact.New()
	s := mustOpen(t, server.settings(), o).Secrets(testNamespace)
	if _, err := s.List(t.Context(), metav1.ListOptions{}); err != nil {
		t.Fatal(err)
	}
	events, err := s.Watch(t.Context(), metav1.ListOptions{})
	if err != nil {
		t.Fatal(err)
	}
	<-events.ResultChan()
	for _, keys := range []string{testKeys, newKeys} {
		if !o.machine.Redactor.Holds(keys[5:12]) {
			t.Errorf("%q is not known", keys)
		}
	}
}

func TestCreate_RedactionDoesNotChangeCause(t *testing.T) {
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		connecttest.WriteJSON(w, 403,
			status(403, metav1.StatusReasonForbidden, `User "ci" cannot create resource "secrets"`))
	})
	c := mustOpen(t, server.settings(), openerIn(connecttest.Variables{"KUBE_PASSWORD": "resource-7Qx"}))
	_, err := c.Secrets(testNamespace).Create(t.Context(), theSecret(), metav1.CreateOptions{})
	if failure.CauseOf(err) != failure.Unauthorised || !strings.Contains(err.Error(), redact.Placeholder) {
		t.Errorf("%s: %v", failure.CauseOf(err), err)
	}
}
