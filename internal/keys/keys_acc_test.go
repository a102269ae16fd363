package keys_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/memberlist"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/acctest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
	"github.com/billetdev/terraform-provider-billet/internal/keys"
)

func TestMain(m *testing.M) { os.Exit(acctest.Main(m)) }

func TestEnsureSecret_ConcurrentCallsAgreeOnOneKey(t *testing.T) {
	cluster := acctest.SharedCluster(t)
	namespace := cluster.Namespace(t)
	client := keys.ClassifyingClient{SecretInterface: cluster.Admin.Secrets(namespace)}
	reported := make([]string, 50)
	made := make([]keys.Change, 50)
	var all sync.WaitGroup
	for i := range reported {
		all.Go(func() {
			result, err := keys.NewProvisioner(client, namespace, keys.Options{}).EnsureSecret(t.Context(), keys.Request{})
			if err != nil {
				t.Error(err)
			}
			reported[i], made[i] = result.Observation.Primary(), result.Change
		})
	}
	all.Wait()
	secret, err := client.Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	stored, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil || len(stored) != 1 {
		t.Fatalf("%d keys: %v", len(stored), err)
	}
	for _, fingerprint := range reported {
		if fingerprint != keys.Fingerprint(stored[0]) {
			t.Errorf("reported %s, stored is %s", fingerprint, keys.Fingerprint(stored[0]))
		}
	}
	if n := len(slices.DeleteFunc(made, func(m keys.Change) bool { return m == keys.NoChange })); n != 1 {
		t.Errorf("%d callers report that they made the Secret, want one", n)
	}
}

func TestRun_RestoresADeletedSecretOnARealServer(t *testing.T) {
	cluster := acctest.SharedCluster(t)
	namespace := cluster.Namespace(t)
	client := keys.ClassifyingClient{SecretInterface: cluster.Admin.Secrets(namespace)}
	reports := make(chan error, 10)
	provisioner := keys.NewProvisioner(client, namespace, keys.Options{})
	delivered := make(chan [][]byte, 10)
	keys.NewSecretWatcher(client, namespace, keys.DefaultName, nil).Watch(t.Context().Done(), func(found [][]byte) { delivered <- found })
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go provisioner.Run(ctx, ensure(t, provisioner), reportingTo(reports))
	first := receive(t, delivered)
	if err := client.Delete(t.Context(), keys.DefaultName, metav1.DeleteOptions{}); err != nil {
		t.Fatal(err)
	}
	restored, ok := receive(t, reports).(*keys.RestoredError)
	if !ok || !restored.Deleted || restored.Fingerprint != keys.Fingerprint(first[0]) {
		t.Errorf("reported %v", restored)
	}
	secret, err := client.Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
	if err != nil || string(secret.Data["keys"]) != string(keys.FormatKeys(first)) {
		t.Errorf("other keys than before: %v", err)
	}
}

func TestRun_NamesWhoEmptiedTheSecret(t *testing.T) {
	cluster := acctest.SharedCluster(t)
	namespace := cluster.Namespace(t)
	client := keys.ClassifyingClient{SecretInterface: cluster.Admin.Secrets(namespace)}
	reports := make(chan error, 10)
	provisioner := keys.NewProvisioner(client, namespace, keys.Options{})
	ensured := ensure(t, provisioner)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go provisioner.Run(ctx, ensured, reportingTo(reports))
	before, err := client.Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	emptied := before.DeepCopy()
	emptied.Data, emptied.Labels = nil, map[string]string{"pruned": "yes"}
	if _, err := client.Update(t.Context(), emptied, metav1.UpdateOptions{FieldManager: "janitor"}); err != nil {
		t.Fatal(err)
	}
	restored, ok := receive(t, reports).(*keys.RestoredError)
	if !ok || restored.Deleted || restored.By != "janitor" || restored.UID != before.UID {
		t.Errorf("reported %+v", restored)
	}
}

