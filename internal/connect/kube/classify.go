package kube

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// classification describes a failed attempt. The retry decision and the returned error both use the
// same classification, so they cannot disagree about whether a write arrived.
type classification struct {
	cause   failure.Cause
	outcome failure.Outcome
	// throttled means that the server or a gateway asked the client to retry the request later.
	throttled bool
	// transient means that the same request may succeed later.
	transient  bool
	retryAfter *time.Duration // nil without a Retry-After header
}

// classify must see err before redaction, which can remove the words that identify the cause.
func classify(op operation, x *exchange, err error) classification {
	throttled := x.status == http.StatusTooManyRequests ||
		x.status == http.StatusServiceUnavailable && x.retryAfter != nil
	class := classification{
		cause: causeOf(op, x, err), throttled: throttled, transient: isTransient(x, err),
		retryAfter: x.retryAfter,
	}
	switch {
	case op.read, x.status == 0 && !x.connected.Load():
		class.outcome = failure.NotSent
	case x.status == http.StatusTooManyRequests, isWebhookDenial(err), isWebhookFailure(err),
		throttled && !isNonKubernetesResponse(err), // a gateway's 503 can follow a forwarded request
		x.status >= 300 && x.status < 500 && !isNonKubernetesResponse(err):
		class.outcome = failure.Refused
	default:
		// The response is missing or unreadable, or comes from something that had passed the request
		// on, such as a gateway, or an API server whose etcd did not respond in time.
		class.outcome = failure.Unknown
	}
	return class
}

func causeOf(op operation, x *exchange, err error) failure.Cause {
	if x.timedOut {
		return failure.Slow
	}
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok {
		return failure.CauseOf(err)
	}
	code := int(status.ErrStatus.Code)
	cause := failure.CauseOfStatus(code)
	switch {
	case isNonKubernetesResponse(err):
		// Without a Status body, only these causes can come from a gateway or from the API server
		// itself.
		if cause != failure.Unreachable && cause != failure.Busy && cause != failure.Unauthenticated {
			return failure.Intercepted
		}
	case isWebhookDenial(err), code == http.StatusForbidden && isPolicyDenial(op, err):
		return failure.Rejected
	case code == http.StatusGatewayTimeout: // the API server is waiting for etcd or a webhook
		return failure.Slow
	case cause == failure.Other && code >= http.StatusInternalServerError:
		return failure.Failing
	}
	return cause
}

// isNonKubernetesResponse recognizes a body that is not a Status, such as the page of a filter that
// may have replaced the API server's response.
func isNonKubernetesResponse(err error) bool {
	return apierrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse)
}

// isProxyGone must see err before redaction, which keeps only the root cause.
func isProxyGone(err error) bool {
	connect, ok := errors.AsType[*net.OpError](err)
	if !ok || failure.CauseOf(err) != failure.ProxyUnusable {
		return false
	}
	step, ok := errors.AsType[*net.OpError](connect.Err)
	return ok && step.Op == "dial"
}

// isWebhookDenial reads the message, because a webhook chooses its own code, sometimes 500.
func isWebhookDenial(err error) bool {
	message := statusMessage(err)
	return strings.HasPrefix(message, "admission webhook ") && strings.Contains(message, " denied the request")
}

// isWebhookFailure recognizes a 500 that the API server sends before it stores anything.
func isWebhookFailure(err error) bool {
	return strings.Contains(statusMessage(err), "failed calling webhook")
}

// isPolicyDenial tells the 403 of a quota, of admission control or of an access proxy from the 403
// of RBAC. Only RBAC says that a user "cannot create resource" or "cannot impersonate resource".
func isPolicyDenial(op operation, err error) bool {
	message := statusMessage(err)
	return !strings.Contains(message, " cannot "+op.verb+" resource ") &&
		!strings.Contains(message, " cannot impersonate resource ")
}

func statusMessage(err error) string {
	if status, ok := errors.AsType[*apierrors.StatusError](err); ok {
		return status.ErrStatus.Message
	}
	return ""
}

// tlsAlertReceived is the net.OpError.Op that crypto/tls uses for an alert from the server, such as
// a rejection of the client certificate.
const tlsAlertReceived = "remote error"

// isTransient is true for a server error, a lost connection and a truncated body. Errors that would
// recur are not transient: a bad certificate, an unknown host or an expired deadline.
func isTransient(x *exchange, err error) bool {
	var (
		response     *ResponseError
		verification *tls.CertificateVerificationError
		record       tls.RecordHeaderError
		network      *net.OpError
		authority    x509.UnknownAuthorityError
		lookup       *net.DNSError
	)
	switch {
	case x.status >= 300:
		return x.status >= 500 && x.status != http.StatusNotImplemented
	case errors.As(err, &response),
		errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded),
		errors.As(err, &verification), errors.As(err, &record), errors.As(err, &authority),
		errors.As(err, &network) && network.Op == tlsAlertReceived,
		errors.Is(err, http.ErrSchemeMismatch), errors.Is(err, errResponseTooLarge),
		errors.Is(err, errNoCredential):
		return false
	case errors.As(err, &lookup):
		return !lookup.IsNotFound
	}
	return true
}
