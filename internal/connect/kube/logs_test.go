package kube

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// verbose sets klog to its highest verbosity, and returns the buffer that captures the log.
func verbose(t *testing.T) *syncBuffer {
	t.Helper()
	var output syncBuffer
	flags := flag.NewFlagSet("klog", flag.PanicOnError)
	klog.InitFlags(flags)
	for name, value := range map[string]string{
		"v": "10", "logtostderr": "false", "alsologtostderr": "false", "stderrthreshold": "4",
	} {
		before := flags.Lookup(name).Value.String()
		t.Cleanup(func() { _ = flags.Set(name, before) })
		if err := flags.Set(name, value); err != nil && name != "stderrthreshold" {
			t.Fatal(err)
		}
	}
	Silence() // runs only once, and is undone below: nothing may leak even without Silence
	klog.ClearLogger()
	klog.SetOutput(&output)
	t.Cleanup(func() { klog.SetOutput(new(syncBuffer)) })
	return &output
}

type syncBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.Write(p)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.b.String()
}

// sentinels returns the encodings of the test secrets, none of which may appear in any output.
func sentinels() []string {
	line := strings.TrimSpace(testKeys)
	raw, _ := base64.StdEncoding.DecodeString(line)
	return []string{
		string(raw), line, connecttest.Base64(line), connecttest.Base64(testKeys),
		connecttest.Base64(connecttest.Base64(testKeys)),
		url.QueryEscape(line), url.QueryEscape(connecttest.Base64(testKeys)), testToken,
		connecttest.Base64(testToken),
	}
}

func hasSentinel(text string) string {
	for _, sentinel := range sentinels() {
		if strings.Contains(text, sentinel) {
			return sentinel
		}
	}
	return ""
}

func TestSecrets_LogNoSecretAtHighestVerbosity(t *testing.T) {
	output := verbose(t)
	handlers := []func(http.ResponseWriter, *http.Request, int){
		serveSecret,
		func(w http.ResponseWriter, _ *http.Request, _ int) {
			w.Header().Set("Warning", `299 - "`+testToken+`"`)
			connecttest.WriteJSON(w, 403, status(403, metav1.StatusReasonForbidden, testKeys))
		},
		func(w http.ResponseWriter, _ *http.Request, _ int) {
			w.Header().Set("Content-Type", "application/json")
			_, _ = w.Write([]byte(testKeys))
		},
		func(w http.ResponseWriter, _ *http.Request, _ int) {
			w.Header().Set("Content-Length", "1000")
			_, _ = w.Write([]byte(testKeys))
		},
	}
	for _, handler := range handlers {
		server := newServer(t, handler)
		s := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).Secrets(testNamespace)
		_, _ = s.Get(t.Context(), testName, metav1.GetOptions{})
		_, _ = s.Create(t.Context(), theSecret(), metav1.CreateOptions{})
		_, _ = s.Update(t.Context(), theSecret(), metav1.UpdateOptions{})
		_, _ = s.List(t.Context(), metav1.ListOptions{})
		_ = s.Delete(t.Context(), testName, metav1.DeleteOptions{})
		if events, err := s.Watch(t.Context(), metav1.ListOptions{}); err == nil {
			<-events.ResultChan()
			events.Stop()
		}
	}
	klog.Flush()
	logged := output.String()
	if found := hasSentinel(logged); found != "" {
		t.Errorf("logged: %s", found)
	}
	klog.V(10).Info("the log works")
	klog.Flush()
	if !strings.Contains(output.String(), "the log works") {
		t.Error("the log of the test shows nothing")
	}
}

