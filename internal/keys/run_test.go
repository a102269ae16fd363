package keys

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kubetesting "k8s.io/client-go/testing"
)

// reports collects what Run reports.
type reports struct {
	mu   sync.Mutex
	errs []error
}

func (r *reports) add(err error) { r.mu.Lock(); r.errs = append(r.errs, err); r.mu.Unlock() }

func (r *reports) all() []error { r.mu.Lock(); defer r.mu.Unlock(); return slices.Clone(r.errs) }

// running calls during while Run runs. The caller must be in a synctest bubble.
func running(t *testing.T, f *fixture, during func(ctx context.Context)) {
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { f.run(ctx); close(done) }()
	settle()
	during(ctx)
	cancel()
	<-done
	settle()
}

// settle advances the fake time until the informer and the queue have caught up.
func settle() {
	for range 3 {
		time.Sleep(200 * time.Millisecond)
		synctest.Wait()
	}
}

func TestRun_RestoresLostKeysAndReportsEachRestore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said reports
		f := newFixture(setup{Report: said.add}, secretWith(line(keyW)))
		client := f.Secrets(namespace)
		running(t, f, func(ctx context.Context) {
			if err := client.Delete(ctx, DefaultName, metav1.DeleteOptions{}); err != nil {
				t.Fatal(err)
			}
			settle()
			if got := string(f.stored(t).Data["keys"]); got != line(keyW) {
				t.Fatalf("after the deletion: %q", got)
			}
			emptied := f.stored(t).DeepCopy()
			emptied.Data = nil
			if _, err := client.Update(ctx, emptied, metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
			settle()
			if got := string(f.stored(t).Data["keys"]); got != line(keyW) {
				t.Fatalf("after the emptying: %q", got)
			}
		})
		var deleted []bool
		for _, err := range said.all() {
			var restored *RestoredError
			if !errors.As(err, &restored) || restored.Fingerprint != Fingerprint(keyW) {
				t.Fatalf("reported %v", err)
			}
			deleted = append(deleted, restored.Deleted)
		}
		if !slices.Equal(deleted, []bool{true, false}) {
			t.Errorf("reported deletions %v, want one, and then an emptied Secret", deleted)
		}
	})
}

func TestRun_WatchesOnlyItsSecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{}, secretWith(line(keyW)))
		running(t, f, func(context.Context) {})
		seen := 0
		for _, action := range f.Actions() {
			var restrictions kubetesting.ListRestrictions
			switch action := action.(type) {
			case kubetesting.ListAction:
				restrictions = action.GetListRestrictions()
			case kubetesting.WatchAction:
				restrictions.Fields = action.GetWatchRestrictions().Fields
			default:
				continue
			}
			seen++
			if got := restrictions.Fields.String(); got != "metadata.name="+DefaultName {
				t.Errorf("%s with field selector %q", action.GetVerb(), got)
			}
		}
		if seen < 2 {
			t.Errorf("%d LIST and WATCH requests seen", seen)
		}
	})
}

func TestRun_RetriesWithBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said reports
		var when []time.Duration
		f := newFixture(setup{Report: said.add})
		start := time.Now()
		f.PrependReactor("get", "secrets", func(kubetesting.Action) (bool, runtime.Object, error) {
			when = append(when, time.Since(start).Round(time.Second))
			return true, nil, apierrors.NewInternalError(errors.New("etcd"))
		})
		running(t, f, func(context.Context) { time.Sleep(4 * time.Minute) })
		want := []time.Duration{0, 5, 15, 35, 75, 135, 195}
		for i := range want {
			want[i] *= time.Second
		}
		if !slices.Equal(when, want) || len(said.all()) != len(want) {
			t.Errorf("tried at %v and reported %d, want %v", when, len(said.all()), want)
		}
	})
}

func TestRun_DoesNotPollInvalidData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said reports
		f := newFixture(setup{Report: said.add}, secretWith("garbage"))
		running(t, f, func(ctx context.Context) {
			time.Sleep(10 * time.Minute)
			gets := 0
			for _, verb := range f.verbs() {
				if verb == "get" {
					gets++
				}
			}
			if gets > 2 { // once at the start, once for the first event
				t.Errorf("%d reads of data that did not change", gets)
			}
			if _, err := f.Secrets(namespace).Update(ctx, secretWith(line(keyW)), metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
			settle()
			if err := f.tracker.Delete(secrets, namespace, DefaultName); err != nil {
				t.Fatal(err)
			}
			settle()
			if got := string(f.stored(t).Data["keys"]); got != line(keyW) {
				t.Errorf("the repaired keys were not restored: %q", got)
			}
		})
		reported := said.all()
		for _, err := range reported[:len(reported)-1] { // the last report is the restore
			if !errors.Is(err, ErrInvalidSecret) {
				t.Errorf("reported %v", err)
			}
		}
	})
}

func TestSecretWatcher_DeliversOnlyChangedValidKeys(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		client := f.Secrets(namespace)
		var got []string
		stop := make(chan struct{})
		NewSecretWatcher(client, namespace, DefaultName, nil).Watch(stop, func(keys [][]byte) {
			got = append(got, Fingerprint(keys[0]))
			keys[0][0] ^= 1 // changing the delivered keys must not affect the watcher
		})
		update := func(secret *corev1.Secret) {
			t.Helper()
			settle()
			if _, err := client.Update(t.Context(), secret, metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
		}
		settle()
		if _, err := client.Create(t.Context(), secretWith(""), metav1.CreateOptions{}); err != nil {
			t.Fatal(err)
		}
		update(secretWith(line(keyW)))
		labelled := secretWith("  " + line(keyW))
		labelled.Labels = map[string]string{"a": "b"}
		update(labelled)
		update(secretWith("garbage"))
		update(secretWith(line(keyV)))
		settle()
		if err := client.Delete(t.Context(), DefaultName, metav1.DeleteOptions{}); err != nil {
			t.Fatal(err)
		}
		settle()
		close(stop)
		settle()
		if want := []string{Fingerprint(keyW), Fingerprint(keyV)}; !slices.Equal(got, want) {
			t.Errorf("delivered %v, want %v", got, want)
		}
	})
}

func TestRun_NeverGeneratesAKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var said reports
		f := newFixture(setup{Report: said.add})
		running(t, f, func(context.Context) { time.Sleep(time.Minute) })
		if slices.Contains(f.verbs(), "create") || len(said.all()) == 0 {
			t.Errorf("requests %v, reported %v", f.verbs(), said.all())
		}
	})
}

func TestRun_DoesNotRevertLabels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{Metadata: Metadata{Labels: map[string]string{"team": "net"}}}, secretWith(line(keyW)))
		if _, err := f.ensure(t.Context(), Input{}); err != nil {
			t.Fatal(err)
		}
		running(t, f, func(ctx context.Context) {
			theirs := f.stored(t).DeepCopy()
			theirs.Labels["team"] = "platform"
			if _, err := f.Secrets(namespace).Update(ctx, theirs, metav1.UpdateOptions{}); err != nil {
				t.Fatal(err)
			}
			settle()
			if got := f.stored(t).Labels["team"]; got != "platform" {
				t.Errorf("the label is %q: another controller would go on for ever", got)
			}
		})
	})
}
