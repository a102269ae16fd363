package keys

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"io"
	"maps"
	"net/http"
	"slices"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/gentype"
	kubetesting "k8s.io/client-go/testing"
)

const namespace = "kube-system"

var (
	keyW     = bytes.Repeat([]byte("w"), 32)
	keyV     = bytes.Repeat([]byte("v"), 16)
	keyX     = bytes.Repeat([]byte("x"), 24)
	resource = schema.GroupResource{Resource: "secrets"}
)

func secretWith(data string) *corev1.Secret {
	secret := &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: DefaultName, ResourceVersion: "7"},
	}
	if data != "" {
		secret.Data = map[string][]byte{"keys": []byte(data)}
	}
	return secret
}

func line(key []byte) string { return base64.StdEncoding.EncodeToString(key) + "\n" }

// fixture is a fake API server that records what it was asked.
type fixture struct {
	*kubetesting.Fake
	tracker kubetesting.ObjectTracker
	setup
	provisioner *Provisioner
	// ensured is the result of the last call of ensure, from which run starts.
	ensured Result
}

// setup holds the inputs that are the same for all calls of a test.
type setup struct {
	Metadata     Metadata
	SuppliedKeys [][]byte
	Deleted      *Keyring
	Report       func(error)
	FieldManager string
}

func newFixture(s setup, objects ...runtime.Object) *fixture {
	scheme := runtime.NewScheme()
	utilruntime.Must(corev1.AddToScheme(scheme))
	f := &fixture{Fake: &kubetesting.Fake{}, setup: s,
		tracker: kubetesting.NewObjectTracker(scheme, serializer.NewCodecFactory(scheme).UniversalDecoder())}
	for _, object := range objects {
		utilruntime.Must(f.tracker.Add(object))
	}
	f.AddReactor("*", "*", kubetesting.ObjectReaction(f.tracker))
	f.AddWatchReactor("*", func(action kubetesting.Action) (bool, watch.Interface, error) {
		events, err := f.tracker.Watch(action.GetResource(), namespace, action.(kubetesting.WatchActionImpl).ListOptions)
		return true, events, err
	})
	f.provisioner = NewProvisioner(ClassifyingClient{f.Secrets(namespace)}, namespace, Options{Metadata: s.Metadata})
	return f
}

func (f *fixture) Secrets(namespace string) SecretInterface {
	return gentype.NewFakeClientWithList(f.Fake, namespace,
		corev1.SchemeGroupVersion.WithResource("secrets"), corev1.SchemeGroupVersion.WithKind("Secret"),
		func() *corev1.Secret { return new(corev1.Secret) }, func() *corev1.SecretList { return new(corev1.SecretList) },
		func(to, from *corev1.SecretList) { to.ListMeta = from.ListMeta },
		func(list *corev1.SecretList) []*corev1.Secret { return gentype.ToPointerSlice(list.Items) },
		func(list *corev1.SecretList, items []*corev1.Secret) { list.Items = gentype.FromPointerSlice(items) })
}

func (f *fixture) ensure(ctx context.Context, input Input) (result Result, err error) {
	f.ensured, err = f.provisioner.EnsureSecret(ctx, Request{Input: input, Supplied: NewKeyring(f.SuppliedKeys), Deleted: f.Deleted})
	return f.ensured, err
}

func (f *fixture) run(ctx context.Context) {
	report := f.Report
	if report == nil {
		report = func(error) {}
	}
	f.provisioner.Run(ctx, f.ensured, RunOptions{Report: report, FieldManager: f.FieldManager})
}

func (f *fixture) verbs() []string {
	var verbs []string
	for _, action := range f.Actions() {
		verbs = append(verbs, action.GetVerb())
	}
	return verbs
}

func (f *fixture) stored(t *testing.T) *corev1.Secret {
	t.Helper()
	object, err := f.tracker.Get(corev1.SchemeGroupVersion.WithResource("secrets"), namespace, DefaultName)
	if err != nil {
		t.Fatal(err)
	}
	return object.(*corev1.Secret)
}

// once makes act respond to the next request with the verb, in place of the fake server.
func (f *fixture) once(verb string, act func() (bool, runtime.Object, error)) {
	done := false
	f.PrependReactor(verb, "secrets", func(kubetesting.Action) (bool, runtime.Object, error) {
		if done {
			return false, nil, nil
		}
		done = true
		return act()
	})
}

func (f *fixture) fail(verb string, err error) {
	f.PrependReactor(verb, "secrets", func(kubetesting.Action) (bool, runtime.Object, error) {
		return true, nil, err
	})
}

