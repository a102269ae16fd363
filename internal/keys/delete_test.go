package keys

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kubetesting "k8s.io/client-go/testing"

	"github.com/billetdev/terraform-provider-billet/internal/acctest/leaktest"
	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

func accepted() *corev1.Secret {
	secret := secretWith(line(keyW))
	secret.UID = "uid"
	return secret
}

func (f *fixture) delete(t *testing.T) (Deleted, error) {
	return DeleteAccepted(t.Context(), ClassifyingClient{f.Secrets(namespace)}, namespace, DefaultName,
		Deletion{UID: "uid", Accepted: Fingerprint(keyW)})
}

func TestDeleteAccepted_DeletesWithPreconditionsAndReturnsTheKeys(t *testing.T) {
	f := newFixture(setup{}, accepted())
	deleted, err := f.delete(t)
	if err != nil || deleted.Outcome != Gone || deleted.Keys.Primary() != Fingerprint(keyW) ||
		deleted.Writes.Outcome() != failure.Written || !slices.Equal(f.verbs(), []string{"get", "delete"}) {
		t.Errorf("%+v, %v after %v", deleted, err, f.verbs())
	}
	options := f.Actions()[1].(kubetesting.DeleteAction).GetDeleteOptions()
	if p := options.Preconditions; p == nil || *p.UID != "uid" || *p.ResourceVersion != "7" {
		t.Errorf("preconditions %+v", p)
	}
	for _, verb := range []string{"%v", "%+v", "%#v"} {
		if text := fmt.Sprintf(verb, deleted); leaktest.Shows(text, keyW) {
			t.Errorf("%s prints the key", verb)
		}
	}
	deleted, err = f.delete(t)
	if err != nil || deleted.Outcome != WasGone || !deleted.Keys.Empty() || deleted.Writes.Outcome() != failure.NotSent {
		t.Errorf("once more: %+v, %v", deleted, err)
	}
}