func TestDeleteAccepted_HonorsRealPreconditionsAndFinalizers(t *testing.T) {
	cluster := acctest.SharedCluster(t)
	namespace := cluster.Namespace(t)
	client := keys.ClassifyingClient{SecretInterface: cluster.Admin.Secrets(namespace)}
	made, err := keys.NewProvisioner(client, namespace, keys.Options{}).EnsureSecret(t.Context(), keys.Request{})
	if err != nil || made.Writes.Outcome() != failure.Written {
		t.Fatalf("%+v, %v", made, err)
	}
	deletion := keys.Deletion{UID: made.Observation.UID, Accepted: made.Observation.Primary()}
	remove := func() (keys.Deleted, error) {
		return keys.DeleteAccepted(t.Context(), client, namespace, keys.DefaultName, deletion)
	}
	edit := func(manager string, change func(*corev1.Secret)) {
		t.Helper()
		secret, err := client.Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
		if err == nil {
			change(secret)
			_, err = client.Update(t.Context(), secret, metav1.UpdateOptions{FieldManager: manager})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	var old []byte
	edit("kubectl-edit", func(s *corev1.Secret) {
		old = s.Data["keys"]
		s.Data["keys"] = keys.FormatKeys([][]byte{[]byte("0123456789abcdef")})
	})
	var refusal *keys.NotAcceptedError
	if _, err := remove(); !errors.As(err, &refusal) || refusal.By != "kubectl-edit" || refusal.Recreated {
		t.Errorf("rotated: %v", err)
	}
	edit("kubectl-edit", func(s *corev1.Secret) {
		s.Data["keys"], s.Finalizers = old, []string{"example.com/hold"}
	})
	racing := editing{client, func() { edit("other", func(s *corev1.Secret) { s.Labels["a"] = "b" }) }}
	deleted, err := keys.DeleteAccepted(t.Context(), &racing, namespace, keys.DefaultName, deletion)
	if err != nil || deleted.Outcome != keys.Deleting || deleted.Since.IsZero() ||
		!slices.Equal(deleted.Finalizers, []string{"example.com/hold"}) || len(deleted.Writes) != 2 {
		t.Errorf("with a finalizer, after a race: %+v, %v", deleted, err)
	}
	again, err := remove()
	if err != nil || again.Outcome != keys.Deleting || len(again.Writes) != 0 {
		t.Errorf("once more: %+v, %v", again, err)
	}
	var deleting *keys.DeletingError
	if _, err := keys.NewProvisioner(client, namespace, keys.Options{}).EnsureSecret(t.Context(), keys.Request{}); !errors.As(err, &deleting) {
		t.Errorf("ensured: %v", err)
	}
	edit("finalizer", func(s *corev1.Secret) { s.Finalizers = nil })
	back, err := keys.NewProvisioner(client, namespace, keys.Options{}).
		EnsureSecret(t.Context(), keys.Request{Deleted: deleted.Keys})
	if err != nil || back.Action != keys.Restore || back.Observation.Primary() != deletion.Accepted || back.Observation.UID == made.Observation.UID {
		t.Errorf("put back: %+v, %v", back, err)
	}
	if _, err := remove(); !errors.As(err, &refusal) || !refusal.Recreated {
		t.Errorf("another Secret: %v", err)
	}
	deletion.UID = back.Observation.UID
	if deleted, err := remove(); err != nil || deleted.Outcome != keys.Gone {
		t.Errorf("%+v, %v", deleted, err)
	}
}

// editing calls before ahead of the first delete.
type editing struct {
	keys.DeleteClient
	before func()
}

func (e *editing) Delete(ctx context.Context, name string, options metav1.DeleteOptions) error {
	if e.before != nil {
		e.before()
		e.before = nil
	}
	return e.DeleteClient.Delete(ctx, name, options)
}

func TestRun_RestoresAKeyThatWasRotatedAndThenDeleted(t *testing.T) {
	cluster := acctest.SharedCluster(t)
	namespace := cluster.Namespace(t)
	client := keys.ClassifyingClient{SecretInterface: cluster.Admin.Secrets(namespace)}
	reports := make(chan error, 100)
	// A different process of this provider created the Secret.
	if _, err := keys.NewProvisioner(client, namespace, keys.Options{}).EnsureSecret(t.Context(), keys.Request{}); err != nil {
		t.Fatal(err)
	}
	provisioner := keys.NewProvisioner(client, namespace, keys.Options{})
	ensured := ensure(t, provisioner)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for round := range 20 {
		secret, err := client.Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
		if err != nil {
			t.Fatal(err)
		}
		key, err := keys.GenerateKey()
		if err != nil {
			t.Fatal(err)
		}
		secret.Data["keys"] = keys.FormatKeys([][]byte{key})
		if _, err := client.Update(t.Context(), secret, metav1.UpdateOptions{FieldManager: "rotator"}); err != nil {
			t.Fatal(err)
		}
		if err := client.Delete(t.Context(), keys.DefaultName, metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		if round == 0 { // the first rotated key is deleted before the watch starts
			go provisioner.Run(ctx, ensured, reportingTo(reports))
		}
		restored, ok := receive(t, reports).(*keys.RestoredError)
		// If Run read the rotated key before the deletion, Run blames no manager.
		if !ok || restored.Fingerprint != keys.Fingerprint(key) || restored.By != "rotator" && restored.By != "" {
			t.Fatalf("reported %+v, want %s", restored, keys.Fingerprint(key))
		}
	}
}

func ensure(t *testing.T, provisioner *keys.Provisioner) keys.Result {
	t.Helper()
	result, err := provisioner.EnsureSecret(t.Context(), keys.Request{})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

// reportingTo names the field manager that the API server derives from client-go's user agent.
func reportingTo(reports chan<- error) keys.RunOptions {
	return keys.RunOptions{Report: func(err error) { reports <- err }, FieldManager: filepath.Base(os.Args[0])}
}

func receive[T any](t *testing.T, from <-chan T) T {
	t.Helper()
	select {
	case value := <-from:
		return value
	case <-time.After(20 * time.Second):
		t.Fatal("nothing came within 20 seconds")
		panic("unreachable")
	}
}

func TestEnsureSecret_GeneratesAKeyThatMemberlistAccepts(t *testing.T) {
	cluster := acctest.SharedCluster(t)
	namespace := cluster.Namespace(t)
	client := keys.ClassifyingClient{SecretInterface: cluster.Admin.Secrets(namespace)}
	if _, err := keys.NewProvisioner(client, namespace, keys.Options{}).EnsureSecret(t.Context(), keys.Request{}); err != nil {
		t.Fatal(err)
	}
	secret, err := client.Get(t.Context(), keys.DefaultName, metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	shared, err := keys.ParseKeys(secret.Data["keys"])
	if err != nil {
		t.Fatal(err)
	}
	other, err := keys.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	first := node(t, "first", shared[0])
	seed := []string{net.JoinHostPort("127.0.0.1", fmt.Sprint(first.LocalNode().Port))}
	for _, name := range []string{"second", "third"} {
		if _, err := node(t, name, shared[0]).Join(seed); err != nil {
			t.Errorf("%s has the key and cannot join: %v", name, err)
		}
	}
	if n, err := node(t, "stranger", other).Join(seed); err == nil || n != 0 {
		t.Errorf("a node with another key joined %d nodes", n)
	}
	// Join returns when the joining node has its response, which may be before the other node has merged.
	for end := time.Now().Add(20 * time.Second); first.NumMembers() < 3 && time.Now().Before(end); {
		time.Sleep(10 * time.Millisecond)
	}
	if first.NumMembers() != 3 {
		t.Errorf("%d members, want the three with the key", first.NumMembers())
	}
}

func node(t *testing.T, name string, key []byte) *memberlist.Memberlist {
	t.Helper()
	config := memberlist.DefaultLocalConfig()
	config.Name, config.BindAddr, config.BindPort, config.AdvertisePort = name, "127.0.0.1", 0, 0
	config.SecretKey, config.LogOutput = key, t.Output()
	list, err := memberlist.Create(config)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = list.Shutdown() })
	return list
}
