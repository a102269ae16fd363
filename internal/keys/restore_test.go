package keys

import (
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

func TestEnsureSecret_RestoresKeysDeletedByAReplacement(t *testing.T) {
	both := line(keyW) + line(keyV)
	w, x := Fingerprint(keyW), Fingerprint(keyX)
	for name, test := range map[string]struct {
		before *corev1.Secret
		input  Input
		change Change
		wants  error
	}{
		"nothing there":         {nil, Input{}, CreatedSecret, nil},
		"an empty Secret there": {secretWith(""), Input{}, FilledSecret, nil},
		"as planned":            {nil, Input{Reviewed: Reviewed{Primary: w}}, CreatedSecret, nil},
		"accepted":              {nil, Input{Prior: Prior{Accepted: w}}, CreatedSecret, nil},
		// The keys are restored despite the error, because no other copy exists.
		"not as planned": {nil, Input{Reviewed: Reviewed{Primary: x}}, CreatedSecret, &ChangedError{Planned: x, Live: w}},
		"not as pinned":  {nil, Input{Settings: Settings{Pinned: x}}, CreatedSecret, &PinnedError{Pinned: x}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWriting(test.before)
			f.Deleted = NewKeyring([][]byte{keyW, keyV})
			f.SuppliedKeys = [][]byte{keyX}
			f.provisioner.generate = func() ([]byte, error) { return nil, errors.New("a key was generated") }
			result, err := f.ensure(t.Context(), test.input)
			if got := string(f.stored(t).Data["keys"]); got != both {
				t.Fatalf("the keys are not back: %v", err)
			}
			if test.wants != nil {
				if err == nil || err.Error() != test.wants.Error() || failure.WritesOf(err).Outcome() != failure.Written {
					t.Errorf("%v, sent %v", err, failure.WritesOf(err))
				}
				return
			}
			if err != nil || result.Action != Restore || result.Change != test.change {
				t.Errorf("%+v, %v", result, err)
			}
		})
	}
}

func TestEnsureSecret_NeverRestoresOverDifferentKeys(t *testing.T) {
	f := newFixture(setup{Deleted: NewKeyring([][]byte{keyW})}, secretWith(line(keyV)))
	result, err := f.ensure(t.Context(), Input{})
	if err != nil || result.Action != Adopt || !slices.Equal(f.verbs(), []string{"get"}) {
		t.Errorf("%+v, %v", result, err)
	}
	var gone *GoneError
	f = newFixture(setup{Deleted: NewKeyring([][]byte{keyW})})
	if _, err := f.ensure(t.Context(), Input{Prior: Prior{Accepted: Fingerprint(keyV)}}); !errors.As(err, &gone) {
		t.Errorf("other keys than the accepted ones: %v", err)
	}
}

func TestEnsureSecret_ChecksThePinAfterARestoreWithALostResponse(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{Deleted: NewKeyring([][]byte{keyW})})
		f.lose("create", io.ErrUnexpectedEOF, nil)
		var pinned *PinnedError
		_, err := f.ensure(t.Context(), Input{Settings: Settings{Pinned: Fingerprint(keyX)}})
		if !errors.As(err, &pinned) || f.stored(t).Data == nil {
			t.Errorf("%v", err)
		}
	})
}

func TestEnsureSecret_RefusesATerminatingSecret(t *testing.T) {
	since := metav1.NewTime(time.Unix(1700000000, 0))
	for name, test := range map[string]struct {
		data  string
		input Input
		label bool
	}{
		"no key":          {"", Input{}, false},
		"a valid key":     {line(keyW), Input{}, false},
		"another key":     {line(keyV), Input{Prior: Prior{Accepted: Fingerprint(keyW)}}, false},
		"a rotation":      {line(keyW), rotating(), false},
		"a label":         {line(keyW), Input{Prior: Prior{Accepted: Fingerprint(keyW)}}, true},
		"unreadable data": {"garbage", Input{}, false},
	} {
		t.Run(name, func(t *testing.T) {
			secret := secretWith(test.data)
			secret.DeletionTimestamp, secret.Finalizers = &since, []string{"example.com/hold"}
			options := setup{}
			if test.label {
				options.Metadata.Labels = map[string]string{"a": "b"}
			}
			f := newFixture(options, secret)
			_, err := f.ensure(t.Context(), test.input)
			var deleting *DeletingError
			if !errors.As(err, &deleting) || !slices.Equal(f.verbs(), []string{"get"}) {
				t.Fatalf("%v after %v", err, f.verbs())
			}
			if deleting.Namespace != namespace || deleting.Name != DefaultName || !deleting.Since.Equal(since.Time) ||
				!slices.Equal(deleting.Finalizers, secret.Finalizers) || !strings.Contains(err.Error(), "example.com/hold") {
				t.Errorf("%+v", deleting)
			}
			live, _, _ := Reveal(t.Context(), f.Secrets(namespace), namespace, DefaultName)
			if !live.Deleting.Equal(since.Time) || !slices.Equal(live.Finalizers, secret.Finalizers) {
				t.Errorf("read %+v", live)
			}
		})
	}
}