func TestEnsureSecret_CreatesAnOpaqueSecretWithoutOwner(t *testing.T) {
	f := newFixture(setup{Metadata: Metadata{Labels: map[string]string{"team": "net"}}})
	if _, err := f.ensure(t.Context(), Input{}); err != nil {
		t.Fatal(err)
	}
	got := f.stored(t)
	keys, err := ParseKeys(got.Data["keys"])
	if err != nil || len(keys) != 1 || len(keys[0]) != 32 || len(got.Data) != 1 {
		t.Errorf("%d keys, %d entries (%v), want one key of 32 bytes", len(keys), len(got.Data), err)
	}
	if got.Type != corev1.SecretTypeOpaque || len(got.OwnerReferences) != 0 ||
		!maps.Equal(got.Labels, map[string]string{"app": "antrea", "team": "net"}) {
		t.Errorf("type %q, owners %v, labels %v", got.Type, got.OwnerReferences, got.Labels)
	}
}

func TestEnsureSecret_AdoptsTheWinnerOfACreateRace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		f.once("create", func() (bool, runtime.Object, error) {
			return true, nil, errors.Join(f.tracker.Add(secretWith(line(keyW))),
				apierrors.NewAlreadyExists(resource, DefaultName))
		})
		result, err := f.ensure(t.Context(), Input{})
		if err != nil || result.Observation.Primary() != Fingerprint(keyW) || result.Change != NoChange {
			t.Errorf("%+v, %v; want the key of the winner", result, err)
		}
		if result.stored.keys.Primary() != Fingerprint(keyW) {
			t.Error("Run would restore the key that lost")
		}
		if want := []string{"get", "create", "get"}; !slices.Equal(f.verbs(), want) {
			t.Errorf("requests %v, want %v", f.verbs(), want)
		}
	})
}

func TestEnsureSecret_DecidesAgainAfterALostRace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		f.once("create", func() (bool, runtime.Object, error) {
			return true, nil, errors.Join(f.tracker.Add(secretWith("garbage")),
				apierrors.NewAlreadyExists(resource, DefaultName))
		})
		_, err := f.ensure(t.Context(), Input{})
		if !errors.Is(err, ErrInvalidSecret) || string(f.stored(t).Data["keys"]) != "garbage" {
			t.Errorf("%v, want ErrInvalidSecret and the data untouched", err)
		}
	})
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		f.fail("create", apierrors.NewAlreadyExists(resource, DefaultName))
		_, err := f.ensure(t.Context(), Input{})
		if !errors.Is(err, ErrRace) || len(f.Actions()) != 2*maxAttempts {
			t.Errorf("%v after %d requests, want ErrRace after %d", err, len(f.Actions()), 2*maxAttempts)
		}
	})
}

func TestEnsureSecret_RecognizesItsCreateAfterALostResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{})
		done := false
		f.PrependReactor("create", "secrets", func(a kubetesting.Action) (bool, runtime.Object, error) {
			if done {
				return false, nil, nil
			}
			done = true
			return true, nil, errors.Join(f.tracker.Add(a.(kubetesting.CreateAction).GetObject()),
				io.ErrUnexpectedEOF)
		})
		result, err := f.ensure(t.Context(), Input{})
		if err != nil || result.Change != CreatedSecret || result.Action != Provide {
			t.Errorf("%+v, %v; want the Secret reported as made", result, err)
		}
		if want := []string{"get", "create", "get"}; !slices.Equal(f.verbs(), want) {
			t.Errorf("requests %v, want %v: the key must not be written twice", f.verbs(), want)
		}
	})
}

func TestEnsureSecret_KeepsConcurrentEditsWhileFilling(t *testing.T) {
	conflict := apierrors.NewConflict(resource, DefaultName, errors.New("changed"))
	edits := map[string]struct {
		edit   func(f *fixture) error
		change Change
		want   string
	}{
		"keys added: theirs count": {func(f *fixture) error {
			return f.tracker.Update(corev1.SchemeGroupVersion.WithResource("secrets"), secretWith(line(keyW)), namespace)
		}, NoChange, Fingerprint(keyW)},
		"another entry added: it stays": {func(f *fixture) error {
			secret := secretWith("")
			secret.Data = map[string][]byte{"other": []byte("x")}
			return f.tracker.Update(corev1.SchemeGroupVersion.WithResource("secrets"), secret, namespace)
		}, FilledSecret, ""},
		"deleted: created anew": {func(f *fixture) error {
			return f.tracker.Delete(corev1.SchemeGroupVersion.WithResource("secrets"), namespace, DefaultName)
		}, CreatedSecret, ""},
	}
	for name, test := range edits {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFixture(setup{}, secretWith(""))
				f.once("update", func() (bool, runtime.Object, error) {
					return true, nil, errors.Join(test.edit(f), conflict)
				})
				result, err := f.ensure(t.Context(), Input{})
				if err != nil || result.Change != test.change {
					t.Fatalf("%+v, %v; want made=%d", result, err, test.change)
				}
				if test.want != "" && result.Observation.Primary() != test.want {
					t.Errorf("primary %s, want %s", result.Observation.Primary(), test.want)
				}
				if name[0] == 'a' && string(f.stored(t).Data["other"]) != "x" {
					t.Error("the other entry is gone")
				}
			})
		})
	}
}

