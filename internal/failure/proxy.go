package failure

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
)

// ProxyError is a proxy's refusal to connect. It replaces the error of net/http, which has only the
// status text and names neither the proxy nor the host.
type ProxyError struct {
	Proxy  string // host and port
	Host   string // the target of the CONNECT request
	Status int    // the HTTP status of the proxy's response
}

// Error names the proxy, the host and the status.
func (e *ProxyError) Error() string {
	text := fmt.Sprintf("the proxy %s did not connect to %s: HTTP %d %s", e.Proxy, e.Host,
		e.Status, http.StatusText(e.Status))
	if e.Status == http.StatusProxyAuthRequired {
		text += ". Put the proxy's credentials in the proxy URL"
	}
	return text
}

// OnProxyConnectResponse is a hook for http.Transport that turns a refusal into a ProxyError.
func OnProxyConnectResponse(
	_ context.Context, proxy *url.URL, request *http.Request, response *http.Response,
) error {
	if response.StatusCode == http.StatusOK {
		return nil
	}
	return &ProxyError{Proxy: proxy.Host, Host: request.Host, Status: response.StatusCode}
}

// proxyConnectError is a failure to connect to the proxy itself.
type proxyConnectError struct {
	text string
	err  error
}

func (e *proxyConnectError) Error() string { return e.text }
func (e *proxyConnectError) Unwrap() error { return e.err }

// NameProxy adds the proxy's address and a remedy to an error from connecting to the proxy. proxy may
// be nil. Any other error is returned unchanged, including an expired deadline and an untrusted
// certificate, which have remedies of their own.
func NameProxy(err error, proxy *url.URL) error {
	connect, ok := errors.AsType[*net.OpError](err)
	if !ok || connect.Op != "proxyconnect" || proxy == nil || errors.Is(err, context.DeadlineExceeded) {
		return err
	}
	if cause := CauseOf(err); cause != Unreachable && cause != Slow {
		return err
	}
	const usePlain = "begin the proxy's URL with http://, also in HTTPS_PROXY"
	text := fmt.Sprintf("cannot connect to the proxy %s: %v", proxy.Host, connect.Err)
	step, isNetwork := errors.AsType[*net.OpError](connect.Err)
	switch {
	case errors.As(err, new(tls.RecordHeaderError)):
		text = fmt.Sprintf("the proxy %s does not speak TLS, so %s", proxy.Host, usePlain)
	case proxy.Scheme == "https" && (!isNetwork || step.Op != "dial"):
		// A proxy without TLS may answer the handshake by hanging up or by staying silent.
		text += ". Unless the proxy itself speaks TLS, " + usePlain
	}
	return &proxyConnectError{text, err}
}
