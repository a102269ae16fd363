package kubesim_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/kubeclient"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/kubesim"
	"github.com/billetdev/terraform-provider-billet/internal/simulate/network"
)

// watched returns the first count events of a watch that starts at the revision.
func (s *side) watched(t *testing.T, namespace, name, revision string, count int) []string {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, s.address+"/api/v1/namespaces/"+
		namespace+"/secrets?watch=true&fieldSelector=metadata.name%3D"+name+
		"&resourceVersion="+revision, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+s.tokens["admin"])
	if s.tokens["admin"] == "" {
		request.Header.Del("Authorization")
	}
	response, err := s.transport.RoundTrip(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var events []string
	for decoder := json.NewDecoder(response.Body); len(events) < count; {
		var event struct {
			Type   string          `json:"type"`
			Object json.RawMessage `json:"object"`
		}
		if err := decoder.Decode(&event); err != nil {
			t.Fatalf("after %d events: %v", len(events), err)
		}
		events = append(events, event.Type+" "+s.normal(t, event.Object))
	}
	return events
}

func TestWatch_EventsMatchRealServer(t *testing.T) {
	c := both(t)
	plain := map[string][]byte{"keys": []byte("one")}
	held := metav1.ObjectMeta{Finalizers: []string{"example.com/keep"}}
	steps := []step{
		{Verb: "create", Secret: corev1.Secret{Data: plain}},
		{Verb: "update", Secret: corev1.Secret{Data: map[string][]byte{"keys": []byte("two")}}},
		{Verb: "update", Secret: corev1.Secret{Data: map[string][]byte{"keys": []byte("two")}}},
		{Verb: "delete", Revision: -1},
		{Verb: "create", Secret: corev1.Secret{ObjectMeta: held, Data: plain}},
		{Verb: "delete", Revision: -1},
		{Verb: "update", Secret: corev1.Secret{Data: plain}},
	}
	told := map[*side][]string{}
	for _, s := range []*side{c.real, c.sim} {
		for _, one := range steps {
			one.User, one.Namespace, one.Name, one.UID = "admin", c.namespace, "watched", -1
			if got := s.run(t, one); got.Status >= 300 {
				t.Fatalf("%+v: %d %s", one, got.Status, got.Body)
			}
		}
		told[s] = s.watched(t, c.namespace, "watched", s.revisions[0], 5)
	}
	for i, want := range told[c.real] {
		if got := told[c.sim][i]; got != want {
			t.Errorf("event %d\nreal %s\nsimulated %s", i, want, got)
		}
	}
}

// clientset returns a real client-go client that reaches the cluster without a socket.
func clientset(t *testing.T, transport http.RoundTripper) *kubeclient.Client {
	t.Helper()
	client, err := kubeclient.New(&rest.Config{
		Host: "http://sim", BearerToken: kubesim.AdminToken, Transport: transport, QPS: -1,
		ContentConfig: rest.ContentConfig{ContentType: "application/json"},
	})
	if err != nil {
		t.Fatal(err)
	}
	return client
}

func TestCluster_SupportsProvisionerAndWatcher(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cluster := kubesim.New(kubesim.Options{})
		secrets := clientset(t, network.Direct(cluster)).Secrets("kube-system")
		stop, seen := make(chan struct{}), make(chan [][]byte, 8)
		keys.NewSecretWatcher(secrets, "kube-system", keys.DefaultName, nil).Watch(stop, func(k [][]byte) { seen <- k })
		if _, err := keys.NewProvisioner(secrets, "kube-system", keys.Options{}).EnsureSecret(t.Context(), keys.Request{}); err != nil {
			t.Fatal(err)
		}
		select {
		case got := <-seen:
			if stored := cluster.Secret("kube-system", "antrea-memberlist-keys"); stored == nil ||
				len(got) != 1 || string(keys.FormatKeys(got)) != string(stored.Data["keys"]) {
				t.Errorf("%d keys were seen, and the cluster holds other ones", len(got))
			}
		case <-time.After(time.Hour):
			t.Error("nothing was seen")
		}
		close(stop)
		synctest.Wait()
	})
}

