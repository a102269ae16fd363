package kube

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// do runs an operation: a credential, an attempt, and the decision whether there is another. The
// attempt builds its request anew, so that a repeated one has its whole body.
func (c *Cluster) do(
	ctx context.Context, op operation, attempt func(context.Context, *exchange) error,
) error {
	var (
		tried   tries
		refused *credential
		last    *exchange
		lastErr error
		became  failure.Outcome
	)
	began := time.Now()
	for attempts := 0; ; attempts++ {
		g, err := c.source.Next(ctx, refused)
		if err != nil {
			e := c.credentialError(op, last, err)
			e.Attempts, e.became = attempts, became
			return e
		}
		x := &exchange{credential: g, watch: op.watch}
		start := time.Now()
		lastErr = c.once(ctx, op, x, attempt)
		c.report(ctx, op, setting.Event{
			Status: x.status, Took: time.Since(start), Attempt: attempts + 1,
		})
		if lastErr == nil {
			return nil
		}
		last, became = x, became.Combine(x.became(op, lastErr))
		if x.status == http.StatusUnauthorized && refused == nil && c.source.Renews() {
			refused = g // one more attempt, with a credential that is not this one
			continue
		}
		wait, again := tried.next(x.outcome(op, lastErr))
		failed := func(stopped error, note string) error {
			e := c.fail(op, x, lastErr)
			e.Attempts, e.stopped, e.became = attempts+1, stopped, became
			e.Note = strings.Trim(e.Note+". "+note, ". ")
			return e
		}
		switch {
		case ctx.Err() != nil:
			return failed(context.Cause(ctx), c.overNote(ctx, x, time.Since(began)))
		case !again:
			return failed(nil, c.stopNote(x, lastErr))
		}
		if err := c.pause(ctx, wait); err != nil {
			return failed(err, pauseNote(err, wait))
		}
	}
}

// report traces one attempt.
func (c *Cluster) report(ctx context.Context, op operation, event setting.Event) {
	if c.trace == nil {
		return
	}
	object := strings.TrimSpace(op.resource + " " + strings.Trim(op.namespace+"/"+op.name, "/"))
	event.Where, event.Verb, event.Object = c.redactor.Text(c.target), op.verb, c.redactor.Text(object)
	c.trace(ctx, event)
}

// once makes one attempt, within request_timeout unless it is a watch.
func (c *Cluster) once(
	ctx context.Context, op operation, x *exchange, attempt func(context.Context, *exchange) error,
) error {
	// client-go logs bodies when klog is verbose; with this logger it has nothing to log to.
	ctx = klog.NewContext(withExchange(ctx, x), logr.Discard())
	outer := ctx
	if op.watch {
		// Its stream goes on, but its beginning has to come in time.
		var cancel context.CancelCauseFunc
		ctx, cancel = context.WithCancelCause(ctx)
		timer := time.AfterFunc(c.timeout, func() { cancel(context.DeadlineExceeded) })
		defer timer.Stop()
	} else {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, c.timeout)
		defer cancel()
	}
	err := attempt(ctx, x)
	c.warn(ctx, x)
	// The end of the whole operation is told by its own error.
	x.timedOut = err != nil && outer.Err() == nil &&
		errors.Is(context.Cause(ctx), context.DeadlineExceeded)
	return err
}

func (x *exchange) outcome(op operation, err error) outcome {
	return outcome{
		read: op.read, connected: x.connected.Load(), status: x.status,
		wait: x.retryAfter, hasWait: x.wait, err: err,
	}
}

// credentialError reports that there is no credential. After a 401 both belong into the error: that the
// server refused the old credential, and why there is no new one.
func (c *Cluster) credentialError(op operation, last *exchange, err error) *RequestError {
	e := c.fail(op, nil, err)
	if c.usesExec {
		e.PluginFailure = e.Message
	}
	if last != nil && last.status == http.StatusUnauthorized {
		e.Note = "The server rejected the previous credential (HTTP 401), which may have expired " +
			"or been revoked"
	}
	return e
}

// request starts a request of client-go with everything switched off that is decided here.
func (c *Cluster) request(method, resource string) *rest.Request {
	return c.rest.Verb(method).Resource(resource).
		MaxRetries(0).
		BackOffWithContext(&rest.NoBackoff{}).
		WarningHandler(rest.NoWarnings{})
}
