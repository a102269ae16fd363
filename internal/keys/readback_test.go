package keys

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kubetesting "k8s.io/client-go/testing"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

var secrets = corev1.SchemeGroupVersion.WithResource("secrets")

// lose carries out the next request with the verb, calls then, and responds with the error anyway.
func (f *fixture) lose(verb string, failed error, then func()) {
	done := false
	f.PrependReactor(verb, "secrets", func(action kubetesting.Action) (bool, runtime.Object, error) {
		if done {
			return false, nil, nil
		}
		done = true
		var err error
		switch action := action.(type) {
		case kubetesting.UpdateAction: // a create also satisfies this interface
			if verb == "create" {
				err = f.tracker.Add(action.GetObject())
			} else {
				err = f.tracker.Update(secrets, action.GetObject(), namespace)
			}
		case kubetesting.DeleteAction:
			err = f.tracker.Delete(secrets, namespace, DefaultName)
		}
		if then != nil {
			then()
		}
		return true, nil, errors.Join(err, failed)
	})
}

// writing returns one case for each kind of write that EnsureSecret makes.
func writing() map[string]struct {
	before *corev1.Secret
	input  Input
	verb   string
	action Action
	change Change
} {
	type row = struct {
		before *corev1.Secret
		input  Input
		verb   string
		action Action
		change Change
	}
	accepted := Fingerprint(keyW)
	return map[string]row{
		"create":   {nil, Input{}, "create", Provide, CreatedSecret},
		"fill":     {secretWith(""), Input{}, "update", Provide, FilledSecret},
		"rotate":   {secretWith(line(keyW)), rotating(), "update", Rotate, RewroteKeys},
		"promote":  {secretWith(line(keyW) + line(keyV)), Input{Prior: Prior{Accepted: accepted}, Settings: Settings{Promote: Fingerprint(keyV)}}, "update", Promote, RewroteKeys},
		"metadata": {secretWith(line(keyW)), Input{Prior: Prior{Accepted: accepted}}, "update", Keep, NoChange},
	}
}

func newWriting(before *corev1.Secret) *fixture {
	var objects []runtime.Object
	if before != nil {
		objects = append(objects, before.DeepCopy())
	}
	return newFixture(setup{Metadata: Metadata{Labels: map[string]string{"team": "net"}}}, objects...)
}

func lost() map[string]error {
	return map[string]error{
		"reset": io.ErrUnexpectedEOF, "500": apierrors.NewInternalError(errors.New("etcd")),
		"504": apierrors.NewTimeoutError("slow", 1), "deadline": context.DeadlineExceeded,
	}
}

func TestEnsureSecret_ConfirmsALostResponseWithOneRead(t *testing.T) {
	for name, test := range writing() {
		for how, failed := range lost() {
			t.Run(name+" "+how, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					f := newWriting(test.before)
					f.lose(test.verb, failed, nil)
					result, err := f.ensure(t.Context(), test.input)
					if err != nil || result.Action != test.action || result.Change != test.change {
						t.Errorf("%+v, %v", result, err)
					}
					if result.Writes.Outcome() != failure.Written || len(result.Writes) != 1 {
						t.Errorf("sent %v", result.Writes)
					}
					if want := []string{"get", test.verb, "get"}; !slices.Equal(f.verbs(), want) {
						t.Errorf("requests %v", f.verbs())
					}
				})
			})
		}
	}
}

func TestEnsureSecret_FailsIfTheReadBackFindsTheSecretTerminating(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		f.lose("create", io.ErrUnexpectedEOF, func() {
			secret := f.stored(t)
			secret.DeletionTimestamp = new(metav1.Now())
			if err := f.tracker.Update(secrets, secret, namespace); err != nil {
				t.Error(err)
			}
		})
		_, err := f.ensure(t.Context(), Input{})
		if !errors.As(err, new(*DeletingError)) || failure.WritesOf(err).Outcome() != failure.Written {
			t.Errorf("%v, sent %v", err, failure.WritesOf(err))
		}
	})
}

