package failure

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"io/fs"
	"net"
	"net/http"
	"syscall"
)

// Cause is why a call failed. Each cause has one remedy, which the caller puts into its own words.
type Cause int

const (
	// Other is none of the causes below, such as a response that makes no sense.
	Other Cause = iota
	// Unreachable means that the service did not respond, directly or through the proxy.
	Unreachable
	// ProxyUnusable means that the request failed at the proxy, which says nothing about the service.
	ProxyUnusable
	// Intercepted means that something else responded, such as a proxy or a login page.
	Intercepted
	// Untrusted means that the server's certificate is not trusted.
	Untrusted
	// OutsideValidity means that, by this machine's clock, the server's certificate or its CA has expired
	// or is not valid yet.
	OutsideValidity
	// Anonymous means that there is no usable credential.
	Anonymous
	// Unauthenticated means that the service does not accept the credential.
	Unauthenticated
	// Unauthorised means that the service knows the caller and denies the request.
	Unauthorised
	// Rejected means a refusal by admission control, a quota or another rule. Retrying does not help.
	Rejected
	// Changed means that another writer came first.
	Changed
	// Slow means that a timeout which the user can raise has passed.
	Slow
	// Busy means that the service is throttling requests.
	Busy
	// Failing means that the service reported an internal error.
	Failing
	// Exhausted means that this process has reached its limit of open files and connections.
	Exhausted
	// Cancelled means that the run was interrupted.
	Cancelled
)

// RaiseFileLimit is the remedy for Exhausted.
const RaiseFileLimit = "Raise the open file limit (ulimit -n), or lower -parallelism."

// CheckClock is the remedy for OutsideValidity.
const CheckClock = "Check this machine's clock, and then the dates of the server's certificate and its CA"

// InstallSystemCAs is a remedy for Untrusted. A system without CA certificates gives the same error as an unknown CA.
const InstallSystemCAs = "If the system has no CA certificates, install ca-certificates"

var causeNames = [...]string{
	Other: "failed", Unreachable: "not reachable", Intercepted: "intercepted", Untrusted: "not trusted",
	Anonymous: "without a credential", Unauthenticated: "not authenticated",
	Unauthorised: "not authorised", Rejected: "rejected by a rule", Changed: "changed by another writer",
	Slow: "not responding", Busy: "throttled", Failing: "failing", Exhausted: "too many open files",
	Cancelled: "interrupted", ProxyUnusable: "behind an unusable proxy",
	OutsideValidity: "presenting an expired or not yet valid certificate",
}

func (c Cause) String() string { return causeNames[c] }

// CauseOf returns the cause that a transport assigned to err. Transports also pass in raw context,
// system and network errors, which CauseOf classifies by type and never by text.
func CauseOf(err error) Cause {
	var (
		classified  *Error
		proxy       *ProxyError
		file        *fs.PathError
		timeout     net.Error
		certificate *tls.CertificateVerificationError
		invalid     x509.CertificateInvalidError
	)
	switch {
	case errors.As(err, &classified):
		return classified.Cause
	case errors.As(err, new(*proxyConnectError)),
		errors.As(err, &proxy) && proxy.Status == http.StatusProxyAuthRequired:
		return ProxyUnusable
	case errors.As(err, &proxy):
		return Unreachable
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE):
		return Exhausted
	case errors.Is(err, context.Canceled):
		return Cancelled
	case errors.Is(err, context.DeadlineExceeded):
		return Slow
	case errors.As(err, &file): // a file's error can implement net.Error too
		return Other
	case errors.As(err, &timeout) && timeout.Timeout():
		return Slow
	case errors.As(err, &certificate) && errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return OutsideValidity
	case errors.As(err, &certificate):
		return Untrusted
	case errors.As(err, new(*net.OpError)), errors.As(err, new(*net.DNSError)),
		errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF):
		return Unreachable
	}
	return Other
}

// CauseOfStatus returns the cause that an HTTP status implies by itself. A gateway's status means
// that the service was not reached.
func CauseOfStatus(status int) Cause {
	switch status {
	case 401:
		return Unauthenticated
	case 403:
		return Unauthorised
	case 407, 502, 503, 504:
		return Unreachable
	case 409, 412:
		return Changed
	case 408:
		return Slow
	case 429:
		return Busy
	case 400, 413, 422:
		return Rejected
	}
	return Other
}
