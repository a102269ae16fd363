// Package storetest is what the tests of the two stores on AWS share: clients of one moto, the
// documents that are published, and the rules that hold for either store.
package storetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/aws/ratelimit"
	"github.com/aws/aws-sdk-go-v2/aws/retry"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/smithy-go/middleware"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/connect/awsclient"
	"github.com/billetdev/terraform-provider-billet/internal/redact"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
)

// Region is where everything is, unless a test says otherwise.
const Region = "eu-west-1"

// Run starts moto for the tests of a package, runs them and returns the exit code. The server is
// in place before the first of them.
func Run(m *testing.M, server **moto.Server) int {
	started, err := moto.Start(context.Background(), os.Stderr)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer started.Close()
	*server = started
	return m.Run()
}

// onlyHost fails every request to another host than the endpoint's.
type onlyHost struct {
	t    testing.TB
	host string
	base http.RoundTripper
}

func (o onlyHost) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Host != o.host {
		o.t.Errorf("a request went to %s", r.URL.Host)
	}
	return o.base.RoundTrip(r)
}

// Config is for real clients with the SDK's retries, which only wait less, and with what production
// adds to them: the stores rely on the client to classify each error.
func Config(t testing.TB, endpoint, region string) aws.Config {
	t.Helper()
	transport := &http.Transport{}
	t.Cleanup(transport.CloseIdleConnections)
	return aws.Config{
		Region:       region,
		BaseEndpoint: &endpoint,
		APIOptions:   []func(*middleware.Stack) error{awsclient.ClassifyErrors(redact.New())},
		Credentials:  credentials.NewStaticCredentialsProvider("test", "test", ""),
		HTTPClient: &http.Client{Transport: onlyHost{
			t: t, host: strings.TrimPrefix(endpoint, "http://"), base: transport,
		}},
		Retryer: func() aws.Retryer {
			return retry.NewStandard(func(o *retry.StandardOptions) {
				o.MaxAttempts = 6
				o.RateLimiter = ratelimit.None
				o.Backoff = retry.BackoffDelayerFunc(func(int, error) (time.Duration, error) {
					return time.Millisecond, nil
				})
			})
		},
	}
}

// Clock has a store wait in no time.
type Clock struct{ slept atomic.Int64 }

// Sleep is the wait of a store, which ends at once.
func (c *Clock) Sleep(ctx context.Context, d time.Duration) error {
	c.slept.Add(int64(d))
	return ctx.Err()
}

// Slept is how long the store would have waited by now.
func (c *Clock) Slept() time.Duration { return time.Duration(c.slept.Load()) }

// Bench is one place of a service for one test, behind a proxy of its own. C is the service's client.
type Bench[C any] struct {
	Proxy *moto.Proxy
	// Client goes through the proxy, and Direct around it.
	Client, Direct *C
	// Place is a name that nobody else uses.
	Place string
	Clock Clock
}

// places counts the places of a test binary.
var places atomic.Int64

// NewBench returns a place that holds nothing. connect is the service's NewFromConfig.
func NewBench[C, O any](
	t testing.TB, server *moto.Server, connect func(aws.Config, ...func(*O)) *C,
) *Bench[C] {
	t.Helper()
	proxy := server.Proxy(t)
	return &Bench[C]{
		Proxy: proxy, Client: connect(Config(t, proxy.URL, Region)),
		Direct: connect(Config(t, server.URL, Region)),
		Place:  fmt.Sprintf("billet/test-%d", places.Add(1)),
	}
}

// Opened is a store at the place, with what the rules of every store on AWS ask for.
func (b *Bench[C]) Opened(store Store) Opened {
	return Opened{Store: store, Place: b.Place, Proxy: b.Proxy, Clock: &b.Clock}
}

// Document is opaque to a store; it looks like key material so that leaks can be found.
func Document(tag string) []byte {
	return []byte(`{"deployment":"0123456789abcdef0123456789abcdef","files":{"ca.key":"` +
		strings.Repeat("S2V5TWF0ZXJpYWw/"+tag, 8) + `"}}`)
}

// Publish is a publish and a read that must work; it returns the version after them.
func Publish(t testing.TB, store wireshare.Store, body []byte) wireshare.Version {
	t.Helper()
	if err := Overwrite(t, store, body); err != nil {
		t.Fatalf("publish: %v", err)
	}
	_, version, err := store.ReadAuthority(t.Context())
	if err != nil {
		t.Fatalf("read: %v", err)
	}
	return version
}

// WantCalls holds the calls so far, each attempt counted, to those that are wanted.
func WantCalls(t testing.TB, proxy *moto.Proxy, want ...string) {
	t.Helper()
	got := strings.Join(proxy.Calls(), " ")
	if got != strings.Join(want, " ") {
		t.Errorf("calls: %s; want %s", got, strings.Join(want, " "))
	}
}

// ErrorOf is the error of a deletion.
func ErrorOf(_ wireshare.Deleted, err error) error { return err }

// Overwrite reads the store and publishes body over the version read.
func Overwrite(t testing.TB, store wireshare.Store, body []byte) error {
	_, read, err := store.ReadAuthority(t.Context())
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		return err
	}
	return store.SwapAuthority(t.Context(), body, read)
}