func TestDeleteAccepted_RefusesADifferentSecretOrKey(t *testing.T) {
	rotated, other, empty, garbage := accepted(), accepted(), accepted(), accepted()
	rotated.Data["keys"] = []byte(line(keyV) + line(keyW))
	at := metav1.NewTime(time.Unix(1700000000, 0))
	rotated.ManagedFields = []metav1.ManagedFieldsEntry{
		{Manager: "terraform", Time: &at, FieldsV1: metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{}}}`)},
		{Manager: "kubectl-edit", Time: &at, FieldsV1: metav1.NewFieldsV1(`{"f:data":{"f:keys":{}}}`)},
	}
	other.UID, empty.Data, garbage.Data["keys"] = "another", nil, []byte("garbage")
	for name, test := range map[string]struct {
		secret   *corev1.Secret
		live, by string
		anew     bool
	}{
		"rotated":             {rotated, Fingerprint(keyV), "kubectl-edit", false},
		"another Secret":      {other, Fingerprint(keyW), "", true},
		"no key":              {empty, "", "", false},
		"what nobody can use": {garbage, "", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(setup{}, test.secret)
			_, err := f.delete(t)
			var refusal *NotAcceptedError
			if !errors.As(err, &refusal) || !slices.Equal(f.verbs(), []string{"get"}) {
				t.Fatalf("%v after %v", err, f.verbs())
			}
			if refusal.Live != test.live || refusal.By != test.by || refusal.Recreated != test.anew ||
				refusal.Accepted != Fingerprint(keyW) || test.by != "" && !refusal.At.Equal(at.Time) {
				t.Errorf("%+v", refusal)
			}
		})
	}
}

// The Secret changes between the read and the delete.
func TestDeleteAccepted_DecidesAgainAfterAConflict(t *testing.T) {
	conflict := apierrors.NewConflict(resource, DefaultName, errors.New("resourceVersion"))
	change := func(f *fixture, edit func(*corev1.Secret)) {
		f.once("delete", func() (bool, runtime.Object, error) {
			secret := accepted()
			edit(secret)
			return true, nil, errors.Join(f.tracker.Update(secrets, secret, namespace), conflict)
		})
	}
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{}, accepted())
		change(f, func(s *corev1.Secret) { s.Labels = map[string]string{"a": "b"} })
		if deleted, err := f.delete(t); err != nil || deleted.Outcome != Gone || len(f.Actions()) != 4 {
			t.Errorf("a label: %+v, %v after %v", deleted, err, f.verbs())
		}
		f = newFixture(setup{}, accepted())
		change(f, func(s *corev1.Secret) { s.Data["keys"] = []byte(line(keyV)) })
		var refusal *NotAcceptedError
		if _, err := f.delete(t); !errors.As(err, &refusal) || failure.WritesOf(err).Outcome() != failure.Refused ||
			string(f.stored(t).Data["keys"]) != line(keyV) {
			t.Errorf("the key: %v", err)
		}
		f = newFixture(setup{}, accepted())
		f.lose("delete", apierrors.NewNotFound(resource, DefaultName), nil)
		if deleted, err := f.delete(t); err != nil || deleted.Outcome != WasGone || !slices.Equal(f.verbs(), []string{"get", "delete"}) {
			t.Errorf("a deletion: %+v, %v after %v", deleted, err, f.verbs())
		}
		f = newFixture(setup{}, accepted())
		f.fail("delete", conflict)
		if _, err := f.delete(t); !errors.Is(err, ErrRace) || len(f.Actions()) != 2*maxAttempts {
			t.Errorf("for ever: %v after %d", err, len(f.Actions()))
		}
	})
}

func TestDeleteAccepted_ReadsBackAfterALostResponse(t *testing.T) {
	ending := func(finalizers ...string) *corev1.Secret {
		secret, now := accepted(), metav1.Now()
		secret.DeletionTimestamp, secret.Finalizers = &now, finalizers
		return secret
	}
	successor := accepted()
	successor.UID = "recreated"
	for name, test := range map[string]struct {
		then *corev1.Secret
		want Deleted
	}{
		"gone":              {nil, Deleted{Outcome: Gone}},
		"waiting":           {ending("example.com/hold"), Deleted{Outcome: Deleting, Finalizers: []string{"example.com/hold"}}},
		"put back by other": {successor, Deleted{Outcome: Gone, Successor: "recreated"}},
	} {
		for how, failed := range lost() {
			t.Run(name+" "+how, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					f := newFixture(setup{}, accepted())
					f.lose("delete", failed, func() {
						if test.then != nil {
							if err := f.tracker.Add(test.then); err != nil {
								t.Error(err)
							}
						}
					})
					deleted, err := f.delete(t)
					if err != nil || deleted.Outcome != test.want.Outcome || deleted.Successor != test.want.Successor ||
						!slices.Equal(deleted.Finalizers, test.want.Finalizers) ||
						deleted.Writes.Outcome() != failure.Written || deleted.Keys.Primary() != Fingerprint(keyW) {
						t.Errorf("%+v, %v", deleted, err)
					}
					if !slices.Equal(f.verbs(), []string{"get", "delete", "get"}) {
						t.Errorf("requests %v", f.verbs())
					}
				})
			})
		}
	}
}

func TestDeleteAccepted_RetriesALostRequestOrReportsDoubt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{}, accepted())
		f.once("delete", func() (bool, runtime.Object, error) { return true, nil, io.ErrUnexpectedEOF })
		if deleted, err := f.delete(t); err != nil || deleted.Outcome != Gone || deleted.Writes.Outcome() != failure.Written ||
			!slices.Equal(f.verbs(), []string{"get", "delete", "get", "delete"}) {
			t.Errorf("%+v, %v after %v", deleted, err, f.verbs())
		}
		f = newFixture(setup{}, accepted())
		f.lose("delete", io.ErrUnexpectedEOF, func() { f.fail("get", apierrors.NewUnauthorized("expired")) })
		deleted, err := f.delete(t)
		var doubt *InDoubtError
		if !errors.As(err, &doubt) || doubt.UID != "uid" || failure.WritesOf(err).Outcome() != failure.Unknown ||
			!apierrors.IsUnauthorized(doubt.ReadErr) || deleted.Keys.Primary() != Fingerprint(keyW) {
			t.Errorf("%+v, %v", deleted, err)
		}
		f = newFixture(setup{}, accepted())
		f.fail("get", io.ErrUnexpectedEOF)
		if _, err := f.delete(t); !errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &doubt) && doubt.UID != "uid" || failure.WritesOf(err) != nil {
			t.Errorf("a failed look: %v", err)
		}
		f = newFixture(setup{}, accepted())
		f.fail("delete", apierrors.NewForbidden(resource, DefaultName, errors.New("RBAC")))
		if _, err := f.delete(t); !apierrors.IsForbidden(err) || failure.WritesOf(err).Outcome() != failure.Refused {
			t.Errorf("denied: %v", err)
		}
	})
}

// A terminating Secret needs no further delete, whoever sent the first.
func TestDeleteAccepted_ReportsTheFinalizersOfATerminatingSecret(t *testing.T) {
	secret, since := accepted(), metav1.NewTime(time.Unix(1700000000, 0))
	secret.DeletionTimestamp, secret.Finalizers = &since, []string{"example.com/hold"}
	f := newFixture(setup{}, secret)
	deleted, err := f.delete(t)
	if err != nil || deleted.Outcome != Deleting || !deleted.Since.Equal(since.Time) || deleted.Keys.Primary() != Fingerprint(keyW) ||
		!slices.Equal(deleted.Finalizers, secret.Finalizers) || !slices.Equal(f.verbs(), []string{"get"}) {
		t.Errorf("%+v, %v after %v", deleted, err, f.verbs())
	}
}

func TestDeleteAccepted_ReadsBackASecretWithFinalizers(t *testing.T) {
	before, waiting, successor := accepted(), accepted(), accepted()
	before.Finalizers = []string{"example.com/quick", "example.com/slow"}
	waiting.DeletionTimestamp, waiting.Finalizers = new(metav1.Now()), []string{"example.com/slow"}
	successor.UID = "recreated"
	for name, test := range map[string]struct {
		found   *corev1.Secret
		readErr error
		want    Deleted
	}{
		"gone":               {nil, apierrors.NewNotFound(resource, DefaultName), Deleted{Outcome: Gone}},
		"recreated":          {successor, nil, Deleted{Outcome: Gone, Successor: "recreated"}},
		"one finalizer left": {waiting, nil, Deleted{Outcome: Deleting, Finalizers: waiting.Finalizers}},
		"unreadable":         {nil, io.ErrUnexpectedEOF, Deleted{Outcome: Deleting, Finalizers: before.Finalizers}},
	} {
		f := newFixture(setup{}, before)
		f.lose("delete", nil, func() {
			f.once("get", func() (bool, runtime.Object, error) { return true, test.found, test.readErr })
		})
		deleted, err := f.delete(t)
		if err != nil || deleted.Outcome != test.want.Outcome || deleted.Successor != test.want.Successor ||
			!slices.Equal(deleted.Finalizers, test.want.Finalizers) {
			t.Errorf("%s: %+v, %v", name, deleted, err)
		}
	}
}
