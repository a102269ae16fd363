package keys

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	kubetesting "k8s.io/client-go/testing"
)

func rotating() Input {
	return Input{Prior: Prior{Accepted: Fingerprint(keyW)}, Settings: Settings{Rotate: true}, Reviewed: Reviewed{NewKey: true}}
}

func TestEnsureSecret_RotatesWithAConditionalUpdate(t *testing.T) {
	before := secretWith(line(keyW) + line(keyV))
	before.Data["other"], before.UID = []byte("theirs"), "uid"
	f := newFixture(setup{}, before)
	result, err := f.ensure(t.Context(), rotating())
	if err != nil || result.Action != Rotate || result.Change != RewroteKeys {
		t.Fatalf("%+v, %v", result, err)
	}
	stored := f.stored(t)
	found, err := ParseKeys(stored.Data["keys"])
	if err != nil || len(found) != 1 || slices.Contains([]string{Fingerprint(keyW), Fingerprint(keyV)}, result.Observation.Primary()) ||
		Fingerprint(found[0]) != result.Observation.Primary() {
		t.Errorf("%d keys, primary %s, %v; want one new key", len(found), result.Observation.Primary(), err)
	}
	if string(stored.Data["other"]) != "theirs" || stored.UID != "uid" {
		t.Error("more than the keys was changed")
	}
	if want := []string{"get", "update"}; !slices.Equal(f.verbs(), want) {
		t.Errorf("requests %v, want %v", f.verbs(), want)
	}
	update := f.Actions()[1].(kubetesting.UpdateAction).GetObject().(*corev1.Secret)
	if update.ResourceVersion != "7" {
		t.Errorf("the update carries resourceVersion %q", update.ResourceVersion)
	}
}

func TestRun_RestoresTheKeyThatEnsureSecretRotatedTo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{}, secretWith(line(keyW)))
		result, err := f.ensure(t.Context(), rotating())
		if err != nil || result.Observation.Primary() == Fingerprint(keyW) {
			t.Errorf("%+v, %v", result, err)
		}
		// No read or event ever shows the rotated key to Run.
		if err := f.tracker.Delete(secrets, namespace, DefaultName); err != nil {
			t.Fatal(err)
		}
		running(t, f, func(context.Context) { time.Sleep(2 * watchPatience) })
		if found, err := ParseKeys(f.stored(t).Data["keys"]); err != nil || Fingerprint(found[0]) != result.Observation.Primary() {
			t.Errorf("Run did not restore the rotated key: %v", err)
		}
	})
}

func TestEnsureSecret_RotatesOnlyTheReviewedKeyAfterARace(t *testing.T) {
	conflict := apierrors.NewConflict(resource, DefaultName, nil)
	for name, test := range map[string]struct {
		left    string
		failure error
		verbs   []string
		change  bool
		action  Action
	}{
		"somebody edited a label":  {line(keyW), conflict, []string{"get", "update", "get", "update"}, false, Rotate},
		"somebody rotated the key": {line(keyV), conflict, []string{"get", "update", "get"}, true, 0},
		// After a conflict, the same key must have come from a different writer.
		"somebody rotated to that key": {line(keyX), conflict, []string{"get", "update", "get"}, false, Accept},
		"the answer was lost, no more": {line(keyX), io.ErrUnexpectedEOF, []string{"get", "update", "get"}, false, Rotate},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(setup{SuppliedKeys: [][]byte{keyX}}, secretWith(line(keyW)))
				f.once("update", func() (bool, runtime.Object, error) {
					left := secretWith(test.left)
					left.Labels = map[string]string{"theirs": "yes"}
					return true, nil, errors.Join(f.tracker.Update(
						corev1.SchemeGroupVersion.WithResource("secrets"), left, namespace),
						test.failure)
				})
				input := rotating()
				input.Reviewed.Primary, input.Reviewed.NewKey = Fingerprint(keyX), false
				result, err := f.ensure(t.Context(), input)
				var changed *ChangedError
				if errors.As(err, &changed) != test.change || !test.change && (err != nil || result.Action != test.action) {
					t.Errorf("%+v, %v", result, err)
				}
				if !slices.Equal(f.verbs(), test.verbs) {
					t.Errorf("requests %v, want %v", f.verbs(), test.verbs)
				}
				if got := f.stored(t); got.Labels["theirs"] != "yes" || test.change && string(got.Data["keys"]) != test.left {
					t.Error("what the other writer left is gone")
				}
			})
		})
	}
}

// This test runs in real time, because client-go keeps the time of its last error for the whole process.
func TestRun_ReportsADeniedListOrWatch(t *testing.T) {
	for _, verb := range []string{"list", "watch"} {
		said := make(chan error, 100)
		f := newFixture(setup{Report: func(err error) { said <- err }}, secretWith(line(keyW)))
		denied := apierrors.NewForbidden(resource, DefaultName, errors.New("RBAC"))
		if verb == "list" {
			f.fail("list", denied)
		} else {
			f.PrependWatchReactor("secrets", func(kubetesting.Action) (bool, watch.Interface, error) {
				return true, nil, denied
			})
		}
		ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
		done := make(chan struct{})
		go func() { f.run(ctx); close(done) }()
		var request *RequestError
		select {
		case err := <-said:
			if !errors.As(err, &request) || request.Verb != verb || !apierrors.IsForbidden(err) {
				t.Errorf("%s denied, reported %v", verb, err)
			}
		case <-done:
			t.Errorf("%s denied, and nothing reported", verb)
		}
		cancel()
		<-done
	}
}
