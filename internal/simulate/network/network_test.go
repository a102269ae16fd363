package network_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
)

// observation is the client's view of one request, and whether the service executed the request.
type observation struct {
	carried, connected bool
	status             int
	body, retry        string
	err                error
	took               time.Duration
}

// ask sends one request with a timeout of a minute.
func ask(t *testing.T, transport http.RoundTripper, url string, carried *atomic.Bool) observation {
	t.Helper()
	var s observation
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	ctx = httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		GotConn: func(httptrace.GotConnInfo) { s.connected = true },
	})
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader("question"))
	if err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	response, err := transport.RoundTrip(request)
	s.took, s.err, s.carried = time.Since(begun), err, carried.Load()
	if err == nil {
		body, err := io.ReadAll(response.Body)
		s.status, s.body, s.err = response.StatusCode, string(body), err
		s.retry = response.Header.Get("Retry-After")
		_ = response.Body.Close()
	}
	return s
}

func service(carried *atomic.Bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		carried.Store(string(body) == "question")
		_, _ = w.Write([]byte("the answer"))
	})
}

func TestNetwork_InjectsEachKindOfFailure(t *testing.T) {
	const whole = "the answer"
	for _, c := range []struct {
		fault network.Fault
		want  observation
	}{
		{network.Fault{}, observation{carried: true, connected: true, status: 200, body: whole}},
		{network.Fault{Kind: network.Refused}, observation{err: syscall.ECONNREFUSED}},
		{network.Fault{Kind: network.Cut}, observation{connected: true, err: syscall.ECONNRESET}},
		{network.Fault{Kind: network.Cut, Carried: true},
			observation{carried: true, connected: true, err: syscall.ECONNRESET}},
		{network.Fault{Kind: network.Torn, Carried: true},
			observation{carried: true, connected: true, status: 200, body: "the a", err: io.ErrUnexpectedEOF}},
		{network.Fault{Kind: network.Late, Wait: time.Second},
			observation{carried: true, connected: true, status: 200, body: whole, took: time.Second}},
		{network.Fault{Kind: network.Late, Wait: time.Hour},
			observation{connected: true, err: context.DeadlineExceeded, took: time.Minute}},
		{network.Fault{Kind: network.Late, Carried: true, Wait: time.Hour},
			observation{carried: true, connected: true, err: context.DeadlineExceeded, took: time.Minute}},
		{network.Fault{Kind: network.Busy, Wait: 1500 * time.Millisecond},
			observation{connected: true, status: 429, retry: "2"}},
		{network.Fault{Kind: network.Unavailable}, observation{connected: true, status: 503}},
		{network.Fault{Kind: network.Unavailable, Carried: true},
			observation{carried: true, connected: true, status: 503}},
		{network.Fault{Kind: network.Gateway}, observation{connected: true, status: 502}},
		{network.Fault{Kind: network.Gateway, Status: 504, Carried: true},
			observation{carried: true, connected: true, status: 504}},
		{network.Fault{Kind: network.Hang},
			observation{connected: true, err: context.DeadlineExceeded, took: time.Minute}},
		{network.Fault{Kind: network.Hang, Carried: true},
			observation{carried: true, connected: true, err: context.DeadlineExceeded, took: time.Minute}},
	} {
		t.Run(c.fault.String(), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var carried atomic.Bool
				n := network.New(network.Direct(service(&carried)),
					func(network.Request) network.Fault { return c.fault })
				got := ask(t, n, "http://sim/", &carried)
				if !errors.Is(got.err, c.want.err) || c.want.err == nil && got.err != nil {
					t.Errorf("error %v, want %v", got.err, c.want.err)
				}
				got.err, c.want.err = nil, nil
				if c.want.body == "" {
					got.body = ""
				}
				if got != c.want {
					t.Errorf("%+v, want %+v", got, c.want)
				}
				tally := n.Tally()
				if tally.Requests["POST"] != 1 || c.fault.Kind != network.None &&
					tally.Faults[c.fault.String()] != 1 {
					t.Errorf("counted %+v", tally)
				}
			})
		})
	}
}

