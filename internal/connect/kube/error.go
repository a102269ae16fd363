package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// RequestError describes a failed operation. It is returned inside a *failure.Error, which has the
// cause and the write outcome. Every field is already redacted.
type RequestError struct {
	Verb      string // get, list, watch, create, update or delete, as RBAC calls them
	Resource  string // such as secrets or namespaces
	Namespace string // "" for a cluster-scoped resource
	Name      string // "" for a list or watch that is not limited to one name
	Target    string // as Cluster.Target
	Identity  string // as Cluster.Identity
	// Message is the message of the server, the network or the credential plugin.
	Message string
	// Note adds what this package knows, such as that the credential has expired. It may be empty.
	Note string
	// Err is client-go's *StatusError, a *ResponseError, a *credproc.Error, or the root cause of a
	// network error.
	Err error
	// ProxyGone is true if nothing accepted the connection to the proxy, as when a tunnel was removed.
	// It is false for a proxy that responds, even with a refusal.
	ProxyGone bool

	stopped error  // the error of the context, if the context ended the attempts
	history string // message suffix with the write outcome and the attempt count
}

// Error names the operation, the cluster, the last response, and the attempts.
func (e *RequestError) Error() string {
	text := "cannot " + e.Verb + " " + e.object()
	if e.Target != "" {
		text += " at " + e.Target
	}
	return text + ": " + joinSentences(e.Message, e.Note) + e.history
}

// Unwrap returns the error of the last attempt, and the error of the context if that prevented a retry.
func (e *RequestError) Unwrap() []error {
	if e.stopped == nil {
		return []error{e.Err}
	}
	return []error{e.Err, e.stopped}
}

// PluginFailed reports whether the credential plugin gave no credential for the request.
func (e *RequestError) PluginFailed() bool {
	_, failed := errors.AsType[*credproc.Error](e.Err)
	return failed
}

func (e *RequestError) object() string {
	kind := map[string]string{"secrets": "Secret", "namespaces": "Namespace"}[e.Resource]
	switch {
	case kind == "":
		return e.Resource
	case e.Namespace == "":
		return kind + " " + e.Name
	case e.Name == "":
		return kind + "s in namespace " + e.Namespace
	}
	return kind + " " + e.Namespace + "/" + e.Name
}

// newError makes the error that an operation returns. failed is classified, and failed.Err is not
// redacted yet. stopped is the error of the context, if the context ended the attempts.
func (c *Cluster) newError(op operation, failed failure.Error, note string, stopped error) error {
	switch {
	case errors.Is(stopped, context.Canceled):
		failed.Cause = failure.Cancelled
	case stopped != nil && failed.Cause == failure.Cancelled: // a deadline cancelled the attempt
		failed.Cause = failure.Slow
	}
	request := &RequestError{Verb: op.verb, Resource: op.resource, ProxyGone: isProxyGone(failed.Err), stopped: stopped}
	if isPlainNotFound(op, failed.Err) {
		request.Namespace, request.Name = op.namespace, op.name
		request.Message, request.Err = failed.Err.Error(), failed.Err
	} else {
		request.Message, request.Err = c.redactError(failed.Err)
		// A context, a file or an object may be named like a token.
		clean := c.redactor.CleanMessage
		request.Namespace, request.Name = clean(op.namespace), clean(op.name)
		request.Target, request.Identity, request.Note = clean(c.target), clean(c.identity), clean(note)
	}
	if failed.Outcome == failure.Unknown {
		request.history = ". The request may have reached the server, so its outcome is not known"
	}
	if failed.Attempts > 1 {
		request.history += fmt.Sprintf(" (%d attempts)", failed.Attempts)
	}
	failed.Err = request
	return &failed
}

// isPlainNotFound reports whether err is exactly the API server's standard response to a get of a
// missing Secret. That response precedes every create, and redacting it would take longer than the
// create. The match is exact so that redaction can be skipped: the error holds nothing but the name
// that the caller asked for.
func isPlainNotFound(op operation, err error) bool {
	status, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || op.verb != "get" || op.resource != secretsResource {
		return false
	}
	want := apierrors.NewNotFound(corev1.Resource(secretsResource), op.name).ErrStatus
	want.TypeMeta = status.ErrStatus.TypeMeta
	return reflect.DeepEqual(status.ErrStatus, want)
}

// describe explains err, and keeps our own words apart from the external text that follows them. A
// body that is not a Status is never shown, because a proxy's error page can quote the request.
func describe(err error) (own, external string) {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err // the message names the target already
	}
	var (
		status   *apierrors.StatusError
		plugin   *credproc.Error
		response *ResponseError
		proxy    *failure.ProxyError
	)
	switch {
	case errors.As(err, &plugin), errors.As(err, &response), errors.As(err, &proxy):
		return err.Error(), ""
	case err == context.Canceled: //nolint:errorlint // an error that wraps it has more to say
		return "interrupted", ""
	case err == context.DeadlineExceeded: //nolint:errorlint // likewise
		return "timed out", ""
	case !errors.As(err, &status):
		return "", err.Error()
	}
	code := int(status.ErrStatus.Code)
	prefix := fmt.Sprintf("HTTP %d ", code)
	switch foreign := isNonKubernetesResponse(status); {
	case foreign && code >= 300 && code < 400:
		return prefix + http.StatusText(code) + ". The redirect is not followed, because that would " +
			"forward the credential. Check the scheme and path of the address", ""
	case foreign:
		return prefix + http.StatusText(code) + " without a Kubernetes Status body. A proxy or load " +
			"balancer may have responded", ""
	case strings.TrimSpace(status.ErrStatus.Message) == "":
		return prefix, string(status.ErrStatus.Reason)
	}
	return "", status.ErrStatus.Message
}