func TestWatch_RejectsCompactedRevision(t *testing.T) {
	cluster := kubesim.New(kubesim.Options{})
	s := simulated(cluster)
	s.run(t, step{User: "admin", Verb: "create", Namespace: "default", Name: "a", UID: -1, Revision: -1})
	cluster.Compact()
	got := s.watched(t, "default", "a", "1", 1)[0]
	if !strings.HasPrefix(got, "ERROR") || !strings.Contains(got, `"code": 410`) {
		t.Error(got)
	}
}

func TestCluster_RestoresSnapshotAndForksIndependently(t *testing.T) {
	cluster := kubesim.New(kubesim.Options{})
	s := simulated(cluster)
	create := step{User: "admin", Verb: "create", Namespace: "default", Name: "a", UID: -1}
	s.run(t, create)
	before, snapshot := cluster.Secret("default", "a"), cluster.Snapshot()
	fork := cluster.Fork()
	if got := s.run(t, step{User: "admin", Verb: "delete", Namespace: "default", Name: "a",
		UID: -1, Revision: -1}); got.Status != http.StatusOK {
		t.Fatal(got)
	}
	if cluster.Secret("default", "a") != nil || fork.Secret("default", "a") == nil {
		t.Error("a fork shares what is written later")
	}
	cluster.Restore(snapshot)
	if after := cluster.Secret("default", "a"); after == nil || after.UID != before.UID ||
		after.ResourceVersion != before.ResourceVersion {
		t.Errorf("restored %+v", after)
	}
	if writes := cluster.Writes(); len(writes) != 2 || writes[1].Verb != "delete" ||
		writes[1].User != kubesim.Admin || writes[1].Before == nil || writes[1].After != nil {
		t.Errorf("%+v", writes)
	}
	if len(fork.Writes()) != 0 {
		t.Error("a fork begins with the log of another")
	}
}

// Each successful update appends one byte, so the final length shows whether a write was lost.
func TestUpdate_ConcurrentConditionalWritesAreNotLost(t *testing.T) {
	cluster := kubesim.New(kubesim.Options{})
	secrets := clientset(t, network.Direct(cluster)).Secrets("default")
	_, err := secrets.Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: "a"}, Data: map[string][]byte{"n": {}},
	}, metav1.CreateOptions{})
	if err != nil {
		t.Fatal(err)
	}
	var group sync.WaitGroup
	var done, conflicts atomic.Int64
	for range 8 {
		group.Go(func() {
			for range 25 {
				secret, err := secrets.Get(t.Context(), "a", metav1.GetOptions{})
				if err != nil {
					t.Error(err)
					return
				}
				secret.Data["n"] = append(secret.Data["n"], 'x')
				runtime.Gosched()
				switch _, err := secrets.Update(t.Context(), secret, metav1.UpdateOptions{}); {
				case err == nil:
					done.Add(1)
				case apierrors.IsConflict(err):
					conflicts.Add(1)
				default:
					t.Error(err)
				}
			}
		})
	}
	group.Wait()
	if got := int64(len(cluster.Secret("default", "a").Data["n"])); got != done.Load() {
		t.Errorf("%d successes, and %d are stored", done.Load(), got)
	}
	if conflicts.Load() == 0 {
		t.Error("nobody was in anybody's way: this shows nothing")
	}
}

func TestWatch_LeaksNoGoroutineAfterCancel(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		secrets := clientset(t, network.Direct(kubesim.New(kubesim.Options{}))).Secrets("default")
		stream, err := secrets.Watch(ctx, metav1.ListOptions{})
		if err != nil {
			t.Fatal(err)
		}
		cancel()
		for range stream.ResultChan() {
		}
		if !errors.Is(ctx.Err(), context.Canceled) {
			t.Error("the watch ended by itself")
		}
		synctest.Wait() // the synctest bubble ends only after all its goroutines
	})
}
