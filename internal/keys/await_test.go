package keys

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestAwait_ReturnsOnceKeysAreValid(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFixture(setup{}, secretWith("garbage"))
		done := make(chan error, 1)
		go func() { done <- Await(t.Context(), f.Secrets(namespace), namespace, DefaultName) }()
		settle()
		select {
		case err := <-done:
			t.Fatalf("it did not wait: %v", err)
		default:
		}
		if _, err := f.Secrets(namespace).Update(
			t.Context(), secretWith(line(keyW)), metav1.UpdateOptions{}); err != nil {
			t.Fatal(err)
		}
		if err := <-done; err != nil {
			t.Error(err)
		}
		settle()
	})
}

// This test runs in real time, because client-go's error handler would sleep for years in a bubble.
func TestAwait_StopsOnDeadlineOrDenial(t *testing.T) {
	const short, long = 300 * time.Millisecond, time.Minute
	late := func(err error) bool { return errors.Is(err, context.DeadlineExceeded) }
	for name, test := range map[string]struct {
		fails    error
		patience time.Duration
		want     func(error) bool
	}{
		"absent": {nil, short, late},
		"denied": {
			apierrors.NewForbidden(corev1.Resource("secrets"), DefaultName, errors.New("no")), long,
			func(err error) bool {
				var request *RequestError
				return errors.As(err, &request) && request.Verb == "list" && apierrors.IsForbidden(err)
			},
		},
		// A temporary failure is retried.
		"failing": {apierrors.NewInternalError(errors.New("for a while")), short, late},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(setup{})
			if test.fails != nil {
				f.fail("list", test.fails)
			}
			ctx, cancel := context.WithTimeout(t.Context(), test.patience)
			defer cancel()
			if err := Await(ctx, f.Secrets(namespace), namespace, DefaultName); !test.want(err) {
				t.Error(err)
			}
		})
	}
}

func TestReveal_ReportsThatAnInvalidSecretExists(t *testing.T) {
	f := newFixture(setup{}, secretWith("garbage"))
	live, _, err := Reveal(t.Context(), f.Secrets(namespace), namespace, DefaultName)
	if !errors.Is(err, ErrInvalidSecret) || !live.Exists || live.Primary() != "" {
		t.Errorf("%+v, %v", live, err)
	}
}
