package kube

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

const (
	testNamespace = "kube-system"
	testName      = "antrea-memberlist-keys"
	// testKeys is random, because a key that decodes to words shares fragments with ordinary messages.
	testKeys  = "bbSVVO0q1hHCwWSzHePYqCq6c0Epb3TN9tew7AhaCfg=\n"
	testToken = "token-which-no-text-may-show"
	testAgent = "terraform-provider-billet/test Terraform/1.11.4"
)

// TestMain turns the test binary into a credential program when the environment asks for it.
func TestMain(m *testing.M) {
	if script := os.Getenv("BILLET_TEST_PROGRAM"); script != "" {
		os.Exit(runTestProgram(script))
	}
	os.Exit(m.Run())
}

func openerIn(v connecttest.Variables) opener {
	return opener{
		machine:   kubeconfig.Machine{Env: v.Lookup, PodDirectory: "/nonexistent/pod"},
		userAgent: testAgent, now: time.Now,
		execTimeout: 20 * time.Second,
		sleep:       func(ctx context.Context, _ time.Duration) error { return ctx.Err() },
	}
}

// call is a request that the server received.
type call struct {
	method, path, query string
	header              http.Header
	body                string
	protocol            string
	peer                string // the common name of the client certificate
	serverName          string
}

// apiServer is an HTTPS server that records each request and passes the request to handler.
type apiServer struct {
	*httptest.Server
	ca *connecttest.Authority

	mu      sync.Mutex
	calls   []call
	handler func(w http.ResponseWriter, r *http.Request, nth int)
}

func newServer(
	t testing.TB, handler func(w http.ResponseWriter, r *http.Request, nth int), names ...string,
) *apiServer {
	t.Helper()
	if len(names) == 0 {
		names = []string{"127.0.0.1"}
	}
	s := &apiServer{ca: connecttest.NewAuthority(t), handler: handler}
	cert, key := s.ca.Issue(t, time.Now().Add(time.Hour), names...)
	pair, err := tls.X509KeyPair([]byte(cert), []byte(key))
	if err != nil {
		t.Fatal(err)
	}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(s.serve))
	s.Config.ErrorLog = log.New(io.Discard, "", 0)
	s.EnableHTTP2 = true
	// Like an API server, advertise a client CA but accept certificates from other issuers too.
	listed := x509.NewCertPool()
	listed.AddCert(&x509.Certificate{Raw: []byte("another"), RawSubject: []byte{0x30, 0}})
	s.TLS = &tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequestClientCert, ClientCAs: listed}
	s.StartTLS()
	t.Cleanup(s.CloseClientConnections)
	t.Cleanup(s.Close)
	return s
}

func (s *apiServer) serve(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(body))
	got := call{
		method: r.Method, path: r.URL.Path, query: r.URL.RawQuery, header: r.Header.Clone(),
		body: string(body), protocol: r.Proto,
	}
	if r.TLS != nil {
		got.serverName = r.TLS.ServerName
		if len(r.TLS.PeerCertificates) > 0 {
			got.peer = r.TLS.PeerCertificates[0].Subject.CommonName
		}
	}
	s.mu.Lock()
	s.calls = append(s.calls, got)
	nth := len(s.calls)
	s.mu.Unlock()
	s.handler(w, r, nth)
}

func (s *apiServer) requests() []call {
	s.mu.Lock()
	defer s.mu.Unlock()
	return append([]call(nil), s.calls...)
}

// settings returns settings that connect to the server with a token.
func (s *apiServer) settings() kubeconfig.Settings {
	return kubeconfig.Settings{
		Host: s.URL, Token: setting.NewSecret(testToken), ClusterCACertificate: s.ca.PEM,
	}
}

func mustOpen(t testing.TB, k kubeconfig.Settings, o opener) *Cluster {
	t.Helper()
	c, err := o.open(k)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// pipeAddress stands for the peer of openOverPipes. No socket is opened to this address.
const pipeAddress = "127.0.0.1:1"

// openOverPipes replaces only the dialer of the real transport, so that a test of a timeout can run
// on the clock of synctest, which a stalled machine does not advance.
func openOverPipes(t *testing.T, k kubeconfig.Settings, dial connecttest.Dial) *Cluster {
	t.Helper()
	k.Host = cmp.Or(k.Host, "http://"+pipeAddress)
	if k.Exec == nil {
		k.Token = setting.NewSecret(testToken)
	}
	c := mustOpen(t, k, openerIn(connecttest.Variables{}))
	c.rest.Client.Transport.(*authTransport).base.(*http.Transport).DialContext = dial
	return c
}

func theSecret() *corev1.Secret {
	return &corev1.Secret{
		TypeMeta: metav1.TypeMeta{Kind: "Secret", APIVersion: "v1"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: testNamespace, Name: testName, UID: "uid-1", ResourceVersion: "7",
		},
		Data: map[string][]byte{"keys": []byte(testKeys)},
	}
}

// status builds a failure response of the API server.
func status(code int, reason metav1.StatusReason, message string) metav1.Status {
	return metav1.Status{
		TypeMeta: metav1.TypeMeta{Kind: "Status", APIVersion: "v1"},
		Status:   metav1.StatusFailure, Reason: reason, Code: int32(code), Message: message,
		Details: &metav1.StatusDetails{Name: testName, Kind: "secrets"},
	}
}

func serveSecret(w http.ResponseWriter, _ *http.Request, _ int) {
	connecttest.WriteJSON(w, 200, theSecret())
}

func get(t testing.TB, c *Cluster) (*corev1.Secret, error) {
	t.Helper()
	return c.Secrets(testNamespace).Get(t.Context(), testName, metav1.GetOptions{})
}

func authorizations(calls []call) string {
	var all []string
	for _, c := range calls {
		all = append(all, strings.TrimPrefix(c.header.Get("Authorization"), "Bearer "))
	}
	return strings.Join(all, " ")
}

// attemptsOf returns -1 for an error that is not classified.
func attemptsOf(err error) int {
	if failed, ok := errors.AsType[*failure.Error](err); ok {
		return failed.Attempts
	}
	return -1
}