func TestEnsureSecret_FillsOnlyTheKeysEntry(t *testing.T) {
	before := secretWith("")
	before.Type = "example.com/own"
	before.Labels = map[string]string{"app.kubernetes.io/managed-by": "Helm"}
	before.Annotations = map[string]string{"argocd.argoproj.io/tracking-id": "x"}
	before.OwnerReferences = []metav1.OwnerReference{{Kind: "Deployment", Name: "d", UID: "u"}}
	before.Finalizers = []string{"example.com/f"}
	before.Data = map[string][]byte{"other": []byte("x"), "keys": {}}
	f := newFixture(setup{}, before.DeepCopy())
	result, err := f.ensure(t.Context(), Input{})
	if err != nil || result.Change != FilledSecret {
		t.Fatalf("%+v, %v", result, err)
	}
	after := f.stored(t)
	if _, err := ParseKeys(after.Data["keys"]); err != nil {
		t.Error(err)
	}
	after.Data["keys"] = nil
	before.Data["keys"] = nil
	after.ManagedFields = nil
	if after.String() != before.String() {
		t.Errorf("became %s, want %s", after, before)
	}
}

func TestEnsureSecret_LeavesAnInvalidSecretUntouched(t *testing.T) {
	immutable := secretWith("")
	immutable.Immutable = new(true)
	for name, secret := range map[string]*corev1.Secret{
		"white space only":        secretWith(" \n\t"),
		"a bad second key":        secretWith(line(keyW) + "AAAA"),
		"immutable without a key": immutable,
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(setup{}, secret)
			_, err := f.ensure(t.Context(), Input{})
			if !errors.Is(err, ErrInvalidSecret) || !slices.Equal(f.verbs(), []string{"get"}) {
				t.Errorf("%v after %v", err, f.verbs())
			}
		})
	}
}

// Only the API server's own "no such Secret" means absent.
func TestEnsureSecret_NeverTreatsAFailedReadAsMissing(t *testing.T) {
	html := apierrors.NewGenericServerResponse(http.StatusNotFound, "get", resource, DefaultName, "<html>", 0, true)
	for name, failure := range map[string]error{
		"401":                        apierrors.NewUnauthorized("expired"),
		"403":                        apierrors.NewForbidden(resource, DefaultName, errors.New("rbac")),
		"429":                        apierrors.NewTooManyRequests("slow down", 1),
		"500":                        apierrors.NewInternalError(errors.New("etcd")),
		"503":                        apierrors.NewServiceUnavailable("down"),
		"504":                        apierrors.NewTimeoutError("slow", 1),
		"no answer":                  io.ErrUnexpectedEOF,
		"deadline":                   context.DeadlineExceeded,
		"404 of a load balancer":     html,
		"404 of the namespace":       apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, namespace),
		"404 of another Secret":      apierrors.NewNotFound(resource, "other"),
		"404 without any details":    &apierrors.StatusError{ErrStatus: metav1.Status{Code: 404, Reason: metav1.StatusReasonNotFound}},
		"an answer that is no error": nil,
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(setup{})
			f.PrependReactor("get", "secrets", func(kubetesting.Action) (bool, runtime.Object, error) {
				return true, &corev1.Secret{}, failure
			})
			_, err := f.ensure(t.Context(), Input{})
			var request *RequestError
			if !errors.As(err, &request) || request.Verb != "get" || !slices.Equal(f.verbs(), []string{"get"}) {
				t.Errorf("%v after %v, want a *RequestError and no write", err, f.verbs())
			}
			if failure != nil && !errors.Is(err, failure) {
				t.Errorf("%v does not wrap the failure", err)
			}
		})
	}
}

func TestEnsureSecret_ReportsAMissingOrTerminatingNamespace(t *testing.T) {
	terminating := apierrors.NewForbidden(resource, DefaultName, errors.New("being terminated"))
	terminating.ErrStatus.Details.Causes = []metav1.StatusCause{{Type: corev1.NamespaceTerminatingCause}}
	for want, failure := range map[error]error{
		ErrNamespaceMissing:     apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, namespace),
		ErrNamespaceTerminating: terminating,
	} {
		f := newFixture(setup{})
		f.fail("create", failure)
		_, err := f.ensure(t.Context(), Input{})
		if !errors.Is(err, want) || !slices.Equal(f.verbs(), []string{"get", "create", "get"}) {
			t.Errorf("%v after %v, want %v without a second create", err, f.verbs(), want)
		}
	}
}

