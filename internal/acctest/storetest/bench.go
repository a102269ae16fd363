// Package storetest holds the test code that the two AWS stores share: moto clients, sample
// documents, and the conformance tests for both stores.
package storetest

import (
	"context"
	"errors"
	"fmt"
	"net/http"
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

// Region is the default region of the tests.
const Region = "eu-west-1"

// onlyHost fails the test if a request goes to any host but the endpoint.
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

// Config returns a client configuration with the SDK's retries and a shorter backoff. It includes
// the production middleware, because the stores rely on the client to classify each error.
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

// Clock is a fake clock that records a store's waits without sleeping.
type Clock struct{ slept atomic.Int64 }

// Sleep records the duration and returns immediately.
func (c *Clock) Sleep(ctx context.Context, d time.Duration) error {
	c.slept.Add(int64(d))
	return ctx.Err()
}

// Slept returns the total time that the store would have waited.
func (c *Clock) Slept() time.Duration { return time.Duration(c.slept.Load()) }

// Bench is one test's store location, behind its own proxy. C is the type of the service's client.
type Bench[C any] struct {
	Proxy *moto.Proxy
	// Client goes through the proxy, and Direct bypasses the proxy.
	Client, Direct *C
	// Place is a name that is unique to this test.
	Place string
	Clock Clock
}

// places numbers the locations, to make each name unique.
var places atomic.Int64

// NewBench returns an empty store location. connect is the service's NewFromConfig.
func NewBench[C, O any](t testing.TB, connect func(aws.Config, ...func(*O)) *C) *Bench[C] {
	t.Helper()
	server := moto.Shared(t)
	proxy := server.Proxy(t)
	return &Bench[C]{
		Proxy: proxy, Client: connect(Config(t, proxy.URL, Region)),
		Direct: connect(Config(t, server.URL, Region)),
		Place:  fmt.Sprintf("billet/test-%d", places.Add(1)),
	}
}

// Opened bundles the store with the bench's name, proxy and clock, for the conformance tests.
func (b *Bench[C]) Opened(store Store) Opened {
	return Opened{Store: store, Place: b.Place, Proxy: b.Proxy, Clock: &b.Clock}
}

// Document returns a sample document. A store does not parse it, but it resembles key material so
// that tests can detect leaks.
func Document(tag string) []byte {
	return []byte(`{"deployment":"0123456789abcdef0123456789abcdef","files":{"ca.key":"` +
		strings.Repeat("S2V5TWF0ZXJpYWw/"+tag, 8) + `"}}`)
}

// Publish publishes body and returns the resulting version. An error stops the test.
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

// WantCalls fails unless the proxy recorded exactly these calls, including retries.
func WantCalls(t testing.TB, proxy *moto.Proxy, want ...string) {
	t.Helper()
	got := strings.Join(proxy.Calls(), " ")
	if got != strings.Join(want, " ") {
		t.Errorf("calls: %s; want %s", got, strings.Join(want, " "))
	}
}

// ErrorOf returns only the error from the results of Delete.
func ErrorOf(_ wireshare.Deleted, err error) error { return err }

// Overwrite reads the store and publishes body over the version read.
func Overwrite(t testing.TB, store wireshare.Store, body []byte) error {
	_, read, err := store.ReadAuthority(t.Context())
	if err != nil && !errors.Is(err, wireshare.ErrNoAuthority) {
		return err
	}
	return store.SwapAuthority(t.Context(), body, read)
}
