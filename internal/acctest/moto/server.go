// Package moto runs the real moto server for tests, behind a proxy that injects AWS behaviour that
// moto lacks: throttling, denials, replicas, stale reads and, above all, lost responses to executed
// requests.
//
// Use the Shared server, and one Proxy per test to keep faults and request counts separate. Tests
// share the server's accounts, so they must choose unique names.
// Tests that can run concurrently must send their requests through a proxy.
package moto

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/programs"
)

// startLimit bounds the wait for the server's first response. That takes two CPU seconds, which can
// be most of a minute on a machine that is also compiling.
const startLimit = 3 * time.Minute

// Server is one running moto server.
type Server struct {
	// URL is the server itself, without a proxy, such as http://127.0.0.1:36979.
	URL string

	// turn serialises requests. moto iterates over its secrets without a lock, so a request that
	// overlaps the creation of another secret fails with status 500 and is not executed.
	turn sync.Mutex
	stop func()
	// deletionRequests maps a secret's ARN to the Unix time of its last DeleteSecret through any proxy.
	deletionRequests sync.Map
}

// Start runs moto_server. If moto must be installed first, Start reports that on progress, which
// may be nil. The caller closes the Server. On Unix, the server also stops when the test binary
// exits.
func Start(ctx context.Context, progress io.Writer) (*Server, error) {
	if progress == nil {
		progress = io.Discard
	}
	path, err := programs.Provide(ctx, "moto", progress)
	if err != nil {
		return nil, err
	}
	return run(ctx, exec.Command(path, "-H", "127.0.0.1", "-p", "0"))
}

// Close ends the server and waits for it. Calling it twice is harmless.
func (s *Server) Close() { s.stop() }

// listening matches the log line that gives the server's address.
var listening = regexp.MustCompile(`Running on (http://127\.0\.0\.1:\d+)`)

func run(ctx context.Context, command *exec.Cmd) (*Server, error) {
	stderr, err := command.StderrPipe()
	if err != nil {
		return nil, err
	}
	program := command.Path
	stop, err := programs.StartTied(command)
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", program, err)
	}
	server := &Server{stop: sync.OnceFunc(stop)}
	address := make(chan string, 1)
	go watch(stderr, address)
	ctx, cancel := context.WithTimeout(ctx, startLimit)
	defer cancel()
	select {
	case url, named := <-address:
		if !named {
			server.Close()
			return nil, fmt.Errorf("%s ended before it named its port", program)
		}
		server.URL = url
	case <-ctx.Done():
		server.Close()
		return nil, fmt.Errorf("%s named no port: %w", program, ctx.Err())
	}
	if err := ready(ctx, server.URL); err != nil {
		server.Close()
		return nil, err
	}
	return server, nil
}

// watch reads the server's log to its end, so that the server never blocks on a full pipe. It
// sends the address when the log names it, and closes the channel when the log ends.
func watch(log io.Reader, address chan<- string) {
	defer close(address)
	lines := bufio.NewScanner(log)
	for named := false; lines.Scan(); {
		if found := listening.FindStringSubmatch(lines.Text()); found != nil && !named {
			named = true
			address <- found[1]
		}
	}
	_, _ = io.Copy(io.Discard, log)
}

// ready waits for a response from Parameter Store. moto imports a service at its first request, and
// on a busy machine that import can outlast the provider's request timeout.
func ready(ctx context.Context, url string) error {
	for {
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader("{}"))
		if err != nil {
			return err
		}
		request.Header.Set("Content-Type", "application/x-amz-json-1.1")
		request.Header.Set("X-Amz-Target", "AmazonSSM.DescribeParameters")
		// moto takes the service from the credential scope, and checks no signature.
		request.Header.Set("Authorization", "AWS4-HMAC-SHA256 Credential=x/20260101/eu-west-1/ssm/aws4_request")
		response, err := http.DefaultClient.Do(request)
		if err == nil {
			_ = response.Body.Close()
			if response.StatusCode == http.StatusOK {
				return nil
			}
			err = errors.New(response.Status)
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("moto does not answer: %w (last: %w)", ctx.Err(), err)
		case <-time.After(20 * time.Millisecond):
		}
	}
}