// Clients must be able to recognise a simulated refusal in the same way as a real refusal.
func TestNetwork_RefusedMatchesRealClosedPort(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_ = listener.Close()
	var carried atomic.Bool
	n := network.New(network.Direct(service(&carried)), func(network.Request) network.Fault {
		return network.Fault{Kind: network.Refused}
	})
	url := "http://" + listener.Addr().String() + "/"
	real, sim := ask(t, &http.Transport{}, url, &carried), ask(t, n, url, &carried)
	for _, got := range []observation{real, sim} {
		var operation *net.OpError
		if !errors.As(got.err, &operation) || operation.Op != "dial" || got.connected ||
			!errors.Is(got.err, syscall.ECONNREFUSED) {
			t.Errorf("%+v", got)
		}
	}
	if real.err.Error() != sim.err.Error() {
		t.Errorf("%v, and simulated %v", real.err, sim.err)
	}
}

func TestDirect_AbortedHandlerCutsConnection(t *testing.T) {
	var carried atomic.Bool
	cutting := http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		carried.Store(true)
		panic(http.ErrAbortHandler)
	})
	server := httptest.NewServer(cutting)
	defer server.Close()
	for name, transport := range map[string]http.RoundTripper{
		"real": &http.Transport{DisableKeepAlives: true}, "simulated": network.Direct(cutting),
	} {
		carried.Store(false)
		if got := ask(t, transport, server.URL, &carried); got.err == nil || !got.connected || !got.carried {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestDirect_DropsCancelledRequest(t *testing.T) {
	var carried atomic.Bool
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://sim/", nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := network.Direct(service(&carried)).RoundTrip(request)
	if err == nil {
		_ = response.Body.Close()
	}
	if !errors.Is(err, context.Canceled) || carried.Load() {
		t.Errorf("%v, carried out: %t", err, carried.Load())
	}
}

func TestSchedule_IsIndependentOfRequestOrder(t *testing.T) {
	paths := []string{"/a", "/b", "/a", "/c", "/a", "/b"}
	drawn := func(order []int, most int) (map[string][]string, int) {
		schedule := &network.Schedule{Seed: 7, Rate: 0.5, Most: most}
		found, hit := map[string][]string{}, 0
		n := network.New(nil, func(r network.Request) network.Fault {
			fault := schedule.Decide(r)
			found[r.HTTP.URL.Path] = append(found[r.HTTP.URL.Path], fault.String())
			if fault.Kind != network.None {
				hit++
			}
			return network.Fault{Kind: network.Refused}
		})
		for _, i := range order {
			_, _ = n.RoundTrip(httptest.NewRequest(http.MethodGet, "http://sim"+paths[i], nil))
		}
		return found, hit
	}
	one, hits := drawn([]int{0, 1, 2, 3, 4, 5}, 0)
	other, _ := drawn([]int{3, 1, 5, 0, 2, 4}, 0)
	for path, want := range one {
		if strings.Join(want, ",") != strings.Join(other[path], ",") {
			t.Errorf("%s: %v, and in another order %v", path, want, other[path])
		}
	}
	if hits < 2 {
		t.Fatalf("%d hits: the seed shows nothing", hits)
	}
	if _, hits := drawn([]int{0, 1, 2, 3, 4, 5}, 1); hits != 1 {
		t.Errorf("%d hits, and one is the most", hits)
	}
}

func TestOnce_FailsOnlyNthRequestOfOperation(t *testing.T) {
	decide := network.Once("PutParameter", 2, network.Fault{Kind: network.Cut})
	var got []string
	for _, operation := range []string{"PutParameter", "GetParameter", "PutParameter", "PutParameter"} {
		got = append(got, decide(network.Request{Operation: operation}).String())
	}
	if strings.Join(got, " ") != "none none cut none" {
		t.Error(got)
	}
}
