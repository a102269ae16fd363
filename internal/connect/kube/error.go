package kube

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"reflect"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/billetdev/terraform-provider-billet/internal/connect/credproc"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
)

// RequestError is an operation on the cluster that failed. client-go's *StatusError is in the chain
// as the server sent it, with the cause UnexpectedServerResponse where the answer was not a Status;
// it is a copy without the text only where that text repeats a secret of the request.
type RequestError struct {
	Verb      string // get, list, watch, create, update or delete, as RBAC calls them
	Resource  string // secrets or namespaces
	Namespace string // "" for namespaces
	Name      string // "" for a list or watch that is not limited to one name
	Target    string // as Cluster.Target
	Identity  string // as Cluster.Identity
	Attempts  int    // requests sent
	// Message is the redacted message of the server or the network.
	Message string
	// Note adds what this package knows, such as that the credential has expired. It may be empty.
	Note string
	// PluginFailure is the redacted error of a credential plugin, if that stopped the request.
	PluginFailure string
	Err           error

	stopped  error // the error of the context that ended the attempts; nil if none did
	became   failure.Outcome
	redactor *redact.Redactor
	timedOut bool // request_timeout ended the last attempt
	byPolicy bool // a quota or admission control rejected the request
}

// Sent implements failure.OutcomeReporter: what became of the attempts to write. It is Nothing for an operation
// that reads.
func (e *RequestError) Sent() failure.Outcome { return e.became }

// Cause implements failure.CauseReporter.
func (e *RequestError) Cause() failure.Cause {
	var status *apierrors.StatusError
	switch {
	case errors.Is(e.stopped, context.Canceled):
		return failure.Cancelled
	case e.timedOut, e.cutOff():
		return failure.Slow
	case !errors.As(e.Err, &status):
		return failure.CauseOf(e.Err)
	}
	found := failure.CauseOfStatus(int(status.ErrStatus.Code))
	switch {
	case apierrors.HasStatusCause(status, metav1.CauseTypeUnexpectedServerResponse):
		// No Status of Kubernetes: only what a gateway or the server says without one is believed.
		if found != failure.Unreachable && found != failure.Busy && found != failure.Unauthenticated {
			return failure.Intercepted
		}
	case e.byPolicy:
		return failure.Rejected
	case status.ErrStatus.Code == http.StatusGatewayTimeout: // the API server itself waits for somebody
		return failure.Slow
	case found == failure.Other && status.ErrStatus.Code >= http.StatusInternalServerError:
		return failure.Failing
	}
	return found
}

// stoppedByWebhook says that the server has refused for want of a webhook's answer, or for its answer,
// before it stored anything. A webhook chooses the code of its denial, which is 500 now and then.
func stoppedByWebhook(err error) bool {
	var status *apierrors.StatusError
	return errors.As(err, &status) &&
		(strings.Contains(status.ErrStatus.Message, "failed calling "+
			"webhook") || deniedByWebhook(&status.ErrStatus))
}

func deniedByWebhook(status *metav1.Status) bool {
	return strings.HasPrefix(status.Message, "admission webhook ") &&
		strings.Contains(status.Message, " denied the request")
}

// cutOff says that the last attempt got no answer while there was time. Else there was one, or a reason
// for there being none, and only the next attempt came too late.
func (e *RequestError) cutOff() bool {
	return e.stopped != nil &&
		(errors.Is(e.Err, context.DeadlineExceeded) || errors.Is(e.Err, context.Canceled))
}

// quotaOrAdmission tells a refusal by a rule from a denial for want of access rights: both are 403, and
// only the authoriser says that somebody "cannot create resource", or "cannot impersonate" one. Quotas
// and admission are asked about writes alone.
func (op operation) quotaOrAdmission(status *metav1.Status) bool {
	if status.Code != http.StatusForbidden || op.read {
		return false
	}
	return !strings.Contains(status.Message, " cannot "+op.verb+" resource ") &&
		!strings.Contains(status.Message, " cannot impersonate resource ")
}

// Error names the operation, the cluster, the last word of the server, and the attempts.
func (e *RequestError) Error() string {
	text := fmt.Sprintf("cannot %s %s at %s: %s", e.Verb, e.object(), e.Target, e.Message)
	if e.Note != "" {
		text += ". " + e.Note
	}
	if e.became == failure.Unknown {
		text += ". The request may have reached the server, so its outcome is not known"
	}
	if e.Attempts > 1 {
		text += fmt.Sprintf(" (%d attempts)", e.Attempts)
	}
	// A context or a file may be named like a token, and more secrets may be registered by now.
	return e.redactor.CleanMessage(text)
}

// Unwrap gives what the last attempt came to, and the error of the context if that is why there was
// no other.
func (e *RequestError) Unwrap() []error {
	if e.stopped == nil {
		return []error{e.Err}
	}
	return []error{e.Err, e.stopped}
}

func (e *RequestError) object() string {
	kind := map[string]string{"secrets": "Secret", "namespaces": "Namespace"}[e.Resource]
	switch {
	case e.Namespace == "":
		return kind + " " + e.Name
	case e.Name == "":
		return kind + "s in namespace " + e.Namespace
	}
	return kind + " " + e.Namespace + "/" + e.Name
}

