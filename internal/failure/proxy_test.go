package failure

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/url"
	"os"
	"strings"
	"syscall"
	"testing"
)

func TestNameProxy_SuggestsHTTPOnlyAfterAFailedHandshake(t *testing.T) {
	for name, c := range map[string]struct {
		scheme       string
		err          error
		cause        Cause
		suggestsHTTP bool
	}{
		"plain response":   {"https", tls.RecordHeaderError{}, ProxyUnusable, true},
		"hang-up":          {"https", io.EOF, ProxyUnusable, true},
		"reset":            {"https", &net.OpError{Op: "read", Err: syscall.ECONNRESET}, ProxyUnusable, true},
		"silence":          {"https", os.ErrDeadlineExceeded, ProxyUnusable, true},
		"caller's timeout": {"https", context.DeadlineExceeded, Slow, false},
		"closed port":      {"https", &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}, ProxyUnusable, false},
		"closed HTTP port": {"http", &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}, ProxyUnusable, false},
		"certificate":      {"https", &tls.CertificateVerificationError{Err: io.EOF}, Untrusted, false},
		"no descriptors":   {"https", syscall.EMFILE, Exhausted, false},
		"interrupt":        {"https", context.Canceled, Cancelled, false},
	} {
		raw := &net.OpError{Op: "proxyconnect", Err: c.err}
		err := NameProxy(raw, &url.URL{Scheme: c.scheme, Host: "p:3128", User: url.UserPassword("u", "hunter2")})
		text := err.Error()
		if CauseOf(err) != c.cause || !errors.Is(err, raw) || strings.Contains(text, "hunter2") ||
			strings.Contains(text, "p:3128") != (c.cause == ProxyUnusable) ||
			strings.Contains(text, "http://") != c.suggestsHTTP {
			t.Errorf("%s: %s: %s", name, CauseOf(err), text)
		}
	}
}
