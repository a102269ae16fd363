package kube

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/http"
	"strconv"
	"sync"
	"time"

	utilnet "k8s.io/apimachinery/pkg/util/net"
	"k8s.io/client-go/transport"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// sender is the http.RoundTripper of a Cluster. It adds the credential of the attempt. It is not
// one of client-go's, because those print headers and bodies when klog is told to.
type sender struct {
	build     func(*tls.Certificate) http.RoundTripper
	base      http.RoundTripper
	userAgent string
	acting    transport.ImpersonationConfig

	mu   sync.Mutex
	pair *tls.Certificate // that of of
	of   http.RoundTripper
}

func newSender(
	e *kubeconfig.Endpoint, c *kubeconfig.Credential, userAgent string,
	wrap func(http.RoundTripper) http.RoundTripper,
) *sender {
	if wrap == nil {
		wrap = func(rt http.RoundTripper) http.RoundTripper { return rt }
	}
	s := &sender{userAgent: userAgent, acting: c.Acting}
	s.build = func(pair *tls.Certificate) http.RoundTripper {
		if s.acting.UserName == "" {
			return wrap(newTransport(e, pair))
		}
		return transport.NewImpersonatingRoundTripper(s.acting, wrap(newTransport(e, pair)))
	}
	s.base = s.build(c.Pair)
	return s
}

// RoundTrip implements http.RoundTripper.
func (s *sender) RoundTrip(request *http.Request) (*http.Response, error) {
	x, _ := request.Context().Value(exchangeKey{}).(*exchange)
	if x == nil || x.credential == nil {
		return nil, errNoCredential
	}
	request = request.Clone(request.Context())
	request.Header.Set("User-Agent", s.userAgent)
	if x.credential.authorization.IsSet() {
		request.Header.Set("Authorization", x.credential.authorization.Reveal())
	}
	response, err := s.transport(x.credential.clientCert).RoundTrip(request)
	x.record(response, err)
	return response, err
}

// CloseIdleConnections is what http.Client looks for.
func (s *sender) CloseIdleConnections() {
	s.mu.Lock()
	defer s.mu.Unlock()
	utilnet.CloseIdleConnectionsFor(s.base)
	if s.of != nil {
		utilnet.CloseIdleConnectionsFor(s.of)
	}
}

var errNoCredential = errors.New("a request outside an operation")

// transport is the one for a client certificate of a credential program. A connection speaks for
// the certificate that it was made with, so a new certificate needs new connections.
func (s *sender) transport(pair *tls.Certificate) http.RoundTripper {
	if pair == nil {
		return s.base
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pair != pair {
		utilnet.CloseIdleConnectionsFor(s.of)
		s.pair, s.of = pair, s.build(pair)
	}
	return s.of
}

func (x *exchange) record(response *http.Response, err error) {
	if x.err = err; err != nil {
		return
	}
	x.status = response.StatusCode
	x.contentType = response.Header.Get("Content-Type")
	x.warnings = response.Header.Values("Warning")
	x.retryAfter, x.wait = retryAfter(response.Header.Get("Retry-After"), time.Now())
	if !x.watch {
		response.Body = &cappedBody{ReadCloser: response.Body, left: maxAnswer}
	}
	x.body = response.Body
}

// retryAfter reads seconds or a date.
func retryAfter(text string, now time.Time) (time.Duration, bool) {
	if seconds, err := strconv.ParseUint(text, 10, 31); err == nil {
		return time.Duration(seconds) * time.Second, true
	}
	if at, err := http.ParseTime(text); err == nil {
		return max(0, at.Sub(now)), true
	}
	return 0, false
}

// cappedBody fails a body that is longer than any real answer, instead of holding it in memory.
type cappedBody struct {
	io.ReadCloser
	left int
}

func (b *cappedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if b.left -= n; b.left < 0 {
		return 0, errAnswerTooLarge
	}
	return n, err
}

// idleTimeout closes connections that nobody uses: a run with hundreds of clusters, each with its own,
// would otherwise run out of descriptors.
const idleTimeout = 15 * time.Second

// newTransport makes connections like client-go's: HTTP/2 where the server speaks it, with pings.
func newTransport(e *kubeconfig.Endpoint, pair *tls.Certificate) *http.Transport {
	config := &tls.Config{
		MinVersion: tls.VersionTLS12, ServerName: e.ServerName, InsecureSkipVerify: e.Insecure,
	}
	if e.CA != nil {
		config.RootCAs = x509.NewCertPool()
		config.RootCAs.AppendCertsFromPEM(e.CA)
	}
	if pair != nil {
		// As client-go does: it is sent also where the server does not list who issued it. Without it the
		// request would be anonymous, and denied for a reason that is none.
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return pair, nil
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