// fail makes the error of an operation. err may hold what others wrote: it is cleaned first.
func (c *Cluster) fail(op operation, x *exchange, err error) *RequestError {
	var response *AnswerError
	if errors.As(err, &response) {
		response.ContentType = c.redactor.Clean(response.ContentType)
	}
	// Classified first, because redaction can remove the words that identify the cause.
	status, ok := errors.AsType[*apierrors.StatusError](err)
	byPolicy := ok && (op.quotaOrAdmission(&status.ErrStatus) || deniedByWebhook(&status.ErrStatus))
	said, external := describe(err, x)
	if !plainlyAbsent(op, err) {
		c.redactor.AddQuotedGossipKeys(said + external)
		err, said, external = c.cleanError(err), c.redactor.CleanMessage(said), c.redactor.Clean(external)
	}
	e := &RequestError{
		Verb: op.verb, Resource: op.resource, Namespace: op.namespace, Name: op.name,
		Target: c.target, Identity: c.identity, Err: err,
		Message: said + external, redactor: c.redactor, byPolicy: byPolicy,
	}
	e.timedOut = x != nil && x.timedOut
	if x != nil && x.status == http.StatusUnauthorized {
		e.Note = c.refusedNote(x.credential)
	}
	return e
}

// plainlyAbsent says that err is the API server's answer for what is not there, to the letter. It says
// nothing but the name that was asked for, and comes before each create: to clean it would take longer
// than to create the Secret.
func plainlyAbsent(op operation, err error) bool {
	var status *apierrors.StatusError
	if !errors.As(err, &status) {
		return false
	}
	of := schema.GroupResource{Resource: op.resource}
	got, want := status.ErrStatus, apierrors.NewNotFound(of, op.name)
	got.TypeMeta = want.ErrStatus.TypeMeta
	return reflect.DeepEqual(got, want.ErrStatus)
}

// became is what is known of one failed attempt. It is unknown after no answer, an answer that
// cannot be read, or the failure of something that had passed the request on, such as a gateway, or
// an API server whose etcd did not answer in time.
func (x *exchange) became(op operation, err error) failure.Outcome {
	toldToWait := x.status == http.StatusServiceUnavailable && x.wait
	switch {
	case op.read || !x.connected.Load():
		return failure.NotSent
	case toldToWait, stoppedByWebhook(err), x.status == http.StatusTooManyRequests,
		x.status >= 300 && x.status < 500 && !isNonKubernetesResponse(err):
		return failure.Refused
	}
	return failure.Unknown
}

// isNonKubernetesResponse says that the answer is none of an API server, such as the page of a filter, which may
// have taken the place of one.
func isNonKubernetesResponse(err error) bool {
	return apierrors.HasStatusCause(err, metav1.CauseTypeUnexpectedServerResponse)
}

// cleanError returns err with what the mask knows withheld. A Status stays one.
func (c *Cluster) cleanError(err error) error {
	var status *apierrors.StatusError
	if _, own := errors.AsType[*credproc.Error](err); own {
		return setting.CleanMessage(err, c.redactor)
	}
	if !errors.As(err, &status) {
		return setting.Clean(err, c.redactor)
	}
	return &apierrors.StatusError{ErrStatus: c.cleanStatus(status.ErrStatus)}
}

// cleanStatus cleans every text of a Status that the server is free to choose.
func (c *Cluster) cleanStatus(status metav1.Status) metav1.Status {
	clean := *status.DeepCopy()
	clean.Message = c.redactor.Clean(clean.Message)
	clean.Reason = metav1.StatusReason(c.redactor.Clean(string(clean.Reason)))
	if clean.Details != nil {
		clean.Details.Name = c.redactor.Clean(clean.Details.Name)
		for i := range clean.Details.Causes {
			cause := &clean.Details.Causes[i]
			cause.Message = c.redactor.Clean(cause.Message)
			cause.Field = c.redactor.Clean(cause.Field)
		}
	}
	return clean
}

// describe explains err, and keeps our own words apart from the external text that follows them. A
// body that is not a Status is never shown, because a proxy's error page can quote the request.
func describe(err error, x *exchange) (own, external string) {
	var (
		status   *apierrors.StatusError
		plugin   *credproc.Error
		response *AnswerError
		proxy    *failure.ProxyError
	)
	switch {
	case errors.As(err, &plugin): // its standard error is already redacted
		return plugin.Error(), ""
	case errors.As(err, &response), errors.As(err, &proxy):
		return withoutURL(err).Error(), ""
	case !errors.As(err, &status):
		return "", inWords(withoutURL(err))
	}
	s := status.ErrStatus
	code := fmt.Sprintf("HTTP %d ", s.Code)
	if !isNonKubernetesResponse(status) {
		if strings.TrimSpace(s.Message) == "" {
			return code, string(s.Reason)
		}
		return "", s.Message
	}
	code += http.StatusText(int(s.Code))
	if x != nil && x.status >= 300 && x.status < 400 {
		return code + ". The redirect is not followed, because that would forward the credential. " +
			"Check the scheme and path of the address", ""
	}
	return code + " without a Kubernetes Status body. A proxy or load balancer may have responded", ""
}

// withoutURL drops what net/http puts in front: the target is named already.
func withoutURL(err error) error {
	var ofURL *url.Error
	if errors.As(err, &ofURL) {
		return ofURL.Err
	}
	return err
}

// inWords says the bare errors of a context as a person would. Any other error knows more.
func inWords(err error) string {
	switch err { //nolint:errorlint // what wraps them speaks for itself
	case context.Canceled:
		return "interrupted"
	case context.DeadlineExceeded:
		return "timed out"
	}
	return err.Error()
}
