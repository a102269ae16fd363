package storetest

import (
	"context"
	"errors"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/moto"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare"
	"github.com/billetdev/terraform-provider-billet/internal/wireshare/awscall"
)

// Service describes one AWS store for the conformance tests in Rules.
type Service struct {
	// Read and Delete are the API calls that read and delete the published document.
	Read, Delete string
	// ReadBack is the API call that shows the outcome of a deletion.
	ReadBack string
	// Due is the delay before a deletion takes effect. 0 means immediately.
	Due time.Duration
	// ReadsBeforeWrite is the number of Read calls before a publish overwrites a document.
	ReadsBeforeWrite int
	// ReadsBeforeRetry is true if the store reads back before it repeats a deletion that got no
	// response.
	ReadsBeforeRetry bool
	// Limit is the maximum size of a document in bytes.
	Limit int
	// Open returns a store at a new location.
	Open func(testing.TB) Opened
}

// Store is the interface that both AWS stores implement.
type Store interface {
	wireshare.Deleter
	CheckPublish(ctx context.Context, size int) error
}

// Opened is a store with its proxy and its clock.
type Opened struct {
	Store
	Place string // the store's name in error messages
	Proxy *moto.Proxy
	Clock *Clock
}

// Rules runs all conformance tests. more adds service-specific read failures, and misconfigured is
// a store with an invalid configuration.
func (s Service) Rules(t *testing.T, more map[string]FailedRead, misconfigured Opened) {
	t.Helper()
	for name, rule := range map[string]func(*testing.T){
		"a failed read is never nothing":      func(t *testing.T) { s.failedReadsAreNotAbsence(t, more) },
		"reading back waits for the write":    s.waitsForDelayedWrite,
		"a write that never shows":            s.reportsUnconfirmedWrite,
		"sizes are answered before the call":  s.validatesBeforeSending,
		"only what was read is deleted":       s.deletesOnlyWhatWasRead,
		"a deletion tells what became of it":  s.deleteReportsOutcome,
		"a wrong configuration makes no call": func(t *testing.T) { makesNoCall(t, misconfigured) },
	} {
		t.Run(name, rule)
	}
	RulesWithoutFaults(t, s.Limit, func(t *testing.T) Store {
		store := s.Open(t)
		store.Proxy.Inject(moto.SizeLimits()...)
		return store
	})
}

// published opens a store. If already is true, it also publishes document A and returns that
// version.
func (s Service) published(t testing.TB, already bool) (Opened, wireshare.Version) {
	t.Helper()
	store := s.Open(t)
	if !already {
		return store, ""
	}
	return store, Publish(t, store, Document("A"))
}

// FailedRead is an injected read failure with its expected result.
type FailedRead struct {
	Fault moto.Fault
	Cause failure.Cause
	Words string // expected text from the service or the transport
	Tries int
}

// failedReadsAreNotAbsence checks that a failed read is never reported as an empty store. The error
// must name the call and the store, and quote the service's last message.
func (s Service) failedReadsAreNotAbsence(t *testing.T, more map[string]FailedRead) {
	t.Helper()
	rows := map[string]FailedRead{
		"throttled for ever":   {moto.Throttle(s.Read, 0), failure.Busy, "Rate exceeded", 6},
		"429 for ever":         {moto.ThrottleAfter(s.Read, 0, "0"), failure.Busy, "Rate exceeded", 6},
		"unavailable for ever": {moto.Unavailable(s.Read, 0), failure.Failing, "is unavailable", 6},
		"denied":               {moto.Deny(s.Read), failure.Unauthorised, "is not authorized", 1},
		"key denied":           {moto.DenyKMS(s.Read), failure.Unauthorised, "Access to KMS is not allowed", 1},
		"credentials":          ReadRefused(s.Read, "ExpiredTokenException", failure.Unauthenticated),
		"cut connections":      {moto.LoseRequest(s.Read, 0), failure.Unreachable, "EOF", 6},
		"a page of a proxy": {foreignResponse(200, "<html>log in</html>"), failure.Intercepted,
			"deserialization", 1},
		"404 of a proxy": {foreignResponse(404, "<html>not found</html>"), failure.Intercepted,
			"StatusCode: 404", 1},
	}
	maps.Copy(rows, more)
	for name, test := range rows {
		t.Run(name, func(t *testing.T) {
			store, _ := s.published(t, true)
			store.Proxy.Forget()
			store.Proxy.Inject(test.Fault)
			_, _, err := store.ReadAuthority(t.Context())
			var failed *awscall.Error
			if !errors.As(err, &failed) || errors.Is(err, wireshare.ErrNoAuthority) {
				t.Fatalf("got %v", err)
			}
			if failure.CauseOf(err) != test.Cause || failed.Call != s.Read {
				t.Errorf("cause %s of %s, want %s: %v", failure.CauseOf(err), failed.Call, test.Cause, err)
			}
			if text := err.Error(); !strings.Contains(text, test.Words) ||
				!strings.Contains(text, store.Place) ||
				failure.CauseOf(err) == failure.Unauthorised && !strings.Contains(text, "kms:Decrypt") {
				t.Errorf("the text is %q", text)
			}
			if got := store.Proxy.Count(s.Read); got != test.Tries {
				t.Errorf("%d attempts, want %d", got, test.Tries)
			}
			if test.Tries > 1 && failed.Attempts != test.Tries {
				t.Errorf("%d attempts in the error", failed.Attempts)
			}
		})
	}
}

