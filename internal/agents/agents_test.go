package agents

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/billetdev/terraform-provider-billet/internal/connect/connecttest"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kube"
	"github.com/billetdev/terraform-provider-billet/internal/connect/kubeconfig"
	"github.com/billetdev/terraform-provider-billet/internal/connect/setting"
)

// server serves lists without a network, so that synctest can simulate minutes and wrong clocks.
// The resource's acceptance tests run the same code against a real API server.
type server struct {
	agents int
	// skew is how far the server's clock is ahead of the runner's clock.
	skew time.Duration
	// reported returns the runner's time of an agent's last heartbeat.
	reported func(agent int) time.Time
	// nodeFields holds further JSON fields of a Node, by the node's number.
	nodeFields map[int]string
	// withoutInfo lists the nodes that have no AntreaAgentInfo.
	withoutInfo []int
	// intercept, if set, returns true after it has responded in place of the server.
	intercept func(http.ResponseWriter, *http.Request) bool
	requests  int
}

func (s *server) RoundTrip(r *http.Request) (*http.Response, error) {
	s.requests++
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Date", time.Now().Add(s.skew).UTC().Format(http.TimeFormat))
	if s.intercept != nil && s.intercept(w, r) {
		return w.Result(), nil
	}
	from, _ := strconv.Atoi(r.URL.Query().Get("continue"))
	limit, _ := strconv.Atoi(r.URL.Query().Get("limit"))
	to, next := s.agents, ""
	if limit > 0 && from+limit < to {
		to, next = from+limit, strconv.Itoa(from+limit)
	}
	kind := `"apiVersion":"v1","kind":"NodeList"`
	if listsAgents(r) {
		kind = `"apiVersion":"crd.antrea.io/v1beta1","kind":"AntreaAgentInfoList"`
	}
	var items []string
	for i := from; i < to; i++ {
		switch {
		case !listsAgents(r):
			items = append(items, fmt.Sprintf(`{"metadata":{"name":"node-%d"}%s}`, i, s.nodeFields[i]))
		case !slices.Contains(s.withoutInfo, i):
			items = append(items, fmt.Sprintf(`{"metadata":{"name":"node-%d","managedFields":
[{"time":%q,"fieldsV1":{"f:agentConditions":{}}}]},"agentConditions":[{}]}`,
				i, s.reported(i).Add(s.skew).UTC().Format(time.RFC3339)))
		}
	}
	fmt.Fprintf(w, `{%s,"metadata":{"continue":%q},"items":[%s]}`, kind, next, strings.Join(items, ","))
	return w.Result(), nil
}

func listsAgents(r *http.Request) bool { return strings.HasSuffix(r.URL.Path, "/antreaagentinfos") }

func (s *server) cluster(t *testing.T) *kube.Cluster {
	t.Helper()
	cluster, err := kube.Open(kubeconfig.Settings{Host: "https://prod.test"},
		setting.Process{Env: connecttest.Variables{}.Lookup, Transport: s})
	if err != nil {
		t.Fatal(err)
	}
	return cluster
}

func (s *server) check(t *testing.T) error {
	t.Helper()
	_, err := Check(t.Context(), s.cluster(t))
	return err
}

func named(names ...string) Nodes { return Nodes{Count: len(names), Names: names} }

func taints(keys ...string) string {
	var list []string
	for _, key := range keys {
		list = append(list, fmt.Sprintf(`{"key":%q,"effect":"NoSchedule"}`, key))
	}
	return `,"spec":{"taints":[` + strings.Join(list, ",") + `]}`
}

func ago(age time.Duration) func(int) time.Time {
	return func(int) time.Time { return time.Now().Add(-age) }
}

func respondStatus(w http.ResponseWriter, code int, reason string) bool {
	w.WriteHeader(code)
	fmt.Fprintf(w, `{"kind":"Status","apiVersion":"v1","status":"Failure","code":%d,"reason":%q}`, code, reason)
	return true
}

func wantSilent(t *testing.T, err error, want SilentError) {
	t.Helper()
	if silent, ok := errors.AsType[*SilentError](err); !ok || !reflect.DeepEqual(*silent, want) {
		t.Errorf("got %#v, want %+v", err, want)
	}
}

