package keys

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	kubetesting "k8s.io/client-go/testing"
)

// late is a fixture whose watch lags: the watch delivers only the events that the test sends.
type late struct {
	*fixture
	watch *watch.RaceFreeFakeWatcher
	said  reports
}

func newLate(secret *corev1.Secret) *late {
	l := &late{watch: watch.NewRaceFreeFake()}
	l.fixture = newFixture(setup{Report: l.said.add}, secret)
	l.PrependWatchReactor("secrets", func(kubetesting.Action) (bool, watch.Interface, error) {
		return true, l.watch, nil
	})
	return l
}

// version returns the Secret at a resourceVersion, with the key unless the key is nil.
func version(key []byte, version string) *corev1.Secret {
	secret := secretWith("")
	if key != nil {
		secret = secretWith(line(key))
	}
	secret.UID, secret.ResourceVersion = "uid", version
	return secret
}

func (l *late) now(t *testing.T, secret *corev1.Secret) {
	t.Helper()
	var err error
	if secret == nil {
		err = l.tracker.Delete(secrets, namespace, DefaultName)
	} else {
		err = l.tracker.Update(secrets, secret, namespace)
	}
	if err != nil {
		t.Fatal(err)
	}
}

func (l *late) restored(t *testing.T) []string {
	t.Helper()
	var keys []string
	for _, err := range l.said.all() {
		var restored *RestoredError
		if !errors.As(err, &restored) {
			t.Fatalf("reported %v", err)
		}
		keys = append(keys, restored.Fingerprint)
	}
	return keys
}

func TestRun_RestoresTheLatestKeys(t *testing.T) {
	for name, loss := range map[string]*corev1.Secret{"deleted": nil, "emptied": version(nil, "10")} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLate(version(keyW, "7"))
				running(t, l.fixture, func(context.Context) {
					l.now(t, version(keyV, "9"))
					l.now(t, loss)
					l.watch.Modify(version(keyW, "8")) // an older event, which makes Run read
					settle()
					for _, verb := range l.verbs() {
						if verb == "create" || verb == "update" {
							t.Fatalf("requests %v before the watch has shown which keys were lost", l.verbs())
						}
					}
					l.watch.Modify(version(keyV, "9"))
					if loss == nil {
						l.watch.Delete(version(keyV, "9"))
					} else {
						l.watch.Modify(loss)
					}
					settle()
					if got := string(l.stored(t).Data["keys"]); got != line(keyV) {
						t.Errorf("put back another key than the last one: %q", got)
					}
				})
				if got := l.restored(t); !slices.Equal(got, []string{Fingerprint(keyV)}) {
					t.Errorf("reported %v", got)
				}
			})
		})
	}
}

func TestRun_RestoresEvenIfTheWatchStalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLate(version(keyW, "7"))
		running(t, l.fixture, func(context.Context) {
			l.now(t, version(keyV, "9"))
			l.now(t, nil)
			l.watch.Modify(version(keyV, "9"))
			settle()
			if slices.Contains(l.verbs(), "create") {
				t.Errorf("requests %v", l.verbs())
			}
			time.Sleep(2 * firstRetry)
			if got := string(l.stored(t).Data["keys"]); got != line(keyV) {
				t.Errorf("another key than the last one that was shown: %q", got)
			}
		})
	})
}

// A different writer recreates the Secret with a different key, and deletes it at once.
func TestRun_RestoresTheKeysOfARecreatedSecret(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLate(version(keyW, "7"))
		running(t, l.fixture, func(context.Context) {
			second := version(keyV, "9")
			second.UID = types.UID("second")
			l.now(t, second)
			l.watch.Delete(version(keyW, "8"))
			settle()
			l.now(t, nil)
			l.watch.Add(second)
			settle()
			if slices.Contains(l.verbs(), "create") {
				t.Errorf("requests %v before the watch has shown the end of the second one", l.verbs())
			}
			l.watch.Delete(second)
			settle()
			if got := string(l.stored(t).Data["keys"]); got != line(keyV) {
				t.Errorf("put back %q", got)
			}
		})
	})
}

