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
	"k8s.io/apimachinery/pkg/types"

	"github.com/billetdev/terraform-provider-billet/internal/failure"
)

// Rule 4: a create of what this run has just deleted puts the same keys back.
func TestApply_puts_back_what_was_deleted_just_now(t *testing.T) {
	both := line(keyW) + line(keyV)
	w, x := Fingerprint(keyW), Fingerprint(keyX)
	for name, test := range map[string]struct {
		before *corev1.Secret
		terms  Terms
		made   Made
		wants  error
	}{
		"nothing there":         {nil, Terms{}, MadeSecret, nil},
		"an empty Secret there": {secretWith(""), Terms{}, MadeEntry, nil},
		"as planned":            {nil, Terms{Planned: w}, MadeSecret, nil},
		"accepted":              {nil, Terms{Accepted: w}, MadeSecret, nil},
		// The key is back all the same: it is nowhere else any more.
		"not as planned": {nil, Terms{Planned: x}, MadeSecret, &ChangedError{Planned: x}},
		"not as pinned":  {nil, Terms{Pinned: x}, MadeSecret, &PinnedError{Pinned: x}},
	} {
		t.Run(name, func(t *testing.T) {
			f := newWriting(test.before)
			f.provisioner.restore = NewKeyring([][]byte{keyW, keyV})
			f.provisioner.supplied = NewKeyring([][]byte{keyX})
			f.provisioner.generate = func() ([]byte, error) { return nil, errors.New("a key was generated") }
			result, err := f.provisioner.EnsureSecret(t.Context(), test.terms)
			if got := string(f.stored(t).Data["keys"]); got != both {
				t.Fatalf("the keys are not back: %v", err)
			}
			if test.wants != nil {
				if err == nil || err.Error() != test.wants.Error() || failure.WritesOf(err).Outcome() != failure.Written {
					t.Errorf("%v, sent %v", err, failure.WritesOf(err))
				}
				return
			}
			if err != nil || result.Action != Restore || result.Made != test.made {
				t.Errorf("%+v, %v", result, err)
			}
		})
	}
}

func TestApply_puts_nothing_over_what_came_back_meanwhile(t *testing.T) {
	f := newFixture(Options{Restore: NewKeyring([][]byte{keyW})}, secretWith(line(keyV)))
	result, err := f.provisioner.EnsureSecret(t.Context(), Terms{})
	if err != nil || result.Action != Adopt || !slices.Equal(f.verbs(), []string{"get"}) {
		t.Errorf("%+v, %v", result, err)
	}
	var gone *GoneError
	f = newFixture(Options{Restore: NewKeyring([][]byte{keyW})})
	if _, err := f.provisioner.EnsureSecret(t.Context(), Terms{Accepted: Fingerprint(keyV)}); !errors.As(err, &gone) {
		t.Errorf("other keys than the accepted ones: %v", err)
	}
}

func TestApply_keeps_the_refusal_when_the_answer_was_lost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(Options{Restore: NewKeyring([][]byte{keyW})})
		f.lose("create", io.ErrUnexpectedEOF, nil)
		var pinned *PinnedError
		_, err := f.provisioner.EnsureSecret(t.Context(), Terms{Pinned: Fingerprint(keyX)})
		if !errors.As(err, &pinned) || f.stored(t).Data == nil {
			t.Errorf("%v", err)
		}
	})
}

func TestApply_neither_writes_into_a_Secret_in_deletion_nor_relies_on_it(t *testing.T) {
	since := metav1.NewTime(time.Unix(1700000000, 0))
	for name, test := range map[string]struct {
		data  string
		terms Terms
		label bool
	}{
		"no key":          {"", Terms{}, false},
		"a valid key":     {line(keyW), Terms{}, false},
		"another key":     {line(keyV), Terms{Accepted: Fingerprint(keyW)}, false},
		"a rotation":      {line(keyW), rotating(), false},
		"a label":         {line(keyW), Terms{Accepted: Fingerprint(keyW)}, true},
		"unreadable data": {"garbage", Terms{}, false},
	} {
		t.Run(name, func(t *testing.T) {
			secret := secretWith(test.data)
			secret.DeletionTimestamp, secret.Finalizers = &since, []string{"example.com/hold"}
			options := Options{}
			if test.label {
				options.Metadata.Labels = map[string]string{"a": "b"}
			}
			f := newFixture(options, secret)
			_, err := f.provisioner.EnsureSecret(t.Context(), test.terms)
			var deleting *DeletingError
			if !errors.As(err, &deleting) || !slices.Equal(f.verbs(), []string{"get"}) {
				t.Fatalf("%v after %v", err, f.verbs())
			}
			if deleting.Namespace != namespace || deleting.Name != DefaultName || !deleting.Since.Equal(since.Time) ||
				!slices.Equal(deleting.Finalizers, secret.Finalizers) || !strings.Contains(err.Error(), "example.com/hold") {
				t.Errorf("%+v", deleting)
			}
			live, _, _ := Reveal(t.Context(), f.CoreV1().Secrets(namespace), namespace, DefaultName)
			if !live.Deleting.Equal(since.Time) || !slices.Equal(live.Finalizers, secret.Finalizers) {
				t.Errorf("read %+v", live)
			}
		})
	}
}