func wantUnread(t *testing.T, err error, cause string) {
	t.Helper()
	if err == nil || errors.As(err, new(*SilentError)) || !strings.Contains(err.Error(), cause) {
		t.Errorf("got %v, want a failed read with %q", err, cause)
	}
}

func TestCheck_UsesOnlyTheServerClock(t *testing.T) {
	for _, skew := range []time.Duration{-time.Hour, 0, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			s := &server{agents: 2, skew: skew, reported: func(agent int) time.Time {
				return time.Now().Add(-MaxSilence - time.Duration(agent)*time.Second)
			}}
			wantSilent(t, s.check(t), SilentError{Agents: 2, Silent: named("node-1")})
		})
	}
}

func TestCheck_ReadsLargeClusterInPagesAndNamesFewNodes(t *testing.T) {
	s := &server{agents: 5000, reported: func(agent int) time.Time {
		return time.Now().Add(-time.Duration(agent/4990) * time.Hour)
	}}
	wantSilent(t, s.check(t), SilentError{Agents: 5000, Silent: Nodes{Count: 10,
		Names: []string{"node-4990", "node-4991", "node-4992", "node-4993", "node-4994"}}})
	if s.requests != 20 {
		t.Errorf("%d requests, want 10 pages of each list", s.requests)
	}
}

func TestCheck_IgnoresOnlyNodesThatAreOff(t *testing.T) {
	const unreachable = "node.kubernetes.io/unreachable"
	s := &server{agents: 8, reported: ago(time.Hour), nodeFields: map[int]string{
		0: taints(unreachable, "node.cloudprovider.kubernetes.io/shutdown"),
		1: taints("node.kubernetes.io/out-of-service"),
		2: `,"spec":{"taints":[{"key":"node.kubernetes.io/out-of-service","value":"nodeshutdown",` +
			`"effect":"NoExecute","timeAdded":"2026-01-01T00:00:00Z"}]}`,
		3: taints(unreachable),
		4: taints("node.kubernetes.io/not-ready", "node.kubernetes.io/unschedulable"),
		5: taints("ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted"),
		6: taints("example.com/shutdown", "out-of-service"),
		7: `,"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"}`,
	}}
	wantSilent(t, s.check(t), SilentError{Agents: 5, Silent: named("node-3", "node-4", "node-5", "node-6", "node-7")})
}

func TestCheck_CountsTaintedNodeOnlyIfReady(t *testing.T) {
	with := func(kind, status string) string {
		return taints("node.kubernetes.io/out-of-service") +
			fmt.Sprintf(`,"status":{"conditions":[{"type":%q,"status":%q,"reason":"any"}]}`, kind, status)
	}
	s := &server{agents: 4, reported: ago(time.Hour), nodeFields: map[int]string{
		0: with("Ready", "True"), 1: with("Ready", "False"), 2: with("Ready", "Unknown"), 3: with("DiskPressure", "True"),
	}}
	unchecked, err := Check(t.Context(), s.cluster(t))
	wantSilent(t, err, SilentError{Agents: 1, Silent: named("node-0")})
	if got, want := unchecked.Off.String(), "node-1, node-2, node-3"; got != want {
		t.Errorf("skipped %q, want %q", got, want)
	}
}

func TestCheck_ReportsRunningNodesWithoutAgentInfo(t *testing.T) {
	s := &server{agents: 600, reported: ago(0), withoutInfo: []int{1, 2, 3, 4, 5, 6, 599},
		nodeFields: map[int]string{2: taints("node.kubernetes.io/out-of-service")}}
	unchecked, err := Check(t.Context(), s.cluster(t))
	unmonitored := unchecked.Unmonitored
	if want := "node-1, node-3, node-4, node-5, node-599 and 1 more"; err != nil || unmonitored.String() != want {
		t.Errorf("got %q and %v, want %q", unmonitored.String(), err, want)
	}
}

