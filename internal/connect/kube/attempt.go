package kube

import (
	"context"
	"io"
	"net/http/httptrace"
	"sync/atomic"
	"time"
)

// operation is what is done, in words of the API and for messages.
type operation struct {
	verb, resource, namespace, name string
	read, watch                     bool
}

// exchange is what the transport reports of one attempt to whoever decides about the next one.
// client-go keeps these things to itself.
type exchange struct {
	credential *credential
	watch      bool
	attempt    int // counts from 1

	connected   atomic.Bool // a connection was there, so bytes may have been sent
	status      int         // 0: no answer
	contentType string
	warnings    []string       // the Warning headers
	retryAfter  *time.Duration // nil without a Retry-After header
	timedOut    bool           // request_timeout ended the attempt
	err         error
	body        io.Closer
}

type exchangeKey struct{}

func withExchange(ctx context.Context, x *exchange) context.Context {
	ctx = context.WithValue(ctx, exchangeKey{}, x)
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { x.connected.Store(true) },
	})
}