// The plan must refuse what the apply would refuse.
func TestDecide_RefusesToRelabelATerminatingSecret(t *testing.T) {
	seen := Observation{Fingerprints: []string{"F"}, Deleting: time.Unix(1, 0)}
	var deleting *DeletingError
	if _, err := Decide(seen, nil, Input{Prior: Prior{Accepted: "F"}, Settings: Settings{Relabel: true}}); !errors.As(err, &deleting) {
		t.Errorf("%v", err)
	}
	if action, err := Decide(seen, nil, Input{Prior: Prior{Accepted: "F"}}); action != Keep || err != nil {
		t.Errorf("%d, %v", action, err)
	}
}

func TestDecide_RefusesToChangeAnImmutableSecret(t *testing.T) {
	w, v := Fingerprint(keyW), Fingerprint(keyV)
	for name, input := range map[string]Input{
		"rotate": {Prior: Prior{Accepted: w}, Settings: Settings{Rotate: true}}, "promote": {Prior: Prior{Accepted: w}, Settings: Settings{Promote: v}}, "drop": {Prior: Prior{Accepted: w, Drop: []string{v}}},
	} {
		secret := secretWith(line(keyW) + line(keyV))
		secret.Immutable = new(true)
		f := newFixture(setup{}, secret)
		_, err := f.ensure(t.Context(), input)
		live, _, _ := Reveal(t.Context(), f.Secrets(namespace), namespace, DefaultName)
		_, planned := Decide(live, nil, input)
		for _, err := range []error{err, planned} {
			var immutable *ImmutableError
			if !errors.As(err, &immutable) || immutable.Name != DefaultName || !errors.Is(err, ErrInvalidSecret) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

func TestEnsureSecret_RotatesInStagesAndUndoes(t *testing.T) {
	f := newFixture(setup{SuppliedKeys: [][]byte{keyX}}, secretWith(line(keyW)+line(keyV)))
	w, v, x := Fingerprint(keyW), Fingerprint(keyV), Fingerprint(keyX)
	for _, stage := range []struct {
		input Input
		want  [][]byte
	}{
		{Input{Prior: Prior{Accepted: w}, Settings: Settings{Rotate: true, KeepPrevious: true, Promote: w}}, [][]byte{keyW, keyV, keyX}},
		{Input{Prior: Prior{Accepted: w}, Settings: Settings{KeepPrevious: true, Promote: x}}, [][]byte{keyX, keyW, keyV}},
		{Input{Prior: Prior{Accepted: x, Drop: []string{w}}, Settings: Settings{Promote: x}}, [][]byte{keyX, keyV}},
		{Input{Prior: Prior{Accepted: x}, Settings: Settings{Promote: v}}, [][]byte{keyV, keyX}},
		{Input{Prior: Prior{Accepted: v}, Settings: Settings{Rotate: true, KeepPrevious: true}}, [][]byte{keyX, keyV}},
	} {
		result, err := f.ensure(t.Context(), stage.input)
		if got := string(f.stored(t).Data["keys"]); err != nil || got != string(FormatKeys(stage.want)) ||
			!slices.Equal(result.Observation.Fingerprints, Fingerprints(stage.want)) {
			t.Fatalf("%+v: %+v, %v", stage.input, result, err)
		}
	}
	f.SuppliedKeys = nil
	result, err := f.ensure(t.Context(), Input{Prior: Prior{Accepted: x}, Settings: Settings{Rotate: true, KeepPrevious: true}})
	if live := result.Observation.Fingerprints; err != nil || len(live) != 2 || live[1] != x || slices.Contains([]string{v, w, x}, live[0]) {
		t.Errorf("%v, %v", live, err)
	}
}
