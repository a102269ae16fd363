package acctest

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync"
	"testing"
)

// RecordingProxyHost is the DNS name in the certificate of every RecordingProxy. The certificate
// also covers 127.0.0.1.
const RecordingProxyHost = "example.com"

// RecordingProxy is a reverse proxy in front of the real API server. It records every request, and
// can inject responses that the server cannot produce on demand.
type RecordingProxy struct {
	// URL is the proxy's HTTPS address.
	URL string
	// CA is the PEM certificate that verifies the proxy.
	CA string

	server   *httptest.Server
	mu       sync.Mutex
	handler  func(http.ResponseWriter, *http.Request) bool
	requests []RecordedRequest
	answered []string
	dialled  int
}

// RecordedRequest describes one request, without its body or credentials.
type RecordedRequest struct{ Method, Path, Query, UserAgent string }

// RecordingProxy starts a proxy to the cluster. The proxy forwards bearer tokens but not client
// certificates, so authenticate with the token of an Account.
func (c *Cluster) RecordingProxy(t testing.TB) *RecordingProxy {
	t.Helper()
	target, err := url.Parse(c.Config.Host)
	if err != nil {
		t.Fatal(err)
	}
	authorities := x509.NewCertPool()
	authorities.AppendCertsFromPEM(c.Config.CAData)
	transport := &http.Transport{
		TLSClientConfig: &tls.Config{RootCAs: authorities, MinVersion: tls.VersionTLS12},
	}
	quiet := log.New(io.Discard, "", 0)
	p := &RecordingProxy{}
	upstream := &httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(target) },
		Transport: transport, ErrorLog: quiet, ModifyResponse: p.recordAnswer,
	}
	p.server = httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if handler := p.record(r); handler == nil || !handler(w, r) {
			upstream.ServeHTTP(w, r)
		}
	}))
	p.server.EnableHTTP2 = true
	p.server.Config.ErrorLog = quiet
	p.server.Config.ConnState = func(_ net.Conn, state http.ConnState) {
		if state == http.StateNew {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.dialled++
		}
	}
	p.server.StartTLS()
	t.Cleanup(transport.CloseIdleConnections)
	t.Cleanup(p.server.Close)
	t.Cleanup(p.server.CloseClientConnections)
	p.URL = p.server.URL
	p.CA = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: p.server.Certificate().Raw}))
	return p
}

func (p *RecordingProxy) record(r *http.Request) func(http.ResponseWriter, *http.Request) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests = append(p.requests, RecordedRequest{r.Method, r.URL.Path, r.URL.RawQuery, r.UserAgent()})
	return p.handler
}

func (p *RecordingProxy) recordAnswer(response *http.Response) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.answered = append(p.answered, verb(response.Request))
	return nil
}

// verb returns the request's verb as a Role names it. Only a list with a field selector is told from
// a get.
func verb(r *http.Request) string {
	switch query := r.URL.Query(); {
	case r.Method == http.MethodPost:
		return "create"
	case r.Method == http.MethodPut:
		return "update"
	case query.Has("watch"):
		return "watch"
	case query.Has("fieldSelector"):
		return "list"
	}
	return strings.ToLower(r.Method)
}

// Intercept sets a handler that receives each request first. The handler returns true if it has
// responded, and false to forward the request. A nil handler forwards all requests.
func (p *RecordingProxy) Intercept(handler func(http.ResponseWriter, *http.Request) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.handler = handler
}

// Requests returns the recorded requests in order of arrival.
func (p *RecordingProxy) Requests() []RecordedRequest {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.requests)
}

// AnsweredVerbs returns the verbs of the requests that the API server has answered, in order. A later
// change of the cluster is not in those answers, except that a watch goes on to report the change.
func (p *RecordingProxy) AnsweredVerbs() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.answered)
}

// Forget clears the recorded requests and answers, and the connection count.
func (p *RecordingProxy) Forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.requests, p.answered, p.dialled = nil, nil, 0
}

// Connections returns the number of connections that the proxy has accepted.
func (p *RecordingProxy) Connections() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.dialled
}

// Address returns the proxy's host:port.
func (p *RecordingProxy) Address() string { return p.server.Listener.Addr().String() }
