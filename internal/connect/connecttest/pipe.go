package connecttest

import (
	"context"
	"io"
	"net"
	"net/http"
	"testing"
)

// Dial replaces the dialer of an http.Transport.
type Dial = func(ctx context.Context, network, address string) (net.Conn, error)

// DialSilent connects every address to an in-memory peer that reads and never responds.
func DialSilent(t *testing.T) Dial {
	return dialPipe(t, func(peer net.Conn) { _, _ = io.Copy(io.Discard, peer) })
}

// DialHandler connects every address to an in-memory HTTP server without TLS.
func DialHandler(t *testing.T, handler http.HandlerFunc) Dial {
	return dialPipe(t, func(peer net.Conn) { _ = http.Serve(&oneConnection{peer: peer}, handler) })
}

// dialPipe uses net.Pipe, because the clock of testing/synctest does not advance while a goroutine
// waits for a socket. The pipes close with the test, because synctest fails a test that leaves a
// goroutine blocked.
func dialPipe(t *testing.T, serve func(peer net.Conn)) Dial {
	return func(context.Context, string, string) (net.Conn, error) {
		client, peer := net.Pipe()
		context.AfterFunc(t.Context(), func() { _ = peer.Close() })
		go serve(peer)
		return client, nil
	}
}

// oneConnection is a listener that accepts only peer. http.Serve keeps serving an accepted
// connection after the listener has failed.
type oneConnection struct {
	peer     net.Conn
	accepted bool
}

func (l *oneConnection) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, net.ErrClosed
	}
	l.accepted = true
	return l.peer, nil
}

func (l *oneConnection) Close() error   { return nil }
func (l *oneConnection) Addr() net.Addr { return l.peer.LocalAddr() }