// The error must name the request whose outcome is unknown.
func TestEnsureSecret_ReportsDoubtIfTheReadBackFails(t *testing.T) {
	denied := apierrors.NewForbidden(resource, DefaultName, errors.New("RBAC"))
	for name, test := range writing() {
		for how, failed := range lost() {
			t.Run(name+" "+how, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					f := newWriting(test.before)
					f.lose(test.verb, failed, func() { f.fail("get", denied) })
					_, err := f.ensure(t.Context(), test.input)
					var doubt *InDoubtError
					if !errors.As(err, &doubt) || !errors.Is(err, failed) || !errors.Is(err, denied) {
						t.Fatalf("%v", err)
					}
					record := failure.WritesOf(err)
					want := "request to " + test.verb + " Secret " + namespace + "/" + DefaultName
					if record.Outcome() != failure.Unknown || doubt.Request != want || record[0].What != want {
						t.Errorf("in doubt is %q, sent %v", doubt.Request, record)
					}
				})
			})
		}
	}
}

func TestEnsureSecret_ReportsARefusedWrite(t *testing.T) {
	for name, test := range writing() {
		t.Run(name, func(t *testing.T) {
			f := newWriting(test.before)
			f.fail(test.verb, apierrors.NewForbidden(resource, DefaultName, errors.New("admission")))
			_, err := f.ensure(t.Context(), test.input)
			want := []string{"get", test.verb}
			if test.verb == "create" {
				want = append(want, "get") // another writer may have won
			}
			if !apierrors.IsForbidden(err) || failure.WritesOf(err).Outcome() != failure.Refused ||
				!slices.Equal(f.verbs(), want) {
				t.Errorf("%v, sent %v, after %v", err, failure.WritesOf(err), f.verbs())
			}
		})
	}
	f := newFixture(setup{}, secretWith("garbage"))
	if _, err := f.ensure(t.Context(), Input{}); failure.WritesOf(err).Outcome() != failure.NotSent {
		t.Errorf("sent %v", failure.WritesOf(err))
	}
}

// An earlier attempt of the client may have arrived, whatever the last response says.
func TestEnsureSecret_TakesTheWriteOutcomeFromTheClient(t *testing.T) {
	forbidden := apierrors.NewForbidden(resource, DefaultName, errors.New("RBAC"))
	for want, cause := range map[failure.Outcome]error{failure.Refused: io.EOF, failure.Unknown: forbidden} {
		synctest.Test(t, func(t *testing.T) {
			f := newFixture(setup{})
			f.fail("create", &failure.Error{Outcome: want, Err: cause})
			_, err := f.ensure(t.Context(), Input{})
			if got := failure.WritesOf(err).Outcome(); got != want {
				t.Errorf("%v, want %v: %v", got, want, err)
			}
		})
	}
}

// A guard can refuse a request before it is sent.
func TestEnsureSecret_DoesNotReadBackAnUnsentWrite(t *testing.T) {
	f := newFixture(setup{})
	f.fail("create", &failure.Error{Outcome: failure.NotSent, Err: errors.New("not this cluster")})
	_, err := f.ensure(t.Context(), Input{})
	if err == nil || !strings.Contains(err.Error(), "not this cluster") || len(failure.WritesOf(err)) != 0 ||
		!slices.Equal(f.verbs(), []string{"get", "create"}) {
		t.Errorf("%v, sent %v, after %v", err, failure.WritesOf(err), f.verbs())
	}
}

