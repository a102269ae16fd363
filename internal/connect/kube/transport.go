package kube

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"sync"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/transport"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// authTransport adds the credential of the attempt to a request, and records the response in the
// exchange. client-go's round trippers choose the credential themselves. Here the attempt chooses it,
// so that a retry after a 401 knows which credential was rejected, and can renew that credential.
type authTransport struct {
	build     func(clientCert *tls.Certificate) http.RoundTripper
	base      http.RoundTripper
	userAgent string
	proxy     *url.URL

	mu         sync.Mutex
	clientCert *tls.Certificate
	// clientCertTransport is rebuilt when the plugin returns a new certificate.
	clientCertTransport http.RoundTripper
}

func newAuthTransport(
	e *kubeconfig.Endpoint, c *kubeconfig.Credential, userAgent string, network http.RoundTripper,
) *authTransport {
	build := func(clientCert *tls.Certificate) http.RoundTripper {
		next := network
		if next == nil {
			next = newTransport(e, clientCert)
		}
		if c.Impersonation.UserName == "" {
			return next
		}
		return transport.NewImpersonatingRoundTripper(c.Impersonation, next)
	}
	return &authTransport{build: build, base: build(c.Pair), userAgent: userAgent, proxy: e.Via}
}

// RoundTrip implements http.RoundTripper.
func (t *authTransport) RoundTrip(request *http.Request) (*http.Response, error) {
	x, _ := request.Context().Value(exchangeKey{}).(*exchange)
	if x == nil || x.credential == nil {
		return nil, errNoCredential
	}
	request = request.Clone(request.Context())
	request.Header.Set("User-Agent", t.userAgent)
	if x.credential.authorization.IsSet() {
		request.Header.Set("Authorization", x.credential.authorization.Reveal())
	}
	response, err := t.forClientCert(x.credential.clientCert).RoundTrip(request)
	err = failure.NameProxy(err, t.proxy)
	x.record(response, err)
	return response, err
}

// CloseIdleConnections is called by http.Client.CloseIdleConnections.
func (t *authTransport) CloseIdleConnections() {
	t.mu.Lock()
	defer t.mu.Unlock()
	utilnet.CloseIdleConnectionsFor(t.base)
	if t.clientCertTransport != nil {
		utilnet.CloseIdleConnectionsFor(t.clientCertTransport)
	}
}

var errNoCredential = errors.New("a request outside an operation")

// forClientCert returns the transport for a plugin's certificate. A connection stays authenticated
// as the certificate that opened it, so a new certificate needs new connections.
func (t *authTransport) forClientCert(clientCert *tls.Certificate) http.RoundTripper {
	if clientCert == nil {
		return t.base
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.clientCert != clientCert {
		utilnet.CloseIdleConnectionsFor(t.clientCertTransport)
		t.clientCert, t.clientCertTransport = clientCert, t.build(clientCert)
	}
	return t.clientCertTransport
}

func (x *exchange) record(response *http.Response, err error) {
	x.err = err
	if err != nil {
		return
	}
	x.status = response.StatusCode
	x.contentType = response.Header.Get("Content-Type")
	x.date = response.Header.Get("Date")
	x.warnings = response.Header.Values("Warning")
	if delay, ok := failure.RetryAfter(response.Header.Get("Retry-After"), time.Now()); ok {
		x.retryAfter = &delay
	}
	if !x.watch {
		response.Body = &cappedBody{ReadCloser: response.Body, left: maxResponse}
	}
	x.body = response.Body
}

// cappedBody fails once a body exceeds its limit, so that an endless response cannot exhaust
// memory.
type cappedBody struct {
	io.ReadCloser
	left int
}

func (b *cappedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.left -= n; b.left < 0 {
		return 0, errResponseTooLarge
	}
	return n, err
}

// idleTimeout closes idle connections, so that a run with hundreds of clusters does not run out of
// file descriptors.
const idleTimeout = 15 * time.Second

// newTransport makes connections like client-go's: HTTP/2 where the server speaks it, with pings.
func newTransport(e *kubeconfig.Endpoint, clientCert *tls.Certificate) *http.Transport {
	config := &tls.Config{
		MinVersion: tls.VersionTLS12, ServerName: e.ServerName, InsecureSkipVerify: e.Insecure,
	}
	if e.CA != nil {
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM(e.CA)
	}
	if clientCert != nil {
		// Like client-go, send the certificate even if the server does not advertise its issuer.
		// Otherwise the request would be anonymous, and the denial would be misleading.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return clientCert, nil
		}
	}
	dialer := &net.Dialer{Timeout: 30 * time.Second, KeepAlive: 30 * time.Second}
	return utilnet.SetTransportDefaults(&http.Transport{
		Proxy: http.ProxyURL(e.Via), TLSClientConfig: config, DialContext: dialer.DialContext,
		TLSHandshakeTimeout: 10 * time.Second, MaxIdleConnsPerHost: 32, IdleConnTimeout: idleTimeout,
		OnProxyConnectResponse: failure.OnProxyConnectResponse,
		DisableCompression:     e.NoCompression,
	})
}