// ReadRefused returns a read failure with an error code that is not retried.
func ReadRefused(operation, code string, cause failure.Cause) FailedRead {
	refuse := func(*moto.Exchange) moto.Response { return moto.Refusal(400, code, "refused with "+code) }
	return FailedRead{Fault: moto.Fault{Operation: operation, Act: refuse}, Cause: cause,
		Words: "refused with " + code, Tries: 1}
}

// foreignResponse returns a fault that responds as something other than the service, such as a web
// proxy.
func foreignResponse(status int, body string) moto.Fault {
	return moto.Fault{Act: func(*moto.Exchange) moto.Response {
		return moto.Response{Status: status, Body: []byte(body)}
	}}
}

// waitsForDelayedWrite checks that the read-back waits until the write is visible.
func (s Service) waitsForDelayedWrite(t *testing.T) {
	t.Helper()
	for name, fault := range map[string]moto.Fault{
		"absent twice":     moto.NotFound(s.Read, 2),
		"stale once":       moto.StaleRead(s.Read, 1),
		"stale repeatedly": moto.StaleRead(s.Read, 3),
	} {
		for _, already := range []bool{true, false} {
			store, read := s.published(t, already)
			if already {
				fault.Skip = s.ReadsBeforeWrite
			}
			store.Proxy.Inject(fault)
			if err := store.SwapAuthority(t.Context(), Document("B"), read); err != nil {
				t.Errorf("%s, published before %v: %v", name, already, err)
			}
		}
	}
}

// reportsUnconfirmedWrite checks that a read-back that times out reports an accepted but
// unconfirmed write.
func (s Service) reportsUnconfirmedWrite(t *testing.T) {
	t.Helper()
	for name, fault := range map[string]moto.Fault{
		"absent": moto.NotFound(s.Read, 0), "stale": moto.StaleRead(s.Read, 0), "denied": moto.Deny(s.Read),
	} {
		store, read := s.published(t, true)
		fault.Skip = s.ReadsBeforeWrite
		store.Proxy.Inject(fault)
		err := store.SwapAuthority(t.Context(), Document("B"), read)
		if !errors.Is(err, wireshare.ErrNotConfirmed) || store.Clock.Slept() > 20*time.Second {
			t.Errorf("%s, after %s: %v", name, store.Clock.Slept(), err)
		}
		store.Proxy.Heal()
		if body, _, err := store.ReadAuthority(t.Context()); err != nil ||
			string(body) != string(Document("B")) {
			t.Errorf("%s, read again: %v", name, err)
		}
	}
}

// validatesBeforeSending checks that an oversized or invalid document is rejected without an API
// call.
func (s Service) validatesBeforeSending(t *testing.T) {
	t.Helper()
	store := s.Open(t)
	store.Proxy.Inject(moto.SizeLimits()...)
	read := Publish(t, store, []byte(strings.Repeat("x", s.Limit)))
	store.Proxy.Forget()
	long := []byte(strings.Repeat("x", s.Limit+1))
	for call, err := range map[string]error{
		"SwapAuthority": store.SwapAuthority(t.Context(), long, read),
		"CheckPublish":  store.CheckPublish(t.Context(), len(long)),
	} {
		var size *awscall.SizeError
		if !errors.As(err, &size) || size.Size != len(long) || size.Limit != s.Limit || size.Remedy == "" {
			t.Errorf("%s: %v", call, err)
		}
	}
	for _, body := range [][]byte{nil, {0xff, 0xfe}} {
		err := store.SwapAuthority(t.Context(), body, read)
		if err == nil || !strings.Contains(err.Error(), "accepts only text") {
			t.Errorf("%v: %v", body, err)
		}
	}
	WantCalls(t, store.Proxy)
}

// makesNoCall checks that a store with an invalid configuration makes no API call in any operation.
func makesNoCall(t *testing.T, store Opened) {
	t.Helper()
	_, _, readErr := store.ReadAuthority(t.Context())
	_, deleteErr := store.Delete(t.Context(), "x")
	for call, err := range map[string]error{
		"ReadAuthority": readErr,
		"SwapAuthority": store.SwapAuthority(t.Context(), Document("A"), ""),
		"CheckPublish":  store.CheckPublish(t.Context(), 1),
		"Delete":        deleteErr,
	} {
		var fault *awscall.ConfigError
		if !errors.As(err, &fault) {
			t.Errorf("%s: %v", call, err)
		}
	}
	WantCalls(t, store.Proxy)
}
