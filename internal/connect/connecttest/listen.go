package connecttest

import (
	"bufio"
	"encoding/base64"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
)

// Accept hands every connection of the listener to the function, until the test ends.
func Accept(t *testing.T, listener net.Listener, connected func(net.Conn)) {
	t.Helper()
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			connected(connection)
		}
	}()
}

// Listen calls Accept on a free loopback port, and returns the address.
func Listen(t *testing.T, connected func(net.Conn)) (address string) {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	Accept(t, listener, connected)
	return listener.Addr().String()
}

// Tunnel is an HTTP proxy that supports only CONNECT, and forwards every tunnel to one address.
type Tunnel struct {
	*httptest.Server
	to, password string

	mu    sync.Mutex
	hosts []string
}

// NewTunnel starts a Tunnel to the address. If password is not empty, clients must authenticate
// with that password as user "u".
func NewTunnel(t *testing.T, to, password string) *Tunnel {
	t.Helper()
	p := &Tunnel{to: to, password: password}
	p.Server = httptest.NewServer(http.HandlerFunc(p.serve))
	t.Cleanup(p.CloseClientConnections)
	t.Cleanup(p.Close)
	return p
}

func (p *Tunnel) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	p.hosts = append(p.hosts, r.Method+" "+r.Host)
	p.mu.Unlock()
	want := "Basic " + base64.StdEncoding.EncodeToString([]byte("u:"+p.password))
	if p.password != "" && r.Header.Get("Proxy-Authorization") != want {
		w.WriteHeader(http.StatusProxyAuthRequired)
		return
	}
	if r.Method != http.MethodConnect {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	server, err := new(net.Dialer).DialContext(r.Context(), "tcp", p.to)
	if err != nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	client, buffered, err := w.(http.Hijacker).Hijack()
	if err != nil {
		_ = server.Close()
		return
	}
	_, _ = client.Write([]byte("HTTP/1.1 200 OK\r\n\r\n"))
	go pipe(server, buffered.Reader, client)
	go pipe(client, bufio.NewReader(server), server)
}

func pipe(to io.WriteCloser, from io.Reader, end io.Closer) {
	_, _ = io.Copy(to, from)
	_ = to.Close()
	_ = end.Close()
}

// Asked lists the method and host of each request that the proxy received.
func (p *Tunnel) Asked() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return strings.Join(p.hosts, ", ")
}