func TestRun_RestoresAfterFinalizersComplete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLate(version(keyW, "7"))
		ending, now := version(keyW, "8"), metav1.Now()
		ending.DeletionTimestamp, ending.Finalizers = &now, []string{"example.com/hold"}
		running(t, l.fixture, func(context.Context) {
			l.now(t, ending)
			l.watch.Modify(ending)
			time.Sleep(5 * time.Minute)
			var deleting *DeletingError
			if said := l.said.all(); len(said) != 1 || !errors.As(said[0], &deleting) {
				t.Errorf("reported %v, want the deletion once", said)
			}
			l.now(t, nil)
			l.watch.Delete(ending)
			settle()
			if got := string(l.stored(t).Data["keys"]); got != line(keyW) {
				t.Errorf("after the deletion: %q", got)
			}
		})
	})
}

func managed(manager, fields string, at int64) metav1.ManagedFieldsEntry {
	when := metav1.NewTime(time.Unix(at, 0))
	return metav1.ManagedFieldsEntry{
		Manager: manager, Time: &when, FieldsV1: metav1.NewFieldsV1(fields),
	}
}

// The API server updates the time of this provider's entry when a different manager takes the keys.
func TestRun_NeverBlamesItsOwnFieldManager(t *testing.T) {
	const keys, both, label = `{"f:data":{".":{},"f:keys":{}}}`,
		`{"f:data":{".":{},"f:keys":{}},"f:metadata":{"f:labels":{"f:app":{}}}}`,
		`{"f:metadata":{"f:labels":{"f:app":{}}}}`
	for name, test := range map[string]struct {
		manager string
		after   []metav1.ManagedFieldsEntry
		want    string
	}{
		"rotated by another": {"", []metav1.ManagedFieldsEntry{managed("kubectl", keys, 2), managed("self", label, 2)}, "kubectl"},
		"emptied":            {"", []metav1.ManagedFieldsEntry{managed("self", label, 2)}, ""},
		"rotated by another run of itself": {"self", []metav1.ManagedFieldsEntry{managed("self", both, 3)},
			""},
		"and by another before that": {"self", []metav1.ManagedFieldsEntry{managed("kubectl", label, 2),
			managed("self", both, 3)}, "kubectl"},
		"another, not known": {"", []metav1.ManagedFieldsEntry{managed("self", both, 3)}, "self"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				before := version(keyW, "7")
				before.ManagedFields = []metav1.ManagedFieldsEntry{managed("self", both, 1)}
				l := newLate(before)
				l.FieldManager = test.manager
				if _, err := l.ensure(t.Context(), Input{}); err != nil {
					t.Fatal(err)
				}
				running(t, l.fixture, func(context.Context) {
					after := version(keyV, "9")
					after.ManagedFields = test.after
					l.now(t, nil)
					l.watch.Modify(after)
					l.watch.Delete(after)
					settle()
				})
				said := l.said.all()
				var restored *RestoredError
				if len(said) != 1 || !errors.As(said[0], &restored) || restored.By != test.want ||
					restored.Fingerprint != Fingerprint(keyV) {
					t.Errorf("reported %+v, want the manager %q", said, test.want)
				}
			})
		})
	}
}

func TestRun_KeepsARotationThatTheWatchShowsDuringARead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLate(version(keyW, "7"))
		running(t, l.fixture, func(context.Context) {
			// The read returns the old key, after the watch has delivered the rotation and the deletion.
			l.once("get", func() (bool, runtime.Object, error) {
				l.now(t, nil)
				l.watch.Modify(version(keyV, "9"))
				l.watch.Delete(version(keyV, "9"))
				time.Sleep(time.Millisecond)
				return true, version(keyW, "8"), nil
			})
			l.watch.Modify(version(keyW, "8"))
			settle()
		})
		if got := l.restored(t); !slices.Equal(got, []string{Fingerprint(keyV)}) {
			t.Errorf("restored %v, want the rotated key", got)
		}
	})
}

func TestRun_LabelsARecreatedSecretAfterAConflict(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{Metadata: Metadata{Labels: map[string]string{"team": "net"}}}, version(keyW, "7"))
		if _, err := f.ensure(t.Context(), Input{}); err != nil {
			t.Fatal(err)
		}
		recreated := version(keyW, "9")
		recreated.UID = "second"
		if err := f.tracker.Update(secrets, recreated, namespace); err != nil {
			t.Fatal(err)
		}
		f.once("update", func() (bool, runtime.Object, error) {
			return true, nil, apierrors.NewConflict(resource, DefaultName, errors.New("changed"))
		})
		running(t, f, func(context.Context) {})
		if got := f.stored(t).Labels["team"]; got != "net" {
			t.Errorf("the label is %q", got)
		}
	})
}