// After a 500 the write is not sent again, and its outcome stays unknown.
func TestEnsureSecret_RetriesALostRequestButNotAServerError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		f.fail("create", apierrors.NewInternalError(errors.New("webhook")))
		_, err := f.ensure(t.Context(), Input{})
		if !apierrors.IsInternalError(err) || failure.WritesOf(err).Outcome() != failure.Unknown || errors.Is(err, ErrRace) ||
			!slices.Equal(f.verbs(), []string{"get", "create", "get"}) {
			t.Errorf("%v, sent %v, after %v", err, failure.WritesOf(err), f.verbs())
		}
	})
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		f.once("create", func() (bool, runtime.Object, error) { return true, nil, io.ErrUnexpectedEOF })
		result, err := f.ensure(t.Context(), Input{})
		if err != nil || result.Change != CreatedSecret || result.Writes.Outcome() != failure.Written || len(result.Writes) != 2 {
			t.Fatalf("%+v, %v", result, err)
		}
		first := f.Actions()[1].(kubetesting.CreateAction).GetObject().(*corev1.Secret)
		if !slices.Equal(first.Data["keys"], f.stored(t).Data["keys"]) {
			t.Error("the retry sent a different key")
		}
	})
}

func TestEnsureSecret_ReadsBackAResponseWithDifferentKeys(t *testing.T) {
	bogus := func(uid string) *corev1.Secret {
		secret := secretWith(line(keyV))
		secret.UID, secret.ResourceVersion = "u", uid
		return secret
	}
	answers := func(f *fixture, stored, answer *corev1.Secret) {
		f.once("create", func() (bool, runtime.Object, error) { return true, answer, f.tracker.Add(stored) })
	}
	f := newFixture(setup{SuppliedKeys: [][]byte{keyX}})
	answers(f, secretWith(line(keyX)), bogus("1"))
	if result, err := f.ensure(t.Context(), Input{}); err != nil || result.Change != CreatedSecret ||
		result.Observation.Primary() != Fingerprint(keyX) || result.Writes.Outcome() != failure.Written {
		t.Errorf("stored as sent: %+v, %v", result, err)
	}
	f = newFixture(setup{SuppliedKeys: [][]byte{keyX}})
	answers(f, bogus("1"), bogus("1"))
	if result, err := f.ensure(t.Context(), Input{}); err != nil || result.Change != CreatedSecret ||
		result.Observation.Primary() != Fingerprint(keyV) || result.Writes.Outcome() != failure.Written {
		t.Errorf("changed by a webhook: %+v, %v", result, err)
	}
	f = newFixture(setup{SuppliedKeys: [][]byte{keyX}})
	answers(f, bogus("1"), bogus("1"))
	var changed *ChangedError
	_, err := f.ensure(t.Context(), Input{Reviewed: Reviewed{Primary: Fingerprint(keyX)}})
	if !errors.As(err, &changed) || failure.WritesOf(err).Outcome() != failure.Written {
		t.Errorf("changed by a webhook against the plan: %v, sent %v", err, failure.WritesOf(err))
	}
}

// A proxy may send an update twice, if the first server that it tried did not respond.
func TestEnsureSecret_RecognizesAWriteThatAProxySentTwice(t *testing.T) {
	conflict := apierrors.NewConflict(corev1.Resource("secrets"), DefaultName, errors.New("modified"))
	f := newFixture(setup{}, secretWith(line(keyW)))
	f.lose("update", conflict, nil)
	input := Input{Prior: Prior{Accepted: Fingerprint(keyW)}, Settings: Settings{Rotate: true}, Reviewed: Reviewed{NewKey: true}}
	result, err := f.ensure(t.Context(), input)
	if err != nil || result.Action != Rotate || result.Writes.Outcome() != failure.Written {
		t.Errorf("%v, %v: %v", result.Action, result.Writes, err)
	}
	// A supplied key proves nothing, because a different writer may have the same key.
	f = newFixture(setup{SuppliedKeys: [][]byte{[]byte("0123456789abcdef")}}, secretWith(line(keyW)))
	f.lose("update", conflict, nil)
	if result, err = f.ensure(t.Context(), input); !errors.As(err, new(*ChangedError)) {
		t.Errorf("%v, %v: %v", result.Action, result.Writes, err)
	}
}
