package kube

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// joinSentences joins two sentences without a final period. Either may be empty.
func joinSentences(first, second string) string {
	if first == "" || second == "" {
		return first + second
	}
	return first + ". " + second
}

// pendingRetryNote explains why a retry that was due did not happen.
func pendingRetryNote(stopped error, delay time.Duration) string {
	if errors.Is(stopped, context.Canceled) {
		return "The operation was cancelled before the next attempt"
	}
	return "The operation would time out before the next attempt, due in " +
		delay.Round(time.Millisecond).String()
}

// noRetryNote explains why the attempts stopped, if the last error alone does not.
func (c *Cluster) noRetryNote(x *exchange, failed failure.Error) string {
	switch {
	case x.timedOut:
		return "Waited " + c.timeout.String() + " for " + c.awaited(x) + " (request_timeout)"
	case failed.Cause == failure.Exhausted:
		return failure.RaiseFileLimit
	case failed.Cause == failure.OutsideValidity:
		return failure.CheckClock
	case x.retryAfter != nil && *x.retryAfter > maxRetryAfter:
		return "The server asked for a retry after " + x.retryAfter.String() + ", which is too long to wait"
	}
	return c.trustNote(failed.Err)
}

// deadlineNote says what the operation was waiting for when it timed out.
func (c *Cluster) deadlineNote(stopped error, x *exchange, began time.Time) string {
	if !errors.Is(stopped, context.DeadlineExceeded) {
		return ""
	}
	return "Waited " + time.Since(began).Round(time.Millisecond).String() + " for " + c.awaited(x) +
		" until the operation timed out"
}

// awaited describes what the attempt was waiting for.
func (c *Cluster) awaited(x *exchange) string {
	through := ""
	if c.proxy != "" {
		through = " (through the proxy " + c.proxy + ")"
	}
	switch {
	case x.status != 0:
		return "the rest of the API server's response" + through
	case x.connected.Load():
		return "the API server's response" + through
	}
	return "a connection to the API server" + through
}

// trustNote names the setting behind a failed TLS handshake. The errors of crypto/tls name none.
func (c *Cluster) trustNote(err error) string {
	const checkCA = "Check cluster_ca_certificate, or certificate-authority-data in the kubeconfig"
	switch {
	case errors.As(err, new(x509.HostnameError)):
		return "If the address is correct, set tls_server_name to a name in the certificate"
	case c.usesSystemCAs && errors.As(err, new(*tls.CertificateVerificationError)):
		// On macOS the keychain verifies the certificate, and most of the keychain's errors have no type.
		return joinSentences(checkCA, failure.InstallSystemCAs)
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return checkCA
	case errors.Is(err, http.ErrSchemeMismatch):
		return "The server uses plain HTTP: check the scheme and port of the address"
	}
	return ""
}

// renewalNote explains why a new credential was needed. last is nil before the first attempt.
func renewalNote(last *exchange) string {
	if last == nil || last.status != http.StatusUnauthorized {
		return ""
	}
	return "The server rejected the previous credential (HTTP 401), which may have expired or been revoked"
}

// credentialNote says what is known of a credential that got a 401.
func (c *Cluster) credentialNote(x *exchange) string {
	if x.status != http.StatusUnauthorized {
		return ""
	}
	expires := x.credential.expires
	note := "The server does not accept " + c.identity
	switch {
	case c.identity == kubeconfig.Anonymous:
		return "No credential was sent: none is set in the configuration or environment"
	case !expires.IsZero() && !time.Now().Before(expires):
		note += ": it expired at " + expires.Format(time.RFC3339)
	case c.usesExec:
		note += ", even after renewal: it has expired or is for another cluster"
	default:
		note += ": it has expired, was revoked, or is for another cluster"
	}
	return joinSentences(note, c.remedy)
}