// What apply will refuse, plan refuses.
func TestDecide_plans_no_label_for_a_Secret_in_deletion(t *testing.T) {
	seen := Seen{Fingerprints: []string{"F"}, Deleting: time.Unix(1, 0)}
	var deleting *DeletingError
	if _, err := Decide(seen, nil, Terms{Accepted: "F", Relabel: true}); !errors.As(err, &deleting) {
		t.Errorf("%v", err)
	}
	if action, err := Decide(seen, nil, Terms{Accepted: "F"}); action != Keep || err != nil {
		t.Errorf("%d, %v", action, err)
	}
}

func TestDecide_refuses_to_change_the_keys_of_an_immutable_Secret(t *testing.T) {
	w, v := Fingerprint(keyW), Fingerprint(keyV)
	for name, terms := range map[string]Terms{
		"rotate": {Accepted: w, Rotate: true}, "promote": {Accepted: w, Promote: v}, "drop": {Accepted: w, Drop: []string{v}},
	} {
		secret := secretWith(line(keyW) + line(keyV))
		secret.Immutable = new(true)
		f := newFixture(Options{}, secret)
		_, err := f.provisioner.EnsureSecret(t.Context(), terms)
		live, _, _ := Reveal(t.Context(), f.CoreV1().Secrets(namespace), namespace, DefaultName)
		_, planned := Decide(live.Seen, nil, terms)
		for _, err := range []error{err, planned} {
			var immutable *ImmutableError
			if !errors.As(err, &immutable) || immutable.Name != DefaultName || !errors.Is(err, ErrInvalidSecret) {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
}

// Rule 11
func TestApply_tells_the_accepted_Secret_from_one_that_was_made_anew(t *testing.T) {
	for accepted, same := range map[types.UID]bool{"uid": true, "another": false} {
		secret := secretWith(line(keyV))
		secret.UID = "uid"
		f := newFixture(Options{}, secret)
		terms := Terms{Accepted: Fingerprint(keyW), AcceptedUID: accepted}
		result, err := f.provisioner.EnsureSecret(t.Context(), terms)
		if err != nil || result.Action != Accept || result.SameSecret() != same || result.Anew() == same {
			t.Errorf("%s: %+v, %v", accepted, result, err)
		}
		var gone *GoneError
		var pinned *PinnedError
		var changed *ChangedError
		seen := Seen{UID: "uid"}
		if _, err := Decide(seen, nil, terms); !errors.As(err, &gone) || gone.SameSecret() != same ||
			strings.Contains(err.Error(), "another cluster") == same {
			t.Errorf("%s: %v", accepted, err)
		}
		seen.Fingerprints = []string{Fingerprint(keyV)}
		terms.Planned = Fingerprint(keyW)
		if _, err := Decide(seen, nil, terms); !errors.As(err, &changed) || changed.Anew() == same {
			t.Errorf("%s: %v", accepted, err)
		}
		terms.Pinned = Fingerprint(keyW)
		if _, err := Decide(seen, nil, terms); !errors.As(err, &pinned) || pinned.Anew() == same {
			t.Errorf("%s: %v", accepted, err)
		}
	}
	absent := Terms{Accepted: "F", AcceptedUID: "uid"}
	var gone *GoneError
	if _, err := Decide(Seen{}, nil, absent); !errors.As(err, &gone) || gone.SameSecret() || gone.Anew() {
		t.Errorf("absent: %v", err)
	}
}

// Rule 21, with keys instead of fingerprints.
func TestApply_appends_promotes_drops_and_undoes(t *testing.T) {
	f := newFixture(Options{SuppliedKeys: [][]byte{keyX}}, secretWith(line(keyW)+line(keyV)))
	w, v, x := Fingerprint(keyW), Fingerprint(keyV), Fingerprint(keyX)
	for _, stage := range []struct {
		terms Terms
		want  [][]byte
	}{
		{Terms{Accepted: w, Rotate: true, KeepPrevious: true, Promote: w}, [][]byte{keyW, keyV, keyX}},
		{Terms{Accepted: w, KeepPrevious: true, Promote: x}, [][]byte{keyX, keyW, keyV}},
		{Terms{Accepted: x, Promote: x, Drop: []string{w}}, [][]byte{keyX, keyV}},
		{Terms{Accepted: x, Promote: v}, [][]byte{keyV, keyX}},
		{Terms{Accepted: v, Rotate: true, KeepPrevious: true}, [][]byte{keyX, keyV}},
	} {
		result, err := f.provisioner.EnsureSecret(t.Context(), stage.terms)
		if got := string(f.stored(t).Data["keys"]); err != nil || got != string(FormatKeys(stage.want)) ||
			!slices.Equal(result.Live.Fingerprints, Fingerprints(stage.want)) {
			t.Fatalf("%+v: %+v, %v", stage.terms, result, err)
		}
	}
	f.provisioner.supplied = NewKeyring(nil)
	result, err := f.provisioner.EnsureSecret(t.Context(), Terms{Accepted: x, Rotate: true, KeepPrevious: true})
	if live := result.Live.Fingerprints; err != nil || len(live) != 2 || live[1] != x || slices.Contains([]string{v, w, x}, live[0]) {
		t.Errorf("%v, %v", live, err)
	}
}
