package keys

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// The context ends while the write's response is still outstanding.
func TestEnsureSecret_ReadsBackAfterDeadline(t *testing.T) {
	for name, test := range map[string]struct {
		end     func(context.Context) (context.Context, context.CancelFunc)
		slow    bool
		within  time.Duration
		inDoubt bool
	}{
		"timeout": {func(c context.Context) (context.Context, context.CancelFunc) {
			return context.WithTimeout(c, time.Second)
		}, false, time.Second, false},
		"timeout, no answer": {func(c context.Context) (context.Context, context.CancelFunc) {
			return context.WithTimeout(c, time.Second)
		}, true, 5 * time.Second, true},
		"interrupt":            {cancelledAfter(time.Second), false, time.Second, false},
		"interrupt, no answer": {cancelledAfter(time.Second), true, 2 * time.Second, true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := test.end(t.Context())
				defer cancel()
				f := newFixture(setup{})
				f.lose("create", context.DeadlineExceeded, func() { <-ctx.Done() })
				f.provisioner.client = slowly{f.provisioner.client, f, test.slow}
				began := time.Now()
				result, err := f.ensure(ctx, Input{})
				var doubt *InDoubtError
				if errors.As(err, &doubt) != test.inDoubt || !test.inDoubt && (err != nil || result.Change != CreatedSecret) {
					t.Errorf("%+v, %v", result, err)
				}
				if took := time.Since(began) - time.Second; took > test.within || test.slow && took < test.within {
					t.Errorf("took %v more", took)
				}
			})
		})
	}
}

func cancelledAfter(after time.Duration) func(context.Context) (context.Context, context.CancelFunc) {
	return func(ctx context.Context) (context.Context, context.CancelFunc) {
		ctx, cancel := context.WithCancel(ctx)
		time.AfterFunc(after, cancel)
		return ctx, cancel
	}
}

// slowly is a client that honors its context. If slow is set, its second read never responds.
type slowly struct {
	SecretClient
	f    *fixture
	slow bool
}

func (s slowly) Get(ctx context.Context, name string, opts metav1.GetOptions) (*corev1.Secret, error) {
	if s.slow && len(s.f.Actions()) > 1 {
		<-ctx.Done()
	}
	if ctx.Err() != nil {
		return nil, ctx.Err()
	}
	return s.SecretClient.Get(ctx, name, opts)
}

func TestDeleteAccepted_ReadsBackAfterDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		f := newFixture(setup{}, accepted())
		f.lose("delete", context.DeadlineExceeded, func() { <-ctx.Done() })
		client := struct {
			getter
			SecretDeleter
		}{slowly{f.provisioner.client, f, false}, f.Secrets(namespace)}
		deleted, err := DeleteAccepted(ctx, client, namespace, DefaultName,
			Deletion{UID: "uid", Accepted: Fingerprint(keyW)})
		if err != nil || deleted.Outcome != Gone {
			t.Errorf("%+v, %v", deleted, err)
		}
	})
}
