package moto

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
)

// Proxy is a reverse proxy for the server that records the requested operations and injects
// failures. Its methods are safe to call while requests are in flight.
type Proxy struct {
	// URL is the endpoint to configure for every service.
	URL string

	server *Server
	client *http.Client

	mu     sync.Mutex
	calls  []string
	faults []*Fault
	last   map[string]Response
}

// Proxy returns a new proxy that ends with the test.
func (s *Server) Proxy(t testing.TB) *Proxy {
	t.Helper()
	proxy := s.newProxy()
	listener := httptest.NewServer(proxy)
	t.Cleanup(listener.Close)
	proxy.URL = listener.URL
	return proxy
}

// ProxyTLS is Proxy with TLS. It also returns the PEM certificate to trust.
func (s *Server) ProxyTLS(t testing.TB) (proxy *Proxy, authority []byte) {
	t.Helper()
	proxy = s.newProxy()
	listener := httptest.NewUnstartedServer(proxy)
	// Some tests expect the client to reject the certificate, so handshake errors are not logged.
	listener.Config.ErrorLog = silent()
	listener.StartTLS()
	t.Cleanup(listener.Close)
	proxy.URL = listener.URL
	return proxy, encodeCertificate(listener.Certificate())
}

func (s *Server) newProxy() *Proxy {
	return &Proxy{
		server: s,
		client: &http.Client{Transport: &http.Transport{DisableKeepAlives: true}},
		last:   map[string]Response{},
	}
}

// Inject adds faults. If several faults match a request, the earliest applies.
func (p *Proxy) Inject(faults ...Fault) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, fault := range faults {
		p.faults = append(p.faults, &fault)
	}
}

// Heal removes every fault.
func (p *Proxy) Heal() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.faults = nil
}

// Calls returns the operations requested since the last Forget, in order of arrival. Each retry is
// a separate entry.
func (p *Proxy) Calls() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return append([]string{}, p.calls...)
}

// Count returns how often operation was requested since the last Forget.
func (p *Proxy) Count(operation string) int {
	count := 0
	for _, call := range p.Calls() {
		if call == operation {
			count++
		}
	}
	return count
}

// Forget clears the recorded calls.
func (p *Proxy) Forget() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls = nil
}

// ServeHTTP implements http.Handler.
func (p *Proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	exchange := &Exchange{
		Operation: operation(r, body),
		Request:   body,
		Path:      r.URL.Path,
		Context:   r.Context(),
		Header:    r.Header,
		proxy:     p,
		incoming:  r,
	}
	act := p.admit(exchange)
	reply := exchange.respond(act)
	for name, values := range reply.Header {
		w.Header()[name] = values
	}
	w.WriteHeader(reply.Status)
	_, _ = w.Write(reply.Body)
}

// admit records the request and returns the action of the fault that applies, if any.
func (p *Proxy) admit(x *Exchange) Action {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls = append(p.calls, x.Operation)
	for _, fault := range p.faults {
		if act := fault.take(x); act != nil {
			return act
		}
	}
	return nil
}

// operation returns the name of the API call: the last part of X-Amz-Target, or the Action field in
// STS's query protocol. Any other request is named by its method and path.
func operation(r *http.Request, body []byte) string {
	if target := r.Header.Get("X-Amz-Target"); target != "" {
		return target[strings.LastIndex(target, ".")+1:]
	}
	if form, err := url.ParseQuery(string(body)); err == nil && form.Get("Action") != "" {
		return form.Get("Action")
	}
	return r.Method + " " + r.URL.Path
}

// forward sends the request to the server, and saves a successful response for StaleRead. Like AWS,
// it completes the request even if the client disconnects.
func (p *Proxy) forward(x *Exchange) Response {
	reply := p.sendAsRecorded(x)
	if reply.Status == http.StatusOK {
		p.mu.Lock()
		p.last[x.key()] = reply
		p.mu.Unlock()
	}
	return reply
}

func (p *Proxy) send(x *Exchange) Response {
	// The services accept only the path "/", so any path prefix of the test's endpoint is dropped.
	upstream := strings.TrimSuffix(p.server.URL, "/")
	target := upstream + "/"
	if x.incoming.Method != http.MethodPost {
		target = upstream + x.incoming.URL.RequestURI()
	}
	request, err := http.NewRequest(x.incoming.Method, target, bytes.NewReader(x.Request))
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	request.Header = x.incoming.Header.Clone()
	p.server.turn.Lock()
	defer p.server.turn.Unlock()
	response, err := p.client.Do(request)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	return Response{Status: response.StatusCode, Body: body, Header: http.Header{
		"Content-Type": response.Header["Content-Type"],
	}}
}