func TestCheck_StartsAgainAfterExpiredContinueToken(t *testing.T) {
	for _, expiries := range []int{maxSurveys - 1, maxSurveys} {
		left := expiries
		s := &server{agents: 501, reported: ago(time.Hour), intercept: func(w http.ResponseWriter, r *http.Request) bool {
			if !listsAgents(r) || !r.URL.Query().Has("continue") || left == 0 {
				return false
			}
			left--
			return respondStatus(w, http.StatusGone, "Expired")
		}}
		err := s.check(t)
		if expiries == maxSurveys {
			wantUnread(t, err, "Expired")
		} else if err == nil || err.Error() != "501 of 501 Antrea agents have not reported" {
			t.Errorf("got %v, want each agent counted once", err)
		}
	}
}

func TestCheck_NeverPassesWithoutReadingHeartbeats(t *testing.T) {
	for cause, intercept := range map[string]func(http.ResponseWriter, *http.Request) bool{
		"no Date header": func(w http.ResponseWriter, _ *http.Request) bool {
			w.Header().Del("Date")
			return false
		},
		"cannot list API groups": func(w http.ResponseWriter, r *http.Request) bool {
			return strings.HasPrefix(r.URL.Path, "/apis") && respondStatus(w, http.StatusNotFound, "NotFound")
		},
		"cannot list nodes": func(w http.ResponseWriter, r *http.Request) bool {
			return !listsAgents(r) && respondStatus(w, http.StatusNotFound, "NotFound")
		},
		"an object without kind": func(w http.ResponseWriter, r *http.Request) bool {
			if listsAgents(r) {
				fmt.Fprint(w, "{}")
			}
			return listsAgents(r)
		},
	} {
		s := &server{agents: 1, reported: ago(0), intercept: intercept}
		wantUnread(t, s.check(t), cause)
	}
}

// await runs Await with the resource's default limit, and returns the simulated duration.
func (s *server) await(t *testing.T) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	began := time.Now()
	err := Await(ctx, s.cluster(t))
	return time.Since(began), err
}

// everyMinute makes agent n report n+1 seconds from now, and once a minute before and after that.
func everyMinute() func(int) time.Time {
	began := time.Now()
	return func(agent int) time.Time {
		earlier := began.Add(time.Duration(agent+1)*time.Second - 2*time.Minute)
		return earlier.Add(time.Since(earlier).Truncate(time.Minute))
	}
}

// The first two agents report so soon after the write that only their next heartbeats count.
func TestAwait_DoesNotCountHeartbeatInFlight(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{agents: 60, skew: -time.Hour, reported: everyMinute()}
		if took, err := s.await(t); err != nil || took != 62*time.Second {
			t.Errorf("ended after %s with %v", took, err)
		}
	})
}

func TestAwait_StopsWaitingForNodeThatIsSwitchedOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		off := time.Now().Add(2 * time.Minute)
		s := &server{agents: 1, reported: ago(time.Hour)}
		s.intercept = func(http.ResponseWriter, *http.Request) bool {
			if !time.Now().Before(off) {
				s.nodeFields = map[int]string{0: taints("node.cloudprovider.kubernetes.io/shutdown")}
			}
			return false
		}
		if took, err := s.await(t); err != nil || took != 2*time.Minute {
			t.Errorf("ended after %s with %v", took, err)
		}
	})
}

func TestAwait_OutlastsFailedReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		back := time.Now().Add(30 * time.Second)
		s := &server{agents: 3, reported: everyMinute(), intercept: func(w http.ResponseWriter, _ *http.Request) bool {
			return time.Now().Before(back) && respondStatus(w, http.StatusInternalServerError, "InternalError")
		}}
		if _, err := s.await(t); err != nil {
			t.Error(err)
		}
	})
}

func TestAwait_ReturnsResultOfLastRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{agents: 1, reported: ago(time.Hour)}
		_, err := s.await(t)
		wantSilent(t, err, SilentError{Agents: 1, Silent: named("node-0")})

		denied := time.Now().Add(time.Minute)
		s.intercept = func(w http.ResponseWriter, _ *http.Request) bool {
			return time.Now().After(denied) && respondStatus(w, http.StatusForbidden, "Forbidden")
		}
		_, err = s.await(t)
		wantUnread(t, err, "Forbidden")
	})
}
