package kube

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// pauseNote explains why there was no other attempt, when the one before is what the error shows.
func pauseNote(stopped error, wait time.Duration) string {
	if errors.Is(stopped, context.Canceled) {
		return "The operation was cancelled before the next attempt"
	}
	return fmt.Sprintf("The operation would time out before the next attempt, due in "+
		"%s", wait.Round(time.Millisecond))
}

// stopNote explains an end that the last error does not explain by itself.
func (c *Cluster) stopNote(x *exchange, err error) string {
	switch {
	case x.timedOut:
		return "Waited " + c.timeout.String() + " for " + c.awaited(x) + " (request_timeout)"
	case failure.CauseOf(err) == failure.Exhausted:
		return failure.Exhausted.Cure()
	case x.wait && x.retryAfter > maxRetryAfter:
		return "The server asked for a retry after " + x.retryAfter.String() + ", which is too " +
			"long to wait"
	}
	return trustNote(err)
}

// overNote says what was waited for when the time of the whole operation was over.
func (c *Cluster) overNote(ctx context.Context, x *exchange, waited time.Duration) string {
	if !errors.Is(context.Cause(ctx), context.DeadlineExceeded) {
		return ""
	}
	return "Waited " + waited.Round(time.Millisecond).String() + " for " + c.awaited(x) +
		" until the operation timed out"
}

// awaited is what did not come.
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
func trustNote(err error) string {
	var (
		authority x509.UnknownAuthorityError
		name      x509.HostnameError
	)
	switch {
	case errors.As(err, &authority):
		return "Check cluster_ca_certificate, or certificate-authority-data in the kubeconfig"
	case errors.As(err, &name):
		return "If the address is correct, set tls_server_name to a name in the certificate"
	case errors.Is(err, http.ErrSchemeMismatch):
		return "The server uses plain HTTP: check the scheme and port of the address"
	}
	return ""
}

// refusedNote says what is known of a credential that the server answered with 401.
func (c *Cluster) refusedNote(g *credential) string {
	note := "The server does not accept " + c.identity
	switch {
	case c.identity == kubeconfig.Anonymous:
		return "No credential was sent: none is set in the configuration or environment"
	case g != nil && !g.expires.IsZero() && !time.Now().Before(g.expires):
		note += ": it expired at " + g.expires.Format(time.RFC3339)
	case c.usesExec:
		note += ", even after renewal: it has expired or is for another cluster"
	default:
		note += ": it has expired, was revoked, or is for another cluster"
	}
	if c.remedy != "" {
		note += ". " + c.remedy
	}
	return note
}