// A webhook or proxy may echo the request that it rejects.
func TestCreate_RedactsEchoedRequest(t *testing.T) {
	echo := func(r *http.Request) string {
		body := new(bytes.Buffer)
		_, _ = body.ReadFrom(r.Body)
		return "denied: " + r.Header.Get("Authorization") + " sent " + body.String() +
			" which is " + testKeys + " " + url.QueryEscape(connecttest.Base64(testKeys))
	}
	for name, handler := range map[string]func(http.ResponseWriter, *http.Request, int){
		"a webhook": func(w http.ResponseWriter, r *http.Request, _ int) {
			s := status(403, metav1.StatusReasonForbidden, echo(r))
			s.Details.Causes = []metav1.StatusCause{{Message: echo(r) + testKeys}}
			connecttest.WriteJSON(w, 403, s)
		},
		"a cause only": func(w http.ResponseWriter, r *http.Request, _ int) {
			s := status(403, metav1.StatusReasonForbidden, "denied: see the causes")
			s.Details.Causes = []metav1.StatusCause{{Message: echo(r)}}
			connecttest.WriteJSON(w, 403, s)
		},
		"a proxy": func(w http.ResponseWriter, r *http.Request, _ int) {
			http.Error(w, echo(r), http.StatusForbidden)
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := newServer(t, handler)
			s := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).Secrets(testNamespace)
			_, err := s.Create(t.Context(), theSecret(), metav1.CreateOptions{})
			for cause := err; cause != nil; cause = unwrap(cause) {
				if found := hasSentinel(cause.Error()); found != "" {
					t.Errorf("%T shows %s", cause, found)
				}
			}
			var api *apierrors.StatusError
			if !errors.As(err, &api) || api.ErrStatus.Code != 403 {
				t.Fatalf("error: %v", err)
			}
			for _, cause := range api.ErrStatus.Details.Causes {
				if found := hasSentinel(cause.Message); found != "" {
					t.Errorf("a cause shows %s", found)
				}
			}
			if name != "a proxy" && !strings.Contains(err.Error(), "denied: ") {
				t.Errorf("the rest of the message is lost: %v", err)
			}
		})
	}
}

func unwrap(err error) error {
	if many, ok := err.(interface{ Unwrap() []error }); ok {
		return many.Unwrap()[0]
	}
	return errors.Unwrap(err)
}

// A denial without secrets is unchanged, both in the message and in the wrapped error.
func TestCreate_ShowsWebhookDenialVerbatim(t *testing.T) {
	const message = `admission webhook "policy.example.com" denied the request: label team is missing`
	server := newServer(t, func(w http.ResponseWriter, _ *http.Request, _ int) {
		connecttest.WriteJSON(w, 403, status(403, metav1.StatusReasonForbidden, message))
	})
	s := mustOpen(t, server.settings(), openerIn(connecttest.Variables{})).Secrets(testNamespace)
	_, err := s.Create(t.Context(), theSecret(), metav1.CreateOptions{})
	var api *apierrors.StatusError
	if !strings.Contains(err.Error(), message) || !errors.As(err, &api) ||
		api.ErrStatus.Message != message || api.ErrStatus.Details.Name != testName {
		t.Errorf("error: %v", err)
	}
}

// A client may be printed with %+v by accident.
func TestCluster_PrintsOnlyItsTarget(t *testing.T) {
	c := mustOpen(t, kubeconfig.Settings{Host: "https://h", Token: setting.NewSecret(testToken)},
		openerIn(connecttest.Variables{}))
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%d"} {
		if got := fmt.Sprintf(verb, c); got != c.Target() {
			t.Errorf("%s shows %s", verb, got)
		}
	}
	if got := fmt.Sprintf("%+v %#v", c.Secrets("x"), c.Secrets("x")); hasSentinel(got) != "" {
		t.Errorf("shown: %s", got)
	}
}

// Covers a proxy URL from the settings and from the environment.
func TestGet_RedactsProxyPassword(t *testing.T) {
	const proxy = "http://u:proxy-password@proxy.test:3128"
	for name, test := range map[string]struct {
		k   kubeconfig.Settings
		env connecttest.Variables
	}{
		"settings": {kubeconfig.Settings{Host: "https://h", ProxyURL: proxy}, nil},
		"environment": {kubeconfig.Settings{Host: "https://h"},
			connecttest.Variables{"HTTPS_PROXY": proxy}},
	} {
		t.Run(name, func(t *testing.T) {
			o := openerIn(test.env)
			o.network = transportFunc(func(*http.Request) (*http.Response, error) {
				return nil, fmt.Errorf("%w: no route by way of %s", context.Canceled, proxy)
			})
			_, err := get(t, mustOpen(t, test.k, o))
			if err == nil || !strings.Contains(err.Error(), "no route") ||
				leaktest.Shows(err.Error(), "proxy-password") {
				t.Errorf("error: %v", err)
			}
		})
	}
}
