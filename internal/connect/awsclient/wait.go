package awsclient

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptrace"
	"net/url"
	"sync"
	"time"

	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// WaitError reports a timeout: what was awaited, and for how long.
type WaitError struct {
	For   string // such as "a connection to 10.0.0.1:443 (through the proxy p:1080)"
	After time.Duration

	connected bool
	ended     error // the context's error, if the whole operation timed out
}

// Error names the duration and what was awaited.
func (e *WaitError) Error() string {
	return fmt.Sprintf("timed out after %s waiting for %s", e.After, e.For)
}

// Unwrap gives the error of the context, if that ended the wait.
func (e *WaitError) Unwrap() error { return e.ended }

// RetryableError disables SDK retries, because an unresponsive peer is unlikely to recover.
func (e *WaitError) RetryableError() bool { return false }

// Timeout marks the error as a timeout, as net.Error does.
func (e *WaitError) Timeout() bool { return true }

// addWaits applies the connect and response timeouts to each attempt, including the SDK's own calls
// for credentials. The timeouts are middleware because the SDK accepts no HTTP client that could
// enforce them.
func (o *opening) addWaits(stack *middleware.Stack) error {
	return stack.Deserialize.Add(middleware.DeserializeMiddlewareFunc("BilletWait", func(
		ctx context.Context, in middleware.DeserializeInput, next middleware.DeserializeHandler,
	) (middleware.DeserializeOutput, middleware.Metadata, error) {
		request, ok := in.Request.(*smithyhttp.Request)
		if !ok {
			return next.HandleDeserialize(ctx, in)
		}
		proxy, _ := o.proxyFor(request.URL) // the transport reports an invalid proxy
		route := describeRoute(request.URL, proxy)
		ctx, cancel := context.WithCancelCause(ctx)
		defer cancel(nil)
		w := &phaseTimer{cancel: cancel}
		defer w.stop()
		w.next(o.waits.connect, &WaitError{For: "a connection to " + route})
		ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
			GotConn: func(httptrace.GotConnInfo) {
				w.next(o.waits.response, &WaitError{For: "a response from " + route, connected: true})
			},
		})
		out, metadata, err := next.HandleDeserialize(ctx, in)
		var timeout *WaitError
		switch {
		case err == nil:
		case errors.As(context.Cause(ctx), &timeout):
			err = timeout
		case errors.Is(context.Cause(ctx), context.DeadlineExceeded):
			err = w.cutShort(context.Cause(ctx))
		default:
			err = failure.NameProxy(err, proxy)
		}
		return out, metadata, err
	}), middleware.Before)
}

// describeRoute names the request's host, and its proxy if any.
func describeRoute(address, proxy *url.URL) string {
	if proxy != nil {
		return address.Host + " (through the proxy " + proxy.Host + ")"
	}
	return address.Host
}

// phaseTimer times one phase of an attempt at a time.
type phaseTimer struct {
	cancel context.CancelCauseFunc

	mu      sync.Mutex
	timer   *time.Timer
	pending *WaitError
	since   time.Time
	ended   bool
}

// cutShort returns the error for a phase that the caller's deadline ended.
func (w *phaseTimer) cutShort(why error) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return &WaitError{For: w.pending.For, After: time.Since(w.since).Round(time.Millisecond),
		connected: w.pending.connected, ended: why}
}

func (w *phaseTimer) next(after time.Duration, timeout *WaitError) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.timer != nil {
		w.timer.Stop()
	}
	if !w.ended {
		timeout.After, w.pending, w.since = after, timeout, time.Now()
		w.timer = time.AfterFunc(after, func() { w.cancel(timeout) })
	}
}

func (w *phaseTimer) stop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
	w.timer.Stop()
}