func TestEnsureSecret_UpdatesMetadataWithoutTouchingKeys(t *testing.T) {
	text := "  " + line(keyW) + "\r\n"
	before := secretWith(text)
	before.Labels = map[string]string{"mine": "old", "foreign": "x", "gone": "y"}
	f := newFixture(setup{Metadata: Metadata{
		Labels: map[string]string{"mine": "new"}, RemoveLabels: []string{"gone"},
	}}, before)
	if _, err := f.ensure(t.Context(), Input{Prior: Prior{Accepted: Fingerprint(keyW)}}); err != nil {
		t.Fatal(err)
	}
	after := f.stored(t)
	if string(after.Data["keys"]) != text || after.ResourceVersion == "" ||
		!maps.Equal(after.Labels, map[string]string{"mine": "new", "foreign": "x"}) {
		t.Errorf("data %q, labels %v", after.Data["keys"], after.Labels)
	}
	f.ClearActions()
	if _, err := f.ensure(t.Context(), Input{}); err != nil || !slices.Equal(f.verbs(), []string{"get"}) {
		t.Errorf("%v after %v, want no second write", err, f.verbs())
	}
}

func TestEnsureSecret_RestoresKeysDeletedDuringALabelUpdate(t *testing.T) {
	f := newFixture(setup{SuppliedKeys: [][]byte{keyV}, Metadata: Metadata{Labels: map[string]string{"team": "net"}}},
		secretWith(line(keyW)+line(keyV)))
	f.once("update", func() (bool, runtime.Object, error) {
		return true, nil, errors.Join(f.tracker.Delete(secrets, namespace, DefaultName),
			apierrors.NewNotFound(resource, DefaultName))
	})
	if _, err := f.ensure(t.Context(), Input{Prior: Prior{Accepted: Fingerprint(keyW)}}); err != nil {
		t.Fatal(err)
	}
	if got, want := string(f.stored(t).Data["keys"]), line(keyW)+line(keyV); got != want {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestEnsureSecret_CreatesWithSuppliedKeys(t *testing.T) {
	f := newFixture(setup{SuppliedKeys: [][]byte{keyV, keyW}})
	if _, err := f.ensure(t.Context(), Input{}); err != nil {
		t.Fatal(err)
	}
	if got := string(f.stored(t).Data["keys"]); got != line(keyV)+line(keyW) {
		t.Error("the supplied keys are not what is stored")
	}
}

func TestEnsureSecret_StopsWritingWhenCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		f := newFixture(setup{})
		f.once("create", func() (bool, runtime.Object, error) {
			cancel()
			return true, nil, context.Canceled
		})
		_, err := f.ensure(ctx, Input{})
		// The write is read back, and not sent again.
		if !errors.Is(err, context.Canceled) || !slices.Equal(f.verbs(), []string{"get", "create", "get"}) {
			t.Errorf("%v after %v", err, f.verbs())
		}
	})
}

func TestEnsureSecret_DoesNotRetryALostRaceWhenCancelled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := cancelledAfter(firstPause / 2)(t.Context())
		defer cancel()
		f := newFixture(setup{})
		f.fail("create", apierrors.NewAlreadyExists(resource, DefaultName))
		_, err := f.ensure(ctx, Input{})
		if !errors.Is(err, context.Canceled) || !apierrors.IsAlreadyExists(err) || !slices.Equal(f.verbs(), []string{"get", "create"}) {
			t.Errorf("%v after %v", err, f.verbs())
		}
	})
}

func TestEnsureSecret_WritesNothingIfBeforeWriteFails(t *testing.T) {
	f, refusal := newFixture(setup{}, secretWith(line(keyW))), errors.New("an agent is not ready")
	var asked PrimaryChange
	_, err := f.provisioner.EnsureSecret(t.Context(), Request{
		Input: rotating(), Supplied: NewKeyring([][]byte{keyV}),
		BeforeWrite: func(change PrimaryChange) error { asked = change; return refusal },
	})
	want := PrimaryChange{Rotate, Fingerprint(keyW), Fingerprint(keyV)}
	if !errors.Is(err, refusal) || asked != want || !slices.Equal(f.verbs(), []string{"get"}) {
		t.Errorf("%v for %+v after %v", err, asked, f.verbs())
	}
}
